// SPDX-License-Identifier: GPL-2.0
/* What each request does when nothing fails: keys, spaces, limits, lists and watches. */
#include "harness.h"

#define ALL	PAXOS_F_PREFIX
#define RANGE	PAXOS_F_RANGE

#define assert_shows(request, pairs) assert_string_equal(show(works(request)), pairs)

static struct paxos_item range_of(enum paxos_kv_operation operation, const char *from,
				  const char *to)
{
	struct paxos_item item = paxos_do(THEN, operation, S(from));

	item.value = S(to);
	return item;
}

static void test_transactions(void **state)
{
	struct paxos_item is_1 = paxos_if(PAXOS_KV_TARGET_VALUE, S("a"),
					  PAXOS_KV_RELATION_EQUAL, 0);
	const struct paxos_result *result;
	unsigned int i;

	is_1.value = S("1");
	works(PUT("a", "1"));
	works(PUT("b", ""));
	for (i = 0; i < 2; i++) {
		result = works(REQUEST(TXN, ITEMS(is_1,
						  paxos_put(THEN, S("a"), S("2"), 0),
						  paxos_do(THEN, PAXOS_KV_OPERATION_GET, S("a")),
						  paxos_do(ELSE, PAXOS_KV_OPERATION_GET, S("b")),
						  paxos_do(ELSE, PAXOS_KV_OPERATION_DELETE_PREFIX,
							   S("")))));
		assert_int_equal(result->revision, 3 + i);
		assert_int_equal(result->succeeded, !i);
		assert_string_equal(show(result), i ? "b=" : "a=2");
		assert_int_equal(result->pairs->operation, !i);
		assert_int_equal(result->pairs->create, 1 + i);
		assert_int_equal(result->pairs->mod, 3 - i);
		assert_int_equal(result->pairs->version, 2 - i);
		assert_int_equal(result->count, 2 * i);
	}
	works(REQUEST(TXN));
}

static void test_gets(void **state)
{
	const struct paxos_result *result;

	works(PUT("a", "1"));
	works(PUT("ab", "2"));
	works(PUT("b", "3"));
	works(PUT("a", "4"));
	assert_shows(REQUEST(GET, .key = S("a")), "a=4");
	assert_shows(REQUEST(GET, .key = S("a"), .revision = 2), "a=1");
	assert_shows(REQUEST(GET, .key = S("c"), .flags = PAXOS_F_LOCAL), "");
	assert_shows(REQUEST(GET, .key = S("a"), .flags = ALL), "a=4 ab=2");
	assert_shows(REQUEST(GET, .key = S("aa"), .flags = RANGE), "ab=2 b=3");
	assert_shows(REQUEST(GET, .key = S("a"), .end = S("b"), .flags = RANGE), "a=4 ab=2");
	assert_shows(REQUEST(GET, .after = S("a"), .flags = ALL | PAXOS_F_KEYS), "ab= b=");
	result = works(REQUEST(GET, .flags = ALL | PAXOS_F_TOTAL, .limit = 1));
	assert_true(result->more && result->n_pairs == 1 && result->count == 3);
	result = works(REQUEST(GET, .flags = ALL | PAXOS_F_COUNT));
	assert_true(!result->n_pairs && result->count == 3 && result->revision == 4);
}

static void try_space(const char *space, const char *before, const char *after)
{
	const struct paxos_bytes in = S(space);
	const u64 first = works(PUT(before, "outside"))->revision;
	const struct paxos_result *result;
	u64 lease;

	if (after)
		works(PUT(after, "outside"));
	lease = works(REQUEST(GRANT, .ttl = 1000))->lease;
	works(REQUEST(TXN, .space = in, ITEMS(paxos_put(THEN, S("a"), S("1"), lease),
					      paxos_put(THEN, S("\xff"), S("2"), 0))));
	works(REQUEST(TXN, ITEMS(paxos_put(THEN, S(before), S("outside"), lease))));
	assert_shows(REQUEST(GET, .space = in, .flags = RANGE), "a=1 \xff=2");
	assert_shows(REQUEST(GET, .space = in, .flags = RANGE, .end = S("b")), "a=1");
	assert_shows(REQUEST(GET, .space = in, .flags = ALL, .after = S("a")), "\xff=2");
	result = works(REQUEST(GET, .space = in, .flags = RANGE | PAXOS_F_COUNT));
	assert_int_equal(result->count, 2);
	assert_shows(REQUEST(LIST, .space = in, .flags = ALL), "a=1 \xff=2");
	assert_shows(REQUEST(LEASE, .space = in, .flags = PAXOS_F_KEYS, .lease = lease), "a=");
	assert_shows(REQUEST(WATCH, .space = in, .flags = RANGE, .revision = first),
		     "a=1 \xff=2");
	result = works(REQUEST(TXN, .space = in,
			       ITEMS(range_of(PAXOS_KV_OPERATION_GET_RANGE, "b", ""),
				     range_of(PAXOS_KV_OPERATION_DELETE_RANGE, "", ""))));
	assert_string_equal(show(result), "\xff=2");
	assert_int_equal(result->count, 2);
	assert_true(works(REQUEST(TXN, .space = in,
				  ITEMS(paxos_if(PAXOS_KV_TARGET_RANGE_VERSION, S(""),
						 PAXOS_KV_RELATION_EQUAL, 0))))->succeeded);
	result = works(REQUEST(TXN, ITEMS(range_of(PAXOS_KV_OPERATION_DELETE_RANGE, "", ""))));
	assert_int_equal(result->count, 1 + !!after);
}

static void test_spaces(void **state)
{
	try_space("s/", "s", "s0");
	try_space("s\xff", "s\xfe", "t");
	try_space("s\xff\xff", "s", "t");
	try_space("\xff\xff", "s", NULL);
}

#define MARK(operation, count) \
	{ .section = THEN, .what = PAXOS_KV_OPERATION_##operation, .number = count }
#define VALUES_ARE(end_and_value, end_length) \
	{ .section = THEN, .target = PAXOS_KV_TARGET_RANGE_VALUE, \
	  .what = PAXOS_KV_RELATION_EQUAL, .value = S(end_and_value), .number = end_length }

static void test_nested_transactions(void **state)
{
	const struct paxos_item touch = paxos_do(THEN, PAXOS_KV_OPERATION_TOUCH, S("b"));
	const struct paxos_bytes in = S("s/");
	const struct paxos_result *result;

	works(PUT("s/a", "1"));
	works(PUT("t", "outside"));
	result = works(REQUEST(TXN, .space = in,
			       ITEMS(paxos_put(THEN, S("b"), S("2"), 0),
				     MARK(NEST, 1), VALUES_ARE("b2", 1), touch, MARK(END, 0),
				     MARK(NEST, 1), VALUES_ARE("1", 0), touch, MARK(END, 0))));
	assert_int_equal(result->held[0], 2);
	assert_int_equal(works(REQUEST(GET, .key = S("s/b")))->pairs->version, 2);
	fails(-ENOKEY, REQUEST(TXN, ITEMS(touch)));
	fails(-ERANGE, REQUEST(TXN, ITEMS(MARK(READABLE, 99))));
	fails(-EINVAL, REQUEST(TXN, ITEMS(MARK(NEST, 0))));
	fails(-EINVAL, REQUEST(TXN, ITEMS(MARK(NEST, 1), VALUES_ARE("b", 2), MARK(END, 0))));
}

#define KEYED(operation, name, count) \
	{ .section = THEN, .what = PAXOS_KV_OPERATION_##operation, .key = S(name), \
	  .number = count }
#define VERSION_IS(name, version) \
	{ .section = THEN, .target = PAXOS_KV_TARGET_VERSION, \
	  .what = PAXOS_KV_RELATION_EQUAL, .key = S(name), .number = version }

static void test_dependent_operations_stay_in_their_space(void **state)
{
	const u64 lease = works(REQUEST(GRANT, .ttl = 1000))->lease;
	const struct paxos_result *result;

	works(PUT("s/count", "1"));
	works(PUT("t", "outside"));
	result = works(REQUEST(TXN, .space = S("s/"),
			       ITEMS(KEYED(NUMBERED, "count", 0), KEYED(NOTIFY, "gone", 0),
				     KEYED(PUT, "##########", lease), MARK(CHECKPOINT, 0),
				     KEYED(DELETE, "count", 0), KEYED(GET, "0000000001", 0),
				     MARK(REQUIRE, 3), VERSION_IS("0000000001", 1),
				     VALUES_ARE("", 0), VERSION_IS("count", 1))));
	assert_true(!result->succeeded && !result->count);
	assert_int_equal(result->failed, 1 + 9);
	assert_string_equal(show(result), "0000000001=");
	assert_int_equal(works(REQUEST(REVOKE, .lease = lease))->failed, 0);
	assert_shows(REQUEST(GET, .flags = ALL), "s/count=1 s/gone= t=outside");
	fails(-ENOSPC, REQUEST(TXN, ITEMS(MARK(ROOM, 1ULL << 40))));
}

static void test_many_items(void **state)
{
	static struct paxos_item items[PAXOS_KV_ITEMS_MAX + 1];
	size_t i;

	for (i = 0; i < MNL_ARRAY_SIZE(items); i++)
		items[i] = paxos_put(THEN, S("k"), S("v"), 0);
	works(REQUEST(TXN, .items = items, .n_items = 513));
	works(REQUEST(TXN, .items = items, .n_items = PAXOS_KV_ITEMS_MAX));
	assert_int_equal(works(REQUEST(GET, .key = S("k")))->pairs->version,
			 513 + PAXOS_KV_ITEMS_MAX);
	fails(-E2BIG, REQUEST(TXN, .items = items, .n_items = PAXOS_KV_ITEMS_MAX + 1));
}

static void test_a_watch_shows_that_revisions_exist(void **state)
{
	struct paxos_client *other = client_new(1);
	const u64 put = paxos_call(other, PUT("a", "1"))->revision;

	works(REQUEST(WATCH, .key = S("a"), .flags = PAXOS_F_NOWAIT, .revision = put + 9));
	assert_true(paxos_client_seen(client) < put);
	works(REQUEST(WATCH, .key = S("a"), .revision = put));
	assert_int_equal(paxos_client_seen(client), put);
	client_close(other);
}

/* The group was added again, and its store replays the log. */
static void test_a_local_get_does_not_go_back(void **state)
{
	const struct paxos_request *get = REQUEST(GET, .key = S("a"), .flags = PAXOS_F_LOCAL);

	works(PUT("a", "1"));
	works(PUT("a", "2"));
	works(get);
	assert_int_equal(kernel.requests[PAXOS_KV_CMD_BARRIER], 0);
	fake.replicas[0].store.applied--;
	inject(FAULT_REFUSE, .cmd = PAXOS_KV_CMD_BARRIER, .times = ALWAYS, .error = -ENOLINK,
	       .text = "no quorum");
	fails(-ENOLINK, get);
	fake.replicas[0].store.applied++;
}

static void test_the_limits_of_keys(void **state)
{
	const struct paxos_bytes space = S(filler(24)), longest = S(filler(1000));
	const struct paxos_bytes longer = S(filler(1001));
	unsigned int sends;

	works(PUT(filler(1000), "1", .space = space));
	works(PUT("", "1", .space = S(filler(1024))));
	assert_int_equal(works(REQUEST(GET, .space = space, .flags = RANGE, .key = longest,
				       .end = longer))->n_pairs, 1);
	works(REQUEST(GET, .space = space, .flags = RANGE, .key = longest, .after = longest));
	works(REQUEST(TXN, .space = space,
		      ITEMS(range_of(PAXOS_KV_OPERATION_GET_RANGE, filler(1000), filler(1001)))));
	sends = kernel.sends;
	fails(-ENAMETOOLONG, PUT(filler(1001), "1", .space = space));
	fails(-ENAMETOOLONG, PUT("", "1", .space = S(filler(1025))));
	fails(-ENAMETOOLONG, REQUEST(GET, .space = space, .key = longer));
	fails(-ENAMETOOLONG, REQUEST(GET, .space = space, .flags = ALL, .after = longer));
	fails(-ENAMETOOLONG, REQUEST(GET, .space = space, .flags = RANGE, .end = S(filler(1002))));
	assert_int_equal(kernel.sends, sends);
}

static void test_the_limits_of_values_and_items(void **state)
{
	static struct paxos_item items[PAXOS_KV_ITEMS_MAX + 1];
	unsigned int i;

	works(PUT("a", filler(32700)));
	assert_int_equal(works(REQUEST(GET, .key = S("a")))->pairs->value.length, 32700);
	fails(-EMSGSIZE, PUT("a", filler(PAXOS_KV_VALUE_MAX + 1)));
	works(REQUEST(PROPOSE, .value = S(filler(32768))));
	fails(-EMSGSIZE, REQUEST(PROPOSE, .value = S(filler(32769))));
	for (i = 0; i < MNL_ARRAY_SIZE(items); i++)
		items[i] = paxos_put(THEN, S("k"), S("v"), 1ULL << 40);
	fails(-EKEYEXPIRED, REQUEST(TXN, .items = items, .n_items = PAXOS_KV_ITEMS_MAX));
	fails(-E2BIG, REQUEST(TXN, .items = items, .n_items = PAXOS_KV_ITEMS_MAX + 1));
	fails(-EMSGSIZE, REQUEST(TXN, .items = items, .n_items = 20000, .space = S(filler(100))));
	fails(-EMSGSIZE, REQUEST(TXN, .items = items, .n_items = 2000, .space = S(filler(1000))));
}

static void test_nonsense_is_refused(void **state)
{
	fails(-EINVAL, &(struct paxos_request){ .op = 0 });
	fails(-EINVAL, &(struct paxos_request){ .op = 1000 });
	fails(-EINVAL, REQUEST(INFO, .reserved = { 0, 1 }));
	fails(-EINVAL, REQUEST(INFO, .flags = 1 << 30));
	fails(-EINVAL, REQUEST(GET, .flags = ALL | RANGE));
	fails(-EINVAL, REQUEST(GET, .flags = PAXOS_F_BEFORE));
	fails(-EINVAL, REQUEST(LIST, .flags = RANGE));
	fails(-EINVAL, REQUEST(WATCH, .flags = PAXOS_F_FOLLOW));
	fails(-EINVAL, REQUEST(TXN, ITEMS(paxos_do(THEN, 99, S("a")))));
	assert_int_equal(kernel.sends, 0);
	fails(-EINVAL, PUT("", "1"));
	fails(-EINVAL, REQUEST(KEEP));
}

static void test_a_page_says_that_there_is_more(void **state)
{
	const struct paxos_result *result;

	fill("k", 5, 20000);
	result = works(REQUEST(GET, .flags = ALL));
	assert_true(result->more && result->n_pairs == 2);
	/* The key is in the previous result. */
	result = works(REQUEST(GET, .flags = ALL, .after = result->pairs[1].key));
	assert_string_equal(result->pairs->key.at, "k00002");
	result = works(REQUEST(TXN, ITEMS(paxos_do(THEN, PAXOS_KV_OPERATION_GET_PREFIX, S("k")))));
	assert_true(!result->more && result->n_pairs == 5);
	fill("k", 1000, 1);
	result = works(REQUEST(TXN, ITEMS(paxos_do(THEN, PAXOS_KV_OPERATION_GET_PREFIX, S("k")))));
	assert_true(result->more && result->n_pairs > 500);
}

static void delete_all(struct outcome *outcome)
{
	static struct outcome deletion;

	outcome->then = NULL;
	submit(&deletion, REQUEST(TXN, ITEMS(paxos_do(THEN, PAXOS_KV_OPERATION_DELETE_PREFIX,
						      S("")))));
}

static void test_a_list_is_of_one_revision(void **state)
{
	struct outcome list;

	fill("k", 500, 3000);
	assert_int_equal(works(REQUEST(LIST, .flags = ALL, .limit = 77))->n_pairs, 77);
	assert_int_equal(works(REQUEST(LIST, .flags = ALL, .after = S("k00489")))->n_pairs, 10);
	submit(&list, REQUEST(LIST, .flags = ALL));
	list.then = delete_all;
	run(0);
	assert_ended(&list, 0);
	assert_true(list.pairs == 500 && list.last.revision == 500);
	assert_int_equal(works(REQUEST(LIST, .flags = ALL))->revision, 501);
	assert_int_equal(works(REQUEST(LIST, .flags = ALL | PAXOS_F_LOCAL))->revision, 501);
	assert_int_equal(works(REQUEST(LIST, .flags = ALL, .revision = 7))->n_pairs, 7);
	assert_int_equal(works(REQUEST(LIST, .flags = ALL, .revision = 7))->revision, 7);
}

static void test_a_list_starts_again_after_a_compaction(void **state)
{
	struct outcome list;

	works(PUT("a", "1"));
	inject(FAULT_HOLD, PAXOS_KV_CMD_GET, 1);
	submit(&list, REQUEST(LIST, .flags = ALL));
	run(0);
	works(REQUEST(COMPACT, .revision = works(PUT("a", "2"))->revision));
	release(0);
	run(100);
	assert_ended(&list, 0);
	assert_string_equal(list.shown, "a=2");
	assert_int_equal(list.last.revision, 3);
}

static void compact(struct outcome *outcome)
{
	static struct outcome put, compaction;

	outcome->then = NULL;
	submit(&put, PUT("a", "1"));
	submit(&compaction, REQUEST(COMPACT, .revision = 501));
}

/* Starting again would show some keys twice. */
static void test_a_list_that_has_begun_ends_with_a_compaction(void **state)
{
	struct outcome list;

	fill("k", 500, 3000);
	submit(&list, REQUEST(LIST, .flags = ALL));
	list.then = compact;
	run(100);
	assert_ended(&list, -ESTALE);
	assert_in_range(list.pairs, 1, 499);
}

static void test_a_local_list_is_never_older_than_the_client(void **state)
{
	struct kv_store *store = &fake.replicas[0].store;
	struct outcome list;

	fill("k", 3, 1);
	works(REQUEST(LIST, .flags = ALL | PAXOS_F_LOCAL));
	assert_int_equal(kernel.requests[PAXOS_KV_CMD_BARRIER], 0);
	store->applied = 1;
	submit(&list, REQUEST(LIST, .flags = ALL | PAXOS_F_LOCAL));
	store->applied = 3;
	run(0);
	assert_int_equal(list.pairs, 3);
	assert_int_equal(kernel.requests[PAXOS_KV_CMD_BARRIER], 1);
	store->applied = 1;
	fails(-ESTALE, REQUEST(LIST, .flags = ALL | PAXOS_F_LOCAL));
	store->applied = 3;
}

static bool enough(void *context, const struct paxos_result *result)
{
	return ++*(unsigned int *)context < 3;
}

static void test_a_visitor_ends_a_call(void **state)
{
	unsigned int n = 0;

	fill("k", 100, 1000);
	assert_int_equal(paxos_call_each(client, REQUEST(LIST, .flags = ALL), enough, &n)->error,
			 -ECANCELED);
	assert_int_equal(works(REQUEST(LIST, .flags = ALL))->n_pairs, 100);
	assert_int_equal(n, 3);
}

static void test_watches(void **state)
{
	const u64 begun = fake.now;
	const struct paxos_result *result;
	struct paxos_result *copy;

	works(PUT("a", "1"));
	result = works(REQUEST(WATCH, .key = S("a"), .flags = PAXOS_F_NOWAIT));
	assert_true(!result->n_pairs && result->revision == 2 && fake.now == begun);
	result = works(REQUEST(WATCH, .key = S("a"), .timeout = 1000));
	assert_true(!result->n_pairs && result->revision == 2);
	assert_in_range(fake.now - begun, 1000, 1100);
	assert_int_equal(paxos_client_seen(client), 1);
	works(REQUEST(TXN, ITEMS(paxos_put(THEN, S("b"), S("2"), 0),
				 paxos_do(THEN, PAXOS_KV_OPERATION_DELETE, S("a")))));
	copy = paxos_result_copy(works(REQUEST(WATCH, .flags = ALL | PAXOS_F_BEFORE,
					       .revision = 2)));
	assert_shows(REQUEST(WATCH, .flags = ALL, .revision = 2, .sub = 1), "a=");
	assert_string_equal(show(copy), "b=2 a=");
	assert_true(!copy->pairs[0].before && !copy->pairs[1].version);
	assert_string_equal(copy->pairs[1].before->value.at, "1");
	free(copy);
}

/* A revision with a thousand deletions takes several answers. */
static void test_a_follower_misses_nothing(void **state)
{
	struct outcome follow;

	submit(&follow, REQUEST(WATCH, .flags = ALL | PAXOS_F_FOLLOW, .timeout = 1000));
	run(10000);
	assert_int_equal(follow.partials, 0);
	fill("k", 1000, 100);
	works(REQUEST(TXN, ITEMS(paxos_do(THEN, PAXOS_KV_OPERATION_DELETE_PREFIX, S("")))));
	run(10000);
	assert_true(follow.pairs == 2000 && !follow.finals);
	inject(FAULT_HOLD, PAXOS_KV_CMD_WATCH, 1);
	works(PUT("a", "1"));
	run(0);
	works(PUT("a", "2"));
	works(REQUEST(COMPACT, .revision = works(PUT("a", "3"))->revision));
	release(0);
	run(0);
	assert_ended(&follow, -ESTALE);
	assert_int_equal(follow.pairs, 2001);
}

static void test_leases(void **state)
{
	const u64 chosen = PAXOS_KV_LEASE_CHOSEN | 7;
	const u64 lease = works(REQUEST(GRANT, .ttl = 1000))->lease;
	const struct paxos_result *result;
	struct outcome all;

	assert_int_equal(works(REQUEST(GRANT, .ttl = 9000, .lease = chosen))->lease, chosen);
	fails(-EEXIST, REQUEST(GRANT, .ttl = 9000, .lease = chosen));
	works(REQUEST(TXN, ITEMS(paxos_put(THEN, S("a"), S("1"), lease),
				 paxos_put(THEN, S("b"), S("2"), chosen))));
	run(600);
	works(REQUEST(KEEP, .lease = lease));
	run(600);
	result = works(REQUEST(LEASE, .lease = lease));
	assert_true(result->ttl == 1000 && result->remaining == 400 && result->renewed == lease);
	submit(&all, REQUEST(LEASES));
	run(600);
	assert_ended(&all, 0);
	assert_int_equal(all.partials, 2);
	fails(-EKEYEXPIRED, REQUEST(KEEP, .lease = lease));
	fails(-EKEYEXPIRED, REQUEST(LEASE, .lease = lease));
	assert_int_equal(works(REQUEST(GET, .flags = ALL))->pairs->lease, chosen);
	assert_int_equal(works(REQUEST(REVOKE, .lease = chosen))->count, 1);
}

static void test_the_limit_and_history(void **state)
{
	const struct paxos_result *result = works(REQUEST(INFO));
	unsigned int i;

	assert_true(result->info.automatic && result->info.knows_full && !result->info.full);
	works(REQUEST(LIMIT, .number = 10000));
	for (i = 0; i < 20; i++)
		works(PUT("a", filler(3000)));
	fails(-ENOSPC, PUT("b", filler(9000)));
	result = works(REQUEST(INFO));
	assert_true(result->info.full && result->info.compacted && result->info.limit == 10000);
	assert_in_range(result->info.live, 3000, result->info.used);
	paxos_client_set_reserve(client, PAXOS_KV_RESERVE_HALF);
	works(PUT("b", filler(9000)));
	works(REQUEST(HISTORY, .number = 50));
	assert_int_equal(works(REQUEST(INFO))->info.revisions, 50);
	works(REQUEST(HISTORY, .ttl = 7000));
	assert_int_equal(works(REQUEST(INFO))->info.period, 7000);
	works(REQUEST(HISTORY));
	result = works(REQUEST(INFO));
	assert_true(!result->info.automatic && !result->info.revisions && !result->info.period);
}

static void test_the_log(void **state)
{
	const struct paxos_result *result;
	unsigned int i;

	assert_shows(REQUEST(LOG), "");
	assert_int_equal(works(REQUEST(PROPOSE, .value = S("one")))->revision, 1);
	works(REQUEST(PROPOSE, .value = S("two")));
	assert_shows(REQUEST(LOG), "=one =two");
	assert_shows(REQUEST(LOG, .revision = 3), "");
	result = works(REQUEST(LOG, .revision = 2));
	assert_true(result->n_pairs == 1 && result->pairs->mod == 2 && result->revision == 2);
	for (i = 0; i < FAKE_LOG; i++)
		works(REQUEST(PROPOSE, .value = S("more")));
	fails(-ESTALE, REQUEST(LOG, .revision = 2));
	assert_int_equal(works(REQUEST(LOG))->n_pairs, FAKE_LOG);
}

static void propose_more(struct outcome *outcome)
{
	struct kv_result result = { .found = NULL };
	unsigned int i;

	outcome->then = NULL;
	for (i = 0; i < FAKE_LOG - 10; i++)
		replica_apply(&fake.replicas[0], "more", 4, &result);
}

static void test_a_log_that_is_trimmed_meanwhile_has_no_gap(void **state)
{
	struct outcome log;

	propose_more(&log);
	submit(&log, REQUEST(LOG));
	log.then = propose_more;
	run(0);
	assert_ended(&log, -ESTALE);
	assert_in_range(log.pairs, 1, 1000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_transactions),
		TEST(test_gets),
		TEST(test_spaces),
		TEST(test_nested_transactions),
		TEST(test_dependent_operations_stay_in_their_space),
		TEST(test_many_items),
		TEST(test_a_watch_shows_that_revisions_exist),
		TEST(test_a_local_get_does_not_go_back),
		TEST(test_the_limits_of_keys),
		TEST(test_the_limits_of_values_and_items),
		TEST(test_nonsense_is_refused),
		TEST(test_a_page_says_that_there_is_more),
		TEST(test_a_list_is_of_one_revision),
		TEST(test_a_list_starts_again_after_a_compaction),
		TEST(test_a_list_that_has_begun_ends_with_a_compaction),
		TEST(test_a_local_list_is_never_older_than_the_client),
		TEST(test_a_visitor_ends_a_call),
		TEST(test_watches),
		TEST(test_a_follower_misses_nothing),
		TEST(test_leases),
		TEST(test_the_limit_and_history),
		TEST(test_the_log),
		TEST(test_a_log_that_is_trimmed_meanwhile_has_no_gap),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
