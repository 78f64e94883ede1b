/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_COMMAND_H
#define _PAXOSCTL_COMMAND_H

/* Subcommands are lines in the table of commands.c, described here. */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Exit statuses, the same for every subcommand. */
enum {
	EXIT_FINE,
	EXIT_ERROR,
	EXIT_NO_QUORUM,
};

/**
 * struct option_spec - an option of a subcommand
 * @name: "timeout" for --timeout
 * @letter: 't' for -t, or 0
 * @value: "TIME" if it takes a value, as --help shows it; completion uses it
 * @help: what it does, for --help
 */
struct option_spec {
	const char *name;
	char letter;
	const char *value;
	const char *help;
};

#define OPTION_GROUP { "group", 'g', "GROUP", \
	"the group (not needed if there is only one)" }
#define OPTION_TIMEOUT { "timeout", 't', "TIME", \
	"how long to wait: 2s, 500ms (default: 5s)" }
#define OPTION_END { NULL, 0, NULL, NULL }

struct arguments;
struct store;

/**
 * struct command - a subcommand
 * @heading: in help --all, above this command and the next ones; or NULL
 * @name: "propose", "group add"
 * @common: administrators use it, so the tool's --help lists it, within 23 lines
 * @operands: "[SLOT]"; completion uses these words
 * @least, @most: how many operands
 * @summary: a line for the tool's --help
 * @about: more text for its own --help, or NULL
 * @options: ended by OPTION_END; every command also has --json and --help
 * @run: do it; returns an exit status
 * @on_store: instead of @run, for a command that begins by opening the store
 * @reserve: that must work in a store that is full, or flooded with requests
 */
struct command {
	const char *heading;
	const char *name;
	bool common;
	const char *operands;
	unsigned int least;
	unsigned int most;
	const char *summary;
	const char *about;
	const struct option_spec *options;
	int (*run)(const struct arguments *arguments);
	int (*on_store)(struct store *store);
	bool reserve;
};

struct argument {
	const struct option_spec *option;
	const char *value;
};

#define ARGUMENTS_MAX 128
/**
 * struct arguments - what a subcommand was called with
 * @given: the options, in their order
 * @operands: the rest
 */
struct arguments {
	const struct command *command;
	struct argument given[ARGUMENTS_MAX];
	unsigned int n_given;
	char **operands;
	unsigned int n_operands;
	bool help;
};

/* The table, ended by a command without a name. */
extern const struct command commands[];

/*
 * arguments_parse - parse @argv, which begins with the subcommand's name
 *
 * Returns 0, or -1 after a complaint that quotes what was wrong.
 */
int arguments_parse(struct arguments *arguments, const struct command *command,
		    int argc, char **argv);
/* The value of an option, "" for one that takes none, NULL if not given. */
const char *argument(const struct arguments *arguments, const char *name);
/*
 * argument_number - read the number that is given with an option
 *
 * Returns 0, or -1 after a complaint. *number does not change if the option is
 * not given.
 */
int argument_number(const struct arguments *arguments, const char *name,
		    uint64_t least, uint64_t most, uint64_t *number);
/* The same for a time in ms, up to a day. Returns EXIT_FINE or EXIT_ERROR. */
int argument_time(const struct arguments *arguments, const char *name, uint32_t least,
		  uint32_t *ms);
/* --timeout in ms, or the default. */
int argument_timeout(const struct arguments *arguments, uint32_t *ms);
/* Like complain(), with the subcommand's name first. Returns EXIT_ERROR. */
__attribute__((format(printf, 2, 3)))
int wrong(const struct arguments *arguments, const char *format, ...);

bool parse_number(const char *text, uint64_t least, uint64_t most,
		  uint64_t *number);
/* A group's number. Returns EXIT_FINE, or EXIT_ERROR after a complaint. */
int parse_group(const struct arguments *arguments, const char *text, uint32_t *group);
/* "1.5s", "2m", "2" (seconds). Returns EXIT_FINE, or EXIT_ERROR after a complaint about @what. */
int parse_time(const struct arguments *arguments, const char *what, const char *text,
	       uint32_t least, uint32_t most, uint32_t *ms);
/* "64M", "4096K", "1G", "1048576" */
bool parse_size(const char *text, uint32_t *bytes);

/* ms of a clock that goes on while the host is suspended, as leases do. */
uint64_t now_ms(void);

/* Print what --help prints; for the tool itself if @command is NULL. */
void help_print(const struct command *command);
/* Print what help --all prints. */
void help_all(void);
/* The same for all commands that begin with @family; false: no such ones. */
bool help_family(const char *family);
/* The command that argv starts with; *words: how many of argv name it. */
const struct command *command_find(int argc, char **argv, int *words);
/* Print what can replace the last of @words, one per line. */
void complete(int n_words, char **words);

#endif
