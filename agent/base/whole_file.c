// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>
#include "whole_file.h"

int whole_file_write(const char *path, const char *text, size_t size)
{
	char new[PATH_MAX + 8];
	FILE *file;
	int error;

	snprintf(new, sizeof(new), "%s.new", path);
	unlink(new);
	file = fopen(new, "wxe");
	if (!file)
		return -1;
	if (fwrite(text, 1, size, file) == size &&
	    !fchmod(fileno(file), 0644)) {
		if (!fclose(file) && !rename(new, path))
			return 0;
		error = errno;
	} else {
		error = errno;
		fclose(file);
	}
	unlink(new);
	errno = error;
	return -1;
}

int whole_file_settle(const char *path)
{
	char copy[PATH_MAX];
	int fd, error = 0;

	snprintf(copy, sizeof(copy), "%s", path);
	fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0)
		return -1;
	/* EINVAL: this file system has nothing to sync there */
	if (fsync(fd) && errno != EINVAL)
		error = errno;
	close(fd);
	errno = error;
	return error ? -1 : 0;
}

int whole_file_directory(const char *path, unsigned int mode)
{
	const bool existed = mkdir(path, mode);

	if (existed && errno != EEXIST)
		return -1;
	return !whole_file_settle(path) || (existed && (errno == EACCES || errno == EROFS)) ? 0 : -1;
}

int whole_file_sync(const char *path)
{
	/* A FIFO must not block this. */
	const int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	const int result = fd < 0 ? -1 : fsync(fd);

	if (fd >= 0)
		close(fd);
	return result ?: whole_file_settle(path);
}

int whole_file_hide(int fd)
{
	struct stat file;

	if (fstat(fd, &file) || !S_ISREG(file.st_mode) || !(file.st_mode & 077))
		return 0;
	return fchmod(fd, file.st_mode & 0700);
}
