/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_ELECTION_DETECTOR_H
#define _PAXOSD_ELECTION_DETECTOR_H

/*
 * Which other members are suspected to have failed. No sockets, clocks or
 * threads here: the caller passes the time, in microseconds that only grow.
 * Safety does not depend on any of this.
 *
 * A peer is suspected once its silence reaches its time-out, but never before
 * @timeout_min, and always from @timeout_max on. There are two ways to find it.
 *
 * Not adaptive: each peer has a window of the gaps between its heartbeats. They
 * are treated as normally distributed: phi = -log10(P(a gap is longer than this
 * silence)) (Hayashibara et al. 2004). The time-out is where phi reaches
 * @threshold.
 *
 * Adaptive: heartbeats get lost and queues stand still, so gaps are not really
 * normally distributed. What counts is how often heartbeats are missing, and
 * how many in a row:
 *
 * - A silence begins when the last heartbeat was due, not when it came: how
 *   late it was says nothing of the next one (Chen, Toueg and Aguilera 2002).
 *   When heartbeats are due follows from when they came, by a phase-locked
 *   loop.
 * - A silence is measured in steps of one interval. Each step remembers how
 *   many silences ended there and how far the others went. From one step to the
 *   next their number falls by a factor that hardly changes, whether heartbeats
 *   are lost one by one, in runs, or late. So the steps that were seen tell how
 *   often to expect a silence that was never seen.
 * - Jitter decides how long one must wait for a heartbeat after it was due. So
 *   there are steps of several phases, and the one that allows the shortest
 *   time-out counts.
 * - The time-out is where one silence in DETECTOR_RECUR_US is expected to be
 *   longer. It stays as it is while the estimate is within a factor of two of
 *   that: following each fluctuation would cost more mistakes than it saves
 *   time.
 * - If there are more mistakes even so, the estimate is raised until there are
 *   fewer. So in the long run they recur less often than that, whatever the
 *   distribution.
 * - If a failure (a silence beyond @timeout_max, or another life of the peer's
 *   agent) was noticed later than the longest gap in the window required, half
 *   of what was learned of longer silences is forgotten.
 *
 * Local health (Lifeguard, Dadgar et al. 2017): an agent that itself runs late
 * adds one interval to its time-outs, then two, three ..., up to @timeout_max.
 * It does not count the time in which it could not hear as anybody's silence.
 * It adds where Lifeguard multiplies, because how late it runs has nothing to
 * do with how irregularly it hears a peer.
 */

#include <stdbool.h>
#include <stdint.h>
#include <linux/paxos.h>
#include "member/detector_settings.h"

#define DETECTOR_RECUR_US	3600000000ULL
#define DETECTOR_PHASES		8
#define DETECTOR_STEPS		32

/**
 * struct detector_step - the silences that came as far as one step
 * @reached: how many steps they reached in all, counted from this one
 * @passed: how many of those they passed
 *
 * All silences reach the first step. There only the step itself is counted.
 */
struct detector_step {
	float reached;
	float passed;
};

/**
 * struct detector_peer - what is known of one member
 * @life: of its agent; 0: never heard
 * @heard: when the last heartbeat came
 * @since: from when on silence counts; after @heard if this agent ran late
 * @gaps: the last @n gaps in us, in a ring; the next one goes to @next
 * @sum, @squares: of @gaps
 * @mean, @deviation: of @gaps
 * @threshold: of phi; if adaptive, what it is at @timeout
 * @due: when the last heartbeat was to come, as others came
 * @interval: of its heartbeats, as they come
 * @learned: number of silences in @steps
 * @steps: of each phase
 * @patience: from @due to the time-out, in @interval
 * @excess: mistakes beyond one in DETECTOR_RECUR_US
 * @timeout: the silence in us that reaches the threshold, within the bounds,
 *           without local health
 * @arrivals: heartbeats heard
 * @mistakes: suspicions that were wrong
 * @failures: suspicions that were right
 * @late: failures that could have been noticed earlier
 */
struct detector_peer {
	uint64_t life;
	uint64_t heard;
	uint64_t since;
	uint32_t gaps[DETECTOR_WINDOW];
	uint32_t n;
	uint32_t next;
	uint64_t sum;
	unsigned __int128 squares;
	double mean;
	double deviation;
	double threshold;
	double due;
	double interval;
	uint64_t learned;
	struct detector_step steps[DETECTOR_PHASES][DETECTOR_STEPS];
	double patience;
	double excess;
	uint32_t timeout;
	uint64_t arrivals;
	uint64_t mistakes;
	uint64_t failures;
	uint64_t late;
};

/**
 * struct detector - the detector, for all peers
 * @health: how many intervals are added to time-outs; 0: this agent runs in
 *	time
 * @deviations: how many of them above the mean phi reaches the threshold
 * @late: by how many us this agent last ran late
 */
struct detector {
	struct detector_settings settings;
	uint32_t health;
	uint32_t late;
	double deviations;
	struct detector_peer peers[PAXOS_NL_MEMBERS_MAX + 1];
};

/* Nobody was heard yet. Silence until @timeout_max is suspected. */
void detector_init(struct detector *detector,
		   const struct detector_settings *settings, uint64_t now);
/*
 * Change the settings. What was learned stays, unless @threshold or @adaptive
 * changes: then learning begins anew from @threshold.
 */
void detector_configure(struct detector *detector,
			const struct detector_settings *settings);
/* Like detector_init(), for @member only, which has just become one. */
void detector_admit(struct detector *detector, uint8_t member, uint64_t now);
/*
 * The thread that hears heartbeats is awake, and was to wake by @due. Call this
 * whenever it wakes, before it reads what has arrived.
 */
void detector_awake(struct detector *detector, uint64_t due, uint64_t now);
/* A heartbeat came from @member; @life is its agent's. */
void detector_heard(struct detector *detector, uint8_t member, uint64_t life,
		    uint64_t now);

bool detector_suspects(const struct detector *detector, uint8_t member,
		       uint64_t now);
/* When @member will be suspected if it stays silent. */
uint64_t detector_deadline(const struct detector *detector, uint8_t member);
/* The silence in us at which @member is currently suspected. */
uint64_t detector_timeout(const struct detector *detector, uint8_t member);
double detector_phi(const struct detector *detector, uint8_t member,
		    uint64_t now);

#endif
