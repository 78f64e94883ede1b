// SPDX-License-Identifier: GPL-2.0
/* Transactions that are queued together share a message, and keep their own results. */
#include "harness.h"

#define SINGLES	(kernel.requests[PAXOS_KV_CMD_TXN] - kernel.batched)
#define BATCHES	kernel.requests[PAXOS_KV_CMD_TXNS]

static struct outcome outcomes[200];

/* Nothing is sent before the next run(). */
static void begin(void)
{
	static struct outcome first;

	memset(outcomes, 0, sizeof(outcomes));
	paxos_client_set_batch(client, true);
	first = (struct outcome){ 0 };
	submit(&first, REQUEST(BARRIER));
	kernel.batched = kernel.requests[PAXOS_KV_CMD_TXN];
	BATCHES = 0;
}

static void append(unsigned int count)
{
	for (unsigned int i = 0; i < count; i++)
		submit(&outcomes[i], PUT("a", "1"));
}

static void assert_all(unsigned int count, int error, uint64_t version)
{
	const struct paxos_result *result = works(REQUEST(GET, .key = S("a")));

	for (unsigned int i = 0; i < count; i++)
		assert_ended(&outcomes[i], error);
	assert_int_equal(result->n_pairs ? result->pairs->version : 0, version);
}

static void test_each_has_its_own_result(void **state)
{
	begin();
	submit(&outcomes[0], PUT("a", "1", .space = S("x/")));
	submit(&outcomes[1], REQUEST(GET, .key = S("other")));
	submit(&outcomes[2], REQUEST(TXN, ITEMS(paxos_put(THEN, S("b"), S("2"), 99))));
	submit(&outcomes[3], REQUEST(TXN, .space = S("x/"),
				     ITEMS(paxos_do(THEN, PAXOS_KV_OPERATION_GET, S("a")))));
	run(10);
	assert_true(BATCHES == 1 && !SINGLES);
	assert_ended(&outcomes[0], 0);
	assert_ended(&outcomes[1], 0);
	assert_ended(&outcomes[2], -EKEYEXPIRED);
	assert_string_equal(outcomes[3].shown, "a=1");
	assert_int_equal(outcomes[3].last.revision, outcomes[0].last.revision + 2);
}

static void test_a_batch_has_limits(void **state)
{
	begin();
	append(66);
	run(10);
	assert_true(BATCHES == 3 && !SINGLES);
	assert_all(66, 0, 66);
	begin();
	for (unsigned int i = 0; i < 6; i++)
		submit(&outcomes[i], PUT("a", filler(PAXOS_KV_TXNS_SIZE / 3 - 27 + (i > 3))));
	run(10);
	assert_true(BATCHES == 1 && SINGLES == 3);
	assert_all(6, 0, 72);
}

static void test_some_go_alone_in_their_turn(void **state)
{
	struct paxos_item range = paxos_if(PAXOS_KV_TARGET_RANGE_VALUE, S("a"),
					   PAXOS_KV_RELATION_EQUAL, 1);

	range.value = S("b1");
	begin();
	submit(&outcomes[0], PUT("a", "1"));
	submit(&outcomes[1], PUT("a", filler(1000)));
	submit(&outcomes[2], PUT("a", "1"));
	submit(&outcomes[3], PUT("a", "1", .timeout = 300));
	submit(&outcomes[4], PUT("a", "1"));
	submit(&outcomes[5], REQUEST(TXN, ITEMS(range)));
	submit(&outcomes[6], PUT("a", "1"));
	paxos_client_set_reserve(client, PAXOS_KV_RESERVE_ALL);
	submit(&outcomes[7], PUT("a", "1"));
	run(10);
	assert_true(!BATCHES && SINGLES == 8);
	for (unsigned int i = 1; i < 8; i++)
		assert_int_equal(outcomes[i].last.revision, outcomes[0].last.revision + i);
}

static void test_after_a_refusal_they_go_alone_for_a_while(void **state)
{
	begin();
	inject(FAULT_REFUSE, .cmd = PAXOS_KV_CMD_TXNS, .times = ALWAYS, .error = -EOPNOTSUPP);
	append(5);
	paxos_cancel(outcomes[4].call);
	run(1);
	assert_true(BATCHES == 1 && SINGLES == 4);
	assert_all(4, 0, 4);
	begin();
	append(5);
	run(11000);
	assert_true(!BATCHES && SINGLES == 5);
	begin();
	append(5);
	run(1);
	assert_int_equal(BATCHES, 1);
}

static void test_closing_sends_no_batch(void **state)
{
	struct paxos_client *closed = client_new(1);

	paxos_client_set_batch(closed, true);
	inject(FAULT_REFUSE, .cmd = PAXOS_KV_CMD_TXNS, .times = ALWAYS, .error = -EOPNOTSUPP);
	for (unsigned int i = 0; i < 5; i++)
		assert_non_null(paxos_submit(closed, PUT("a", "1"), NULL, NULL));
	client_close(closed);
	assert_all(0, 0, 5);
}

static void test_a_busy_kernel_gets_a_batch_again(void **state)
{
	begin();
	inject(FAULT_REFUSE, .cmd = PAXOS_KV_CMD_TXNS, .times = 2, .error = -EAGAIN);
	append(5);
	run(200);
	assert_true(BATCHES == 3 && !SINGLES);
	assert_all(5, 0, 5);
}

static void test_what_is_not_chosen_goes_alone(void **state)
{
	begin();
	inject(FAULT_NOT_CHOSEN, .cmd = PAXOS_KV_CMD_TXNS, .times = 1);
	append(5);
	run(1);
	assert_true(BATCHES == 1 && SINGLES == 5);
	assert_all(5, 0, 5);
}

static void test_an_unknown_outcome_is_not_repeated(void **state)
{
	for (enum fault_kind kind = FAULT_UNKNOWN; kind <= FAULT_SILENCE; kind++) {
		begin();
		inject(kind, .cmd = PAXOS_KV_CMD_TXNS, .times = 1);
		append(5);
		run(20000);
		assert_true(BATCHES == 1 && !SINGLES);
		assert_all(5, PAXOS_UNKNOWN, 5 * (kind - FAULT_UNKNOWN + 1));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_each_has_its_own_result),
		TEST(test_a_batch_has_limits),
		TEST(test_some_go_alone_in_their_turn),
		TEST(test_after_a_refusal_they_go_alone_for_a_while),
		TEST(test_closing_sends_no_batch),
		TEST(test_a_busy_kernel_gets_a_batch_again),
		TEST(test_what_is_not_chosen_goes_alone),
		TEST(test_an_unknown_outcome_is_not_repeated),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
