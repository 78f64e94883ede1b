// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include "base/clock.h"
#include "snapshot/file.h"
#include "snapshot/flush.h"

/* ext4 counts up to so many reserved clusters as free, although not even root gets them. */
#define UNUSABLE_BLOCKS	4096
#define STEP_MIN	(512 << 10)
#define STEP_MS		100	/* that a vote should wait for one step */

uint64_t flush_room(int fd)
{
	struct statvfs disk;

	/* Some file systems tell no size. */
	if (fstatvfs(fd, &disk) || !disk.f_blocks)
		return INT64_MAX;
	if (geteuid() || disk.f_bfree < disk.f_bavail + UNUSABLE_BLOCKS)
		return (uint64_t)disk.f_bavail * disk.f_frsize;
	return (uint64_t)(disk.f_bfree - UNUSABLE_BLOCKS) * disk.f_frsize;
}

bool flush_has_room(int fd, uint64_t more)
{
	return flush_room(fd) >= more + FLUSH_LOG_RESERVE;
}

int flush_behind(int fd, uint64_t end, uint64_t length)
{
	static _Thread_local uint64_t step;
	uint64_t began, took;

	if (end == length || !step)
		step = STEP_MIN;
	if (end / step == (end - length) / step)
		return 0;
	began = clock_ms(CLOCK_MONOTONIC);
	if (fdatasync(fd))
		return -1;
	took = clock_ms(CLOCK_MONOTONIC) - began;
	if (took < STEP_MS && step < FLUSH_STEP)
		step *= 2;
	else if (took > 2 * STEP_MS && step > STEP_MIN)
		step /= 2;
	posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
	if (end < SNAPSHOT_LARGE || flush_has_room(fd, FLUSH_STEP))
		return 0;
	errno = ENOSPC;
	return -1;
}
