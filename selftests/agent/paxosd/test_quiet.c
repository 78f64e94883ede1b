// SPDX-License-Identifier: GPL-2.0
/* When threads may stop asking the kernel, and what wakes them. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
#include <poll.h>
#include <sys/eventfd.h>
#include "agent.h"
#include "sync/quiet.h"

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

/* Would all threads that rest wake now? Each of them then does, once. */
static bool wakes(void)
{
	unsigned int i, n = 0;

	for (i = 0; i < QUIET_THREADS; i++) {
		struct pollfd event = { .fd = replica.stirred[i], .events = POLLIN };

		n += poll(&event, 1, 0);
		assert_false(quiet_wait(i, 0));
		assert_int_equal(poll(&event, 1, 0), 0);
	}
	assert_true(!n || n == QUIET_THREADS);
	return n;
}

static void test_threads_wake_when_it_ends_or_work_is_left(void **unused)
{
	unsigned int i;

	(void)unused;
	process.stop = eventfd(0, 0);
	assert_int_equal(quiet_open(), 0);
	for (i = 0; i < 3; i++) {
		snapshots_init(&replica.snapshots);
		/* Perhaps nobody will ever have one. */
		replica.snapshots.lacks = 1;
		quiet_tell(true);
		quiet_tell(true);
		assert_true(replica.quiet);
		assert_false(wakes());
		replica.snapshots.wanted = i == 1;
		replica.snapshots.fetched = i == 2;
		quiet_tell(i);
		assert_false(replica.quiet);
		assert_true(wakes());
		quiet_tell(i);
		assert_false(wakes());
	}
	eventfd_write(process.stop, 1);
	assert_true(quiet_wait(QUIET_TRANSFER, -1));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_news_ends_the_quiet_for_a_while),
		cmocka_unit_test(test_trouble_ends_it_for_as_long_as_it_lasts),
		cmocka_unit_test(test_a_new_group_is_not_quiet_at_once),
		cmocka_unit_test(test_threads_wake_when_it_ends_or_work_is_left),
	};

	return cmocka_run_group_tests_name("quiet", tests, NULL, NULL);
}
