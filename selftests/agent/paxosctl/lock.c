// SPDX-License-Identifier: GPL-2.0
/* Unit tests of lock and elect: what they show, and how they fail. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "paxosctl/cli/kernel.h"
#include "paxosctl/cli/print.h"
#include "paxosctl/store/recipe.h"
#include "test.h"

#define PREFIX PAXOS_KEYS_LOCK "a/"

static void names_of_hosts_are_only_text(void **state)
{
	static const struct stored some[] = {
		{ PREFIX "x1", "host=gr\xc3\xbcn pid=7 since=0", 1 },
		{ PREFIX "x2", "host=\x1b[2J\xc2\x9b pid=31 since=0", 2 },
		{ PREFIX "x3", "what a kernel subsystem says", 3 },
		{ PREFIX "note", "a user's key", 0 },
		{ 0 },
	};
	struct store store = { 0 };

	(void)state;
	stored = some;
	assert_int_equal(lock_show(&store, PREFIX), EXIT_FINE);
	assert_string_equal(output(),
		"       HOST             PROCESS  SINCE  TOKEN\n"
		"holds  gr\xc3\xbcn                   7  -          1\n"
		"waits  \\x1b[2J\\xc2\\x9b       31  -          2\n"
		"waits  -                      -  -          3\n");
}

/* No test here reaches a kernel. */
typeof(kernel_open) __wrap_kernel_open;
struct kernel *__wrap_kernel_open(void)
{
	return NULL;
}

static void the_module_may_be_gone_right_after_the_group(void **state)
{
	const struct arguments arguments = { .command = commands };
	const struct store store = { .arguments = &arguments, .group = 7 };

	(void)state;
	assert_int_equal(store_complain(&store, -ENOENT, "no such group"), EXIT_ERROR);
	assert_non_null(strstr(complaint(), "group 7: no such group\n"));
}

int test_lock(void)
{
	const struct CMUnitTest tests[] = {
		TEST(names_of_hosts_are_only_text),
		TEST(the_module_may_be_gone_right_after_the_group),
	};

	return cmocka_run_group_tests_name("paxosctl: lock", tests, NULL, NULL);
}
