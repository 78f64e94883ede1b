// SPDX-License-Identifier: GPL-2.0
/* Messages against bytes that etcd's own client sends, and at random both ways. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "../../seed.h"
#include "draw.h"
#include "gateway/etcd/api.h"
#include "gateway/etcd/grpc/json.h"
#include "gateway/etcd/grpc/protobuf.h"

#define BYTES(text) ((struct bytes){ (const uint8_t *)(text), sizeof(text) - 1 })
#define MEMORY (256 << 20)

static struct arena *arena;

static int begin(void **state)
{
	(void)state;
	arena = arena_new(MEMORY);
	return !arena;
}

static int end(void **state)
{
	(void)state;
	arena_free(arena);
	return 0;
}

static void assert_bytes(struct bytes is, const char *should)
{
	assert_int_equal(is.length, strlen(should));
	assert_memory_equal(is.at, should, is.length);
}

static void assert_writes(const struct message *message, const void *from,
			  struct bytes should)
{
	struct tail tail = { 0 };

	protobuf_write(message, from, &tail);
	assert_int_equal(tail.length, should.length);
	assert_memory_equal(tail_at(&tail), should.at, should.length);
	free(tail.bytes);
}

static void test_put(void **state)
{
	static const struct bytes bytes = BYTES("\x0a\x03"
						"foo\x12\x03"
						"bar\x18\x87\x01"
						"\x20\x01");
	struct api_put_request request = { 0 };

	(void)state;
	assert_null(protobuf_read(&api_put_request, &request, bytes, arena));
	assert_bytes(request.key, "foo");
	assert_bytes(request.value, "bar");
	assert_int_equal(request.lease, 135);
	assert_true(request.prev_kv);
	assert_false(request.ignore_value);
	assert_writes(&api_put_request, &request, bytes);
}

/* One compare on a range (field 64), a put, and a get nested in a transaction. */
static void test_txn(void **state)
{
	static const struct bytes bytes = BYTES(
		"\x0a\x0b\x10\x02\x1a\x01" "a0\x05\x82\x04\x01" "b"
		"\x12\x08\x12\x06\x0a\x01" "k\x12\x01" "v"
		"\x1a\x09\x22\x07\x12\x05\x0a\x03\x0a\x01" "x");
	struct api_txn_request request = { 0 };
	const struct api_compare *compare;
	const struct api_request_op *op;

	(void)state;
	assert_null(protobuf_read(&api_txn_request, &request, bytes, arena));
	assert_int_equal(request.compare.n, 1);
	compare = request.compare.items;
	assert_int_equal(compare->target, API_ON_MOD);
	assert_int_equal(compare->mod_revision, 5);
	assert_bytes(compare->range_end, "b");
	op = request.success.items;
	assert_bytes(op->request_put->value, "v");
	op = request.failure.items;
	assert_int_equal(op->request_txn->success.n, 1);
	op = op->request_txn->success.items;
	assert_bytes(op->request_range->key, "x");
	assert_writes(&api_txn_request, &request, bytes);
}

/* Lists of numbers come packed or one by one, and with others in between. */
static void test_lists(void **state)
{
	static const struct bytes packed = BYTES("\x2a\x03\x01\x00\x01");
	static const struct bytes mixed = BYTES("\x28\x01\x0a\x01"
						"k\x2a\x02\x00\x01");
	struct api_watch_create_request request = { 0 };
	const int32_t *filters;

	(void)state;
	assert_null(protobuf_read(&api_watch_create_request, &request, mixed,
				  arena));
	filters = request.filters.items;
	assert_int_equal(request.filters.n, 3);
	assert_int_equal(filters[0] << 2 | filters[1] << 1 | filters[2], 5);
	request.key.length = 0;
	assert_writes(&api_watch_create_request, &request, packed);
	/* Once more into the same: those are added. */
	assert_null(protobuf_read(&api_watch_create_request, &request, packed,
				  arena));
	assert_int_equal(request.filters.n, 6);
}

static void test_numbers(void **state)
{
	static const struct bytes bytes = BYTES(
		"\x08\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01\x10\x01");
	struct api_lease_grant_request request = { 0 };

	(void)state;
	assert_null(protobuf_read(&api_lease_grant_request, &request, bytes,
				  arena));
	assert_int_equal(request.ttl, -1);
	assert_int_equal(request.id, 1);
	assert_writes(&api_lease_grant_request, &request, bytes);
}

/* Newer clients may send more. */
static void test_unknown(void **state)
{
	static const struct bytes bytes = BYTES(
		"\xf8\x07\x05" "\xfa\x07\x02zz" "\xfd\x07" "1234" "\xf9\x07" "12345678"
		"\x0a\x01k");
	struct api_put_request request = { 0 };

	(void)state;
	assert_null(protobuf_read(&api_put_request, &request, bytes, arena));
	assert_bytes(request.key, "k");
}

static void test_malformed(void **state)
{
	static const struct bytes malformed[] = {
		BYTES("\x0a"),
		BYTES("\x0a\x02"
		      "a"),
		BYTES("\x0a\xff\xff\xff\xff\x0f"),
		BYTES("\x18\xff"),
		BYTES("\x08\x01"),
		BYTES("\x1a\x01"
		      "a"),
		BYTES("\x00\x00"),
		BYTES("\x0b"),
		BYTES("\x18\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"),
	};
	/* Too long, half of a pair, beyond the last character, and cut. */
	static const struct bytes texts[] = {
		BYTES("\x22\x02\xc0\x80"),
		BYTES("\x22\x03\xe0\x80\x80"),
		BYTES("\x22\x03\xed\xa0\x80"),
		BYTES("\x22\x04\xf4\x90\x80\x80"),
		BYTES("\x22\x02\xe2\x82"),
	};
	struct api_lease_grant_response response = { 0 };
	struct api_put_request request;
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(malformed) / sizeof(malformed[0]); i++) {
		memset(&request, 0, sizeof(request));
		assert_non_null(protobuf_read(&api_put_request, &request,
					      malformed[i], arena));
	}
	assert_null(protobuf_read(&api_lease_grant_response, &response,
				  BYTES("\x22\x04\xf4\x8f\xbf\xbf"), arena));
	for (i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
		assert_non_null(protobuf_read(&api_lease_grant_response,
					      &response, texts[i], arena));
}

/* Of a "oneof", the last one counts: no service looks at the others. */
static void test_choice(void **state)
{
	static const struct bytes bytes = BYTES(
		"\x1a\x03\x0a\x01" "c" "\x12\x03\x0a\x01" "a" "\x12\x03\x12\x01" "b");
	static const char json[] =
		"{\"request_delete_range\": {\"key\": \"Yw==\"}, \"request_range\": null, "
		"\"request_put\": {\"key\": \"YQ==\", \"value\": \"Yg==\"}, "
		"\"request_txn\": null}";
	struct api_request_op op = { 0 };
	size_t used;
	int i;

	(void)state;
	assert_null(protobuf_read(&api_request_op, &op, bytes, arena));
	for (i = 0; i < 2; i++) {
		assert_null(op.request_delete_range);
		assert_bytes(op.request_put->key, "a");
		assert_bytes(op.request_put->value, "b");
		memset(&op, 0, sizeof(op));
		assert_null(json_read(&api_request_op, &op, BYTES(json), &used, arena));
	}
}

/* A transaction in a transaction, and so on, and many that are empty. */
static void test_bombs(void **state)
{
	static uint8_t bytes[2 << 20];
	struct api_txn_request request = { 0 };
	struct bytes deep = { bytes + sizeof(bytes), 0 };
	uint8_t *at = bytes + sizeof(bytes);
	unsigned int i;

	(void)state;
	for (i = 0; i < 1000; i++) {
		const uint32_t length = bytes + sizeof(bytes) - at;

		*--at = length >> 7;
		*--at = length | 0x80;
		*--at = i % 2 ? 0x12 : 0x22;
	}
	deep = (struct bytes){ at, bytes + sizeof(bytes) - at };
	assert_string_equal(protobuf_read(&api_txn_request, &request, deep,
					  arena),
			    "it is nested too deep");
	for (i = 0; i < sizeof(bytes); i += 2) {
		bytes[i] = 0x0a;
		bytes[i + 1] = 0;
	}
	memset(&request, 0, sizeof(request));
	assert_string_equal(
		protobuf_read(&api_txn_request, &request,
			      (struct bytes){ bytes, sizeof(bytes) }, arena),
		"it takes too much memory");
}

/* However much some arenas take, there is always a little for others. */
static void test_arenas(void **state)
{
	struct arena *arenas[8], *other;
	size_t taken, before = 0;
	unsigned int i;

	(void)state;
	for (i = 0; i < 8; i++) {
		arenas[i] = arena_new(MEMORY);
		for (taken = 0; arena_take(arenas[i], 10000); taken += 10000)
			;
		if (!i)
			assert_true(taken > 30 << 20);
		else
			assert_in_range(taken, before / 2 - 20000, before / 2 + 20000);
		before = taken;
	}
	other = arena_new(MEMORY);
	assert_non_null(arena_take(other, 100000));
	arena_free(other);
	while (i)
		arena_free(arenas[--i]);
}

static const char *read_json(const struct message *message, void *to,
			     const char *text)
{
	const struct bytes bytes = { (const uint8_t *)text, strlen(text) };
	size_t used;

	memset(to, 0, message->size);
	return json_read(message, to, bytes, &used, arena);
}

static void assert_json(const struct message *message, const void *from,
			const char *should)
{
	struct buffer out = { 0 };

	json_write(message, from, &out);
	buffer_add(&out, "", 1);
	assert_string_equal((const char *)buffer_at(&out), should);
	buffer_free(&out);
}

static void test_json(void **state)
{
	struct api_range_request request;
	struct api_response_header header = { .cluster_id = UINT64_MAX,
					      .revision = 7 };
	struct api_key_value kv = { .key = BYTES("foo"),
				    .value = BYTES("\xff") };
	const struct api_range_response response = {
		.header = &header, .kvs = { &kv, 1 }, .more = true, .count = 1,
	};
	const struct api_compare compare = { .target = API_ON_MOD,
					     .result = 77 };
	const struct api_watch_response watch = { .cancel_reason =
							  BYTES("a\"\n\xff") };

	(void)state;
	assert_null(read_json(&api_range_request, &request,
			      " {\"key\": \"Zm9v\", \"rangeEnd\": \"Zm9w\", \"limit\": \"5\", "
			      "\"min_mod_revision\": 3, \"sort_order\": \"DESCEND\", "
			      "\"sort_target\": 2, \"keys_only\": true, \"revision\": null, "
			      "\"unheard_of\": [{}]}"));
	assert_bytes(request.key, "foo");
	assert_bytes(request.range_end, "fop");
	assert_int_equal(request.limit, 5);
	assert_int_equal(request.min_mod_revision, 3);
	assert_int_equal(request.sort_order, API_SORT_DESCEND);
	assert_int_equal(request.sort_target, API_BY_CREATE);
	assert_true(request.keys_only);
	assert_json(&api_range_response, &response,
		    "{\"header\":{\"cluster_id\":\"18446744073709551615\",\"revision\":\"7\"},"
		    "\"kvs\":[{\"key\":\"Zm9v\",\"value\":\"/w==\"}],\"more\":true,"
		    "\"count\":\"1\"}");
	assert_json(&api_compare, &compare,
		    "{\"result\":77,\"target\":\"MOD\"}");
	assert_json(&api_watch_response, &watch,
		    "{\"cancel_reason\":\"a\\\"\\n\\ufffd\"}");
	assert_json(&api_range_response, &(struct api_range_response){ 0 },
		    "{}");
}

/* Either alphabet, with or without its end, and with the lines that Python makes. */
static void test_base64(void **state)
{
	static const char *const texts[] = {
		"{\"key\": \"+/8=\"}", "{\"key\": \"-_8\"}", "{\"key\": \"+/8=\\n\"}",
		"{\"key\": \"+\\r\\n/8\\n=\"}", "{\"key\": \"+_9=\"}",
	};
	struct api_range_request request;
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		assert_null(read_json(&api_range_request, &request, texts[i]));
		assert_bytes(request.key, "\xfb\xff");
	}
}

static void test_wrong_json(void **state)
{
	static const char *const wrong[] = {
		"{", "[]", "7", "{\"key\": 7}", "{\"key\": \"*\"}", "{\"key\": \"Zm9vY\"}",
		"{\"key\": \"Zm8\\n=\\nYQ==\"}", "{\"key\": \"Zm==\\n=\"}", "{\"key\": \"====\"}",
		"{\"limit\": \"\"}", "{\"limit\": \"1x\"}", "{\"limit\": 1.5}",
		"{\"limit\": \"99999999999999999999\"}", "{\"keys_only\": 1}",
		"{\"sort_order\": \"UP\"}", "{\"key\": \"\xff\"}",
		"{\"key\": \"Zm\\u00e9\"}", "{\"key\": \"Zm9\\u0000\"}", "{\"key\": \"\\ud800\"}",
		"{\"other\": [{\"key\": 1}", "{\"key\": [\"Zm9v\"]}",
	};
	char deep[4096] = "{\"unheard_of\": ";
	struct api_range_request request;
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
		if (!read_json(&api_range_request, &request, wrong[i]))
			fail_msg("accepted: %s", wrong[i]);
	memset(deep + strlen(deep), '[', 3000);
	assert_string_equal(read_json(&api_range_request, &request, deep),
			    "it is nested too deep");
}

/* Bare or quoted, a number is exact or refused. */
static void test_json_numbers(void **state)
{
	static const struct {
		const char *digits;
		uint64_t bits;
		bool is_signed, is_unsigned;
	} cases[] = {
		{ "9007199254740993", (1ULL << 53) + 1, true, true },
		{ "9223372036854775807", INT64_MAX, true, true },
		{ "9223372036854775808", 1ULL << 63, false, true },
		{ "18446744073709551615", UINT64_MAX, false, true },
		{ "18446744073709551616", 0, false, false },
		{ "-9223372036854775808", 1ULL << 63, true, false },
		{ "-9223372036854775809", 0, false, false },
	};
	struct api_response_header header;
	char text[64];
	unsigned int i;

	(void)state;
	for (i = 0; i < 4 * sizeof(cases) / sizeof(cases[0]); i++) {
		const bool sign = i & 1, valid = sign ? cases[i / 4].is_signed :
							cases[i / 4].is_unsigned;
		const char *name = sign ? "revision" : "member_id", *digits = cases[i / 4].digits;

		sprintf(text, i & 2 ? "{\"%s\":\"%s\"}" : "{\"%s\":%s}", name, digits);
		assert_int_equal(!read_json(&api_response_header, &header, text), valid);
		if (!valid)
			continue;
		assert_int_equal(sign ? (uint64_t)header.revision : header.member_id,
				 cases[i / 4].bits);
		sprintf(text, "{\"%s\":\"%s\"}", name, digits);
		assert_json(&api_response_header, &header, text);
	}
}

static void test_json_escapes(void **state)
{
	struct api_watch_response watch;

	(void)state;
	assert_null(read_json(&api_watch_response, &watch,
			      "{\"cancel_\\u0072eason\":\"\\\"\\\\\\/\\b\\f\\n\\r\\t\\u0000\\u001f"
			      "\x7f\\u009B\\u00e9\\u20ac\\ud83d\\uDE00\\ud800x\"}"));
	assert_json(&api_watch_response, &watch,
		    "{\"cancel_reason\":\"\\\"\\\\/\\b\\f\\n\\r\\t\\u0000\\u001F"
		    "\\u007f\\u009b\u00e9\u20ac\U0001f600?x\"}");
}

/* The value of an unknown field is ignored, but must be JSON. */
static void test_json_syntax(void **state)
{
	static const char *const right[] = {
		"-0", "0.5", "1e999", "-1.0E-2", "1e+2", "123456789012345678901234567890",
		"[ ]", "{\t\r\n\v\f}", "[true , false,null]", "{\"\\u0000\" : {\"\":[]}}",
	}, *const wrong[] = {
		"", "01", "-", "+1", "1.", ".5", "1e", "1e+", "tru", "nulll", "True", "[1,]",
		"[,1]", "[1 2]", "[1}", "{,}", "{\"a\"}", "{\"a\" 1}", "{\"a\":1,}", "{1:1}",
		"{\"a\":1]", "\"\n\"", "\"\\x\"", "\"\\u12g4\"", "\"\\udc00\"", "\"\\ud800\\u1\"",
		"'a'", "\"a", "/**/1",
	};
	char text[64];
	struct api_range_request request;
	size_t i, n;

	(void)state;
	for (i = 0; i < sizeof(right) / sizeof(right[0]); i++) {
		sprintf(text, "{\"x\":%s,\"limit\":7}", right[i]);
		assert_null(read_json(&api_range_request, &request, text));
		assert_int_equal(request.limit, 7);
		for (n = strlen(text) - 1; n; n--) {
			text[n] = '\0';
			assert_non_null(read_json(&api_range_request, &request, text));
		}
	}
	for (i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
		sprintf(text, "{\"x\":%s}", wrong[i]);
		if (!read_json(&api_range_request, &request, text))
			fail_msg("accepted: %s", text);
	}
	assert_string_equal(read_json(&api_range_request, &request, "{\n\"limit\" 1}"),
			    "line 2, column 9: expected ':'");
}

/* Read a transaction of @n times @open and @n times @close, between @head and @tail. */
static const char *read_repeated(const char *head, const char *open, const char *close,
				 const char *tail, unsigned int n)
{
	struct api_txn_request request;
	struct buffer text = { 0 };
	const char *why;
	unsigned int i;

	buffer_text(&text, head);
	for (i = 0; i < 2 * n; i++)
		buffer_text(&text, i < n ? open : close);
	buffer_add(&text, tail, strlen(tail) + 1);
	why = read_json(&api_txn_request, &request, (const char *)buffer_at(&text));
	buffer_free(&text);
	return why ?: "accepted";
}

static void test_json_bombs(void **state)
{
	static const char txn[] = "\"success\":[{\"request_txn\":{";

	(void)state;
	assert_string_equal(read_repeated("{", txn, "}}]", "}", 32), "accepted");
	assert_string_equal(read_repeated("{", txn, "}}]", "}", 33), "it is nested too deep");
	assert_string_equal(read_repeated("{\"x\":", "[", "]", "}", 2048), "accepted");
	assert_string_equal(read_repeated("{\"x\":", "[", "]", "}", 2049), "it is nested too deep");
	assert_string_equal(read_repeated("{\"x\":[", "{},", "", "{}]}", 1 << 20), "accepted");
	assert_string_equal(read_repeated("{\"compare\":[", "{},", "", "{}]}", 1 << 20),
			    "it takes too much memory");
}

static void assert_same(const struct message *message, const void *a,
			const void *b, uint64_t seed)
{
	struct tail first = { 0 }, second = { 0 };

	protobuf_write(message, a, &first);
	protobuf_write(message, b, &second);
	if (first.length != second.length ||
	    (first.length &&
	     memcmp(tail_at(&first), tail_at(&second), first.length)))
		fail_msg("seed %llu: what was read differs",
			 (unsigned long long)seed);
	free(first.bytes);
	free(second.bytes);
}

static void round_trip(uint64_t seed)
{
	const struct message *message;
	struct buffer text = { 0 };
	struct tail tail = { 0 };
	uint64_t random = seed;
	void *from, *to;
	size_t used;

	for (message = NULL; !message; )
		message = draw_messages[draw_number(&random) % 24];
	from = draw_message(&random, message, arena);
	protobuf_write(message, from, &tail);
	to = arena_take(arena, message->size);
	assert_null(protobuf_read(message, to,
				  (struct bytes){ tail_at(&tail), tail.length },
				  arena));
	assert_same(message, from, to, seed);
	json_write(message, from, &text);
	to = arena_take(arena, message->size);
	assert_null(json_read(message, to,
			      (struct bytes){ buffer_at(&text), text.length },
			      &used, arena));
	assert_int_equal(used, text.length);
	assert_same(message, from, to, seed);
	free(tail.bytes);
	buffer_free(&text);
}

static void test_random(void **state)
{
	uint64_t seed = test_seed(0), i;

	for (i = 0; i < 4000; i++) {
		round_trip(i < 2000 ? i : seed + i);
		end(state);
		begin(state);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_put, begin, end),
		cmocka_unit_test_setup_teardown(test_txn, begin, end),
		cmocka_unit_test_setup_teardown(test_lists, begin, end),
		cmocka_unit_test_setup_teardown(test_numbers, begin, end),
		cmocka_unit_test_setup_teardown(test_unknown, begin, end),
		cmocka_unit_test_setup_teardown(test_malformed, begin, end),
		cmocka_unit_test_setup_teardown(test_choice, begin, end),
		cmocka_unit_test_setup_teardown(test_bombs, begin, end),
		cmocka_unit_test_setup_teardown(test_arenas, begin, end),
		cmocka_unit_test_setup_teardown(test_json, begin, end),
		cmocka_unit_test_setup_teardown(test_base64, begin, end),
		cmocka_unit_test_setup_teardown(test_wrong_json, begin, end),
		cmocka_unit_test_setup_teardown(test_json_numbers, begin, end),
		cmocka_unit_test_setup_teardown(test_json_escapes, begin, end),
		cmocka_unit_test_setup_teardown(test_json_syntax, begin, end),
		cmocka_unit_test_setup_teardown(test_json_bombs, begin, end),
		cmocka_unit_test_setup_teardown(test_random, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
