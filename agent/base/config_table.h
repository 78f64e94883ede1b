/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_CONFIG_TABLE_H
#define _PAXOS_BASE_CONFIG_TABLE_H

/* Typed settings, and a configuration file of lines "Key = value" without sections. */

#include <limits.h>
#include "config_lines.h"

#define CONFIG_KEYS	64	/* in a table, at most */

struct settings;	/* each program has its own */

enum config_type {
	CONFIG_TYPE_NONE,
	CONFIG_TYPE_NUMBER,
	CONFIG_TYPE_POWER,	/* of two */
	CONFIG_TYPE_SIZE,	/* in bytes */
	CONFIG_TYPE_TIME,	/* in ms */
	CONFIG_TYPE_BOOL,
	CONFIG_TYPE_WORD,	/* its index in @words, up to @max */
	CONFIG_TYPE_TEXT,
	CONFIG_TYPE_FILE,	/* an absolute path */
	CONFIG_TYPE_METRICS,	/* one that the collector reads: it ends in .prom */
};

/* Where a value goes: to @global, or else to @offset in the caller's struct. */
struct config_field {
	enum config_type type;
	void *global;
	size_t offset, size;
	uint64_t min, max;
	const char *should;
	const char *const *words;
};

/* For @at below. */
#define CONFIG_MEMBER(type, member) NULL, offsetof(type, member), sizeof(((type *)NULL)->member)
#define CONFIG_SETTING(member)	CONFIG_MEMBER(struct settings, member)
#define CONFIG_GLOBAL(variable)	&(variable), 0, sizeof(variable)

#define CONFIG_RANGE(type, at, min, max, should) \
	.field = { CONFIG_TYPE_##type, at, min, max, should, NULL }
#define CONFIG_STRING(type, at, should)	.field = { CONFIG_TYPE_##type, at, 0, 0, should, NULL }
#define CONFIG_BOOL(at)		.field = { CONFIG_TYPE_BOOL, at, 0, 1, "yes or no", NULL }
#define CONFIG_WORD(at, words, should) \
	.field = { CONFIG_TYPE_WORD, at, 0, sizeof(words) / sizeof(*(words)) - 1, should, words }

/* Returns NULL, or what @value must be. */
const char *config_store(const struct config_field *field, void *base, const char *value);

/**
 * struct config_key - a row of the table
 * @how: CONFIG_PATH...
 * @field: if it has a type, the value is stored there
 * @set: if not NULL, is called next. Returns as config_store(); an empty value is never right
 */
struct config_key {
	const char *name;
	unsigned int how;
	struct config_field field;
	const char *(*set)(struct settings *settings, const char *value);
};

/* Read @file, which the caller unloads. Returns 0, or -1 with its error set. */
int config_read_table(struct config_lines *file, const struct config_key *keys,
		      unsigned int n_keys, struct settings *settings);

/* Rows that several of these files have. */
#define CONFIG_KEY_GROUP { "Group", 0, CONFIG_RANGE(NUMBER, CONFIG_SETTING(group), 1, UINT32_MAX, \
	"the Id of a group of paxosd: a number from 1 to 4294967295") }
#define CONFIG_KEY_METRICS { "Metrics", CONFIG_PATH, \
	CONFIG_STRING(METRICS, CONFIG_SETTING(metrics), "an absolute path that ends in .prom") }

#endif
