// SPDX-License-Identifier: GPL-2.0
/*
 * Part of preload.so: a program that crashes adds a line to the file $PAXOS_CRASHES. So the
 * test runner sees the crash even if nobody looks at the exit status.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char path[PATH_MAX], line[128];

static void crash_report(int number)
{
	const int fd = open(path, O_WRONLY | O_APPEND | O_CLOEXEC);

	while (write(fd, line, strlen(line)) < 0 && errno == EINTR)
		;
	raise(number);
}

static void __attribute__((constructor)) crash_catch(void)
{
	static const int signals[] = { SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV, SIGSYS };
	static char room[128 << 10];	/* for a stack that has overflowed */
	const struct sigaction action = {
		.sa_handler = crash_report,
		.sa_flags = SA_RESETHAND | SA_ONSTACK,
	};
	const char *file = getenv("PAXOS_CRASHES");
	struct sigaction before;
	stack_t stack;
	size_t i;

	if (!file)
		return;
	snprintf(path, sizeof(path), "%s", file);
	snprintf(line, sizeof(line), "%.100s crashed\n", program_invocation_short_name);
	/* A sanitizer keeps its stack and its handlers: its report says more. */
	if (!sigaltstack(NULL, &stack) && stack.ss_flags & SS_DISABLE)
		sigaltstack(&(stack_t){ .ss_sp = room, .ss_size = sizeof(room) }, NULL);
	for (i = 0; i < sizeof(signals) / sizeof(*signals); i++)
		if (!sigaction(signals[i], NULL, &before) && before.sa_handler == SIG_DFL)
			sigaction(signals[i], &action, NULL);
}
