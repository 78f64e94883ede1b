// SPDX-License-Identifier: GPL-2.0
/* Operations that depend on what the earlier ones of their transaction did. */
#include <stdio.h>
#include "store.h"

#define TEST(rule, function)	{ rule, function, setup, teardown, NULL }

static char found[256];

static bool note(void *context, const struct kv_pair *pair)
{
	sprintf(found + strlen(found), "%.*s=%.*s ", pair->key_len, pair->key,
		(int)pair->value_len, pair->value);
	return true;
}

/* Revisions 1 and 2 put "a" and "b", and a transaction has begun. */
static int setup(void **state)
{
	struct fixture *f = fixture_new();

	put(f, "a", "first", 0);
	put(f, "b", "second", 0);
	f->result.found = note;
	*found = '\0';
	kv_entry_txn(&f->writer);
	*state = f;
	return 0;
}

static int teardown(void **state)
{
	fixture_free(*state);
	return 0;
}

static void then(struct fixture *f, u8 what, const char *key, u64 number)
{
	item(f, KV_THEN, what, key, NULL, number);
}

static void version_is(struct fixture *f, const char *key, u64 version)
{
	kv_entry_item(&f->writer, KV_THEN, &(struct kv_item){
		.target = KV_ON_VERSION, .what = KV_EQUAL, .number = version,
		.key = (const u8 *)key, .key_len = strlen(key),
	});
}

static const char *all(struct fixture *f)
{
	return range(f, "", 0, 0, NULL, NULL);
}

static void test_holds(void **state)
{
	struct fixture *f = *state;

	then(f, KV_DELETE, "a", 0);
	then(f, KV_TOUCH, "b", 0);
	then(f, KV_REQUIRE, "", 2);
	version_is(f, "a", 0);
	version_is(f, "b", 2);
	then(f, KV_PUT, "c", 0);
	assert_int_equal(chosen(f), KV_OK);
	assert_true(f->result.succeeded && !f->result.failed);
	assert_string_equal(all(f), "b=second@2/3/2 c=@3/3/1");
}

static void test_fails(void **state)
{
	struct fixture *f = *state;
	const u64 used = f->store.used;

	then(f, KV_DELETE, "a", 0);
	item(f, KV_THEN, KV_PUT, "c", "new", 0);
	then(f, KV_GET, "c", 0);
	then(f, KV_REQUIRE, "", 2);
	version_is(f, "c", 1);
	version_is(f, "a", 1);
	then(f, KV_GET, "b", 0);
	item(f, KV_ELSE, KV_DELETE, "b", NULL, 0);
	assert_int_equal(chosen(f), KV_OK);
	assert_false(f->result.succeeded);
	assert_int_equal(f->result.failed, 1 + 5);
	assert_int_equal(f->result.deleted, 0);
	assert_string_equal(found, "c=new ");
	assert_string_equal(all(f), "a=first@1/1/1 b=second@2/2/1");
	assert_int_equal(f->store.used, used);
}

static void test_checkpoint(void **state)
{
	struct fixture *f = *state;
	struct kv_position position = { .revision = 3 };

	then(f, KV_DELETE, "a", 0);
	then(f, KV_CHECKPOINT, "", 0);
	then(f, KV_PUT, "c", 0);
	then(f, KV_CHECKPOINT, "", 0);
	then(f, KV_DELETE_PREFIX, "", 0);
	then(f, KV_REQUIRE, "", 1);
	version_is(f, "b", 1);
	assert_int_equal(chosen(f), KV_OK);
	assert_int_equal(f->result.deleted, 1);
	assert_string_equal(watch(f, &position, "", false), "a@3 c=@3");

	/* a refusal still undoes everything */
	kv_entry_txn(&f->writer);
	then(f, KV_DELETE, "b", 0);
	then(f, KV_CHECKPOINT, "", 0);
	then(f, KV_TOUCH, "a", 0);
	assert_int_equal(chosen(f), KV_NO_KEY);
	assert_string_equal(all(f), "b=second@2/2/1 c=@3/3/1");
}

static void test_nested(void **state)
{
	struct fixture *f = *state;

	then(f, KV_NEST, "", 0);
	then(f, KV_OTHERWISE, "", 0);
	then(f, KV_REQUIRE, "", 1);
	version_is(f, "a", 7);
	then(f, KV_END, "", 0);
	then(f, KV_REQUIRE, "", 1);
	version_is(f, "a", 7);
	then(f, KV_NEST, "", 0);
	then(f, KV_END, "", 0);
	assert_int_equal(chosen(f), KV_OK);
	assert_int_equal(f->result.failed, 1 + 6);
	assert_int_equal(f->result.nests, 1);
	assert_int_equal(f->result.held[0], 1);
}

static void test_numbered(void **state)
{
	struct fixture *f = *state;

	then(f, KV_NUMBERED, "missing", 0);
	then(f, KV_PUT, "n/##########", 0);
	then(f, KV_TOUCH, "a", 30000000041);
	then(f, KV_TOUCH, "a", 5);
	then(f, KV_NUMBERED, "a", 2);
	then(f, KV_PUT, "n/##########/x", 0);
	then(f, KV_NUMBERED, "a", 2);
	then(f, KV_REQUIRE, "", 2);
	version_is(f, "n/##########/x", 1);
	version_is(f, "n/##########/x", 0);
	then(f, KV_NUMBERED, "b", 0);
	then(f, KV_NUMBERED, "a", 10);
	then(f, KV_PUT, "####################", 0);
	assert_int_equal(chosen(f), KV_OK);
	assert_string_equal(all(f), "00000000420000000001=@3/3/1 a=first@1/3/30000000042 "
			    "b=second@2/2/1 n/0000000000=@3/3/1 n/0000000042/x=@3/3/1");
}

static void test_parts_of_values(void **state)
{
	struct fixture *f = *state;

	item(f, KV_THEN, KV_PUT_VALUE, "a", "m", 3);
	item(f, KV_THEN, KV_PUT_VALUE, "b", "s", ~0ULL);
	then(f, KV_GET, "a", 1ULL << 32);
	then(f, KV_GET, "b", 3);
	then(f, KV_GET, "b", 0);
	assert_int_equal(chosen(f), KV_OK);
	assert_string_equal(found, "a=firm b=sec b=seconds ");
}

/* No fragment has told the store that values may be large. */
static void test_growing_value(void **state)
{
	static char more[KV_VALUE_MAX / 64 + 1];
	struct fixture *f = *state;
	struct saved saved = { 0 };
	struct kv_store copy;
	struct kv_view *view;

	memset(more, 'x', sizeof(more) - 1);
	put(f, "a", "", 0);
	for (int i = 0; i <= 64; i++) {
		kv_entry_txn(&f->writer);
		item(f, KV_THEN, KV_PUT_VALUE, "a", i < 64 ? more : "x", ~0ULL);
		assert_int_equal(chosen(f), i < 64 ? KV_OK : KV_TOO_LARGE);
		numbers(f, KV_COMPACT, f->store.applied, 0);
	}
	view = kv_view_pin(&f->store);
	saved_rest(&f->store, view, &saved);
	kv_view_unpin(&f->store, view);
	kv_store_init(&copy, memory_get, free);
	assert_int_equal(kv_store_load(&copy, saved_read, NULL, &saved), 0);
	assert_true(digest(&copy) == digest(&f->store));
	kv_store_clear(&copy);
	free(saved.bytes);
}

static int put_with_room(struct fixture *f, u64 bytes)
{
	kv_entry_txn(&f->writer);
	then(f, KV_PUT, "a", 0);
	then(f, KV_ROOM, "", bytes);
	return chosen(f);
}

static void test_room(void **state)
{
	struct fixture *f = *state;

	numbers(f, KV_HISTORY, KV_HISTORY_ALL, 0);
	numbers(f, KV_LIMIT, f->store.used + KV_COST + 1000, 0);
	assert_int_equal(put_with_room(f, 1001), KV_NO_SPACE);
	assert_int_equal(f->result.need, KV_COST + 1001);
	assert_int_equal(put_with_room(f, KV_NUMBER_MAX), KV_NO_SPACE);
	assert_false(kv_can_fit(&f->store, f->result.need));
	assert_int_equal(put_with_room(f, 1000), KV_OK);
}

static void test_room_without_history(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(put_with_room(f, 0), KV_OK);
	numbers(f, KV_LIMIT, f->store.live + 10000, 0);
	for (int i = 0; i < 10; i++)
		assert_int_equal(put_with_room(f, 10000), KV_OK);
	assert_int_equal(put_with_room(f, 10001), KV_NO_SPACE);
	assert_false(kv_can_fit(&f->store, f->result.need));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("compares after REQUIRE see the earlier operations", test_holds),
		TEST("one that fails undoes them, and ends the transaction", test_fails),
		TEST("what was done before the last checkpoint stays", test_checkpoint),
		TEST("a REQUIRE counts only in a branch that is taken", test_nested),
		TEST("a counter's version becomes part of a key", test_numbered),
		TEST("the front of a value can be kept, or read alone", test_parts_of_values),
		TEST("a value grows up to the limit, and survives a snapshot", test_growing_value),
		TEST("ROOM refuses what would leave too little", test_room),
		TEST("it does not count history that would be compacted",
		     test_room_without_history),
	};

	return cmocka_run_group_tests_name(__FILE__, tests, NULL, NULL);
}
