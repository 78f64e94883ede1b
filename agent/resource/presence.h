/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_RESOURCE_PRESENCE_H
#define _PAXOS_RESOURCE_PRESENCE_H

/* This host's report on one service, and the lease that it ends with. Times are in ms. */

#include "resource/placement.h"

/**
 * struct presence - the caller sets the first five fields, and zeroes the rest
 * @self: this host's member id
 * @known: have the agents warn from now on whenever nobody serves
 * @renewed: when the last successful grant or renewal was sent
 * @sent: the report that the store has
 */
struct presence {
	const char *service;
	uint8_t self;
	uint32_t ttl;
	bool known;
	struct host_report report;

	uint64_t lease;
	uint64_t renewed;
	char sent[PLACEMENT_LINE];
};

/* Renew the lease, or replace it if it has expired. Returns NULL, or the result that failed. */
const struct paxos_result *presence_renew(struct presence *presence, struct paxos_client *client,
					  uint64_t now);
/* The same, if that is due at @now. */
const struct paxos_result *presence_keep(struct presence *presence, struct paxos_client *client,
					 uint64_t now);
/* Publish the report under that lease, if it has changed. Returns the same. */
const struct paxos_result *presence_publish(struct presence *presence, struct paxos_client *client);
/* Until when the lease is certain to last, with a fifth to spare. 0: there is none. */
uint64_t presence_deadline(const struct presence *presence);
/* Revoke the lease. If that fails, it expires. */
void presence_end(struct presence *presence, struct paxos_client *client);

#endif
