// SPDX-License-Identifier: GPL-2.0
/* Leases that are many, and numbers that are far. */
#include <errno.h>
#include <stdio.h>
#include "store.h"

#define TEST(rule, function)	{ rule, function, NULL, NULL, NULL }

#define MANY	5000

/* Of a snapshot of one key: where the head has its slot, the key its version. */
#define AT_SLOT		16
#define AT_VERSION	(48 + 8 + 3 * 8)

/* A snapshot in which the number at @at is @number; what loading it says. */
static int load(size_t at, u64 number, struct fixture *into)
{
	struct fixture *f = fixture_new();
	struct saved saved = { 0 };
	struct kv_view *view;
	int err;

	put(f, "k", "v", 0);
	view = kv_view_pin(&f->store);
	saved_rest(&f->store, view, &saved);
	kv_view_unpin(&f->store, view);
	assert_int_equal(saved.bytes[at], 1);
	memcpy(saved.bytes + at, &number, sizeof(number));	/* little-endian */
	err = kv_store_load(&into->store, saved_read, NULL, &saved);
	free(saved.bytes);
	fixture_free(f);
	return err;
}

/* A version that wrapped would be 0, which is that of a deletion. */
static void test_far(void **state)
{
	const size_t places[2] = { AT_SLOT, AT_VERSION };
	struct fixture *f;

	for (int i = 0; i < 2; i++) {
		f = fixture_new();
		assert_int_equal(load(places[i], UINT64_MAX, f), -EINVAL);
		fixture_free(f);
		f = fixture_new();
		assert_int_equal(load(places[i], INT64_MAX - 1, f), 0);
		f->slot = f->store.applied + 1;
		assert_int_equal(put(f, "k", "next", 0), KV_OK);
		assert_string_not_equal(get(f, "k", 0), "none");
		fixture_free(f);
	}
}

/* No slot is after the last one that there can be. */
static void test_last_slot(void **state)
{
	struct kv_result result = { .found = NULL };
	struct fixture *f = fixture_new();

	assert_int_equal(kv_apply(&f->store, UINT64_MAX, "x", 1, &result),
			 -ESTALE);
	assert_int_equal(f->store.applied, 0);
	fixture_free(f);
}

static void test_wakes(void **state)
{
	struct fixture *f = fixture_new();
	struct kv_lease *lease;
	u64 time, last = 0;
	int count = 0;

	for (u64 id = 1; id <= MANY; id++) {
		numbers(f, KV_GRANT, 1000, 0);
		/* who was just granted is shown at once, and alone */
		lease = kv_lease_woken(&f->store, 0);
		assert_int_equal(lease->id, id);
		kv_lease_wake(&f->store, lease, 1 + id * 7919 % MANY);
	}
	assert_null(kv_lease_woken(&f->store, 0));
	for (u64 id = 1; id <= MANY; id += 2)
		numbers(f, KV_REVOKE, id, 0);
	for (time = 0; time <= MANY; time++) {
		while ((lease = kv_lease_woken(&f->store, time))) {
			assert_int_equal(lease->wake, time);
			assert_int_equal(lease->id % 2, 0);
			assert_true(lease->wake >= last);
			last = lease->wake;
			kv_lease_wake(&f->store, lease, UINT64_MAX);
			count++;
		}
	}
	assert_int_equal(count, MANY / 2);
	fixture_free(f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("no number of a snapshot is near its end", test_far),
		TEST("nor is a slot", test_last_slot),
		TEST("leases are woken in turn, and none too early",
		     test_wakes),
	};

	return cmocka_run_group_tests_name(__FILE__, tests, NULL, NULL);
}
