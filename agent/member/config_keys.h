/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_CONFIG_KEYS_H
#define _PAXOS_MEMBER_CONFIG_KEYS_H

/* config.c reads lines, and finds in config_keys.c what each key sets. */

#include <stdbool.h>
#include "base/config_table.h"
#include "member/config.h"

enum section {
	NOWHERE,
	GROUP,
	MEMBER,
};

struct parser;
/* Either @set takes the value, or @field: in struct config or config_member, by @section. */
struct key {
	enum section section;
	const char *name;
	int (*set)(struct parser *parser, const char *value);
	const char *should;
	struct config_field field;
};

#define KEYS_MAX 48
extern const struct key config_keys[KEYS_MAX];	/* ends with a NULL name */
bool config_is_path(const struct key *key);
/* The one key that may be repeated. */
int config_set_grant(struct parser *parser, const char *value);
/* Its config_value(). */
char *config_grant_value(struct config_lines *file, char *value);

/**
 * struct parser - one reading of one file
 * @running: the configuration in use, part of which must not change; or NULL
 * @group: see config_read_again()
 * @offline: see config_read_offline()
 * @optional: members that may be left out: see config_read_partly()
 * @looked_up: the resolver was asked, so the same file may be fine later
 * @at: for each of config_keys[], the line that set it in this section, 0: none
 * @group_at: the same for [Group], kept after that section ends
 * @section_at: line on which the current section begins
 * @group_section: line of [Group], 0: none so far
 * @member_at: line of each member's Address, by the member's index
 * @second_at: the same for its SecondAddress
 * @private: the file itself holds a key
 */
struct parser {
	struct config *config;
	const struct config *running;
	const struct config *group;
	bool offline;
	uint64_t optional;
	bool looked_up;
	struct config_lines file;

	enum section section;
	unsigned int section_at;
	unsigned int group_section;
	unsigned int at[KEYS_MAX];
	unsigned int group_at[KEYS_MAX];
	unsigned int member_at[PAXOS_NL_MEMBERS_MAX];
	unsigned int second_at[PAXOS_NL_MEMBERS_MAX];
	struct config_member *member;
	uint16_t heartbeat_port;
	bool private;
};

/* Set the error, about a @line or, if that is 0, about the file. Returns -1. */
__attribute__((format(printf, 3, 4)))
int config_wrong(struct parser *parser, unsigned int line, const char *format,
		 ...);
/*
 * Returns 0 if all settings that cannot change are as in @running, or -1 with
 * the error.
 */
int config_keep(struct parser *parser, const struct config *running);
/* Find the addresses of members that have a host name. 0, or -1 with the error. */
int config_names_resolve(struct parser *parser);
void config_warn_readable(struct config *config, mode_t mode, const char *path);

#endif
