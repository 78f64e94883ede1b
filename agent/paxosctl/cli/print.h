/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_PRINT_H
#define _PAXOSCTL_PRINT_H

/*
 * All standard output goes through this module, as text for people or as JSON.
 * JSON has one object per line, so that programs can read a stream of them.
 */

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <time.h>
#include "base/json.h"

/* A number that the kernel may not have given. */
struct maybe {
	bool known;
	uint64_t value;
};

static inline struct maybe unless_zero(uint64_t value)
{
	return (struct maybe){ .known = value, .value = value };
}

/* Print JSON instead of text. */
extern bool print_json;
/* Where to print: standard output and error, unless a test changes it. */
extern FILE *print_to;
extern FILE *complain_to;

__attribute__((format(printf, 1, 2)))
void print(const char *format, ...);
/* Print a sentence to standard error, after "paxosctl: ", with control characters as \xNN. */
__attribute__((format(printf, 1, 2)))
void complain(const char *format, ...);
/* Write everything out. -1 after a complaint: a full disk is no success. */
int print_flush(void);

/*
 * Print bytes so that people can see every one: UTF-8 that a terminal can show
 * as it is, the rest as \n, \t, \r, \\ and \xNN.
 */
void print_escaped(const void *bytes, size_t length);
/* Undo that, in place. */
void text_unescape(char *text);
void print_raw(const void *bytes, size_t length);
/* What @printer, or print_escaped(), would print. The caller frees it. */
char *text_of(void (*printer)(const void *bytes, size_t length),
	      const void *bytes, size_t length);
char *text_escaped(const void *bytes, size_t length);

#define DURATION_SIZE 32
/* "412 us", "3.21 ms", "1.24 s" */
const char *print_duration(char text[DURATION_SIZE], uint64_t ns);
#define BALLOT_SIZE 32
/* "7.2": round 7 of member 2. "none" for ballot 0. */
const char *print_ballot(char text[BALLOT_SIZE], uint64_t ballot);

/* The number, or null. */
void json_maybe(const char *name, struct maybe number);
void json_maybe_bool(const char *name, struct maybe truth);
/* Null if @text is NULL or empty. */
void json_maybe_string(const char *name, const char *text);
/* An array of the ids in @set, by 1 << (id - 1). */
void json_ids(const char *name, uint64_t set);

#define TABLE_COLUMNS 13
/**
 * struct table - cells that are printed in columns, the first row a heading
 * @columns: how many
 * @right: bit i: column i is aligned to the right
 * @cells: row by row; grown by table_cell()
 */
struct table {
	unsigned int columns;
	unsigned int right;
	unsigned int n_cells;
	char **cells;
};

/* Add a cell for each of the @titles, which are separated by |. */
void table_titles(struct table *table, const char *titles);
__attribute__((format(printf, 2, 3)))
void table_cell(struct table *table, const char *format, ...);
/* Text that a user or another host chose. */
void table_escaped(struct table *table, const char *text);
/* A number, or "-" if it is not known. */
void table_maybe(struct table *table, struct maybe number);
/* Seconds since 1970 as local time, or "-" for 0. */
void table_time(struct table *table, time_t time);
/* Print the table, each line after @indent, and free the cells. */
void table_print(struct table *table, const char *indent);

#endif
