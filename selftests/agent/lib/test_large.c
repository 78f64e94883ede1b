// SPDX-License-Identifier: GPL-2.0
/* Values that fit in no entry and in no answer. */
#include "harness.h"

#define MOST		PAXOS_KV_VALUE_MAX
#define ALL		PAXOS_F_PREFIX
#define VALUE		PAXOS_KV_CMD_VALUE
#define GET_ALL(prefix) \
	REQUEST(TXN, ITEMS(paxos_do(THEN, PAXOS_KV_OPERATION_GET_PREFIX, S(prefix))))

size_t __sanitizer_get_current_allocated_bytes(void);

/* No two parts of a value are the same, nor are two values of different lengths. */
static struct paxos_bytes pattern(size_t length)
{
	static u8 bytes[MOST + 1 + 251];
	unsigned int noise = 1;
	size_t i;

	if (!bytes[0])
		for (i = 0; i < sizeof(bytes); i++)
			bytes[i] = rand_r(&noise) | !i;
	return (struct paxos_bytes){ bytes + length % 251, length };
}

#define PUT_LARGE(key, length, ...) \
	REQUEST(TXN, ITEMS(paxos_put(THEN, S(key), pattern(length), 0)), __VA_ARGS__)

static u64 put(const char *key, size_t length)
{
	return works(PUT_LARGE(key, length))->revision;
}

static void assert_whole(const struct paxos_pair *pair, size_t length)
{
	assert_non_null(pair);
	assert_int_equal(pair->value.length, length);
	assert_int_equal(memcmp(pair->value.at, pattern(length).at, length), 0);
	assert_int_equal(pair->reserved[0], 0);
}

/* Put k0, k1 and so on; the length of each says which it is. */
static void put_many(unsigned int n)
{
	unsigned int i;
	char key[20];

	for (i = 0; i < n; i++) {
		snprintf(key, sizeof(key), "k%u", i);
		put(key, MOST - i);
	}
}

static void compact(void)
{
	works(REQUEST(COMPACT, .revision = works(PUT("other", ""))->revision));
}

static void test_every_size_comes_back_whole(void **state)
{
	static const size_t sizes[] = { 32700, 32768, 32769, 64000, 65536, 65537, MOST };
	const struct paxos_bytes space = S("s/");
	const struct paxos_result *result;
	u64 revision;
	size_t i;

	for (i = 0; i < MNL_ARRAY_SIZE(sizes); i++) {
		revision = works(PUT_LARGE("k", sizes[i], .space = space))->revision;
		assert_whole(works(REQUEST(GET, .space = space, .key = S("k")))->pairs, sizes[i]);
		assert_whole(works(REQUEST(LIST, .space = space, .key = S("k")))->pairs, sizes[i]);
		assert_whole(works(GET_ALL("s/"))->pairs, sizes[i]);
		result = works(REQUEST(WATCH, .space = space, .flags = ALL | PAXOS_F_BEFORE,
				       .revision = revision));
		assert_string_equal(result->pairs->key.at, "k");
		assert_whole(result->pairs, sizes[i]);
		if (i)
			assert_whole(result->pairs->before, sizes[i - 1]);
	}
}

static void test_the_limits_are_exact(void **state)
{
	/* What two keys of one byte leave for their values. */
	const size_t rest = PAXOS_KV_TXN_MAX - 32 - 2 * (16 + 1) - MOST;
	struct paxos_item items[] = {
		paxos_put(THEN, S("a"), pattern(MOST), 0),
		paxos_put(THEN, S("b"), pattern(rest + 1), 0),
	};

	assert_non_null(strstr(fails(-EMSGSIZE, PUT_LARGE("a", MOST + 1))->text, "1572864"));
	assert_int_equal(kernel.sends, 0);
	fails(-EMSGSIZE, REQUEST(TXN, .items = items, .n_items = 2));
	items[1].value = pattern(rest);
	works(REQUEST(TXN, .items = items, .n_items = 2));
	assert_whole(works(REQUEST(GET, .key = S("b")))->pairs, rest);
	items[0].section = PAXOS_KV_SECTION_IF;
	items[0].target = PAXOS_KV_TARGET_VALUE;
	items[0].what = PAXOS_KV_RELATION_EQUAL;
	assert_true(works(REQUEST(TXN, .items = items, .n_items = 2))->succeeded);
}

static void test_a_get_may_want_only_the_front(void **state)
{
	struct paxos_item item = paxos_do(THEN, PAXOS_KV_OPERATION_GET, S("a"));
	const struct paxos_result *result;

	put("a", MOST);
	item.number = 100000;
	result = works(REQUEST(TXN, ITEMS(item)));
	assert_true(result->n_pairs == 1 && result->pairs->value.length == 100000);
	item = paxos_put(THEN, S("a"), S("more"), MOST);
	item.what = PAXOS_KV_OPERATION_PUT_VALUE;
	fails(-EMSGSIZE, REQUEST(TXN, ITEMS(item)));
}

static void test_large_values_can_be_left_out(void **state)
{
	const uint32_t flags = ALL | PAXOS_F_SMALL;
	const struct paxos_result *result;

	put("a", MOST);
	put("b", 100);
	result = works(REQUEST(GET, .flags = flags));
	assert_true(result->n_pairs == 2 && !result->pairs->value.length);
	assert_whole(&result->pairs[1], 100);
	result = works(REQUEST(WATCH, .flags = flags, .revision = 1));
	assert_true(result->n_pairs == 2 && !result->pairs->value.length);
	assert_whole(&result->pairs[1], 100);
	fails(-EINVAL, REQUEST(WATCH, .flags = flags | PAXOS_F_BEFORE));
}

static void test_each_refusal_says_why(void **state)
{
	kernel.buffer = SMALL_BUFFER;
	client = client_new(1);
	assert_non_null(strstr(fails(-EMSGSIZE, PUT_LARGE("a", MOST))->text, "wmem_max"));
	put("a", 400000);
	assert_whole(works(REQUEST(GET, .key = S("a")))->pairs, 400000);
}

static void test_a_follower_outlives_an_upgrade_of_the_module(void **state)
{
	struct outcome follow;

	submit(&follow, REQUEST(WATCH, .flags = ALL | PAXOS_F_FOLLOW, .revision = 1,
				.timeout = 100));
	fake.kv_family++;
	run(200);
	client = client_new(1);
	put("a", MOST);
	run(0);
	assert_true(follow.pairs == 1 && !follow.finals);
}

static void test_pages_end_at_four_mib(void **state)
{
	const struct paxos_result *result;

	put_many(5);
	result = works(REQUEST(GET, .flags = ALL | PAXOS_F_TOTAL));
	assert_true(result->more && result->n_pairs == 2 && result->count == 5);
	result = works(REQUEST(GET, .flags = ALL, .after = result->pairs[1].key));
	assert_whole(&result->pairs[1], MOST - 3);
	result = works(GET_ALL("k"));
	assert_true(result->more && result->n_pairs == 2);
	kernel.requests[VALUE] = 0;
	assert_int_equal(works(REQUEST(GET, .flags = ALL | PAXOS_F_KEYS))->n_pairs, 5);
	assert_string_equal(show(works(REQUEST(LIST, .flags = ALL | PAXOS_F_KEYS))),
			    "k0= k1= k2= k3= k4=");
	assert_int_equal(kernel.requests[VALUE], 0);
}

static void test_a_watch_goes_on_where_its_result_ended(void **state)
{
	struct paxos_request watch = *REQUEST(WATCH, .flags = ALL | PAXOS_F_BEFORE, .revision = 1);
	const struct paxos_item items[] = {
		paxos_put(THEN, S("k0"), pattern(500000), 0),
		paxos_put(THEN, S("k1"), pattern(500001), 0),
		paxos_put(THEN, S("k2"), pattern(500002), 0),
	};
	const struct paxos_result *result;
	size_t n = 0, i;

	put_many(3);
	works(REQUEST(TXN, .items = items, .n_items = 3));
	while (n < 6) {
		result = works(&watch);
		assert_in_range(result->n_pairs, 1, 2);
		for (i = 0; i < result->n_pairs; i++, n++) {
			assert_whole(&result->pairs[i], n < 3 ? MOST - n : 500000 + n - 3);
			if (n >= 3)
				assert_whole(result->pairs[i].before, MOST - (n - 3));
		}
		watch.revision = result->revision;
		watch.sub = result->sub;
	}
	assert_int_equal(works(&watch)->n_pairs, 0);
}

static void test_a_watch_goes_on_in_the_middle_of_a_deletion(void **state)
{
	const struct paxos_result *result;

	put_many(3);
	result = works(REQUEST(TXN, ITEMS(paxos_do(THEN, PAXOS_KV_OPERATION_DELETE_PREFIX, S("")))));
	result = works(REQUEST(WATCH, .flags = ALL | PAXOS_F_BEFORE, .revision = result->revision));
	assert_int_equal(result->n_pairs, 2);
	assert_int_equal(result->pairs[1].reserved[0], 0);
	assert_whole(result->pairs[1].before, MOST - 1);
	result = works(REQUEST(WATCH, .flags = ALL | PAXOS_F_BEFORE, .revision = result->revision,
			       .sub = result->sub));
	assert_int_equal(result->n_pairs, 1);
	assert_whole(result->pairs->before, MOST - 2);
}

static size_t most_memory;
static char last_key[20];

static void check_listed(struct outcome *outcome)
{
	const size_t memory = __sanitizer_get_current_allocated_bytes();
	const struct paxos_pair *pair = outcome->last.pairs;
	char key[20];

	most_memory = memory > most_memory ? memory : most_memory;
	if (!outcome->last.partial)
		return;
	snprintf(key, sizeof(key), "%.*s", (int)pair->key.length, (const char *)pair->key.at);
	assert_true(strcmp(key, last_key) > 0);
	strcpy(last_key, key);
	if (strlen(key) == 2)
		assert_whole(pair, MOST - (key[1] - '0'));
}

static void test_a_listing_holds_one_value_at_a_time(void **state)
{
	struct outcome listing;
	size_t before;

	put_many(8);
	fill("k4-", 400, 20000);
	before = __sanitizer_get_current_allocated_bytes();
	submit(&listing, REQUEST(LIST, .flags = ALL));
	listing.then = check_listed;
	run(0);
	assert_ended(&listing, 0);
	assert_int_equal(listing.pairs, 408);
	assert_in_range(most_memory - before, MOST, MOST + (512 << 10));
}

static void test_small_requests_pass_large_ones(void **state)
{
	struct outcome reads[20], writes[20];
	unsigned int i;

	put("k", MOST);
	for (i = 0; i < 20; i++)
		submit(&reads[i], i % 2 ? REQUEST(GET, .key = S("k")) :
					  REQUEST(LIST, .key = S("k")));
	works(PUT("a", "1"));
	works(REQUEST(GET, .key = S("a")));
	assert_in_range(kernel.requests[VALUE], 1, 150);
	run(0);
	inject(FAULT_HOLD, PAXOS_KV_CMD_TXN, ALWAYS);
	for (i = 0; i < 20; i++)
		submit(&writes[i], PUT_LARGE("k", 100000));
	assert_int_equal(kernel.held, 8);
	inject(FAULT_NONE, 0);
	works(PUT("a", "2"));
	while (kernel.held)
		release(0);
	run(0);
	for (i = 0; i < 20; i++) {
		assert_ended(&reads[i], 0);
		assert_ended(&writes[i], 0);
	}
}

static void test_a_lock_outlives_values_that_are_slow_to_come(void **state)
{
	struct paxos_lock *lock = paxos_lock_start(client, PAXOS_LOCK_EXCLUSIVE, "l", S(""), 1000,
						   NULL, NULL);
	struct outcome one, all;

	put_many(2);
	fill("k9-", 100, 1000);
	inject(FAULT_HOLD, VALUE, 1);
	submit(&one, REQUEST(LIST, .key = S("k0"), .timeout = 100));
	submit(&all, REQUEST(LIST, .flags = ALL, .key = S("k"), .timeout = 100));
	run(4000);
	assert_int_equal(paxos_lock_state(lock), PAXOS_LOCK_HELD);
	release(0);
	run(0);
	assert_ended(&one, 0);
	assert_ended(&all, 0);
	assert_int_equal(all.pairs, 102);
	paxos_lock_free(lock);
}

/* Its answer names a large value, which is replaced and compacted before it is fetched. */
static struct outcome *overtaken(const struct paxos_request *request)
{
	static struct outcome outcome;

	inject(FAULT_HOLD, VALUE, 1);
	submit(&outcome, request);
	run(0);
	works(PUT("k", "new"));
	compact();
	release(0);
	run(100);
	return &outcome;
}

static void test_a_value_is_compacted_while_it_is_read(void **state)
{
	struct outcome *outcome;
	u64 revision;

	put("k", MOST);
	assert_string_equal(overtaken(REQUEST(GET, .key = S("k")))->shown, "k=new");
	put("k", MOST);
	assert_string_equal(overtaken(REQUEST(LIST, .flags = ALL, .key = S("k")))->shown, "k=new");
	revision = put("k", MOST);
	assert_ended(overtaken(REQUEST(GET, .key = S("k"), .revision = revision)), -ESTALE);
	revision = put("k", MOST);
	assert_ended(overtaken(REQUEST(WATCH, .key = S("k"), .revision = revision)), -ESTALE);
	works(PUT("a", "1"));
	put("k", MOST);
	outcome = overtaken(GET_ALL(""));
	assert_ended(outcome, 0);
	assert_true(outcome->last.more);
	assert_string_equal(outcome->shown, "a=1");
	put("k", MOST);
	outcome = overtaken(REQUEST(LIST, .flags = ALL));
	assert_ended(outcome, -ESTALE);
	assert_string_equal(outcome->shown, "a=1");
	put("k", MOST);
	revision = works(PUT("k", "small"))->revision;
	outcome = overtaken(REQUEST(WATCH, .key = S("k"), .flags = PAXOS_F_BEFORE,
				    .revision = revision));
	assert_ended(outcome, 0);
	assert_string_equal(outcome->shown, "k=small");
}

static void test_a_watch_from_now_fails_rather_than_skips_a_value(void **state)
{
	struct outcome watch;

	submit(&watch, REQUEST(WATCH, .key = S("k"), .timeout = 60000));
	inject(FAULT_REFUSE, VALUE, ALWAYS, -ENOMEM, "no memory");
	put("k", MOST);
	run(6000);
	assert_ended(&watch, -ENOMEM);
}

static void test_cancelling_lets_the_next_one_have_its_value(void **state)
{
	struct outcome reads[4];
	unsigned int i;

	put("k", MOST);
	fill("k-", 100, 1000);
	inject(FAULT_HOLD, VALUE, 1);
	for (i = 0; i < 4; i++) {
		submit(&reads[i], i == 1 ? REQUEST(LIST, .flags = ALL) :
					   REQUEST(GET, .key = S("k")));
		run(0);
	}
	for (i = 3; i--;)
		paxos_cancel(reads[i].call);
	run(0);
	assert_ended(&reads[3], 0);
	release(0);
	/* The client is closed in the middle of these. */
	inject(FAULT_HOLD, VALUE, 1);
	submit(&reads[0], REQUEST(LIST, .flags = ALL));
	submit(&reads[1], REQUEST(GET, .key = S("k")));
	run(0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_every_size_comes_back_whole),
		TEST(test_the_limits_are_exact),
		TEST(test_each_refusal_says_why),
		TEST(test_a_get_may_want_only_the_front),
		TEST(test_large_values_can_be_left_out),
		TEST(test_a_follower_outlives_an_upgrade_of_the_module),
		TEST(test_pages_end_at_four_mib),
		TEST(test_a_watch_goes_on_where_its_result_ended),
		TEST(test_a_watch_goes_on_in_the_middle_of_a_deletion),
		TEST(test_a_listing_holds_one_value_at_a_time),
		TEST(test_small_requests_pass_large_ones),
		TEST(test_a_lock_outlives_values_that_are_slow_to_come),
		TEST(test_a_value_is_compacted_while_it_is_read),
		TEST(test_a_watch_from_now_fails_rather_than_skips_a_value),
		TEST(test_cancelling_lets_the_next_one_have_its_value),
	};

	return cmocka_run_group_tests_name("large values", tests, NULL, NULL);
}
