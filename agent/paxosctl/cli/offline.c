// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "offline.h"
#include "print.h"

#define OPERANDS_MAX 2

#define OPTION_COPY { "copy", 0, NULL, "a copy for testing: another key, no services" }
#define OPTION_HOSTS { "hosts", 0, "ADDRESSES", "the members' new addresses, with commas" }
#define OPTION_AGAIN { "again", 0, NULL, "even if this has just been done" }
#define OPTION_COMPACT { "compact", 0, NULL, "no effect: the history is always dropped" }

const struct option_spec snapshot_restore_options[] = {
	OPTION_CONFIG, OPTION_YES, OPTION_HOSTS, OPTION_COPY, OPTION_AGAIN,
	{ "after", 0, "REVISION", "clients have seen this one: continue above it" },
	OPTION_COMPACT,
	OPTION_END
};

const struct option_spec recover_options[] = {
	OPTION_CONFIG, OPTION_YES,
	{ "confirm", 0, "CLUSTER", "as --yes, but only for the cluster with this id" },
	OPTION_HOSTS, OPTION_COPY, OPTION_AGAIN,
	{ "no-gap", 0, NULL, "keep the log; fencing tokens may repeat" },
	OPTION_COMPACT,
	OPTION_END
};

const struct option_spec rejoin_options[] = {
	OPTION_CONFIG, OPTION_YES, OPTION_HOSTS, OPTION_COPY,
	OPTION_END
};

const struct option_spec leave_options[] = { OPTION_CONFIG, OPTION_YES, OPTION_END };
const struct option_spec resume_options[] = { OPTION_CONFIG, OPTION_YES, OPTION_END };

void offline_find_paxosd(void)
{
	static const char tail[] = "/bin/paxosctl";
	char own[PATH_MAX], *path;
	const int prefix = readlink("/proc/self/exe", own, sizeof(own)) - (int)strlen(tail);

	if (prefix < 0 || memcmp(own + prefix, tail, strlen(tail)) ||
	    asprintf(&path, "%s:%.*s/sbin", getenv("PATH") ?: "/usr/bin", prefix, own) < 0)
		return;
	setenv("PATH", path, 1);
	free(path);
}

int run_offline(const struct arguments *arguments)
{
	const char *words[2 * ARGUMENTS_MAX + OPERANDS_MAX + 7] = { "paxosd" };
	const char *config = NULL;
	const struct option_spec *option;
	char name[32], *rest = name, flags[ARGUMENTS_MAX][16];
	unsigned int i, n = 1;

	for (option = arguments->command->options; option->name; option++)
		if (!strcmp(option->name, "config")) {
			config = argument(arguments, "config");
			if (!config)
				return wrong(arguments, "--config is missing: give paxosd's configuration file");
		}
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
	offline_find_paxosd();
	execvp(words[0], (char *const *)words);
	return wrong(arguments, "cannot run paxosd: %s", strerror(errno));
}
