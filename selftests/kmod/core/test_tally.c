// SPDX-License-Identifier: GPL-2.0
/* How many message delays a follower waits, and what the core leaves to flows. */
#include "unit.h"

static struct cluster *led(u32 n, u64 reliable)
{
	struct cluster *c = cluster_of(n);

	elect(c, 1);
	run(c, 10 * MS);
	for (u32 id = 1; id <= n; id++)
		core_of(c, id)->reliable = reliable;
	return c;
}

/* Message delays until @id has delivered @slot. The clock stands still. */
static u32 delays(struct cluster *c, u8 id, u64 slot)
{
	u32 count, left;

	for (count = 0; c->hosts[id]->delivered < slot; count++) {
		left = queued(c, ANY, ANY, ANY);
		if (!left)
			return ~0U;
		while (left--)
			deliver_one(c, ANY, ANY, ANY);
	}
	return count;
}

static void follower_takes(u32 voters, u64 reliable, u32 expected)
{
	struct cluster *c = led(voters, reliable);

	propose(c, 2, "x");
	assert_int_equal(delays(c, 2, 1), expected);
	assert_outcome(PAXOS_OUTCOME_CHOSEN, c, 2, "x");
	assert_true(reliable || !c->sent[PAXOS_VOTE]);
	cluster_free(c);
}

static void test_delays(void **state)
{
	follower_takes(3, ~0ULL, 2);
	follower_takes(5, ~0ULL, 3);
	follower_takes(3, 0, 4);
}

static void test_old_leader(void **state)
{
	struct cluster *c = led(3, 0);

	propose(c, 2, "x");
	assert_int_equal(delays(c, 1, 1), 3);
	drop(c, PAXOS_COMMIT, 1, 2);
	assert_int_equal(delays(c, 2, 1), 1);
	cluster_free(c);
}

static void test_durable(void **state)
{
	for (u8 slow = 1; slow <= 2; slow++) {
		struct cluster *c = led(3, ~0ULL);

		disk_slow(c, slow, true);
		disk_slow(c, 3, true);
		propose(c, 2, "x");
		assert_int_equal(delays(c, 2, 1), ~0U);
		disk_flush(c, slow);
		assert_int_equal(delays(c, 2, 1), slow == 1);
		cluster_free(c);
	}
}

static void test_behind_others(void **state)
{
	struct cluster *c = led(3, ~0ULL);

	disk_slow(c, 3, true);
	propose(c, 1, "before");
	deliver(c, PAXOS_ACCEPT, ANY, ANY);
	drop(c, ANY, ANY, ANY);
	propose(c, 2, "x");
	assert_int_equal(delays(c, 2, 2), 2);
	cluster_free(c);
}

static void test_watch(void **state)
{
	struct cluster *c = led(3, ~0ULL);
	u64 votes;

	paxos_core_watch(core_of(c, 2), c->now);
	paxos_core_watch(core_of(c, 2), c->now);
	assert_int_equal(deliver(c, PAXOS_WAIT, 2, 1), 1);
	propose(c, 1, "x");
	assert_int_equal(queued(c, PAXOS_VOTE, 1, 3), 0);
	assert_int_equal(delays(c, 2, 1), 1);
	for (u32 i = 0; i < 40; i++) {
		advance(c, 100 * MS);
		settle(c);
	}
	votes = c->sent[PAXOS_VOTE];
	propose(c, 1, "y");
	settle(c);
	assert_int_equal(c->sent[PAXOS_VOTE], votes);
	cluster_free(c);
}

static void test_read(void **state)
{
	struct cluster *c = led(3, ~0ULL);

	propose(c, 1, "x");
	read_until(c, 2, c->now + 1000 * MS, "r");
	assert_int_equal(delays(c, 2, 1), 2);
	assert_outcome(PAXOS_OUTCOME_CHOSEN, c, 2, "r");
	assert_int_equal(c->sent[PAXOS_FETCH], 0);
	read_until(c, 2, c->now + 1000 * MS, "lost");
	drop(c, ANY, ANY, ANY);
	advance(c, PAXOS_RTO_MIN_US);
	settle(c);
	assert_outcome(PAXOS_OUTCOME_CHOSEN, c, 2, "lost");
	cluster_free(c);
}

static void test_long_path(void **state)
{
	struct cluster *c = led(3, ~0ULL);

	core_of(c, 1)->peers[2].transit = 20 * MS;
	for (u32 i = 0; i < 8; i++)
		propose(c, 1, "x");
	assert_int_equal(queued(c, PAXOS_ACCEPT, 1, 2), 8);
	assert_int_equal(queued(c, PAXOS_ACCEPT, 1, 3), PAXOS_PIPELINE);
	/* The other one gets the rest without asking, although it is chosen. */
	run(c, 10 * MS);
	assert_int_equal(c->hosts[3]->delivered, 8);
	assert_int_equal(c->sent[PAXOS_FETCH], 0);
	cluster_free(c);
}

static void test_carried(void **state)
{
	for (u8 id = 1; id <= 2; id++) {
		struct cluster *c = led(3, ~0ULL);

		c->hosts[id]->carried = 1;
		propose(c, id, "x");
		drop(c, ANY, ANY, ANY);
		run(c, 500 * MS);
		assert_int_equal(times_ended(c, id, "x"), 0);
		c->hosts[id]->carried = 0;
		run(c, 500 * MS);
		assert_outcome(PAXOS_OUTCOME_CHOSEN, c, id, "x");
		cluster_free(c);
	}
}

static const char large[PAXOS_SMALL + 1];

static void test_stream(void **state)
{
	struct cluster *c = led(3, ~0ULL);

	core_of(c, 1)->congested = paxos_member_bit(3);
	for (u32 i = 0; i < 10; i++)
		propose_until(c, 1, large, sizeof(large), c->now + 1000 * MS, NULL);
	settle(c);
	core_of(c, 1)->congested = 0;
	advance(c, 2 * MS);
	assert_int_equal(queued(c, PAXOS_ACCEPT, 1, 3), 0);
	deliver(c, PAXOS_COMMIT, 1, 3);
	deliver(c, PAXOS_FETCH, 3, 1);
	assert_int_equal(queued(c, PAXOS_CHOSEN, 1, 3), 10);
	c->hosts[1]->carried = 1;
	settle(c);
	assert_int_equal(c->hosts[3]->delivered, 10);
	assert_int_equal(c->sent[PAXOS_CHOSEN], 10);
	cluster_free(c);
}

static void test_overtake(void **state)
{
	for (u8 id = 1; id <= 2; id++) {
		struct cluster *c = led(3, ~0ULL);

		core_of(c, id)->congested = ~paxos_member_bit(id);
		propose_until(c, id, large, sizeof(large), c->now + 1000 * MS, "large");
		propose(c, id, "keep");
		settle(c);
		core_of(c, id)->congested = 0;
		run(c, 10 * MS);
		assert_true(decided(c, id, 1, "keep"));
		assert_outcome(PAXOS_OUTCOME_CHOSEN, c, id, "large");
		cluster_free(c);
	}
}

static void test_admission(void **state)
{
	struct cluster *c = led(3, ~0ULL);

	core_of(c, 1)->congested = ~paxos_member_bit(1);
	for (u32 i = 0; i < 5; i++)
		propose_until(c, 2, large, sizeof(large), c->now + 1000 * MS, NULL);
	propose(c, 3, "keep");
	settle(c);
	core_of(c, 1)->congested = 0;
	run(c, 500 * MS);
	assert_true(decided(c, 3, 2, "keep"));
	assert_int_equal(c->hosts[2]->delivered, 6);
	cluster_free(c);
}

static void test_reader_is_admitted(void **state)
{
	struct cluster *c = led(3, ~0ULL);

	disk_slow(c, 2, true);
	disk_slow(c, 3, true);
	propose(c, 1, "open");
	read_until(c, 2, c->now + 1000 * MS, "r");
	settle(c);
	core_of(c, 1)->congested = ~paxos_member_bit(1);
	propose_until(c, 2, large, sizeof(large), c->now + 1000 * MS, NULL);
	settle(c);
	assert_int_equal(core_of(c, 1)->next_slot, 3);
	cluster_free(c);
}

static void test_lost_commit(void **state)
{
	struct cluster *c = led(3, ~0ULL);

	propose(c, 1, "x");
	settle(c);
	advance(c, PAXOS_COMMIT_DELAY_US);
	assert_int_equal(drop(c, PAXOS_COMMIT, 1, 2), 1);
	read_until(c, 2, c->now + 1000 * MS, "r");
	settle(c);
	assert_outcome(PAXOS_OUTCOME_CHOSEN, c, 2, "r");
	cluster_free(c);
}

static void test_ahead_of_the_leader(void **state)
{
	struct cluster *c = led(3, ~0ULL);

	host_crash(c, 3);
	propose(c, 2, "x");
	assert_int_equal(delays(c, 2, 1), 2);
	drop(c, ANY, ANY, ANY);
	disk_flush(c, 2);
	assert_false(paxos_core_trim(core_of(c, 2)));
	run(c, 500 * MS);
	assert_int_equal(c->hosts[1]->delivered, 1);
	assert_true(paxos_core_trim(core_of(c, 2)));
	cluster_free(c);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("2.3: a follower waits 2 delays; 3 of five voters; 4 without Votes",
		     test_delays),
		TEST("an older leader's Done is as good as its Commit", test_old_leader),
		TEST("law 2: only durable votes are counted", test_durable),
		TEST("a Vote covers the open slots before a proposal", test_behind_others),
		TEST("only a host that watches gets every Vote, and not for ever", test_watch),
		TEST("a read beside a writer takes one round trip, and is repeated soon",
		     test_read),
		TEST("on a long path, no Accept waits for a full batch", test_long_path),
		TEST("what a flow still carries is not repeated", test_carried),
		TEST("one Fetch brings many pages, each once", test_stream),
		TEST("a small proposal passes large ones that wait", test_overtake),
		TEST("a congested leader takes one large value from a host at a time",
		     test_admission),
		TEST("also from a host that waits for a read", test_reader_is_admitted),
		TEST("a read does not wait for a heartbeat after a lost Commit",
		     test_lost_commit),
		TEST("a follower keeps what it has counted until the leader knows it",
		     test_ahead_of_the_leader),
	};

	return RUN_TESTS(tests);
}
