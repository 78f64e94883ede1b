/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_SCENARIO_ANSWERS_H
#define _SYSTEM_SCENARIO_ANSWERS_H

/* For scenarios that read the output of commands closely. */

#include <fnmatch.h>
#include <limits.h>
#include <math.h>
#include <stdlib.h>
#include "scenario.h"

#define OUTPUT(host, ...)	((const char *)look(NODE(host), __VA_ARGS__)->out.text)
#define STATUS(host)		OUTPUT(host, "paxosctl -j status 1")
/* Does the command exit with @code, and print a line that matches @glob? */
#define SAYS(code, glob, host, ...) has_said(look(NODE(host), __VA_ARGS__), code, glob)

static inline unsigned int count_lines(const char *text, const char *glob)
{
	char *copy = strdup(text), *rest = copy;
	unsigned int n = 0;

	while (rest && *rest)
		n += !fnmatch(glob, strsep(&rest, "\n"), 0);
	free(copy);
	return n;
}

static inline bool has_said(const struct process *process, int code, const char *glob)
{
	return process->ended && process->status == code &&
	       (count_lines(process->out.text, glob) || count_lines(process->err.text, glob));
}

/* The first field @name, from its value on. "" if the command has printed nothing. */
static inline const char *value_of(const char *json, const char *name)
{
	const char *at;
	char key[64];

	snprintf(key, sizeof(key), "\"%s\":", name);
	at = strstr(json, key);
	if (!at && *json)
		fail("there is no field %s in %s", name, json);
	return at ? at + strlen(key) : "";
}

/* NAN if it is none. */
static inline double number_of(const char *json, const char *name)
{
	const char *value = value_of(json, name);
	char *end;
	const double number = strtod(value, &end);

	return end > value ? number : NAN;
}

/* @value is JSON. */
static inline bool has_value(const char *json, const char *name, const char *value)
{
	const char *at = value_of(json, name);

	return !strncmp(at, value, strlen(value)) && strchr(",}", at[strlen(value)]);
}

/* From the object of that member on. */
static inline const char *member_in(const char *json, unsigned int id)
{
	char start[32];

	snprintf(start, sizeof(start), "{\"member\":%u,", id);
	return strstr(json, start) ?: "";
}

static inline double counter_of(unsigned int host, const char *name)
{
	return number_of(OUTPUT(host, "paxosctl -j stats -g 1"), name);
}

/* The names in a state directory that match @glob: how many, and the path of the last in order. */
static inline unsigned int count_files(unsigned int host, const char *glob, char last[PATH_MAX])
{
	const struct entry *entry = tree_find(&hosts[host], STATE)->cached.entries;
	const char *name = "";
	unsigned int n = 0;

	for (; entry; entry = entry->next)
		if (!fnmatch(glob, entry->name, 0)) {
			name = strcmp(entry->name, name) > 0 ? entry->name : name;
			n++;
		}
	snprintf(last, PATH_MAX, STATE "/%s", name);
	return n;
}

/* The offset of @text in a file, or -1. */
static inline long offset_of(unsigned int host, const char *path, const char *text)
{
	char *bytes = tree_read(&hosts[host], path);
	const char *at = memmem(bytes, tree_find(&hosts[host], path)->cached.size, text, strlen(text));
	const long offset = at ? at - bytes : -1;

	free(bytes);
	return offset;
}

static inline bool are_same_files(unsigned int host, const char *a, const char *b)
{
	const struct inode *one = tree_find(&hosts[host], a), *other = tree_find(&hosts[host], b);
	char these[DISK_BLOCK], those[DISK_BLOCK];
	ssize_t n;

	if (!one || !other || one->cached.size != other->cached.size)
		return false;
	for (uint64_t at = 0; at < one->cached.size; at += n) {
		n = inode_read(one, these, sizeof(these), at);
		if (n <= 0 || inode_read(other, those, n, at) != n || memcmp(these, those, n))
			return false;
	}
	return true;
}

#endif
