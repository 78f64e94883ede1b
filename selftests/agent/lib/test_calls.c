// SPDX-License-Identifier: GPL-2.0
/* Many calls at once: their order, batches, cancelling, and flow control. */
#include "harness.h"

#define TXN	PAXOS_KV_CMD_TXN
#define GET	PAXOS_KV_CMD_GET
#define MANY	1000

static struct outcome many[MANY];

static void test_answers_come_in_any_order(void **state)
{
	char key[20], pair[30];
	unsigned int i;

	fill("k", 50, 1);
	inject(FAULT_HOLD, GET, 50);
	for (i = 0; i < 50; i++) {
		sprintf(key, "k%05u", i);
		submit(&many[i], REQUEST(GET, .key = S(key)));
	}
	for (i = 0; kernel.held; i++) {
		release(i * 7 % kernel.held);
		if (i % 3)
			run(0);
	}
	run(0);
	for (i = 0; i < 50; i++) {
		assert_ended(&many[i], 0);
		sprintf(pair, "k%05u=x", i);
		assert_string_equal(many[i].shown, pair);
	}
}

static void test_batches_keep_their_order(void **state)
{
	unsigned int i;

	paxos_client_set_batch(client, true);
	for (i = 0; i < 200; i++)
		submit(&many[i], PUT("a", i == 100 ? filler(30000) : "1"));
	/* The first one has nothing to wait for. */
	assert_int_equal(kernel.requests[TXN], 1);
	paxos_client_flush(client);
	assert_int_equal(kernel.requests[TXN], 200);
	assert_in_range(kernel.sends, 3, 4);
	run(0);
	for (i = 0; i < 200; i++) {
		assert_ended(&many[i], 0);
		assert_int_equal(many[i].last.revision, i + 1);
	}
	assert_int_equal(paxos_client_seen(client), 200);
}

static void test_a_batch_that_fails_is_sent_again(void **state)
{
	unsigned int i;

	paxos_client_set_batch(client, true);
	for (i = 0; i < 10; i++)
		submit(&many[i], PUT("a", "1"));
	inject(FAULT_SEND, TXN, 1, -ENOBUFS);
	run(100);
	for (i = 0; i < 10; i++)
		assert_ended(&many[i], 0);
	assert_int_equal(kernel.requests[TXN], 10);
}

static void test_without_batches_nothing_waits(void **state)
{
	submit(&many[0], PUT("a", "1"));
	submit(&many[1], PUT("a", "2"));
	assert_int_equal(kernel.requests[TXN], 2);
}

static void test_cancel_in_every_state(void **state)
{
	struct outcome sent, queued, paused, refused, probing, waiting;

	kernel.buffer = 4096;
	paxos_cancel(NULL);
	submit(&sent, PUT("sent", "1"));
	submit(&queued, PUT("queued", "1"));
	paxos_cancel(queued.call);
	paxos_cancel(sent.call);
	run(0);
	inject(FAULT_REFUSE, TXN, 1, -ENOLINK, "no leader");
	submit(&paused, PUT("paused", "1"));
	run(0);
	paxos_cancel(paused.call);
	submit(&refused, PUT(filler(2000), "1"));
	paxos_cancel(refused.call);
	submit(&probing, REQUEST(LIST, .flags = PAXOS_F_PREFIX));
	paxos_cancel(probing.call);
	submit(&waiting, REQUEST(WATCH, .flags = PAXOS_F_PREFIX | PAXOS_F_FOLLOW));
	paxos_cancel(waiting.call);
	run(20000);
	assert_int_equal(sent.finals + queued.finals + paused.finals + refused.finals +
			 probing.finals + waiting.finals, 0);
	assert_int_equal(kernel.requests[GET], 0);
	assert_int_equal(kernel.requests[PAXOS_KV_CMD_WATCH], 1);
	assert_string_equal(show(works(REQUEST(LIST, .flags = PAXOS_F_PREFIX))), "sent=1");
}

static void test_a_cancelled_call_is_not_retried(void **state)
{
	inject(FAULT_REFUSE, TXN, 1, -ENOLINK, "no leader");
	submit(&many[0], PUT("a", "1"));
	paxos_cancel(many[0].call);
	run(1000);
	assert_int_equal(kernel.requests[TXN], 1);
}

static void cancel_self(struct outcome *outcome)
{
	paxos_cancel(outcome->call);
}

static void test_a_callback_cancels_its_own_call(void **state)
{
	fill("k", 100, 1000);
	submit(&many[0], REQUEST(LIST, .flags = PAXOS_F_PREFIX));
	submit(&many[1], REQUEST(WATCH, .flags = PAXOS_F_PREFIX | PAXOS_F_FOLLOW, .revision = 1));
	submit(&many[2], PUT("a", "1"));
	submit(&many[3], REQUEST(PUSH, .key = S("q"), .id = S("1")));
	many[0].then = cancel_self;
	many[1].then = cancel_self;
	many[2].then = cancel_self;
	many[3].then = cancel_self;
	run(10000);
	assert_int_equal(many[0].partials, 1);
	assert_int_equal(many[1].partials, 1);
	assert_int_equal(many[0].finals + many[1].finals, 0);
	assert_ended(&many[2], 0);
	assert_ended(&many[3], 0);
	assert_int_equal(works(REQUEST(LIST, .flags = PAXOS_F_PREFIX, .key = S("k")))->n_pairs,
			 100);
}

static void cancel_others(struct outcome *outcome)
{
	unsigned int i;

	for (i = 0; i < 5; i++)
		if (&many[i] != outcome)
			paxos_cancel(many[i].call);
}

/* Their answers are in the socket already; or the same timer has found them. */
static void test_a_callback_cancels_others(void **state)
{
	unsigned int round, i, finals;

	for (round = 0; round < 2; round++) {
		inject(FAULT_SILENCE, TXN, 5 * round);
		for (i = 0; i < 5; i++) {
			submit(&many[i], PUT("a", "1"));
			many[i].then = cancel_others;
		}
		run(10000);
		for (i = 0, finals = 0; i < 5; i++)
			finals += many[i].finals;
		assert_int_equal(finals, 1);
	}
}

static void block_and_submit(struct outcome *outcome)
{
	assert_int_equal(paxos_client_dispatch(client, 0), -EDEADLK);
	fails(-EDEADLK, PUT("never", "1"));
	submit(&many[1], PUT("b", "2"));
}

static void test_a_callback_submits_but_cannot_block(void **state)
{
	submit(&many[0], PUT("a", "1"));
	many[0].then = block_and_submit;
	run(0);
	assert_ended(&many[1], 0);
	assert_string_equal(show(works(REQUEST(LIST, .flags = PAXOS_F_PREFIX))), "a=1 b=2");
}

static void test_close_with_calls_in_flight(void **state)
{
	unsigned int i;

	fill("k", 2000, 100);
	submit(&many[0], REQUEST(LIST, .flags = PAXOS_F_PREFIX));
	while (!many[0].partials)
		paxos_client_dispatch(client, -1);
	submit(&many[1], REQUEST(WATCH, .key = S("a")));
	submit(&many[2], REQUEST(POP, .key = S("q"), .number = 10000));
	submit(&many[3], PUT(filler(2000), "1"));
	paxos_client_set_batch(client, true);
	submit(&many[4], PUT("last", "words"));
	client_close(client);
	for (i = 1; i < 5; i++)
		assert_int_equal(many[i].finals, 0);
	client = client_new(1);
	assert_string_equal(show(works(REQUEST(GET, .key = S("last")))), "last=words");
}

/* harness_stop() checks that no answer was dropped. */
static void test_large_answers_never_overflow(void **state)
{
	const struct paxos_request *requests[] = {
		REQUEST(GET, .flags = PAXOS_F_PREFIX),
		REQUEST(WATCH, .flags = PAXOS_F_PREFIX | PAXOS_F_NOWAIT, .revision = 1),
		REQUEST(WATCH, .flags = PAXOS_F_PREFIX, .revision = 1),
		REQUEST(TXN, ITEMS(paxos_do(THEN, PAXOS_KV_OPERATION_GET_PREFIX, S("k")))),
	};
	unsigned int i;

	kernel.buffer = SMALL_BUFFER;
	fill("k", 3, 24000);
	for (i = 0; i < MANY; i++)
		submit(&many[i], requests[i % MNL_ARRAY_SIZE(requests)]);
	run(0);
	for (i = 0; i < MANY; i++) {
		assert_ended(&many[i], 0);
		assert_int_equal(many[i].pairs, i % MNL_ARRAY_SIZE(requests) == 3 ? 3 : 2);
	}
}

static void test_small_answers_never_overflow(void **state)
{
	unsigned int i;

	kernel.buffer = SMALL_BUFFER;
	for (i = 0; i < MANY; i++)
		submit(&many[i], PUT("a", "1"));
	assert_in_range(kernel.requests[TXN], 50, 500);
	run(0);
	for (i = 0; i < MANY; i++)
		assert_int_equal(many[i].last.revision, i + 1);
}

/* Its answer still comes, and needs its room. */
static void test_cancelled_calls_never_overflow(void **state)
{
	unsigned int i;

	kernel.buffer = SMALL_BUFFER;
	fill("k", 2, 24000);
	for (i = 0; i < 100; i++) {
		submit(&many[i], REQUEST(GET, .flags = PAXOS_F_PREFIX));
		paxos_cancel(many[i].call);
	}
	works(REQUEST(GET, .flags = PAXOS_F_PREFIX));
}

/* It was never sent, so it is not unknown. */
static void test_a_call_without_room_times_out(void **state)
{
	kernel.buffer = 4096;
	inject(FAULT_HOLD, TXN, 1);
	submit(&many[0], PUT("a", "1"));
	fails(-EAGAIN, PUT("b", "1", .timeout = 100));
	assert_int_equal(kernel.requests[TXN], 1);
}

static void test_waiting_watches_starve_nothing(void **state)
{
	unsigned int i;
	u64 begun;

	kernel.buffer = SMALL_BUFFER;
	works(PUT("k", "1"));
	for (i = 0; i < 500; i++)
		submit(&many[i], REQUEST(WATCH, .key = S("w"), .revision = 2, .timeout = 30000));
	run(100);
	begun = fake.now;
	works(REQUEST(KEEP, .lease = works(REQUEST(GRANT, .ttl = 1000))->lease));
	works(REQUEST(GET, .key = S("k")));
	works(REQUEST(LIST, .key = S("k")));
	works(REQUEST(WATCH, .flags = PAXOS_F_NOWAIT, .key = S("k"), .revision = 1));
	works(PUT("w", filler(30000)));
	assert_int_equal(fake.now, begun);
	run(1000);
	for (i = 0; i < 500; i++) {
		assert_ended(&many[i], 0);
		assert_int_equal(many[i].pairs, 1);
	}
}

static void test_one_client_has_all_the_watches_of_its_host(void **state)
{
	struct outcome *watches = calloc(WATCHES_MAX + 1, sizeof(*watches));
	unsigned int i;

	for (i = 0; i <= WATCHES_MAX; i++)
		submit(&watches[i], REQUEST(WATCH, .key = S("w"), .revision = 1,
					    .timeout = i < WATCHES_MAX ? 30000 : 50));
	run(100);
	assert_ended(&watches[WATCHES_MAX], -EAGAIN);
	works(PUT("w", "1"));
	run(0);
	for (i = 0; i < WATCHES_MAX; i++)
		assert_string_equal(watches[i].shown, "w=1");
	assert_int_equal(fake.replicas[0].n_watches[1], 0);
	free(watches);
}

static void test_dumps_starve_nothing(void **state)
{
	struct outcome put, watch;
	unsigned int i;

	kernel.buffer = SMALL_BUFFER;
	fill("k", 100, 1000);
	inject(FAULT_HOLD, GET, ALWAYS);
	for (i = 0; i < 200; i++)
		submit(&many[i], REQUEST(LIST, .flags = PAXOS_F_PREFIX, .key = S("k")));
	run(0);
	submit(&watch, REQUEST(WATCH, .key = S("a"), .revision = 101));
	submit(&put, PUT("a", "1"));
	run(0);
	assert_ended(&put, 0);
	assert_ended(&watch, 0);
	inject(FAULT_NONE, 0);
	while (kernel.held)
		release(0);
	run(0);
	for (i = 0; i < 200; i++) {
		assert_ended(&many[i], 0);
		assert_int_equal(many[i].pairs, 100);
	}
}

static void test_renewals_wait_for_nothing(void **state)
{
	unsigned int i;
	u64 lease;

	kernel.buffer = SMALL_BUFFER;
	lease = works(REQUEST(GRANT, .ttl = 1000))->lease;
	inject(FAULT_HOLD, TXN, ALWAYS);
	for (i = 0; i < MANY; i++)
		submit(&many[i], PUT("a", "1"));
	works(REQUEST(KEEP, .lease = lease, .timeout = 100));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_answers_come_in_any_order),
		TEST(test_batches_keep_their_order),
		TEST(test_a_batch_that_fails_is_sent_again),
		TEST(test_without_batches_nothing_waits),
		TEST(test_cancel_in_every_state),
		TEST(test_a_cancelled_call_is_not_retried),
		TEST(test_a_callback_cancels_its_own_call),
		TEST(test_a_callback_cancels_others),
		TEST(test_a_callback_submits_but_cannot_block),
		TEST(test_close_with_calls_in_flight),
		TEST(test_large_answers_never_overflow),
		TEST(test_small_answers_never_overflow),
		TEST(test_cancelled_calls_never_overflow),
		TEST(test_a_call_without_room_times_out),
		TEST(test_waiting_watches_starve_nothing),
		TEST(test_one_client_has_all_the_watches_of_its_host),
		TEST(test_dumps_starve_nothing),
		TEST(test_renewals_wait_for_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
