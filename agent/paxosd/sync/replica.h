/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SYNC_REPLICA_H
#define _PAXOSD_SYNC_REPLICA_H

#include "membership/membership.h"
#include "sync/gap.h"
#include "sync/quiet.h"
#include "sync/repair/repair.h"
#include "sync/snapshot/snapshot.h"

/**
 * struct replica - what keeps this member's log and snapshots complete
 * @snapshots: what other threads see of the snapshot thread, and ask it for
 * @repair: the same of the scrub thread
 * @quiet: nothing has happened in the group for a while: see quiet.h
 * @stirred: eventfds that tell the threads that rest that @quiet has ended
 * @gap_after: no record is written until a gap follows this slot; 0: none is due
 * @held: for each member that is catching up from this one, the first slot that
 *        it needs; else 0
 */
struct replica {
	struct snapshots snapshots;
	struct repair repair;
	atomic_bool quiet;
	int stirred[QUIET_THREADS];
	_Atomic uint64_t gap_after;
	_Atomic uint64_t held[PAXOS_NL_MEMBERS_MAX + 1];
};

extern struct replica replica;

/* Call this once for each server_run(). */
const struct peer_handler *log_server_begin(void);
void *log_client_run(void *unused);

#endif
