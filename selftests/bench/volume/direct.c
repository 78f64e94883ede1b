// SPDX-License-Identifier: GPL-2.0
/*
 * usage: direct read|write DEVICE
 *
 * Prints the mean nanoseconds of a 4 KiB direct read or write, which under scripts/vm --icount
 * are instructions. The mean includes whatever else the host does meanwhile.
 */
#include <err.h>
#include <fcntl.h>
#include <stdalign.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "../bench.h"

enum { BLOCK_BYTES = 4096, BLOCKS = 1024, WARM_UP = 2000, ROUNDS = 50000 };

static void transfer(int fd, bool writes, unsigned int count)
{
	static alignas(BLOCK_BYTES) char block[BLOCK_BYTES];

	for (unsigned int n = 0; n < count; n++) {
		off_t at = n % BLOCKS * BLOCK_BYTES;

		if ((writes ? pwrite(fd, block, BLOCK_BYTES, at) :
			      pread(fd, block, BLOCK_BYTES, at)) != BLOCK_BYTES)
			err(1, "request %u failed", n);
	}
}

int main(int argc, char **argv)
{
	uint64_t start;
	bool writes;
	int fd;

	if (argc != 3 || (strcmp(argv[1], "read") && strcmp(argv[1], "write")))
		errx(64, "usage: direct read|write DEVICE");
	writes = !strcmp(argv[1], "write");
	fd = open(argv[2], O_RDWR | O_DIRECT);
	if (fd < 0)
		err(1, "cannot open %s", argv[2]);
	transfer(fd, writes, WARM_UP);
	start = place_clock();
	transfer(fd, writes, ROUNDS);
	printf("%.0f\n", (double)(place_clock() - start) / ROUNDS);
	return 0;
}
