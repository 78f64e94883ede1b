// SPDX-License-Identifier: GPL-2.0
/* The retry policy: what is repeated, what is unknown, and what a module's absence does. */
#include "harness.h"

#define TXN	PAXOS_KV_CMD_TXN
#define GET	PAXOS_KV_CMD_GET
#define WATCH	PAXOS_KV_CMD_WATCH
#define NO_SNAPSHOT "the log begins later than this host's store needs, and there is no snapshot"

static const int passing[] = { -ENOLINK, -EUNATCH, -EAGAIN, -ENOMEM };

static u64 version_of(const char *key)
{
	const struct paxos_result *result = works(REQUEST(GET, .key = S(key)));

	return result->n_pairs ? result->pairs->version : 0;
}

static void test_what_did_nothing_is_retried(void **state)
{
	unsigned int i;

	for (i = 0; i < MNL_ARRAY_SIZE(passing); i++) {
		inject(FAULT_REFUSE, TXN, 3, passing[i], "not now");
		assert_string_equal(works(PUT("a", "1"))->text, "");
		assert_int_equal(kernel.requests[TXN], 4 * (i + 1));
		inject(FAULT_REFUSE, GET, 3, passing[i], "not now");
		assert_int_equal(version_of("a"), i + 1);
	}
	inject(FAULT_NOT_CHOSEN, TXN, 2);
	works(PUT("b", "1"));
	assert_int_equal(version_of("b"), 1);
	inject(FAULT_NOT_CHOSEN, LOG_CMD(PAXOS_CMD_PROPOSE), 2);
	works(REQUEST(PROPOSE, .value = S("v")));
	inject(FAULT_NOT_CHOSEN, LOG_CMD(PAXOS_CMD_READ), 2);
	works(REQUEST(LOG));
	inject(FAULT_REFUSE, GET, 2, -ETIMEDOUT, "not applied in time");
	assert_int_equal(version_of("b"), 1);
}

static void test_retries_pause_and_end_in_time(void **state)
{
	unsigned int i;
	u64 begun;

	for (i = 0; i < MNL_ARRAY_SIZE(passing); i++) {
		begun = fake.now;
		kernel.requests[TXN] = 0;
		inject(FAULT_REFUSE, TXN, ALWAYS, passing[i], "not now");
		assert_string_equal(fails(passing[i], PUT("a", "1", .timeout = 3000))->text,
				    "not now");
		assert_in_range(fake.now - begun, 2700, 3000);
		assert_in_range(kernel.requests[TXN], 15, 100);
	}
}

static void test_other_refusals_are_final(void **state)
{
	static const int errors[] = {
		-EPERM, -EINVAL, -ESHUTDOWN, -EPROTO, -EBADMSG, -EDQUOT, -EBUSY, -ENOENT,
	};
	unsigned int i;

	for (i = 0; i < MNL_ARRAY_SIZE(errors); i++) {
		inject(FAULT_REFUSE, TXN, 1, errors[i], "never");
		assert_string_equal(fails(errors[i], PUT("a", "1"))->text, "never");
	}
	inject(FAULT_REFUSE, PAXOS_KV_CMD_FENCE_ARM, 1, -EAGAIN, "not kept lately");
	fails(-EAGAIN, REQUEST(FENCE_ARM, .number = 1));
}

static void test_unknown_is_never_retried(void **state)
{
	enum fault_kind kind;
	u64 version = 0;

	for (kind = FAULT_UNKNOWN; kind <= FAULT_SILENCE; kind++) {
		inject(kind, TXN, 1);
		fails(PAXOS_UNKNOWN, PUT("a", "1"));
		assert_int_equal(version_of("a"), ++version);
		inject(kind, LOG_CMD(PAXOS_CMD_PROPOSE), 1);
		fails(PAXOS_UNKNOWN, REQUEST(PROPOSE, .value = S("v")));
		inject(kind, PAXOS_KV_CMD_GRANT, 1);
		fails(PAXOS_UNKNOWN, REQUEST(GRANT, .ttl = 1000));
		assert_int_equal(kernel.requests[LOG_CMD(PAXOS_CMD_PROPOSE)], version);
		assert_int_equal(kernel.requests[PAXOS_KV_CMD_GRANT], version);
	}
}

static void test_a_failed_send_did_nothing(void **state)
{
	struct outcome outcome;

	inject(FAULT_SEND, TXN, 2, -ENOBUFS);
	works(PUT("a", "1"));
	inject(FAULT_SEND, TXN, 2, -EINTR);
	works(PUT("a", "2"));
	inject(FAULT_SEND, TXN, 1, -EMSGSIZE);
	submit(&outcome, PUT("a", "3"));
	run(0);
	assert_ended(&outcome, -EMSGSIZE);
	assert_int_equal(version_of("a"), 2);
}

static void test_a_lost_read_is_repeated(void **state)
{
	enum fault_kind kind;

	works(PUT("a", "1"));
	for (kind = FAULT_OVERRUN; kind <= FAULT_NO_ROOM; kind++) {
		inject(kind, GET, 2);
		assert_string_equal(show(works(REQUEST(GET, .key = S("a")))), "a=1");
		inject(kind, GET, 2);
		assert_string_equal(show(works(REQUEST(LIST, .key = S("a")))), "a=1");
		inject(kind, WATCH, 2);
		assert_string_equal(show(works(REQUEST(WATCH, .key = S("a"), .revision = 1))),
				    "a=1");
	}
	assert_in_range(fake.now, 1000000, 1000500);
}

/* ENOBUFS does not say whose answer was lost. */
static void test_a_change_outlives_the_overrun_of_another(void **state)
{
	struct outcome put, get;

	inject(FAULT_HOLD, 0, 2);
	submit(&put, PUT("a", "1"));
	submit(&get, REQUEST(GET, .key = S("a")));
	overrun_all();
	run(100);
	assert_ended(&get, 0);
	assert_int_equal(put.finals, 0);
	release(1);
	release(0);
	run(0);
	assert_ended(&put, 0);
	assert_int_equal(kernel.requests[TXN], 1);
}

static void test_no_answer_at_all(void **state)
{
	struct outcome put, get, list, watch;

	inject(FAULT_HOLD, 0, 4);
	submit(&put, PUT("a", "1", .timeout = 1000));
	submit(&get, REQUEST(GET, .key = S("a"), .timeout = 1000));
	submit(&list, REQUEST(LIST, .key = S("a"), .timeout = 1000));
	submit(&watch, REQUEST(WATCH, .key = S("a"), .timeout = 1000));
	run(1000);
	assert_int_equal(put.finals + get.finals + list.finals + watch.finals, 0);
	run(2000);
	assert_ended(&put, PAXOS_UNKNOWN);
	assert_ended(&get, -ETIMEDOUT);
	assert_ended(&list, -ETIMEDOUT);
	assert_ended(&watch, -ETIMEDOUT);
	/* Answers that come after all belong to nobody. */
	while (kernel.held)
		release(0);
	run(2000);
	assert_int_equal(version_of("a"), 1);
}

/* A process that was stopped finds its timer due, and the answer as well. */
static void test_an_answer_beats_the_timer(void **state)
{
	const u64 later = fake.now + 60000;
	/* More than one dispatch usually reads. */
	static struct outcome puts[100];
	unsigned int i;

	for (i = 0; i < MNL_ARRAY_SIZE(puts); i++)
		submit(&puts[i], PUT("a", "1"));
	while (fake.now < later)
		clock_step(later);
	run(0);
	for (i = 0; i < MNL_ARRAY_SIZE(puts); i++)
		assert_ended(&puts[i], 0);
}

static void test_a_follower_outlives_lost_answers(void **state)
{
	struct outcome follow;
	enum fault_kind kind;

	for (kind = FAULT_OVERRUN; kind <= FAULT_SILENCE; kind++) {
		inject(kind, WATCH, 1);
		submit(&follow, REQUEST(WATCH, .flags = PAXOS_F_FOLLOW, .key = S("a"),
					.revision = works(REQUEST(BARRIER))->revision + 1));
		works(PUT("a", "1"));
		run(8000);
		works(PUT("a", "2"));
		run(0);
		assert_string_equal(follow.shown, "a=1 a=2");
		assert_int_equal(follow.finals, 0);
		paxos_cancel(follow.call);
		run(6000);
	}
}

static void test_the_module_is_reloaded(void **state)
{
	struct outcome puts[3];
	unsigned int i;

	works(PUT("a", "1"));
	works(REQUEST(PROPOSE, .value = S("v")));
	fake.log_family = 40;
	fake.kv_family = 41;
	for (i = 0; i < 3; i++)
		submit(&puts[i], PUT("a", "2"));
	run(0);
	for (i = 0; i < 3; i++)
		assert_ended(&puts[i], 0);
	assert_int_equal(version_of("a"), 4);
	works(REQUEST(LOG));
	fake.kv_family = 42;
	assert_string_equal(show(works(REQUEST(LIST, .key = S("a")))), "a=2");
}

/* Its first answer does not make a watch unrepeatable, as it does a dump. */
static void test_a_follower_outlives_a_reload(void **state)
{
	struct outcome follow;

	submit(&follow, REQUEST(WATCH, .flags = PAXOS_F_FOLLOW, .key = S("a")));
	works(PUT("a", "1"));
	run(0);
	fake.kv_family = 41;
	run(6000);
	works(PUT("a", "2"));
	run(0);
	assert_string_equal(follow.shown, "a=1 a=2");
}

static void test_the_module_is_gone(void **state)
{
	fake.kv_family = 0;
	assert_non_null(strstr(fails(-ENOPROTOOPT, PUT("a", "1"))->text, "paxos_kv"));
	fake.kv_family = 41;
	works(PUT("a", "1"));
	fake.kv_family = 0;
	assert_non_null(strstr(fails(-ENOPROTOOPT, PUT("a", "1"))->text, "paxos_kv"));
	works(REQUEST(PROPOSE, .value = S("v")));
	fake.kv_family = 42;
	assert_int_equal(version_of("a"), 1);
}

static void test_the_group_is_found(void **state)
{
	client = client_new(0);
	fake.groups = 0;
	fails(-ENOENT, PUT("a", "1"));
	fake.groups = 2;
	fails(-ENOTUNIQ, PUT("a", "1"));
	fake.groups = 1;
	works(PUT("a", "1"));
	client = client_new(2);
	assert_non_null(strstr(fails(-ENOENT, PUT("a", "1"))->text, "no group 2"));
	fake.groups = 2;
	assert_int_equal(version_of("a"), 0);
}

static void test_a_module_is_too_old(void **state)
{
	const struct paxos_result *result;

	inject(FAULT_REFUSE, WATCH, 1, -EINVAL, "Unknown attribute type");
	result = fails(-EOPNOTSUPP, REQUEST(WATCH, .flags = PAXOS_F_RANGE));
	assert_non_null(strstr(result->text, "module"));
	assert_int_equal(kernel.requests[WATCH], 1);
	inject(FAULT_REFUSE, GET, 1, -EOPNOTSUPP);
	assert_non_null(strstr(fails(-EOPNOTSUPP, REQUEST(GET, .key = S("a")))->text, "module"));
	inject(FAULT_REFUSE, TXN, 1, -ERANGE, "integer out of range");
	fails(-EOPNOTSUPP, PUT("a", "1"));
}

static void test_compacted(void **state)
{
	fill("k", 3, 1);
	works(REQUEST(COMPACT, .revision = 3));
	fails(-ESTALE, REQUEST(COMPACT, .revision = 2));
	fails(-ESTALE, REQUEST(GET, .key = S("a"), .revision = 1));
	fails(-ESTALE, REQUEST(LIST, .key = S("a"), .revision = 1));
	fails(-ESTALE, REQUEST(WATCH, .key = S("a"), .revision = 1));
	fails(-ERANGE, REQUEST(GET, .key = S("a"), .revision = 99));
	fails(-ERANGE, REQUEST(LIST, .key = S("a"), .revision = 99));
	fails(-ERANGE, REQUEST(COMPACT, .revision = 99));
	assert_int_equal(kernel.requests[GET], 4);
}

/* The kernel says ESTALE for this, too. Reading a later revision would not help. */
static void test_unrecoverable(void **state)
{
	inject(FAULT_REFUSE, 0, ALWAYS, -ESTALE, NO_SNAPSHOT);
	fails(-ENOTRECOVERABLE, PUT("a", "1"));
	fails(-ENOTRECOVERABLE, REQUEST(COMPACT, .revision = 1));
	fails(-ENOTRECOVERABLE, REQUEST(GET, .key = S("a")));
	fails(-ENOTRECOVERABLE, REQUEST(LIST, .key = S("a"), .revision = 1));
	fails(-ENOTRECOVERABLE, REQUEST(WATCH, .key = S("a")));
	fails(-ENOTRECOVERABLE, REQUEST(GET, .key = S("a"), .revision = 1));
	fails(-ENOTRECOVERABLE, REQUEST(WATCH, .key = S("a"), .revision = 1));
	fails(-ENOTRECOVERABLE,
	      REQUEST(LIST, .flags = PAXOS_F_LOCAL, .key = S("a"), .revision = 1));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_what_did_nothing_is_retried),
		TEST(test_retries_pause_and_end_in_time),
		TEST(test_other_refusals_are_final),
		TEST(test_unknown_is_never_retried),
		TEST(test_a_failed_send_did_nothing),
		TEST(test_a_lost_read_is_repeated),
		TEST(test_a_change_outlives_the_overrun_of_another),
		TEST(test_no_answer_at_all),
		TEST(test_an_answer_beats_the_timer),
		TEST(test_a_follower_outlives_lost_answers),
		TEST(test_the_module_is_reloaded),
		TEST(test_a_follower_outlives_a_reload),
		TEST(test_the_module_is_gone),
		TEST(test_the_group_is_found),
		TEST(test_a_module_is_too_old),
		TEST(test_compacted),
		TEST(test_unrecoverable),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
