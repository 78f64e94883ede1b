// SPDX-License-Identifier: GPL-2.0
/* The arithmetic of health. selftests/system/scenario/health.c tests the diagnoses. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>
#include "membership/election/leadership.h"
#include "membership/health/judge.h"
#include "membership/health/loss.h"

static struct health_facts facts;

static void healthy(unsigned int n, uint8_t q1, uint8_t q2)
{
	const uint64_t all = ~0ULL >> (64 - n);

	facts = (struct health_facts){
		.self = 1, .leader = 1, .q1 = q1, .q2 = q2, .durable = true, .elects = true,
		.members = all, .voters = all, .heard = all, .witnesses = all,
	};
	for (unsigned int id = 1; id <= n; id++)
		facts.vitals[id] = (struct vitals){ .datagrams = all, .heartbeats = all };
}

static bool has_leader(uint64_t alive)
{
	for (uint8_t a = 1; alive >> (a - 1); a++) {
		unsigned int votes = 0;
		uint8_t b;

		for_each_member(b, alive)
			votes += facts.vitals[a].datagrams & bit(b) && facts.vitals[b].datagrams & bit(a);
		if (alive & bit(a) && votes >= most(facts.q1, facts.q2))
			return true;
	}
	return false;
}

static void test_redundancy_is_never_overstated(void **state)
{
	unsigned int seed = 1;

	(void)state;
	for (unsigned int round = 0; round < 3000; round++) {
		const unsigned int n = 2 + rand_r(&seed) % 6, cuts = rand_r(&seed) % 5;
		const uint8_t q2 = 1 + rand_r(&seed) % n, stalled = rand_r(&seed) % (2 * n) + 1;
		int survives = n;

		healthy(n, n + 1 - q2, q2);
		facts.vitals[stalled].stalled = STALLED_MS;
		for (unsigned int i = 0; i < cuts; i++) {
			const uint8_t to = 1 + rand_r(&seed) % n;

			facts.vitals[to].datagrams &= ~bit(1 + rand_r(&seed) % n) | bit(to);
		}
		for (uint64_t dead = 0; dead <= facts.members; dead++) {
			const int count = __builtin_popcountll(dead);

			if (has_leader(facts.members & ~dead & ~bit(stalled)))
				continue;
			survives = count <= survives ? count - 1 : survives;
			assert_false(count == 1 && judge_stoppable(&facts, __builtin_ffsll(dead)));
		}
		assert_true(cuts > 1 ? judge_survives(&facts) <= survives :
				       judge_survives(&facts) == survives);
	}
}

static void test_the_advice_survives_any_number_of_faults(void **state)
{
	char text[CONTROL_WARNING_SIZE];

	(void)state;
	healthy(64, 33, 33);
	assert_int_equal(judge_survives(&facts), 31);
	for (uint8_t id = 1; id <= 64; id++)
		facts.vitals[id].datagrams = bit(id);
	assert_true(causes_find(&facts, FAULT_LINK_CUT, text));
	assert_non_null(strstr(text, ", and more. Check the routes"));
	assert_false(judge_commits(&facts));
}

static void test_only_repeated_loss_counts(void **state)
{
	struct loss loss = { 0 };
	uint64_t count;

	(void)state;
	/* Reordered and repeated. */
	for (count = 1000; count < 1200; count += 2) {
		loss_hear(&loss, 1, count + 1);
		loss_hear(&loss, 1, count);
		loss_hear(&loss, 1, count);
	}
	assert_int_equal(loss_percent(&loss), 0);
	loss_hear(&loss, 1, count + 70);
	assert_false(loss.lossy);
	assert_int_equal(loss_percent(&loss), 70);

	for (count = 1; count < 50; count++)
		if (count % 5)
			loss_hear(&loss, 2, count);
	assert_true(loss.lossy);
	assert_int_equal(loss_percent(&loss), 20);
	for (; count < 150; count++)
		loss_hear(&loss, 2, count);
	assert_false(loss.lossy);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_redundancy_is_never_overstated),
		cmocka_unit_test(test_the_advice_survives_any_number_of_faults),
		cmocka_unit_test(test_only_repeated_loss_counts),
	};

	return cmocka_run_group_tests_name("health", tests, NULL, NULL);
}
