// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include "tally.h"

struct tally *tally_map(const char *path)
{
	const int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	struct tally *tally = MAP_FAILED;

	if (fd >= 0 && !ftruncate(fd, sizeof(*tally)))
		tally = mmap(NULL, sizeof(*tally), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (tally == MAP_FAILED)
		fail("%s: %s", path, strerror(errno));
	close(fd);
	return tally;
}
