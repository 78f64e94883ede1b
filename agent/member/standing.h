/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_STANDING_H
#define _PAXOS_MEMBER_STANDING_H

/*
 * Is this host a member, and does it have a quorum? paxosctl and the metrics
 * both decide that here, so they cannot disagree.
 */

#include "member/group_state.h"

enum standing {
	STANDING_MEMBER,
	STANDING_STARTING,	/* a member that waits to hear from a quorum */
	STANDING_JOINING,
	STANDING_REMOVED,
	STANDINGS
};

enum standing standing_of(const struct group_state *state);
/* For JSON and the metrics. */
const char *standing_name(enum standing standing);
/* Likewise, of an enum paxos_nl_wait; NULL if this version does not know it. */
const char *standing_wait_name(unsigned int wait);
/* How many voters this host's next step needs. */
unsigned int standing_needed(const struct group_state *state);
/* The leader is another member, and is not heard. */
bool standing_leader_is_down(const struct group_state *state);
/* It waits because too few are heard. A host that is no member counts nobody. */
bool standing_no_quorum(const struct group_state *state);

static inline bool standing_is_member(enum standing standing)
{
	return standing == STANDING_MEMBER || standing == STANDING_STARTING;
}

#endif
