// SPDX-License-Identifier: GPL-2.0
/*
 * paxosd.conf, its key files and the cache of host names. What is accepted is within the limits
 * of paxosd.conf(5), and can be reloaded. What paxosd writes, it reads back. No error shows a key.
 */
#include <stdio.h>
#include "../paxosd/redirect.h"
#include "../paxosd/resolver.h"
#include "member/config.h"
#include "format.h"

#define KEY		"c2l4dGVlbiBieXRlcyB4eA=="
#define OTHER_KEY	"YW5vdGhlciAxNiBieXRlcw=="

#define WITHIN(value, least, most)	((value) >= (least) && (value) <= (most))
#define IS_POWER(value)			(!((value) & ((value) - 1)))

static struct config config, again;

static void check_group(void)
{
	const uint32_t window = config.window ?: 1024, log_size = config.log_size ?: 4096;
	const uint64_t memory = config.bytes ?: 64 << 20;

	REQUIRE(config.group && config_member(&config, config.self));
	REQUIRE(!config.two_keys || memcmp(config.key, config.other_key, sizeof(config.key)));
	REQUIRE(WITHIN(window, 16, 4096) && IS_POWER(window));
	REQUIRE(WITHIN(log_size, 2 * window, 65536) && IS_POWER(log_size));
	REQUIRE(WITHIN(memory, 1 << 20, 1 << 30));
	REQUIRE(WITHIN(config.interval, 5, 10000) && WITHIN(config.threshold, 1, 1000));
	REQUIRE(config.timeout_min > config.interval);
	REQUIRE(WITHIN(config.timeout_max, config.timeout_min + 1, 600000));
	REQUIRE(!config.transfer_rate || WITHIN(config.transfer_rate, 1 << 20, 1 << 30));
	REQUIRE(!config.log_space || (WITHIN(config.log_space, 16 << 20, 1ULL << 40) &&
				      config.log_space >= 2 * memory &&
				      config.durability == PAXOS_NL_DURABILITY_SYNC));
	REQUIRE(WITHIN(config.snapshot_after, 1 << 20, 1ULL << 40));
	REQUIRE(WITHIN(config.snapshots_kept, 1, 100) && config.dscp < 64);
	REQUIRE(IS_PATH(config.state_directory) && *config.state_directory);
	REQUIRE(IS_PATH(config.metrics) && IS_STRING(config.warning));
	for (unsigned int i = 0; i < CONFIG_RETIRED_MAX; i++)
		REQUIRE(IS_STRING(config.retired[i]));
}

static void check_grant(const struct config_grant *grant)
{
	char prefixes[CONFIG_GRANT_PREFIXES][CONFIG_GRANT_PREFIX_SIZE];
	unsigned int n = config_grant_prefixes(grant, prefixes);

	REQUIRE(n && IS_STRING(grant->who) && IS_STRING(grant->what));
	REQUIRE(grant->kind == CONFIG_GRANT_READ ? !grant->quota :
						   WITHIN(grant->quota, 16 << 10, 1ULL << 40));
	/* None reaches the keys of fencing. */
	while (n--)
		REQUIRE(strncmp(prefixes[n], "dlm/", strnlen(prefixes[n], strlen("dlm/"))));
}

static void check_member(const struct config_member *member)
{
	const struct config_member *other;
	char name[ADDRESS_NAME_SIZE];
	union address address;

	REQUIRE(WITHIN(member->id, 1, 64) && config_member(&config, member->id) == member);
	REQUIRE(member->address.any.sa_family == config.members[0].address.any.sa_family);
	REQUIRE(address_port(&member->address) && address_port(&member->heartbeat));
	REQUIRE(!address_parse(&address, address_name(&member->address, name)) &&
		address_same(&address, &member->address));
	for (other = config.members; other < config.members + config.n_members; other++) {
		REQUIRE(other == member || !address_same(&other->address, &member->address));
		REQUIRE(!address_same(&other->heartbeat, &member->address));
		REQUIRE(!address_same(&other->second, &member->address));
	}
}

static void check_members(void)
{
	unsigned int voters = 0, q1, q2, i;

	REQUIRE(WITHIN(config.n_members, 1, 64));
	for (i = 0; i < config.n_members; i++) {
		check_member(&config.members[i]);
		voters += config.members[i].role == PAXOS_NL_ROLE_VOTER;
	}
	q1 = config.q1 ?: voters / 2 + 1;
	q2 = config.q2 ?: voters / 2 + 1;
	REQUIRE(q1 <= voters && q2 <= voters && q1 + q2 > voters);
}

static void require_same_addresses(void)
{
	REQUIRE(again.n_members == config.n_members);
	for (unsigned int i = 0; i < config.n_members; i++)
		REQUIRE(address_same(&again.members[i].address, &config.members[i].address));
}

/* A restart does not depend on DNS. */
static void check_names(void)
{
	strcpy(config.state_directory, trial_path);
	REQUIRE(!config_names_save(&config));
	resolver_hosts = "";
	REQUIRE(!config_read(&again, FORMAT_PATH, trial_error, sizeof(trial_error)));
	require_same_addresses();
}

/* Here, every address is this host's. */
static void add_self(const char *path)
{
	static char text[1 << 14];
	FILE *file = fopen(path, "r+");
	const char *members;

	REQUIRE(file);
	text[fread(text, 1, sizeof(text) - 1, file)] = '\0';
	members = strstr(text, "[Member]");
	REQUIRE(members && !fseek(file, members - text, SEEK_SET));
	fprintf(file, "Self = 1\n%s", members);
	REQUIRE(!fclose(file));
}

/* As paxosd config writes it. That has no HeartbeatPort, which these addresses may need. */
static void check_first(void)
{
	char names[PAXOS_NL_MEMBERS_MAX][ADDRESS_NAME_SIZE], *list[PAXOS_NL_MEMBERS_MAX + 1] = { 0 };
	char path[PATH_MAX];

	for (unsigned int i = 0; i < config.n_members; i++) {
		const struct config_member *member = &config.members[i];

		if (address_port(&member->heartbeat) != address_port(&member->address) + 1)
			return;
		address_name(&member->address, list[i] = names[i]);
	}
	strcpy(path, trial_file("first.conf"));
	REQUIRE(!redirect_config(path, list, trial_error, sizeof(trial_error)));
	add_self(path);
	REQUIRE(!config_read(&again, path, trial_error, sizeof(trial_error)));
	require_same_addresses();
}

/* The running agent differs from the file in one setting. Only some may change. */
static void check_reload(void)
{
	static struct config running;
	uint8_t *const fields[] = {
		(void *)&running.dscp, (void *)&running.key, (void *)&running.group,
		(void *)&running.window, (void *)&running.log_space,
		(void *)&running.members[0].role,
		(void *)&running.members[0].address.in6.sin6_port,
		(void *)&running.members[0].heartbeat.in6.sin6_port,
	};
	const unsigned int i = format_choice % (sizeof(fields) / sizeof(*fields));

	running = config;
	*fields[i] ^= 1;
	REQUIRE(!config_read_again(&again, &running, &running, FORMAT_PATH, trial_error,
				   sizeof(trial_error)) == (i < 2));
}

/* Only leaving out a member makes a refused file acceptable. */
static void check_partly(void)
{
	char error[512];

	if (!config_read_partly(&again, FORMAT_PATH, error, sizeof(error)))
		REQUIRE(again.omitted && *again.warning && config_member(&again, again.self));
}

static int paxosd_read(void)
{
	if (config_read(&config, FORMAT_PATH, trial_error, sizeof(trial_error))) {
		REQUIRE(!strstr(trial_error, KEY) && !strstr(trial_error, OTHER_KEY));
		if (config.unresolved)
			check_partly();
		return -1;
	}
	check_group();
	check_members();
	REQUIRE(config.n_grants <= CONFIG_GRANTS_MAX);
	for (unsigned int i = 0; i < config.n_grants; i++)
		check_grant(&config.grants[i]);
	REQUIRE(!config_read_offline(&again, FORMAT_PATH, trial_error, sizeof(trial_error)));
	/* A start only warns about a Grant that version 1.5 accepted. A reload refuses it. */
	if (config_read_again(&again, &config, &config, FORMAT_PATH, trial_error,
			      sizeof(trial_error))) {
		REQUIRE(strstr(config.warning, "This line grants nothing") ||
			strlen(config.warning) == sizeof(config.warning) - 1);
		return 0;
	}
	check_reload();
	check_names();
	check_first();
	return 0;
}

const struct format format_paxosd = {
	.read = paxosd_read,
	.samples = {
		{ "main.conf",
		  "?# A comment|[Group]|<Id = 7~>|<~#>Cluster = 000102030405060708090a0b0c0d0e0f|"
		  "<~#~KeyFile = /key\n>Key = " KEY "|"
		  "?OtherKeyFile = <~/missing #>/etc/paxos/key|?Encryption = send|"
		  "<Self = 1~Self = 2~>|?StateDirectory = /var/lib/paxos/one/|"
		  "?Metrics = /var/lib/a.prom|?Durability = sync|?Interval = <50ms~4ms>|"
		  "?Adaptive = no|?Threshold = <12~0~1001>|"
		  "?TimeoutMin = <300ms~50ms>\nTimeoutMax = <3s~300ms~601s>|?Election = off|"
		  "?AutoReplace = yes|?Roaming = <any~all>|?Realtime = false|?DSCP = <af41~64>|"
		  "?HeartbeatPort = <7500~0~7400>|?Window = <256~8~255>|"
		  "?LogSize = <8192~256~131072>|?Memory = <128M~1025M>|?TransferRate = 32M/s|"
		  "?LogSpace = <4G~15M~127M>|?SnapshotAfter = <1.5G~1023K>|"
		  "?SnapshotsKept = <3~0~101>|?MetricsQueues = mail, <billing~mail~a/b>|"
		  "?RetiredSubsystems = counter, <old~a b c d e f g h~sixteen_letters_>|"
		  "?FeatureLevel = <5~256>|?PrepareQuorum = <2~3~1>\nAcceptQuorum = <1~3>|"
		  "?Grant = app$ <write~own> app$/ <8M~15K><~*129>|"
		  "?Grant = @ops read <lock/~dl~a*~a/ 1M~'a'~>|"
		  "?Grant = 1000 lock <backup-*~a/b~a*b>|?Grant = web service web|"
		  "[Member]\nId = $<~*64>\nAddress = <10.0.0.$~127.0.0.1~10.1.0.2:7410>|"
		  "?SecondAddress = <10.2.0.1~fd00::2~127.0.0.1~10.0.0.1>|?Priority = <200~256>|"
		  "[Member]\n<Id = 64~Id = 65~Id = 1~>\nAddress = db2:7410|?Role = invited|"
		  "?[Member]\nId = 63\nAddress = <gone~unknown>\nRole = learner|" },
		{ "key", OTHER_KEY "|" },
		{ "host-names", "?db2:7410 10.1.0.9:7410|gone 10.1.0.4:7400|?db6 [fd00::$]:7400|" },
	},
};

/* What cannot be in the same file. */
const struct format format_paxosd_ipv6 = {
	.read = paxosd_read,
	.samples = {
		{ "main.conf",
		  "[member] ; first\nid=$\naddress=[fd00::1:$]:<7400~65535>|"
		  "?second_address=<fd01::1~[fe80::2%lo]:1>|"
		  "?[Member]\nId = 64\nAddress = db6|?[Member]\nId = 63\nAddress = db2|"
		  "?[Member]\nId = 62\nAddress = <[fe80::1%lo]:7400~[fd00::1:1]:7401~10.0.0.1>|"
		  "[Group]|Id = 7|Cluster = 000102030405060708090A0B0C0D0E0F|Self = 1|"
		  "?Grant = ann write a/# hers|"
		  "KeyFile = '/etc/paxos/key' # quoted|?Roaming = interface|"
		  "?<~OtherKeyFile = /key\n>OtherKey = <" OTHER_KEY "~" KEY ">|"
		  "?Durability = memory<~\nLogSpace = 1G>|" },
		{ "key", KEY "<~A>|" },
	},
};
