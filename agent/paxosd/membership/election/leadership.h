/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_ELECTION_LEADERSHIP_H
#define _PAXOSD_ELECTION_LEADERSHIP_H

/*
 * This member as the leader: how well it did, whether it should go on, and who
 * would do better. Part of the state machine of election.h; also what both
 * parts use.
 */

#include "membership/election/election.h"

#define MS	1000000ULL
#define SECOND	(1000 * MS)

static inline uint64_t bit(uint8_t id)
{
	return 1ULL << (id - 1);
}

/* Loop over the members of @set, as @id, in rising order. */
#define for_each_member(id, set)						\
	for (uint64_t _rest = (set);						\
	     _rest && ((id) = __builtin_ctzll(_rest) + 1, true); _rest &= _rest - 1)

static inline uint64_t most(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

static inline uint64_t intervals(const struct election *election,
				 unsigned int n)
{
	return n * election->settings.interval;
}

/* A disk that stalls or a quorum that is missing for longer is no hiccup. */
static inline uint64_t stall_limit(const struct election *election)
{
	return most(intervals(election, 10), SECOND);
}

static inline bool leads(const struct election *election)
{
	return election->kernel.state == PAXOS_NL_STATE_RUNNING &&
	       election->kernel.phase == PAXOS_NL_PHASE_LEADER;
}

static inline bool lacks_quorum(const struct election *election)
{
	return election->kernel.wait == PAXOS_NL_WAIT_QUORUM || election->cut_off;
}

/* Voters whose agents are heard, self included. */
uint64_t election_hears(const struct election *election);
/* Is member @a preferred to @b? Each with its word. */
bool election_prefers(const struct election_word *a, uint8_t a_id,
		      const struct election_word *b, uint8_t b_id);

/* How long the writes of @peer have taken lately, in ns. It fades with time. */
uint64_t leadership_slowest(const struct election_peer *peer, uint64_t now);
/* This member's lead or campaign failed: prefer others for a while. */
void leadership_blame(struct election *election, uint64_t now);
/* Notice when this member begins or stops to lead, and whom it reaches. */
void leadership_watch(struct election *election, uint64_t now);
/* Should it resign, or hand the lead over? */
void leadership_step(struct election *election, uint64_t now,
		     struct election_out *out);
/*
 * May the agent end, with nothing more to hand over? The next leader may need
 * this member's promise, so the agent stays until that leader is heard.
 */
bool leadership_has_left(const struct election *election, uint64_t now);

#endif
