// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <linux/magic.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>
#include "base/whole_file.h"
#include "destination.h"
#include "paxosctl/cli/print.h"

#define LINKS_MAX 40	/* as in the kernel */

/* The static functions return 0 or a negative errno. */

bool destination_is_output(const char *path)
{
	struct stat named, output;

	return !strcmp(path, "-") ||
	       (!stat(path, &named) && !fstat(STDOUT_FILENO, &output) &&
		named.st_dev == output.st_dev && named.st_ino == output.st_ino);
}

mode_t destination_is_precious(const char *path)
{
	struct stat file;
	struct taken old;
	char magic[8];
	bool precious;
	int fd;

	if (destination_is_output(path) || stat(path, &file) ||
	    !(S_ISBLK(file.st_mode) || (S_ISREG(file.st_mode) && file.st_size)))
		return 0;
	fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	if (S_ISREG(file.st_mode))
		precious = fd < 0 || taken_init(&old, fd, 0) || !(old.end.mark & SNAPSHOT_STALE);
	else
		precious = fd < 0 || read(fd, magic, sizeof(magic)) != sizeof(magic) ||
			   !memcmp(magic, SNAPSHOT_MAGIC, sizeof(magic));
	if (fd >= 0)
		close(fd);
	return precious ? file.st_mode & S_IFMT : 0;
}

static int copy_bytes(const struct taken *from, int to)
{
	struct pollfd room = { .fd = to, .events = POLLOUT };
	static char bytes[1 << 16];
	off_t at = 0;
	ssize_t n;

	if (whole_file_hide(to))
		complain("other users may read the backup: cannot change its mode: %s",
			 strerror(errno));
	while ((n = taken_read(from, bytes, sizeof(bytes), at)) > 0) {
		taken_show("copying", at, from->size);
		n = write(to, bytes, n);
		if (n > 0)
			at += n;
		else if (n && errno == EAGAIN)
			poll(&room, 1, -1);
		else
			return n ? -errno : -ENOSPC;
	}
	/* EINVAL: pipes, sockets and most character devices cannot be synced. */
	return n || (fsync(to) && errno != EINVAL) ? -errno : 0;
}

static int write_in_place(const struct taken *from, const char *path, int flags)
{
	const int to = open(path, O_WRONLY | O_NOCTTY | O_CLOEXEC | flags);
	int error;

	if (to < 0)
		return -errno;
	error = copy_bytes(from, to);
	return close(to) && !error ? -errno : error;
}

static int replace_file(const struct taken *from, const char *path)
{
	char temporary[PATH_MAX + 8];
	int to, error;

	snprintf(temporary, sizeof(temporary), "%s.XXXXXX", path);
	to = mkostemp(temporary, O_CLOEXEC);
	if (to < 0)
		return -errno;
	error = copy_bytes(from, to);
	if (!error && (rename(temporary, path) || whole_file_settle(path)))
		error = -errno;
	if (error)
		unlink(temporary);
	close(to);
	return error;
}

/*
 * In a directory such as /tmp, another user's link or FIFO would redirect the
 * backup. This is the rule of fs.protected_symlinks and fs.protected_fifos.
 */
static bool is_planted(const struct stat *file, const struct stat *parent)
{
	return parent->st_mode & S_ISVTX && parent->st_mode & S_IWOTH &&
	       file->st_uid != geteuid() && file->st_uid != parent->st_uid;
}

/* Links are followed by hand, because their target need not exist yet. */
static int write_path(const struct taken *from, const char *path, unsigned int links)
{
	char copy[PATH_MAX], target[PATH_MAX] = "", next[2 * PATH_MAX];
	struct stat file, parent;
	const char *directory;
	struct statfs system;

	if (lstat(path, &file))
		return errno == ENOENT ? replace_file(from, path) : -errno;
	if (S_ISREG(file.st_mode))
		return replace_file(from, path);
	if (snprintf(copy, sizeof(copy), "%s", path) >= PATH_MAX)
		return -ENAMETOOLONG;
	directory = dirname(copy);
	if (stat(directory, &parent) || statfs(directory, &system))
		return -errno;
	if (is_planted(&file, &parent))
		return -EACCES;
	/* O_EXCL refuses a block device that is mounted. */
	if (!S_ISLNK(file.st_mode))
		return write_in_place(from, path,
				      S_ISBLK(file.st_mode) ? O_EXCL : 0);
	/* /dev/fd/N stands for an open file, which may have no name. */
	if (system.f_type == PROC_SUPER_MAGIC)
		return write_in_place(from, path, O_TRUNC);
	if (links == LINKS_MAX)
		return -ELOOP;
	if (readlink(path, target, sizeof(target) - 1) < 0)
		return -errno;
	snprintf(next, sizeof(next), "%s/%s", directory, target);
	return write_path(from, target[0] == '/' ? target : next, links + 1);
}

int destination_write(const struct arguments *arguments, const struct taken *from,
		      const char *path)
{
	const bool output = destination_is_output(path);
	int error;

	if (output && isatty(STDOUT_FILENO))
		return wrong(arguments,
			     "standard output is a terminal: redirect it, or name a file");
	signal(SIGPIPE, SIG_IGN);
	error = output ? copy_bytes(from, STDOUT_FILENO) :
			 write_path(from, path, 0);
	taken_show(NULL, 0, 0);
	if (!error)
		return EXIT_FINE;
	return wrong(arguments, "%s: %s", output ? "standard output" : path,
		     strerror(-error));
}
