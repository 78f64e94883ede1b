// SPDX-License-Identifier: GPL-2.0
#include <linux/paxos_kv.h>
#include <stdio.h>
#include "../../../seed.h"
#include "client.h"

/*
 * Transactions. The random ones have others inside, and somebody else writes meanwhile;
 * what they did and answered is compared with doing them step by step, as etcd does.
 */

#define KEYS	"abcd"
#define ROUNDS	3000
#define DEPTH	3

static struct api_request_op *op_put(struct api_request_op *op, const char *key,
				     const char *value)
{
	static struct api_put_request put[8];
	static int n;

	n = (n + 1) % 8;
	put[n] = (struct api_put_request){ .key = b(key), .value = b(value) };
	op->request_put = &put[n];
	return op;
}

static void test_compare_and_branches(void **state)
{
	struct api_compare compare = {
		.key = b("a"), .target = API_ON_VALUE, .value = b("1"),
	};
	struct api_request_op then = { .request_put = NULL };
	struct api_request_op other = { .request_put = NULL };
	const struct api_txn_request request = {
		.compare = { &compare, 1 },
		.success = { op_put(&then, "a", "2"), 1 },
		.failure = { op_put(&other, "a", "1"), 1 },
	};

	(void)state;
	/* No compare of a value holds if there is no key. */
	compare.result = API_IS_NOT_EQUAL;
	assert_string_equal(client_ask("Txn", &request),
			    "@11 responses( response_put( @11 ) );");
	compare.result = API_IS_EQUAL;
	assert_string_equal(client_ask("Txn", &request),
			    "@12 succeeded=1 responses( response_put( @12 ) );");
	assert_string_equal(kernel_get("p/a", 12)->value, "2");
	/* The store has no negative numbers. */
	compare = (struct api_compare){
		.key = b("a"), .target = API_ON_VERSION, .version = -1,
		.result = API_IS_GREATER,
	};
	assert_non_null(strstr(client_ask("Txn", &request), "succeeded"));
	compare.result = API_IS_LESS;
	assert_null(strstr(client_ask("Txn", &request), "succeeded"));
}

static void test_compare_range(void **state)
{
	struct api_compare compare = {
		.key = b("a"), .range_end = b("c"),
		.target = API_ON_VERSION, .version = 1,
	};
	struct api_txn_request request = { .compare = { &compare, 1 } }, outer;
	struct api_request_op op = { .request_txn = &request };

	(void)state;
	assert_string_equal(client_ask("Txn", &request), "@10;");
	kernel_put("p/a", "1");
	kernel_put("p/c", "1");
	kernel_put("p/c", "2");
	assert_string_equal(client_ask("Txn", &request), "@13 succeeded=1;");
	kernel_put("p/b", "1");
	kernel_put("p/b", "2");
	assert_string_equal(client_ask("Txn", &request), "@15;");
	/* To the end of what the client sees. */
	compare.version = 2;
	compare.key = b("b");
	compare.range_end = (struct bytes){ (const uint8_t *)"", 1 };
	kernel_put("p0", "1");
	assert_string_equal(client_ask("Txn", &request), "@16 succeeded=1;");
	outer = (struct api_txn_request){ .success = { &op, 1 } };
	assert_non_null(strstr(client_ask("Txn", &outer), "@0 succeeded=1 )"));
	/* Each value has to do. */
	compare.target = API_ON_VALUE;
	compare.value = b("2");
	assert_string_equal(client_ask("Txn", &request), "@16 succeeded=1;");
	kernel_put("p/d", "1");
	assert_string_equal(client_ask("Txn", &request), "@17;");
}

static void test_refused(void **state)
{
	static struct api_request_op many[129];
	struct api_delete_range_request gone = { .key = b("a"), .range_end = b("c") };
	struct api_request_op two[2], inner[2] = { { NULL }, { NULL } };
	struct api_txn_request nested = {
		.success = { &inner[0], 1 },
		.failure = { &inner[1], 1 },
	};
	struct api_txn_request request = { .success = { two, 2 } };
	int i;

	(void)state;
	memset(two, 0, sizeof(two));
	op_put(&two[0], "b", "1");
	op_put(&two[1], "b", "2");
	assert_string_equal(client_ask("Txn", &request),
		"3 etcdserver: duplicate key given in txn request;");
	two[1] = (struct api_request_op){ .request_delete_range = &gone };
	assert_string_equal(client_ask("Txn", &request),
		"3 etcdserver: duplicate key given in txn request;");
	/* Only one of two branches is taken. */
	op_put(&inner[0], "x", "1");
	op_put(&inner[1], "x", "2");
	two[1] = (struct api_request_op){ .request_txn = &nested };
	assert_non_null(strstr(client_ask("Txn", &request), "succeeded"));
	op_put(&inner[1], "b", "2");
	assert_string_equal(client_ask("Txn", &request),
		"3 etcdserver: duplicate key given in txn request;");
	two[1] = (struct api_request_op){ NULL };
	assert_string_equal(client_ask("Txn", &request),
		"3 etcdserver: key not found;");
	for (i = 0; i < 129; i++)
		many[i].request_delete_range = &gone;
	request.success = (struct list){ many, 129 };
	assert_string_equal(client_ask("Txn", &request),
		"3 etcdserver: too many operations in txn request;");
	request.success.n = 128;
	assert_non_null(strstr(client_ask("Txn", &request), "deleted=1"));
}

/* A revision that cannot be read matters only where it is read. */
static void test_past_and_future(void **state)
{
	struct api_range_request range = { .key = b("a"), .revision = 11 };
	struct api_compare compare = { .key = b("a"), .version = 2 };
	struct api_request_op get = { .request_range = &range };
	const struct api_txn_request request = {
		.compare = { &compare, 1 },
		.success = { &get, 1 },
	};

	(void)state;
	kernel_put("p/a", "1");
	kernel_put("p/a", "2");
	assert_non_null(strstr(client_ask("Txn", &request), "value=1"));
	range.revision = 99;
	assert_string_equal(client_ask("Txn", &request),
		"11 etcdserver: mvcc: required revision is a future revision;");
	compare.version = 1;
	assert_string_equal(client_ask("Txn", &request), "@12;");
}

/*
 * Without anything that changes keys there is no entry, and all is read at one revision,
 * whatever others do meanwhile.
 */
static void test_reads_are_no_entry(void **state)
{
	struct api_compare compare = {
		.key = b("a"), .range_end = b("c"), .target = API_ON_VERSION, .version = 1,
	};
	struct api_range_request ranges[] = { { .key = b("a") }, { .key = b("b") } };
	struct api_request_op inner = { .request_range = &ranges[1] };
	struct api_txn_request nested = {
		.compare = { &compare, 1 },
		.success = { &inner, 1 },
	};
	struct api_request_op ops[] = {
		{ .request_range = &ranges[0] }, { .request_txn = &nested },
	};
	const struct api_txn_request request = {
		.compare = { &compare, 1 },
		.success = { ops, 2 },
	};
	struct call *call;

	(void)state;
	kernel_put("p/a", "1");
	kernel_put("p/b", "2");
	call = client_call("Txn", &request);
	while (kernel_step()) {
		kernel_put("p/a", "3");
		kernel_put("p/b", NULL);
	}
	assert_string_equal(client_said(call),
		"@12 succeeded=1 responses( response_range( @12"
		" kvs( key=a create_revision=11 mod_revision=11 version=1 value=1 ) count=1 ) )"
		" responses( response_txn( @0 succeeded=1 responses( response_range( @12"
		" kvs( key=b create_revision=12 mod_revision=12 version=1 value=2 ) count=1 ) ) ) );");
	client_end(call);
	assert_int_equal(kernel.asked[PAXOS_KV_CMD_TXN], 0);
	assert_int_equal(kernel.asked[PAXOS_KV_CMD_BARRIER], 1);
}

/* If that revision is compacted before all was read, a later one does as well. */
static void test_reads_and_compaction(void **state)
{
	struct api_compare compare = { .key = b("a"), .version = 1 };
	struct api_range_request range = { .key = b("a") };
	struct api_request_op get = { .request_range = &range };
	const struct api_txn_request request = {
		.compare = { &compare, 1 },
		.success = { &get, 1 },
		.failure = { &get, 1 },
	};
	struct call *call;
	int steps, i;

	(void)state;
	for (steps = 1; steps < 3; steps++) {
		kernel_put("p/a", NULL);
		kernel_put("p/a", "1");
		call = client_call("Txn", &request);
		for (i = 0; i < steps; i++)
			kernel_step();
		kernel_put("p/a", "2");
		kernel.compacted = kernel.revision;
		kernel_run();
		assert_non_null(strstr(client_said(call), "responses( response_range"));
		client_end(call);
	}
	/* The client itself wants what is compacted. */
	range.revision = kernel.revision;
	call = client_call("Txn", &request);
	kernel_step();
	kernel_step();
	kernel_step();
	kernel_put("p/a", "3");
	kernel.compacted = kernel.revision;
	kernel_run();
	assert_string_equal(client_said(call),
		"11 etcdserver: mvcc: required revision has been compacted;");
	client_end(call);
	assert_int_equal(kernel.asked[PAXOS_KV_CMD_TXN], 0);
}

/* A store without any entry is at revision 0, which no question can name. */
static void test_reads_without_any_entry(void **state)
{
	struct api_compare compare = { .key = b("a"), .version = 1 };
	struct api_range_request range = { .key = b("a"), .keys_only = true };
	struct api_request_op get = { .request_range = &range };
	const struct api_txn_request request = {
		.compare = { &compare, 1 },
		.success = { &get, 1 },
	};
	struct call *call;

	(void)state;
	kernel_recreate(0);
	call = client_call("Txn", &request);
	kernel_step();
	kernel_put("p/a", "1");
	kernel_run();
	assert_string_equal(client_said(call), "@0;");
	client_end(call);
}

/* Keys a and b come and go together, so a transaction that finds a cannot miss b. */
static void test_no_state_that_never_existed(void **state)
{
	struct api_compare compare = { .key = b("a"), .result = API_IS_GREATER };
	struct api_put_request put = { .key = b("b"), .ignore_value = true };
	struct api_request_op op = { .request_put = &put };
	const struct api_txn_request request = {
		.compare = { &compare, 1 },
		.success = { &op, 1 },
	};
	struct call *call;
	int i, step;

	(void)state;
	for (i = 0; i < 10; i++) {
		kernel.flat = i % 2;
		kernel_stage("p/a", "1");
		kernel_put("p/b", "1");
		call = client_call("Txn", &request);
		for (step = 0; step < i / 2; step++)
			kernel_step();
		kernel_stage("p/a", NULL);
		kernel_put("p/b", NULL);
		kernel_run();
		assert_int_equal(client_said(call)[0], '@');
		client_end(call);
	}
}

static void test_an_unreadable_revision_changes_nothing(void **state)
{
	struct api_range_request range = { .key = b("a") };
	struct api_request_op ops[2] = { { NULL }, { .request_range = &range } };
	const struct api_txn_request request = { .success = { ops, 2 } };
	int flat;

	(void)state;
	op_put(&ops[0], "b", "1");
	kernel.compacted = 5;
	for (flat = 0; flat < 2; flat++) {
		kernel.flat = flat;
		range.revision = 99;
		assert_non_null(strstr(client_ask("Txn", &request), "future revision"));
		range.revision = 4;
		assert_non_null(strstr(client_ask("Txn", &request), "compacted"));
		assert_null(kernel_get("p/b", kernel.revision));
	}
}

/* Both the store and a later read in the same transaction show what a put has kept. */
static void test_a_put_keeps_value_or_lease(void **state)
{
	static const char *const shown[] = {
		"value=new )", "value=old )", "value=new lease=5 )", "value=old lease=5 )",
	};
	const struct api_put_request first = { .key = b("a"), .value = b("old"), .lease = 5 };
	struct api_put_request put = { .key = b("a") };
	struct api_range_request range = { .key = b("a") };
	struct api_request_op ops[] = { { .request_put = &put }, { .request_range = &range } };
	const struct api_txn_request request = { .success = { ops, 2 } };
	int i;

	(void)state;
	client_ask("LeaseGrant", &(struct api_lease_grant_request){ .id = 5, .ttl = 9 });
	for (i = 0; i < 8; i++) {
		put.ignore_value = i & 1;
		put.ignore_lease = i & 2;
		kernel.flat = i & 4;
		put.value = b(put.ignore_value ? "" : "new");
		client_ask("Put", &first);
		assert_non_null(strstr(client_ask("Txn", &request), shown[i % 4]));
		assert_non_null(strstr(client_ask("Range", &range), shown[i % 4]));
	}
}

/* Every third one succeeds. The first compare always holds, so the store does not get it. */
static void test_many_nested(void **state)
{
	enum { N = 20 };
	struct api_compare compares[N][2];
	struct api_txn_request nested[N];
	struct api_request_op ops[N + 1] = { { NULL } };
	const struct api_txn_request request = { .success = { ops, N + 1 } };
	const char *said;
	int i;

	(void)state;
	for (i = 0; i < N; i++) {
		compares[i][0] = (struct api_compare){
			.key = b("a"), .result = API_IS_GREATER, .version = -1,
		};
		compares[i][1] = (struct api_compare){ .key = b("a"), .version = i % 3 };
		nested[i] = (struct api_txn_request){ .compare = { compares[i], 2 } };
		ops[i].request_txn = &nested[i];
	}
	op_put(&ops[N], "a", "1");
	said = client_ask("Txn", &request);
	for (i = 0; i < N; i++) {
		said = strstr(said, "( @0 ");
		assert_non_null(said);
		said += strlen("( @0 ");
		assert_int_equal(*said, i % 3 ? ')' : 's');
	}
	assert_non_null(kernel_get("p/a", kernel.revision));
}

/* However many write the same key, each costs one entry and no read. */
static void test_contention(void **state)
{
	const struct api_put_request put = { .key = b("a"), .ignore_value = true };
	struct call *calls[64];
	int i;

	(void)state;
	kernel_put("p/a", "1");
	for (i = 0; i < 64; i++)
		calls[i] = client_call("Put", &put);
	kernel_run();
	for (i = 0; i < 64; i++)
		client_end(calls[i]);
	assert_int_equal(kernel.asked[PAXOS_KV_CMD_TXN], 64);
	assert_int_equal(kernel.asked[PAXOS_KV_CMD_GET], 0);
	assert_int_equal(kernel_get("p/a", kernel.revision)->version, 65);
	assert_string_equal(kernel_get("p/a", kernel.revision)->value, "1");
}

/* Ranges add nothing to the entry, so the store would take it. */
static void test_too_many_steps_change_nothing(void **state)
{
	struct api_range_request range = { .key = b("a") };
	struct api_request_op inner[65], outer[9] = { { NULL } };
	struct api_txn_request nested = { .success = { inner, 65 } };
	const struct api_txn_request request = { .success = { outer, 9 } };
	int i;

	(void)state;
	for (i = 0; i < 65; i++)
		inner[i] = (struct api_request_op){ .request_range = &range };
	for (i = 0; i < 8; i++)
		outer[i].request_txn = &nested;
	op_put(&outer[8], "a", "1");
	assert_string_equal(client_ask("Txn", &request),
			    "3 etcdserver: too many operations in txn request;");
	assert_null(kernel_get("p/a", kernel.revision));
}

/* The store would take an entry that lacks the items for which the gateway had no room. */
static void test_many_nested_compares_lose_no_operation(void **state)
{
	struct api_compare compares[94];
	struct api_request_op outer[18] = { { NULL } };
	struct api_txn_request nested = { .compare = { compares, 94 } };
	const struct api_txn_request request = { .success = { outer, 18 } };
	int i;

	(void)state;
	for (i = 0; i < 94; i++)
		compares[i] = (struct api_compare){ .key = b("a") };
	for (i = 0; i < 16; i++)
		outer[i].request_txn = &nested;
	op_put(&outer[16], "b", "1");
	op_put(&outer[17], "c", "1");
	assert_non_null(strstr(client_ask("Txn", &request), "succeeded"));
	assert_non_null(kernel_get("p/c", kernel.revision));
}

/* It has changed nothing, so its outcome is not unknown. */
static void test_failure_is_compacted_before_it_is_read(void **state)
{
	struct api_compare compare = { .key = b("a") };
	struct api_range_request range = { .key = b("a") };
	struct api_request_op get = { .request_range = &range }, put = { NULL };
	const struct api_txn_request request = {
		.compare = { &compare, 1 },
		.success = { op_put(&put, "a", "2"), 1 },
		.failure = { &get, 1 },
	};
	struct call *call;

	(void)state;
	kernel_put("p/a", "1");
	call = client_call("Txn", &request);
	kernel_step();
	kernel.compacted = kernel.revision;
	kernel_run();
	assert_non_null(strstr(client_said(call), "value=1"));
	client_end(call);
}

/* Memory ends at any place: what was done is never reported as if it were not. */
static void test_without_memory(void **state)
{
	struct api_put_request put = { .key = b("a"), .value = b("1"), .prev_kv = true };
	struct api_request_op op = { .request_put = &put };
	const struct api_txn_request request = { .success = { &op, 1 } };
	const char *said = "";
	int unknown = 0;
	size_t size;

	(void)state;
	for (size = 16; said[0] != '@'; size += 16) {
		const uint64_t before = kernel.revision;
		struct call *call = client_call("Txn", NULL);

		arena_free(call->arena);
		call->arena = arena_new(size);
		client_send(call, &request);
		kernel_run();
		said = client_said(call);
		client_end(call);
		if (said[0] == '@' || kernel.revision == before)
			continue;
		assert_string_equal(said, "14 etcdserver: request timed out;");
		unknown++;
	}
	assert_true(unknown > 1);
}

/* The keys as they are in the middle of a transaction. */
struct state {
	char value[sizeof(KEYS)][8];
	int64_t create[sizeof(KEYS)], mod[sizeof(KEYS)], version[sizeof(KEYS)];
};

static struct state before, now;
static uint64_t revision, reached;
static char expected[1 << 16];
static size_t n_expected;

__attribute__((format(printf, 1, 2)))
static void expect(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	n_expected += vsnprintf(expected + n_expected,
				sizeof(expected) - n_expected, format, args);
	va_end(args);
}

static void load(struct state *state, uint64_t at)
{
	const struct version *version;
	char key[] = "p/?";
	int i;

	memset(state, 0, sizeof(*state));
	for (i = 0; KEYS[i]; i++) {
		key[2] = KEYS[i];
		version = kernel_get(key, at);
		if (!version)
			continue;
		snprintf(state->value[i], 8, "%.7s", version->value);
		state->create[i] = version->create;
		state->mod[i] = version->revision;
		state->version[i] = version->version;
	}
}

static int place(const struct bytes *key)
{
	return strchr(KEYS, key->at[0]) - KEYS;
}

/* For the key at @i, which need not exist. */
static bool holds_at(const struct api_compare *compare, int i)
{
	int64_t order = before.version[i] - compare->version;

	if (compare->target == API_ON_VALUE) {
		if (!before.version[i])
			return false;
		order = strcmp(before.value[i], (const char *)compare->value.at);
	}
	switch (compare->result) {
	case API_IS_EQUAL:
		return !order;
	case API_IS_NOT_EQUAL:
		return order;
	case API_IS_LESS:
		return order < 0;
	default:
		return order > 0;
	}
}

static bool holds(const struct api_compare *compare)
{
	const int first = place(&compare->key);
	const int last = compare->range_end.length ? place(&compare->range_end) :
						     first + 1;
	int i, n = 0;

	for (i = first; i < last; i++) {
		if (!before.version[i])
			continue;
		if (!holds_at(compare, i))
			return false;
		n++;
	}
	/* KEYS ends with a key that never exists. */
	return n || holds_at(compare, sizeof(KEYS) - 1);
}

static void expect_pairs(const char *name, const struct bytes *key,
			 const struct bytes *end, uint64_t limit)
{
	int i = place(key), last = end->length ? place(end) : i + 1;
	uint64_t n = 0, all = 0;

	for (; i < last; i++) {
		if (!now.version[i])
			continue;
		all++;
		if (limit && n == limit)
			continue;
		n++;
		expect(" %s( key=%c create_revision=%d mod_revision=%d version=%d",
		       name, KEYS[i], (int)now.create[i], (int)now.mod[i],
		       (int)now.version[i]);
		if (now.value[i][0])
			expect(" value=%s", now.value[i]);
		expect(" )");
	}
	if (limit && all > n)
		expect(" more=1");
	if (all && !strcmp(name, "kvs"))
		expect(" count=%d", (int)all);
}

static void do_put(const struct api_put_request *put)
{
	const int i = place(&put->key);
	static const struct bytes none;

	reached = revision;
	expect(" response_put( @%d", (int)reached);
	if (put->prev_kv)
		expect_pairs("prev_kv", &put->key, &none, 0);
	expect(" )");
	if (!put->ignore_value)
		snprintf(now.value[i], 8, "%.*s", (int)put->value.length,
			 put->value.at);
	now.mod[i] = revision;
	if (!now.version[i]++)
		now.create[i] = revision;
}

static void do_delete(const struct api_delete_range_request *gone)
{
	int i = place(&gone->key);
	const int last = gone->range_end.length ? place(&gone->range_end) : i + 1;
	int deleted = 0, at;

	for (at = i; at < last; at++)
		deleted += now.version[at] > 0;
	if (deleted)
		reached = revision;
	expect(" response_delete_range( @%d", (int)reached);
	if (deleted)
		expect(" deleted=%d", deleted);
	if (gone->prev_kv)
		expect_pairs("prev_kvs", &gone->key, &gone->range_end, 0);
	expect(" )");
	for (; i < last; i++) {
		now.version[i] = now.create[i] = now.mod[i] = 0;
		now.value[i][0] = 0;
	}
}

static void do_txn(const struct api_txn_request *txn)
{
	const struct api_compare *compare = txn->compare.items;
	const struct api_request_op *op;
	const struct list *ops;
	bool all = true;
	size_t i;

	for (i = 0; i < txn->compare.n; i++)
		all &= holds(&compare[i]);
	if (all)
		expect(" succeeded=1");
	ops = all ? &txn->success : &txn->failure;
	op = ops->items;
	for (i = 0; i < ops->n; i++) {
		expect(" responses(");
		if (op[i].request_put) {
			do_put(op[i].request_put);
		} else if (op[i].request_delete_range) {
			do_delete(op[i].request_delete_range);
		} else if (op[i].request_range) {
			expect(" response_range( @%d", (int)reached);
			expect_pairs("kvs", &op[i].request_range->key,
				     &op[i].request_range->range_end,
				     op[i].request_range->limit);
			expect(" )");
		} else {
			expect(" response_txn( @0");
			do_txn(op[i].request_txn);
			expect(" )");
		}
		expect(" )");
	}
}

static struct arena *arena;
static bool only_reads;		/* of the transaction that is drawn */

/* One key, or a range up to a later one. */
static void draw_range(struct bytes *key, struct bytes *end)
{
	const int first = rand() % 4, last = first + rand() % (4 - first);

	*key = (struct bytes){ (const uint8_t *)&KEYS[first], 1 };
	if (last > first)
		*end = (struct bytes){ (const uint8_t *)&KEYS[last], 1 };
}

static struct api_txn_request *draw_txn(int depth);

static void draw_op(struct api_request_op *op, int depth)
{
	static const char *const values[] = { "1", "2", "3", "" };

	switch (only_reads ? 2 + rand() % (depth ? 2 : 1) :
			     rand() % (depth ? 4 : 3)) {
	case 0:
		op->request_put = arena_take(arena, sizeof(*op->request_put));
		op->request_put->key =
			(struct bytes){ (const uint8_t *)&KEYS[rand() % 4], 1 };
		op->request_put->prev_kv = rand() % 2;
		op->request_put->value = b(values[rand() % 4]);
		return;
	case 1:
		op->request_delete_range =
			arena_take(arena, sizeof(*op->request_delete_range));
		draw_range(&op->request_delete_range->key,
			   &op->request_delete_range->range_end);
		op->request_delete_range->prev_kv = rand() % 2;
		return;
	case 2:
		op->request_range = arena_take(arena, sizeof(*op->request_range));
		draw_range(&op->request_range->key, &op->request_range->range_end);
		op->request_range->limit = rand() % 3;
		return;
	default:
		op->request_txn = draw_txn(depth - 1);
	}
}

static struct list draw_ops(int depth)
{
	struct list list = { .n = rand() % 4 };
	struct api_request_op *op;
	size_t i;

	op = arena_take(arena, (list.n + 1) * sizeof(*op));
	for (i = 0; i < list.n; i++)
		draw_op(&op[i], depth);
	list.items = op;
	return list;
}

static struct api_txn_request *draw_txn(int depth)
{
	struct api_txn_request *txn = arena_take(arena, sizeof(*txn));
	struct api_compare *compare = arena_take(arena, 2 * sizeof(*compare));
	size_t i;

	txn->compare = (struct list){ compare, rand() % 3 };
	for (i = 0; i < txn->compare.n; i++) {
		draw_range(&compare[i].key, &compare[i].range_end);
		compare[i].result = rand() % 4;
		compare[i].target = rand() % 2 ? API_ON_VALUE : API_ON_VERSION;
		compare[i].version = rand() % 3;
		compare[i].value = b(rand() % 2 ? "1" : "2");
	}
	txn->success = draw_ops(depth);
	txn->failure = draw_ops(depth);
	return txn;
}

static void one_round(int *done)
{
	const struct api_txn_request *txn;
	static const char *const other[] = { "p/a", "p/b", "p/c", "p/d" };
	const unsigned int entries = kernel.asked[PAXOS_KV_CMD_TXN];
	bool entry;
	struct call *call;
	const char *said;
	int i, at;

	arena = arena_new(1 << 20);
	only_reads = rand() % 4 == 0;
	txn = draw_txn(DEPTH);
	kernel.pairs = 1 + rand() % 4;
	kernel.flat = rand() % 2;
	call = client_call("Txn", txn);
	while (!call->ended) {
		/* Not forever, or the transaction would begin again forever. */
		if (rand() % 4 == 0)
			kernel_put(other[rand() % 4], rand() % 2 ? "1" : NULL);
		if (only_reads && rand() % 8 == 0)
			kernel.compacted = kernel.revision;
		if (!kernel_step())
			break;
	}
	assert_true(call->ended);
	entry = kernel.asked[PAXOS_KV_CMD_TXN] > entries;
	assert_false(entry && only_reads);
	assert_true(kernel.flat || kernel.asked[PAXOS_KV_CMD_TXN] <= entries + 1);
	said = client_said(call);
	if (said[0] == '@') {
		revision = strtoull(said + 1, NULL, 10);
		load(&before, revision - entry);
		reached = revision - entry;
		now = before;
		n_expected = 0;
		expect("@%d", (int)revision);
		do_txn(txn);
		expect(";");
		assert_string_equal(said, expected);
		load(&before, revision);
		assert_memory_equal(&before, &now, sizeof(now));
		++*done;
	} else {
		assert_non_null(strstr(said, "duplicate key"));
	}
	client_end(call);
	arena_free(arena);
	for (i = 0; i < 4; i++) {
		at = rand() % 4;
		if (rand() % 4 == 0)
			kernel_put(other[at], "1");
	}
}

static void test_random(void **state)
{
	int i, done = 0;

	(void)state;
	srand(test_seed(1));
	kernel.shuffle = true;
	for (i = 0; i < ROUNDS; i++)
		one_round(&done);
	assert_true(done > ROUNDS / 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
#define TEST(name) cmocka_unit_test_setup_teardown(name, client_setup, client_teardown)
		TEST(test_compare_and_branches),
		TEST(test_compare_range),
		TEST(test_refused),
		TEST(test_past_and_future),
		TEST(test_reads_are_no_entry),
		TEST(test_reads_and_compaction),
		TEST(test_reads_without_any_entry),
		TEST(test_no_state_that_never_existed),
		TEST(test_an_unreadable_revision_changes_nothing),
		TEST(test_a_put_keeps_value_or_lease),
		TEST(test_many_nested),
		TEST(test_contention),
		TEST(test_too_many_steps_change_nothing),
		TEST(test_many_nested_compares_lose_no_operation),
		TEST(test_failure_is_compacted_before_it_is_read),
		TEST(test_without_memory),
		TEST(test_random),
	};

	return cmocka_run_group_tests_name("etcd's transactions", tests, NULL, NULL);
}
