/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RECOVERY_REPLACEMENT_H
#define _PAXOSD_RECOVERY_REPLACEMENT_H

/*
 * A leader lets a new generation vote once it has caught up.
 *
 * Below feature level 5, for a host that has lost its memory (Durability = memory),
 * it removes the member that the host was, adds the host under an id that was
 * never used, tells it that id, and lets it vote once it has caught up. The
 * removal comes first: nobody misses a member that cannot vote, and of the n
 * voters as many as before may still be lost.
 *
 * The next leader needs to know nothing about this: each step follows from the
 * configuration in force. No sockets and no clocks here; times are nanoseconds
 * that only grow.
 */

#include "kernel/group.h"

#define REPLACEMENT_EVERY	60000000000ULL	/* between two removals */
#define REPLACEMENT_RETRY	1000000000ULL
#define REPLACEMENT_FRESH	3000000000ULL	/* older words do not count */

enum replacement_act {
	REPLACEMENT_NOTHING,
	REPLACEMENT_REMOVE,
	REPLACEMENT_ADD,
	REPLACEMENT_TELL,
	REPLACEMENT_PROMOTE,
	REPLACEMENT_HELD,	/* it is too soon for another removal */
	REPLACEMENT_SPENT,	/* no id is left */
};

/**
 * struct replacement_step - what is to be done
 * @id: the member that it is done to; for TELL the host's new id
 */
struct replacement_step {
	enum replacement_act act;
	uint8_t id;
};

/**
 * struct replacement - what a leader, or a member that may become one, knows
 * @by_hand: AutoReplace = no: only new generations are promoted
 * @lost: the id of a host that says it has lost its memory, 0: none
 * @life: of its agent
 * @place: the address for its kernel's group
 * @heard: when it said so
 * @wants: when each member last said that it wants to vote, 0: never
 * @next: the id to try next, 0: the first that may be free
 * @removed: when a member was last removed, 0: never
 * @retry: do nothing before this time
 */
struct replacement {
	bool by_hand;
	uint8_t lost;
	uint64_t life;
	union address place;
	uint64_t heard;
	uint64_t wants[PAXOS_NL_MEMBERS_MAX + 1];
	uint8_t next;
	uint64_t removed;
	uint64_t retry;
};

/* One host at a time: a second one is ignored until the first is done. */
void replacement_hear(struct replacement *replacement, uint8_t id,
		      uint64_t life, const union address *place, uint64_t now);
void replacement_wants(struct replacement *replacement, uint8_t id,
		       uint64_t now);
/* What to do next when the kernel says @state. */
struct replacement_step
replacement_next(const struct replacement *replacement,
		 const struct group_state *state, uint64_t now);
/* @step was tried; @error: 0, or a negative errno from the kernel. */
void replacement_tried(struct replacement *replacement,
		       struct replacement_step step, int error, uint64_t now);

#endif
