// SPDX-License-Identifier: GPL-2.0
#include <asm/byteorder.h>
#include <linux/build_bug.h>
#include <linux/errno.h>
#include <linux/minmax.h>
#include <linux/string.h>
#include "entry.h"
#include "queue.h"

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

/* Read the item at @at, which was checked. Returns where the next one is. */
static const u8 *item_read(const u8 *at, bool compare, struct kv_item *item)
{
	struct kv_wire_item wire;

	memcpy(&wire, at, sizeof(wire));
	item->target = compare ? wire.what >> 4 : 0;
	item->what = compare ? wire.what & 15 : wire.what;
	item->key_len = le16_to_cpu(wire.key_len);
	item->value_len = le32_to_cpu(wire.value_len);
	item->number = le64_to_cpu(wire.number);
	item->key = at + sizeof(wire);
	item->value = item->key + item->key_len;
	return item->value + item->value_len;
}

static bool announces_compares(const struct kv_item *operation)
{
	return operation->what == KV_NEST || operation->what == KV_REQUIRE;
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

/* The end of a range may be what comes right after the longest key. */
static bool range_fine(const struct kv_item *item)
{
	return item->value_len <= KV_LONG_KEY_MAX + 1;
}

/* Fields without a meaning must be 0, so that an entry has only one form. */
static bool compare_fine(const struct kv_item *item)
{
	if (!item->target || item->target >= KV_TARGETS || !item->what ||
	    item->what >= KV_RELATIONS)
		return false;
	if (item->target == KV_ON_RANGE_VALUE)
		return item->number <= min_t(u32, item->value_len, KV_LONG_KEY_MAX + 1);
	if (item->target > KV_ON_VALUE)
		return range_fine(item);
	return item->key_len && (item->target == KV_ON_VALUE ?
				 !item->number : !item->value_len);
}

/* Does the key match @pattern, which has @fixed bytes after queue/NAME/, with short names? */
static bool queue_key_fine(const struct kv_item *item, const char *pattern, u16 fixed)
{
	u16 space;

	if (!__paxos_keys_match(pattern, (const char *)item->key, item->key_len))
		return false;
	space = kv_queue_space(item->key, item->key_len);
	return space && item->key_len - space - fixed <= KV_NAME_MAX;
}

static bool queue_fine(const struct kv_item *item)
{
	if (item->what == KV_CLAIM)
		return queue_key_fine(item, "queue/N/", 0) && item->value_len == sizeof(u64) &&
		       item->number & PAXOS_TERMS_MS && item->number < 2 * PAXOS_TERMS_DEAD &&
		       (item->number < PAXOS_TERMS_DEAD || !kv_terms_attempts(item->number));
	return queue_key_fine(item, "queue/N/claim/N", strlen("claim/")) && !item->value_len &&
	       (item->what == KV_ACK ? !item->number :
		item->number <= PAXOS_TERMS_MS || item->number == PAXOS_TERMS_DEAD);
}

static bool operation_fine(const struct kv_item *item)
{
	switch (item->what) {
	case KV_PUT:
	case KV_PUT_VALUE:
		return item->key_len;
	case KV_DELETE:
	case KV_NOTIFY:
		return item->key_len && !item->value_len && !item->number;
	case KV_TOUCH:
		return item->key_len && !item->value_len &&
		       item->number <= KV_NUMBER_MAX;
	case KV_NUMBERED:
		return item->key_len && !item->value_len &&
		       item->number <= KV_LONG_KEY_MAX - KV_DIGITS;
	case KV_DELETE_PREFIX:
		return !item->value_len && !item->number;
	case KV_GET_PREFIX:
		return !item->value_len;
	case KV_DELETE_RANGE:
		return range_fine(item) && !item->number;
	case KV_GET_RANGE:
		return range_fine(item);
	case KV_GET:
	case KV_PUT_LEASE:
		return item->key_len && !item->value_len;
	case KV_NEST:
		return !item->key_len && !item->value_len &&
		       item->number < KV_ITEMS_FEW;
	case KV_REQUIRE:
		return !item->key_len && !item->value_len && item->number &&
		       item->number < KV_ITEMS_FEW;
	case KV_ROOM:
		return !item->key_len && !item->value_len &&
		       item->number <= KV_NUMBER_MAX;
	case KV_CHECKPOINT:
	case KV_OTHERWISE:
	case KV_END:
		return !item->key_len && !item->value_len && !item->number;
	case KV_READABLE:
		return !item->key_len && !item->value_len && item->number;
	case KV_CLAIM:
	case KV_ACK:
	case KV_RELEASE:
		return queue_fine(item);
	}
	return false;
}

/* Of an item that has @version unless the end of its range is long. */
static u8 range_version(u64 end_len, u8 version)
{
	return end_len > KV_KEY_MAX + 1 ? 5 : version;
}

/* The version that an entry needs for this. Only long keys need 5. */
static inline u8 item_version(const struct kv_item *item, bool compare)
{
	if (item->key_len > KV_KEY_MAX)
		return 5;
	if (compare)
		return item->target <= KV_ON_VALUE ? 1 :
		       item->target <= KV_ON_RANGE_LEASE ? range_version(item->value_len, 2) :
							   range_version(item->number, 4);
	if (item->what <= KV_GET_PREFIX)
		return item->what == KV_GET && item->number ? 4 : 1;
	if (item->what <= KV_GET_RANGE)
		return range_version(item->value_len, 2);
	if (item->what >= KV_CLAIM)
		return KV_VERSION_QUEUES;
	return item->what == KV_NUMBERED && item->number > KV_KEY_MAX - KV_DIGITS ? 5 : 4;
}

/* The version that a section of @count items needs. */
static u8 count_version(u32 count)
{
	return count <= KV_ITEMS_FEW ? 1 : count <= KV_ITEMS_MAX ? 4 : 5;
}

static u8 numbers_version(enum kv_type type, u64 number, u64 only)
{
	if (type == KV_FRAGMENT)
		return number > KV_TXN_MAX ? 5 : 4;
	if (type == KV_KEEP_ALL)
		return KV_VERSION_REIGNS;
	if (type == KV_RETIME)
		return 3;
	if (type == KV_LIMIT && only)
		return 5;
	return type == KV_COMPACT_BELOW || (type == KV_GRANT && only) ? 2 : 1;
}

static bool type_takes_room(enum kv_type type)
{
	return type == KV_TXN || type == KV_GRANT;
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

static u32 fragment_len(u32 len, u32 index)
{
	return min_t(u32, len - index * KV_FRAGMENT_LEN, KV_FRAGMENT_LEN);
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

static void write_bytes(struct kv_writer *writer, const void *bytes, u32 len)
{
	if (!writer->err && len > kv_writer_room(writer) - writer->len)
		writer->err = -EMSGSIZE;
	if (writer->err)
		return;
	if (len)
		memcpy(writer->bytes + writer->len, bytes, len);
	writer->len += len;
}

/* The entry in the making needs at least @version. */
static void raise_version(struct kv_writer *writer, u8 version)
{
	struct kv_header header;

	if (version <= writer->version)
		return;
	writer->version = version;
	memcpy(&header, writer->bytes, sizeof(header));
	header.version = version;
	memcpy(writer->bytes, &header, sizeof(header));
}

static void write_header(struct kv_writer *writer, enum kv_type type,
			 u8 version)
{
	const struct kv_header header = {
		.magic = cpu_to_le32(KV_MAGIC),
		.version = version,
		.type = type,
	};

	writer->version = version;
	writer->len = 0;
	writer->last = 0;
	writer->count = 0;
	writer->compares = 0;
	writer->nests = 0;
	writer->section = KV_IF;
	writer->err = 0;
	write_bytes(writer, &header, sizeof(header));
}

/* Write a whole entry that is not a transaction. */
void kv_entry_numbers(struct kv_writer *writer, enum kv_type type, u64 number,
		      u64 only)
{
	const struct kv_numbers numbers = {
		.number = cpu_to_le64(number),
		.only = cpu_to_le64(only),
	};

	write_header(writer, type, numbers_version(type, number, only));
	write_bytes(writer, &numbers, sizeof(numbers));
}

/* Write a whole KV_RETIME, for a lease that was last renewed in @renewed. */
void kv_entry_retime(struct kv_writer *writer, u64 lease, u64 renewed, u64 ttl)
{
	const __le64 wire = cpu_to_le64(ttl);

	kv_entry_numbers(writer, KV_RETIME, lease, renewed);
	write_bytes(writer, &wire, sizeof(wire));
}

/* Write a whole entry that keeps @count leases: 1 to KV_KEEPS_MAX. */
void kv_entry_keeps(struct kv_writer *writer, const u64 *leases, u32 count)
{
	__le64 id;

	if (count == 1) {
		kv_entry_numbers(writer, KV_KEEP, *leases, 0);
		return;
	}
	write_header(writer, KV_KEEPS, 4);
	while (count--) {
		id = cpu_to_le64(*leases++);
		write_bytes(writer, &id, sizeof(id));
	}
}

/* Write fragment @index of a transaction whose @len is above KV_ENTRY_MAX. */
void kv_entry_fragment(struct kv_writer *writer, const void *txn, u32 len,
		       u32 index)
{
	kv_entry_numbers(writer, KV_FRAGMENT, len, index);
	write_bytes(writer, txn + index * KV_FRAGMENT_LEN,
		    fragment_len(len, index));
}

/* Begin a transaction; items follow, section by section. */
void kv_entry_txn(struct kv_writer *writer)
{
	const struct kv_counts counts = { .high = 0 };

	write_header(writer, KV_TXN, 1);
	write_bytes(writer, &counts, sizeof(counts));
}

/* Count the item that was just written, for which the entry needs @version. */
static void count_item(struct kv_writer *writer, u8 version)
{
	u8 *at = writer->bytes + sizeof(struct kv_header);
	const __le16 low = cpu_to_le16(++writer->count);
	struct kv_counts counts;

	memcpy(at + writer->section * sizeof(low), &low, sizeof(low));
	if (writer->large) {
		version = max(version, count_version(writer->count));
		if (writer->len > KV_TXN_MAX)
			version = 5;
	}
	if (!low) {
		memcpy(&counts, at, sizeof(counts));
		counts.high = cpu_to_le16(le16_to_cpu(counts.high) + (1 << 4 * writer->section));
		memcpy(at, &counts, sizeof(counts));
	}
	raise_version(writer, version);
}

/**
 * kv_entry_item() - add an item to a transaction
 * @writer: of kv_entry_txn()
 * @section: not before the section of the last item
 * @item: all of it is checked; an error goes to @writer: -EINVAL, -E2BIG or
 *        -EMSGSIZE. It is a compare in KV_IF, and if a KV_NEST or KV_REQUIRE has
 *        announced one
 */
void kv_entry_item(struct kv_writer *writer, enum kv_section section,
		   const struct kv_item *item)
{
	bool compare = section == KV_IF || writer->compares;
	const u8 version = item_version(item, compare);
	const struct kv_wire_item wire = {
		.what = compare ? item->target << 4 | item->what : item->what,
		.key_len = cpu_to_le16(item->key_len),
		.value_len = cpu_to_le32(item->value_len),
		.number = cpu_to_le64(item->number),
	};

	if (writer->err)
		return;
	/* a compare that was not announced must not become a write */
	if (section < writer->section ||
	    (version == 5 && (!writer->long_keys || item->key_len > KV_LONG_KEY_MAX)) ||
	    (!compare && item->target && writer->version >= 4) ||
	    !(compare ? compare_fine(item) : operation_fine(item))) {
		writer->err = -EINVAL;
		return;
	}
	if (section > writer->section) {
		writer->count = 0;
		writer->nests = 0;
	}
	writer->nests += !compare && item->what == KV_NEST;
	writer->section = section;
	writer->compared = compare;
	if (writer->compares)
		writer->compares--;
	else if (!compare && announces_compares(item))
		writer->compares = item->number;
	if (writer->count == (!writer->large ? KV_ITEMS_FEW :
			      writer->bulk ? KV_BULK_ITEMS_MAX : KV_ITEMS_MAX) ||
	    writer->nests > KV_NESTS_MAX) {
		writer->err = -E2BIG;
		return;
	}
	if (item->value_len > KV_VALUE_MAX)
		writer->err = -EMSGSIZE;
	writer->last = writer->len;
	write_bytes(writer, &wire, sizeof(wire));
	write_bytes(writer, item->key, item->key_len);
	write_bytes(writer, item->value, item->value_len);
	if (!writer->err)
		count_item(writer, version);
}

/* Append to the value of the last item. Errors are as for kv_entry_item(). */
void kv_entry_extend(struct kv_writer *writer, const void *bytes, u32 len)
{
	u8 *at = writer->bytes + writer->last;
	bool compare = writer->compared;
	struct kv_item item;
	__le32 value_len;
	u8 version;

	if (!writer->err && !writer->last)
		writer->err = -EINVAL;
	write_bytes(writer, bytes, len);
	if (writer->err)
		return;
	item_read(at, compare, &item);
	item.value_len += len;
	version = item_version(&item, compare);
	if (item.value_len > KV_VALUE_MAX)
		writer->err = -EMSGSIZE;
	else if ((version == 5 && !writer->long_keys) ||
		 !(compare ? compare_fine(&item) : operation_fine(&item)))
		writer->err = -EINVAL;
	raise_version(writer, writer->len > KV_TXN_MAX ? 5 : version);
	value_len = cpu_to_le32(item.value_len);
	memcpy(at + offsetof(struct kv_wire_item, value_len), &value_len,
	       sizeof(value_len));
}

/* Begin a batch; kv_entry_append() follows. */
void kv_entry_batch(struct kv_writer *writer)
{
	write_header(writer, KV_TXNS, KV_VERSION_BATCHES);
}

/* Add all of @txn to a batch. The error is -EINVAL if it has an operation on a queue. */
void kv_entry_append(struct kv_writer *writer, const struct kv_writer *txn)
{
	const u32 len = txn->len - sizeof(struct kv_header);
	const __le16 wire = cpu_to_le16(len);

	if (txn->version >= KV_VERSION_QUEUES)
		writer->err = -EINVAL;
	write_bytes(writer, &wire, sizeof(wire));
	write_bytes(writer, txn->bytes + sizeof(struct kv_header), len);
}

/* Let the entry use @reserves, if it is of a type that takes room. */
void kv_entry_reserves(struct kv_writer *writer, u8 reserves)
{
	if (!reserves ||
	    !type_takes_room(writer->bytes[offsetof(struct kv_header, type)]))
		return;
	writer->bytes[offsetof(struct kv_header, reserves)] = reserves;
	raise_version(writer, 3);
}

/* Write into the entry who proposes it; do this before proposing it. */
void kv_entry_sign(struct kv_writer *writer, u64 instance, u64 seq)
{
	struct kv_header header;

	memcpy(&header, writer->bytes, sizeof(header));
	header.instance = cpu_to_le64(instance);
	header.seq = cpu_to_le64(seq);
	memcpy(writer->bytes, &header, sizeof(header));
}
