// SPDX-License-Identifier: GPL-2.0
/* How a FenceCommand is called. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <unistd.h>
#include <cmocka.h>
#include "dlm/fence/program.h"

static const struct fence_host three = { .id = 3, .life = 1, .name = "three" };

static void options_are_lines_with_the_host_filled_in(void **state)
{
	static const char *const options[] = {
		"ip=bmc-{id}.example", "plug={id}", "password={not}%s",
	};
	char *text = program_input(&three, options, 3);

	(void)state;
	assert_string_equal(text,
			    "action=off\nnodename=three\nplug=three\n"
			    "ip=bmc-3.example\nplug=3\npassword={not}%s\n");
	free(text);
}

static int run(const char *path, const char *input)
{
	struct program program;
	int result;

	assert_int_equal(program_start(&program, path, input), 0);
	while ((result = program_look(&program)) == 1)
		usleep(10000);
	assert_int_equal(program.pid, 0);
	return result;
}

static void a_program_confirms_by_its_status(void **state)
{
	struct program program;

	(void)state;
	assert_int_equal(run("/bin/true", ""), 0);
	assert_int_equal(run("/bin/false", ""), -1);
	/* it reads its options: a shell's input is its program */
	assert_int_equal(run("/bin/sh", "echo off; read x; exit 0\nx\n"), 0);
	assert_int_equal(run("/bin/sh", "exit 1\n"), -1);
	assert_int_equal(run("/bin/sh", "kill -9 $$\n"), -1);
	assert_true(program_start(&program, "/none", "") < 0);
	assert_int_equal(program.pid, 0);
}

static void one_that_does_not_end_is_killed(void **state)
{
	struct program program;

	(void)state;
	assert_int_equal(program_start(&program, "/bin/sh",
				       "sleep 1000 & sleep 1000\n"), 0);
	assert_int_equal(program_look(&program), 1);
	program.until = 0;
	assert_int_equal(program_look(&program), -1);
	assert_int_equal(program.pid, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(options_are_lines_with_the_host_filled_in),
		cmocka_unit_test(a_program_confirms_by_its_status),
		cmocka_unit_test(one_that_does_not_end_is_killed),
	};

	return cmocka_run_group_tests_name("program", tests, NULL, NULL);
}
