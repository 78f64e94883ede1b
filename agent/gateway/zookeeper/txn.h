/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_TXN_H
#define _PAXOS_ZOOKEEPER_TXN_H

/*
 * Builds a transaction of the store. Items must be added section by section. If memory runs
 * out, the functions do nothing and txn_ask() fails.
 */

#include "gateway/gateway.h"
#include "gateway/store/store.h"
#include "layout.h"

/**
 * struct txn - between txn_begin() and txn_ask()
 * @items: struct paxos_item
 * @arena: for their keys and values
 * @n_if: how many of them are in the section IF
 * @require: the REQUIRE that the next txn_require() can extend, counted from 1; or 0
 */
struct txn {
	struct buffer items;
	struct arena *arena;
	uint32_t n_if;
	uint32_t require;
	bool failed;
};

#define NO_BYTES ((struct paxos_bytes){ NULL, 0 })

void txn_begin(struct txn *txn);
/* Submit and free it. False: out of memory, so @done will not be called. */
bool txn_ask(struct txn *txn, struct gateway *gateway, struct store_call *call, store_done done);
/* Only free it. */
void txn_end(struct txn *txn);

/* These live as long as @txn. txn_value(): @head and @rest, joined. */
struct paxos_bytes txn_key(struct txn *txn, struct bytes path, enum part part);
struct paxos_bytes txn_reap_key(struct txn *txn, struct bytes path);
struct paxos_bytes txn_value(struct txn *txn, const void *head, size_t length, struct bytes rest);

void txn_add(struct txn *txn, struct paxos_item item);
/* An operation in the section THEN. */
void txn_do(struct txn *txn, enum paxos_kv_operation operation, struct paxos_bytes key,
	    struct paxos_bytes value, uint64_t number);
/* A @compare there, which sees earlier operations, and undoes them if it fails. */
void txn_require(struct txn *txn, struct paxos_item compare);
/* How many items the section THEN has. */
uint32_t txn_position(const struct txn *txn);

/* A compare that holds if @path has no children. */
struct paxos_item txn_childless(struct txn *txn, struct bytes path);
/* Delete the node @path, and count that in its parent. */
void txn_delete_node(struct txn *txn, struct bytes path);

static inline struct paxos_item *txn_items(const struct txn *txn)
{
	return (struct paxos_item *)txn->items.bytes;
}

static inline size_t txn_length(const struct txn *txn)
{
	return txn->items.length / sizeof(struct paxos_item);
}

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
