// SPDX-License-Identifier: GPL-2.0
#include <getopt.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>
#include "base/config_lines.h"
#include "base/say.h"
#include "offline/request.h"
#include "runtime/process.h"
#include "storage/wal/wal.h"

int request_parse(struct request *request, int argc, char **argv)
{
	static const struct option options[] = {
		{ "json", no_argument, NULL, 'j' },
		{ "yes", no_argument, NULL, 'y' },
		{ "again", no_argument, NULL, 'g' },
		{ "copy", no_argument, NULL, 't' },
		{ "compact", no_argument, NULL, 'c' },
		{ "no-gap", no_argument, NULL, 'n' },
		{ "after", required_argument, NULL, 'a' },
		{ "confirm", required_argument, NULL, 'f' },
		{ "hosts", required_argument, NULL, 'h' },
		{ 0 },
	};
	int option;

	*request = (struct request){ 0 };
	optind = 0;
	while ((option = getopt_long(argc, argv, "+", options, NULL)) >= 0) {
		request->json |= option == 'j';
		request->yes |= option == 'y';
		request->again |= option == 'g';
		request->copy |= option == 't';
		request->compact |= option == 'c';
		request->no_gap |= option == 'n';
		request->confirm = option == 'f' ? optarg : request->confirm;
		request->hosts = option == 'h' ? optarg : request->hosts;
		if (option == '?')
			return -1;
		if (option == 'a' &&
		    (!config_number(optarg, 1ULL << 53, &request->after) || !request->after))
			return say_failed("--after must be a revision from 1 to 2^53, not '%s'",
					  optarg);
	}
	request->operands = argv + optind;
	request->n_operands = argc - optind;
	return 0;
}

static void interrupt(int signal)
{
	(void)signal;
}

/* Ctrl-C means no. The caller may have to clean up, or to start the agent again. */
static void ask(char *line, size_t size)
{
	struct sigaction was;

	fputs("Type yes to proceed: ", stderr);
	sigaction(SIGINT, &(struct sigaction){ .sa_handler = interrupt }, &was);
	if (!fgets(line, size, stdin)) {
		fputc('\n', stderr);
		line[0] = '\0';
	}
	sigaction(SIGINT, &was, NULL);
	line[strcspn(line, " \t\n")] = '\0';
}

/* The cluster's id is as good as "yes". */
int request_consent(const struct request *request)
{
	char cluster[WAL_CLUSTER_NAME_SIZE], line[80] = "";
	const char *answer = request->confirm;

	fflush(stdout);
	if (!answer && request->yes)
		return 0;
	if (!answer && (request->json || !isatty(STDIN_FILENO)))
		return say_failed("to proceed, repeat the command with --yes. Nothing was changed");
	if (!answer) {
		ask(line, sizeof(line));
		if (!strcasecmp(line, "yes"))
			return 0;
	}
	if (!strcasecmp(answer ?: line, wal_cluster_name(cluster, process.config.cluster)))
		return 0;
	if (answer)
		say_error("'%s' is not the id of this cluster: nothing was changed", answer);
	else
		say_error("nothing was changed");
	return -1;
}
