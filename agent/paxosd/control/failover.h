/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_FAILOVER_H
#define _PAXOSD_FAILOVER_H

/* Warns of services and volumes that are down, or could not fail over, and counts for the metrics. */

#include "resource/placement.h"

enum service_state {
	SERVICE_DOWN,
	SERVICE_STARTING,
	SERVICE_RUNNING,
	SERVICE_FAILING,
	SERVICE_STOPPING,
	SERVICE_STOPPED,
	SERVICE_STATES
};

/* A volume has no @owner or @moves. */
struct service_figures {
	char name[PLACEMENT_NAME];
	enum service_state state;
	bool volume, paused;
	uint8_t owner, standbys;
	uint64_t moves;
};

/* Those of the last look, ended by one without a name; or NULL. Any thread may ask, and frees them. */
struct service_figures *failover_figures(void);

/* One look at the local replica, every few seconds. Returns 0 or its error. */
int failover_measure(struct paxos_client *store);
void failover_clear(void);
/* The name of a service that host @id runs, as far as this host knows; or NULL. */
struct netlink;
const char *failover_held(struct netlink *kernel, uint32_t group, uint8_t id);

#endif
