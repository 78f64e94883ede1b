// SPDX-License-Identifier: GPL-2.0
/* paxosctl: shows and steers the groups of this network namespace. */

#include <signal.h>
#include <string.h>
#include "paxosctl/cli/command.h"
#include "paxosctl/cli/print.h"
#include "paxosctl/store/kv.h"

static void no_command(int argc, char **argv)
{
	const struct command *command;
	char words[256] = "";
	size_t n = 0, length = strlen(argv[0]);

	/* A family, such as group, whose second word is missing or wrong? */
	for (command = commands; command->name; command++)
		if (!strncmp(command->name, argv[0], length) &&
		    command->name[length] == ' ' && n < sizeof(words))
			n += snprintf(words + n, sizeof(words) - n, "%s%s",
				      n ? ", " : "",
				      command->name + length + 1);
	if (!n)
		complain("unknown subcommand '%s'; see paxosctl help --all",
			 argv[0]);
	else if (argc > 1 && argv[1][0] != '-')
		complain("unknown subcommand '%s %s'; choose one of %s",
			 argv[0], argv[1], words);
	else
		complain("'%s' needs a subcommand, one of %s", argv[0], words);
}

static bool asks_help(const char *word)
{
	return word && (!strcmp(word, "-h") || !strcmp(word, "--help"));
}

/* `help`, `--help --all`, `help kv`, `help kv put`, `kv --help`; -1: it is none of these. */
static int help(int argc, char **argv)
{
	const struct command *command;
	int words;

	if (!strcmp(argv[0], "help") || asks_help(argv[0])) {
		argc--;
		argv++;
	} else if (argc < 2 || !asks_help(argv[1])) {
		return -1;
	}
	command = command_find(argc, argv, &words);
	if (command) {
		help_print(command);
	} else if (argc && !strcmp(argv[0], "--all")) {
		help_all();
	} else if (!argc || argv[0][0] == '-') {
		help_print(NULL);
	} else if (!help_family(argv[0])) {
		no_command(argc, argv);
		return EXIT_ERROR;
	}
	return print_flush() ? EXIT_ERROR : EXIT_FINE;
}

int main(int argc, char **argv)
{
	static struct arguments arguments;
	const struct command *command;
	char *status[] = { "status", NULL };
	int words, result;

	/* If it is inherited as ignored, children leave no status to wait for. */
	signal(SIGCHLD, SIG_DFL);
	for (argc--, argv++; argc && argv[0][0] == '-'; argc--, argv++) {
		if (!strcmp(argv[0], "--complete")) {
			complete(argc - 1, argv + 1);
			return EXIT_FINE;
		}
		if (asks_help(argv[0]))
			break;
		if (!strcmp(argv[0], "-V") || !strcmp(argv[0], "--version")) {
			print("paxosctl " PAXOS_VERSION "\n");
			return print_flush() ? EXIT_ERROR : EXIT_FINE;
		}
		if (strcmp(argv[0], "-j") && strcmp(argv[0], "--json")) {
			complain("unknown option '%s' before the subcommand; see paxosctl --help",
				 argv[0]);
			return EXIT_ERROR;
		}
		print_json = true;
	}
	if (!argc) {
		argc = 1;
		argv = status;
	}
	result = help(argc, argv);
	if (result >= 0)
		return result;
	command = command_find(argc, argv, &words);
	if (!command) {
		no_command(argc, argv);
		return EXIT_ERROR;
	}
	/* getopt() treats the word before the options as the program's name. */
	if (arguments_parse(&arguments, command, argc - words + 1,
			    argv + words - 1))
		return EXIT_ERROR;
	if (arguments.help) {
		help_print(command);
		result = EXIT_FINE;
	} else {
		result = command->run ? command->run(&arguments) : store_run(&arguments);
	}
	return print_flush() ? EXIT_ERROR : result;
}
