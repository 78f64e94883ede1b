// SPDX-License-Identifier: GPL-2.0
/*
 * After a quorum is lost for good. Only paxosd may change its log, so this runs
 * `paxosd recover` instead.
 */
#include <errno.h>
#include <string.h>
#include <unistd.h>
#include "print.h"
#include "recover.h"

const struct option_spec recover_options[] = {
	{ "config", 'c', "FILE", "the configuration of this host's member" },
	{ "confirm", 0, "CLUSTER",
	  "id of the old cluster, to avoid a prompt" },
	{ "compact", 0, NULL, "drop the store's history: watchers start over" },
	{ "no-gap", 0, NULL, "keep the log; fencing tokens may repeat" },
	OPTION_END
};

int run_recover(const struct arguments *arguments)
{
	const char *config = argument(arguments, "config");
	const char *confirm = argument(arguments, "confirm");
	const bool compact = argument(arguments, "compact");
	const bool no_gap = argument(arguments, "no-gap");
	const char *words[7] = { "paxosd", "recover" };
	unsigned int n = 2;

	if (!config)
		return wrong(
			arguments,
			"--config is missing: give paxosd's configuration file");
	if (config[0] == '-')
		return wrong(arguments, "--config must be a file, not '%s'",
			     config);
	if (compact && no_gap)
		return wrong(arguments, "--compact cannot be combined with --no-gap");
	if (print_json)
		words[n++] = "--json";
	if (compact || no_gap)
		words[n++] = compact ? "--compact" : "--no-gap";
	words[n++] = config;
	if (confirm)
		words[n++] = confirm;
	execvp(words[0], (char *const *)words);
	return wrong(arguments, "cannot run paxosd: %s", strerror(errno));
}
