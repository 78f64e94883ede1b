// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include "tree.h"

struct inode *tree_child(struct inode *directory, const char *name)
{
	if (!strcmp(name, "."))
		return directory;
	return strcmp(name, "..") ? directory_find(directory, name) : directory->parent;
}

static struct inode *tree_add(struct inode *directory, const char *name, mode_t mode)
{
	struct inode *inode = inode_new(directory->disk, directory, mode);

	directory_move(inode, NULL, NULL, directory, name);
	inode_sync(directory);
	return inode;
}

static struct inode *tree_follow(struct inode *directory, const char *path, char *name, bool create)
{
	struct inode *next;
	size_t length;

	if (path[0] == '/')
		directory = directory->disk->root;
	for (;; directory = next) {
		path += strspn(path, "/");
		length = strcspn(path, "/");
		snprintf(name, TREE_NAME_SIZE, "%.*s", (int)length ?: 1, length ? path : ".");
		path += length;
		if (!S_ISDIR(directory->mode)) {
			errno = ENOTDIR;
			return NULL;
		}
		if (!path[strspn(path, "/")])
			return directory;
		next = tree_child(directory, name);
		if (!next && !create) {
			errno = ENOENT;
			return NULL;
		}
		next = next ?: tree_add(directory, name, S_IFDIR | 0700);
	}
}

struct inode *tree_walk(struct inode *directory, const char *path, char name[TREE_NAME_SIZE])
{
	return tree_follow(directory, path, name, false);
}

struct inode *tree_find(const struct host *host, const char *path)
{
	char name[TREE_NAME_SIZE];
	struct inode *directory = tree_walk(host->disk->root, path, name);

	return directory ? tree_child(directory, name) : NULL;
}

bool tree_first(const struct host *host, const char *directory, const char *pattern,
		char name[TREE_NAME_SIZE])
{
	const struct inode *inode = tree_find(host, directory);
	const struct entry *entry = inode ? inode->cached.entries : NULL;

	while (entry && fnmatch(pattern, entry->name, 0))
		entry = entry->next;
	if (entry)
		strcpy(name, entry->name);
	return entry;
}

char *tree_read(const struct host *host, const char *path)
{
	const struct inode *inode = tree_find(host, path);
	char *text = inode ? calloc(1, inode->cached.size + 1) : NULL;

	if (text)
		inode_read(inode, text, inode->cached.size, 0);
	return text;
}

static void tree_unlink(struct inode *directory, const char *name)
{
	struct inode *inode = directory_find(directory, name);

	if (!inode)
		return;
	while (inode->cached.entries)
		tree_unlink(inode, inode->cached.entries->name);
	directory_move(inode, directory, name, NULL, NULL);
}

void tree_remove(struct host *host, const char *path)
{
	char name[TREE_NAME_SIZE];
	struct inode *directory = tree_walk(host->disk->root, path, name);

	if (!directory)
		return;
	tree_unlink(directory, name);
	inode_sync(directory);
}

static struct inode *tree_replace(struct host *host, const char *path, mode_t mode)
{
	char name[TREE_NAME_SIZE];
	struct inode *directory = tree_follow(host->disk->root, path, name, true);

	tree_unlink(directory, name);
	return tree_add(directory, name, mode);
}

struct inode *tree_make_directory(struct host *host, const char *path)
{
	return tree_find(host, path) ?: tree_replace(host, path, S_IFDIR | 0700);
}

void tree_write(struct host *host, const char *path, const char *text)
{
	struct inode *inode = tree_replace(host, path, S_IFREG | 0600);

	inode_write(inode, text, strlen(text), 0);
	inode_sync(inode);
}

static void tree_clone(struct inode *to, const struct inode *from)
{
	const struct entry *entry;

	inode_clone(to, from);
	inode_sync(to);
	for (entry = from->cached.entries; entry; entry = entry->next)
		tree_clone(tree_add(to, entry->name, entry->inode->mode), entry->inode);
}

bool tree_copy(const struct host *from, const char *from_path, struct host *to, const char *to_path)
{
	const struct inode *inode = tree_find(from, from_path);

	if (inode)
		tree_clone(tree_replace(to, to_path, inode->mode), inode);
	return inode;
}
