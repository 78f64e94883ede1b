/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_STANDING_H
#define _PAXOS_MEMBER_STANDING_H

/*
 * Is this host a member, and does it have a quorum? paxosctl and the metrics
 * both decide that here, so they cannot disagree.
 */

#include <stdbool.h>
#include <stdint.h>

enum standing {
	STANDING_MEMBER,
	STANDING_STARTING,	/* a member that waits to hear from a quorum */
	STANDING_JOINING,
	STANDING_REMOVED,
	STANDINGS
};

/**
 * struct standing_facts - from the answer to PAXOS_CMD_GROUP_GET
 * @wait: enum paxos_nl_wait
 * @up: voters that are heard
 * @q1, @q2: the quorums
 * @unconfigured: the epoch is 0
 * @listed: this host is among the members
 * @removed: its value
 * @agent: one is attached
 * @leader: one is known
 * @leader_down: it is another member, and not heard
 */
struct standing_facts {
	uint8_t wait;
	uint8_t up;
	uint8_t q1, q2;
	bool unconfigured;
	bool listed;
	bool removed;
	bool agent;
	bool leader;
	bool leader_down;
};

enum standing standing_of(const struct standing_facts *facts);
/* For JSON and the metrics. */
const char *standing_name(enum standing standing);
/* Likewise, of an enum paxos_nl_wait; NULL if this version does not know it. */
const char *standing_wait_name(unsigned int wait);
/* How many voters this host's next step needs. */
unsigned int standing_needed(const struct standing_facts *facts);
/* It waits because too few are heard. A host that is no member counts nobody. */
bool standing_no_quorum(const struct standing_facts *facts);

static inline bool standing_is_member(enum standing standing)
{
	return standing == STANDING_MEMBER || standing == STANDING_STARTING;
}

#endif
