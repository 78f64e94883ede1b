// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <linux/paxos_kv.h>
#include <stdio.h>
#include "client.h"
#include "gateway/gateway.h"
#include "gateway/net/wire.h"
#include "gateway/store/leader.h"

/* Ranges, puts, deletions and compaction, as etcd answers them. */

static const char *range(const char *key, const char *end)
{
	const struct api_range_request request = {
		.key = b(key),
		.range_end = b(end),
	};

	return client_ask("Range", &request);
}

static const char *put(const char *key, const char *value)
{
	const struct api_put_request request = { .key = b(key), .value = b(value) };

	return client_ask("Put", &request);
}

static void fill(void)
{
	kernel_put("a", "others'");	/* 11 */
	kernel_put("p/a", "3");		/* 12 */
	kernel_put("p/b", "1");		/* 13 */
	kernel_put("p/ba", "2");	/* 14 */
	kernel_put("p/a", "4");		/* 15 */
	kernel_put("p0", "others'");	/* 16 */
}

static void test_range_and_prefix(void **state)
{
	const struct api_range_request all = {
		.key = { .at = (const uint8_t *)"", .length = 1 },
		.range_end = { .at = (const uint8_t *)"", .length = 1 },
		.keys_only = true,
	};

	(void)state;
	fill();
	assert_string_equal(range("a", ""),
		"@16 kvs( key=a create_revision=12 mod_revision=15 version=2 value=4 ) count=1;");
	assert_string_equal(range("b", "c"),
		"@16 kvs( key=b create_revision=13 mod_revision=13 version=1 value=1 )"
		" kvs( key=ba create_revision=14 mod_revision=14 version=1 value=2 ) count=2;");
	assert_string_equal(range("x", ""), "@16;");
	/* Neither "a" nor "p0", on both sides of the prefix, is the client's. */
	assert_string_equal(client_ask("Range", &all),
		"@16 kvs( key=a create_revision=12 mod_revision=15 version=2 )"
		" kvs( key=b create_revision=13 mod_revision=13 version=1 )"
		" kvs( key=ba create_revision=14 mod_revision=14 version=1 ) count=3;");
	assert_string_equal(range("", "x"), "3 etcdserver: key is not provided;");
}

static void test_limit_and_pages(void **state)
{
	struct api_range_request request = {
		.key = b("a"),
		.range_end = b("z"),
		.limit = 2,
		.keys_only = true,
	};

	(void)state;
	fill();
	kernel.pairs = 1;
	assert_string_equal(client_ask("Range", &request),
		"@16 kvs( key=a create_revision=12 mod_revision=15 version=2 )"
		" kvs( key=b create_revision=13 mod_revision=13 version=1 ) more=1 count=3;");
	request.limit = 3;
	assert_non_null(strstr(client_ask("Range", &request), "key=ba"));
	request.limit = 0;
	assert_non_null(strstr(client_ask("Range", &request), ") count=3;"));
	request.count_only = true;
	assert_string_equal(client_ask("Range", &request), "@16 count=3;");
}

/* Somebody changes the keys between two answers: the range is still of one revision. */
static void test_pages_are_of_one_revision(void **state)
{
	const struct api_range_request request = {
		.key = b("a"),
		.range_end = b("z"),
	};
	struct call *call;

	(void)state;
	fill();
	kernel.pairs = 1;
	call = client_call("Range", &request);
	kernel_step();
	kernel_put("p/b", "new");
	kernel_run();
	assert_string_equal(client_said(call),
		"@16 kvs( key=a create_revision=12 mod_revision=15 version=2 value=4 )"
		" kvs( key=b create_revision=13 mod_revision=13 version=1 value=1 )"
		" kvs( key=ba create_revision=14 mod_revision=14 version=1 value=2 ) count=3;");
	client_end(call);
}

/*
 * What was read first is compacted between two answers. Who asked for what is there now does
 * not hear of that.
 */
static void test_compacted_between_pages(void **state)
{
	struct api_range_request request = { .key = b("a"), .range_end = b("z") };
	const struct api_hash_request nothing = { .nothing = false };
	struct call *call;
	char hash[64];

	(void)state;
	fill();
	kernel.pairs = 1;
	call = client_call("Range", &request);
	kernel_step();
	kernel_put("p/b", NULL);
	kernel.compacted = 17;
	kernel_run();
	assert_string_equal(client_said(call),
		"@17 kvs( key=a create_revision=12 mod_revision=15 version=2 value=4 )"
		" kvs( key=ba create_revision=14 mod_revision=14 version=1 value=2 ) count=2;");
	client_end(call);
	call = client_call("Hash", &nothing);
	kernel_step();
	kernel_put("q", "others'");
	kernel.compacted = 18;
	kernel_run();
	snprintf(hash, sizeof(hash), "%s", client_said(call));
	assert_string_equal(client_ask("Hash", &nothing), hash);
	client_end(call);
	request.revision = 18;
	call = client_call("Range", &request);
	kernel_step();
	kernel_put("p/b", "1");
	kernel.compacted = 19;
	kernel_run();
	assert_string_equal(client_said(call),
		"11 etcdserver: mvcc: required revision has been compacted;");
	client_end(call);
}

static const char *keys(struct api_range_request *request)
{
	static char text[64];
	const char *at = client_ask("Range", request);
	size_t n = 0;

	while ((at = strstr(at, " key="))) {
		at += strlen(" key=");
		text[n++] = at[0];
		if (at[1] != ' ')
			text[n++] = at[1];
		text[n++] = ' ';
	}
	text[n] = 0;
	return text;
}

static void test_order_and_filters(void **state)
{
	struct api_range_request request = {
		.key = b("a"),
		.range_end = b("z"),
	};

	(void)state;
	fill();
	request.sort_target = API_BY_VALUE;
	assert_string_equal(keys(&request), "b ba a ");
	request.keys_only = true;
	assert_string_equal(keys(&request), "b ba a ");
	request.sort_order = API_SORT_DESCEND;
	request.limit = 1;
	assert_string_equal(keys(&request), "a ");
	request.sort_target = API_BY_CREATE;
	assert_string_equal(keys(&request), "ba ");
	request.sort_target = API_BY_KEY;
	request.limit = 0;
	assert_string_equal(keys(&request), "ba b a ");
	/* Ties stay in ascending order. */
	request.sort_target = API_BY_VERSION;
	assert_string_equal(keys(&request), "a b ba ");
	request.sort_target = API_BY_KEY;
	/* That order is the store's own, which needs no more than the limit says. */
	request.sort_order = API_SORT_ASCEND;
	request.limit = 1;
	kernel.pairs = 1;
	kernel.asked[PAXOS_KV_CMD_GET] = 0;
	assert_string_equal(keys(&request), "a ");
	assert_int_equal(kernel.asked[PAXOS_KV_CMD_GET], 1);
	request.limit = 0;
	request.min_mod_revision = 14;
	assert_string_equal(keys(&request), "a ba ");
	request.max_create_revision = 12;
	assert_string_equal(keys(&request), "a ");
	request.max_mod_revision = 14;
	assert_string_equal(keys(&request), "");
	request = (struct api_range_request){
		.key = b("a"), .range_end = b("z"), .min_create_revision = 13,
	};
	assert_string_equal(keys(&request), "b ba ");
}

/* With a minimum that every key meets, the gateway reads them all, and sorts them. */
static void assert_picks(struct api_range_request request)
{
	char *sorted;

	request.min_mod_revision = 1;
	sorted = strdup(client_ask("Range", &request));
	request.min_mod_revision = 0;
	kernel.asked[PAXOS_KV_CMD_GET] = 0;
	assert_string_equal(client_ask("Range", &request), sorted);
	assert_in_range(kernel.asked[PAXOS_KV_CMD_GET], 1, 3);
	/* As the module of 1.6 does. */
	kernel.fail = request.sort_order == API_SORT_DESCEND ? -EOPNOTSUPP : 0;
	assert_string_equal(client_ask("Range", &request), sorted);
	free(sorted);
}

static void test_the_oldest_and_the_newest_take_few_questions(void **state)
{
	struct api_range_request request = {
		.key = b("a"), .range_end = b("z"), .sort_target = API_BY_CREATE, .limit = 1,
	};

	(void)state;
	kernel.pairs = 1;
	for (int i = 0; i < 8; i++) {
		request.sort_order = API_SORT_ASCEND;
		request.max_create_revision = 0;
		assert_picks(request);
		request.sort_order = API_SORT_DESCEND;
		for (; request.max_create_revision < 20; request.max_create_revision++)
			assert_picks(request);
		/* Some are created together. */
		if (i % 3 == 0)
			kernel_stage((char[]){ 'p', '/', 'y' - i, 0 }, "1");
		kernel_put((char[]){ 'p', '/', 'a' + i * 5 % 8, 0 }, "2");
	}
}

static void test_past(void **state)
{
	struct api_range_request request = { .key = b("a"), .revision = 14 };
	const struct api_compaction_request compaction = { .revision = 15 };
	const struct api_compaction_request future = { .revision = 17 };

	(void)state;
	fill();
	assert_string_equal(client_ask("Range", &request),
		"@16 kvs( key=a create_revision=12 mod_revision=12 version=1 value=3 ) count=1;");
	request.revision = 17;
	assert_string_equal(client_ask("Range", &request),
		"11 etcdserver: mvcc: required revision is a future revision;");
	/* This must not take a revision. */
	assert_string_equal(client_ask("Compact", &future),
		"11 etcdserver: mvcc: required revision is a future revision;");
	assert_string_equal(client_ask("Compact", &compaction), "@17;");
	assert_string_equal(client_ask("Compact", &compaction),
		"11 etcdserver: mvcc: required revision has been compacted;");
	request.revision = 14;
	assert_string_equal(client_ask("Range", &request),
		"11 etcdserver: mvcc: required revision has been compacted;");
}

static void test_put(void **state)
{
	struct api_put_request request = {
		.key = b("k"), .value = b("2"), .prev_kv = true,
	};

	(void)state;
	assert_string_equal(put("k", "1"), "@11;");
	assert_string_equal(client_ask("Put", &request),
		"@12 prev_kv( key=k create_revision=11 mod_revision=11 version=1 value=1 );");
	assert_string_equal(kernel_get("p/k", 12)->value, "2");
	request.lease = 5;
	assert_string_equal(client_ask("Put", &request),
		"5 etcdserver: requested lease not found;");
	assert_string_equal(put("", "1"), "3 etcdserver: key is not provided;");
}

static void test_put_that_keeps(void **state)
{
	struct api_put_request request = { .key = b("k"), .ignore_value = true };
	const struct api_lease_grant_request grant = { .id = 5, .ttl = 9 };
	struct call *call;

	(void)state;
	kernel.flat = true;
	assert_string_equal(client_ask("Put", &request),
		"3 etcdserver: key not found;");
	assert_string_equal(client_ask("LeaseGrant", &grant), "@11 ID=5 TTL=9;");
	put("k", "1");
	request.lease = 5;
	assert_string_equal(client_ask("Put", &request), "@13;");
	assert_string_equal(kernel_get("p/k", 13)->value, "1");
	assert_true(kernel_get("p/k", 13)->lease == (5 | 1ULL << 63));
	request = (struct api_put_request){
		.key = b("k"), .value = b("2"), .ignore_lease = true,
	};
	/* Another client is faster: what it wrote is kept, not what was read. */
	call = client_call("Put", &request);
	kernel_step();
	kernel_step();
	kernel_put("p/k", "3");
	kernel_run();
	assert_string_equal(client_said(call), "@16;");
	client_end(call);
	assert_string_equal(kernel_get("p/k", 16)->value, "2");
	assert_true(!kernel_get("p/k", 16)->lease);
	request.lease = 5;
	assert_string_equal(client_ask("Put", &request),
		"3 etcdserver: lease is provided;");
}

static void test_delete(void **state)
{
	struct api_delete_range_request request = {
		.key = b("b"), .range_end = b("c"), .prev_kv = true,
	};

	(void)state;
	fill();
	assert_string_equal(client_ask("DeleteRange", &request),
		"@17 deleted=2 prev_kvs( key=b create_revision=13 mod_revision=13 version=1 value=1 )"
		" prev_kvs( key=ba create_revision=14 mod_revision=14 version=1 value=2 );");
	assert_string_equal(client_ask("DeleteRange", &request), "@18;");
	/* From a key on: the end is that of the prefix. */
	request = (struct api_delete_range_request){
		.key = b("b"),
		.range_end = { .at = (const uint8_t *)"", .length = 1 },
	};
	assert_string_equal(client_ask("DeleteRange", &request), "@19;");
	assert_non_null(kernel_get("p0", 19));
	request = (struct api_delete_range_request){
		.key = { .at = (const uint8_t *)"", .length = 1 },
		.range_end = { .at = (const uint8_t *)"", .length = 1 },
	};
	assert_string_equal(client_ask("DeleteRange", &request), "@20 deleted=1;");
	assert_non_null(kernel_get("a", 20));
	assert_non_null(kernel_get("p0", 20));
}

static void test_errors_of_the_store(void **state)
{
	(void)state;
	kernel.fail = -ETIMEDOUT;
	assert_string_equal(put("k", "1"), "14 etcdserver: request timed out;");
	kernel.fail = -EMSGSIZE;
	assert_string_equal(put("k", "1"), "3 etcdserver: request is too large;");
	kernel.fail = -E2BIG;
	assert_string_equal(put("k", "1"),
		"3 etcdserver: too many operations in txn request;");
	/* Other hosts may do better. */
	kernel.fail = -EBADMSG;
	assert_string_equal(put("k", "1"), "14 etcdserver: the store: Bad message;");
	kernel.fail = -ENOTRECOVERABLE;
	assert_string_equal(put("k", "1"),
		"14 etcdserver: the store: State not recoverable;");
}

/* The store counts the keys; the gateway reads no more than it was asked for. */
static void test_a_page_with_its_count_is_one_question(void **state)
{
	const struct api_range_request page = { .key = b("k"), .range_end = b("l"), .limit = 5 };
	char key[16];
	int i;

	(void)state;
	for (i = 0; i < 300; i++) {
		snprintf(key, sizeof(key), "p/k%03d", i);
		kernel_put(key, "");
	}
	kernel.pairs = 10;
	assert_non_null(strstr(client_ask("Range", &page), "more=1 count=300;"));
	assert_int_equal(kernel.asked[PAXOS_KV_CMD_GET], 1);
}

/* Clients that want a host with a leader leave one that has lost the group. */
static void test_lost_group(void **state)
{
	static const int errors[] = { -ETIMEDOUT, -EBADMSG, -ENOENT };
	struct gateway *gateway = call_gateway(NULL);
	size_t i;

	(void)state;
	for (i = 0; i < 3; i++) {
		gateway->wire->need_leader = 1;
		assert_int_equal(leader_start(gateway), 0);
		kernel.fail = errors[i];
		while (kernel.fail) {
			sd_event_run(gateway->event, UINT64_MAX);
			kernel_run();
		}
		assert_int_equal(gateway->wire->need_leader, 0);
		leader_stop(gateway);
	}
}

/* No such key can exist, but a client may ask for one, or begin or end a range there. */
static void test_keys_that_are_too_long(void **state)
{
	static char key[PAXOS_KV_LONG_KEY_MAX + 76], end[PAXOS_KV_LONG_KEY_MAX + 76];
	struct api_range_request range = { .count_only = true };
	struct api_delete_range_request gone;

	(void)state;
	kernel_put("p/a", "1");
	kernel_put("p/c", "1");
	kernel_put("p/e", "1");
	memset(key, 0xff, sizeof(key) - 1);
	memset(end, 'd', sizeof(end) - 1);
	key[0] = 'a';
	range.key = b(key);
	assert_string_equal(client_ask("Range", &range), "@13;");
	range = (struct api_range_request){ .key = b(key), .range_end = b(end), .keys_only = true };
	assert_string_equal(client_ask("Range", &range),
		"@13 kvs( key=c create_revision=12 mod_revision=12 version=1 ) count=1;");
	key[0] = 'a';
	gone = (struct api_delete_range_request){ .key = b(key), .range_end = b(end) };
	assert_string_equal(client_ask("DeleteRange", &gone), "@14 deleted=1;");
	assert_string_equal(client_ask("Put", &(struct api_put_request){ .key = b(end) }),
			    "3 etcdserver: request is too large;");
}

/* Clients that time out and ask again must not keep the worker from those that still wait. */
static void test_nothing_is_encoded_for_a_client_that_has_left(void **state)
{
	const struct api_range_request request = { .key = b("a") };
	unsigned int jobs;
	struct call *call;

	(void)state;
	fill();
	kernel.slow = true;
	assert_non_null(strstr(range("a", ""), "value=4"));
	assert_int_equal(kernel.jobs, 2);
	/* It leaves before the pairs are sorted, or after that. */
	for (jobs = 0; jobs < 2; jobs++) {
		kernel.jobs = 0;
		call = client_call("Range", &request);
		while (kernel.jobs < jobs)
			kernel_step();
		client_leave(call);
		kernel_run();
		assert_true(call->ended);
		assert_int_equal(kernel.jobs, 1);
		client_end(call);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
#define TEST(name) cmocka_unit_test_setup_teardown(name, client_setup, client_teardown)
		TEST(test_range_and_prefix),
		TEST(test_limit_and_pages),
		TEST(test_pages_are_of_one_revision),
		TEST(test_compacted_between_pages),
		TEST(test_a_page_with_its_count_is_one_question),
		TEST(test_order_and_filters),
		TEST(test_the_oldest_and_the_newest_take_few_questions),
		TEST(test_past),
		TEST(test_put),
		TEST(test_put_that_keeps),
		TEST(test_delete),
		TEST(test_errors_of_the_store),
		TEST(test_keys_that_are_too_long),
		TEST(test_lost_group),
		TEST(test_nothing_is_encoded_for_a_client_that_has_left),
	};

	return cmocka_run_group_tests_name("etcd's KV", tests, NULL, NULL);
}
