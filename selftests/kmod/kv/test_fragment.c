// SPDX-License-Identifier: GPL-2.0
/* Transactions that are longer than an entry. */
#include <errno.h>
#include "store.h"

#define TEST(rule, function)	{ rule, function, NULL, NULL, NULL }

static u8 value[KV_VALUE_MAX + 1], txn[KV_TXN_MAX];
static struct kv_writer whole = { .bytes = txn, .large = true };

/* Make @whole put @len bytes; returns the index of its last fragment. */
static u32 write_put(u32 len)
{
	const struct kv_item put = {
		.what = KV_PUT,
		.key = (const u8 *)"k",
		.key_len = 1,
		.value = value,
		.value_len = len,
	};

	for (u32 i = 0; i < len; i += 97)
		value[i] = i / 97;
	kv_entry_txn(&whole);
	kv_entry_item(&whole, KV_THEN, &put);
	return kv_fragment_last(whole.len);
}

static int send(struct fixture *f, u64 seq, u32 index)
{
	kv_entry_fragment(&f->writer, txn, whole.len, index);
	kv_entry_sign(&f->writer, 7, seq);
	assert_int_equal(kv_entry_level(f->bytes, f->writer.len), 4);
	assert_int_equal(kv_entry_partial(f->bytes, f->writer.len),
			 index < kv_fragment_last(whole.len));
	assert_int_equal(kv_apply(&f->store, f->slot++, f->bytes, f->writer.len,
				  &f->result), 0);
	return f->result.status;
}

static void has_value(struct fixture *f, u32 len)
{
	struct kv_pair pair, again;

	assert_int_equal(kv_get(&f->store, "k", 1, 0, &pair), 0);
	assert_int_equal(pair.value_len, len);
	assert_true(!memcmp(pair.value, value, len));
	assert_int_equal(kv_get_placed(&f->store, pair.mod, pair.sub, &again), 0);
	assert_true(again.value == pair.value);
}

static void test_whole(void **state)
{
	struct fixture *f = fixture_new();
	u32 last = write_put(KV_VALUE_MAX);

	for (u32 i = last; i--; ) {
		assert_int_equal(send(f, 1, i), KV_OK);
		assert_int_equal(put(f, "other", "", 0), KV_OK);
		assert_string_equal(get(f, "k", 0), "none");
	}
	assert_int_equal(send(f, 1, 0), KV_OK);
	assert_int_equal(send(f, 1, last), KV_OK);
	assert_int_equal(f->result.type, KV_TXN);
	assert_int_equal(f->store.n_fragments, 0);
	has_value(f, KV_VALUE_MAX);
	/* it does not take effect twice */
	assert_int_equal(send(f, 1, last), KV_INCOMPLETE);
	fixture_free(f);
}

static void test_lengths(void **state)
{
	static const u32 lengths[] = {
		KV_ENTRY_MAX + 1, 2 * KV_FRAGMENT_LEN, 2 * KV_FRAGMENT_LEN + 1,
	};
	struct fixture *f = fixture_new();
	u32 overhead;

	write_put(0);
	overhead = whole.len;
	for (int i = 0; i < 3; i++) {
		for (u32 j = 0, last = write_put(lengths[i] - overhead); j <= last; j++)
			assert_int_equal(send(f, i, j), KV_OK);
		has_value(f, lengths[i] - overhead);
	}
	write_put(KV_VALUE_MAX + 1);
	assert_int_equal(whole.err, -EMSGSIZE);
	write_put(KV_VALUE_MAX - 1);
	kv_entry_extend(&whole, "x", 1);
	assert_int_equal(whole.err, 0);
	kv_entry_extend(&whole, "x", 1);
	assert_int_equal(whole.err, -EMSGSIZE);
	kv_entry_txn(&whole);
	kv_entry_extend(&whole, "x", 1);
	assert_int_equal(whole.err, -EINVAL);
	fixture_free(f);
}

static void test_abandoned(void **state)
{
	struct fixture *f = fixture_new();

	write_put(KV_ENTRY_MAX);
	for (u64 seq = 0; seq <= 1024; seq++)
		send(f, seq, 0);
	assert_int_equal(f->store.n_fragments, 1024);
	assert_int_equal(f->store.used, 0);
	assert_int_equal(send(f, 0, 1), KV_INCOMPLETE);
	assert_int_equal(send(f, 1, 1), KV_OK);
	f->slot += 1 << 20;
	put(f, "later", "", 0);
	assert_int_equal(f->store.n_fragments, 0);
	fixture_free(f);
}

/* The view is read only when the fragments that it has are gone from the store. */
static void test_snapshot(void **state)
{
	struct fixture *f = fixture_new(), *copy = fixture_new();
	u32 last = write_put(KV_VALUE_MAX);
	struct saved saved = { 0 };
	struct kv_view *view;

	for (u32 i = 0; i <= last; i++)
		send(f, 1, i);
	write_put(KV_ENTRY_MAX);
	send(f, 2, 0);
	view = kv_view_pin(&f->store);
	copy->slot = f->slot;
	send(f, 2, 1);
	saved_rest(&f->store, view, &saved);
	kv_view_unpin(&f->store, view);
	assert_int_equal(saved.bytes[8], 3);
	assert_int_equal(kv_store_load(&copy->store, saved_read, NULL, &saved), 0);
	has_value(copy, KV_VALUE_MAX);
	assert_int_equal(send(copy, 2, 1), KV_OK);
	assert_true(digest(&copy->store) == digest(&f->store));
	free(saved.bytes);
	fixture_free(copy);
	fixture_free(f);
}

static void test_sweep(void **state)
{
	struct fixture *f = fixture_new();
	u32 last = write_put(KV_VALUE_MAX);

	for (u32 i = 0; i < 9 * (last + 1); i++)
		send(f, 1, i % (last + 1));
	numbers(f, KV_COMPACT, f->store.applied, 0);
	assert_in_range(f->store.graves, 1, 7);
	kv_sweep(&f->store);
	fixture_free(f);
}

static void test_later(void **state)
{
	struct fixture *f = fixture_new();

	write_put(KV_ENTRY_MAX);
	txn[offsetof(struct kv_header, version)] = KV_VERSION + 1;
	send(f, 1, 0);
	kv_entry_fragment(&f->writer, txn, whole.len, 1);
	kv_entry_sign(&f->writer, 7, 1);
	assert_int_equal(kv_apply(&f->store, f->slot, f->bytes, f->writer.len, &f->result),
			 -EPROTO);
	assert_int_equal(f->store.n_fragments, 1);
	fixture_free(f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("the last fragment applies all, once", test_whole),
		TEST("lengths at the edges, and beyond", test_lengths),
		TEST("abandoned fragments go by number and by age", test_abandoned),
		TEST("snapshots have large values and fragments", test_snapshot),
		TEST("a slice frees only a few large values", test_sweep),
		TEST("a transaction of a later version stops the store", test_later),
	};

	return cmocka_run_group_tests_name(__FILE__, tests, NULL, NULL);
}
