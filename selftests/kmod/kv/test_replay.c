// SPDX-License-Identifier: GPL-2.0
/*
 * A member that replays the log, and one that starts from a snapshot which another
 * build or the agent has written, decide alike. cluster/released/stores checks the
 * same with random logs and the code of each release.
 */
#include "store.h"

/* What 444919a saved of an empty store after slot 1, "kv history all". */
static const u8 after_history_all[96] = {
	[0] = 1, [8] = 1, [12] = 'P', 'X', 'K', 'S', [16] = 1, [35] = 4, [48] = 4,
};

/* What paxosd saves while the log has only other values: it names no slot. */
static const u8 unused[96] = {
	[0] = 1, [8] = 1, [12] = 'P', 'X', 'K', 'S', [35] = 4, [48] = 4,
};

static struct fixture *loaded(const u8 *bytes, size_t len, u64 slot)
{
	struct saved saved = { .bytes = (u8 *)bytes, .len = len };
	struct fixture *f = fixture_new();

	assert_int_equal(kv_store_load(&f->store, saved_read, NULL, &saved), 0);
	f->slot = slot + 1;
	return f;
}

static int put_after(struct fixture *f, u8 what, u64 number)
{
	kv_entry_txn(&f->writer);
	item(f, KV_THEN, what, "", NULL, number);
	item(f, KV_THEN, KV_PUT, "key", "value", 0);
	return chosen(f);
}

static void test_old_history_all(void **state)
{
	struct fixture *a = loaded(after_history_all, sizeof(after_history_all), 1);
	struct fixture *b = fixture_new();

	numbers(b, KV_HISTORY, 0, 0);
	numbers(a, KV_LIMIT, 10000, 0);
	numbers(b, KV_LIMIT, 10000, 0);
	for (int i = 0; i < 100; i++)
		assert_int_equal(put_after(a, KV_ROOM, 5000), put_after(b, KV_ROOM, 5000));
	assert_true(digest(&a->store) == digest(&b->store));

	/* the one that has seen the entry asks for it again, in today's words */
	assert_true(b->store.history_unsaid);
	numbers(b, KV_HISTORY, KV_HISTORY_ALL, 0);
	assert_false(b->store.history_unsaid);
	fixture_free(a);
	fixture_free(b);
}

/* 1e1d7c9 has applied that entry as KV_HISTORY_ALL, and its snapshots say so. */
static void test_old_history_all_is_not_compared(void **state)
{
	struct fixture *a = fixture_new(), *b = fixture_new();

	numbers(a, KV_HISTORY, KV_HISTORY_ALL, 0);
	numbers(b, KV_HISTORY, 0, 0);
	assert_int_equal(kv_digest(&b->store), 0);
	numbers(a, KV_HISTORY, KV_HISTORY_ALL, 0);
	numbers(b, KV_HISTORY, KV_HISTORY_ALL, 0);
	assert_int_not_equal(kv_digest(&b->store), 0);
	assert_int_equal(kv_digest(&b->store), kv_digest(&a->store));
	fixture_free(a);
	fixture_free(b);
}

static void test_unused_store(void **state)
{
	for (u64 revision = 1; revision <= 8; revision++) {
		struct fixture *a = loaded(unused, sizeof(unused), 5), *b = fixture_new();
		const int status = revision <= 5 ? KV_OK : KV_FUTURE;

		assert_int_equal(kv_apply(&b->store, 3, "plain", 5, &b->result), 0);
		b->slot = 6;
		assert_int_equal(put_after(a, KV_READABLE, revision), status);
		assert_int_equal(put_after(b, KV_READABLE, revision), status);
		assert_true(digest(&a->store) == digest(&b->store));
		fixture_free(a);
		fixture_free(b);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_old_history_all),
		cmocka_unit_test(test_old_history_all_is_not_compared),
		cmocka_unit_test(test_unused_store),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
