// SPDX-License-Identifier: GPL-2.0
/* Keeps that share an entry, and keeps that overtake. */
#include <errno.h>
#include <linux/minmax.h>
#include "../../../uapi/linux/paxos_keys.h"
#include "store.h"

#define TEST(rule, function)	{ rule, function, NULL, NULL, NULL }

#define CHOSEN	(KV_LEASE_CHOSEN | 1)

static void test_shared(void **state)
{
	static const u64 leases[] = { 1, 99, 3 };
	struct fixture *f = fixture_new();

	for (int i = 0; i < 3; i++)
		numbers(f, KV_GRANT, 1000, 0);
	kv_entry_keeps(&f->writer, leases, 3);
	assert_memory_equal(f->bytes, "PXKV\4\12\0\0", 8);
	assert_int_equal(chosen(f), KV_OK);
	assert_int_equal(kv_lease_find(&f->store, 1)->renewed, 4);
	assert_int_equal(kv_lease_find(&f->store, 2)->renewed, 2);
	assert_int_equal(kv_lease_find(&f->store, 3)->renewed, 4);
	/* one lease has only one encoding, which every build knows */
	f->writer.len -= 2 * sizeof(u64);
	assert_int_equal(chosen(f), KV_MALFORMED);
	kv_entry_keeps(&f->writer, leases, 1);
	assert_int_equal(kv_entry_level(f->bytes, f->writer.len), 0);
	fixture_free(f);
}

/* What kv_ahead() says of this entry in @slot. */
static int ahead(struct fixture *f, u64 slot, enum kv_type type, u64 number, u64 only)
{
	kv_entry_numbers(&f->writer, type, number, only);
	return kv_ahead(&f->store, slot, f->bytes, f->writer.len, &f->result);
}

static void test_overtake(void **state)
{
	struct fixture *f = fixture_new();
	u64 before;

	numbers(f, KV_GRANT, 1000, 0);
	numbers(f, KV_GRANT, 1000, 0);
	before = digest(&f->store);
	assert_int_equal(ahead(f, 3, KV_KEEP, 1, 0), 1);
	assert_int_equal(ahead(f, 4, KV_KEEP, 99, 0), 0);
	/* the keep in slot 3 has beaten this expiry, but nothing has the next */
	ahead(f, 5, KV_REVOKE, 1, 1);
	ahead(f, 6, KV_REVOKE, 2, 2);
	assert_int_equal(ahead(f, 7, KV_KEEP, 1, 0), 1);
	assert_int_equal(ahead(f, 8, KV_KEEP, 2, 0), 0);
	ahead(f, 9, KV_REVOKE, 1, 7);
	assert_int_equal(ahead(f, 10, KV_KEEP, 1, 0), 0);
	assert_true(digest(&f->store) == before);
	f->bytes[offsetof(struct kv_header, version)] = KV_VERSION + 1;
	assert_int_equal(kv_ahead(&f->store, 11, f->bytes, f->writer.len, &f->result), -EPROTO);
	assert_int_equal(f->store.ahead, 10);
	fixture_free(f);
}

/* The revocation was seen when there was no lease to mark. */
static void test_granted_between(void **state)
{
	struct fixture *f = fixture_new();

	ahead(f, 1, KV_GRANT, 1000, CHOSEN);
	ahead(f, 2, KV_REVOKE, CHOSEN, 0);
	numbers(f, KV_GRANT, 1000, CHOSEN);
	assert_int_equal(ahead(f, 3, KV_KEEP, CHOSEN, 0), 0);
	numbers(f, KV_REVOKE, CHOSEN, 0);
	numbers(f, KV_KEEP, CHOSEN, 0);
	numbers(f, KV_GRANT, 1000, CHOSEN);
	assert_int_equal(ahead(f, 5, KV_KEEP, CHOSEN, 0), 1);
	fixture_free(f);
}

static void test_keep_all(void **state)
{
	struct fixture *f = fixture_new();

	numbers(f, KV_GRANT, 1000, 0);
	numbers(f, KV_GRANT, 1000, CHOSEN);
	put(f, PAXOS_KEYS_START, "restore", 0);
	numbers(f, KV_GRANT, 1000, 0);
	assert_int_equal(numbers(f, KV_KEEP_ALL, 1, 0), KV_OK);
	assert_memory_equal(f->bytes, "PXKV\7\14\0\0", 8);
	assert_int_equal(numbers(f, KV_REVOKE, 4, 4), KV_RENEWED);
	assert_int_equal(numbers(f, KV_REVOKE, 4, 5), KV_OK);
	assert_int_equal(kv_lease_find(&f->store, 1)->renewed, 1);
	assert_int_equal(kv_lease_find(&f->store, CHOSEN)->renewed, 2);
	fixture_free(f);
}

/* Does lease @id last after kv_foresee() has seen what was written, as if it had @len bytes? */
static bool lasts(struct fixture *f, u64 id, u32 len)
{
	kv_foresee(&f->store, max(f->store.applied, f->store.foreseen) + 1, f->bytes,
		   len ?: f->writer.len);
	return kv_lease_lasts(&f->store, kv_lease_find(&f->store, id));
}

static void test_foresee(void **state)
{
	struct fixture *f = fixture_new();

	for (int i = 0; i < 4; i++)
		numbers(f, KV_GRANT, 1000, 0);
	numbers(f, KV_KEEP, 1, 0);
	kv_entry_numbers(&f->writer, KV_REVOKE, 1, 1);
	assert_true(lasts(f, 1, 0));
	kv_entry_numbers(&f->writer, KV_REVOKE, 2, 2);
	assert_false(lasts(f, 2, 0));
	kv_entry_numbers(&f->writer, KV_REVOKE, 3, 0);
	assert_false(lasts(f, 3, 0));
	kv_entry_retime(&f->writer, 4, 4, 10);
	assert_false(lasts(f, 4, 0));
	kv_entry_numbers(&f->writer, KV_FRAGMENT, KV_TXN_MAX, 0);
	assert_true(lasts(f, 1, KV_FRAGMENT_SIZE));
	/* other values were chosen in those slots */
	while (f->store.applied < f->store.foreseen)
		numbers(f, KV_KEEP, 1, 0);
	assert_true(lasts(f, 3, 0));
	fixture_free(f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("one entry keeps the leases that exist", test_shared),
		TEST("a keep overtakes all but what may end its lease", test_overtake),
		TEST("also if that lease is granted meanwhile", test_granted_between),
		TEST("keeping all voids earlier expiries, except of inherited leases", test_keep_all),
		TEST("a lease lasts unless an open slot may end or shorten it", test_foresee),
	};

	return cmocka_run_group_tests_name(__FILE__, tests, NULL, NULL);
}
