// SPDX-License-Identifier: GPL-2.0
#include "gateway/store/space.h"
#include "txn.h"

#define ARENA_MOST (64 << 20)

/* Items are built in one call, so one buffer serves all transactions. */
static struct buffer spare;

void txn_begin(struct txn *txn)
{
	*txn = (struct txn){ .items = spare, .arena = arena_new(ARENA_MOST) };
	txn->failed = !txn->arena;
	spare = (struct buffer){ .bytes = NULL };
}

void txn_end(struct txn *txn)
{
	arena_free(txn->arena);
	buffer_empty(&txn->items);
	spare = txn->items;
}

bool txn_ask(struct txn *txn, struct gateway *gateway, struct store_call *call, store_done done)
{
	const struct paxos_request request = space_txn(gateway, txn_items(txn), txn_length(txn));
	const bool fine = !txn->failed && !txn->items.failed;

	if (fine)
		store_ask(gateway->store, call, &request, done);
	txn_end(txn);
	return fine;
}

static uint8_t *txn_memory(struct txn *txn, size_t size)
{
	uint8_t *memory = txn->failed ? NULL : arena_take(txn->arena, size);

	txn->failed = !memory;
	return memory;
}

struct paxos_bytes txn_key(struct txn *txn, struct bytes path, enum part part)
{
	uint8_t *to = txn_memory(txn, LAYOUT_KEY_SIZE(path.length));

	return to ? layout_key(to, path, part) : NO_BYTES;
}

struct paxos_bytes txn_reap_key(struct txn *txn, struct bytes path)
{
	uint8_t *to = txn_memory(txn, LAYOUT_KEY_SIZE(path.length));

	return to ? layout_reap_key(to, path) : NO_BYTES;
}

static struct paxos_bytes txn_below(struct txn *txn, struct bytes path, char separator)
{
	uint8_t *to = txn_memory(txn, LAYOUT_KEY_SIZE(path.length));

	return to ? layout_below(to, path, separator) : NO_BYTES;
}

struct paxos_bytes txn_value(struct txn *txn, const void *head, size_t length, struct bytes rest)
{
	uint8_t *to = txn_memory(txn, length + rest.length);

	if (!to)
		return NO_BYTES;
	memcpy(to, head, length);
	if (rest.length)
		memcpy(to + length, rest.at, rest.length);
	return (struct paxos_bytes){ to, length + rest.length };
}

void txn_add(struct txn *txn, struct paxos_item item)
{
	buffer_add(&txn->items, &item, sizeof(item));
	txn->n_if += item.section == PAXOS_KV_SECTION_IF;
	txn->require = 0;
}

void txn_do(struct txn *txn, enum paxos_kv_operation operation, struct paxos_bytes key,
	    struct paxos_bytes value, uint64_t number)
{
	txn_add(txn, (struct paxos_item){
		.section = PAXOS_KV_SECTION_THEN, .what = operation,
		.key = key, .value = value, .number = number,
	});
}

void txn_require(struct txn *txn, struct paxos_item compare)
{
	uint32_t require = txn->require;

	if (!require) {
		txn_do(txn, PAXOS_KV_OPERATION_REQUIRE, NO_BYTES, NO_BYTES, 0);
		require = txn_length(txn);
	}
	compare.section = PAXOS_KV_SECTION_THEN;
	txn_add(txn, compare);
	/* A long row of checks needs several. */
	if (!txn->items.failed && ++txn_items(txn)[require - 1].number < UINT8_MAX)
		txn->require = require;
}

uint32_t txn_position(const struct txn *txn)
{
	return txn_length(txn) - txn->n_if;
}

struct paxos_item txn_childless(struct txn *txn, struct bytes path)
{
	struct paxos_item compare = paxos_if(PAXOS_KV_TARGET_RANGE_VERSION, txn_below(txn, path, 0),
					     PAXOS_KV_RELATION_EQUAL, 0);

	compare.value = txn_below(txn, path, 1);
	return compare;
}

void txn_delete_node(struct txn *txn, struct bytes path)
{
	txn_do(txn, PAXOS_KV_OPERATION_DELETE_RANGE, txn_key(txn, path, PART_DATA),
	       txn_key(txn, path, PART_END), 0);
	txn_do(txn, PAXOS_KV_OPERATION_DELETE, txn_reap_key(txn, path), NO_BYTES, 0);
	txn_do(txn, PAXOS_KV_OPERATION_PUT, txn_key(txn, path_parent(path), PART_DELETES),
	       NO_BYTES, 0);
}
