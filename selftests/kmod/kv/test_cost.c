// SPDX-License-Identifier: GPL-2.0
/*
 * What requests cost in a large store. With a slice of one step, the store rests
 * once for each key or version that it looks at.
 */
#include <errno.h>
#include <stdio.h>
#include "store.h"

#define TEST(rule, function)	{ rule, function, setup, teardown, NULL }

#define MANY	20000
#define FEW	100	/* steps: some paths down the tree */

static u32 rests, freed, freed_most;

static void rest(struct kv_store *store)
{
	rests++;
	freed = 0;
}

static void count_free(void *memory)
{
	if (++freed > freed_most)
		freed_most = freed;
	free(memory);
}

/* Since the last call. */
static u32 steps(void)
{
	u32 taken = rests;

	rests = 0;
	return taken;
}

/* The order of the names is not that of the numbers. */
static const char *name(const char *prefix, u32 i)
{
	static char text[32];

	snprintf(text, sizeof(text), "%s%08x", prefix, i * 2654435761U);
	return text;
}

/* "a", MANY keys below "k/" that belong to lease 1, and "z". */
static int setup(void **state)
{
	struct fixture *f = fixture_new();

	numbers(f, KV_GRANT, 1000, 0);
	put(f, "a", "", 0);
	for (u32 i = 0; i < MANY; i++)
		put(f, name("k/", i), "", 1);
	put(f, "z", "", 0);
	f->store.rest = rest;
	f->store.free = count_free;
	f->store.slice = 1;
	steps();
	*state = f;
	return 0;
}

static int teardown(void **state)
{
	fixture_free(*state);
	return 0;
}

static u64 count(struct fixture *f, u64 revision)
{
	struct kv_range keys = { .prefix = "k/", .prefix_len = 2, .revision = revision };

	assert_int_equal(kv_count(&f->store, &keys), 0);
	return keys.count;
}

static void test_count(void **state)
{
	struct fixture *f = *state;
	u64 then = f->store.applied;

	assert_int_equal(count(f, 0), MANY);
	assert_in_range(steps(), 1, FEW);
	delete(f, name("k/", 7));
	delete(f, name("k/", 8));
	put(f, "k/new", "", 0);
	steps();
	assert_int_equal(count(f, then), MANY);
	assert_in_range(steps(), 1, FEW);
	assert_int_equal(count(f, 0), MANY - 1);
}

static void test_deleted(void **state)
{
	struct fixture *f = *state;

	delete_prefix(f, "k/");
	assert_true(steps() >= MANY);
	assert_string_equal(range(f, "k/", 0, 0, NULL, NULL), "");
	assert_in_range(steps(), 0, FEW);
	kv_entry_txn(&f->writer);
	compare(f, KV_ON_RANGE_VERSION, KV_EQUAL, "k/", "k0", 0);
	item(f, KV_THEN, KV_DELETE_PREFIX, "k/", NULL, 0);
	chosen(f);
	assert_true(f->result.succeeded);
	assert_in_range(steps(), 0, FEW);
}

static bool holds(struct fixture *f, u8 target, u8 relation, u64 number)
{
	kv_entry_txn(&f->writer);
	compare(f, target, relation, "k/", "k0", number);
	assert_int_equal(chosen(f), KV_OK);
	return f->result.succeeded;
}

static void test_compares(void **state)
{
	struct fixture *f = *state;

	assert_true(holds(f, KV_ON_RANGE_MOD, KV_GREATER, 2));
	assert_in_range(steps(), 1, FEW);
	assert_true(holds(f, KV_ON_RANGE_CREATE, KV_LESS, MANY + 3));
	assert_in_range(steps(), 1, FEW);
	assert_false(holds(f, KV_ON_RANGE_CREATE, KV_LESS, MANY + 2));
	assert_in_range(steps(), 1, FEW);
	assert_true(holds(f, KV_ON_RANGE_LEASE, KV_EQUAL, 1));
	assert_true(steps() >= MANY);
}

static u32 asked;

static bool fits(void *context, const struct kv_pair *pair)
{
	asked++;
	return true;
}

static void test_oldest(void **state)
{
	const struct kv_choice unclaimed = { "c/", 2, fits, NULL, 0 };
	struct kv_range keys = { .prefix = "k/", .prefix_len = 2 };
	struct fixture *f = *state;
	struct kv_pair pair;

	f->store.slice = KV_SLICE;
	for (u32 i = 0; i < MANY; i++) {
		/* with that many claims it has to rest, and still finds it */
		if (i < 5 || i == MANY - 1) {
			asked = 0;
			steps();
			assert_int_equal(kv_get_oldest(&f->store, &keys, &unclaimed, &pair), 0);
			assert_int_equal(pair.create, 3 + i);
			assert_in_range(asked, 1, FEW);
			assert_int_equal(steps() > 0, i > 5);
		}
		put(f, name("c/", i), "", 0);
	}
	assert_int_equal(kv_get_oldest(&f->store, &keys, &unclaimed, &pair), -ENOENT);
}

/* A search that looks at more than 4 slices of keys rests. */
static void newest_is(struct fixture *f, const char *prefix, u64 before)
{
	struct kv_range keys = { .prefix = prefix, .prefix_len = strlen(prefix) };
	const struct kv_choice choice = { .before = before };
	struct kv_pair pair;

	f->store.slice = FEW / 4;
	steps();
	assert_int_equal(kv_get_oldest(&f->store, &keys, &choice, &pair), 0);
	assert_int_equal(pair.create, before - 1);
	assert_int_equal(steps(), 0);
}

static void test_newest(void **state)
{
	struct fixture *f = *state;
	const u64 first = f->slot;
	char key[32];

	newest_is(f, "k/", 5);
	newest_is(f, "k/", MANY + 2);
	for (u32 i = 0; i < MANY; i++) {
		snprintf(key, sizeof(key), "lock/l/x%llu", f->slot);
		put(f, key, "", 0);
	}
	for (u32 i = 1; i <= MANY; i += 99)
		newest_is(f, "lock/l/", first + i);
}

static void test_census(void **state)
{
	struct kv_range keys = { .prefix = "queue/q/", .prefix_len = 8 };
	struct fixture *f = *state;
	const u64 first = f->slot;
	struct kv_census census;
	struct kv_pair oldest;

	for (u32 i = 0; i < MANY; i++) {
		put(f, name(i % 4 ? "queue/q/order/" : "queue/q/order.delay/", i), "", 0);
		put(f, name("queue/q/item/", i), "", 0);
		put(f, name("queue/q/paxos.due/1/", i), "", 0);
		put(f, name("queue/q/claim/", i), "", 0);
		if (i != 7)
			delete(f, name("queue/q/claim/", i));
	}
	put(f, "queue/q/order/8/of a user", "", 0);
	steps();
	assert_int_equal(kv_queue_census(&f->store, &keys, &census, &oldest), 0);
	assert_in_range(steps(), 1, 2 * FEW);
	assert_true(census.items == MANY && census.delayed == MANY / 4 && census.claimed == 1);
	assert_int_equal(oldest.create, first);
}

static void test_budget(void **state)
{
	struct kv_range keys = { .prefix = "k/", .prefix_len = 2, .budget = FEW };
	const struct kv_choice none = { "k/", 2, NULL, NULL, 0 };
	struct fixture *f = *state;
	struct kv_pair pair;

	assert_int_equal(kv_count(&f->store, &keys), 0);
	assert_int_equal(keys.count, MANY);
	assert_int_equal(kv_get_oldest(&f->store, &keys, &none, &pair), -EINPROGRESS);
	keys.revision = 2;
	steps();
	assert_int_equal(kv_count(&f->store, &keys), -EINPROGRESS);
	assert_int_equal(steps(), FEW);
	assert_int_equal(kv_get_range(&f->store, &keys, fits, NULL), -EINPROGRESS);
	assert_int_equal(steps(), FEW);
}

static void test_compaction(void **state)
{
	struct fixture *f = *state;
	u32 slices = 0;

	f->store.slice = 100;
	put(f, "a", "again", 0);
	numbers(f, KV_COMPACT, f->store.applied, 0);
	assert_false(kv_sweep_due(&f->store));
	assert_int_equal(f->store.used, f->store.live);
	assert_in_range(steps(), 0, 1);

	numbers(f, KV_REVOKE, 1, 0);
	assert_true(steps() >= MANY / 100);
	freed_most = 0;
	numbers(f, KV_COMPACT, f->store.applied, 0);
	/* what is not swept yet is no reason to compact, nor to refuse */
	assert_true(f->store.used > f->store.live);
	numbers(f, KV_LIMIT, f->store.used / 2, 0);
	assert_int_equal(kv_surplus(&f->store, 0), 0);
	assert_int_equal(put(f, "b", "", 0), KV_OK);
	for (; kv_sweep_due(&f->store); slices++) {
		freed = 0;
		kv_sweep(&f->store);
	}
	assert_in_range(slices, 2 * MANY / 100 - 1, 2 * MANY / 100);
	assert_in_range(freed_most, 100, 200);
	assert_int_equal(f->store.used, f->store.live);
}

static u64 graves_left;

static void rest_and_sweep(struct kv_store *store)
{
	while (kv_sweep_due(store))
		kv_sweep(store);
	graves_left = store->graves;
}

static struct fixture *compacting;

static void rest_and_compact(struct kv_store *store)
{
	store->rest = NULL;
	numbers(compacting, KV_COMPACT, store->applied, 0);
	store->rest = rest_and_sweep;
}

static void test_sweep_beside_read(void **state)
{
	struct fixture *f = *state;
	u64 then;

	for (u32 i = 0; i < MANY; i += 2)
		delete(f, name("k/", i));
	then = f->store.applied;
	for (u32 i = 1; i < MANY; i += 4)
		delete(f, name("k/", i));
	/* it walks among the keys that are being freed, and sees those that must stay */
	compacting = f;
	f->store.rest = rest_and_compact;
	assert_int_equal(count(f, then), MANY / 2);
	assert_int_equal(graves_left, 2 * (MANY / 4));
	rest_and_sweep(&f->store);
	assert_int_equal(graves_left, 0);
}

static void test_refusal(void **state)
{
	struct fixture *f = *state;

	kv_entry_txn(&f->writer);
	item(f, KV_THEN, KV_DELETE_PREFIX, "", NULL, 0);
	item(f, KV_THEN, KV_PUT, "a", "", 99999);
	freed_most = 0;
	assert_int_equal(chosen(f), KV_NO_LEASE);
	assert_in_range(freed_most, 1, 2);
	assert_int_equal(count(f, 0), MANY);
}

/* Items that find nothing or are skipped rest, too, and none is looked at too often. */
static void test_long(void **state)
{
	static u8 bytes[KV_TXN_MAX];
	struct fixture *f = *state;
	const struct kv_item missing = {
		.target = KV_ON_VERSION, .what = KV_EQUAL, .key = (const u8 *)"y", .key_len = 1,
	};
	u32 i;

	for (int kind = 0; kind < 4; kind++) {
		f->writer = (struct kv_writer){ .bytes = bytes, .large = true };
		kv_entry_txn(&f->writer);
		for (i = 0; i < KV_ITEMS_MAX / 2; i++) {
			item(f, KV_THEN, kind == 1 ? KV_NUMBERED : KV_GET, "y", NULL, 0);
			item(f, KV_THEN, kind == 2 ? KV_TOUCH : kind == 1 ? KV_NUMBERED : KV_DELETE,
			     kind == 2 ? "a" : "y", NULL, 0);
			if (kind == 3 && ++i < KV_ITEMS_MAX / 2) {
				item(f, KV_THEN, KV_REQUIRE, "", NULL, 1);
				kv_entry_item(&f->writer, KV_THEN, &missing);
			}
		}
		item(f, KV_THEN, KV_PUT, "0123456789", "", 0);
		assert_int_equal(uploaded(f), KV_OK);
		assert_true(f->result.succeeded);
		assert_in_range(steps(), KV_ITEMS_MAX, 3 * KV_ITEMS_MAX);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("a count looks at the edges, and at what has changed since", test_count),
		TEST("deleted keys cost nothing", test_deleted),
		TEST("compares of revisions pass over keys; others rest", test_compares),
		TEST("the oldest key is found without a walk", test_oldest),
		TEST("so is the one ahead of a waiter", test_newest),
		TEST("a queue is counted without a walk, also among users' keys", test_census),
		TEST("a read beyond its budget fails, and has no partial result", test_budget),
		TEST("a compaction costs what it frees, in slices", test_compaction),
		TEST("a read holds up only the history that it needs", test_sweep_beside_read),
		TEST("a large entry is undone in slices", test_refusal),
		TEST("a transaction of many items costs a few steps for each", test_long),
	};

	return cmocka_run_group_tests_name(__FILE__, tests, NULL, NULL);
}
