/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_CONFIG_TABLE_H
#define _PAXOS_BASE_CONFIG_TABLE_H

/* A configuration file of lines "Key = value", without sections. */

#include <limits.h>
#include "config_lines.h"

#define CONFIG_KEYS	64	/* in a table, at most */

struct settings;	/* each program has its own */

/**
 * struct config_key - a row of the table
 * @how: CONFIG_...
 * @set: returns NULL, or what the value must be; an empty one is never right
 */
struct config_key {
	const char *name;
	unsigned int how;
	const char *(*set)(struct settings *settings, const char *value);
};

/* Read @file, which the caller unloads. Returns 0, or -1 with its error set. */
int config_read_table(struct config_lines *file, const struct config_key *keys,
		      unsigned int n_keys, struct settings *settings);

/* For @set: the keys Group and Metrics, which all of these files have. */
const char *config_set_group(uint32_t *group, const char *value);
const char *config_set_metrics(char path[PATH_MAX], const char *value);

#endif
