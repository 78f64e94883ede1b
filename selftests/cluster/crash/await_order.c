// SPDX-License-Identifier: GPL-2.0
/*
 * usage: await_order DISK BLOCK LAST
 *
 * Polls a block of DISK until its line begins with a number above LAST, and prints that
 * line: see `obey` in guest.bash. A shell loop would start two programs for each poll,
 * which is slow under emulation.
 */
#include <err.h>
#include <fcntl.h>
#include <stdalign.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define BLOCK_BYTES	4096
/* The first poll waits, too: what the last order has started gets this long to begin. */
#define POLL_US		200000

int main(int argc, char **argv)
{
	static alignas(BLOCK_BYTES) char block[BLOCK_BYTES + 1];
	int fd;

	if (argc != 4)
		errx(64, "usage: await_order DISK BLOCK LAST");
	fd = open(argv[1], O_RDONLY | O_DIRECT);
	if (fd < 0)
		err(1, "cannot open %s", argv[1]);
	do {
		usleep(POLL_US);
		if (pread(fd, block, BLOCK_BYTES, atoll(argv[2]) * BLOCK_BYTES) != BLOCK_BYTES)
			errx(1, "cannot read block %s of %s", argv[2], argv[1]);
	} while (atoll(block) <= atoll(argv[3]));
	return fputs(block, stdout) == EOF;
}
