// SPDX-License-Identifier: GPL-2.0
/*
 * A write and an fdatasync are two requests to a disk with a write cache: the
 * blocks, then a flush. A direct write with RWF_DSYNC is one, with FUA, if it
 * overwrites blocks that were written before. In all other cases the file system
 * follows it with what fdatasync does.
 *
 * Only ext4 and XFS are relied on for that. FUSE and 9p leave it to their servers
 * whether a direct write is synced, and the others gain nothing.
 */

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/uio.h>
#include <sys/vfs.h>
#include <unistd.h>
#include "storage/wal/file.h"
#include "storage/wal/wal.h"

bool wal_file_direct(int fd)
{
	struct statfs system;

	return !fstatfs(fd, &system) &&
	       (system.f_type == EXT4_SUPER_MAGIC ||
		system.f_type == XFS_SUPER_MAGIC) &&
	       !fcntl(fd, F_SETFL, O_DIRECT);
}

/* A disk whose sectors exceed WAL_BLOCK takes the flag, and refuses the writes. */
static bool file_leave_direct(int fd)
{
	const int flags = fcntl(fd, F_GETFL);
	const bool left = flags >= 0 && flags & O_DIRECT && !fcntl(fd, F_SETFL, 0);

	errno = EINVAL;
	return left;
}

int wal_file_write(int fd, const void *bytes, size_t size, uint64_t offset)
{
	const uint8_t *at = bytes;
	ssize_t n;

	while (size) {
		n = pwrite(fd, at, size, offset);
		if (n < 0 && errno == EINVAL && file_leave_direct(fd))
			continue;
		if (n < 0)
			return -1;
		if (!n) {
			errno = ENOSPC;
			return -1;
		}
		at += n;
		size -= n;
		offset += n;
	}
	return 0;
}

int wal_file_zero(int fd, uint64_t from, uint64_t to)
{
	static _Alignas(WAL_BLOCK) uint8_t zeros[WAL_ZERO_SIZE];
	size_t size;

	for (; from < to; from += size) {
		size = to - from < sizeof(zeros) ? to - from : sizeof(zeros);
		if (wal_file_write(fd, zeros, size, from))
			return -1;
	}
	return 0;
}

int wal_file_put(int fd, const void *bytes, size_t size, uint64_t offset)
{
	const struct iovec blocks = { (void *)(uintptr_t)bytes, size };
	const ssize_t n = pwritev2(fd, &blocks, 1, offset, RWF_DSYNC);

	if (n >= 0)
		return (size_t)n != size;
	/* These come before anything is written. Any other error is final. */
	return errno == EINVAL || errno == EOPNOTSUPP || errno == ENOSYS ? 1 : -1;
}

void wal_file_close(int *fd)
{
	if (*fd >= 0)
		close(*fd);
	*fd = -1;
}
