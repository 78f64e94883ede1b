// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <sodium.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include "base/base64.h"
#include "base/plain_text.h"
#include "base/wrong.h"
#include "member/config_keys.h"

static int set_cluster(struct parser *parser, const char *value)
{
	size_t length;

	if (strlen(value) != 2 * PAXOS_CLUSTER_SIZE ||
	    sodium_hex2bin(parser->config->cluster, PAXOS_CLUSTER_SIZE, value,
			   strlen(value), NULL, &length, NULL) ||
	    length != PAXOS_CLUSTER_SIZE)
		return -1;
	return 0;
}

static int parse_key(uint8_t key[PAXOS_KEY_SIZE], const char *value)
{
	size_t length;

	if (!base64_decode(key, PAXOS_KEY_SIZE, value, strlen(value), NULL,
			   &length, sodium_base64_VARIANT_ORIGINAL) ||
	    length != PAXOS_KEY_SIZE)
		return -1;
	return 0;
}

static int set_key(struct parser *parser, const char *value)
{
	parser->private = true;
	return parse_key(parser->config->key, value);
}

static int set_other_key(struct parser *parser, const char *value)
{
	parser->private = true;
	parser->config->two_keys = true;
	return parse_key(parser->config->other_key, value);
}

int config_read_key(const char *path, uint8_t key[PAXOS_KEY_SIZE], mode_t *mode, char *error,
		    size_t size)
{
	const int fd = config_open(path);
	char text[1024], *plain, *rest;
	size_t length = sizeof(text);
	const char *fault;
	int result = 0;

	if (fd < 0)
		return wrong(error, size, "cannot open the key: %s", strerror(errno));
	fault = config_drain(fd, text, &length, mode);
	if (fault)
		return wrong(error, size, "cannot read the key: %s", fault);
	plain = plain_text(text, length, &fault);
	length = plain ? strlen(plain) : 0;
	rest = plain;
	if (!plain || parse_key(key, config_trim(config_uncomment(strsep(&rest, "\n")))))
		result = wrong(error, size,
			       "%s must hold 16 bytes in base64, as `paxosctl genkey` prints them", path);
	while (rest && !result)
		if (strstr(config_uncomment(strsep(&rest, "\n")), "=="))
			result = wrong(error, size, "%s holds more than one key: keep only one", path);
	sodium_memzero(text, sizeof(text));
	if (plain)
		sodium_memzero(plain, length);
	free(plain);
	return result;
}

static int read_key_file(struct parser *parser, const char *value,
			 uint8_t key[PAXOS_KEY_SIZE])
{
	char error[512];
	mode_t mode = 0;

	if (value[0] != '/')
		return -1;
	if (config_read_key(value, key, &mode, error, sizeof(error)))
		return config_wrong(parser, parser->file.line, "%s", error);
	config_warn_readable(parser->config, mode, value);
	return 0;
}

static int set_key_file(struct parser *parser, const char *value)
{
	return read_key_file(parser, value, parser->config->key);
}

static int set_other_key_file(struct parser *parser, const char *value)
{
	parser->config->two_keys = true;
	return read_key_file(parser, value, parser->config->other_key);
}

static int set_state_directory(struct parser *parser, const char *value)
{
	struct config *config = parser->config;
	size_t length = strlen(value);

	if (value[0] != '/' || length >= sizeof(config->state_directory))
		return -1;
	while (length > 1 && value[length - 1] == '/')
		length--;
	memcpy(config->state_directory, value, length);
	config->state_directory[length] = '\0';
	return 0;
}

static int set_encryption(struct parser *parser, const char *value)
{
	bool yes;

	if (!strcasecmp(value, "send"))
		parser->config->encryption = PAXOS_NL_ENCRYPTION_SEND;
	else if (config_bool(value, &yes))
		parser->config->encryption = yes ? PAXOS_NL_ENCRYPTION_YES : PAXOS_NL_ENCRYPTION_NO;
	else
		return -1;
	parser->config->encryption_auto = false;
	return 0;
}

/* The names are those of RFC 2474, 2597 and 3246. */
static int set_dscp(struct parser *parser, const char *value)
{
	static const char *const names[64] = {
		[0] = "cs0",
		[8] = "cs1", [10] = "af11", [12] = "af12", [14] = "af13",
		[16] = "cs2", [18] = "af21", [20] = "af22", [22] = "af23",
		[24] = "cs3", [26] = "af31", [28] = "af32", [30] = "af33",
		[32] = "cs4", [34] = "af41", [36] = "af42", [38] = "af43",
		[40] = "cs5", [46] = "ef", [48] = "cs6", [56] = "cs7",
	};
	uint64_t number;

	for (number = 0; number < 64; number++)
		if (names[number] && !strcasecmp(value, names[number]))
			break;
	if (number == 64 && !config_number(value, 63, &number))
		return -1;
	parser->config->dscp = number;
	return 0;
}

static int set_heartbeat_port(struct parser *parser, const char *value)
{
	uint64_t number;

	if (!config_number(value, UINT16_MAX, &number) || !number)
		return -1;
	parser->heartbeat_port = number;
	return 0;
}

static int set_transfer_rate(struct parser *parser, const char *value)
{
	const char *per = strchrnul(value, '/');
	uint64_t number;
	char size[32];

	if (!strcasecmp(value, "auto"))
		return 0;
	snprintf(size, sizeof(size), "%.*s", (int)(per - value), value);
	if ((*per && strcmp(per, "/s")) ||
	    !config_size(size, CONFIG_TRANSFER_RATE_MAX, &number) ||
	    number < CONFIG_TRANSFER_RATE_MIN)
		return -1;
	parser->config->transfer_rate = number;
	return 0;
}

/* Split @value into at most @max @names, each of which has @size bytes. */
static int set_names(char *names, size_t size, unsigned int max, const char *value)
{
	static const char between[] = ", \t";
	unsigned int n = 0;
	size_t length;

	do {
		length = strcspn(value, between);
		if (!length || length >= size || n == max)
			return -1;
		memcpy(names + size * n++, value, length);
		value += length + strspn(value + length, between);
	} while (*value);
	return 0;
}

static int set_retired(struct parser *parser, const char *value)
{
	return set_names((char *)&parser->config->retired, PAXOS_NL_NAME_MAX + 1,
			 CONFIG_RETIRED_MAX, value);
}

/* A name that came twice would make Prometheus reject the whole page. */
static int set_queues(struct parser *parser, const char *value)
{
	struct config *config = parser->config;

	if (strchr(value, '/') ||
	    set_names((char *)&config->queues, CONFIG_QUEUE_SIZE, CONFIG_QUEUES_MAX, value))
		return -1;
	for (unsigned int i = 0; *config->queues[i]; i++)
		for (unsigned int j = 0; j < i; j++)
			if (!strcmp(config->queues[i], config->queues[j]))
				return -1;
	return 0;
}

bool config_retires(const struct config *config, const char *name)
{
	unsigned int i;

	for (i = 0; i < CONFIG_RETIRED_MAX && *config->retired[i]; i++)
		if (!strcmp(config->retired[i], name))
			return true;
	return false;
}

/* The level rises by itself. The key is still in the files that older releases have written. */
static int set_feature_level(struct parser *parser, const char *value)
{
	uint64_t number;

	(void)parser;
	return config_number(value, UINT8_MAX, &number) ? 0 : -1;
}

static int set_member_id(struct parser *parser, const char *value)
{
	uint64_t id;

	if (!config_number(value, PAXOS_NL_MEMBERS_MAX, &id) || !id)
		return -1;
	if (config_member(parser->config, id))
		return config_wrong(parser, parser->file.line,
				    "there is a member %u already", (unsigned int)id);
	parser->member->id = id;
	return 0;
}

static int set_member_role(struct parser *parser, const char *value)
{
	parser->member->invited = !strcasecmp(value, "invited");
	if (!strcasecmp(value, "voter") || parser->member->invited)
		parser->member->role = PAXOS_NL_ROLE_VOTER;
	else if (!strcasecmp(value, "learner"))
		parser->member->role = PAXOS_NL_ROLE_LEARNER;
	else
		return -1;
	return 0;
}

static int set_member_address(struct parser *parser, const char *value)
{
	struct config *config = parser->config;
	const char *should;

	if (address_is_name(value)) {
		strcpy(config->names[config->n_members], value);
		return 0;
	}
	should = address_parse(&parser->member->address, value);
	if (!should)
		return 0;
	return config_wrong(parser, parser->file.line, "Address must be %s", should);
}

/* Only IPv6 has colons without a port, and then at least two. */
static bool has_port(const char *address)
{
	const char *colon = strchr(address, ':');

	return strstr(address, "]:") || (colon && !strchr(colon + 1, ':'));
}

static int set_member_second(struct parser *parser, const char *value)
{
	union address *second = &parser->member->second;

	parser->second_at[parser->config->n_members] = parser->file.line;
	if (address_is_name(value) || has_port(value) ||
	    address_parse(second, value))
		return -1;
	if (second->any.sa_family == AF_INET6 && second->in6.sin6_scope_id)
		return config_wrong(parser, parser->file.line,
				    "SecondAddress cannot be link-local");
	return 0;
}

static const char *const durabilities[] = {
	[PAXOS_NL_DURABILITY_SYNC] = "sync", [PAXOS_NL_DURABILITY_MEMORY] = "memory",
};
static const char *const roamings[] = {
	[PAXOS_NL_ROAMING_INTERFACE] = "interface", [PAXOS_NL_ROAMING_ANY] = "any",
	[PAXOS_NL_ROAMING_NO] = "no",
};

#define AT(member) CONFIG_MEMBER(struct config, member)
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

const struct key config_keys[KEYS_MAX] = {
	{ GROUP, "Id", CONFIG_RANGE(NUMBER, AT(group), 1, UINT32_MAX,
	  "a number from 1 to 4294967295") },
	{ GROUP, "Cluster", set_cluster,
	  "32 hexadecimal digits, the same on all hosts" },
	{ GROUP, "Key", set_key,
	  "16 bytes in base64, as `paxosctl genkey` prints them" },
	{ GROUP, "KeyFile", set_key_file, "an absolute path" },
	{ GROUP, "OtherKey", set_other_key,
	  "16 bytes in base64, as `paxosctl genkey` prints them" },
	{ GROUP, "OtherKeyFile", set_other_key_file, "an absolute path" },
	{ GROUP, "Encryption", set_encryption, "yes, send or no" },
	{ GROUP, "Self", CONFIG_RANGE(NUMBER, AT(self), 1, PAXOS_NL_MEMBERS_MAX,
	  "the Id of this host's member") },
	{ GROUP, "StateDirectory", set_state_directory, "an absolute path" },
	{ GROUP, "Metrics", CONFIG_STRING(METRICS, AT(metrics),
	  "an absolute path that ends in .prom") },
	{ GROUP, "MetricsQueues", set_queues,
	  "a list of 1 to 32 different names of up to 63 bytes, without /" },
	{ GROUP, "Durability", CONFIG_WORD(AT(durability), durabilities, "sync or memory") },
	{ GROUP, "Interval",
	  CONFIG_RANGE(TIME, AT(interval), CONFIG_INTERVAL_MIN, CONFIG_INTERVAL_MAX,
		       "from 5ms to 10s with its unit, such as 100ms") },
	{ GROUP, "Adaptive", CONFIG_BOOL(AT(adaptive)) },
	{ GROUP, "Threshold", CONFIG_RANGE(NUMBER, AT(threshold), 1, CONFIG_THRESHOLD_LIMIT,
	  "a number from 1 to 1000") },
	{ GROUP, "TimeoutMin",
	  CONFIG_RANGE(TIME, AT(timeout_min), CONFIG_INTERVAL_MIN, CONFIG_TIMEOUT_LIMIT,
		       "from 5ms to 600s with its unit, such as 200ms") },
	{ GROUP, "TimeoutMax",
	  CONFIG_RANGE(TIME, AT(timeout_max), CONFIG_INTERVAL_MIN, CONFIG_TIMEOUT_LIMIT,
		       "from 5ms to 600s with its unit, such as 2s") },
	{ GROUP, "Election", CONFIG_BOOL(AT(election)) },
	{ GROUP, "AutoReplace", CONFIG_BOOL(AT(auto_replace)) },
	{ GROUP, "Roaming", CONFIG_WORD(AT(roaming), roamings, "interface, any or no") },
	{ GROUP, "Realtime", CONFIG_BOOL(AT(realtime)) },
	{ GROUP, "DSCP", set_dscp,
	  "a decimal number from 0 to 63, ef, cs0 to cs7, or afXY with X from 1 to 4 and Y from 1 to 3" },
	{ GROUP, "HeartbeatPort", set_heartbeat_port,
	  "a port from 1 to 65535" },
	{ GROUP, "Window", CONFIG_RANGE(POWER, AT(window), PAXOS_NL_WINDOW_MIN, PAXOS_NL_WINDOW_MAX,
	  "a power of two from 16 to 4096") },
	{ GROUP, "LogSize",
	  CONFIG_RANGE(POWER, AT(log_size), 2 * PAXOS_NL_WINDOW_MIN, PAXOS_NL_LOG_SIZE_MAX,
		       "a power of two from 32 to 65536") },
	{ GROUP, "Memory", CONFIG_RANGE(SIZE, AT(bytes), PAXOS_NL_BYTES_MIN, PAXOS_NL_BYTES_MAX,
	  "from 1M to 1G with its unit, such as 64M") },
	{ GROUP, "TransferRate", set_transfer_rate,
	  "auto, or from 1M to 1G a second with its unit, such as 32M" },
	{ GROUP, "LogSpace",
	  CONFIG_RANGE(SIZE, AT(log_space), CONFIG_LOG_SPACE_MIN, CONFIG_LOG_SPACE_MAX,
		       "from 16M to 1T with its unit, such as 4G") },
	{ GROUP, "SnapshotAfter",
	  CONFIG_RANGE(SIZE, AT(snapshot_after), CONFIG_SNAPSHOT_AFTER_MIN, CONFIG_SNAPSHOT_AFTER_MAX,
		       "from 1M to 1T with its unit, such as 64M") },
	{ GROUP, "SnapshotsKept",
	  CONFIG_RANGE(NUMBER, AT(snapshots_kept), 1, CONFIG_SNAPSHOTS_KEPT_MAX,
		       "a number from 1 to 100") },
	{ GROUP, "RetiredSubsystems", set_retired,
	  "a list of 1 to 8 names of up to 15 bytes" },
	{ GROUP, "FeatureLevel", set_feature_level, "a number from 0 to 255" },
	{ GROUP, "PrepareQuorum", CONFIG_RANGE(NUMBER, AT(q1), 1, PAXOS_NL_MEMBERS_MAX,
	  "a number of voters") },
	{ GROUP, "AcceptQuorum", CONFIG_RANGE(NUMBER, AT(q2), 1, PAXOS_NL_MEMBERS_MAX,
	  "a number of voters") },
	{ GROUP, "Grant", config_set_grant,
	  "a user or @group; read, write, lock or service; a prefix or a name; and optionally a quota" },
	{ MEMBER, "Id", set_member_id, "a number from 1 to 64" },
	{ MEMBER, "Address", set_member_address,
	  "a host name or an IP address, with an optional port" },
	{ MEMBER, "Role", set_member_role, "voter, learner or invited" },
	{ MEMBER, "Priority",
	  CONFIG_RANGE(NUMBER, CONFIG_MEMBER(struct config_member, priority), 0, UINT8_MAX,
		       "a number from 0 to 255") },
	{ MEMBER, "SecondAddress", set_member_second,
	  "a host's IP address without a port: it has the ports of Address" },
};

bool config_is_path(const struct key *key)
{
	return key->set == set_key_file || key->set == set_other_key_file ||
	       key->set == set_state_directory || key->field.type == CONFIG_TYPE_METRICS;
}

#define FIELD(field) offsetof(struct config, field), \
	sizeof(((struct config *)NULL)->field)
#define OTHER "that would be another member, which needs its own agent"
#define ADDED "it is set when the group is added"
#define FIRST "the group was created with the old value"
#define MEMBERS \
	"paxosctl member changes the members; the file may then be updated to match"

/* Keys that config_take() does not copy, and why they cannot change. */
static const struct {
	const char *name;
	size_t at;
	size_t size;
	const char *why;
} fixed[] = {
	{ "Id", FIELD(group), OTHER },
	{ "Cluster", FIELD(cluster), OTHER },
	{ "Self", FIELD(self), OTHER },
	{ "StateDirectory", FIELD(state_directory), "the log is in use" },
	{ "Durability", FIELD(durability),
	  "the member has voted under the old value" },
	{ "Window", FIELD(window), ADDED },
	{ "LogSize", FIELD(log_size), ADDED },
	{ "Memory", FIELD(bytes), "it is set when the agent starts" },
	{ "PrepareQuorum", FIELD(q1), FIRST },
	{ "AcceptQuorum", FIELD(q2), FIRST },
	{ "Metrics", FIELD(metrics), "the file is being written" },
	{ "MetricsQueues", FIELD(queues), "it is set when the agent starts" },
	{ "LogSpace", FIELD(log_space),
	  "it determines the size of the log's segments" },
	{ "RetiredSubsystems", FIELD(retired),
	  "it is set when the agent starts" },
	{ "Roaming", FIELD(roaming), "it is set when the agent starts" },
	{ "Realtime", FIELD(realtime), "it is set when the agent starts" },
	{ "AutoReplace", FIELD(auto_replace),
	  "it is set when the agent starts" },
};

/* The line of [Group] that sets @name, 0: none. */
static unsigned int line_of(const struct parser *parser, const char *name)
{
	unsigned int i, line = 0;

	for (i = 0; config_keys[i].name; i++)
		if (config_keys[i].section == GROUP &&
		    !strncmp(config_keys[i].name, name, strlen(name)) &&
		    parser->group_at[i])
			line = parser->group_at[i];
	return line;
}

static bool is_placed_as(const struct config_member *member, const struct config_member *other)
{
	return other && address_same(&member->address, &other->address) &&
	       address_same(&member->heartbeat, &other->heartbeat);
}

static bool has_role_of(const struct config_member *member, const struct config_member *other)
{
	return other && member->role == other->role;
}

static int keep_members(struct parser *parser, const struct config *running)
{
	const struct config *config = parser->config;
	unsigned int i;

	for (i = 0; i < config->n_members; i++) {
		const struct config_member *member = &config->members[i];
		const struct config_member *was = config_member(running, member->id);
		const struct config_member *is = config_member(parser->group, member->id);

		if (was && address_same(&member->address, &was->address) && !is_placed_as(member, was))
			return config_wrong(parser, line_of(parser, "HeartbeatPort"),
					    "HeartbeatPort cannot change while the agent runs");
		/* A new section may precede the promotion. */
		if ((is_placed_as(member, was) || is_placed_as(member, is)) &&
		    (!was || has_role_of(member, was) || has_role_of(member, is)))
			continue;
		return config_wrong(parser, parser->member_at[i],
				    "member %u differs from paxosctl member list. " MEMBERS,
				    member->id);
	}
	for (i = 0; i < running->n_members; i++) {
		const uint8_t id = running->members[i].id;

		if (!config_member(config, id) && config_member(parser->group, id))
			return config_wrong(parser, 0, "member %u is missing. " MEMBERS, id);
	}
	return 0;
}

int config_keep(struct parser *parser, const struct config *running)
{
	const char *new = (const char *)parser->config;
	const char *old = (const char *)running;
	struct config same;
	unsigned int i;

	for (i = 0; i < sizeof(fixed) / sizeof(fixed[0]); i++)
		if (memcmp(new + fixed[i].at, old + fixed[i].at,
			   fixed[i].size))
			return config_wrong(parser,
					    line_of(parser, fixed[i].name),
					    "%s cannot change while the agent runs: %s",
					    fixed[i].name, fixed[i].why);
	if (keep_members(parser, running))
		return -1;
	/* A key that is in neither list cannot change either. */
	same = *running;
	config_take(&same, parser->config);
	same.omitted = parser->config->omitted;
	same.n_members = parser->config->n_members;
	memcpy(same.members, parser->config->members, sizeof(same.members));
	memcpy(same.names, parser->config->names, sizeof(same.names));
	memcpy(same.warning, parser->config->warning, sizeof(same.warning));
	if (!memcmp(&same, parser->config, sizeof(same)))
		return 0;
	return config_wrong(parser, 0,
			    "a setting was changed that cannot change while the agent runs");
}
