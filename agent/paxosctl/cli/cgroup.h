/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_CGROUP_H
#define _PAXOSCTL_CGROUP_H

/*
 * A cgroup for commands, one at a time. All in it is killed when this process and its forks
 * have died. Where there is none, these functions do nothing, and cgroup_fork() is fork().
 */

#include <stdbool.h>
#include <sys/types.h>

/**
 * struct cgroup - a cgroup below that of this process. It starts zeroed
 * @path: NULL: there is none
 * @directory: of @path, locked for as long as it is in use
 * @watcher: socket to the process that kills what is in it
 * @direct: processes can be created inside it, and need not move there
 */
struct cgroup {
	char *path;
	int directory;
	int watcher;
	bool direct;
};

/* Create it if this process may, unless it is ready. */
void cgroup_prepare(struct cgroup *cgroup);
/* As fork(), with the child in @cgroup. The child must only execute a program, or exit. */
pid_t cgroup_fork(const struct cgroup *cgroup);
/* Kill all in it, of any user; this needs Linux 5.14. Afterwards it must be removed. */
void cgroup_kill(const struct cgroup *cgroup);
void cgroup_remove(struct cgroup *cgroup);

#endif
