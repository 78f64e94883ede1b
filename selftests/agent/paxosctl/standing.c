// SPDX-License-Identifier: GPL-2.0
/* status --check in states that a real cluster passes through too quickly. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>
#include "paxosctl/monitor/status.h"
#include "test.h"

/* Member 1 of three has just started. */
static const struct group_view started = { .state = {
	.id = 7,
	.self = 1,
	.state = PAXOS_NL_STATE_RUNNING,
	.wait = PAXOS_NL_WAIT_WITNESS,
	.epoch = 2,
	.up = 1,
	.q1 = 2,
	.q2 = 2,
	.voters = 7,
	.n_members = 3,
	.members = { { .id = 1 }, { .id = 2 }, { .id = 3 } },
} };

static void check_says(struct group_view *view, int status, const char *text)
{
	const struct views views = { .n = 1, .views = view };

	assert_int_equal(status_check(NULL, &views), status);
	assert_non_null(strstr(output(), text));
}

static void a_starting_member_needs_a_prepare_quorum(void **state)
{
	struct group_view view = started;

	(void)state;
	check_says(&view, EXIT_NO_QUORUM, "no quorum: 1 of 3, 2 needed");
	view.state.up = 2;
	check_says(&view, EXIT_ERROR, "waiting for the others to answer");
	view.state.leader = 2;
	view.state.q1 = 3;
	view.state.q2 = 1;
	check_says(&view, EXIT_NO_QUORUM, "no quorum: 2 of 3, 3 needed");
}

static void a_host_that_catches_up_is_not_called_removed(void **state)
{
	struct group_view view = started;

	(void)state;
	view.state.self = 4;
	check_says(&view, EXIT_ERROR, "this host is joining");
	view.state.wait = PAXOS_NL_WAIT_MEMBER;
	check_says(&view, EXIT_ERROR, "this host is joining");
	view.state.removed = 1;
	check_says(&view, EXIT_ERROR, "this host was removed");
}

/* It has lost the group's feature level, too, so it names the remedies of all levels. */
static void a_host_without_its_memory_is_told_how_to_return(void **state)
{
	struct group_view view = started;

	(void)state;
	view.state.state = PAXOS_NL_STATE_STOPPED;
	view.state.wait = PAXOS_NL_WAIT_MEMORY;
	check_says(&view, EXIT_ERROR, "With AutoReplace it returns by itself");
	check_says(&view, EXIT_ERROR, "otherwise run paxosd setup");
}

static void warnings_hide_no_other_problem(void **state)
{
	struct group_view view = started;

	(void)state;
	view.state.wait = PAXOS_NL_WAIT_QUORUM;
	view.warnings.list = (struct control_warnings){
		.n = 2,
		.warnings = { { .text = "soon" }, { .critical = 1, .text = "now" } },
	};
	check_says(&view, EXIT_NO_QUORUM,
		   "group 7: now; no quorum: 1 of 3, 2 needed; soon\n");
}

int test_standing(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_starting_member_needs_a_prepare_quorum),
		TEST(a_host_that_catches_up_is_not_called_removed),
		TEST(a_host_without_its_memory_is_told_how_to_return),
		TEST(warnings_hide_no_other_problem),
	};

	return cmocka_run_group_tests_name("paxosctl: standing", tests, NULL,
					   NULL);
}
