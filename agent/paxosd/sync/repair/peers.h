/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_REPAIR_PEERS_H
#define _PAXOSD_REPAIR_PEERS_H

/* Asks the other members' agents for what a damaged log has lost. */

#include "peer/log_client.h"
#include "storage/repair/mend.h"
#include "sync/repair/bound.h"

/**
 * struct peers - the other members
 * @members: as far as they are known, by 1 << (id - 1)
 * @placed: those of them that the kernel knows
 * @logged: by id: its agent, according to the log; family 0: not known
 * @named: the members according to those that have answered, and see peers_discover()
 * @heard: by id: where its heartbeats come from; family 0: none came
 * @found: by id: which of these has last answered, or NULL
 * @start: the member to ask first
 * @answered: the members that have said in the last round that they lack the slot
 * @trimmed: the earliest base of those that have trimmed it; slot 0: none has
 */
struct peers {
	struct log_client client;
	struct netlink netlink;
	char error[CLIENT_ERROR_SIZE];
	uint64_t members;
	uint64_t placed;
	union address logged[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t named;
	union address heard[PAXOS_NL_MEMBERS_MAX + 1];
	const union address *found[PAXOS_NL_MEMBERS_MAX + 1];
	unsigned int start;
	uint64_t answered;
	struct wal_base trimmed;
	struct bound bound;
};

/* 0, or -1 with a sentence in @peers->error. Always close it. */
int peers_open(struct peers *peers);
void peers_close(struct peers *peers);
/* Take the members from the kernel and, unless that runs, from what @mend has read. */
void peers_find(struct peers *peers, const struct group_state *state, const struct mend *mend);
/* Ask each for the slot that @mend wants. 1: it got some; 0: none; -1: see @mend->error. */
int peers_fetch(struct peers *peers, struct mend *mend);
/* Ask each how far it has got, and return what bound_by_members() says. */
const char *peers_bound(struct peers *peers, struct wal_reach *reach);
/*
 * No known member helps a mute agent: also ask those whose heartbeats arrive. The lost records
 * may have added all of them. Returns false if there are none.
 */
bool peers_discover(struct peers *peers);

#endif
