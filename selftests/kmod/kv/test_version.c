// SPDX-License-Identifier: GPL-2.0
/* What entries of version 2 do, rule by rule. */
#include <errno.h>
#include "store.h"

#define TEST(rule, function)	{ rule, function, NULL, NULL, NULL }
#define CHOSEN(id)		(KV_LEASE_CHOSEN | (id))

/* A new fixture with the store of @f, by way of a snapshot. */
static struct fixture *reloaded(struct fixture *f)
{
	struct fixture *copy = fixture_new();
	struct kv_view *view = kv_view_pin(&f->store);
	struct saved saved = { 0 };

	saved_rest(&f->store, view, &saved);
	kv_view_unpin(&f->store, view);
	assert_int_equal(kv_store_load(&copy->store, saved_read, NULL, &saved),
			 0);
	assert_true(digest(&copy->store) == digest(&f->store));
	free(saved.bytes);
	copy->slot = f->slot;
	return copy;
}

/* The version in the head of a snapshot of @f. */
static u32 saved_version(struct fixture *f)
{
	struct kv_view *view = kv_view_pin(&f->store);
	static u8 piece[KV_PIECE_MAX];

	assert_true(kv_view_read(&f->store, view, piece, sizeof(piece)) > 48);
	kv_view_unpin(&f->store, view);
	return piece[8];
}

static void test_lease(void **state)
{
	struct fixture *f = fixture_new(), *copy;

	assert_int_equal(numbers(f, KV_GRANT, 1000, CHOSEN(2)), KV_OK);
	assert_true(f->result.lease == CHOSEN(2));
	/* the lease of slot 2 is another one */
	assert_int_equal(numbers(f, KV_GRANT, 1000, 0), KV_OK);
	assert_int_equal(f->result.lease, 2);
	assert_int_equal(numbers(f, KV_GRANT, 1000, CHOSEN(2)), KV_EXISTS);
	put(f, "slot", "", 2);						/* 4 */
	put(f, "chosen", "", CHOSEN(2));
	assert_int_equal(numbers(f, KV_KEEP, CHOSEN(2), 0), KV_OK);
	assert_int_equal(numbers(f, KV_REVOKE, CHOSEN(2), 1), KV_RENEWED);
	assert_int_equal(saved_version(f), 2);
	copy = reloaded(f);
	assert_int_equal(numbers(copy, KV_REVOKE, CHOSEN(2), 6), KV_OK);
	assert_string_equal(range(copy, "", 0, 0, NULL, NULL), "slot=@4/4/1");
	assert_int_equal(numbers(copy, KV_KEEP, 2, 0), KV_OK);
	assert_int_equal(saved_version(copy), 1);
	fixture_free(copy);
	fixture_free(f);
}

/* An id that comes back: neither keys nor ends of its first lease count. */
static void test_lease_again(void **state)
{
	struct fixture *f = fixture_new(), *copy;
	u64 highest = ~0ULL;

	numbers(f, KV_GRANT, 1000, highest);
	put(f, "mine", "", highest);
	put(f, "kept", "", highest);
	assert_int_equal(numbers(f, KV_REVOKE, highest, 0), KV_OK);
	assert_int_equal(put(f, "late", "", highest), KV_NO_LEASE);
	put(f, "kept", "", 0);						/* 6 */
	assert_int_equal(numbers(f, KV_GRANT, 1000, highest), KV_OK);
	put(f, "new", "", highest);
	/* of whoever knew the first one */
	assert_int_equal(numbers(f, KV_REVOKE, highest, 1), KV_RENEWED);
	copy = reloaded(f);
	for (int i = 0; i < 2; i++) {
		struct fixture *each = i ? copy : f;

		assert_int_equal(numbers(each, KV_REVOKE, highest, 7), KV_OK);
		assert_int_equal(each->result.deleted, 1);
		assert_string_equal(range(each, "", 0, 0, NULL, NULL),
				    "kept=@6/6/1");
	}
	fixture_free(copy);
	fixture_free(f);
}

static int delete_range(struct fixture *f, const char *from, const char *end)
{
	kv_entry_txn(&f->writer);
	item(f, KV_THEN, KV_DELETE_RANGE, from, end, 0);
	return chosen(f);
}

static char found[64];

static bool note(void *context, const struct kv_pair *pair)
{
	strncat(found, (const char *)pair->key, pair->key_len);
	strcat(found, " ");
	return true;
}

/* What GET_RANGE finds. */
static const char *get_range(struct fixture *f, const char *from,
			     const char *end, u64 limit)
{
	*found = 0;
	f->result.found = note;
	kv_entry_txn(&f->writer);
	item(f, KV_THEN, KV_GET_RANGE, from, end, limit);
	chosen(f);
	f->result.found = NULL;
	return found;
}

static void test_range(void **state)
{
	static const char *const keys[] = { "a", "a/1", "a/2", "b", "b1", "c" };
	struct fixture *f = fixture_new();

	for (int i = 0; i < 6; i++)
		put(f, keys[i], "", 0);
	assert_string_equal(get_range(f, "a/1", "b1", 0), "a/1 a/2 b ");
	assert_string_equal(get_range(f, "a/1", "b1", 2), "a/1 a/2 ");
	assert_string_equal(get_range(f, "a0", "b1", 0), "b ");
	assert_string_equal(get_range(f, "b", NULL, 0), "b b1 c ");
	assert_string_equal(get_range(f, "", "a/", 0), "a ");
	/* an end before the beginning is no end that is missing */
	assert_string_equal(get_range(f, "b", "a", 0), "");
	assert_string_equal(get_range(f, "b", "b", 0), "");

	delete_range(f, "b", "a");
	assert_int_equal(f->result.deleted, 0);
	delete_range(f, "a/1", "b1");
	assert_int_equal(f->result.deleted, 3);
	assert_string_equal(get_range(f, "", NULL, 0), "a b1 c ");
	delete_range(f, "b", NULL);
	assert_int_equal(f->result.deleted, 2);
	put(f, "z", "", 0);
	delete_range(f, "", NULL);
	assert_int_equal(f->result.deleted, 2);
	assert_string_equal(get_range(f, "", NULL, 0), "");
	fixture_free(f);
}

static bool holds(struct fixture *f, u8 target, u8 relation, const char *from,
		  const char *end, u64 number)
{
	kv_entry_txn(&f->writer);
	compare(f, target, relation, from, end, number);
	chosen(f);
	return f->result.succeeded;
}

static void test_compare(void **state)
{
	struct fixture *f = fixture_new();

	put(f, "a", "", 0);
	put(f, "b", "", 0);
	put(f, "b", "", 0);
	put(f, "c", "", 0);
	delete(f, "c");
	assert_true(holds(f, KV_ON_RANGE_MOD, KV_LESS, "a", "c", 4));
	assert_false(holds(f, KV_ON_RANGE_MOD, KV_LESS, "a", "c", 3));
	assert_true(holds(f, KV_ON_RANGE_MOD, KV_LESS, "a", "b", 3));
	assert_true(holds(f, KV_ON_RANGE_CREATE, KV_GREATER, "a", NULL, 0));
	assert_false(holds(f, KV_ON_RANGE_VERSION, KV_EQUAL, "a", "c", 1));
	assert_true(holds(f, KV_ON_RANGE_LEASE, KV_EQUAL, "", NULL, 0));
	/* nothing is there: as for a missing key */
	assert_true(holds(f, KV_ON_RANGE_CREATE, KV_EQUAL, "c", NULL, 0));
	assert_false(holds(f, KV_ON_RANGE_CREATE, KV_GREATER, "c", NULL, 0));
	fixture_free(f);
}

/* Who has read revision 3, and watches from 4 on, hears of each deletion. */
static void test_compaction(void **state)
{
	struct kv_position from = { 4, 0 }, before = { 3, 0 };
	struct fixture *f = fixture_new(), *old = fixture_new(), *copy;

	for (int i = 0; i < 2; i++) {
		struct fixture *each = i ? old : f;

		put(each, "a", "1", 0);
		put(each, "b", "1", 0);
		delete(each, "b");
		kv_entry_txn(&each->writer);
		item(each, KV_THEN, KV_PUT, "a", "2", 0);
		item(each, KV_THEN, KV_PUT, "a", "3", 0);
		item(each, KV_THEN, KV_DELETE, "a", NULL, 0);
		chosen(each);
		put(each, "c", "1", 0);
	}
	assert_int_equal(numbers(old, KV_COMPACT, 4, 0), KV_OK);
	assert_string_equal(watch(old, &from, "", false), "compacted");
	assert_int_equal(saved_version(old), 1);

	assert_int_equal(numbers(f, KV_COMPACT_BELOW, 4, 0), KV_OK);
	assert_int_equal(numbers(f, KV_COMPACT_BELOW, 4, 0), KV_COMPACTED);
	assert_int_equal(saved_version(f), 2);
	copy = reloaded(f);
	assert_string_equal(watch(copy, &before, "", false), "compacted");
	assert_string_equal(watch(copy, &from, "", false),
			    "a=2@4 a=3@4 a@4 c=1@5");
	assert_string_equal(get(copy, "a", 3), "compacted");
	assert_string_equal(get(copy, "a", 4), "none");
	/* keys and versions: only "a" and "c" are left */
	assert_int_equal(copy->store.used, 6 * KV_COST + 2 + 3);
	numbers(copy, KV_COMPACT_BELOW, 5, 0);
	assert_int_equal(copy->store.used, 2 * KV_COST + 2);
	fixture_free(copy);
	fixture_free(old);
	fixture_free(f);
}

static int retime(struct fixture *f, u64 lease, u64 renewed, u64 ttl)
{
	kv_entry_retime(&f->writer, lease, renewed, ttl);
	return chosen(f);
}

static void test_retime(void **state)
{
	struct fixture *f = fixture_new(), *copy;

	assert_int_equal(numbers(f, KV_GRANT, 9000, 0), KV_OK);
	assert_int_equal(retime(f, 1, 1, 60000), KV_OK);
	assert_int_equal(retime(f, 1, 1, 4000), KV_RENEWED);
	assert_int_equal(numbers(f, KV_KEEP, 1, 0), KV_OK);
	assert_int_equal(retime(f, 1, 2, 4000), KV_RENEWED);
	assert_int_equal(retime(f, 1, 4, 0), KV_MALFORMED);
	assert_int_equal(retime(f, 1, 0, 4000), KV_MALFORMED);
	assert_int_equal(numbers(f, KV_RETIME, 1, 4), KV_MALFORMED);
	assert_int_equal(retime(f, 2, 4, 4000), KV_NO_LEASE);
	copy = reloaded(f);
	assert_int_equal(kv_lease_find(&copy->store, 1)->ttl, 60000);
	assert_int_equal(retime(copy, 1, 4, 4000), KV_OK);
	assert_int_equal(kv_lease_find(&copy->store, 1)->ttl, 4000);
	/* it counts as a keep: an expiry that did not know it fails */
	assert_int_equal(numbers(copy, KV_REVOKE, 1, 4), KV_RENEWED);
	/* when commits are slow, a keep is always ahead of it */
	assert_int_equal(retime(copy, 1, 4, 4001), KV_OK);
	fixture_free(copy);
	fixture_free(f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("the id of a lease can be chosen, and is no slot",
		     test_lease),
		TEST("such an id can come back", test_lease_again),
		TEST("a range has a beginning and an end, or none",
		     test_range),
		TEST("a compare of a range holds for every key", test_compare),
		TEST("a watch can begin at the compaction", test_compaction),
		TEST("a lease gets another time, unless that comes late",
		     test_retime),
	};

	return cmocka_run_group_tests_name(__FILE__, tests, NULL, NULL);
}
