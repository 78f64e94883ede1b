// SPDX-License-Identifier: GPL-2.0
/* What clients might propose at random, and what a store comes to. */
#include <stdlib.h>
#include <string.h>
#include "draw.h"

/* a, b, c, or one of these and another: some are prefixes of others. */
u16 draw_key(struct random *random, u8 key[4])
{
	u16 len = random_between(random, 1, 3);

	for (int i = 0; i < len; i++)
		key[i] = 'a' + random_below(random, 3);
	return len;
}

/* A slot of the past; the leases among them exist, with some luck. */
static u64 draw_slot(struct random *random, u64 slot)
{
	u64 back = random_scale(random, 1, 64);

	return back < slot ? slot - back : slot;
}

/* One that was chosen, of few; or one that is a slot. */
static u64 draw_lease(struct random *random, u64 slot)
{
	return random_below(random, 3) ? draw_slot(random, slot) :
	       KV_LEASE_CHOSEN | random_below(random, 3);
}

static void draw_compare(struct random *random, u64 slot, struct kv_item *item)
{
	item->target = random_between(random, 1, KV_TARGETS - 1);
	item->what = random_between(random, 1, KV_RELATIONS - 1);
	if (item->target > KV_ON_VALUE)
		item->number = random_below(random, 2) ?
			       draw_slot(random, slot) : 0;
	else if (item->target == KV_ON_VALUE)
		item->value_len = random_below(random, 3);
	else if (item->target == KV_ON_VERSION)
		item->number = random_below(random, 3);
	else if (random_below(random, 2))
		item->number = item->target == KV_ON_LEASE ?
			       draw_lease(random, slot) :
			       draw_slot(random, slot);
}

static void draw_operation(struct random *random, u64 slot,
			   struct kv_item *item)
{
	static const u8 whats[] = {
		KV_PUT, KV_PUT, KV_PUT, KV_PUT, KV_PUT, KV_PUT, KV_PUT, KV_PUT,
		KV_DELETE, KV_DELETE, KV_DELETE, KV_DELETE_PREFIX,
		KV_DELETE_RANGE, KV_GET, KV_GET_PREFIX, KV_GET_RANGE,
		KV_PUT_VALUE, KV_PUT_LEASE, KV_TOUCH,
	};

	item->what = whats[random_below(random, sizeof(whats))];
	if (item->what == KV_PUT || item->what == KV_PUT_VALUE)
		item->value_len = random_below(random, 3) ?
				  random_below(random, 3) :
				  random_below(random, 200);
	if ((item->what == KV_PUT || item->what == KV_PUT_LEASE) &&
	    !random_below(random, 4))
		item->number = draw_lease(random, slot);
	if (item->what == KV_GET_PREFIX || item->what == KV_GET_RANGE)
		item->number = random_below(random, 4);
	if ((item->what == KV_GET || item->what == KV_PUT_VALUE) && random_below(random, 2))
		item->number = random_scale(random, 1, 100);
	/* some versions get more digits than KV_NUMBERED writes */
	if (item->what == KV_TOUCH && random_below(random, 2))
		item->number = random_below(random, 2) * 9999999995 + random_below(random, 8);
}

static void draw_item(struct random *random, u64 slot, struct kv_writer *writer,
		      int section, bool compare)
{
	static u8 value[256];
	struct kv_item item = { .value = value };
	u8 key[4];

	if (compare)
		draw_compare(random, slot, &item);
	else
		draw_operation(random, slot, &item);
	item.key = key;
	item.key_len = draw_key(random, key);
	if (item.value_len)
		value[0] = random_below(random, 3);
	if ((compare ? item.target > KV_ON_VALUE :
	     item.what == KV_DELETE_RANGE || item.what == KV_GET_RANGE) &&
	    random_below(random, 4))
		item.value_len = draw_key(random, value);
	if (item.target == KV_ON_RANGE_VALUE) {
		item.number = item.value_len;
		value[item.value_len] = random_below(random, 3);
		item.value_len += random_below(random, 2);
	}
	kv_entry_item(writer, section, &item);
}

static void mark(struct kv_writer *writer, int section, u8 what, u64 number)
{
	kv_entry_item(writer, section, &(struct kv_item){ .what = what, .number = number });
}

/* An operation that has nothing but a key and a @number. */
static void draw_keyed(struct random *random, struct kv_writer *writer, int section,
		       u8 what, u64 number)
{
	const struct kv_item item = {
		.what = what,
		.key = (const u8 *)"abca" + random_below(random, 3),
		.key_len = random_between(random, 1, 2),
		.number = number,
	};

	kv_entry_item(writer, section, &item);
}

static void draw_notify(struct random *random, struct kv_writer *writer, int section)
{
	draw_keyed(random, writer, section, KV_NOTIFY, 0);
	draw_keyed(random, writer, section, KV_PUT, KV_LEASE_CHOSEN | random_below(random, 3));
}

/* One or two counters, and an item that takes their digits. */
static void draw_numbered(struct random *random, u64 slot, struct kv_writer *writer,
			  int section)
{
	static const u8 whats[] = { KV_PUT, KV_PUT, KV_GET, KV_DELETE, KV_TOUCH };
	u64 how = random_below(random, 4);
	struct kv_item item = {
		.what = whats[random_below(random, sizeof(whats))],
		.key = (const u8 *)"a----------b",
		.key_len = DRAW_KEY_MAX,
	};

	if (!random_below(random, 8))
		draw_keyed(random, writer, section, KV_NUMBERED, random_below(random, 3));
	draw_keyed(random, writer, section, KV_NUMBERED, 1);
	if (!how) {
		mark(writer, section, KV_REQUIRE, 1);
		item.target = KV_ON_VERSION;
		item.what = KV_EQUAL;
	} else if (how == 1) {
		draw_keyed(random, writer, section, KV_NOTIFY, 0);
		item.what = KV_PUT;
		item.number = draw_lease(random, slot);
	}
	kv_entry_item(writer, section, &item);
}

static void draw_require(struct random *random, u64 slot, struct kv_writer *writer,
			 int section)
{
	u64 compares = random_between(random, 1, 2);

	if (random_below(random, 2)) {
		draw_item(random, slot, writer, section, false);
		mark(writer, section, KV_CHECKPOINT, 0);
	}
	draw_item(random, slot, writer, section, false);
	mark(writer, section, KV_REQUIRE, compares);
	while (compares--)
		draw_item(random, slot, writer, section, true);
}

/* Up to three, of which some may be transactions, down to @depth more levels. */
static void draw_operations(struct random *random, u64 slot, struct kv_writer *writer,
			    int section, int depth)
{
	for (u64 n = random_below(random, 4); n; n--) {
		u64 how = random_below(random, 22), compares = random_below(random, 3);

		if (!how) {
			mark(writer, section, KV_READABLE, draw_slot(random, slot + 1));
		} else if (how < 5 && depth) {
			mark(writer, section, KV_NEST, compares);
			while (compares--)
				draw_item(random, slot, writer, section, true);
			draw_operations(random, slot, writer, section, depth - 1);
			if (how > 1) {
				mark(writer, section, KV_OTHERWISE, 0);
				draw_operations(random, slot, writer, section, depth - 1);
			}
			mark(writer, section, KV_END, 0);
		} else if (how == 16) {
			mark(writer, section, KV_ROOM, random_below(random, 2000));
		} else if (how == 17) {
			draw_numbered(random, slot, writer, section);
		} else if (how == 18 || how == 19) {
			draw_notify(random, writer, section);
		} else if (how > 19) {
			draw_require(random, slot, writer, section);
		} else {
			draw_item(random, slot, writer, section, false);
		}
	}
}

static void draw_txn(struct random *random, u64 slot, struct kv_writer *writer)
{
	kv_entry_txn(writer);
	if (!random_below(random, 12)) {
		draw_notify(random, writer, KV_THEN);
		return;
	}
	if (random_below(random, 2)) {
		draw_item(random, slot, writer, KV_THEN, false);
		return;
	}
	for (u64 n = random_below(random, 3); n; n--)
		draw_item(random, slot, writer, KV_IF, true);
	for (u64 n = random_below(random, 64) ? 0 : KV_ITEMS_FEW; n; n--)
		mark(writer, KV_THEN, KV_CHECKPOINT, 0);
	draw_operations(random, slot, writer, KV_THEN, 2);
	draw_operations(random, slot, writer, KV_ELSE, 2);
}

static void draw_keeps(struct random *random, u64 slot, struct kv_writer *writer)
{
	u64 leases[8];
	u32 count = random_between(random, 2, 8);

	for (u32 i = 0; i < count; i++)
		leases[i] = draw_lease(random, slot);
	kv_entry_keeps(writer, leases, count);
}

/*
 * Any fragment of the transaction with this @seq. Some put a large value, some only
 * would, and some are no transaction.
 */
static void draw_fragment(struct random *random, u64 seq, struct kv_writer *writer)
{
	static u8 txn[3 * KV_FRAGMENT_LEN], value[2 * KV_FRAGMENT_LEN];
	struct kv_writer whole = { .bytes = txn, .large = true };
	struct kv_item put = {
		.what = KV_PUT,
		.key = (const u8 *)"abc" + seq % 3,
		.key_len = 1,
		.value = value,
		.value_len = 2,
	};

	for (size_t i = 0; i < sizeof(value); i += 999)
		value[i] = seq + i;
	kv_entry_txn(&whole);
	kv_entry_item(&whole, KV_THEN, &put);
	put.value_len = seq % 5 ? KV_ENTRY_MAX + seq % 2 : sizeof(value);
	kv_entry_item(&whole, seq % 4 < 2 ? KV_THEN : KV_ELSE, &put);
	kv_entry_reserves(&whole, seq % 8 < 4);
	kv_entry_fragment(writer, txn, whole.len + (seq % 7 == 6 ? -1 : 0),
			  random_below(random, kv_fragment_last(whole.len) + 1));
}

u32 draw_entry(struct random *random, u64 slot, u8 bytes[KV_ENTRY_MAX])
{
	/* it may have many items, but they always fit */
	struct kv_writer writer = { .bytes = bytes, .large = true };
	u64 how = random_below(random, 100);
	u64 past = draw_slot(random, slot);
	u64 lease = draw_lease(random, slot);
	u64 seq = how == 73 || how == 74 ? slot / 128 : slot;

	if (how < 73)
		draw_txn(random, slot, &writer);
	else if (how < 75)
		draw_fragment(random, seq, &writer);
	else if (how < 81)
		kv_entry_numbers(&writer, KV_GRANT,
				 random_between(random, 1, 9000),
				 lease & KV_LEASE_CHOSEN ? lease : 0);
	else if (how < 82)
		kv_entry_retime(&writer, lease, lease, 1 + past);
	else if (how < 84)
		draw_keeps(random, slot, &writer);
	else if (how < 87)
		kv_entry_numbers(&writer, KV_KEEP, lease, 0);
	else if (how < 92)
		kv_entry_numbers(&writer, KV_REVOKE, lease,
				 random_below(random, 3) && lease <= slot ? past : 0);
	else if (how < 95)
		kv_entry_numbers(&writer, random_below(random, 2) ?
				 KV_COMPACT : KV_COMPACT_BELOW, past, 0);
	else if (how < 96)
		kv_entry_numbers(&writer, KV_HISTORY,
				 random_below(random, 3) * 50, 0);
	else if (how < 97)
		kv_entry_numbers(&writer, KV_LIMIT,
				 random_between(random, 4000, 20000), 0);
	else if (how < 98)
		kv_entry_numbers(&writer, KV_GRANT, 0, 0);
	else
		writer.len = random_below(random, 8);
	if (writer.err)
		abort();
	if (writer.len > 23 && slot % 16 == 0)
		kv_entry_reserves(&writer, 1 + slot / 16 % KV_RESERVES);
	if (writer.len > 23)
		kv_entry_sign(&writer, 7, seq);
	return writer.len;
}

/* Some of its transactions may be malformed, or be cut off. */
u32 draw_batch(struct random *random, u64 revision, u8 bytes[KV_ENTRY_MAX])
{
	static u8 one[KV_ENTRY_MAX];
	struct kv_writer writer = { .bytes = bytes }, txn = { .bytes = one, .large = true };

	kv_entry_batch(&writer);
	for (u64 n = random_scale(random, 1, 8); n; n--) {
		do
			draw_txn(random, revision, &txn);
		while (txn.len > 2048);
		txn.len -= !random_below(random, 32);
		kv_entry_append(&writer, &txn);
		revision++;
	}
	if (writer.err)
		abort();
	kv_entry_sign(&writer, 7, revision);
	return writer.len - !random_below(random, 32);
}

/* A hash of the snapshot, like FNV-1a but by words. */
u64 digest(struct kv_store *store)
{
	static u64 piece[KV_PIECE_MAX / sizeof(u64) + 1];
	struct kv_view *view = kv_view_pin(store);
	u64 hash = 0xcbf29ce484222325;
	int len;

	if (!view)
		abort();
	while ((len = kv_view_read(store, view, piece, KV_PIECE_MAX)) > 0) {
		memset((u8 *)piece + len, 0, sizeof(u64));
		for (size_t i = 0; i * sizeof(u64) < (size_t)len; i++)
			hash = random_rotate(hash ^ piece[i], 29) * 0x100000001b3;
	}
	kv_view_unpin(store, view);
	return hash;
}
