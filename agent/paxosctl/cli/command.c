// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include "base/clock.h"
#include "base/config_lines.h"
#include "command.h"
#include "print.h"

#define OPTIONS_MAX	24
#define TIMEOUT_DEFAULT	5000
#define LETTER_NONE	256	/* plus its index: an option without a letter */

static const struct option_spec common_options[] = {
	{ "json", 'j', NULL, "print JSON" },
	{ "help", 'h', NULL, "print this help" },
	OPTION_END
};

int wrong(const struct arguments *arguments, const char *format, ...)
{
	char text[1024];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	complain("%s: %s", arguments->command->name, text);
	return EXIT_ERROR;
}

/* Collect a command's options, also in the form that getopt_long() needs. */
static unsigned int gather(const struct command *command,
			   const struct option_spec **specs,
			   struct option *longs, char *letters)
{
	const struct option_spec *spec = command->options;
	unsigned int n = 0;

	*letters++ = ':';
	for (; ; spec++) {
		if (!spec->name && spec == &common_options[2])
			break;
		if (!spec->name)
			spec = common_options;
		if (n == OPTIONS_MAX)
			abort();
		specs[n] = spec;
		longs[n] = (struct option){
			.name = spec->name,
			.has_arg = spec->value ? required_argument :
						 no_argument,
			.val = spec->letter ? spec->letter :
					      LETTER_NONE + (int)n,
		};
		if (spec->letter)
			*letters++ = spec->letter;
		if (spec->letter && spec->value)
			*letters++ = ':';
		n++;
	}
	memset(&longs[n], 0, sizeof(longs[n]));
	*letters = '\0';
	return n;
}

static int no_option(const struct arguments *arguments, int found, char **argv)
{
	const char *name = arguments->command->name;
	const char *quoted = argv[optind - 1];
	char letter[3] = { '-', optopt, '\0' };

	/* Of several letters in one word, quote the one that is wrong. */
	if (optopt && optopt < LETTER_NONE && strncmp(quoted, "--", 2))
		quoted = letter;
	if (found == ':')
		complain("%s: option '%s' needs a value; see paxosctl %s --help",
			 name, quoted, name);
	else
		complain("%s: unknown option '%s'; see paxosctl %s --help%s",
			 name, quoted, name, *arguments->command->operands ?
			 ". Put -- before an argument that begins with -" : "");
	return -1;
}

/*
 * No option is a digit, so "-5" is an operand or the value of an option. But
 * getopt_long() would take it for an option, so a mark hides the dash from it.
 */
#define MARK '\x01'

static void hide_numbers(int argc, char **argv)
{
	/* operands point there until the end */
	static struct marked {
		struct marked *before;
		char text[];
	} *last;
	struct marked *marked;
	int i;

	for (i = 1; i < argc && strcmp(argv[i], "--"); i++) {
		if (argv[i][0] != '-' || argv[i][1] < '0' || argv[i][1] > '9')
			continue;
		marked = malloc(sizeof(*marked) + strlen(argv[i]) + 2);
		if (!marked)
			abort();
		marked->before = last;
		last = marked;
		marked->text[0] = MARK;
		strcpy(marked->text + 1, argv[i]);
		argv[i] = marked->text;
	}
}

static char *shown(char *word)
{
	return word[0] == MARK && word[1] == '-' ? word + 1 : word;
}

int arguments_parse(struct arguments *arguments, const struct command *command,
		    int argc, char **argv)
{
	const struct option_spec *specs[OPTIONS_MAX + 1];
	struct option longs[OPTIONS_MAX + 1];
	char letters[2 * OPTIONS_MAX + 2];
	unsigned int n, i;
	int found;

	memset(arguments, 0, sizeof(*arguments));
	arguments->command = command;
	n = gather(command, specs, longs, letters);
	opterr = 0;
	optind = 0;
	hide_numbers(argc, argv);
	while ((found = getopt_long(argc, argv, letters, longs, NULL)) != -1) {
		if (found == '?' || found == ':')
			return no_option(arguments, found, argv);
		for (i = 0; i < n && longs[i].val != found; i++)
			;
		if (i == n || arguments->n_given == ARGUMENTS_MAX)
			return no_option(arguments, '?', argv);
		if (specs[i] == &common_options[0])
			print_json = true;
		if (specs[i] == &common_options[1])
			arguments->help = true;
		arguments->given[arguments->n_given++] = (struct argument){
			.option = specs[i],
			.value = optarg ? shown(optarg) : "",
		};
	}
	arguments->operands = argv + optind;
	arguments->n_operands = argc - optind;
	for (i = 0; i < arguments->n_operands; i++)
		arguments->operands[i] = shown(arguments->operands[i]);
	if (arguments->help)
		return 0;
	if (arguments->n_operands < command->least) {
		complain("%s: needs %s; see paxosctl %s --help", command->name,
			 command->operands, command->name);
		return -1;
	}
	if (arguments->n_operands > command->most) {
		complain("%s: unexpected argument '%s'; see paxosctl %s --help",
			 command->name, arguments->operands[command->most],
			 command->name);
		return -1;
	}
	return 0;
}

const char *argument(const struct arguments *arguments, const char *name)
{
	const struct option_spec *spec = arguments->command->options;
	const char *value = NULL;
	unsigned int i;

	/* A name that is not in the table is a bug in this program. */
	while (spec->name && strcmp(spec->name, name))
		spec++;
	if (!spec->name)
		abort();
	for (i = 0; i < arguments->n_given; i++)
		if (arguments->given[i].option == spec)
			value = arguments->given[i].value;
	return value;
}

uint64_t now_ms(void)
{
	return clock_ms(CLOCK_BOOTTIME);
}

bool parse_number(const char *text, uint64_t least, uint64_t most,
		  uint64_t *number)
{
	uint64_t parsed;

	if (!config_number(text, most, &parsed) || parsed < least)
		return false;
	*number = parsed;
	return true;
}

int argument_number(const struct arguments *arguments, const char *name,
		    uint64_t least, uint64_t most, uint64_t *number)
{
	const char *value = argument(arguments, name);

	if (!value || parse_number(value, least, most, number))
		return 0;
	wrong(arguments, "--%s must be a number from %" PRIu64 " to %" PRIu64
	      ", not '%s'", name, least, most, value);
	return -1;
}

int parse_group(const struct arguments *arguments, const char *text, uint32_t *group)
{
	uint64_t number;

	if (!parse_number(text, 1, UINT32_MAX, &number))
		return wrong(arguments, "a group is a number from 1 to 4294967295, not '%s'", text);
	*group = number;
	return EXIT_FINE;
}

static const char *time_text(char text[16], uint32_t ms)
{
	snprintf(text, 16, ms % 1000 ? "%ums" : "%us", ms % 1000 ? ms : ms / 1000);
	return ms == CONFIG_DAY ? "1d" : text;
}

int parse_time(const struct arguments *arguments, const char *what, const char *text,
	       uint32_t least, uint32_t most, uint32_t *ms)
{
	const int error = config_time(text, true, least, most, ms);
	char from[16], to[16];

	if (!error)
		return EXIT_FINE;
	if (error == -EDOM)
		return wrong(arguments, "%s must be " CONFIG_WHOLE_MS ", not '%s'", what, text);
	return wrong(arguments, "%s must be a time from %s to %s, such as 10s or 1m, not '%s'", what,
		     time_text(from, least), time_text(to, most), text);
}

int argument_time(const struct arguments *arguments, const char *name, uint32_t least,
		  uint32_t *ms)
{
	const char *value = argument(arguments, name);
	char option[32];

	snprintf(option, sizeof(option), "--%s", name);
	return value ? parse_time(arguments, option, value, least, CONFIG_DAY, ms) : EXIT_FINE;
}

int argument_timeout(const struct arguments *arguments, uint32_t *ms)
{
	*ms = TIMEOUT_DEFAULT;
	return argument_time(arguments, "timeout", 1, ms) ? -1 : 0;
}

bool parse_size(const char *text, uint32_t *bytes)
{
	uint64_t number;

	if (!config_number(text, UINT32_MAX, &number) &&
	    !config_size(text, UINT32_MAX, &number))
		return false;
	*bytes = number;
	return true;
}

static const struct command *command_named(const char *first,
					   const char *second)
{
	const struct command *command;
	char name[64];

	snprintf(name, sizeof(name), second ? "%s %s" : "%s", first, second);
	for (command = commands; command->name; command++)
		if (!strcmp(command->name, name))
			return command;
	return NULL;
}

const struct command *command_find(int argc, char **argv, int *words)
{
	const struct command *command = NULL;

	*words = 1;
	if (argc > 0)
		command = command_named(argv[0], NULL);
	if (!command && argc > 1) {
		*words = 2;
		command = command_named(argv[0], argv[1]);
	}
	return command;
}

static void help_options(const struct option_spec *spec)
{
	char name[64];

	for (; spec->name; spec++) {
		snprintf(name, sizeof(name), "--%s%s%s", spec->name,
			 spec->value ? " " : "",
			 spec->value ? spec->value : "");
		if (spec->letter)
			print("  -%c, %-26s %s\n", spec->letter, name,
			      spec->help);
		else
			print("      %-26s %s\n", name, spec->help);
	}
}

#define USAGE_WIDTH	19
#define USAGE_INDENT	"                      "

static void help_usage(const struct command *command)
{
	char usage[80];

	snprintf(usage, sizeof(usage), "%s %s", command->name,
		 command->operands);
	/* usage that is too long for the column gets its own line */
	print("  %-*s%s%s\n", USAGE_WIDTH, usage,
	      strlen(usage) > USAGE_WIDTH ? "\n" USAGE_INDENT : " ",
	      command->summary);
}

bool help_family(const char *family)
{
	const size_t length = strlen(family);
	const struct command *command;
	bool any = false;

	for (command = commands; command->name; command++) {
		if (strncmp(command->name, family, length) ||
		    command->name[length] != ' ')
			continue;
		if (!any)
			print("usage: paxosctl %s COMMAND [OPTION...]\n\n",
			      family);
		any = true;
		help_usage(command);
	}
	if (any)
		print("\nMore about each: paxosctl %s COMMAND --help\n",
		      family);
	return any;
}

#define USAGE "usage: paxosctl [-j] [SUBCOMMAND [OPTION...]]\n\n"

void help_print(const struct command *command)
{
	if (command) {
		print("usage: paxosctl %s%s%s%s\n\n%s.\n", command->name,
		      command->options->name ? " [OPTION...]" : "",
		      *command->operands ? " " : "", command->operands,
		      command->summary);
		if (command->about)
			print("\n%s\n", command->about);
		print("\n");
		help_options(command->options);
		help_options(common_options);
		return;
	}
	print(USAGE);
	for (command = commands; command->name; command++)
		if (command->common)
			print("  %-17s %s\n", command->name, command->summary);
	print("\nAll subcommands: paxosctl help --all. About one: paxosctl help SUBCOMMAND\n");
}

void help_all(void)
{
	const struct command *command;

	print(USAGE "Shows and controls groups of hosts that agree on a log.\n"
	      "Without a subcommand: the status of all groups in this network namespace.\n");
	for (command = commands; command->name; command++) {
		if (command->heading)
			print("\n%s:\n", command->heading);
		help_usage(command);
	}
	print("\nOptions:\n"
	      "  -j, --json     print JSON\n"
	      "  -V, --version  print the version\n"
	      "  -h, --help     list the common subcommands, or describe one\n\n"
	      "A HOST is a member id, a host name, or self.\n"
	      "Exit status: 0 fine, 1 error, 2 no quorum. More: man 8 paxosctl\n");
}
