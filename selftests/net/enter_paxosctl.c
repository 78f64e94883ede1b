// SPDX-License-Identifier: GPL-2.0
/*
 * usage: enter_paxosctl --net=FILE paxosctl ARGUMENT...
 *
 * enter and paxosctl in one program, with few shared libraries. Tests poll with paxosctl, and
 * under emulation half of a call goes into the second exec and the dynamic linker.
 */
#include <err.h>
#include <string.h>
#include "enter.h"

int __real_main(int argc, char **argv);
int __wrap_main(int argc, char **argv);

int __wrap_main(int argc, char **argv)
{
	if (argc < 3 || strcmp(argv[2], "paxosctl"))
		errx(64, "usage: enter_paxosctl --net=FILE paxosctl ARGUMENT...");
	enter_namespace(argv[1]);
	return __real_main(argc - 2, argv + 2);
}
