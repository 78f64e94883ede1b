// SPDX-License-Identifier: GPL-2.0
/* Queries: the leader answers from its memory, and a quorum confirms its ballot. */
#include <linux/errno.h>
#include "unit.h"

#define PATIENCE	(500 * MS)

static struct cluster *led(u32 n)
{
	struct cluster *c = cluster_make(n);
	u8 id;

	c->config.level = PAXOS_LEVEL_QUERIES;
	for (id = 1; id <= n; id++) {
		c->settings.instance = id;
		host_boot(c, id);
		host_restore(c, id);
		host_start(c, id);
		c->hosts[id]->consumes = true;
	}
	run(c, 1000 * MS);
	elect(c, 1);
	run(c, 10 * MS);
	return c;
}

static int query(struct cluster *c, u8 id, const char *cookie)
{
	return paxos_core_query(core_of(c, id), 5, "why", 3, c->now + PATIENCE, (void *)cookie,
				c->now);
}

static void answer(struct cluster *c, u8 id)
{
	paxos_core_answer(core_of(c, id), &c->hosts[id]->asker, 7, 42, c->now);
}

static void assert_answered(struct cluster *c, u8 id, u64 slot, u64 answer)
{
	assert_outcome(PAXOS_OUTCOME_CHOSEN, c, id, "q");
	assert_int_equal(ended(c, id, "q")->slot, slot);
	assert_int_equal(ended(c, id, "q")->answer, answer);
}

static void test_no_disk(void **state)
{
	for (u8 asks = 1; asks <= 2; asks++) {
		struct cluster *c = led(3);

		for (u8 id = 1; id <= 3; id++)
			disk_slow(c, id, true);
		propose(c, 1, "waits");
		assert_int_equal(query(c, asks, "q"), 0);
		settle(c);
		assert_null(ended(c, asks, "q"));
		assert_int_equal(c->hosts[3]->asker.member, asks);
		answer(c, 3);
		settle(c);
		assert_null(ended(c, asks, "q"));
		answer(c, 1);
		settle(c);
		assert_answered(c, asks, 7, 42);
		assert_null(ended(c, 1, "waits"));
		cluster_free(c);
	}
}

static void test_no_consumer(void **state)
{
	struct cluster *c = led(3);

	c->hosts[1]->consumes = false;
	query(c, 2, "q");
	settle(c);
	assert_answered(c, 2, 0, 0);
	cluster_free(c);
}

/* 1 and 2 know nothing of it, but 3, 4 and 5 have promised a higher ballot. */
static void test_deposed(void **state)
{
	struct cluster *c = led(5);

	campaign(c, 3);
	deliver(c, PAXOS_PREPARE, 3, 4);
	deliver(c, PAXOS_PREPARE, 3, 5);
	drop(c, ANY, ANY, ANY);
	query(c, 2, "q");
	deliver(c, PAXOS_QUERY, ANY, ANY);
	answer(c, 1);
	assert_int_equal(deliver(c, PAXOS_QUERY_REPLY, ANY, ANY), 1);
	assert_null(ended(c, 2, "q"));
	advance(c, PATIENCE);
	assert_outcome(PAXOS_OUTCOME_NOT_CHOSEN, c, 2, "q");
	cluster_free(c);
}

static void test_new_leader(void **state)
{
	struct cluster *c = led(3);
	const u64 reign = paxos_core_reign(core_of(c, 1));

	query(c, 2, "q");
	settle(c);
	elect(c, 3);
	run(c, 10 * MS);
	assert_outcome(PAXOS_OUTCOME_NOT_CHOSEN, c, 2, "q");
	assert_int_equal(paxos_core_reign(core_of(c, 1)), 0);
	elect(c, 1);
	assert_true(reign && paxos_core_reign(core_of(c, 1)) > reign);
	answer(c, 1);
	assert_int_equal(queued(c, PAXOS_QUERY_REPLY, ANY, ANY), 0);
	cluster_free(c);
}

static void test_lost(void **state)
{
	struct cluster *c = led(3);
	u64 seq;

	query(c, 2, "q");
	settle(c);
	seq = c->hosts[1]->asker.seq;
	answer(c, 1);
	drop(c, ANY, ANY, ANY);
	advance(c, PAXOS_RTO_MIN_US);
	assert_int_equal(queued(c, PAXOS_QUERY, 2, 3), 0);
	settle(c);
	assert_true(c->hosts[1]->asker.seq > seq);
	answer(c, 1);
	settle(c);
	assert_answered(c, 2, 7, 42);
	cluster_free(c);
}

/* As after a revert of member 2, in a cluster that has written nothing since. */
static void test_seq(void **state)
{
	struct cluster *c = led(3);

	c->hosts[1]->asker = (struct paxos_asker){ .member = 2, .seq = 1000000 };
	query(c, 2, "q");
	run(c, 2 * PAXOS_RTO_MIN_US);
	assert_null(ended(c, 2, "q"));
	answer(c, 1);
	settle(c);
	assert_answered(c, 2, 7, 42);
	cluster_free(c);
}

static void test_limits(void **state)
{
	struct cluster *c = led(3);
	bool sent;

	for (u32 i = 0; i < PAXOS_READS_MAX - 1; i++)
		assert_int_equal(query(c, 2, "q"), 0);
	assert_int_equal(query(c, 2, "last"), 0);
	assert_int_equal(query(c, 2, "more"), -EAGAIN);
	assert_true(paxos_core_cancel(core_of(c, 2), "last", &sent) && !sent);
	paxos_core_stop(core_of(c, 2), c->now);
	assert_int_equal(times_ended(c, 2, "q"), PAXOS_READS_MAX - 1);
	assert_null(ended(c, 2, "last"));
	cluster_free(c);

	c = cluster_of(3);
	elect(c, 1);
	assert_int_equal(query(c, 1, "q"), -EOPNOTSUPP);
	cluster_free(c);
}

/* Member 2 asks with a clock that is 5 s ahead of where it was. Does the reign of 1 go on? */
static bool reigns_after_leap(u64 silence)
{
	struct cluster *c = led(3);
	struct paxos_message witness;
	bool same;
	u64 reign;

	run(c, 2500 * MS);
	reign = paxos_core_reign(core_of(c, 1));
	advance(c, silence);
	drop(c, ANY, ANY, ANY);
	witness = message_make(c, PAXOS_WITNESS, 2, 1, core_of(c, 2)->ballot);
	witness.stamp = (c->now + 5000 * MS) | 1;
	witness.witness.mine = 2;
	inject(c, &witness);
	same = paxos_core_reign(core_of(c, 1)) == reign;
	cluster_free(c);
	return same;
}

static void test_leap(void **state)
{
	assert_false(reigns_after_leap(0));
	assert_true(reigns_after_leap(2 * PAXOS_SILENCE_US));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("a query needs the leader, but no slot and no disk", test_no_disk),
		TEST("a leader without the consumer says so", test_no_consumer),
		TEST("nobody confirms a ballot below its promise", test_deposed),
		TEST("a query and its answer end with their ballot", test_new_leader),
		TEST("it is sent again to those who have not replied", test_lost),
		TEST("a member whose numbers went back is told where to go on", test_seq),
		TEST("as many queries as there are places, from their level on", test_limits),
		TEST("a clock that leaps ends a reign, unless its member was silent", test_leap),
	};

	return RUN_TESTS(tests);
}
