// SPDX-License-Identifier: GPL-2.0
#include <linux/errno.h>
#include "form.h"

/* Writes entries. */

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
