/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_TREE_H
#define _SYSTEM_TREE_H

/* A host's files by path, for its administrator. What these change is durable at once. */

#include "disk.h"
#include "host.h"

#define TREE_NAME_SIZE 256

/*
 * Follow @path from @directory to its last name, which is copied to @name. Returns the directory
 * that should have that name, or NULL with errno.
 */
struct inode *tree_walk(struct inode *directory, const char *path, char name[TREE_NAME_SIZE]);
/* Like directory_find(), with "." and "..". */
struct inode *tree_child(struct inode *directory, const char *name);

/* NULL: there is none. */
struct inode *tree_find(const struct host *host, const char *path);
/* Does @directory have a name that matches the glob @pattern? It is copied to @name. */
bool tree_first(const struct host *host, const char *directory, const char *pattern,
		char name[TREE_NAME_SIZE]);

static inline bool tree_has(const struct host *host, const char *directory, const char *pattern)
{
	char name[TREE_NAME_SIZE];

	return tree_first(host, directory, pattern, name);
}

/* For free(). NULL: there is none. */
char *tree_read(const struct host *host, const char *path);
/* These create the directories on the way. */
struct inode *tree_make_directory(struct host *host, const char *path);
void tree_write(struct host *host, const char *path, const char *text);
void tree_remove(struct host *host, const char *path);
/* Like cp -a, in place of what @to has there. Returns false if there is no such source. */
bool tree_copy(const struct host *from, const char *from_path, struct host *to, const char *to_path);

#endif
