/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_REPAIR_BOUND_H
#define _PAXOSD_REPAIR_BOUND_H

/*
 * What a hole at the end of the log can have held: "Damaged disks" in
 * kmod/core/README.md has the two rules. No sockets and no files here.
 *
 * Both functions return NULL and set @reach, or say what the member waits for.
 */

#include "kernel/group.h"
#include "peer/frame.h"

/* More sessions than a hole can have held. */
#define SESSIONS_LOST	(1 << 20)

/* By the kernel that has written the log, and still runs. */
const char *bound_by_kernel(const struct group_state *state, struct wal_reach *reach);

/**
 * struct bound - what the other members have said; zero at first
 * @answers: by id, of the members in the set @answered; the caller's to set
 * @epoch: in which all have answered as the rule demands, 0: not yet
 * @reach: what follows from that, once its slots are chosen
 */
struct bound {
	struct frame_reach answers[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t answered;
	uint64_t epoch;
	struct wal_reach reach;
};

/* Call this after each round of questions. @reach: first that of the intact records. */
const char *bound_by_members(struct bound *bound, uint8_t self, struct wal_reach *reach);

#endif
