/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_CONFIG_LINES_H
#define _PAXOS_BASE_CONFIG_LINES_H

/* The lines of any configuration file, and sentences about what is wrong there. */

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#define CONFIG_PATH	1	/* in which # may be part of a name */
#define CONFIG_REPEATED 2
#define CONFIG_LIST	4	/* a line may have several values */
#define CONFIG_SECRET	8	/* somebody may write a secret there: errors omit the value */
#define CONFIG_COMMAND	16	/* for a shell, to which ; is no comment */

/**
 * struct config_lines - one reading of one file
 * @path, @error, @size, @secret, @open, @lenient: set by the caller
 * @secret: what to show instead of a line that holds a secret; NULL: show it
 * @open: returns a descriptor for @path, or -1 with errno; NULL: config_open()
 * @lenient: cut off even an ambiguous comment, as earlier releases did
 * @text: the file as plain text, of @length
 * @lines: 1-based, as written; @n_lines
 * @line: number of the line that is being read; @copy: what the caller was given of it
 * @quoted: its value is in quotes
 * @hidden: its value is not shown
 * @mode: who may read the file
 */
struct config_lines {
	const char *path;
	char *error;
	size_t size;
	const char *(*secret)(const char *line);
	int (*open)(const char *path);
	bool lenient;

	char *text;
	size_t length;
	char **lines;
	unsigned int n_lines;
	unsigned int line;
	const char *copy;
	bool quoted;
	bool hidden;
	mode_t mode;
};

/*
 * Read the file, and have @take look at a copy of each line, which it may change and
 * which is wiped afterwards. Returns 0, or -1 with the error set, by @take if that
 * returned -1.
 */
int config_load(struct config_lines *file,
		int (*take)(void *arg, char *line), void *arg);
void config_unload(struct config_lines *file);

/* From now on, config_open() never waits: a running daemon must not hang on a FIFO. */
void config_refuse_pipes(void);
int config_open(const char *path);
/* Read all of @fd, up to *@length bytes, and close it. Returns NULL, or why that has failed. */
const char *config_drain(int fd, char *bytes, size_t *length, mode_t *mode);

/* Set the error, about a @line or, if that is 0, about the file. Returns -1. */
__attribute__((format(printf, 3, 4)))
int config_fault(struct config_lines *file, unsigned int line,
		 const char *format, ...);
int config_vfault(struct config_lines *file, unsigned int line,
		  const char *format, va_list args);
/*
 * The same about the current line, if it is not a known key with a value. It is not quoted: it
 * may come from another program's file, and hold any kind of secret.
 */
__attribute__((format(printf, 2, 3)))
int config_stray(struct config_lines *file, const char *format, ...);
/* What to call the unknown key @name, which has @value. */
const char *config_stray_name(const char *name, const char *value);

char *config_trim(char *text);
/* Cut @line at a # or ; that begins a word. */
char *config_uncomment(char *line);
/* "StateDirectory", "state_directory" and "State Directory" are the same. */
bool config_called(const char *text, const char *name);
/* Is @line "NAME = ..."? */
bool config_named(const char *line, const char *name);
/*
 * Remove quotes and a comment. In a path, # begins a comment only after a
 * blank, because it may be part of a name.
 */
char *config_value(struct config_lines *file, char *value, bool path);
/* Does @value begin with a quotation mark? */
bool config_is_quoted(const char *value);
/* The length of the first item of a value; CONFIG_SEPARATORS follow it, or nothing. */
#define CONFIG_SEPARATORS ", \t"
size_t config_item(const struct config_lines *file, const char *list);
/* Returns -1 with the error set if @value, from config_value(), may not be what was meant. */
int config_check_value(struct config_lines *file, const char *value, unsigned int how);

bool config_number(const char *text, uint64_t max, uint64_t *number);
/* "4G", "4GB", "4 GiB" or "1.5G". Units are powers of 1024, from K to T. */
bool config_size(const char *text, uint64_t max, uint64_t *bytes);
/*
 * "100ms", "7.5s" or "1h30m": see paxos(7). @bare: so is "2", in seconds, as on command lines.
 * Returns 0; -EINVAL if it is no time from @min to @max; or -EDOM if it is not CONFIG_WHOLE_MS.
 */
int config_time(const char *text, bool bare, uint32_t min, uint32_t max, uint32_t *ms);
#define CONFIG_WHOLE_MS "a whole number of milliseconds"
#define CONFIG_DAY	86400000
/* "yes", "true" or "on"; "no", "false" or "off". */
bool config_bool(const char *text, bool *yes);

#endif
