// SPDX-License-Identifier: GPL-2.0
/* The program of ./test: it takes the branch that its argument names, and never exits. */
#include <signal.h>
#include <stdio.h>
#include <string.h>

int main(int argc, char **argv)
{
	const char *where = argv[argc - 1];

	if (!strcmp(where, "host"))
		puts("on the host");
	if (!strcmp(where, "root"))
		puts("as root in a guest");
	if (!strcmp(where, "nobody"))
		puts("as another user in a namespace of a guest");
	if (!strcmp(where, "nowhere"))
		puts("nowhere");
	return raise(SIGKILL);
}
