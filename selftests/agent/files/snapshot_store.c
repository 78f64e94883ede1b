// SPDX-License-Identifier: GPL-2.0
/* The store's section of a snapshot, which the kernel loads. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include "../../kmod/kv/draw.h"
#include "kv/core/saved.h"
#include "snapshot.h"

static void store_save(struct kv_store *store, struct image *saved)
{
	static u8 piece[KV_PIECE_MAX];
	struct kv_view *view = kv_view_pin(store);
	struct wire_saved wire;
	int length;

	*saved = (struct image){ .name = "the store" };
	while ((length = kv_view_read(store, view, piece, sizeof(piece))))
		image_append(saved, piece, length);
	kv_view_unpin(store, view);
	for (size_t at = 0; at < saved->size;) {
		image_spot(saved, at);
		memcpy(&wire, saved->bytes + at, sizeof(wire));
		at += sizeof(wire) + le16_to_cpu(wire.key_len) + le32_to_cpu(wire.value_len);
	}
}

static int store_take(void *context, void *bytes, size_t length)
{
	struct input *rest = context;

	if (length > (size_t)(rest->end - rest->at))
		return -EIO;
	memcpy(bytes, rest->at, length);
	rest->at += length;
	return 0;
}

/* The rules of kv/core/saved.h. A store that breaks one may well load and save without a crash. */
static void store_require_form(const struct image *saved)
{
	u64 counts[SAVED_LEAD + 1] = { 0 }, number[SAVED_NUMBERS];
	u64 slot = 0, lease = 0, revision = 0;
	struct wire_saved wire;
	u32 sub = 0;

	for (size_t at = 0; !counts[SAVED_END]; counts[wire.what]++) {
		memcpy(&wire, saved->bytes + at, sizeof(wire));
		REQUIRE(!wire.zero && (wire.what == SAVED_HEAD) == !at);
		REQUIRE((wire.what == SAVED_VERSION) == !!wire.key_len);
		at += sizeof(wire) + le16_to_cpu(wire.key_len) + le32_to_cpu(wire.value_len);
		for (int i = 0; i < SAVED_NUMBERS; i++)
			number[i] = le64_to_cpu(wire.number[i]);
		switch (wire.what) {
		case SAVED_HEAD:
			slot = number[1];
			REQUIRE(number[0] - ((u64)KV_SAVED_MAGIC << 32) - 1 < KV_SAVED_VERSION);
			REQUIRE(slot <= KV_COUNT_MAX && (number[2] & ~SAVED_BELOW) <= slot);
			break;
		case SAVED_LEAD:
			REQUIRE(at == 2 * sizeof(wire) && number[0] < slot);
			break;
		case SAVED_LEASE:
			REQUIRE(!counts[SAVED_VERSION] && number[0] > lease && number[2] <= slot);
			lease = number[0];
			break;
		case SAVED_VERSION:
			REQUIRE(number[0] > revision ||
				(number[0] == revision && (u32)number[1] > sub));
			revision = number[0];
			sub = number[1];
			REQUIRE(revision <= slot && number[2] <= revision);
			REQUIRE(number[3] <= KV_COUNT_MAX);
			break;
		case SAVED_FRAGMENT:
			REQUIRE(number[2] <= slot);
			break;
		default:
			REQUIRE(wire.what == SAVED_END && number[0] == counts[SAVED_LEASE]);
			REQUIRE(number[1] == counts[SAVED_VERSION]);
			REQUIRE(number[3] == counts[SAVED_FRAGMENT]);
		}
	}
}

/* The caller clears @store in any case. */
static bool store_load(struct kv_store *store, const struct image *saved)
{
	struct input rest = { saved->bytes, saved->bytes + saved->size };
	int error;

	kv_store_init(store, malloc, free);
	error = kv_store_load(store, store_take, NULL, &rest);
	REQUIRE(!error || error == -EINVAL || error == -EPROTO || error == -EIO);
	if (!error)
		store_require_form(saved);
	return !error;
}

static void store_apply(struct kv_store *store, const u8 *entry, u32 length)
{
	struct kv_result result = { 0 };

	do
		REQUIRE(!kv_apply(store, kv_slot(store) + 1, entry, length, &result));
	while (store->next_txn);
}

static void store_run(struct kv_store *store, unsigned int entries, u16 seed)
{
	static u8 entry[KV_ENTRY_MAX];
	struct random random;

	random_seed(&random, seed);
	while (entries--)
		store_apply(store, entry, (seed % 4 || entries % 4 ? draw_entry : draw_batch)
			    (&random, store->applied + 1, entry));
}

static void store_put_long_key(struct kv_store *store)
{
	static u8 entry[KV_ENTRY_MAX], key[KV_KEY_MAX + 1];
	struct kv_writer writer = { .bytes = entry, .large = true, .long_keys = true };

	kv_entry_txn(&writer);
	kv_entry_item(&writer, KV_THEN,
		      &(struct kv_item){ .what = KV_PUT, .key = key, .key_len = sizeof(key) });
	kv_entry_sign(&writer, 1, 1);
	store_apply(store, entry, writer.len);
}

uint64_t store_draw(struct image *saved, struct input *in)
{
	const unsigned int entries = 1 + input_u8(in) % 128;
	static struct kv_store store;
	u64 slot;

	kv_store_init(&store, malloc, free);
	if (input_u8(in) % 4 == 3)
		store_put_long_key(&store);
	store_run(&store, entries, input_u16(in));
	store_save(&store, saved);
	slot = kv_slot(&store);
	kv_store_clear(&store);
	return slot;
}

static void store_check_saves(struct kv_store *store)
{
	static struct kv_store copy;
	struct image saved, again;

	store_save(store, &saved);
	REQUIRE(store_load(&copy, &saved));
	store_save(&copy, &again);
	REQUIRE(image_same(&saved, &again));
	image_free(&saved);
	image_free(&again);
	kv_store_clear(&copy);
}

bool store_check(const struct image *saved, struct input *in)
{
	const unsigned int entries = input_u8(in) % 64;
	static struct kv_store store;
	const bool loads = store_load(&store, saved);

	trial_trace("the store %s\n", loads ? "loads" : "does not load");
	if (loads) {
		/* No slot follows the highest. */
		if (store.applied < KV_COUNT_MAX - 8 * entries)
			store_run(&store, entries, input_u16(in));
		store_check_saves(&store);
	}
	kv_store_clear(&store);
	return loads;
}

static u8 *store_field(const struct image *saved, unsigned int record, unsigned int field)
{
	return saved->bytes + saved->spots[record] + offsetof(struct wire_saved, number) +
	       field * sizeof(__le64);
}

static u64 store_number(const struct image *saved, unsigned int record, unsigned int field)
{
	__le64 number;

	memcpy(&number, store_field(saved, record, field), sizeof(number));
	return le64_to_cpu(number);
}

void store_check_bent(const struct image *saved, struct input *in)
{
	const unsigned int n = saved->n_spots, any = choose(in, n);
	const unsigned int records[] = { 0, 1, n - 2, n - 1, any, any };
	const unsigned int record = PICK(in, records), field = choose(in, SAVED_NUMBERS);
	const u64 old = store_number(saved, record, field), slot = store_number(saved, 0, 1);
	/* What the loader compares it with. */
	const u64 near[] = {
		old + 1, old - 1, old + (1ULL << 32), old ^ SAVED_BELOW, 0, slot + 1,
		KV_COUNT_MAX + 1, store_number(saved, record, 0) + 1,
		store_number(saved, record - !!record, field),
	};
	const __le64 number = cpu_to_le64(PICK(in, near));
	static struct kv_store store;
	struct image bent;

	trial_trace("the store: number %u of record %u is bent\n", field, record);
	image_copy(&bent, saved);
	memcpy(store_field(&bent, record, field), &number, sizeof(number));
	store_load(&store, &bent);
	kv_store_clear(&store);
	image_free(&bent);
}
