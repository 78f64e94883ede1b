// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <sys/sysinfo.h>
#include <unistd.h>
#include "scratch.h"

#define AMPLE (16ULL << 30)	/* twice the largest store */

static bool memory_has_more_room(int fd)
{
	struct sysinfo system;
	struct statvfs disk;
	uint64_t room;

	if (fstatvfs(fd, &disk) || sysinfo(&system))
		return true;
	room = (uint64_t)disk.f_bavail * disk.f_frsize;
	return room < AMPLE && room < (uint64_t)system.freeram * system.mem_unit;
}

int scratch_open(void)
{
	const char *chosen = secure_getenv("TMPDIR");
	const int fd = open(chosen ?: "/var/tmp", O_TMPFILE | O_EXCL | O_RDWR, 0600);

	if (fd >= 0 && (chosen || !memory_has_more_room(fd)))
		return fd;
	if (fd >= 0)
		close(fd);
	return memfd_create("snapshot", 0);
}
