// SPDX-License-Identifier: GPL-2.0
#include "txn.h"

struct paxos_bytes txn_key(struct batch *txn, struct bytes path, enum part part)
{
	uint8_t *to = batch_memory(txn, LAYOUT_KEY_SIZE(path.length));

	return to ? layout_key(to, path, part) : NO_BYTES;
}

struct paxos_bytes txn_reap_key(struct batch *txn, struct bytes path)
{
	uint8_t *to = batch_memory(txn, LAYOUT_KEY_SIZE(path.length));

	return to ? layout_reap_key(to, path) : NO_BYTES;
}

struct paxos_bytes txn_below(struct batch *txn, struct bytes path, char separator)
{
	uint8_t *to = batch_memory(txn, LAYOUT_KEY_SIZE(path.length));

	return to ? layout_below(to, path, separator) : NO_BYTES;
}

struct paxos_bytes txn_value(struct batch *txn, const void *head, size_t length, struct bytes rest)
{
	uint8_t *to = batch_memory(txn, length + rest.length);

	if (!to)
		return NO_BYTES;
	memcpy(to, head, length);
	if (rest.length)
		memcpy(to + length, rest.at, rest.length);
	return (struct paxos_bytes){ to, length + rest.length };
}

struct paxos_item txn_childless(struct batch *txn, struct bytes path)
{
	struct paxos_item compare = paxos_if(PAXOS_KV_TARGET_RANGE_VERSION, txn_below(txn, path, 0),
					     PAXOS_KV_RELATION_EQUAL, 0);

	compare.value = txn_below(txn, path, 1);
	return compare;
}

void txn_delete_node(struct batch *txn, struct bytes path)
{
	batch_op(txn, PAXOS_KV_OPERATION_DELETE_RANGE, txn_key(txn, path, PART_DATA),
		 txn_key(txn, path, PART_END), 0);
	batch_op(txn, PAXOS_KV_OPERATION_DELETE, txn_reap_key(txn, path), NO_BYTES, 0);
	batch_op(txn, PAXOS_KV_OPERATION_PUT, txn_key(txn, path_parent(path), PART_DELETES),
		 NO_BYTES, 0);
}
