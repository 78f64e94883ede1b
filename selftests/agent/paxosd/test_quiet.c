// SPDX-License-Identifier: GPL-2.0
/* When the snapshot thread may stop asking the kernel. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
#include "quiet.h"

static const struct group_state well = { .commit = 7, .applied = 7, .n_consumers = 1 };

/* A quiet group ceases to be so with @state. Is it quiet again if that lasts? */
static bool settles(struct group_state state)
{
	struct quiet quiet = { 0 };
	uint64_t now = 5 * QUIET_AFTER_NS;

	assert_false(quiet_look(&quiet, &well, now));
	assert_false(quiet_look(&quiet, &well, now + QUIET_AFTER_NS - 1));
	now += QUIET_AFTER_NS;
	assert_true(quiet_look(&quiet, &well, now));
	assert_false(quiet_look(&quiet, &state, now));
	return quiet_look(&quiet, &state, now + QUIET_AFTER_NS);
}

static void test_news_ends_the_quiet_for_a_while(void **unused)
{
	struct group_state state = well;

	(void)unused;
	state.commit++;
	state.applied++;
	assert_true(settles(state));
	state = well;
	state.n_consumers++;
	assert_true(settles(state));
}

static void test_trouble_ends_it_for_as_long_as_it_lasts(void **unused)
{
	struct group_state state = well;

	(void)unused;
	state.applied--;
	assert_false(settles(state));
	state = well;
	state.halted = true;
	assert_false(settles(state));
	state = well;
	state.wait = PAXOS_NL_WAIT_BEHIND;
	assert_false(settles(state));
}

static void test_a_new_group_is_not_quiet_at_once(void **unused)
{
	const struct group_state state = { 0 };
	struct quiet quiet = { 0 };

	(void)unused;
	assert_false(quiet_look(&quiet, &state, 5 * QUIET_AFTER_NS));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_news_ends_the_quiet_for_a_while),
		cmocka_unit_test(test_trouble_ends_it_for_as_long_as_it_lasts),
		cmocka_unit_test(test_a_new_group_is_not_quiet_at_once),
	};

	return cmocka_run_group_tests_name("quiet", tests, NULL, NULL);
}
