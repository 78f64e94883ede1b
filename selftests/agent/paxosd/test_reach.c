// SPDX-License-Identifier: GPL-2.0
/*
 * Partial network failures: if some voter reaches all other members, every host has a
 * working leader within four seconds, and that leader stays.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>
#include "electorate.h"

#define RECOVERY	4000	/* ms */
#define FAULTS		16	/* of a link: two ports in two directions */
#define KERNELS_CUT	(KERNEL_PORT | KERNEL_PORT << 2)
#define AGENTS_CUT	(AGENT_PORT | AGENT_PORT << 2)
#define ALL_CUT		(KERNELS_CUT | AGENTS_CUT)

static struct electorate world;
static unsigned int seeds = 100, seed;

static int teardown(void **state)
{
	(void)state;
	electorate_free(&world);
	return 0;
}

#define check(condition) ((condition) ? (void)0 : failed(#condition, __LINE__))

static void failed(const char *condition, int line)
{
	fail_msg("line %d, seed %u: not %s", line, seed, condition);
}

/* Member 1 of @n leads, and member 3 has @priority. */
static void start(unsigned int n, uint8_t priority)
{
	uint8_t id;

	electorate_free(&world);
	electorate_init(&world, n, 100, seed);
	electorate_set(&world, 3, priority, true);
	for (id = 1; id <= n; id++)
		world.hosts[id].kernel.witness_due = world.now + electorate_random(&world, 2000);
	electorate_campaign(&world, 1);
	electorate_run(&world, 2000 + electorate_random(&world, 500));
	check(electorate_leader(&world) == 1);
	electorate_clear(&world);
}

static void block(uint8_t a, uint8_t b, unsigned int fault)
{
	world.blocked[a][b] = fault & BOTH_PORTS;
	world.blocked[b][a] = fault >> 2;
}

static bool all_can_commit(void)
{
	const uint8_t leader = electorate_leader(&world);
	uint8_t id;

	for (id = 1; id <= world.n; id++)
		if (!world.hosts[id].dead &&
		    (world.hosts[id].kernel.leader != leader ||
		     (world.blocked[id][leader] | world.blocked[leader][id]) & KERNEL_PORT))
			return false;
	return leader;
}

static bool recovers(void)
{
	electorate_run(&world, RECOVERY);
	return all_can_commit();
}

/* For longer than any of the election's pauses. */
static bool leader_stays(void)
{
	const unsigned int changes = world.changes, transfers = world.transfers;

	electorate_run(&world, 15000);
	return world.changes == changes && world.transfers == transfers;
}

static void test_any_fault_of_one_link_costs_at_most_one_change(void **state)
{
	(void)state;
	for (seed = 0; seed < 2 * FAULTS; seed++) {
		start(seed < FAULTS ? 3 : 5, 100);
		block(1, 2, seed % FAULTS);
		check(recovers() && leader_stays());
		check(world.changes == !!(seed & KERNELS_CUT));
		electorate_heal(&world);
		check(leader_stays());
	}
}

static void test_a_tie_breaker_leads_until_the_link_is_back(void **state)
{
	(void)state;
	for (seed = 0; seed < FAULTS; seed++) {
		start(3, 0);
		block(1, 2, seed);
		check(recovers() && leader_stays());
		electorate_heal(&world);
		electorate_run(&world, 11000);
		check(all_can_commit() && electorate_leader(&world) != 3);
		check(leader_stays());
		check(world.changes == (seed & KERNELS_CUT ? 2 : 0));
	}
}

static void test_a_tie_breaker_keeps_the_lead_while_the_link_flaps(void **state)
{
	unsigned int i;

	(void)state;
	start(3, 0);
	for (i = 0; i < 5; i++) {
		block(1, 2, i % 2 ? KERNELS_CUT : ALL_CUT);
		check(recovers());
		electorate_heal(&world);
		electorate_run(&world, 8000);
	}
	check(world.changes == 1);
}

static void test_a_tie_breaker_is_the_last_choice(void **state)
{
	(void)state;
	for (seed = 0; seed < 10; seed++) {
		start(5, 0);
		block(1, 2, seed % 2 ? KERNELS_CUT : ALL_CUT);
		check(recovers() && electorate_leader(&world) > 3);
	}
}

/* As when all other members of a tie-breaker's group have been removed. */
static void test_a_quorum_of_tie_breakers_elects_one(void **state)
{
	unsigned int n;
	uint8_t id;

	(void)state;
	for (n = 1; n <= 3; n++) {
		electorate_free(&world);
		electorate_init(&world, n, 100, n);
		for (id = 1; id <= n; id++)
			electorate_set(&world, id, id < 3 ? 0 : 100, true);
		if (n == 3)
			electorate_kill(&world, 3);
		electorate_run(&world, 5000);
		check(electorate_leader(&world));
	}
}

/* The leader has no quorum left, so it cannot hand over. */
static void test_the_hub_of_a_star_is_elected(void **state)
{
	uint8_t a, b;

	(void)state;
	for (seed = 0; seed < 4 * FAULTS; seed++) {
		start(seed < 2 * FAULTS ? 4 : 5, seed / FAULTS % 2 ? 100 : 0);
		for (a = 1; a <= world.n; a++)
			for (b = a + 1; b <= world.n; b++)
				if (a != 3 && b != 3)
					block(a, b, seed % FAULTS);
		check(recovers() && leader_stays());
	}
}

static void block_at_random(uint8_t hub)
{
	const unsigned int share = 1 + electorate_random(&world, 4);
	uint8_t a, b;

	for (a = 1; a <= world.n; a++)
		for (b = a + 1; b <= world.n; b++)
			if (a != hub && b != hub && electorate_random(&world, 4) < share)
				block(a, b, electorate_random(&world, FAULTS));
}

static void test_one_voter_that_reaches_all_is_enough(void **state)
{
	(void)state;
	for (seed = 0; seed < seeds; seed++) {
		start(5, seed % 2 ? 100 : 0);
		block_at_random(3);
		check(recovers());
		/* A tie-breaker may pass the lead on. */
		electorate_run(&world, 11000);
		check(leader_stays() && all_can_commit());
	}
}

static void test_the_lead_follows_a_fault_that_moves(void **state)
{
	unsigned int i;
	uint8_t leader;

	(void)state;
	start(3, 100);
	for (i = 0; i < 4; i++) {
		leader = electorate_leader(&world);
		electorate_heal(&world);
		block(leader, 2, KERNELS_CUT);
		check(recovers());
	}
}

static void test_a_handover_that_fails_is_repeated_within_the_lease(void **state)
{
	(void)state;
	start(3, 0);
	block(1, 2, ALL_CUT);
	world.transfer_fails = true;
	check(!recovers() && world.transfers == 1);
	electorate_run(&world, 1000);
	check(all_can_commit());
}

static void test_a_brief_suspicion_of_the_hub_does_not_restart_the_wait(void **state)
{
	(void)state;
	start(3, 0);
	block(1, 2, ALL_CUT);
	electorate_run(&world, 2000);
	world.blocked[3][1] = AGENT_PORT;
	electorate_run(&world, 700);
	world.blocked[3][1] = 0;
	electorate_run(&world, RECOVERY - 2700);
	check(all_can_commit());
}

static void test_a_learner_counts_too(void **state)
{
	(void)state;
	for (seed = 0; seed < FAULTS; seed++) {
		start(4, 100);
		world.hosts[4].learner = true;
		block(1, 4, seed);
		check(recovers() && leader_stays());
	}
}

/* The other two are a quorum, but only through this leader. */
static void test_a_stalled_leader_strands_nobody(void **state)
{
	(void)state;
	start(3, 100);
	block(2, 3, KERNELS_CUT);
	electorate_run(&world, 2000);
	world.hosts[1].stalled = true;
	world.hosts[1].stalled_since = world.now;
	check(leader_stays());
}

#define TEST(name) cmocka_unit_test_teardown(test_##name, teardown)

/* The argument is the number of random networks. */
int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		TEST(any_fault_of_one_link_costs_at_most_one_change),
		TEST(a_tie_breaker_leads_until_the_link_is_back),
		TEST(a_tie_breaker_keeps_the_lead_while_the_link_flaps),
		TEST(a_tie_breaker_is_the_last_choice),
		TEST(a_quorum_of_tie_breakers_elects_one),
		TEST(the_hub_of_a_star_is_elected),
		TEST(one_voter_that_reaches_all_is_enough),
		TEST(the_lead_follows_a_fault_that_moves),
		TEST(a_handover_that_fails_is_repeated_within_the_lease),
		TEST(a_brief_suspicion_of_the_hub_does_not_restart_the_wait),
		TEST(a_learner_counts_too),
		TEST(a_stalled_leader_strands_nobody),
	};

	if (argc > 1)
		seeds = atoi(argv[1]);
	return cmocka_run_group_tests_name("reach", tests, NULL, NULL);
}
