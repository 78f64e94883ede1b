/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_QUIET_H
#define _PAXOSD_QUIET_H

/*
 * Whether anything happens in the group. The heart thread asks the kernel in each
 * interval anyway, so other threads need not while it finds nothing new.
 */

#include "kernel/group.h"

#define QUIET_AFTER_NS	2000000000ULL

/* What the kernel last said, and since when. Begin with zeros. */
struct quiet {
	uint64_t commit;
	unsigned int consumers;
	uint64_t since;
};

/* Has all been well and unchanged for QUIET_AFTER_NS, up to @state? */
bool quiet_look(struct quiet *quiet, const struct group_state *state, uint64_t now);

#endif
