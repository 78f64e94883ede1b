// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "resolve.h"

#define LINKS_MAX 40	/* as in the kernel */

/* @fd: how far it has come. @rest: what is left, within @path; or NULL. */
struct walk {
	int fd;
	char path[PATH_MAX], *rest;
	unsigned int links;
};

/* These return 0 or an errno. */
static int walk_move(struct walk *walk, int fd)
{
	if (fd < 0)
		return errno;
	if (walk->fd >= 0)
		close(walk->fd);
	walk->fd = fd;
	return 0;
}

/* Go to @target, and then on along the rest. */
static int walk_via(struct walk *walk, const char *target)
{
	char path[PATH_MAX];

	if (snprintf(path, sizeof(path), "%s/%s", target, walk->rest ?: "") >= PATH_MAX)
		return ENAMETOOLONG;
	walk->rest = strcpy(walk->path, path);
	return *target == '/' ? walk_move(walk, open("/", O_PATH | O_CLOEXEC)) : 0;
}

static int walk_step(struct walk *walk, const char *name, uid_t user)
{
	const int fd = openat(walk->fd, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	char target[PATH_MAX] = "";
	struct stat status;
	int error;

	if (fd < 0)
		return errno;
	if (fstat(fd, &status))
		error = errno;
	else if (!S_ISLNK(status.st_mode))
		return walk_move(walk, fd);
	else if (status.st_uid == user)
		error = EACCES;
	else if (++walk->links > LINKS_MAX)
		error = ELOOP;
	else if (readlinkat(fd, "", target, sizeof(target) - 1) < 0)
		error = errno;
	else
		error = walk_via(walk, target);
	close(fd);
	return error;
}

int resolve_path(const char *path, uid_t user)
{
	struct walk walk = { .fd = -1 };
	struct stat status;
	const char *name;
	int error;

	/* The kernel's own lookup triggers automounts, and applies fs.protected_symlinks. */
	if (stat(path, &status))
		return -1;
	error = walk_via(&walk, path);
	while (!error && (name = strsep(&walk.rest, "/")))
		error = *name ? walk_step(&walk, name, user) : 0;
	if (!error)
		return walk.fd;
	if (walk.fd >= 0)
		close(walk.fd);
	errno = error;
	return -1;
}
