// SPDX-License-Identifier: GPL-2.0
/* Queues. */
#include "harness.h"

#define PUSH(name, what) REQUEST(PUSH, .key = S("q"), .id = S(name), .value = S(what))
#define POP(...)	 REQUEST(POP, .key = S("q"), __VA_ARGS__)
#define ACK(name, token) REQUEST(ACK, .key = S("q"), .id = S(name), .revision = token)
#define LENGTH		 REQUEST(LENGTH, .key = S("q"))

static void assert_length(u64 count, u64 claimed)
{
	const struct paxos_result *result = works(LENGTH);

	assert_int_equal(result->count, count);
	assert_int_equal(result->claimed, claimed);
}

static void assert_no_lease(void)
{
	assert_null(kv_lease_after(&fake.replicas[0].store, 0));
}

static u64 pop(const char *item)
{
	const struct paxos_result *result = works(POP(.ttl = 1000));

	assert_string_equal(show(result), item);
	return result->revision;
}

static void test_first_in_first_out(void **state)
{
	u64 first, second;

	fails(-ENODATA, POP());
	works(PUSH("z", "1"));
	works(PUSH("a", "2"));
	first = pop("z=1");
	assert_length(2, 1);
	second = pop("a=2");
	fails(-EBUSY, POP());
	fails(-EKEYEXPIRED, ACK("a", first));
	works(ACK("a", second));
	fails(-EKEYEXPIRED, ACK("a", second));
	works(ACK("z", first));
	assert_int_equal(works(REQUEST(LIST, .flags = PAXOS_F_PREFIX))->n_pairs, 0);
	assert_no_lease();
}

static void test_an_item_comes_again_when_its_claim_ends(void **state)
{
	u64 token;

	works(PUSH("a", "1"));
	works(PUSH("b", "2"));
	token = pop("a=1");
	run(1100);
	assert_length(2, 0);
	fails(-EKEYEXPIRED, ACK("a", token));
	assert_true(pop("a=1") > token);
	fails(-EKEYEXPIRED, ACK("a", token));
}

static void test_pushing_again_settles_an_unknown_outcome(void **state)
{
	inject(FAULT_UNKNOWN, PAXOS_KV_CMD_TXN, 1);
	fails(PAXOS_UNKNOWN, PUSH("a", "1"));
	assert_false(works(PUSH("a", "2"))->succeeded);
	assert_true(works(PUSH("b", "2"))->succeeded);
	pop("a=1");
}

static void test_a_pop_waits(void **state)
{
	const u64 begun = fake.now;
	struct outcome waiting;

	fails(-ENODATA, POP(.number = 700));
	assert_in_range(fake.now - begun, 700, 800);
	submit(&waiting, POP(.number = UINT64_MAX, .ttl = 1000));
	run(150000);
	works(PUSH("a", "1"));
	run(0);
	assert_string_equal(waiting.shown, "a=1");
	/* The end of a claim wakes it, too. */
	assert_string_equal(show(works(POP(.number = 5000))), "a=1");
}

static void test_each_item_goes_to_one_of_many(void **state)
{
	struct outcome pops[6];
	unsigned int i, j;

	for (i = 0; i < 6; i++)
		submit(&pops[i], POP(.number = 10000));
	run(0);
	for (i = 0; i < 6; i++)
		works(PUSH(filler(i + 1), ""));
	run(50);
	for (i = 0; i < 6; i++) {
		assert_ended(&pops[i], 0);
		for (j = 0; j < i; j++)
			assert_string_not_equal(pops[i].shown, pops[j].shown);
		pops[i].shown[strlen(pops[i].shown) - 1] = '\0';
		works(ACK(pops[i].shown, pops[i].last.revision));
		strcat(pops[i].shown, "=");
	}
	assert_no_lease();
}

static void test_an_unknown_claim_is_given_back(void **state)
{
	works(PUSH("a", "1"));
	inject(FAULT_UNKNOWN, PAXOS_KV_CMD_TXN, 1);
	fails(PAXOS_UNKNOWN, POP());
	assert_no_lease();
	pop("a=1");
}

static void test_an_item_that_cannot_be_read_is_given_back(void **state)
{
	works(PUSH("a", filler(40000)));
	inject(FAULT_REFUSE, PAXOS_KV_CMD_VALUE, 1, -ESHUTDOWN, "not now");
	fails(-EAGAIN, POP());
	assert_no_lease();
	assert_int_equal(works(POP())->pairs->value.length, 40000);
}

/* A rival is faster, and the loser is so slow that its lease has run out. */
static void test_a_pop_that_loses_goes_on(void **state)
{
	struct outcome slow;

	works(PUSH("a", "1"));
	works(PUSH("b", "2"));
	inject(FAULT_HOLD, PAXOS_KV_CMD_TXN, 1);
	submit(&slow, POP(.ttl = 100));
	run(0);
	run(200);
	pop("a=1");
	release(0);
	run(0);
	assert_ended(&slow, 0);
	assert_string_equal(slow.shown, "b=2");
}

static void test_a_place_without_an_item_is_forgotten(void **state)
{
	works(PUT("queue/q/order/not/ours", ""));
	works(PUT("queue/q/order/", ""));
	works(PUT("queue/q/order/lost", ""));
	works(PUSH("a", "1"));
	pop("a=1");
	assert_length(1, 1);
}

static void test_names_and_sizes(void **state)
{
	const struct paxos_bytes longest = S(filler(PAXOS_NAME_MAX));
	const struct paxos_result *result;

	fails(-EINVAL, PUSH("", "1"));
	fails(-EINVAL, PUSH("a/b", "1"));
	fails(-EINVAL, PUSH(filler(PAXOS_NAME_MAX + 1), "1"));
	fails(-EINVAL, REQUEST(POP));
	fails(-EINVAL, ACK("a", 0));
	fails(-EMSGSIZE, PUSH("a", filler(PAXOS_KV_VALUE_MAX + 1)));
	works(REQUEST(PUSH, .key = longest, .id = longest, .value = S(filler(PAXOS_KV_VALUE_MAX))));
	result = works(REQUEST(POP, .key = longest));
	assert_int_equal(result->pairs->value.length, PAXOS_KV_VALUE_MAX);
	works(REQUEST(ACK, .key = longest, .id = result->pairs->key, .revision = result->revision));
}

/* Bytes of answers to @request, once the queue has grown to @length. */
static size_t cost(const struct paxos_request *request, unsigned int from, unsigned int length)
{
	char id[20];

	for (; from < length; from++) {
		snprintf(id, sizeof(id), "%05u", 99999 - from);
		works(PUSH(id, "1"));
	}
	kernel.received = 0;
	works(request);
	return kernel.received;
}

static void test_a_pop_costs_the_same_in_a_long_queue(void **state)
{
	const size_t few = cost(POP(), 0, 100);

	assert_int_equal(cost(POP(), 100, 10000), few);
	pop("99997=1");
}

static void test_the_length_of_a_long_queue_costs_the_same(void **state)
{
	const size_t few = cost(LENGTH, 0, 100);

	assert_int_equal(cost(LENGTH, 100, 10000), few);
	assert_length(10000, 0);
}

static void test_a_pop_is_cancelled_at_any_step(void **state)
{
	struct outcome outcome = { .finals = 0 };
	unsigned int steps, i;

	works(PUSH("a", "1"));
	for (steps = 0; !outcome.finals; steps++) {
		run(200);
		inject(FAULT_HOLD, 0, ALWAYS);
		submit(&outcome, POP(.ttl = 100));
		for (i = 0; i < steps && !outcome.finals; i++) {
			release(0);
			run(0);
		}
		if (outcome.finals)
			continue;
		paxos_cancel(outcome.call);
		release(0);
	}
	assert_true(steps > 2);
	assert_string_equal(outcome.shown, "a=1");
}

#define RELEASE(name, token, ...) \
	REQUEST(RELEASE, .key = S("q"), .id = S(name), .revision = token, __VA_ARGS__)
#define EXTEND(name, token) REQUEST(EXTEND, .key = S("q"), .id = S(name), .revision = token)

static void test_a_claim_is_extended_and_released(void **state)
{
	u64 token;

	works(PUSH("z", "1"));
	works(PUSH("a", "2"));
	token = pop("z=1");
	for (int i = 0; i < 3; i++) {
		run(700);
		works(EXTEND("z", token));
	}
	works(RELEASE("z", token));
	assert_no_lease();
	pop("z=1");
	fails(-EKEYEXPIRED, EXTEND("z", token));
	fails(-EKEYEXPIRED, RELEASE("z", token));
}

static void test_an_item_takes_two_slots_and_an_empty_queue_none(void **state)
{
	const u64 pushed = works(PUSH("a", "1"))->revision;

	works(ACK("a", pop("a=1")));
	fails(-ENODATA, POP(.number = 5000));
	assert_int_equal(fake.replicas[0].store.applied, pushed + 2);
}

static void test_a_client_that_loses_defers_to_the_winner(void **state)
{
	struct paxos_client *clients[] = { client, client_new(1), client_new(1) };
	struct outcome pops[3] = { { .finals = 1 }, { .finals = 1 }, { .finals = 1 } };
	unsigned int items, i;

	for (items = 0; items < 20; items++) {
		for (i = 0; i < 3; i++) {
			client = clients[i];
			if (pops[i].finals)
				submit(&pops[i], POP(.number = UINT64_MAX));
		}
		run(50);
		works(PUSH(filler(items + 1), ""));
		run(50);
	}
	assert_length(20, 20);
	assert_in_range(fake.replicas[0].store.applied, 41, 45);
}

static void test_delays_and_dead_letters(void **state)
{
	const struct paxos_result *result;

	works(PUSH("z", "1"));
	works(RELEASE("z", pop("z=1"), .ttl = 3000));
	assert_false(works(PUSH("z", "2"))->succeeded);
	fails(-ENODATA, POP(.number = 2900));
	result = works(LENGTH);
	assert_true(result->count == 1 && result->delayed == 1 && result->pushed);
	assert_int_equal(works(POP(.number = 300, .ttl = 1000, .limit = 2))->deliveries, 2);
	fails(-ENODATA, POP(.number = 2000, .limit = 2));
	assert_int_equal(works(LENGTH)->dead, 1);
	works(RELEASE("z", works(POP(.flags = PAXOS_F_DEAD))->revision));
	result = works(POP());
	assert_int_equal(result->deliveries, 1);
	works(RELEASE("z", result->revision, .flags = PAXOS_F_DEAD));
	works(ACK("z", works(POP(.flags = PAXOS_F_DEAD))->revision));
	assert_int_equal(fake.replicas[0].store.live, 0);
	fails(-EINVAL, POP(.limit = 65536));
	fails(-EINVAL, POP(.limit = 1, .flags = PAXOS_F_DEAD));
}

#define DELAYED(name, ms)	REQUEST(PUSH, .key = S("q"), .id = S(name), .value = S("1"), .ttl = ms)
#define REMOVE(name, how)	REQUEST(REMOVE, .key = S("q"), .id = S(name), .flags = how)
#define ADVANCE(ms)		REQUEST(ADVANCE, .key = S("q"), .ttl = ms)

static void test_delays_take_no_lease_and_end_on_time(void **state)
{
	const u64 begun = fake.now;

	works(DELAYED("late", 7300));
	works(PUSH("z", "1"));
	works(RELEASE("z", pop("z=1"), .ttl = 2500));
	assert_no_lease();
	assert_int_equal(works(POP(.number = 9000))->deliveries, 2);
	assert_in_range(fake.now - begun, 2500, 2600);
	assert_string_equal(show(works(POP(.number = 9000))), "late=1");
	assert_in_range(fake.now - begun, 7300, 7400);
}

static void test_a_pop_costs_the_same_beside_many_delayed_items(void **state)
{
	const size_t few = cost(POP(), 0, 1);
	char id[20];

	for (int i = 0; i < 600; i++) {
		snprintf(id, sizeof(id), "%d", i);
		works(DELAYED(id, 1000));
	}
	assert_int_equal(cost(POP(), 1, 2), few);
	fails(-EBUSY, POP());
	assert_false(works(ADVANCE(0))->more);
	while (works(ADVANCE(1001))->more)
		;
	assert_int_equal(works(LENGTH)->delayed, 0);
	assert_length(602, 2);
}

/* The first has read the timer, and is slow. Meanwhile the item is taken, and delayed again. */
static void test_a_delay_ends_only_once(void **state)
{
	struct outcome slow;

	works(DELAYED("a", 1000));
	inject(FAULT_HOLD, PAXOS_KV_CMD_TXN, 1);
	submit(&slow, ADVANCE(2000));
	run(0);
	assert_int_equal(works(ADVANCE(2000))->count, 1);
	works(RELEASE("a", pop("a=1"), .ttl = 5000));
	release(0);
	run(0);
	assert_ended(&slow, 0);
	assert_int_equal(slow.last.count, 0);
	fails(-ENODATA, POP(.number = 4900));
	works(POP(.number = 200));
}

/* The same, but the new delay ends in the same ms as the old one, so its timer has the same key. */
static void test_a_slow_advance_leaves_a_new_timer_alone(void **state)
{
	struct outcome slow;

	works(DELAYED("a", 1000));
	inject(FAULT_HOLD, PAXOS_KV_CMD_TXN, 1);
	submit(&slow, ADVANCE(2000));
	run(0);
	works(ADVANCE(2000));
	works(RELEASE("a", pop("a=1"), .ttl = 1000));
	release(0);
	run(0);
	assert_ended(&slow, 0);
	assert_string_equal(show(works(POP(.number = 1200))), "a=1");
}

static void assert_oldest(const char *pair)
{
	for (int old = 0; old < 2; old++) {
		inject(FAULT_REFUSE, PAXOS_KV_CMD_GET, old, -EINVAL, "Unknown attribute type");
		assert_string_equal(show(works(LENGTH)), pair);
	}
}

static void test_an_item_for_next_week_is_not_the_oldest(void **state)
{
	works(DELAYED("week", 7 * 86400000));
	assert_oldest("week=");
	works(PUSH("a", "1"));
	assert_oldest("a=");
	works(RELEASE("a", pop("a=1"), .ttl = 60000));
	run(2000);
	assert_oldest("a=");
	works(PUSH("b", "1"));
	assert_oldest("a=");
}

/* That is also how the programs of 1.6 and modules delay an item. */
static void test_without_room_a_delay_takes_a_lease(void **state)
{
	u64 token;

	works(PUSH("a", "1"));
	token = pop("a=1");
	inject(FAULT_REFUSE, PAXOS_KV_CMD_TXN, 1, -ENOSPC, "over the quota");
	works(RELEASE("a", token, .ttl = 3000));
	assert_non_null(kv_lease_after(&fake.replicas[0].store, 0));
	fails(-ENODATA, POP(.number = 2900));
	assert_int_equal(works(POP(.number = 300))->deliveries, 2);
}

static void test_a_timer_that_is_void_or_foreign_moves_nothing(void **state)
{
	works(PUT("queue/q/paxos.due/0/mine", ""));
	works(PUT("queue/q/paxos.due/000000000000001/gone", ""));
	works(DELAYED("a", 10));
	assert_string_equal(show(works(POP(.number = 100))), "a=1");
	assert_length(1, 1);
	assert_string_equal(show(works(REQUEST(LIST, .flags = PAXOS_F_PREFIX,
					       .key = S("queue/q/paxos.due/")))),
			    "queue/q/paxos.due/0/mine=");
}

static void test_an_uncounted_delivery_and_a_reason(void **state)
{
	const struct paxos_result *result;

	works(PUSH("z", "1"));
	works(PUSH("a", "2"));
	works(RELEASE("z", pop("z=1"), .flags = PAXOS_F_UNCOUNTED));
	result = works(POP(.limit = 1));
	assert_true(!strcmp(show(result), "z=1") && result->deliveries == 1);
	works(RELEASE("z", result->revision, .flags = PAXOS_F_DEAD, .value = S("why")));
	result = works(REQUEST(GET, .key = S("queue/q/order.dead/z")));
	assert_string_equal((const char *)result->pairs->value.at + 24, "why");
	works(RELEASE("z", works(POP(.flags = PAXOS_F_DEAD))->revision, .ttl = 100));
	pop("a=2");
	assert_int_equal(works(POP(.number = 200))->deliveries, 1);
	fails(-EINVAL, RELEASE("z", 1, .flags = PAXOS_F_DEAD | PAXOS_F_UNCOUNTED));
	fails(-EINVAL, RELEASE("z", 1, .flags = PAXOS_F_DEAD, .value = S(filler(PAXOS_REASON_MAX + 1))));
}

static void test_items_are_removed(void **state)
{
	u64 token;

	works(PUSH("z", "1"));
	works(PUSH("a", "2"));
	works(DELAYED("b", 1000));
	token = pop("z=1");
	fails(-EBUSY, REMOVE("z", 0));
	works(RELEASE("z", token, .flags = PAXOS_F_DEAD));
	fails(-ENOKEY, REMOVE("z", 0));
	fails(-ENOKEY, REMOVE("a", PAXOS_F_DEAD));
	works(REMOVE("z", PAXOS_F_DEAD));
	works(REMOVE("a", 0));
	works(REMOVE("b", 0));
	fails(-ENOKEY, REMOVE("b", 0));
	assert_int_equal(fake.replicas[0].store.live, 0);
}

static void test_queues_are_listed(void **state)
{
	works(PUT("queue/a/not-ours", ""));
	works(PUSH("z", "1"));
	works(PUSH("a", "2"));
	works(REQUEST(PUSH, .key = S("q-1"), .id = S("a")));
	works(REQUEST(PUSH, .key = S("q0"), .id = S("a")));
	assert_string_equal(show(works(REQUEST(NEXT_QUEUE))), "q-1=");
	assert_string_equal(show(works(REQUEST(NEXT_QUEUE, .key = S("q-1")))), "q=");
	assert_string_equal(show(works(REQUEST(NEXT_QUEUE, .key = S("q")))), "q0=");
	assert_string_equal(show(works(REQUEST(NEXT_QUEUE, .key = S("q0")))), "");
	pop("z=1");
	assert_string_equal(show(works(LENGTH)), "z=");
}

/* That module does not know how to count, so the library lists the keys. */
static void test_the_length_is_the_same_with_the_module_of_1_6(void **state)
{
	const struct paxos_result *result;
	u64 token;

	works(PUT("queue/q/order/not/ours", ""));
	works(PUT("queue/q/claim/nothing", ""));
	for (int i = 6; i; i--)
		works(PUSH(filler(i), ""));
	token = pop("xxxxxx=");
	works(RELEASE("xxxxxx", token, .flags = PAXOS_F_DEAD));
	pop("xxxxx=");
	token = pop("xxxx=");
	works(RELEASE("xxxx", token, .ttl = 1000));
	for (int old = 0; old < 2; old++) {
		inject(FAULT_REFUSE, PAXOS_KV_CMD_GET, old, -EINVAL, "Unknown attribute type");
		result = works(LENGTH);
		assert_string_equal(show(result), "xxxxx=");
		assert_true(result->count == 5 && result->claimed == 1 && result->delayed == 1);
		assert_true(result->dead == 1 && result->pushed);
	}
}

/* A store may hold such claims from the releases up to 1.6. */
static void test_a_claim_with_a_lease_of_its_own_is_settled(void **state)
{
	const u64 lease = works(REQUEST(GRANT, .ttl = 1000))->lease;
	u64 token;

	works(PUSH("z", "1"));
	token = works(REQUEST(TXN, ITEMS(paxos_put(THEN, S("queue/q/claim/z"), S(""), lease))))
			->revision;
	fails(-EBUSY, POP());
	works(EXTEND("z", token));
	works(ACK("z", token));
	assert_int_equal(fake.replicas[0].store.live, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_first_in_first_out),
		TEST(test_an_item_comes_again_when_its_claim_ends),
		TEST(test_pushing_again_settles_an_unknown_outcome),
		TEST(test_a_pop_waits),
		TEST(test_each_item_goes_to_one_of_many),
		TEST(test_an_unknown_claim_is_given_back),
		TEST(test_an_item_that_cannot_be_read_is_given_back),
		TEST(test_a_pop_that_loses_goes_on),
		TEST(test_a_place_without_an_item_is_forgotten),
		TEST(test_names_and_sizes),
		TEST(test_a_pop_costs_the_same_in_a_long_queue),
		TEST(test_the_length_of_a_long_queue_costs_the_same),
		TEST(test_the_length_is_the_same_with_the_module_of_1_6),
		TEST(test_a_pop_is_cancelled_at_any_step),
		TEST(test_a_claim_is_extended_and_released),
		TEST(test_queues_are_listed),
		TEST(test_an_item_takes_two_slots_and_an_empty_queue_none),
		TEST(test_a_client_that_loses_defers_to_the_winner),
		TEST(test_delays_and_dead_letters),
		TEST(test_delays_take_no_lease_and_end_on_time),
		TEST(test_a_pop_costs_the_same_beside_many_delayed_items),
		TEST(test_a_delay_ends_only_once),
		TEST(test_a_slow_advance_leaves_a_new_timer_alone),
		TEST(test_an_item_for_next_week_is_not_the_oldest),
		TEST(test_without_room_a_delay_takes_a_lease),
		TEST(test_a_timer_that_is_void_or_foreign_moves_nothing),
		TEST(test_an_uncounted_delivery_and_a_reason),
		TEST(test_items_are_removed),
		TEST(test_a_claim_with_a_lease_of_its_own_is_settled),
	};

	clock_epoch = 1800000000;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
