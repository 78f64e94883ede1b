// SPDX-License-Identifier: GPL-2.0
#include <linux/math64.h>
#include "congestion.h"
#include "internal.h"

/*
 * NewReno with pacing, as in RFC 9002, section 7. It differs as follows. Slow start
 * pauses while a queue builds up, as in RFC 9406, so it does not end in a burst of
 * losses. The smallest window is four packets, so that a loss can be noticed without a
 * time-out. A loss leaves 70 % of the window, as in RFC 9438, because on a long path it takes
 * many seconds to grow again. It still grows by a packet per round trip, so in theory it gets
 * 1.4 times Reno's rate at equal loss. Unanswered probes collapse the window without waiting
 * for an ack. And since a flow lasts for years, what it has learnt expires.
 */
#define PACKETS_MIN	4
#define MEMORY_US	10000000	/* for a loss, and for the least round trip */
#define UNUSED_US	60000000	/* for a window that is not needed: RFC 7661 */
#define PACE_SHIFT	4

void paxos_congestion_init(struct paxos_congestion *path)
{
	*path = (struct paxos_congestion){
		.window = PAXOS_FLIGHT_INITIAL,
		.threshold = PAXOS_FLIGHT_MAX,
		.packet = PAXOS_PAYLOAD_DEFAULT,
	};
}

/* Call this about once a second, or more often. */
void paxos_congestion_age(struct paxos_congestion *path, u64 now)
{
	if (path->reduced && path->reduced + MEMORY_US <= now) {
		path->reduced = 0;
		path->before = 0;
		path->threshold = PAXOS_FLIGHT_MAX;
		path->window = max(path->window, PAXOS_FLIGHT_INITIAL);
	}
	if (path->window > PAXOS_FLIGHT_INITIAL && path->used + UNUSED_US <= now) {
		path->window = max(path->window / 2, PAXOS_FLIGHT_INITIAL);
		path->used = now;
	}
}

/* A round trip has ended. @alone: it met no queue of this flow's making. */
void paxos_congestion_sample(struct paxos_congestion *path, u64 sent, bool alone,
			     u64 now)
{
	if (path->sampled + MEMORY_US <= now)
		path->rtt.smoothed = 0;
	path->latest = max_t(u64, min_t(u64, now - sent, MEMORY_US), 1);
	path->sampled = now;
	paxos_rtt_sample(&path->rtt, path->latest);
	if (alone || path->latest <= path->least || path->least_at + MEMORY_US <= now) {
		path->least = path->latest;
		path->least_at = now;
	}
}

static u32 round_trip(const struct paxos_congestion *path)
{
	return max(path->rtt.smoothed, path->least);
}

static bool slow_start(const struct paxos_congestion *path)
{
	return path->window < path->threshold &&
	       path->latest < path->least + max_t(u32, path->least / 8, PAXOS_TIMER_US);
}

/* A packet has arrived, and the sender would have liked to send faster. */
void paxos_congestion_acked(struct paxos_congestion *path, u64 sent, u32 len, u64 now)
{
	path->used = now;
	path->packet = max(path->packet, len);
	if (sent <= path->reduced || path->window >= PAXOS_FLIGHT_MAX)
		return;
	if (slow_start(path)) {
		path->window += len;
		return;
	}
	path->credit += len;
	if (path->credit >= path->window) {
		path->credit -= path->window;
		path->window += path->packet;
	}
}

/* The losses of one round trip reduce the window once. */
void paxos_congestion_lost(struct paxos_congestion *path, u64 sent, u64 now)
{
	if (sent <= path->reduced)
		return;
	path->before = path->window;
	path->earlier = path->reduced;
	path->reduced = now;
	path->credit = 0;
	path->threshold = max(path->window / 10 * 7, PACKETS_MIN * path->packet);
	path->window = min(path->window, path->threshold);
}

/* All packets that were taken for lost since the last reduction have arrived. */
void paxos_congestion_undo(struct paxos_congestion *path)
{
	path->window = max(path->window, path->before);
	path->threshold = max(path->threshold, path->before);
	path->before = 0;
	path->reduced = min(path->reduced, path->earlier);
	if (!path->reduced)
		path->threshold = PAXOS_FLIGHT_MAX;
}

/* Nothing has arrived for several time-outs: RFC 9002, 7.6. */
void paxos_congestion_collapse(struct paxos_congestion *path)
{
	path->window = min(path->window, PACKETS_MIN * path->packet);
}

/* When @len bytes may leave. If that is @now, they count as sent. */
u64 paxos_congestion_pace(struct paxos_congestion *path, u32 len, u64 now)
{
	u32 per_trip = path->window + path->window / (slow_start(path) ? 1 : 4);

	if (path->paced >> PACE_SHIFT > now + PAXOS_TIMER_US)
		return path->paced >> PACE_SHIFT;
	path->paced = max(path->paced, now << PACE_SHIFT) +
		      div_u64((u64)len * round_trip(path) << PACE_SHIFT, per_trip);
	return now;
}

/* The probe time-out, without the peer's delay: RFC 9002, 6.2.1. */
u32 paxos_congestion_timeout(const struct paxos_congestion *path)
{
	if (!path->rtt.smoothed)
		return PAXOS_RTO_INITIAL_US;
	return round_trip(path) + max_t(u32, 4 * path->rtt.variation, PAXOS_TIMER_US);
}

/* How many bytes are known to fit on the path, without those that wait in its queues. */
u32 paxos_congestion_capacity(const struct paxos_congestion *path)
{
	return path->least ? div_u64((u64)path->window * path->least, round_trip(path)) : 0;
}
