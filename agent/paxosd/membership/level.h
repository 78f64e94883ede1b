/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_LEVEL_H
#define _PAXOSD_LEVEL_H

/* The leader's agent raises the feature level as soon as all members know a higher one. */

#include "kernel/group.h"
#include "kernel/members.h"
#include "membership/membership.h"

/**
 * struct level_driver - the heart thread's part in that
 * @netlink: a socket of its own, because an answer may take seconds
 * @asked: for this level, and there is no answer yet; 0: nothing is under way
 * @next: not before this time again
 */
struct level_driver {
	struct netlink netlink;
	uint8_t asked;
	uint64_t next;
};

/* What to poll for POLLIN, or -1. Then call level_driver_answer(). */
int level_driver_fd(const struct level_driver *driver);
void level_driver_answer(struct level_driver *driver);
/* Ask the kernel if it is time for that. @own: the highest level that this host knows. */
void level_driver_step(struct level_driver *driver, const struct members *members,
		       const struct group_state *state, uint8_t own);

#endif
