/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_RULE_H
#define _PAXOS_ZOOKEEPER_RULE_H

/*
 * Settings that guard the tree are recorded below LAYOUT_RULE, and bind all gateways. A session
 * reads them when it opens, and the feed brings later ones. No gateway deletes any.
 */

#include "gateway/arena.h"

struct client;
struct gateway;

/* Record those of this gateway that are missing. The feed must run, to see later deletions. */
void rules_record(struct gateway *gateway);
/* Bind @client by the rule in @key. That may end its connection. */
void rule_apply(struct client *client, struct bytes key);
/* The feed has a new one. */
void rule_added(struct gateway *gateway, struct bytes key);

#endif
