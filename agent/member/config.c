// SPDX-License-Identifier: GPL-2.0
/*
 * An INI file like wg-quick's, parsed by hand: libraries return keys and values
 * but not the line, and each error here must quote the line.
 */

#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include "member/config_keys.h"

#define WINDOW_DEFAULT 1024 /* the kernel's */
#define KEY_RUN	       22

/*
 * Errors go to logs, and keys must not, not even if they stand under another
 * name or under none. 16 bytes take 22 base64 digits and two "=".
 */
static bool is_key(const char *text)
{
	static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
				     "abcdefghijklmnopqrstuvwxyz0123456789+/";
	const bool cluster = config_named(text, "Cluster");
	size_t run;

	if (config_named(text, "Key") || config_named(text, "OtherKey"))
		return true;
	for (; *text; text += run + !run) {
		run = strspn(text, digits);
		if (run >= KEY_RUN && (text[run] == '=' ||
				       (*text != '/' && !cluster)))
			return true;
	}
	return false;
}

static const char *hidden(const char *line)
{
	return is_key(line) ? "Key = (not shown)" : NULL;
}

int config_wrong(struct parser *parser, unsigned int line, const char *format,
		 ...)
{
	va_list args;

	va_start(args, format);
	config_vfault(&parser->file, line, format, args);
	va_end(args);
	return -1;
}

void config_warn_readable(struct config *config, mode_t mode, const char *path)
{
	const size_t used = strlen(config->warning);

	if (mode & S_IRWXO)
		snprintf(config->warning + used, sizeof(config->warning) - used,
			 "%s%s holds the key and other users can read it: chmod o= %s",
			 used ? ". " : "", path, path);
}

static int key_index(enum section section, const char *name)
{
	unsigned int i;

	for (i = 0; config_keys[i].name; i++)
		if (config_keys[i].section == section &&
		    config_called(name, config_keys[i].name))
			return i;
	return -1;
}

static unsigned int group_line(const struct parser *parser, const char *name)
{
	return parser->group_at[key_index(GROUP, name)];
}

/* At the end of a section: does it have everything that it must have? */
static int close_section(struct parser *parser)
{
	static const char *const musts[] = { "Id", "Address" };
	unsigned int i;

	if (parser->section == GROUP)
		memcpy(parser->group_at, parser->at, sizeof(parser->at));
	if (parser->section != MEMBER)
		return 0;
	for (i = 0; i < 2; i++)
		if (!parser->at[key_index(MEMBER, musts[i])])
			return config_wrong(
				parser, parser->section_at,
				"this member has no %s = ", musts[i]);
	parser->member_at[parser->config->n_members] =
		parser->at[key_index(MEMBER, "Address")];
	parser->config->n_members++;
	return 0;
}

static int open_section(struct parser *parser, const char *name)
{
	struct config *config = parser->config;

	if (close_section(parser))
		return -1;
	memset(parser->at, 0, sizeof(parser->at));
	parser->section_at = parser->file.line;
	if (config_called(name, "[Group]")) {
		if (parser->group_section)
			return config_wrong(
				parser, parser->file.line,
				"a second [Group]; the first is on line %u",
				parser->group_section);
		parser->section = GROUP;
		parser->group_section = parser->file.line;
	} else if (config_called(name, "[Member]")) {
		if (config->n_members == PAXOS_NL_MEMBERS_MAX)
			return config_wrong(parser, parser->file.line,
					    "more than %u members",
					    PAXOS_NL_MEMBERS_MAX);
		parser->section = MEMBER;
		parser->member = &config->members[config->n_members];
		memset(parser->member, 0, sizeof(*parser->member));
		parser->member->priority = CONFIG_PRIORITY_DEFAULT;
	} else {
		return config_stray(
			&parser->file,
			"unknown section; there are [Group] and [Member]");
	}
	return 0;
}

static int unknown_key(struct parser *parser, const char *name)
{
	char known[448] = "";
	unsigned int i;

	for (i = 0; config_keys[i].name; i++)
		if (config_keys[i].section == parser->section)
			snprintf(known + strlen(known),
				 sizeof(known) - strlen(known), "%s%s",
				 *known ? ", " : "", config_keys[i].name);
	return config_stray(&parser->file, "unknown key '%s'; [%s] takes %s",
			    is_key(name) ? "(not shown)" : name,
			    parser->section == GROUP ? "Group" : "Member",
			    known);
}

/* Returns NULL, or what @value must be. */
static const char *set_value(struct parser *parser, const struct key *key, const char *value)
{
	void *base = key->section == GROUP ? (void *)parser->config : parser->member;

	if (key->set)
		return *value && !key->set(parser, value) ? NULL : key->should;
	return config_store(&key->field, base, value);
}

static int read_line(void *arg, char *text)
{
	struct parser *parser = arg;
	const char *should;
	char *name, *value;
	int i;

	text = config_trim(text);
	if (!*text || *text == '#' || *text == ';')
		return 0;
	if (*text == '[') {
		text[strcspn(text, "#;")] = '\0';
		return open_section(parser, config_trim(text));
	}
	value = strchr(text, '=');
	if (!value)
		return config_stray(&parser->file,
				    "neither a [Section] nor 'Key = value'");
	*value++ = '\0';
	name = config_trim(text);
	if (parser->section == NOWHERE)
		return config_stray(
			&parser->file,
			"this line is before the first section; start with [Group]");
	i = key_index(parser->section, name);
	if (i < 0)
		return unknown_key(parser, config_stray_name(name, value));
	if (parser->at[i] && config_keys[i].set != config_set_grant)
		return config_wrong(parser, parser->file.line,
				    "a second %s; the first is on line %u",
				    config_keys[i].name, parser->at[i]);
	parser->at[i] = parser->file.line;
	parser->file.error[0] = '\0';
	value = config_keys[i].set == config_set_grant ?
		config_grant_value(&parser->file, value) :
		config_value(&parser->file, value, config_is_path(&config_keys[i]));
	if (config_check_value(&parser->file, value,
			       config_is_path(&config_keys[i]) ? CONFIG_PATH : 0))
		return -1;
	should = set_value(parser, &config_keys[i], value);
	if (!should)
		return 0;
	if (parser->file.error[0])
		return -1;
	return config_wrong(parser, parser->file.line, "%s must be %s", config_keys[i].name, should);
}

/* Values that are not chosen yet, up to Memory, cannot leave the log. */
static int check_space(struct parser *parser)
{
	struct config *config = parser->config;
	const uint64_t memory = config->bytes ?: CONFIG_MEMORY_DEFAULT;
	const unsigned int line = group_line(parser, "LogSpace");

	if (!line)
		return 0;
	if (config->durability == PAXOS_NL_DURABILITY_MEMORY)
		return config_wrong(parser, line,
				    "LogSpace: with Durability = memory there is no log");
	if (config->log_space < 2 * memory)
		return config_wrong(
			parser, line,
			"LogSpace must be at least twice Memory (%u MiB)",
			(unsigned int)(memory >> 20));
	return 0;
}

static int check_keys(struct parser *parser)
{
	const struct config *config = parser->config;
	unsigned int key = group_line(parser, "Key");
	unsigned int key_file = group_line(parser, "KeyFile");
	unsigned int other = group_line(parser, "OtherKey");
	unsigned int other_file = group_line(parser, "OtherKeyFile");

	if (!key && !key_file)
		return config_wrong(parser, parser->group_section,
				    "[Group] has no Key = or KeyFile = ");
	if (key && key_file)
		return config_wrong(parser, key > key_file ? key : key_file,
				    "set either Key or KeyFile, not both");
	if (other && other_file)
		return config_wrong(parser,
				    other > other_file ? other : other_file,
				    "set either OtherKey or OtherKeyFile, not both");
	if (config->two_keys &&
	    !memcmp(config->key, config->other_key, PAXOS_KEY_SIZE))
		return config_wrong(parser, other ?: other_file,
				    "OtherKey must differ from Key");
	return 0;
}

static int check_group(struct parser *parser)
{
	struct config *config = parser->config;
	uint32_t window = config->window ?: WINDOW_DEFAULT;
	uint32_t log_size = config->log_size ?: CONFIG_LOG_SIZE_DEFAULT;

	if (!parser->group_section)
		return config_wrong(parser, 0, "there is no [Group] section");
	if (!config->group)
		return config_wrong(parser, parser->group_section,
				    "[Group] has no Id = ");
	if (!group_line(parser, "Cluster"))
		return config_wrong(parser, parser->group_section,
				    "[Group] has no Cluster = ");
	if (check_keys(parser))
		return -1;
	if (log_size < 2 * window)
		return config_wrong(
			parser,
			group_line(parser, "LogSize") ?:
				group_line(parser, "Window"),
			"LogSize (%u) must be at least twice Window (%u)",
			log_size, window);
	return check_space(parser);
}

/* TimeoutMin and TimeoutMax; their defaults are multiples of Interval. */
static int check_timeouts(struct parser *parser)
{
	struct config *config = parser->config;
	unsigned int line = group_line(parser, "TimeoutMin") ?:
			    group_line(parser, "TimeoutMax");

	if (!config->timeout_min)
		config->timeout_min = CONFIG_TIMEOUT_MIN * config->interval;
	if (!config->timeout_max)
		config->timeout_max = CONFIG_TIMEOUT_MAX * config->interval;
	if (config->timeout_min <= config->interval)
		return config_wrong(
			parser, line,
			"TimeoutMin (%u ms) must be above Interval (%u ms)",
			config->timeout_min, config->interval);
	if (config->timeout_max <= config->timeout_min)
		return config_wrong(
			parser, group_line(parser, "TimeoutMax") ?: line,
			"TimeoutMax (%u ms) must be above TimeoutMin (%u ms)",
			config->timeout_max, config->timeout_min);
	return 0;
}

static int check_quorums(struct parser *parser, unsigned int voters)
{
	struct config *config = parser->config;
	unsigned int q1 = config->q1 ?: voters / 2 + 1;
	unsigned int q2 = config->q2 ?: voters / 2 + 1;
	unsigned int line1 = group_line(parser, "PrepareQuorum");
	unsigned int line2 = group_line(parser, "AcceptQuorum");

	if (q1 > voters)
		return config_wrong(parser, line1, "there are only %u voters",
				    voters);
	if (q2 > voters)
		return config_wrong(parser, line2, "there are only %u voters",
				    voters);
	if (q1 + q2 <= voters)
		return config_wrong(
			parser, line2 ?: line1,
			"a Prepare quorum of %u and an Accept quorum of %u of %u voters may not overlap: their sum must be above %u",
			q1, q2, voters, voters);
	return 0;
}

static int check_addresses(struct parser *parser)
{
	struct config *config = parser->config;
	struct config_member *member, *other;
	unsigned int i, j, line;
	uint16_t port;

	for (i = 0; i < config->n_members; i++) {
		member = &config->members[i];
		port = address_port(&member->address);
		if (!parser->heartbeat_port && port == UINT16_MAX)
			return config_wrong(
				parser, parser->member_at[i],
				"heartbeats use the next port, which would be above 65535: choose a lower port or set HeartbeatPort");
		member->heartbeat = member->address;
		address_set_port(&member->heartbeat,
				 parser->heartbeat_port ?: port + 1);
	}
	for (i = 0; i < config->n_members; i++) {
		member = &config->members[i];
		line = parser->member_at[i];
		if (member->address.any.sa_family !=
		    config->members[0].address.any.sa_family)
			return config_wrong(
				parser, line,
				"all members must have IPv4 addresses, or all IPv6");
		if (address_same(&member->heartbeat, &member->address))
			return config_wrong(parser, line,
					    "HeartbeatPort must differ from this port");
		for (j = 0; j < i; j++) {
			other = &config->members[j];
			if (address_same(&member->address, &other->address))
				return config_wrong(
					parser, line,
					"member %u has that address",
					other->id);
			if (address_same(&member->heartbeat, &other->address) ||
			    address_same(&member->address, &other->heartbeat) ||
			    address_same(&member->heartbeat,
					 &other->heartbeat))
				return config_wrong(
					parser, line,
					"the heartbeats of this member (port %u) clash with member %u: set HeartbeatPort, or leave a port between the two",
					address_port(&member->heartbeat),
					other->id);
		}
	}
	return 0;
}

/* Each host has its own 127.0.0.1: the others would send to themselves. */
static int check_loopback(struct parser *parser)
{
	const struct config *config = parser->config;
	unsigned int i, first = 0, n = 0;
	char name[ADDRESS_NAME_SIZE];

	for (i = 0; i < config->n_members; i++)
		if (address_loopback(&config->members[i].address) && !n++)
			first = i;
	if (!n || n == config->n_members)
		return 0;
	if (config->names[first][0])
		return config_wrong(parser, parser->member_at[first],
				    "%s resolves to %s, a loopback address, which no other host can reach: correct /etc/hosts, or write the IP address",
				    config->names[first],
				    address_name(&config->members[first].address, name));
	return config_wrong(parser, parser->member_at[first],
			    "member %u has a loopback address, which no other host can reach, and other members do not",
			    config->members[first].id);
}

static int check_second(struct parser *parser, unsigned int index)
{
	struct config *config = parser->config;
	struct config_member *member = &config->members[index];
	const unsigned int line = parser->second_at[index];
	unsigned int i;

	address_set_port(&member->second, address_port(&member->address));
	if (member->second.any.sa_family != member->address.any.sa_family)
		return config_wrong(parser, line,
				    "Address and SecondAddress must both be IPv4, or both IPv6");
	if (address_loopback(&member->second) && !address_loopback(&member->address))
		return config_wrong(parser, line,
				    "no other host can reach a loopback address");
	for (i = 0; i < config->n_members; i++) {
		const struct config_member *other = &config->members[i];

		if (address_same(&member->second, &other->address))
			return config_wrong(parser, line,
					    "that is the Address of member %u: use one on another network",
					    other->id);
		if (i < index && address_same(&member->second, &other->second))
			return config_wrong(parser, line,
					    "member %u has that address", other->id);
	}
	return 0;
}

static int check_seconds(struct parser *parser)
{
	unsigned int i;

	for (i = 0; i < parser->config->n_members; i++)
		if (parser->second_at[i] && check_second(parser, i))
			return -1;
	return 0;
}

static int find_self(struct parser *parser)
{
	struct config *config = parser->config;
	unsigned int i;

	if (config->self)
		return 0;
	for (i = 0; i < config->n_members; i++) {
		if (!address_here(&config->members[i].address))
			continue;
		if (config->self)
			return config_wrong(parser, parser->member_at[i],
					    "this host also has the address of member %u: set Self",
					    config->self);
		config->self = config->members[i].id;
	}
	if (config->self)
		return 0;
	parser->looked_up = true;
	return config_wrong(parser, parser->group_section,
			    "[Group] has no Self = , and no [Member] has an address of this host%s",
			    config->omitted ? "; some names do not resolve" : "");
}

static int check(struct parser *parser)
{
	struct config *config = parser->config;
	unsigned int i, voters = 0;

	if (close_section(parser) || check_group(parser))
		return -1;
	if (!config->n_members)
		return config_wrong(parser, 0, "there is no [Member] section");
	if (!config->self && parser->running)
		config->self = parser->running->self;
	if (config->self && !config_member(config, config->self))
		return config_wrong(parser, group_line(parser, "Self"),
				    "no [Member] has that Id");
	for (i = 0; i < config->n_members; i++)
		voters += config->members[i].role == PAXOS_NL_ROLE_VOTER;
	if (!voters)
		return config_wrong(parser, 0,
				    "all members are learners: at least one must be a voter");
	if (check_timeouts(parser) || check_quorums(parser, voters))
		return -1;
	if (!config->state_directory[0])
		snprintf(config->state_directory,
			 sizeof(config->state_directory), "/var/lib/paxos/%u",
			 config->group);
	if (parser->offline)
		return 0;
	return config_names_resolve(parser) ?: check_addresses(parser) ?:
	       check_loopback(parser) ?: check_seconds(parser) ?: find_self(parser);
}

static int parse(struct parser *parser)
{
	struct config_lines *file = &parser->file;

	if (config_load(file, read_line, parser))
		return -1;
	/* The warning matters only if this file turned out to hold the key. */
	if (parser->private)
		config_warn_readable(parser->config, file->mode, file->path);
	return check(parser);
}

static int read_file(struct config *config, const struct config *running,
		     const struct config *group, bool offline, uint64_t optional,
		     const char *path, char *error, size_t size)
{
	struct parser parser = {
		.config = config,
		.running = running,
		.group = group,
		.offline = offline,
		.optional = optional,
		.file = {
			.path = path,
			.error = error,
			.size = size,
			.secret = hidden,
		},
	};
	int result;

	memset(config, 0, sizeof(*config));
	config->encryption = PAXOS_NL_ENCRYPTION_SEND;
	config->encryption_auto = true;
	config->interval = CONFIG_INTERVAL_DEFAULT;
	config->adaptive = true;
	config->threshold = CONFIG_THRESHOLD_DEFAULT;
	config->election = true;
	config->realtime = true;
	config->snapshot_after = CONFIG_SNAPSHOT_AFTER_DEFAULT;
	config->snapshots_kept = CONFIG_SNAPSHOTS_KEPT_DEFAULT;
	error[0] = '\0';
	result = parse(&parser);
	config->unresolved = result && parser.looked_up;
	if (!result && running)
		result = config_keep(&parser, running);
	config_unload(&parser.file);
	return result;
}

int config_read(struct config *config, const char *path, char *error,
		size_t size)
{
	return read_file(config, NULL, NULL, false, 0, path, error, size);
}

int config_read_partly(struct config *config, const char *path, char *error, size_t size)
{
	return read_file(config, NULL, NULL, false, ~0ULL, path, error, size);
}

int config_read_offline(struct config *config, const char *path, char *error,
			size_t size)
{
	return read_file(config, NULL, NULL, true, 0, path, error, size);
}

int config_read_again(struct config *config, const struct config *running,
		      const struct config *group, const char *path, char *error, size_t size)
{
	return read_file(config, running, group, false, running->omitted, path, error, size);
}

void config_take(struct config *running, const struct config *config)
{
	const struct config_member *member;
	unsigned int i;
	uint8_t id;

	memcpy(running->key, config->key, sizeof(running->key));
	memcpy(running->other_key, config->other_key,
	       sizeof(running->other_key));
	running->two_keys = config->two_keys;
	running->encryption = config->encryption;
	running->encryption_auto = config->encryption_auto;
	running->interval = config->interval;
	running->adaptive = config->adaptive;
	running->threshold = config->threshold;
	running->timeout_min = config->timeout_min;
	running->timeout_max = config->timeout_max;
	running->election = config->election;
	running->transfer_rate = config->transfer_rate;
	running->snapshot_after = config->snapshot_after;
	running->snapshots_kept = config->snapshots_kept;
	running->dscp = config->dscp;
	running->n_grants = config->n_grants;
	memcpy(running->grants, config->grants, sizeof(running->grants));
	for (i = 0; i < running->n_members; i++) {
		id = running->members[i].id;
		/* This host may have got another id than the file says. */
		member = config_member(config, id == running->self ?
						       config->self : id);
		if (!member)
			continue;
		running->members[i].priority = member->priority;
		running->members[i].second = member->second;
	}
}

const struct config_member *config_member(const struct config *config,
					  uint8_t id)
{
	unsigned int i;

	for (i = 0; i < config->n_members; i++)
		if (config->members[i].id == id)
			return &config->members[i];
	return NULL;
}
