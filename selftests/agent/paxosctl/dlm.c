// SPDX-License-Identifier: GPL-2.0
/* Unit tests of dlm: what is shown of lockspaces. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
#include <cmocka.h>
#include "paxosctl/cli/print.h"
#include "paxosctl/failover/dlm.h"
#include "test.h"

static const struct control_dlm three = {
	.n = 3,
	.lease = 9000,
	.self = 1,
	.armed = 1,
	.cluster = "test",
};

static const struct control_lockspace lockspaces[] = {
	{ .state = LOCKSPACE_RUNS, .number = 12, .members = 0x7,
	  .generation = 57, .changes = 4, .recoveries = 1, .name = "one" },
	{ .state = LOCKSPACE_CHANGES, .number = 14, .members = 0x3, .lost = 0x4,
	  .waits = 0x4, .generation = 60, .since = 2100, .name = "two",
	  .why = "until host 3 is fenced, at most 6 s more" },
	{ .state = LOCKSPACE_ELSEWHERE, .members = 1ULL << 63,
	  .generation = 61, .name = "a\033[2J" },
};

static void says_for_whom_a_lockspace_waits(void **state)
{
	(void)state;
	dlm_print(7, "", &three, lockspaces);
	assert_string_equal(output(),
		"group 7: cluster test, this is host 1, which restarts if it loses its lease\n"
		"LOCKSPACE  STATE      MEMBERS  DEAD  GENERATION\n"
		"one        runs       1 2 3    -             57\n"
		"two        changes    1 2      3             60\n"
		"a\\x1b[2J   elsewhere  64       -             61\n"
		"two waits until host 3 is fenced, at most 6 s more (so far 2.1 s)\n");
}

static void what_all_wait_for_comes_first(void **state)
{
	static const struct control_dlm none = {
		.self = 2,
		.cluster = "test",
		.why = "for a quorum",
	};

	(void)state;
	dlm_print(7, "no quorum: 1 of 3 voters are up", &none, NULL);
	assert_string_equal(output(),
		"group 7: cluster test, this is host 2\n"
		"no quorum: 1 of 3 voters are up\n"
		"waits for a quorum\n");
}

static void json_names_hosts_by_number(void **state)
{
	const char *text;

	(void)state;
	print_json = true;
	dlm_print(7, "", &three, lockspaces);
	text = output();
	assert_non_null(strstr(text, "\"lockspaces\":[{\"name\":\"one\",\"state\":\"runs\",\"members\":[1,2,3],\"dead\":[],"));
	assert_non_null(strstr(text, "\"waits_for\":[3],\"waits\":\"until host 3 is fenced, at most 6 s more\",\"waits_ms\":2100,"));
	assert_non_null(strstr(text, "\"waits\":null,\"waits_ms\":null,"));
}

int test_dlm(void)
{
	const struct CMUnitTest tests[] = {
		TEST(says_for_whom_a_lockspace_waits),
		TEST(what_all_wait_for_comes_first),
		TEST(json_names_hosts_by_number),
	};

	return cmocka_run_group_tests_name("paxosctl: dlm", tests, NULL, NULL);
}
