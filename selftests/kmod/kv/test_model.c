// SPDX-License-Identifier: GPL-2.0
/*
 * Random logs: the store is what a naive model of it is, at every member, and
 * a snapshot at any slot and the rest of the log make the same store. However
 * long work is sliced, whoever looks in between sees whole entries only.
 */
#include <errno.h>
#include <stdio.h>
#include "../../seed.h"
#include "model.h"
#include "store.h"

#define FIXED	20261123
#define RUNS	12
#define SLOTS	1500

struct entry {
	u32 len;
	u8 *bytes;
};

static struct entry entries[SLOTS + 1];
static struct model model;
static u64 statuses[KV_STATUSES];

static void same(const struct kv_pair *a, const struct kv_pair *b)
{
	assert_int_equal(a->key_len, b->key_len);
	assert_memory_equal(a->key, b->key, a->key_len);
	assert_int_equal(a->value_len, b->value_len);
	if (a->value_len)
		assert_memory_equal(a->value, b->value, a->value_len);
	assert_int_equal(a->create, b->create);
	assert_int_equal(a->mod, b->mod);
	assert_int_equal(a->version, b->version);
	assert_int_equal(a->lease, b->lease);
}

/* A revision of the past, or now. */
static u64 draw_revision(struct random *random, const struct kv_store *store)
{
	return random_below(random, 2) ? 0 :
	       random_between(random, 1, store->applied + 1);
}

static void check_get(struct random *random, const struct kv_store *store)
{
	u64 revision = draw_revision(random, store);
	struct kv_pair got, is;
	u8 key[4];
	u16 len = draw_key(random, key);
	int err = kv_get(store, key, len, revision, &got);

	if (revision > store->applied)
		assert_int_equal(err, -ERANGE);
	else if (revision && revision < model.compacted)
		assert_int_equal(err, -ESTALE);
	else if (!model_get(&model, key, len, revision, &is))
		assert_int_equal(err, -ENOENT);
	else
		same(&got, &is);
}

struct walk {
	u8 last[DRAW_KEY_MAX + 1];
	u16 last_len;
	u64 revision;
	u32 count;
	u32 at;
	u32 room;
	u16 prefix_len;
	u8 prefix[4];
};

static bool walk_pair(void *context, const struct kv_pair *pair)
{
	struct walk *walk = context;
	struct kv_pair is;

	if (!walk->room)
		return false;
	walk->room--;
	/* in order */
	if (walk->last_len)
		assert_true(strcmp((char *)walk->last,
				   strndupa((char *)pair->key,
					    pair->key_len)) < 0);
	assert_true(model_get(&model, pair->key, pair->key_len, walk->revision,
			      &is));
	same(pair, &is);
	memcpy(walk->last, pair->key, pair->key_len);
	walk->last[pair->key_len] = 0;
	walk->last_len = pair->key_len;
	walk->count++;
	return true;
}

/*
 * How many keys have the prefix of @range in @revision. @oldest gets the one that
 * @choice leads to, or version 0.
 */
static u32 model_count(const struct kv_range *range, u64 revision,
		       const struct kv_choice *choice, struct kv_pair *oldest)
{
	struct kv_pair pair, other;
	u8 sibling[2 * DRAW_KEY_MAX];
	u32 count = 0;

	oldest->version = 0;
	for (u32 i = 0; i < model.n_keys; i++) {
		u16 len = model.keys[i].key_len, rest = len - range->prefix_len;
		const u8 *key = model.keys[i].key;

		if (len < range->prefix_len ||
		    memcmp(key, range->prefix, range->prefix_len) ||
		    !model_get(&model, key, len, revision, &pair))
			continue;
		count++;
		if (choice->unless) {
			memcpy(mempcpy(sibling, choice->unless, choice->unless_len),
			       key + range->prefix_len, rest);
			if (model_get(&model, sibling, choice->unless_len + rest,
				      revision, &other))
				continue;
		}
		if (choice->before && pair.create >= choice->before)
			continue;
		if (!oldest->version ||
		    (choice->before ? pair.create > oldest->create : pair.create < oldest->create) ||
		    (pair.create == oldest->create &&
		     kv_order_bytes(key, len, oldest->key, oldest->key_len) < 0))
			*oldest = pair;
	}
	return count;
}

/* The count and the oldest key of @range, which has @keys keys. */
static void check_summaries(struct random *random, struct kv_store *store,
			    struct kv_range *range, u64 revision, u32 keys)
{
	struct kv_choice choice = { .unless = NULL };
	struct kv_pair got, is;
	u8 unless[4];

	if (random_below(random, 2)) {
		choice.unless = unless;
		choice.unless_len = draw_key(random, unless) % 3;
	}
	if (random_below(random, 2))
		choice.before = 1 + random_below(random, store->applied + 2);
	range->after = NULL;
	assert_int_equal(model_count(range, revision, &choice, &is), keys);
	assert_int_equal(kv_count(store, range), 0);
	assert_int_equal(range->count, keys);
	assert_int_equal(kv_get_oldest(store, range, &choice, &got),
			 is.version ? 0 : -ENOENT);
	if (is.version)
		same(&got, &is);
}

/* All keys of a prefix, page by page, each page of another size. */
static void check_range(struct random *random, struct kv_store *store)
{
	struct walk walk = { .revision = draw_revision(random, store) };
	struct kv_range range = { .revision = walk.revision };
	u8 prefix[4];

	if ((walk.revision && walk.revision < model.compacted) ||
	    walk.revision > store->applied)
		return;
	range.prefix = prefix;
	range.prefix_len = draw_key(random, prefix) % 3;
	do {
		range.after = walk.last_len ? walk.last : NULL;
		range.after_len = walk.last_len;
		range.limit = random_below(random, 4);
		walk.room = random_between(random, 1, 5);
		assert_int_equal(kv_get_range(store, &range, walk_pair, &walk),
				 0);
	} while (range.more);
	check_summaries(random, store, &range, walk.revision, walk.count);
}

static bool walk_event(void *context, const struct kv_pair *pair)
{
	struct walk *walk = context;
	const struct model_event *is;

	if (!walk->room)
		return false;
	walk->room--;
	do {
		assert_true(walk->at < model.n);
		is = &model.events[walk->at++];
	} while (is->revision < walk->revision ||
		 is->key_len < walk->prefix_len ||
		 memcmp(is->key, walk->prefix, walk->prefix_len));
	assert_int_equal(pair->mod, is->revision);
	assert_int_equal(!pair->version, is->deleted);
	assert_int_equal(pair->key_len, is->key_len);
	assert_memory_equal(pair->key, is->key, is->key_len);
	assert_int_equal(pair->value_len, is->value_len);
	if (is->value_len)
		assert_memory_equal(pair->value, is->value, is->value_len);
	walk->count++;
	return true;
}

static void check_watch(struct random *random, const struct kv_store *store)
{
	struct walk walk = {
		.revision = random_between(random, 1, store->applied + 1),
	};
	struct kv_position position = { .revision = walk.revision };
	struct kv_span span = { .key = walk.prefix, .reach = KV_REACH_PREFIX };
	u32 count = 0;
	int taken;

	walk.prefix_len = draw_key(random, walk.prefix) % 3;
	span.key_len = walk.prefix_len;
	for (u32 i = 0; i < model.n; i++)
		count += model.events[i].revision >= walk.revision &&
			 model.events[i].key_len >= walk.prefix_len &&
			 !memcmp(model.events[i].key, walk.prefix,
				 walk.prefix_len);
	do {
		walk.room = random_between(random, 1, 20);
		taken = kv_watch(store, &position, &span, walk_event, &walk);
		if (walk.revision < model.compacted + !model.below) {
			assert_int_equal(taken, -ESTALE);
			return;
		}
		assert_true(taken >= 0);
	} while (position.revision <= store->applied);
	assert_int_equal(walk.count, count);
}

/* For each slot: how many leases kv_ahead() has said that it will keep. */
static int promised[SLOTS + 1];
static u64 overtaken, looks;

static void look_ahead(struct kv_store *store, u64 last)
{
	u64 slot = store->ahead > store->applied ? store->ahead : store->applied;
	struct kv_result result;

	while (++slot <= last && slot <= SLOTS)
		promised[slot] = kv_ahead(store, slot, entries[slot].bytes,
					  entries[slot].len, &result);
}

/* After the model has applied @slot. */
static void check_promise(u64 slot)
{
	struct kv_entry entry;
	int kept = 0;

	if (!promised[slot])
		return;
	overtaken++;
	kv_entry_decode(entries[slot].bytes, entries[slot].len, &entry);
	for (u32 i = 0; i < (entry.type == KV_KEEPS ? entry.number : 1); i++)
		for (u32 j = 0; j < model.n_leases; j++)
			kept += model.leases[j].renewed == slot &&
				model.leases[j].id == (entry.type == KV_KEEPS ?
					kv_entry_lease(&entry, i) : entry.number);
	assert_true(kept >= promised[slot]);
}

/* In the middle of an entry, which the model has yet to apply. */
static void rest_and_look(struct kv_store *store)
{
	struct random *random = store->context;

	if (store->resting > 1 || !list_empty(&store->views))
		return;
	look_ahead(store, store->applied + random_below(random, 100));
	if (!random_below(random, 8))
		kv_sweep(store);
	if (random_below(random, 64))
		return;
	looks++;
	check_get(random, store);
	check_range(random, store);
	check_watch(random, store);
}

/* A member that is short of memory at times: it tries again. */
static struct kv_result apply_poor(struct random *random, struct kv_store *store,
				   u64 slot)
{
	struct kv_result result = { 0 };
	int err;

	store->rest = rest_and_look;
	do {
		memory_left = random_below(random, 4);
		err = kv_apply(store, slot, entries[slot].bytes,
			       entries[slot].len, &result);
		memory_left = 0;
	} while (err == -ENOMEM);
	store->rest = NULL;
	assert_int_equal(err, 0);
	return result;
}

static void apply_next(struct kv_store *store)
{
	struct kv_result result = { 0 };
	u64 slot = store->applied + 1;

	if (slot <= SLOTS)
		assert_int_equal(kv_apply(store, slot, entries[slot].bytes,
					  entries[slot].len, &result), 0);
}

/* In the middle of a read. */
static void rest_and_apply(struct kv_store *store)
{
	if (store->resting == 1) {
		apply_next(store);
		kv_sweep(store);
	}
}

/* Reads stay of one revision while the log, compactions and all, goes on. */
static void read_meanwhile(struct random *random, u64 expected)
{
	struct kv_store store;

	kv_store_init(&store, memory_get, free);
	store.slice = 1;
	while (store.applied < SLOTS) {
		struct walk walk = { .room = MODEL_KEYS };
		struct kv_range range = { .prefix = walk.prefix };

		store.rest = NULL;
		apply_next(&store);
		store.rest = rest_and_apply;
		walk.revision = store.applied;
		range.prefix_len = draw_key(random, walk.prefix) % 2;
		assert_int_equal(kv_get_range(&store, &range, walk_pair, &walk), 0);
		range.again = true;
		check_summaries(random, &store, &range, walk.revision, walk.count);
	}
	store.rest = NULL;
	assert_true(digest(&store) == expected);
	kv_store_clear(&store);
}

/* Whatever comes between the pieces. */
static void restore(struct saved *saved, u64 slot, u64 expected, u64 incremental)
{
	struct kv_store copy;

	kv_store_init(&copy, memory_get, free);
	assert_int_equal(kv_store_load(&copy, saved_read, NULL, saved), 0);
	assert_int_equal(copy.applied, slot);
	while (copy.applied < SLOTS)
		apply_next(&copy);
	assert_true(digest(&copy) == expected);
	copy.history_unsaid = false;
	assert_true(incremental && kv_digest(&copy) == incremental);
	kv_store_clear(&copy);
}

static u64 found;

static bool hash_found(void *context, const struct kv_pair *pair)
{
	const struct kv_result *result = context;

	found = model_found(found, result->operation, pair);
	return true;
}

#define VIEWS	4

static void run(u64 seed)
{
	struct kv_view *views[VIEWS] = { NULL };
	struct saved saved[VIEWS] = { { 0 } };
	u64 pinned[VIEWS];
	static u8 bytes[KV_ENTRY_MAX];
	struct kv_store store, poor;
	struct kv_result result = { .found = hash_found, .context = &result }, slow;
	struct random random;
	int status, i;

	random_seed(&random, seed);
	model_reset(&model);
	memset(promised, 0, sizeof(promised));
	kv_store_init(&store, memory_get, free);
	kv_store_init(&poor, memory_get, free);
	poor.slice = 1;
	poor.context = &random;
	for (i = 0; i < VIEWS; i++)
		pinned[i] = random_between(&random, 1, SLOTS - 100);
	for (u64 slot = 1; slot <= SLOTS; slot++) {
		struct entry *entry = &entries[slot];

		entry->len = draw_entry(&random, slot, bytes);
		entry->bytes = malloc(entry->len + 1);
		memcpy(entry->bytes, bytes, entry->len);
	}
	for (u64 slot = 1; slot <= SLOTS; slot++) {
		struct entry *entry = &entries[slot];

		slow = apply_poor(&random, &poor, slot);
		found = 0;
		assert_int_equal(kv_apply(&store, slot, entry->bytes,
					  entry->len, &result), 0);
		status = model_apply(&model, slot, entry->bytes, entry->len);
		assert_int_equal(result.status, status);
		assert_int_equal(result.deleted, model.deleted);
		assert_int_equal(result.succeeded, model.succeeded);
		assert_int_equal(result.nests, model.nests);
		for (u32 j = 0; !status && j < 64; j++)
			assert_int_equal(result.held[j / 8] >> j % 8 & 1,
					 j < model.nests && model.held[j]);
		assert_int_equal(result.failed, model.failed);
		assert_int_equal(slow.failed, model.failed);
		if (!status)
			assert_int_equal(found, model.found);
		statuses[status]++;
		check_promise(slot);
		assert_int_equal(slow.status, status);
		assert_int_equal(slow.need, result.need);
		assert_int_equal(poor.live, store.live);
		if (!kv_sweep_due(&poor))
			assert_int_equal(poor.used, store.used);
		assert_true(kv_sweep_due(&poor) || kv_digest(&poor) == kv_digest(&store));
		assert_int_equal(store.n_fragments, model.n_fragments);
		assert_int_equal(store.history_kept, model.history_kept);
		check_get(&random, &store);
		if (slot % 16 == 0) {
			check_range(&random, &store);
			check_watch(&random, &store);
			assert_int_equal(store.used, model_used(&model));
			assert_true(digest(&store) == digest(&poor));
		}
		for (i = 0; i < VIEWS; i++) {
			if (slot == pinned[i])
				views[i] = kv_view_pin(&store);
			if (slot == pinned[i] + 25 * (i + 1)) {
				saved_rest(&store, views[i], &saved[i]);
				kv_view_unpin(&store, views[i]);
			} else if (slot > pinned[i] && slot < pinned[i] + 25 * (i + 1)) {
				saved_more(&store, views[i], &saved[i],
					   random_scale(&random, 1, 400));
			}
		}
	}
	assert_int_equal(store.graves, 0);
	store.history_unsaid = false;
	for (i = 0; i < VIEWS; i++) {
		restore(&saved[i], pinned[i], digest(&store), kv_digest(&store));
		free(saved[i].bytes);
	}
	read_meanwhile(&random, digest(&store));
	kv_store_clear(&store);
	kv_store_clear(&poor);
	for (u64 slot = 1; slot <= SLOTS; slot++)
		free(entries[slot].bytes);
}

static void test_fixed(void **state)
{
	u32 whole = 0;

	for (u64 seed = FIXED; seed < FIXED + RUNS; seed++) {
		run(seed);
		whole += model.seen.undone && model.seen.spared && model.seen.numbered &&
			 model.seen.notified && model.seen.grown && model.seen.long_ones;
	}
	/* what never happened was not tested; no value here gets too large */
	for (int i = 0; i < KV_STATUSES; i++)
		assert_true(statuses[i] > 0 || i == KV_TOO_LARGE);
	assert_true(whole >= RUNS / 3);
	assert_true(overtaken > 0 && looks > 0);
}

static void test_fresh(void **state)
{
	run(test_seed(FIXED + RUNS));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_fixed),
		cmocka_unit_test(test_fresh),
	};

	return cmocka_run_group_tests_name(__FILE__, tests, NULL, NULL);
}
