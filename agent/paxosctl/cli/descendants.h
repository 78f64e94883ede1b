/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_DESCENDANTS_H
#define _PAXOSCTL_DESCENDANTS_H

/* The tree of processes, as /proc shows it. */

#include <stdbool.h>
#include <sys/types.h>

/* A set of processes or process groups. It starts zeroed. */
struct pids {
	pid_t *at;
	size_t count;
};

bool pids_have(const struct pids *pids, pid_t pid);
void pids_add(struct pids *pids, pid_t pid);
void pids_clear(struct pids *pids);

/* Add the children of @parent (0: this process) to @children. False: /proc does not tell. */
bool descendants_list(pid_t parent, struct pids *children);
/* Send SIGKILL to all below @parent. Some may move meanwhile, so repeat it. Returns as above. */
bool descendants_kill(pid_t parent);
/* The name of @pid, escaped, for free(3). */
char *descendants_name(pid_t pid);

#endif
