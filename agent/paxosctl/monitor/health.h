/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_HEALTH_H
#define _PAXOSCTL_HEALTH_H

#include "paxosctl/log/propose.h"

/**
 * struct health - what the commit of a no-op has shown
 * @view: the group, after it
 * @outcome: how it ended
 * @netlink: ns from here to the kernel and back
 * @total: ns that everything took, including the wait for a leader
 */
struct health {
	struct group_view view;
	struct outcome outcome;
	struct maybe netlink;
	uint64_t total;
};

/* One line, or one object. Returns an exit status. */
int health_print(const struct health *health);

#endif
