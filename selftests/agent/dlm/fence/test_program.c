// SPDX-License-Identifier: GPL-2.0
/* How a FenceCommand is called. */

#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
#include <cmocka.h>
#include "base/child.h"
#include "fence/program.h"

static const struct fence_host three = { .id = 3, .life = 1, .name = "three" };

static void options_are_lines_with_the_host_filled_in(void **state)
{
	static const char *const options[] = {
		"ip=bmc-{id}.example", "plug={id}", "password={not}%s",
	};
	char *text = program_input(&three, options, 3);

	(void)state;
	assert_string_equal(text,
			    "action=off\nnodename=three\nplug=3\n"
			    "ip=bmc-3.example\npassword={not}%s\n");
	free(text);
}

static void an_option_replaces_the_line_that_means_the_same(void **state)
{
	static const struct {
		const char *options[2], *input;
	} cases[] = {
		{ { "plug=a", "PORT=b" }, "action=off\nnodename=three\nPORT=b\n" },
		{ { "nodename=", "domain=vm-{id}" }, "action=off\nnodename=\ndomain=vm-3\n" },
		{ { "domain=example.org", "port_as_ip=1" },
		  "action=off\nnodename=three\nplug=three\ndomain=example.org\nport_as_ip=1\n" },
		{ { "action=reboot", "Option=off" }, "action=off\nnodename=three\nplug=three\n" },
		{ { "action=reboot", "action = \"OFF\"" }, "action=off\nnodename=three\nplug=three\n" },
		{ { "action=reboot", "method=cycle" },
		  "action=reboot\nnodename=three\nplug=three\nmethod=cycle\nmethod=onoff\n" },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		char *text = program_input(&three, cases[i].options, 2);

		assert_string_equal(text, cases[i].input);
		free(text);
	}
}

static void options_that_leave_the_host_running_are_refused(void **state)
{
	static const char *const refused[] = {
		"action=status", "action=on", "action=metadata", "action=validate-all", "action=",
		"action=offline", "action={name}", "ACTION=monitor", "action =list", "option=null",
		"help=1", "version=0", "missing_as_off=false", "missing-as-off=1",
		"record_only=disabled",
	};
	static const char *const accepted[] = {
		"action=off", "Action=OFF", "action=disable", "option=reboot", "snmp_version=3",
		"ssh_options=-4", "password=action=on", "act=on", "actions=on", "action = off",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(refused) / sizeof(*refused); i++)
		if (!program_check_option(refused[i]))
			fail_msg("%s is accepted", refused[i]);
	for (size_t i = 0; i < sizeof(accepted) / sizeof(*accepted); i++)
		if (program_check_option(accepted[i]))
			fail_msg("%s is refused", accepted[i]);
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

static void an_empty_file_confirms_nothing(void **state)
{
	const int fd = memfd_create("agent", 0);
	struct program program;
	char path[32];

	(void)state;
	snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	assert_int_equal(program_start(&program, path, ""), -ENOEXEC);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
	close(fd);
}

/* Run @script while SIGUSR1 is blocked and SIGUSR2 is ignored. Returns its wait status. */
static int ending(unsigned int flags, const char *script)
{
	const struct child_setup setup = {
		.flags = flags, .fds = { CHILD_NULL, 1, 2 }, .variables = { "GONE", "NEW=new" },
	};
	sigset_t blocked, after;
	int status;

	sigemptyset(&blocked);
	sigaddset(&blocked, SIGUSR1);
	sigprocmask(SIG_SETMASK, &blocked, NULL);
	signal(SIGUSR2, SIG_IGN);
	status = child_wait(child_spawn(&setup, (const char *[]){ "bash", "-c", script, NULL }));
	sigprocmask(SIG_UNBLOCK, &blocked, &after);
	assert_true(sigismember(&after, SIGUSR1) && !sigismember(&after, SIGTERM));
	assert_true(signal(SIGUSR2, SIG_DFL) == SIG_IGN);
	return status;
}

static void a_child_inherits_what_is_not_changed(void **state)
{
	static const char leads[] = "read -r _ _ _ _ group _ </proc/$$/stat; [ $group = $$ ]";

	(void)state;
	for (unsigned int how = 0; how <= CHILD_FORK; how += CHILD_FORK) {
		assert_int_equal(ending(how, "kill -USR1 $$; kill -USR2 $$; kill -ALRM $$"), SIGALRM);
		assert_int_equal(ending(how | CHILD_UNBLOCKED, "kill -USR2 $$; kill -USR1 $$"), SIGUSR1);
		assert_int_equal(ending(how | CHILD_DEFAULTS, "kill -USR1 $$; kill -USR2 $$"), SIGUSR2);
		assert_int_equal(ending(how | CHILD_BLOCKED, "kill -ALRM $$"), 0);
		assert_int_equal(ending(how | CHILD_GROUP, leads), 0);
		assert_int_not_equal(ending(how, leads), 0);
		assert_int_equal(ending(how, "[ /dev/stdin -ef /dev/null ]"), 0);
	}
	setenv("GONE", "1", 1);
	assert_int_equal(ending(CHILD_FORK, "[ \"$GONE$NEW\" = new ]"), 0);
	assert_true(getenv("GONE") && !getenv("NEW"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(options_are_lines_with_the_host_filled_in),
		cmocka_unit_test(an_option_replaces_the_line_that_means_the_same),
		cmocka_unit_test(options_that_leave_the_host_running_are_refused),
		cmocka_unit_test(a_program_confirms_by_its_status),
		cmocka_unit_test(one_that_does_not_end_is_killed),
		cmocka_unit_test(an_empty_file_confirms_nothing),
		cmocka_unit_test(a_child_inherits_what_is_not_changed),
	};

	return cmocka_run_group_tests_name("program", tests, NULL, NULL);
}
