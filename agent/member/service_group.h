/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_SERVICE_GROUP_H
#define _PAXOS_MEMBER_SERVICE_GROUP_H

#include <limits.h>
#include "netlink.h"

/*
 * The group of a service whose configuration, the file @config, names none. At its first start,
 * that is the only group that runs on this host or is configured in the same directory. The
 * choice is recorded, so that a group that is added later is never taken for it.
 *
 * Returns 0. Otherwise *@group is unchanged, @error says why, and the result is EXIT_FAILURE
 * if waiting may help, or EXIT_REFUSES.
 */
int service_group(struct netlink *netlink, const char *config, uint32_t *group, char *error,
		  size_t size);
/* The @path of the file @name in which that service keeps something. "": it has no such place. */
void service_file(char path[PATH_MAX], const char *config, const char *name);

#endif
