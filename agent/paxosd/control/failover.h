/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_FAILOVER_H
#define _PAXOSD_FAILOVER_H

/* Warns of services and volumes that are down, or could not fail over. */

#include "lib/paxosclient.h"

/* One look at the local replica, every few seconds. Returns 0 or its error. */
int failover_measure(struct paxos_client *store);
void failover_clear(void);
/* The name of a service that host @id runs, as far as this host knows; or NULL. */
struct netlink;
const char *failover_held(struct netlink *kernel, uint32_t group, uint8_t id);

#endif
