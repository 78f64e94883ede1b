// SPDX-License-Identifier: GPL-2.0
/* Unit tests: what log says of the entries of the store. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "kv/core/entry.h"
#include "paxosctl/log/store_entry.h"
#include "test.h"

static uint8_t bytes[KV_ENTRY_MAX];
static struct kv_writer writer = { .bytes = bytes };

static void add(enum kv_section section, uint8_t target, uint8_t what,
		const char *key, const char *value, uint64_t number)
{
	const struct kv_item item = {
		.target = target,
		.what = what,
		.key = (const uint8_t *)key,
		.key_len = strlen(key),
		.value = (const uint8_t *)value,
		.value_len = strlen(value),
		.number = number,
	};

	kv_entry_item(&writer, section, &item);
	assert_int_equal(writer.err, 0);
}

static void expect(const char *text)
{
	char *found = store_entry_text(writer.bytes, writer.len);

	assert_non_null(found);
	assert_string_equal(found, text);
	free(found);
}

static void a_batch_shows_each_transaction(void **state)
{
	uint8_t one[64];
	struct kv_writer txn = { .bytes = one };

	(void)state;
	kv_entry_txn(&txn);
	kv_entry_item(&txn, KV_THEN, &(struct kv_item){ .what = KV_DELETE, .key = one, .key_len = 1 });
	kv_entry_batch(&writer);
	for (int i = 0; i < 3; i++)
		kv_entry_append(&writer, &txn);
	writer.len--;
	expect("batch: del P; del P; malformed");
}

static void operations_read_as_they_were_typed(void **state)
{
	(void)state;
	kv_entry_txn(&writer);
	add(KV_THEN, 0, KV_PUT, "greeting", "Hello World", 0);
	expect("put greeting \"Hello World\"");

	kv_entry_txn(&writer);
	add(KV_IF, KV_ON_VERSION, KV_EQUAL, "lock", "", 0);
	add(KV_IF, KV_ON_VALUE, KV_NOT_EQUAL, "a", "b", 0);
	add(KV_THEN, 0, KV_PUT, "lock", "", 7);
	add(KV_ELSE, 0, KV_GET, "lock", "", 0);
	expect("if version lock = 0 if value a != b then put lock \"\" lease 7 else get lock");

	kv_entry_txn(&writer);
	add(KV_IF, KV_ON_RANGE_LEASE, KV_EQUAL, "a", "b", 0);
	add(KV_THEN, 0, KV_DELETE_RANGE, "a", "", 0);
	add(KV_THEN, 0, KV_GET_RANGE, "a", "b", 3);
	expect("if lease a to b = 0 then del-range a \"\" get-range a b");

	kv_entry_txn(&writer);
	add(KV_THEN, 0, KV_NEST, "", "", 1);
	add(KV_THEN, KV_ON_RANGE_VALUE, KV_LESS, "a", "bcd", 1);
	add(KV_THEN, 0, KV_PUT_VALUE, "a", "1", 0);
	add(KV_THEN, 0, KV_OTHERWISE, "", "", 0);
	add(KV_THEN, 0, KV_PUT_LEASE, "a", "", 7);
	add(KV_THEN, 0, KV_END, "", "", 0);
	add(KV_THEN, 0, KV_READABLE, "", "", 9);
	expect("nest if value a to b < cd put-value a 1 otherwise put-lease a lease 7 end readable 9");

	kv_entry_txn(&writer);
	add(KV_THEN, 0, KV_ROOM, "", "", 900);
	add(KV_THEN, 0, KV_REQUIRE, "", "", 1);
	add(KV_THEN, KV_ON_VERSION, KV_EQUAL, "a", "", 0);
	add(KV_THEN, 0, KV_CHECKPOINT, "", "", 0);
	add(KV_THEN, 0, KV_NUMBERED, "c", "", 1);
	add(KV_THEN, 0, KV_NOTIFY, "n", "", 0);
	add(KV_THEN, 0, KV_PUT, "0000000000/", "v", 7);
	expect("room 900 require 1 if version a = 0 checkpoint numbered c offset 1 notify n put 0000000000/ v lease 7");

	kv_entry_txn(&writer);
	add(KV_THEN, 0, KV_PUT_VALUE, "a", "1", 4);
	add(KV_THEN, 0, KV_TOUCH, "a", "", 5);
	add(KV_THEN, 0, KV_GET, "a", "", 6);
	expect("put-value a 1 keep 4 touch a version 5 get a first 6");

	kv_entry_numbers(&writer, KV_GRANT, 10000, 0);
	expect("lease grant 10.0 s");
	kv_entry_numbers(&writer, KV_GRANT, 10000, KV_LEASE_CHOSEN | 5);
	expect("lease grant 10.0 s id 9223372036854775813");
	kv_entry_numbers(&writer, KV_COMPACT_BELOW, 12, 0);
	expect("compact 12");
	kv_entry_numbers(&writer, KV_REVOKE, 12, 0);
	expect("lease revoke 12");
}

static void shared_keeps_and_fragments_say_what_they_are(void **state)
{
	static const uint8_t txn[2 * KV_FRAGMENT_LEN + 1];
	static const u64 leases[] = { 7, 12, KV_LEASE_CHOSEN | 5 };

	(void)state;
	kv_entry_keeps(&writer, leases, 3);
	expect("lease keep 7 12 9223372036854775813");
	kv_entry_fragment(&writer, txn, sizeof(txn), 0);
	expect("fragment 1 of 3 of a transaction of 64001 bytes");
	kv_entry_fragment(&writer, txn, sizeof(txn), 2);
	expect("fragment 3 of 3 of a transaction of 64001 bytes");
}

static void what_cannot_be_read_is_said_to_be_so(void **state)
{
	char *found;

	(void)state;
	kv_entry_numbers(&writer, KV_KEEP, 12, 0);
	writer.len--;
	expect("malformed");
	assert_null(store_entry_text("Hello World", 11));
	assert_null(store_entry_text("", 0));
	found = store_entry_text("PXKV", 4);
	assert_string_equal(found, "malformed");
	free(found);
}

int test_entry(void)
{
	const struct CMUnitTest tests[] = {
		TEST(operations_read_as_they_were_typed),
		TEST(a_batch_shows_each_transaction),
		TEST(shared_keeps_and_fragments_say_what_they_are),
		TEST(what_cannot_be_read_is_said_to_be_so),
	};

	return cmocka_run_group_tests_name("paxosctl: entries", tests, NULL,
					   NULL);
}
