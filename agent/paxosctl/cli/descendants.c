// SPDX-License-Identifier: GPL-2.0
#include <glob.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "descendants.h"
#include "print.h"

bool pids_have(const struct pids *pids, pid_t pid)
{
	for (size_t i = 0; i < pids->count; i++)
		if (pids->at[i] == pid)
			return true;
	return false;
}

void pids_add(struct pids *pids, pid_t pid)
{
	pid_t *more = reallocarray(pids->at, pids->count + 1, sizeof(*more));

	if (!more)
		return;
	pids->at = more;
	pids->at[pids->count++] = pid;
}

void pids_clear(struct pids *pids)
{
	free(pids->at);
	*pids = (struct pids){ 0 };
}

bool descendants_list(pid_t parent, struct pids *children)
{
	char pattern[64] = "/proc/self/task/*/children";
	glob_t threads;
	pid_t child;

	if (parent)
		snprintf(pattern, sizeof(pattern), "/proc/%d/task/*/children", parent);
	if (glob(pattern, GLOB_NOSORT, NULL, &threads))
		return false;
	for (size_t i = 0; i < threads.gl_pathc; i++) {
		FILE *file = fopen(threads.gl_pathv[i], "re");

		if (!file)
			continue;
		while (fscanf(file, "%d", &child) == 1)
			pids_add(children, child);
		fclose(file);
	}
	globfree(&threads);
	return true;
}

/* Parents go first, so that no script moves on to its next line. One that hangs shields nobody. */
bool descendants_kill(pid_t parent)
{
	struct pids found = { 0 };
	const bool listed = descendants_list(parent, &found);

	for (size_t i = 0; i < found.count; i++) {
		kill(found.at[i], SIGKILL);
		descendants_list(found.at[i], &found);
	}
	pids_clear(&found);
	return listed;
}

char *descendants_name(pid_t pid)
{
	char path[32], name[32];
	bool known;
	FILE *file;

	snprintf(path, sizeof(path), "/proc/%d/comm", pid);
	file = fopen(path, "re");
	known = file && fgets(name, sizeof(name), file);
	if (file)
		fclose(file);
	return known ? text_escaped(name, strcspn(name, "\n")) : text_escaped("?", 1);
}
