/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_LOOK_H
#define _PAXOS_ZOOKEEPER_LOOK_H

/*
 * Reads nodes at a @revision that this replica has reported. With 0 the result is only a guess,
 * which a transaction must check.
 */

#include "gateway/gateway.h"
#include "gateway/store/scan.h"
#include "layout.h"

/* Ask for all keys of a node, or only for its ACL. Pass the answer to look_result(). */
void look_node(struct gateway *gateway, struct store_call *call, struct bytes path,
	       uint64_t revision, store_done done);
/* As look_node(), but a node with large data lacks all that its struct node_head says. */
void look_keys(struct gateway *gateway, struct store_call *call, struct bytes path,
	       uint64_t revision, store_done done);
void look_acl(struct gateway *gateway, struct store_call *call, struct bytes path,
	      uint64_t revision, store_done done);
struct node look_result(const struct paxos_result *answer);

#endif
