// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#include "base/child.h"

/* After vfork(), this shares the parent's memory: it must not allocate, or run a handler. */
static int execute(const struct child_setup *setup, char *const words[], const sigset_t *mask)
{
	char path[64] = "/sbin/";

	for (int number = 1; number < NSIG; number++)
		if (signal(number, SIG_DFL) == SIG_IGN && !(setup->flags & CHILD_DEFAULTS))
			signal(number, SIG_IGN);
	if (setup->flags & CHILD_GROUP)
		setpgid(0, 0);
	for (int fd = 0; fd < 3; fd++) {
		dup2(setup->fds[fd] < 0 ? open("/dev/null", O_RDWR | O_CLOEXEC) : setup->fds[fd], fd);
		fcntl(fd, F_SETFD, 0);
	}
	for (int i = 0; setup->flags & CHILD_FORK && i < 2 && setup->variables[i]; i++)
		if (putenv((char *)setup->variables[i]))
			return errno;
	if (!(setup->flags & CHILD_BLOCKED))
		sigprocmask(SIG_SETMASK, setup->flags & CHILD_UNBLOCKED ? &(sigset_t){} : mask, NULL);
	/* execvpe() hands an empty file to a shell, so a truncated fence agent would succeed. */
	(strchr(words[0], '/') ? execve : execvpe)(words[0], words, setup->environment ?: environ);
	if (setup->flags & CHILD_SBIN)
		execve(strncat(path, words[0], 32), words, setup->environment ?: environ);
	return errno;
}

/* An exec may hang on a disk, but fork() makes the locked pages of a daemon fault. */
pid_t child_spawn(const struct child_setup *setup, const char *const words[])
{
	volatile int error = 0;
	sigset_t all, mask;
	pid_t pid;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &mask);
	pid = setup->flags & CHILD_FORK ? fork() : vfork();
	if (!pid) {
		error = execute(setup, (char *const *)words, &mask);
		if (setup->flags & CHILD_FORK)
			dprintf(STDERR_FILENO, "cannot run %s: %m: is it installed?", words[0]);
		_exit(127);
	}
	if (pid < 0)
		error = errno;
	else if (error)
		child_wait(pid);
	else if (setup->flags & CHILD_GROUP)
		setpgid(pid, pid);
	pthread_sigmask(SIG_SETMASK, &mask, NULL);
	errno = error;
	return error ? -1 : pid;
}

int child_wait(pid_t pid)
{
	int status;

	return pid < 0 || TEMP_FAILURE_RETRY(waitpid(pid, &status, 0)) < 0 ? -1 : status;
}
