// SPDX-License-Identifier: GPL-2.0
/* Long keys, bulk and initial limits, and what clients see that have not asked for them. */
#include "harness.h"

#define LONGEST		PAXOS_KV_LONG_KEY_MAX
#define ALL		PAXOS_F_PREFIX
#define ON_ALL(what)	REQUEST(TXN, ITEMS(paxos_do(THEN, PAXOS_KV_OPERATION_##what, S(""))))

#define says(words, result) assert_non_null(strstr((result)->text, words))

/* Put "a" in revision 2, and the longest key in 3. Returns their lease. */
static u64 put_both(void)
{
	const u64 lease = works(REQUEST(GRANT, .ttl = 60000))->lease;

	paxos_client_set_long_keys(client, true);
	works(REQUEST(TXN, ITEMS(paxos_put(THEN, S("a"), S("1"), lease))));
	works(REQUEST(TXN, ITEMS(paxos_put(THEN, S(filler(LONGEST)), S("2"), lease))));
	return lease;
}

static void assert_both(const struct paxos_result *result)
{
	assert_int_equal(result->n_pairs, 2);
	assert_int_equal(result->pairs[1].key.length, LONGEST);
}

static void test_every_request_takes_long_keys(void **state)
{
	const u64 lease = put_both();
	struct outcome list;

	assert_int_equal(paxos_client_key_max(client), LONGEST);
	assert_both(works(REQUEST(GET, .flags = ALL)));
	assert_both(works(REQUEST(GET, .flags = PAXOS_F_RANGE, .end = S(filler(LONGEST + 1)))));
	assert_both(works(REQUEST(WATCH, .flags = ALL, .revision = 1)));
	assert_both(works(REQUEST(LEASE, .flags = PAXOS_F_KEYS, .lease = lease)));
	assert_both(works(ON_ALL(GET_PREFIX)));
	submit(&list, REQUEST(LIST, .flags = ALL));
	run(0);
	assert_int_equal(list.pairs, 2);
	assert_false(works(REQUEST(GET, .flags = ALL, .after = S(filler(LONGEST))))->n_pairs);
	says("4352 bytes", fails(-ENAMETOOLONG, PUT(filler(LONGEST), "", .space = S("/"))));
}

/* It sends what released programs and libraries do. */
static void test_another_client_is_never_given_one(void **state)
{
	const u64 lease = put_both();
	const struct paxos_result *result;
	struct outcome list;

	client = client_new(1);
	result = works(REQUEST(GET, .flags = ALL | PAXOS_F_TOTAL));
	assert_true(result->n_pairs == 1 && result->more && result->count == 2);
	says("upgrade", fails(-EMSGSIZE, REQUEST(GET, .flags = ALL, .after = S("a"))));
	assert_int_equal(works(REQUEST(WATCH, .flags = ALL, .revision = 1))->n_pairs, 1);
	fails(-EMSGSIZE, REQUEST(WATCH, .flags = ALL, .revision = 3));
	fails(-EMSGSIZE, REQUEST(LEASE, .flags = PAXOS_F_KEYS, .lease = lease));
	fails(PAXOS_UNKNOWN, ON_ALL(GET_PREFIX));
	submit(&list, REQUEST(LIST, .flags = ALL));
	run(0);
	assert_ended(&list, -EMSGSIZE);
	assert_int_equal(list.pairs, 1);
	assert_int_equal(paxos_client_key_max(client), PAXOS_KV_KEY_MAX);
	says("1024 bytes", fails(-ENAMETOOLONG, PUT(filler(1025), "")));
	assert_int_equal(works(ON_ALL(DELETE_PREFIX))->count, 2);
}

static void test_the_prefixes_of_recipes_have_none(void **state)
{
	static const char *const spaces[] = { "lock/a/", "elect/", "queue/", "service/", "dlm/" };

	paxos_client_set_long_keys(client, true);
	for (size_t i = 0; i < MNL_ARRAY_SIZE(spaces); i++)
		says("below lock/",
		     fails(-ENAMETOOLONG, PUT(filler(1024), "", .space = S(spaces[i]))));
	works(PUT(filler(1024), "", .space = S("locks/")));
	works(PUT(filler(1024), "", .space = S("etcd/lock/")));
}

static void test_the_longest_key_can_be_asked_for(void **state)
{
	paxos_client_set_long_keys(client, true);
	assert_false(works(REQUEST(GET, .key = S(filler(LONGEST))))->n_pairs);
}

static void test_a_transaction_is_bulk_only_if_it_says_so(void **state)
{
	const struct paxos_item put = paxos_put(THEN, S("a"), S(filler(1 << 20)), 0);
	struct paxos_request txn = *REQUEST(TXN, ITEMS(put, put, put, put, put, put, put, put));

	txn.n_items = 7;
	fails(-EMSGSIZE, &txn);
	txn.flags = PAXOS_F_BULK;
	works(&txn);
	txn.n_items = 8;
	says("8388608", fails(-EMSGSIZE, &txn));
	fails(-EINVAL, REQUEST(GET, .flags = PAXOS_F_BULK));
}

static void test_the_initial_limit_gives_way_to_any_other(void **state)
{
	const struct paxos_request *raise =
		REQUEST(LIMIT, .flags = PAXOS_F_INITIAL, .number = 2 * KV_LIMIT_DEFAULT);
	struct outcome raced;

	inject(FAULT_HOLD, PAXOS_KV_CMD_LIMIT, 1);
	submit(&raced, raise);
	works(REQUEST(LIMIT, .number = KV_LIMIT_DEFAULT));
	/* as if it had been proposed before */
	fake.replicas[0].store.limit_said = false;
	release(0);
	run(0);
	assert_ended(&raced, -EEXIST);
	assert_int_equal(works(REQUEST(INFO))->info.limit, KV_LIMIT_DEFAULT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_every_request_takes_long_keys),
		TEST(test_another_client_is_never_given_one),
		TEST(test_the_prefixes_of_recipes_have_none),
		TEST(test_the_longest_key_can_be_asked_for),
		TEST(test_a_transaction_is_bulk_only_if_it_says_so),
		TEST(test_the_initial_limit_gives_way_to_any_other),
	};

	return cmocka_run_group_tests_name("long keys", tests, NULL, NULL);
}
