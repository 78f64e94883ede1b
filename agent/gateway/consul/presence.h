/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_PRESENCE_H
#define _PAXOS_CONSUL_PRESENCE_H

/* Keeps this gateway's node in the catalog, and alive. */

#include "update.h"

#define SERVICE_SELF "consul"
#define PRESENCE_RENEWALS 5	/* in each NodeTimeout */

/* Waits briefly for the registration. Stops a member's gateway whenever another has its name. */
void presence_start(void);
/* A plan: this node, its CHECK_ALIVE, and on a member its SERVICE_SELF. */
void presence_register(struct update *update);
/* For plans: the same, unless the node is there. */
void presence_plan(struct update *update);
/* update_put(), but a node must come back even if its new settings do not fit. */
void presence_put(struct update *update, const char *key, json_t *json);
/* Is this node registered and alive? */
bool presence_established(void);

/* Is the record @node that of a client, dead or alive? */
static inline bool presence_is_client(const struct record *node)
{
	return json_object_get(node->json, "Agent");
}

/* The record of a node's CHECK_ALIVE. */
json_t *presence_check(const char *node, bool alive);

#endif
