/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_PRESENCE_H
#define _PAXOS_CONSUL_PRESENCE_H

/* Keeps this gateway's node in the catalog, and alive. */

#include "update.h"

#define SERVICE_SELF "consul"

/* Waits briefly for the registration. Stops the gateway whenever another has its name. */
void presence_start(void);
/* For plans: add this node, its CHECK_ALIVE and its SERVICE_SELF, unless they are there. */
void presence_plan(struct update *update);
/* Is this node registered and alive? */
bool presence_established(void);
/* The record of a node's CHECK_ALIVE. */
json_t *presence_check(const char *node, bool alive);

#endif
