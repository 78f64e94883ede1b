/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_HOSTS_H
#define _PAXOSCTL_HOSTS_H

/* How a user names a host. The group knows only ids; fencing and services also record names. */

#include "paxosctl/cli/view.h"
#include "resource/fence_host.h"

#define HOST_NAMES_MAX (4 * PAXOS_NL_MEMBERS_MAX)

/* The members of a group, and the names that this host knows without asking another. */
struct hosts {
	struct group_state state;
	unsigned int n_names;
	struct host_name {
		uint8_t id;
		char text[FENCE_NAME_MAX + 1];
	} names[HOST_NAMES_MAX];
};

/* Add this host's name and those in the local replica to hosts->state, which must be set. */
void hosts_read_names(struct hosts *hosts);

/*
 * host_find - the member id that @text stands for in @group
 *
 * @text is an id, "self", a recorded name, or else a name or address that leads to one member's
 * address. An id need not be a member's. An unknown name gets @ms to be recorded.
 * Returns an exit status, after a complaint unless it is EXIT_FINE.
 */
int host_find(const struct arguments *arguments, uint32_t group, const char *text, uint32_t ms,
	      uint8_t *id);

#endif
