// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "offline.h"
#include "print.h"

#define OPERANDS_MAX 2

const struct option_spec snapshot_restore_options[] = {
	OPTION_CONFIG,
	{ "compact", 0, NULL, "drop the store's history: watchers start over" },
	{ "after", 0, "REVISION", "clients have seen this one: continue above it" },
	OPTION_END
};

const struct option_spec recover_options[] = {
	OPTION_CONFIG,
	OPTION_YES,
	{ "confirm", 0, "CLUSTER", "as --yes, but only for the cluster with this id" },
	{ "compact", 0, NULL, "drop the store's history: watchers start over" },
	{ "no-gap", 0, NULL, "keep the log; fencing tokens may repeat" },
	OPTION_END
};

int run_offline(const struct arguments *arguments)
{
	const char *words[2 * ARGUMENTS_MAX + OPERANDS_MAX + 7] = { "paxosd" };
	const char *config = argument(arguments, "config");
	const struct option_spec *option;
	char name[32], *rest = name, flags[ARGUMENTS_MAX][16];
	unsigned int i, n = 1;

	for (option = arguments->command->options; option->name; option++)
		if (!strcmp(option->name, "config") && !config)
			return wrong(arguments, "--config is missing: give paxosd's configuration file");
	snprintf(name, sizeof(name), "%s", arguments->command->name);
	while (rest)
		words[n++] = strsep(&rest, " ");
	if (print_json)
		words[n++] = "--json";
	for (i = 0; i < arguments->n_given; i++) {
		option = arguments->given[i].option;
		if (!strcmp(option->name, "config"))
			continue;
		snprintf(flags[i], sizeof(flags[i]), "--%s", option->name);
		words[n++] = flags[i];
		if (option->value)
			words[n++] = arguments->given[i].value;
	}
	words[n++] = "--";
	if (config)
		words[n++] = config;
	for (i = 0; i < arguments->n_operands && i < OPERANDS_MAX; i++)
		words[n++] = arguments->operands[i];
	execvp(words[0], (char *const *)words);
	return wrong(arguments, "cannot run paxosd: %s", strerror(errno));
}
