// SPDX-License-Identifier: GPL-2.0
#include <fnmatch.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include "process.h"
#include "tree.h"

/* @path leads to @inode, and @pattern is what is left to match. */
static void glob_below(const struct inode *inode, const char *path, const char *pattern, glob_t *found)
{
	char name[TREE_NAME_SIZE], deeper[2 * TREE_NAME_SIZE];
	const struct entry *entry;
	size_t length;

	pattern += strspn(pattern, "/");
	if (!*pattern) {
		found->gl_pathv = reallocarray(found->gl_pathv, found->gl_pathc + 1, sizeof(char *));
		found->gl_pathv[found->gl_pathc++] = strdup(path);
		return;
	}
	length = strcspn(pattern, "/");
	snprintf(name, sizeof(name), "%.*s", (int)length, pattern);
	for (entry = inode->cached.entries; entry; entry = entry->next) {
		if (fnmatch(name, entry->name, FNM_PERIOD))
			continue;
		snprintf(deeper, sizeof(deeper), "%.255s/%s", path, entry->name);
		glob_below(entry->inode, deeper, pattern + length, found);
	}
}

/* Only for absolute patterns, and it never sorts. */
LIBC(int, glob, const char *pattern, int flags, void *on_error, glob_t *found)
{
	*found = (glob_t){ 0 };
	glob_below(this_host->disk->root, "", pattern, found);
	return found->gl_pathc ? 0 : GLOB_NOMATCH;
}

LIBC(void, globfree, glob_t *found)
{
	while (found->gl_pathc)
		free(found->gl_pathv[--found->gl_pathc]);
	free(found->gl_pathv);
}
