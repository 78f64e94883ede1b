// SPDX-License-Identifier: GPL-2.0
/* Keys that have another one put when their lease ends. */
#include <errno.h>
#include <stdio.h>
#include "store.h"

#define TEST(rule, function)	{ rule, function, setup, teardown, NULL }

#define LEASE	1
#define RECORD	48	/* of a snapshot, without key and value */
#define NUMBERS	8	/* where they begin in it */

static int setup(void **state)
{
	*state = fixture_new();
	return numbers(*state, KV_GRANT, 1000, 0);
}

static int teardown(void **state)
{
	fixture_free(*state);
	return 0;
}

static int put_notifying(struct fixture *f, const char *key, const char *other)
{
	kv_entry_txn(&f->writer);
	item(f, KV_THEN, KV_NOTIFY, other, NULL, 0);
	item(f, KV_THEN, KV_PUT, key, "v", LEASE);
	return chosen(f);
}

/* End the lease. Returns the events of that revision. */
static const char *end_lease(struct fixture *f)
{
	struct kv_position position = { .revision = f->slot };

	assert_int_equal(numbers(f, KV_REVOKE, LEASE, 0), KV_OK);
	return watch(f, &position, "", false);
}

static void test_counts(void **state)
{
	struct fixture *f = *state;

	put(f, "old", "value", 0);
	put_notifying(f, "a", "new");
	put_notifying(f, "b", "old");
	put_notifying(f, "c", "new");
	assert_string_equal(get(f, "a", 0), "a=v@3/3/1");
	assert_string_equal(end_lease(f), "a@6 new=@6 b@6 old=@6 c@6 new=@6");
	assert_int_equal(f->result.deleted, 3);
	assert_string_equal(range(f, "", 0, 0, NULL, NULL), "new=@6/6/2 old=@2/6/2");
}

static void test_later_changes(void **state)
{
	static const u8 whats[] = { KV_PUT_VALUE, KV_TOUCH, KV_PUT, KV_PUT_LEASE, KV_DELETE };
	struct fixture *f = *state;

	for (size_t i = 0; i < sizeof(whats); i++) {
		const char key[] = { 'a' + i, 0 }, other[] = { 'A' + i, 0 };

		put_notifying(f, key, other);
		kv_entry_txn(&f->writer);
		item(f, KV_THEN, whats[i], key, i ? NULL : "longer",
		     whats[i] == KV_PUT || whats[i] == KV_PUT_LEASE ? LEASE : 0);
		assert_int_equal(chosen(f), KV_OK);
	}
	assert_string_equal(end_lease(f), "a@12 A=@12 b@12 B=@12 c@12 d@12");
}

static void test_own_keys(void **state)
{
	struct fixture *f = *state;

	put_notifying(f, "a", "a");
	put_notifying(f, "b", "c");
	put_notifying(f, "c", "d");
	assert_string_equal(end_lease(f), "a@5 a=@5 b@5 c=@5");
}

/* The worst case: short keys, each of which creates another with a long name. */
static void test_full(void **state)
{
	struct fixture *f = *state;
	char key[16], other[KV_KEY_MAX + 1];
	int n = 0;

	numbers(f, KV_LIMIT, 300000, 0);
	do {
		sprintf(key, "%d", n);
		sprintf(other, "n%0*d", KV_KEY_MAX - 1, n++);
	} while (put_notifying(f, key, other) == KV_OK);
	assert_int_equal(numbers(f, KV_REVOKE, LEASE, 0), KV_OK);
	assert_int_equal(delete_prefix(f, "n"), KV_OK);
	assert_int_equal(f->result.deleted, n - 1);
	assert_in_range(f->store.used, 440000, 450000);
}

static struct saved save(struct fixture *f)
{
	struct kv_view *view = kv_view_pin(&f->store);
	struct saved saved = { 0 };

	saved_rest(&f->store, view, &saved);
	kv_view_unpin(&f->store, view);
	return saved;
}

static int version_saved(struct fixture *f)
{
	struct saved saved = save(f);
	const int version = saved.bytes[NUMBERS];

	free(saved.bytes);
	return version;
}

static int load(struct fixture *f, struct saved *saved)
{
	kv_store_clear(&f->store);
	kv_store_init(&f->store, memory_get, free);
	saved->at = 0;
	return kv_store_load(&f->store, saved_read, NULL, saved);
}

static void test_snapshot(void **state)
{
	struct fixture *f = *state;
	struct saved saved;
	u8 *version, *len;

	/* one that was undone leaves no trace */
	kv_entry_txn(&f->writer);
	item(f, KV_THEN, KV_NOTIFY, "other", NULL, 0);
	item(f, KV_THEN, KV_PUT, "a", "", LEASE);
	item(f, KV_THEN, KV_TOUCH, "missing", NULL, 0);
	assert_int_equal(chosen(f), KV_NO_KEY);
	assert_int_equal(version_saved(f), 1);

	put_notifying(f, "a", "other");
	saved = save(f);
	version = saved.bytes + NUMBERS;
	len = version + 2 * RECORD + 12;
	assert_true(*version == 4 && *len == 5);
	*version = 3;
	assert_int_equal(load(f, &saved), -EINVAL);
	*version = 4;
	*len = 7;
	assert_int_equal(load(f, &saved), -EINVAL);
	*len = 5;
	assert_int_equal(load(f, &saved), 0);
	free(saved.bytes);
	assert_string_equal(get(f, "a", 0), "a=v@3/3/1");
	assert_string_equal(end_lease(f), "a@4 other=@4");
	numbers(f, KV_COMPACT, f->store.applied, 0);
	assert_int_equal(version_saved(f), 4);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("the other key is put once for each key of the lease", test_counts),
		TEST("a notification lasts as long as the lease is not set again",
		     test_later_changes),
		TEST("a key of the same lease can be notified", test_own_keys),
		TEST("a full store notifies, and grows by half at most", test_full),
		TEST("snapshots have notifications, from the first one on", test_snapshot),
	};

	return cmocka_run_group_tests_name(__FILE__, tests, NULL, NULL);
}
