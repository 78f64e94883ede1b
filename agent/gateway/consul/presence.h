/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_PRESENCE_H
#define _PAXOS_CONSUL_PRESENCE_H

/* Keeps this gateway's node in the catalog, and alive. */

#include "update.h"

#define SERVICE_SELF "consul"
#define PRESENCE_RENEWALS 5	/* in each NodeTimeout */

/*
 * Flags in the Agent of a client's node. It keeps its services on disk, so no other host may take
 * them over; the node is to be removed when its lease ends; or at once.
 */
#define CLIENT_SAVES	"Saves"
#define CLIENT_STOPPED	"Stopped"
#define CLIENT_LEFT	"Left"

/* For a member. Waits briefly for the registration. Stops the gateway whenever another has its name. */
void presence_start(void);
/* For plans: put this node, its CHECK_ALIVE and SERVICE_SELF, unless it is there, as a client's is. */
void presence_plan(struct update *update);
/* update_put(), but a node must come back even if its new settings do not fit. */
void presence_put(struct update *update, const char *key, json_t *json);
/* Is this member's node registered and alive? */
bool presence_established(void);

/* Is the record @node that of a client, dead or alive? */
static inline bool presence_is_client(const struct record *node)
{
	return json_object_get(node->json, "Agent");
}

/* The record of this node. Takes over @agent, which only a client has. */
json_t *presence_node(json_t *agent);
/* The record of a node's CHECK_ALIVE. */
json_t *presence_check(const char *node, bool alive);

#endif
