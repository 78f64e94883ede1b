// SPDX-License-Identifier: GPL-2.0
/* Unit tests of lock --show: what others say of themselves, as text. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "print.h"
#include "recipe.h"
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

int test_lock(void)
{
	const struct CMUnitTest tests[] = {
		TEST(names_of_hosts_are_only_text),
	};

	return cmocka_run_group_tests_name("paxosctl: lock", tests, NULL, NULL);
}
