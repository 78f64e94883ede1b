// SPDX-License-Identifier: GPL-2.0
/* When history gives way, and who may exceed the limit. */
#include <stdio.h>
#include "store.h"

#define TEST(rule, function)	{ rule, function, NULL, NULL, NULL }

static const char *text(size_t len)
{
	static char bytes[30001];

	memset(bytes, 'x', len);
	bytes[len] = '\0';
	return bytes;
}

static int put_reserved(struct fixture *f, u8 reserves, size_t len)
{
	kv_entry_txn(&f->writer);
	item(f, KV_THEN, KV_PUT, "reserved", text(len), 0);
	kv_entry_reserves(&f->writer, reserves);
	return chosen(f);
}

/* Compact as paxos_kv.ko would. False: nothing was due. */
static bool make_room(struct fixture *f, enum kv_type type, u64 need)
{
	u64 surplus = kv_surplus(&f->store, need);

	if (surplus)
		assert_int_equal(numbers(f, type,
					 kv_revision_freeing(&f->store, surplus),
					 0), KV_OK);
	return surplus;
}

static void test_live(void **state)
{
	struct fixture *f = fixture_new();
	struct random random;

	random_seed(&random, 1);
	for (int i = 1; i < 5000; i++) {
		f->writer.len = draw_entry(&random, f->slot, f->bytes);
		chosen(f);
		if (i % 50)
			continue;
		numbers(f, KV_COMPACT, f->store.applied, 0);
		assert_int_equal(f->store.live, f->store.used);
	}
	fixture_free(f);
}

static void churn(enum kv_type type)
{
	struct fixture *f = fixture_new();
	char key[16];
	u64 before;

	numbers(f, KV_LIMIT, 100000, 0);
	for (int i = 0; i < 3000; i++) {
		snprintf(key, sizeof(key), "%d", i % 2 ? i : 0);
		assert_int_equal(put(f, key, text(i % 500), 0), KV_OK);
		if (i % 4)
			delete(f, key);
		before = f->store.used;
		if (!make_room(f, type, 0))
			continue;
		assert_true(before > 87500);
		assert_in_range(f->store.used, 60000, 64000);
	}
	fixture_free(f);
}

static void test_oldest(void **state)
{
	churn(KV_COMPACT);
	churn(KV_COMPACT_BELOW);
}

static void test_mostly_live(void **state)
{
	struct fixture *f = fixture_new();
	u64 need;

	numbers(f, KV_LIMIT, 32000, 0);
	put(f, "large", text(30000), 0);
	while (put(f, "small", "", 0) == KV_OK)
		assert_false(make_room(f, KV_COMPACT, 0));
	need = f->result.need;
	assert_true(kv_can_fit(&f->store, need));
	assert_true(make_room(f, KV_COMPACT, need));
	assert_true(f->store.used > f->store.live);
	assert_int_equal(put(f, "small", "", 0), KV_OK);
	/* no history is given up for what cannot fit anyway */
	assert_false(make_room(f, KV_COMPACT, 2000));
	fixture_free(f);
}

static void test_settings(void **state)
{
	static const u64 explicit[] = {
		KV_HISTORY_ALL, 1000, KV_HISTORY_MS | 1000,
	};
	struct fixture *f = fixture_new();

	numbers(f, KV_LIMIT, 10000, 0);
	while (put(f, "key", "", 0) == KV_OK)
		continue;
	for (int i = 0; i < 3; i++) {
		numbers(f, KV_HISTORY, explicit[i], 0);
		assert_false(kv_surplus(&f->store, KV_COST));
		assert_false(kv_can_fit(&f->store, KV_COST));
		numbers(f, KV_HISTORY, KV_HISTORY_AUTO, 0);
		assert_int_equal(kv_entry_level(f->bytes, f->writer.len), 0);
		assert_true(kv_surplus(&f->store, 0));
	}
	fixture_free(f);
}

/* The limit is so high that the marks of deletions exceed KV_RESERVE_MIN. */
static void test_reserves(void **state)
{
	struct fixture *f = fixture_new();
	char key[16];
	int i = 0;
	u64 used;

	numbers(f, KV_LIMIT, 10 << 20, 0);
	do
		snprintf(key, sizeof(key), "%x", i++);
	while (put(f, key, "", 0) == KV_OK);
	assert_int_equal(put_reserved(f, 1, 30000), KV_OK);
	while (put_reserved(f, 1, 30000) == KV_OK)
		continue;
	delete_prefix(f, "");
	used = f->store.used;
	while (put_reserved(f, 2, 30000) == KV_OK)
		assert_true(f->store.used <= 28 << 20);
	assert_true(f->store.used - used >= KV_RESERVE_MIN);
	numbers(f, KV_LIMIT, 1ULL << 63, 0);
	assert_int_equal(put_reserved(f, 2, 30000), KV_OK);
	fixture_free(f);
}

static void test_version(void **state)
{
	struct fixture *f = fixture_new();

	assert_int_equal(put_reserved(f, KV_RESERVES + 1, 1), KV_MALFORMED);
	assert_int_equal(put_reserved(f, 1, 1), KV_OK);
	assert_memory_equal(f->bytes, "PXKV\3\1\1\0", 8);
	assert_int_equal(kv_entry_level(f->bytes, f->writer.len), 3);
	while (--f->bytes[offsetof(struct kv_header, version)])
		assert_int_equal(chosen(f), KV_MALFORMED);
	kv_entry_numbers(&f->writer, KV_KEEP, 1, 0);
	kv_entry_reserves(&f->writer, 1);
	assert_int_equal(kv_entry_level(f->bytes, f->writer.len), 0);
	fixture_free(f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("live bytes are what no compaction frees", test_live),
		TEST("the oldest history goes, near the limit", test_oldest),
		TEST("little history goes only if an entry needs its room",
		     test_mostly_live),
		TEST("every explicit setting turns that off", test_settings),
		TEST("nobody else can use up the last reserve", test_reserves),
		TEST("reserves are malformed before version 3", test_version),
	};

	return cmocka_run_group_tests_name(__FILE__, tests, NULL, NULL);
}
