/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_QUIET_H
#define _PAXOSD_QUIET_H

/*
 * Whether anything happens in the group. The heart thread asks the kernel in each
 * interval anyway, so other threads need not while it finds nothing new.
 */

#include "kernel/group.h"

#define QUIET_AFTER_NS	2000000000ULL

/* The threads that rest meanwhile. */
enum quiet_thread {
	QUIET_SNAPSHOT,
	QUIET_TRANSFER,
	QUIET_THREADS,
};

/* What the kernel last said, and since when. Begin with zeros. */
struct quiet {
	uint64_t commit;
	unsigned int consumers;
	uint64_t since;
};

/* Has all been well and unchanged for QUIET_AFTER_NS, up to @state? */
bool quiet_look(struct quiet *quiet, const struct group_state *state, uint64_t now);

/* 0, or -1 with errno. */
int quiet_open(void);
/*
 * For the heart thread: set replica.quiet, and wake the threads if it ends. It also
 * ends if one thread has left work for another in struct snapshots.
 */
void quiet_tell(bool quiet);
/* End the current or the next wait of one thread. */
void quiet_wake(enum quiet_thread thread);
/* Wait to be woken, at most for @ms if that is not -1. True: the agent ends. */
bool quiet_wait(enum quiet_thread thread, int ms);

#endif
