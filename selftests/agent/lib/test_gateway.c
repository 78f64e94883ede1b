// SPDX-License-Identifier: GPL-2.0
/* agent/gateway/store/store.c in a real event loop, on the library's fake kernel. */
#include "harness.h"
#include "gateway/gateway.h"
#include "gateway/store/group.h"
#include "gateway/store/store.h"

static struct gateway gateway;
static unsigned int group_reads;

int netlink_open(struct netlink *netlink)
{
	return 0;
}

void netlink_close(struct netlink *netlink)
{
}

int group_read(struct group *group, struct netlink *netlink, char *error, size_t size)
{
	group->number = 1;
	group_reads++;
	return 0;
}

void hub_stop(void);
void hub_stop(void)
{
}

struct question {
	struct store_call call;
	unsigned int answers;
	int error;
};

static void take(struct store_call *call, const struct paxos_result *answer)
{
	struct question *question = (struct question *)call;

	question->answers++;
	question->error = answer->error;
}

static void put(struct question *question)
{
	*question = (struct question){ .answers = 0 };
	store_ask(gateway.store, &question->call, PUT("a", "1"), take);
}

static void turn(void)
{
	while (sd_event_run(gateway.event, 0) > 0)
		;
}

static int start(void **state)
{
	char error[256];

	gateway = (struct gateway){ .stops = false };
	return harness_start(state) || sd_event_new(&gateway.event) < 0 ||
	       store_start(&gateway, error, sizeof(error));
}

static int stop(void **state)
{
	store_stop(&gateway);
	sd_event_unref(gateway.event);
	return harness_stop(state);
}

static void requests_of_one_turn_travel_together(void **state)
{
	const unsigned int sends = kernel.sends;
	struct question questions[4];
	int i;

	inject(FAULT_HOLD, .times = 1);
	for (i = 0; i < 4; i++)
		put(&questions[i]);
	store_forget(gateway.store, &questions[3].call);
	assert_int_equal(kernel.sends, sends + 1);
	turn();
	assert_int_equal(kernel.sends, sends + 2);
	assert_int_equal(kernel.requests[PAXOS_KV_CMD_TXN], 3);
	assert_true(questions[0].call.asked && !questions[2].call.asked);
	assert_int_equal(questions[1].answers + questions[2].answers, 2);
	assert_int_equal(questions[0].answers + questions[3].answers, 0);
}

static void ignore(void *context, const struct paxos_result *answer)
{
}

static void it_watches_when_others_have_taken_all_watches(void **state)
{
	const struct paxos_request watch = {
		.op = PAXOS_OP_WATCH, .key = paxos_string("a"), .timeout = 30000,
	};
	struct paxos_request other = watch;
	struct question watching = { .answers = 0 }, writing;
	int i;

	other.key = paxos_string("b");
	for (i = 0; i < WATCHES_MAX; i++)
		paxos_submit(client, &other, ignore, NULL);
	other.timeout = 50;
	assert_int_equal(paxos_call(client, &other)->error, -EAGAIN);
	store_ask(gateway.store, &watching.call, &watch, take);
	turn();
	put(&writing);
	turn();
	assert_int_equal(watching.answers, 1);
	assert_int_equal(watching.error, 0);
}

static void it_stops_when_the_module_is_gone(void **state)
{
	struct question question;

	inject(FAULT_REFUSE, .times = 1, .error = -ENOENT, .text = "there is no group 1");
	put(&question);
	turn();
	assert_int_equal(question.error, -ENOENT);
	fake.kv_family++;
	put(&question);
	turn();
	assert_int_equal(question.error, 0);
	assert_false(gateway.stops);
	fake.kv_family = 0;
	put(&question);
	turn();
	assert_int_equal(question.error, -ENOPROTOOPT);
	assert_true(gateway.stops && gateway.lost);
}

static void a_busy_gateway_still_looks_at_the_group(void **state)
{
	const unsigned int reads = group_reads;
	int i;

	for (i = 0; i < 50; i++) {
		store_group(gateway.store);
		run(1);
	}
	assert_in_range(group_reads - reads, 4, 6);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
#define LOOP(name) cmocka_unit_test_setup_teardown(name, start, stop)
		LOOP(requests_of_one_turn_travel_together),
		LOOP(it_watches_when_others_have_taken_all_watches),
		LOOP(it_stops_when_the_module_is_gone),
		LOOP(a_busy_gateway_still_looks_at_the_group),
	};

	return cmocka_run_group_tests_name("the store in the loop", tests, NULL, NULL);
}
