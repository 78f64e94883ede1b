// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>
#include "snapshot/file.h"
#include "snapshot/flush.h"
#include "storage/snapshot/raw.h"

int snapshot_open_raw(int directory, uint64_t slot, uint64_t *size)
{
	char name[SNAPSHOT_FILE_SIZE];
	const int fd = openat(directory, snapshot_file_name(name, slot), O_RDONLY | O_CLOEXEC);
	struct stat status;

	if (fd < 0)
		return -1;
	if (fstat(fd, &status)) {
		close(fd);
		return -1;
	}
	*size = status.st_size;
	return fd;
}

ssize_t snapshot_read_raw(int fd, void *bytes, size_t length, uint64_t offset)
{
	return pread(fd, bytes, length, offset);
}

void snapshot_uncache(int fd, uint64_t offset, uint64_t length)
{
	posix_fadvise(fd, offset, length, POSIX_FADV_DONTNEED);
}

bool snapshot_is_deleted(int fd)
{
	struct stat status;

	return !fstat(fd, &status) && !status.st_nlink;
}

int snapshot_rename(int directory, const char *name, int fd, const char *to)
{
	struct stat held, named;

	if (fstat(fd, &held) || fstatat(directory, name, &named, 0) || held.st_ino != named.st_ino)
		return 1;
	return renameat(directory, name, directory, to);
}

int snapshot_copy_create(int directory)
{
	return openat(directory, SNAPSHOT_FETCHED, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
}

int snapshot_copy_append(int fd, const void *bytes, uint32_t length, uint64_t offset)
{
	errno = ENOSPC;		/* of a short write */
	if (pwrite(fd, bytes, length, offset) != length)
		return -1;
	return flush_behind(fd, offset + length, length);
}

void snapshot_copy_close(int directory, int fd)
{
	close(fd);
	unlinkat(directory, SNAPSHOT_FETCHED, 0);
}
