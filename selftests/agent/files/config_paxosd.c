// SPDX-License-Identifier: GPL-2.0
/*
 * paxosd.conf, its key files and the cache of host names. What is accepted is within the limits
 * of paxosd.conf(5), and can be reloaded. What paxosd writes, it reads back. No error shows a key.
 */
#include <stdio.h>
#include "../paxosd/resolver.h"
#include "common/config.h"
#include "offline/first_config.h"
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

/* As paxosd init writes it. That has no HeartbeatPort, which these addresses may need. */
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
	REQUIRE(!first_config_write(path, list, config.encryption, trial_error, sizeof(trial_error)));
	REQUIRE(!config_read(&again, path, trial_error, sizeof(trial_error)));
	require_same_addresses();
}

static int paxosd_read(void)
{
	if (config_read(&config, FORMAT_PATH, trial_error, sizeof(trial_error))) {
		REQUIRE(!strstr(trial_error, KEY) && !strstr(trial_error, OTHER_KEY));
		return -1;
	}
	check_group();
	check_members();
	REQUIRE(config.n_grants <= CONFIG_GRANTS_MAX);
	for (unsigned int i = 0; i < config.n_grants; i++)
		check_grant(&config.grants[i]);
	REQUIRE(!config_read_offline(&again, FORMAT_PATH, trial_error, sizeof(trial_error)));
	REQUIRE(!config_read_again(&again, &config, &config, FORMAT_PATH, trial_error,
				   sizeof(trial_error)));
	check_names();
	check_first();
	return 0;
}

const struct format format_paxosd = {
	.read = paxosd_read,
	.samples = {
		{ "main.conf",
		  "?# A comment|[Group]|Id = 7|Cluster = 000102030405060708090a0b0c0d0e0f|"
		  "Key = " KEY "|?OtherKeyFile = /etc/paxos/key|?Encryption = send|Self = 1|"
		  "?StateDirectory = /var/lib/paxos/one/|?Metrics = /var/lib/a.prom|"
		  "?Durability = sync|?Interval = 50ms|?Adaptive = no|?Threshold = 12|"
		  "?TimeoutMin = 300ms|?TimeoutMax = 3s|?Election = off|?AutoReplace = yes|"
		  "?Roaming = any|?Realtime = false|?DSCP = af41|?HeartbeatPort = 7500|"
		  "?Window = 256|?LogSize = 8192|?Memory = 128M|?TransferRate = 32M/s|"
		  "?LogSpace = 4G|?SnapshotAfter = 1.5G|?SnapshotsKept = 3|"
		  "?RetiredSubsystems = counter, old|?FeatureLevel = 5|"
		  "?PrepareQuorum = 2\nAcceptQuorum = 2|?Grant = app$ write app$/ 8M|"
		  "?Grant = @ops read lock/|?Grant = 1000 lock backup-*|?Grant = web service web|"
		  "[Member]\nId = $\nAddress = 10.0.0.$|?SecondAddress = 10.2.0.1|?Priority = 200|"
		  "[Member]\nId = 64\nAddress = db2:7410|?Role = invited|"
		  "?[Member]\nId = 63\nAddress = gone\nRole = learner|" },
		{ "key", OTHER_KEY "|" },
		{ "host-names", "?db2:7410 10.1.0.9:7410|gone 10.1.0.4:7400|?db6 [fd00::$]:7400|" },
	},
};

/* What cannot be in the same file. */
const struct format format_paxosd_ipv6 = {
	.read = paxosd_read,
	.samples = {
		{ "main.conf",
		  "[member] ; first\nid=$\naddress=[fd00::1:$]:7400|?second_address=fd01::1|"
		  "?[Member]\nId = 64\nAddress = db6|?[Member]\nId = 63\nAddress = db2|"
		  "?[Member]\nId = 62\nAddress = [fe80::1%lo]:7400|"
		  "[Group]|Id = 7|Cluster = 000102030405060708090A0B0C0D0E0F|Self = 1|"
		  "KeyFile = '/etc/paxos/key' # quoted|?OtherKey = " OTHER_KEY "|"
		  "?Durability = memory|" },
		{ "key", KEY "|" },
	},
};
