// SPDX-License-Identifier: GPL-2.0
/* rescue FILE: what `paxosctl snapshot save --rescue FILE` has paxosd do, without its popen(). */

#include <fcntl.h>
#include "machine/process.h"

int __wrap_open(const char *path, int flags, ...);

PROGRAM(rescue, "rescue")
{
	char fd[16];

	snprintf(fd, sizeof(fd), "%d", __wrap_open(argv[1], O_RDWR | O_CREAT | O_TRUNC, 0600));
	__wrap_execv("paxosd", (char *const[]){ "paxosd", "snapshot", "rescue", "1", fd, NULL });
	return 127;
}
