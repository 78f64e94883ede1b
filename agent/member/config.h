/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_CONFIG_H
#define _PAXOS_MEMBER_CONFIG_H

/*
 * The configuration of one member of one group: an INI file like wg-quick's.
 * paxosd runs a member from it, `paxosctl group add -c` starts one without an
 * agent. What uses it needs config*.c, plain_text.c, address.c, whole_file.c
 * and -lsodium, and nothing else of paxosd.
 */

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <linux/paxos.h>
#include "base/address.h"

#define CONFIG_INTERVAL_MIN	5	/* ms */
#define CONFIG_INTERVAL_MAX	10000
#define CONFIG_INTERVAL_DEFAULT	100
/* The defaults of TimeoutMin and TimeoutMax, in intervals. */
#define CONFIG_TIMEOUT_MIN	2
#define CONFIG_TIMEOUT_MAX	20
#define CONFIG_TIMEOUT_LIMIT	600000	/* ms */
#define CONFIG_THRESHOLD_DEFAULT 8
#define CONFIG_THRESHOLD_LIMIT	1000
#define CONFIG_PRIORITY_DEFAULT	100
#define CONFIG_LOG_SIZE_DEFAULT		4096		/* the kernel's */
#define CONFIG_TRANSFER_RATE_MIN	(1U << 20)	/* bytes a second */
#define CONFIG_TRANSFER_RATE_MAX	(1U << 30)

#define CONFIG_LOG_SPACE_MIN	(16U << 20)	/* bytes */
#define CONFIG_LOG_SPACE_MAX	(1ULL << 40)
#define CONFIG_SNAPSHOT_AFTER_MIN	(1U << 20)	/* bytes */
#define CONFIG_SNAPSHOT_AFTER_MAX	(1ULL << 40)
#define CONFIG_SNAPSHOT_AFTER_DEFAULT	(64U << 20)
#define CONFIG_SNAPSHOTS_KEPT_MAX	100
#define CONFIG_SNAPSHOTS_KEPT_DEFAULT	2
#define CONFIG_RETIRED_MAX	8
#define CONFIG_QUEUES_MAX	32
#define CONFIG_QUEUE_SIZE	64
#define CONFIG_MEMORY_DEFAULT	(64U << 20)	/* the kernel's */

#define CONFIG_GRANTS_MAX	128
#define CONFIG_GRANT_PREFIXES	3	/* that one of them covers, at most */
#define CONFIG_GRANT_PREFIX_SIZE 144

enum config_grant_kind {
	CONFIG_GRANT_READ,
	CONFIG_GRANT_WRITE,
	CONFIG_GRANT_LOCK,
	CONFIG_GRANT_SERVICE,
};

struct config_grant {
	uint64_t quota;		/* bytes; 0: it only reads */
	unsigned int line;
	uint8_t kind;		/* enum config_grant_kind */
	char who[66];		/* a user or @group, by name or number */
	char what[129];		/* a prefix, or a name that may end in a star */
};

struct config_member {
	uint8_t id;			/* 1..64 */
	uint8_t role;			/* enum paxos_nl_role */
	bool invited;			/* a voter that is promoted when it has joined */
	uint8_t priority;		/* to lead; 0: hands the lead on */
	union address address;	/* the kernel's */
	union address heartbeat;	/* the agent's */
	union address second;	/* the kernel's on link 2; family 0: none */
};

/**
 * struct config - what the file says, checked
 * @group: Id
 * @cluster: Cluster
 * @key: Key, or what KeyFile holds
 * @other_key: the same of OtherKey and OtherKeyFile, if @two_keys
 * @two_keys: another key is accepted, too, while the group changes its key
 * @encryption: Encryption, enum paxos_nl_encryption
 * @encryption_auto: there is no such line. @encryption is send, until the agent chooses
 * @self: Self, or the member whose address this host has; always one of @members
 * @durability: enum paxos_nl_durability
 * @q1: PrepareQuorum, 0: a majority
 * @q2: AcceptQuorum, 0: a majority
 * @window: Window, 0: the kernel's default
 * @log_size: LogSize, 0: the kernel's default
 * @bytes: Memory, 0: the kernel's default
 * @interval: Interval, in ms
 * @adaptive: Adaptive: learn from how long on a silence is suspicious
 * @threshold: Threshold, of phi
 * @timeout_min: TimeoutMin, in ms, never 0
 * @timeout_max: TimeoutMax, in ms, above @timeout_min
 * @election: Election: the agents elect a leader by themselves
 * @transfer_rate: TransferRate, in bytes a second, 0: it follows the load
 * @metrics: Metrics, an absolute path that ends in .prom, or ""
 * @queues: MetricsQueues, and then ""
 * @log_space: LogSpace, in bytes, 0: no limit
 * @snapshot_after: SnapshotAfter, in bytes
 * @snapshots_kept: SnapshotsKept
 * @retired: RetiredSubsystems; unused entries are ""
 * @roaming: Roaming, enum paxos_nl_roaming
 * @dscp: DSCP, from 0 to 63
 * @auto_replace: AutoReplace: a member that cannot trust its state returns by itself
 * @realtime: Realtime: votes and heartbeats have real-time priority
 * @state_directory: StateDirectory, an absolute path
 * @n_grants: how many @grants there are
 * @grants: the lines of Grant
 * @n_members: how many @members there are, in the order of the file
 * @names: for each of them, its Address if that is a host name, else ""
 * @omitted: members that config_read_partly() has left out, by 1 << (id - 1)
 * @unresolved: the file was refused for a name or an address that may appear later
 * @warning: a warning to show, or ""
 */
struct config {
	uint32_t group;
	uint8_t cluster[PAXOS_CLUSTER_SIZE];
	uint8_t key[PAXOS_KEY_SIZE];
	uint8_t other_key[PAXOS_KEY_SIZE];
	bool two_keys;
	uint8_t encryption;
	bool encryption_auto;
	uint8_t self;
	uint8_t durability;
	uint8_t q1;
	uint8_t q2;
	uint32_t window;
	uint32_t log_size;
	uint32_t bytes;
	uint32_t interval;
	bool adaptive;
	uint32_t threshold;
	uint32_t timeout_min;
	uint32_t timeout_max;
	bool election;
	uint32_t transfer_rate;
	char metrics[PATH_MAX];
	char queues[CONFIG_QUEUES_MAX + 1][CONFIG_QUEUE_SIZE];
	uint64_t log_space;
	uint64_t snapshot_after;
	uint32_t snapshots_kept;
	char retired[CONFIG_RETIRED_MAX][PAXOS_NL_NAME_MAX + 1];
	bool auto_replace;
	uint8_t roaming;
	bool realtime;
	uint8_t dscp;
	char state_directory[PATH_MAX];
	unsigned int n_grants;
	struct config_grant grants[CONFIG_GRANTS_MAX];
	unsigned int n_members;
	struct config_member members[PAXOS_NL_MEMBERS_MAX];
	char names[PAXOS_NL_MEMBERS_MAX][ADDRESS_TEXT_SIZE];
	uint64_t omitted;
	bool unresolved;
	char warning[PATH_MAX + 128];
};

/**
 * config_read - read and check a configuration file
 * @config: completely filled when 0 is returned
 * @path: the file
 * @error: gets a sentence without a newline when -1 is returned. It names
 *         file and line, and quotes the line
 * @size: size of @error; 512 is plenty
 */
int config_read(struct config *config, const char *path, char *error,
		size_t size);

/* The same, but other members whose names do not resolve are left out, with a warning. */
int config_read_partly(struct config *config, const char *path, char *error, size_t size);
/* The same early in boot: names are not resolved, nor addresses compared. @self may be 0. */
int config_read_offline(struct config *config, const char *path, char *error,
			size_t size);
/* Read a key file, with @error as above. @mode: who may read it. */
int config_read_key(const char *path, uint8_t key[PAXOS_KEY_SIZE], mode_t *mode, char *error,
		    size_t size);

/*
 * The same for a member that already runs with @running: returns -1 if a
 * setting differs that cannot change while the agent runs. [Member] sections may change
 * to match the members of @group, which are the group's present ones.
 */
int config_read_again(struct config *config, const struct config *running,
		      const struct config *group, const char *path, char *error, size_t size);

/*
 * Copy the settings that can change from @config to @running: Key, OtherKey,
 * Encryption, Interval, Adaptive, Threshold, TimeoutMin, TimeoutMax, Election,
 * TransferRate, SnapshotAfter, SnapshotsKept, DSCP, Grant, Priority and SecondAddress.
 */
void config_take(struct config *running, const struct config *config);

/*
 * Save what the host names resolved to, for a later config_read() without DNS. 0, or -1
 * with errno.
 */
int config_names_save(const struct config *config);

/* Is @name one of RetiredSubsystems? */
bool config_retires(const struct config *config, const char *name);

/* The prefixes that @grant covers. Returns how many: up to CONFIG_GRANT_PREFIXES. */
unsigned int config_grant_prefixes(const struct config_grant *grant,
				   char prefixes[][CONFIG_GRANT_PREFIX_SIZE]);

/* The member with @id, or NULL. */
const struct config_member *config_member(const struct config *config,
					  uint8_t id);

#endif
