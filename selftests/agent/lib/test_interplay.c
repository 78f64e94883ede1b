// SPDX-License-Identifier: GPL-2.0
/* What goes wrong only when two things meet: a lock and a backlog, a loss and a watch. */
#include "harness.h"

static struct outcome outcomes[8];

static struct paxos_lock *hold(struct paxos_client *holder, enum paxos_lock_kind kind,
			       uint32_t ttl)
{
	struct paxos_lock *lock = paxos_lock_start(holder, kind, "l", S("0"), ttl,
						   NULL, NULL);

	assert_int_equal(paxos_lock_wait(lock, -1), 0);
	return lock;
}

static void free_when_ended(void *context, struct paxos_lock *lock)
{
	if (paxos_lock_state(lock) == PAXOS_LOCK_ENDED)
		paxos_lock_free(lock);
}

static void a_lock_may_be_freed_during_its_wait(void **state)
{
	inject(FAULT_NOT_CHOSEN, .cmd = PAXOS_KV_CMD_GRANT, .times = ALWAYS);
	assert_int_equal(paxos_lock_wait(paxos_lock_start(client, PAXOS_LOCK_EXCLUSIVE,
							  "l", S(""), 2000,
							  free_when_ended, NULL), -1),
			 -ENOLINK);
}

static void release_when_held(void *context, struct paxos_lock *lock)
{
	if (paxos_lock_state(lock) == PAXOS_LOCK_HELD)
		*(int *)context = paxos_lock_release(lock);
}

static void a_release_in_a_callback_still_ends_the_lease(void **state)
{
	int error = 0;

	paxos_lock_free(NULL);
	paxos_lock_start(client, PAXOS_LOCK_ELECTION, "l", S(""), 60000,
			 release_when_held, &error);
	run(100);
	assert_int_equal(error, -EDEADLK);
	assert_int_equal(paxos_election_leader(client, "l")->n_pairs, 0);
}

static void slow_reads_delay_neither_locks_nor_local_reads(void **state)
{
	struct paxos_lock *lock;
	int i;

	kernel.buffer = SMALL_BUFFER;
	lock = hold(client, PAXOS_LOCK_EXCLUSIVE, 2000);
	inject(FAULT_HOLD, .cmd = PAXOS_KV_CMD_GET, .times = 6);
	for (i = 0; i < 7; i++)
		submit(&outcomes[i], REQUEST(GET, .key = S("a")));
	works(REQUEST(GET, .key = S("a"), .flags = PAXOS_F_LOCAL, .timeout = 1000));
	run(1800);
	assert_int_equal(paxos_lock_state(lock), PAXOS_LOCK_HELD);
	paxos_lock_free(lock);
}

static void renewals_do_not_wait_for_a_watch(void **state)
{
	struct paxos_lock *lock;

	inject(FAULT_SILENCE, .cmd = PAXOS_KV_CMD_WATCH, .times = ALWAYS);
	lock = hold(client, PAXOS_LOCK_EXCLUSIVE, 2000);
	run(10000);
	assert_int_equal(paxos_lock_state(lock), PAXOS_LOCK_HELD);
	paxos_lock_free(lock);
}

/* The host is applying a long entry: only keeps and local reads are answered. */
static void renewals_wait_for_no_write_and_no_barrier(void **state)
{
	static const unsigned int commands[] = { PAXOS_KV_CMD_BARRIER, PAXOS_KV_CMD_TXN };
	struct paxos_lock *lock = hold(client, PAXOS_LOCK_ELECTION, 1000);
	unsigned int i;

	for (i = 0; i < 2; i++) {
		inject(FAULT_HOLD, .cmd = commands[i], .times = ALWAYS);
		paxos_lock_set(lock, S(filler(i + 1)));
		run(10000);
		assert_int_equal(paxos_lock_state(lock), PAXOS_LOCK_HELD);
	}
	inject(FAULT_NONE, 0);
	while (kernel.held)
		release(0);
	run(100);
	assert_string_equal(paxos_election_leader(client, "l")->pairs->value.at, "xx");
	paxos_lock_free(lock);
}

/* The replica was loaded again, and a keep overtakes what it has yet to apply. */
static void a_keep_never_lowers_what_was_seen(void **state)
{
	const u64 now = fake.now;
	u64 seen;

	fill("k", 10, 1);
	seen = paxos_client_seen(client);
	fake_stop();
	fake_start(now);
	works(REQUEST(KEEP, .lease = paxos_call(client_new(1),
						REQUEST(GRANT, .ttl = 1000))->lease));
	assert_int_equal(paxos_client_seen(client), seen);
}

static void the_ten_thousandth_lock_costs_what_the_first_does(void **state)
{
	size_t first = 0;
	unsigned int i;

	works(REQUEST(INFO));
	for (i = 0; i < 10000; i++) {
		kernel.received = 0;
		assert_int_equal(paxos_lock_release(hold(client, PAXOS_LOCK_EXCLUSIVE, 10000)), 0);
		run(0);
		first = first ?: kernel.received;
	}
	/* Its key has more digits. */
	assert_in_range(kernel.received, first, first + first / 10);
}

static void a_late_value_does_not_replace_a_newer_one(void **state)
{
	struct paxos_lock *lock = hold(client, PAXOS_LOCK_ELECTION, 20000);

	inject(FAULT_HOLD, .cmd = PAXOS_KV_CMD_TXN, .times = 1);
	paxos_lock_set(lock, S("old"));
	run(100);
	paxos_lock_set(lock, S("new"));
	run(12000);
	assert_string_equal(paxos_election_leader(client, "l")->pairs->value.at, "new");
	release(0);
	assert_string_equal(paxos_election_leader(client, "l")->pairs->value.at, "new");
	paxos_lock_free(lock);
}

static void attempts_leave_few_watches_in_the_kernel(void **state)
{
	struct paxos_lock *held = hold(client_new(1), PAXOS_LOCK_EXCLUSIVE, 60000);
	struct paxos_lock *lock;
	int i;

	for (i = 0; i < 1100; i++) {
		lock = paxos_lock_start(client, PAXOS_LOCK_EXCLUSIVE, "l", S(""), 60000,
					NULL, NULL);
		assert_int_equal(paxos_lock_wait(lock, 0), -EBUSY);
		paxos_lock_release(lock);
		run(10);
	}
	assert_in_range(fake.replicas[0].n_watches[1], 1, 50);
	paxos_lock_free(held);
}

static void a_watch_from_now_fails_rather_than_skips(void **state)
{
	works(PUT("a", "0"));
	inject(FAULT_SILENCE, .cmd = PAXOS_KV_CMD_WATCH, .times = 1);
	submit(outcomes, REQUEST(WATCH, .key = S("a"), .flags = PAXOS_F_FOLLOW));
	works(PUT("a", "1"));
	run(8000);
	assert_ended(outcomes, -ETIMEDOUT);
}

static void a_change_is_not_sent_after_its_time(void **state)
{
	const u64 later = fake.now + 60000;

	paxos_client_set_batch(client, true);
	submit(&outcomes[0], PUT("a", "1"));
	submit(&outcomes[1], PUT("late", "1", .timeout = 100));
	while (fake.now < later)
		clock_step(later);
	run(10);
	assert_ended(&outcomes[1], -EAGAIN);
	assert_int_equal(kernel.requests[PAXOS_KV_CMD_TXN], 1);
}

/* The harness fails the test if an answer overflows. */
static void a_repeated_read_keeps_room_for_its_first_answer(void **state)
{
	int i;

	kernel.buffer = SMALL_BUFFER;
	works(PUT("big", filler(30000)));
	works(PUT("big2", filler(17000)));
	inject(FAULT_HOLD, .cmd = PAXOS_KV_CMD_WATCH, .times = ALWAYS);
	for (i = 0; i < 6; i++)
		submit(&outcomes[i], REQUEST(WATCH, .key = S("big"), .revision = 1,
					     .flags = PAXOS_F_PREFIX));
	for (i = 0; i < 2; i++) {
		overrun_all();
		run(1);
	}
	assert_true(kernel.held > 6);
	while (kernel.held)
		release(0);
	run(1);
	for (i = 0; i < 6; i++)
		assert_ended(&outcomes[i], 0);
}

static void a_new_group_is_reported_once(void **state)
{
	u64 now;

	fill("k", 500, 1);
	now = fake.now;
	fake_stop();
	fake_start(now);
	fails(-ESTALE, REQUEST(LIST, .key = S("a")));
	works(REQUEST(LIST, .key = S("a")));
	assert_true(paxos_client_seen(client) < 500);
}

static void reserved_fields_are_checked_everywhere(void **state)
{
	fails(-EINVAL, REQUEST(PUSH, .key = S("q"), .id = S("i"), .reserved = { 1 }));
	fails(-EINVAL, REQUEST(POP, .key = S("q"), .flags = 1U << 30));
	fails(-EINVAL, REQUEST(TXN, ITEMS({ THEN, 0, PAXOS_KV_OPERATION_PUT,
					    .key = S("a"), .reserved = { 1 } })));
	assert_int_equal(fails(-EINVAL, REQUEST(FENCE_TAKE, .reserved = { 1 }))
				 ->fence.descriptor, -1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_release_in_a_callback_still_ends_the_lease),
		TEST(slow_reads_delay_neither_locks_nor_local_reads),
		TEST(renewals_do_not_wait_for_a_watch),
		TEST(renewals_wait_for_no_write_and_no_barrier),
		TEST(a_keep_never_lowers_what_was_seen),
		TEST(the_ten_thousandth_lock_costs_what_the_first_does),
		TEST(a_late_value_does_not_replace_a_newer_one),
		TEST(attempts_leave_few_watches_in_the_kernel),
		TEST(a_watch_from_now_fails_rather_than_skips),
		TEST(a_change_is_not_sent_after_its_time),
		TEST(a_repeated_read_keeps_room_for_its_first_answer),
		TEST(a_new_group_is_reported_once),
		TEST(reserved_fields_are_checked_everywhere),
		TEST(a_lock_may_be_freed_during_its_wait),
	};

	return cmocka_run_group_tests_name("two things at once", tests, NULL, NULL);
}
