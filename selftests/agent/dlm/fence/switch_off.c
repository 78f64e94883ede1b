// SPDX-License-Identifier: GPL-2.0
/*
 * Run a FenceCommand as paxos-dlm does. Status 0: the host is off; 1: it is not, or an
 * option is refused.
 *
 * usage: switch_off ID NAME COMMAND [OPTION...]
 */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include "fence/program.h"

int main(int argc, char **argv)
{
	struct fence_host host = { .life = 1 };
	struct program program;
	char *input;
	int result;

	if (argc < 4)
		return 64;
	for (int i = 4; i < argc; i++) {
		const char *should = program_check_option(argv[i]);

		if (should) {
			printf("FenceOption must be %s\n", should);
			return 1;
		}
	}
	host.id = atoi(argv[1]);
	snprintf(host.name, sizeof(host.name), "%s", argv[2]);
	input = program_input(&host, (const char *const *)argv + 4, argc - 4);
	result = !input || program_start(&program, argv[3], input);
	free(input);
	if (result)
		return 70;
	while ((result = program_look(&program)) == 1)
		usleep(10000);
	return result != 0;
}
