// SPDX-License-Identifier: GPL-2.0
#include <linux/build_bug.h>
#include <linux/errno.h>
#include "form.h"

/* Checks and decodes entries. */

static_assert(sizeof(struct kv_header) == 24, "header");
static_assert(sizeof(struct kv_numbers) == 16, "numbers");
static_assert(sizeof(struct kv_counts) == 8, "counts");
static_assert(sizeof(struct kv_wire_item) == 16, "item");

/* Does this value claim to be an entry, of any version? */
bool kv_entry_ours(const void *bytes, u32 len)
{
	__le32 magic;

	if (len < sizeof(magic))
		return false;
	memcpy(&magic, bytes, sizeof(magic));
	return le32_to_cpu(magic) == KV_MAGIC;
}

/* The first feature level whose builds all know the version of this entry. */
u8 kv_entry_level(const void *bytes, u32 len)
{
	struct kv_header header;

	if (len < sizeof(header) || !kv_entry_ours(bytes, len))
		return 0;
	memcpy(&header, bytes, sizeof(header));
	return header.version > 1 ? header.version : 0;
}

/* Read the next item of a transaction that was decoded. */
void kv_items_next(struct kv_items *items, struct kv_item *item)
{
	items->at = item_read(items->at, items->compares, item);
	if (items->compares)
		items->compares--;
	else if (announces_compares(item))
		items->compares = item->number;
}

/* Lease @i of a KV_KEEPS. */
u64 kv_entry_lease(const struct kv_entry *entry, u32 i)
{
	__le64 id;

	memcpy(&id, entry->items + i * sizeof(id), sizeof(id));
	return le64_to_cpu(id);
}

/**
 * struct pending - what the items of a section so far demand of the next ones
 * @depth: how many nested transactions have not ended yet
 * @nests: how many have begun
 * @numbered: after KV_NUMBERED: the least length of the key that gets the digits
 * @notify: the last item is KV_NOTIFY
 */
struct pending {
	u32 depth;
	u32 nests;
	u32 numbered;
	bool notify;
};

static bool has_one_key(const struct kv_item *item)
{
	if (item->target)
		return item->target <= KV_ON_VALUE;
	return item->what == KV_PUT || item->what == KV_DELETE ||
	       item->what == KV_GET ||
	       (item->what >= KV_PUT_VALUE && item->what <= KV_TOUCH);
}

/* May @item, which is fine in itself, come next? */
static bool order_fine(struct pending *pending, const struct kv_item *item)
{
	u8 operation = item->target ? 0 : item->what;

	if (pending->notify && (operation != KV_PUT || !item->number))
		return false;
	pending->notify = operation == KV_NOTIFY;
	if (operation == KV_NUMBERED)
		pending->numbered = max_t(u32, pending->numbered,
					  item->number + KV_DIGITS);
	if (operation >= KV_READABLE)
		return operation < KV_CLAIM || !pending->numbered;
	if (pending->numbered &&
	    (!has_one_key(item) || item->key_len < pending->numbered))
		return false;
	pending->numbered = 0;
	if (operation < KV_NEST)
		return true;
	if (operation == KV_NEST) {
		pending->depth++;
		return ++pending->nests <= KV_NESTS_MAX;
	}
	if (!pending->depth)
		return false;
	pending->depth -= operation == KV_END;
	return true;
}

static bool item_fine(struct kv_items *items, const u8 *end,
		      struct pending *pending, struct kv_entry *entry)
{
	bool compare = items->compares;
	struct kv_wire_item wire;
	struct kv_item item;
	u64 need;

	if (end - items->at < (long)sizeof(wire))
		return false;
	memcpy(&wire, items->at, sizeof(wire));
	need = sizeof(wire) + (u64)le16_to_cpu(wire.key_len) +
	       le32_to_cpu(wire.value_len);
	if (need > (u64)(end - items->at) || wire.zero ||
	    le16_to_cpu(wire.key_len) > KV_LONG_KEY_MAX ||
	    le32_to_cpu(wire.value_len) > KV_VALUE_MAX)
		return false;
	kv_items_next(items, &item);
	if (!compare && item.what >= KV_CLAIM) {
		if (entry->version == 6)
			return false;
		entry->ttl = item.number & PAXOS_TERMS_MS;
	}
	entry->version = max(entry->version, item_version(&item, compare));
	return (compare ? compare_fine(&item) : operation_fine(&item)) &&
	       order_fine(pending, &item);
}

static bool section_fine(struct kv_items *items, const u8 *end, u32 count,
			 struct kv_entry *entry, const struct kv_pace *pace)
{
	struct pending pending = { .depth = 0 };

	if (count > KV_ITEMS_FEW) {
		if (count > KV_BULK_ITEMS_MAX)
			return false;
		entry->version = max(entry->version, count_version(count));
	}
	for (; count; count--) {
		if (!item_fine(items, end, &pending, entry))
			return false;
		if (!(count % KV_PACE_ITEMS) && pace)
			pace->pause(pace->context);
	}
	entry->nests |= pending.nests > 0;
	return !items->compares && !pending.depth && !pending.numbered &&
	       !pending.notify;
}

static int decode_txn(const u8 *at, const u8 *end, struct kv_entry *entry,
		      const struct kv_pace *pace)
{
	struct kv_counts counts;
	struct kv_items items;
	int section;
	u32 high;

	if (end - at < (long)sizeof(counts))
		return -EINVAL;
	memcpy(&counts, at, sizeof(counts));
	at += sizeof(counts);
	for (section = 0; section < KV_SECTIONS; section++)
		entry->count[section] = le16_to_cpu(counts.items[section]);
	for (high = le16_to_cpu(counts.high), section = 0; high; high >>= 4) {
		if (section == KV_SECTIONS)
			return -EINVAL;
		entry->count[section++] |= (high & 15) << 16;
	}
	entry->items = at;
	items = kv_entry_items(entry);
	for (section = 0; section < KV_SECTIONS; section++)
		if (entry->count[section] &&
		    !section_fine(&items, end, entry->count[section], entry, pace))
			return -EINVAL;
	return items.at == end ? 0 : -EINVAL;
}

static int decode_numbers(const u8 *at, const u8 *end, struct kv_entry *entry)
{
	struct kv_numbers numbers;
	__le64 ttl;
	long more = entry->type == KV_RETIME ? sizeof(ttl) : 0;

	if (end - at - more != sizeof(numbers))
		return -EINVAL;
	memcpy(&numbers, at, sizeof(numbers));
	entry->number = le64_to_cpu(numbers.number);
	entry->only = le64_to_cpu(numbers.only);
	entry->version = numbers_version(entry->type, entry->number, entry->only);
	if (!entry->number && entry->type != KV_HISTORY)
		return -EINVAL;
	if (more) {
		memcpy(&ttl, at + sizeof(numbers), sizeof(ttl));
		entry->ttl = le64_to_cpu(ttl);
		return entry->only && entry->ttl ? 0 : -EINVAL;
	}
	if (entry->type == KV_REVOKE || !entry->only)
		return 0;
	if (entry->type == KV_LIMIT)
		return entry->only <= KV_LIMIT_INITIAL ? 0 : -EINVAL;
	return entry->type == KV_GRANT && entry->only & KV_LEASE_CHOSEN ?
	       0 : -EINVAL;
}

static int decode_keeps(const u8 *at, const u8 *end, struct kv_entry *entry)
{
	u32 len = end - at, i;

	entry->version = 4;
	entry->items = at;
	entry->number = len / sizeof(u64);
	if (len % sizeof(u64) || entry->number < 2 ||
	    entry->number > KV_KEEPS_MAX)
		return -EINVAL;
	for (i = 0; i < entry->number; i++)
		if (!kv_entry_lease(entry, i))
			return -EINVAL;
	return 0;
}

static int decode_fragment(const u8 *at, const u8 *end, struct kv_entry *entry)
{
	struct kv_numbers numbers;

	if (end - at < (long)sizeof(numbers))
		return -EINVAL;
	memcpy(&numbers, at, sizeof(numbers));
	entry->items = at + sizeof(numbers);
	entry->number = le64_to_cpu(numbers.number);
	entry->only = le64_to_cpu(numbers.only);
	entry->version = numbers_version(KV_FRAGMENT, entry->number, entry->only);
	if (entry->number <= KV_ENTRY_MAX || entry->number > KV_BULK_MAX ||
	    entry->only > kv_fragment_last(entry->number))
		return -EINVAL;
	return end - entry->items == fragment_len(entry->number, entry->only) ?
	       0 : -EINVAL;
}

static int decode_body(const u8 *at, const u8 *end, struct kv_entry *entry,
		       const struct kv_pace *pace)
{
	switch (entry->type) {
	case KV_TXN:
		return decode_txn(at, end, entry, pace);
	case KV_KEEPS:
		return decode_keeps(at, end, entry);
	case KV_FRAGMENT:
		return decode_fragment(at, end, entry);
	case KV_TXNS:
		entry->version = KV_VERSION_BATCHES;
		entry->items = at;
		entry->number = end - at;
		return 0;
	default:
		return decode_numbers(at, end, entry);
	}
}

static int decode(const void *bytes, u32 len, u32 most, struct kv_entry *entry,
		  const struct kv_pace *pace)
{
	const u8 *at = bytes, *end = at + len;
	struct kv_header header;
	int err;

	memset(entry, 0, sizeof(*entry));
	if (len < sizeof(header) || len > most)
		return -EINVAL;
	memcpy(&header, at, sizeof(header));
	at += sizeof(header);
	entry->type = header.type;
	entry->instance = le64_to_cpu(header.instance);
	entry->seq = le64_to_cpu(header.seq);
	if (header.version > KV_VERSION)
		return -EPROTO;
	if (header.zero || !header.type || header.type >= KV_TYPES)
		return -EINVAL;
	entry->version = len > KV_TXN_MAX ? 5 : 1;
	err = decode_body(at, end, entry, pace);
	if (err)
		return err;
	if (header.reserves) {
		if (header.reserves > KV_RESERVES ||
		    !type_takes_room(header.type))
			return -EINVAL;
		entry->reserves = header.reserves;
		entry->version = max_t(u8, entry->version, 3);
	}
	/* not one that was written for a later version, and no other one */
	return entry->version == header.version ? 0 : -EINVAL;
}

/**
 * kv_entry_decode() - check and decode a whole entry
 * @bytes: the entry, for which kv_entry_ours() is true; @entry points into it
 * @len: length of @bytes
 * @entry: filled in
 *
 * Return: 0; -EPROTO: of a later version; -EINVAL: malformed. Even then the
 * type, instance and seq of @entry are set; they are 0 if there is no whole
 * header.
 */
int kv_entry_decode(const void *bytes, u32 len, struct kv_entry *entry)
{
	return decode(bytes, len, KV_ENTRY_MAX, entry, NULL);
}

/* The same for fragments that were joined. They must make a transaction. @pace may be NULL. */
int kv_entry_decode_joined(const void *bytes, u32 len, struct kv_entry *entry,
			   const struct kv_pace *pace)
{
	int err = decode(bytes, len, KV_BULK_MAX, entry, pace);

	if (!kv_entry_ours(bytes, len))
		return -EINVAL;
	return err ?: entry->type == KV_TXN ? 0 : -EINVAL;
}

/* The bytes of the transaction that begins @at that offset in @batch. False: they exceed it. */
static bool batched_bytes(const struct kv_entry *batch, u32 at, const u8 **from, u32 *end)
{
	__le16 len;

	if (batch->number - at < sizeof(len))
		return false;
	memcpy(&len, batch->items + at, sizeof(len));
	*from = batch->items + at + sizeof(len);
	*end = at + sizeof(len) + le16_to_cpu(len);
	return *end <= batch->number;
}

/**
 * kv_entry_batched() - check and decode a transaction of a batch
 * @batch: from kv_entry_decode()
 * @at: 0 for the first one. It is set for the next one, or to 0 after the last
 * @txn: filled in
 *
 * Return: 0; -EINVAL: this one is malformed.
 */
int kv_entry_batched(const struct kv_entry *batch, u32 *at, struct kv_entry *txn)
{
	const u8 *from;
	u32 end;

	*txn = (struct kv_entry){ .type = KV_TXN };
	if (!batched_bytes(batch, *at, &from, &end)) {
		*at = 0;
		return -EINVAL;
	}
	*at = end < batch->number ? end : 0;
	return decode_txn(from, batch->items + end, txn, NULL) ?:
	       txn->version >= KV_VERSION_QUEUES ? -EINVAL : 0;
}

/*
 * Only a hint: the key of the first @item of the transaction @at, which may be malformed.
 * Returns where the next one is, as kv_entry_batched() does.
 */
u32 kv_batched_key(const struct kv_entry *batch, u32 at, struct kv_item *item)
{
	const u8 *from;
	long room;
	u32 end;

	item->key_len = 0;
	if (!batched_bytes(batch, at, &from, &end))
		return 0;
	from += sizeof(struct kv_counts);
	room = batch->items + end - from - (long)sizeof(struct kv_wire_item);
	if (room > 0) {
		item_read(from, false, item);
		item->key_len = min_t(long, item->key_len, room);
	}
	return end < batch->number ? end : 0;
}

/* Is this entry a fragment, but not the last one of its transaction? */
bool kv_entry_partial(const void *bytes, u32 len)
{
	struct kv_entry entry;

	return len == KV_FRAGMENT_SIZE && !kv_entry_decode(bytes, len, &entry) &&
	       entry.type == KV_FRAGMENT &&
	       entry.only < kv_fragment_last(entry.number);
}
