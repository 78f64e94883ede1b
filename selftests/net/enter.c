// SPDX-License-Identifier: GPL-2.0
/*
 * usage: enter --net=FILE COMMAND...
 *
 * What nsenter does with these arguments, without shared libraries: under emulation, loading
 * them is a fifth of the cost of running paxosctl on a host.
 */
#include <err.h>
#include <errno.h>
#include <unistd.h>
#include "enter.h"

int main(int argc, char **argv)
{
	if (argc < 3)
		errx(64, "usage: enter --net=FILE COMMAND...");
	enter_namespace(argv[1]);
	execvp(argv[2], argv + 2);
	err(errno == ENOENT ? 127 : 126, "cannot run %s", argv[2]);
}
