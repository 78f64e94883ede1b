/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_COMMON_SERVICE_GROUP_H
#define _PAXOS_COMMON_SERVICE_GROUP_H

#include "netlink.h"

/*
 * The group of a service whose configuration names none. At its first start, that is the
 * only group on this host. The choice is kept in systemd's $STATE_DIRECTORY, so that a group
 * that is added later is never taken for it.
 *
 * Returns 0. Otherwise *@group is unchanged, @error says why, and the result is EXIT_FAILURE
 * if waiting may help, or EXIT_REFUSES.
 */
int service_group(struct netlink *netlink, uint32_t *group, char *error, size_t size);

#endif
