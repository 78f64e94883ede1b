// SPDX-License-Identifier: GPL-2.0
/* The programs of the outside world: see PROGRAM(). */

#include <string.h>
#include "process.h"

static struct program *programs;

void program_add(struct program *program)
{
	program->next = programs;
	programs = program;
}

static bool is_script(const char *text, char *const *argv)
{
	return argv[1] && argv[2] && !strcmp(argv[1], "-c") && !strncmp(argv[2], text, strlen(text));
}

const struct program *program_find(char *const *argv)
{
	const struct program *program;

	for (program = programs; program; program = program->next)
		if (!strcmp(program->name, basename(argv[0])) &&
		    (!program->script || is_script(program->script, argv)))
			break;
	return program;
}
