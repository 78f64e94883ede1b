/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_TXN_H
#define _PAXOS_ZOOKEEPER_TXN_H

/* The items of transactions on nodes. */

#include "gateway/store/batch.h"
#include "layout.h"

/* These live as long as @txn. txn_value(): @head and @rest, joined. */
struct paxos_bytes txn_key(struct batch *txn, struct bytes path, enum part part);
struct paxos_bytes txn_reap_key(struct batch *txn, struct bytes path);
struct paxos_bytes txn_below(struct batch *txn, struct bytes path, char separator);
struct paxos_bytes txn_value(struct batch *txn, const void *head, size_t length, struct bytes rest);

/* A compare that holds if @path has no children. */
struct paxos_item txn_childless(struct batch *txn, struct bytes path);
/* Delete the node @path, and count that in its parent. */
void txn_delete_node(struct batch *txn, struct bytes path);

static inline struct paxos_item txn_exists(struct paxos_bytes key, bool exists)
{
	return paxos_if(PAXOS_KV_TARGET_VERSION, key,
			exists ? PAXOS_KV_RELATION_GREATER : PAXOS_KV_RELATION_EQUAL, 0);
}

static inline struct paxos_item txn_has_value(struct paxos_bytes key, struct paxos_bytes value)
{
	struct paxos_item compare = paxos_if(PAXOS_KV_TARGET_VALUE, key,
					     PAXOS_KV_RELATION_EQUAL, 0);

	compare.value = value;
	return compare;
}

#endif
