/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_CHILD_H
#define _PAXOS_BASE_CHILD_H

#include <sys/types.h>

#define CHILD_GROUP	1	/* it leads a process group */
#define CHILD_UNBLOCKED	2	/* no signal is blocked */
#define CHILD_BLOCKED	4	/* all are */
#define CHILD_DEFAULTS	8	/* none is ignored */
#define CHILD_SBIN	16	/* also look in /sbin, which cron and su leave out of PATH */
#define CHILD_FORK	32	/* do not wait for the exec; if that fails, it says so and exits with 127 */
#define CHILD_NULL	(-1)	/* for @fds: /dev/null */

/* How to run another program. It inherits whatever this does not change. */
struct child_setup {
	unsigned int flags;
	int fds[3];			/* its stdin, stdout and stderr */
	const char *variables[2];	/* only with CHILD_FORK: "NAME=VALUE", or "NAME" to unset it */
	char *const *environment;	/* if not NULL, instead of ours */
};

/* Returns its pid, or -1 with errno. A name without a slash is looked for in PATH. */
pid_t child_spawn(const struct child_setup *setup, const char *const words[]);
/* Returns the status as from waitpid(), or -1 with errno, which it keeps if @pid is -1. */
int child_wait(pid_t pid);

#endif
