// SPDX-License-Identifier: GPL-2.0
/*
 * A host is reverted to a snapshot of its memory. Two clusters run the same steps until the
 * snapshot. One goes on, and the other's host takes the place of its twin, clock and all.
 */
#include "unit.h"

static struct cluster *live, *past;
static u8 reverted;

static struct cluster *until_snapshot(void)
{
	struct cluster *c = cluster_make(3);
	u8 id;

	for (id = 1; id <= 3; id++) {
		c->settings.instance = id;
		host_boot(c, id);
		host_restore(c, id);
		host_start(c, id);
	}
	run(c, 1000 * MS);
	elect(c, 1);
	propose(c, 1, "first");
	run(c, 2500 * MS);
	c->wiped = true;
	return c;
}

static void snapshot(u8 id)
{
	live = until_snapshot();
	past = until_snapshot();
	reverted = id;
}

static void release(void)
{
	cluster_free(live);
	cluster_free(past);
}

static u32 carry(struct cluster *source, struct cluster *target, u8 type, u8 from, u8 to)
{
	u32 count = 0;

	for (; queued(source, type, from, to); count++) {
		put(target, take(source, type, from, to));
		deliver(target, type, from, to);
	}
	return count;
}

static u32 from_reverted(u8 type)
{
	return carry(past, live, type, reverted, ANY);
}

static u32 to_reverted(u8 type)
{
	return carry(live, past, type, ANY, reverted);
}

/* The network returns. With @deaf, it loses every Witness. */
static void exchange(bool deaf)
{
	do {
		if (deaf)
			drop(past, PAXOS_WITNESS, ANY, ANY);
		from_reverted(ANY);
		if (deaf)
			drop(live, PAXOS_WITNESS, ANY, ANY);
	} while (to_reverted(ANY));
}

static void assert_noticed(void)
{
	const struct paxos_core *core = core_of(past, reverted);

	advance(past, MS);
	assert_int_equal(core->state, PAXOS_STOPPED);
	/* By these the agent knows that it may ask for a new generation. */
	assert_true(core->forgot > core->lsn);
	assert_int_equal(paxos_core_untold(core), ~0ULL);
}

static void test_other_bytes(void **state)
{
	snapshot(3);
	propose(live, 3, "x");
	run(live, 100 * MS);
	propose(past, 3, "y");
	exchange(true);
	assert_outcome(PAXOS_OUTCOME_UNKNOWN, past, 3, "y");
	assert_noticed();
	release();
}

static void test_same_bytes(void **state)
{
	snapshot(3);
	propose(live, 3, "x");
	run(live, 300 * MS);
	propose(past, 3, "x");
	exchange(false);
	assert_outcome(PAXOS_OUTCOME_UNKNOWN, past, 3, "x");
	assert_noticed();
	release();
}

/* Or the leader would drop its next proposal as a repeat. */
static void test_never_proposed(void **state)
{
	snapshot(3);
	propose(live, 3, "x");
	run(live, 100 * MS);
	advance(live, 100 * MS);
	exchange(true);
	assert_noticed();
	release();
}

/* The host is reverted before it hears anything of its proposal, so no witness knows better. */
static void done_for(const char *text)
{
	snapshot(3);
	propose(live, 3, "x");
	deliver(live, PAXOS_FORWARD, 3, 1);
	deliver(live, PAXOS_ACCEPT, 1, 2);
	deliver(live, PAXOS_ACCEPTED, 2, 1);
	propose(past, 3, text);
	drop(past, ANY, ANY, ANY);
}

static void test_done_with_value(void **state)
{
	done_for("y");
	disk_slow(past, 3, true);
	assert_int_equal(to_reverted(PAXOS_ACCEPT), 1);
	assert_int_equal(to_reverted(PAXOS_DONE), 1);
	assert_outcome(PAXOS_OUTCOME_UNKNOWN, past, 3, "y");
	assert_noticed();
	release();
}

static void done_alone(const char *text, enum paxos_outcome outcome)
{
	done_for(text);
	assert_int_equal(to_reverted(PAXOS_DONE), 1);
	assert_null(ended(past, 3, text));
	drop(live, ANY, ANY, ANY);
	drop(past, ANY, ANY, ANY);
	/* It has no room for the value. */
	past->hosts[3]->fail_allocs = 100;
	advance(past, PAXOS_RTO_MIN_US);
	from_reverted(PAXOS_FETCH);
	to_reverted(PAXOS_CHOSEN);
	assert_outcome(outcome, past, 3, text);
	release();
}

static void test_done_without_value(void **state)
{
	done_alone("y", PAXOS_OUTCOME_UNKNOWN);
	done_alone("x", PAXOS_OUTCOME_CHOSEN);
}

static void test_leader(void **state)
{
	snapshot(1);
	propose(live, 1, "x");
	run(live, 300 * MS);
	propose(past, 1, "y");
	from_reverted(PAXOS_ACCEPT);
	to_reverted(PAXOS_ACCEPTED);
	assert_null(ended(past, 1, "y"));
	to_reverted(PAXOS_CHOSEN);
	assert_outcome(PAXOS_OUTCOME_UNKNOWN, past, 1, "y");
	assert_noticed();
	release();
}

static void test_read(void **state)
{
	struct datagram *late;

	snapshot(3);
	core_of(live, 3)->noise = 1;
	read_until(live, 3, PAXOS_NEVER, "before");
	deliver(live, PAXOS_READ, 3, 1);
	late = take(live, PAXOS_READ_REPLY, 1, 3);
	propose(live, 1, "x");
	run(live, 100 * MS);
	core_of(past, 3)->noise = 2;
	read_until(past, 3, PAXOS_NEVER, "after");
	put(past, late);
	deliver(past, PAXOS_READ_REPLY, 1, 3);
	assert_null(ended(past, 3, "after"));
	release();
}

static void test_no_promise(void **state)
{
	snapshot(3);
	propose(live, 1, "x");
	run(live, 5000 * MS);
	campaign(live, 2);
	assert_int_equal(to_reverted(PAXOS_PREPARE), 1);
	assert_int_equal(queued(past, PAXOS_PROMISE, 3, ANY), 0);
	assert_int_equal(from_reverted(PAXOS_WITNESS), 1);
	to_reverted(PAXOS_WITNESS_REPLY);
	assert_noticed();
	release();
}

/* Member 2 has restarted since the snapshot, and is first heard @silence after the revert. */
static bool may_start_over_after(u64 silence)
{
	bool may;

	snapshot(3);
	propose(live, 1, "x");
	run(live, 5000 * MS);
	host_crash(live, 3);
	live->settings.instance = 12;
	host_crash(live, 2);
	host_restart(live, 2);
	paxos_core_heard(core_of(live, 2), 3, core_of(live, 1)->peers[3].known);
	advance(past, silence);
	for (int i = 0; i < 20 && core_of(past, 3)->state != PAXOS_STOPPED; i++) {
		drop(live, ANY, ANY, ANY);
		drop(past, ANY, ANY, ANY);
		advance(live, 2000 * MS);
		carry(live, past, PAXOS_WITNESS, 2, 3);
		advance(past, 2000 * MS);
	}
	assert_int_equal(core_of(past, 3)->state, PAXOS_STOPPED);
	may = paxos_core_untold(core_of(past, 3)) == ~0ULL;
	release();
	return may;
}

static void test_revert_or_fork(void **state)
{
	assert_true(may_start_over_after(MS));
	assert_false(may_start_over_after(20000 * MS));
}

/* Its clock stands still, and it loses nothing. */
static void pause_for(u64 us)
{
	snapshot(3);
	host_crash(live, 3);
	run(live, us);
	drop(live, ANY, ANY, ANY);
	propose(live, 1, "x");
	to_reverted(PAXOS_ACCEPT);
	assert_int_equal(queued(past, PAXOS_ACCEPTED, 3, 1), 0);
}

static void assert_votes(void)
{
	propose(live, 1, "y");
	to_reverted(PAXOS_ACCEPT);
	assert_int_equal(queued(past, PAXOS_ACCEPTED, 3, 1), 1);
}

static void test_pause(void **state)
{
	pause_for(5000 * MS);
	from_reverted(PAXOS_WITNESS);
	to_reverted(PAXOS_WITNESS_REPLY);
	assert_votes();
	release();

	/* A member of a later generation would not answer. */
	pause_for(3000000 * MS);
	advance(past, PAXOS_SILENCE_US);
	live->now += PAXOS_SILENCE_US;
	assert_votes();
	release();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("law 7: another value with the same origin confirms nothing", test_other_bytes),
		TEST("law 7: nor do the same bytes, chosen before the revert", test_same_bytes),
		TEST("law 3: a value that it never proposed stops a member", test_never_proposed),
		TEST("law 7: a Done is compared with the value", test_done_with_value),
		TEST("law 7: a member that lacks the value fetches it", test_done_without_value),
		TEST("law 1: a reverted leader gets no vote for another value", test_leader),
		TEST("the answer to a read before the revert does not count", test_read),
		TEST("law 3: a reverted member asks before it promises", test_no_promise),
		TEST("a host that appears after a silence may be a fork: the state stays", test_revert_or_fork),
		TEST("a member that was only paused goes on voting", test_pause),
	};

	return RUN_TESTS(tests);
}
