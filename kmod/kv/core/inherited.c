// SPDX-License-Identifier: GPL-2.0
#include <asm/byteorder.h>
#include "../../../uapi/linux/paxos_keys.h"
#include "inherited.h"
#include "internal.h"

/* The revision in which this cluster began with another one's data; 0: it did not. */
u64 kv_start(const struct kv_store *store)
{
	struct kv_pair pair;

	return kv_get(store, PAXOS_KEYS_START, strlen(PAXOS_KEYS_START), 0, &pair) ? 0 : pair.mod;
}

static bool lease_inherited(const struct kv_store *store, u64 start, u64 id)
{
	const struct kv_lease *lease;

	if (!(id & KV_LEASE_CHOSEN))
		return id < start;
	if (!store)
		return true;
	lease = kv_lease_find(store, id);
	return lease && kv_lease_inherited(lease, start);
}

/**
 * kv_entry_inherits() - does an entry renew an inherited lease, or put a key with one?
 * @store: it may rest. NULL: any lease with a chosen id counts as inherited
 * @start: from kv_start(). With KV_START_UNKNOWN, all leases count
 * @bytes: as a struct kv_writer has left them, without an error
 * @len: of @bytes
 *
 * Return: whether it does, in any of its branches.
 */
bool kv_entry_inherits(struct kv_store *store, u64 start, const u8 *bytes, u32 len)
{
	const u8 type = bytes[offsetof(struct kv_header, type)];
	const u8 *body = bytes + sizeof(struct kv_header);
	struct kv_counts counts;
	struct kv_items items;
	struct kv_item item;
	u32 steps = 0;
	__le64 id;

	if (start && type == KV_KEEP) {
		memcpy(&id, body, sizeof(id));
		return lease_inherited(store, start, le64_to_cpu(id));
	}
	if (!start || type != KV_TXN)
		return false;
	memcpy(&counts, body, sizeof(counts));
	items.at = body + sizeof(counts);
	items.compares = le16_to_cpu(counts.items[KV_IF]) | (le16_to_cpu(counts.high) & 15) << 16;
	while (items.at < bytes + len) {
		kv_items_next(&items, &item);
		if (kv_item_attaches(&item) && lease_inherited(store, start, item.number))
			return true;
		if (store)
			kv_step(store, &steps, 1);
	}
	return false;
}
