/* SPDX-License-Identifier: GPL-2.0 */
/* Made from the YAML in uapi by `make tables`: change that, not this. */

static const struct attribute member_attributes[] = {
	[PAXOS_A_MEMBER_PAD] = { "pad", PAD },
	[PAXOS_A_MEMBER_ID] = { "id", 1, .min = 1, .max = 64 },
	[PAXOS_A_MEMBER_ROLE] = { "role", 1, .max = 2 },
	[PAXOS_A_MEMBER_ADDRESS] = { "address", BYTES, .min = 4, .max = 16 },
	[PAXOS_A_MEMBER_PORT] = { "port", 2 },
	[PAXOS_A_MEMBER_SCOPE] = { "scope", 4 },
	[PAXOS_A_MEMBER_UP] = { "up", 1 },
	[PAXOS_A_MEMBER_HEARD] = { "heard", 4 },
	[PAXOS_A_MEMBER_AGENT_HEARD] = { "agent-heard", 4 },
	[PAXOS_A_MEMBER_RTT] = { "rtt", 4 },
	[PAXOS_A_MEMBER_RESPONSE] = { "response", 4 },
	[PAXOS_A_MEMBER_COMMIT] = { "commit", 8 },
	[PAXOS_A_MEMBER_DURABLE] = { "durable", 8 },
	[PAXOS_A_MEMBER_INCARNATION] = { "incarnation", 8 },
	[PAXOS_A_MEMBER_SUSPECTED] = { "suspected", 1, .max = 1 },
	[PAXOS_A_MEMBER_CHECKSUM] = { "checksum", 8 },
	[PAXOS_A_MEMBER_MARK] = { "mark", 8 },
	[PAXOS_A_MEMBER_SAME] = { "same", 8 },
	[PAXOS_A_MEMBER_DIFFERS] = { "differs", 8 },
	[PAXOS_A_MEMBER_OTHER_KEY] = { "other-key", 4 },
	[PAXOS_A_MEMBER_PATH] = { "path", 4 },
	[PAXOS_A_MEMBER_NARROW] = { "narrow", 1 },
	[PAXOS_A_MEMBER_LACKS] = { "lacks", 8 },
	[PAXOS_A_MEMBER_BUILD] = { "build", BYTES, .max = 15 },
	[PAXOS_A_MEMBER_LEVEL] = { "level", 1 },
	[PAXOS_A_MEMBER_INSTANCE] = { "instance", 8 },
	[PAXOS_A_MEMBER_INTERFACE] = { "interface", 4 },
	[PAXOS_A_MEMBER_SECOND_ADDRESS] = { "second-address", BYTES },
	[PAXOS_A_MEMBER_SECOND_PORT] = { "second-port", 2 },
	[PAXOS_A_MEMBER_SECOND_INTERFACE] = { "second-interface", 4 },
	[PAXOS_A_MEMBER_LINK] = { "link", 1 },
	[PAXOS_A_MEMBER_LINKS_UP] = { "links-up", 1 },
	[PAXOS_A_MEMBER_LINKS_BARRED] = { "links-barred", 1 },
	[PAXOS_A_MEMBER_GENERATION] = { "generation", 4 },
	[PAXOS_A_MEMBER_RENEW] = { "renew", 1, .max = 1 },
	[PAXOS_A_MEMBER_OTHER_MODE] = { "other-mode", 4 },
	[PAXOS_A_MEMBER_EXCLUSIVE] = { "exclusive", 1, .max = 1 },
};
static const struct attribute_set member_set = {
	0, PAXOS_A_MEMBER_MAX, member_attributes
};

static const struct attribute record_attributes[] = {
	[PAXOS_A_RECORD_PAD] = { "pad", PAD },
	[PAXOS_A_RECORD_LSN] = { "lsn", 8 },
	[PAXOS_A_RECORD_TYPE] = { "type", 1, .min = 1, .max = 5 },
	[PAXOS_A_RECORD_SLOT] = { "slot", 8 },
	[PAXOS_A_RECORD_BALLOT] = { "ballot", 8 },
	[PAXOS_A_RECORD_KIND] = { "kind", 1, .max = 2 },
	[PAXOS_A_RECORD_ORIGIN] = { "origin", 1, .max = 64 },
	[PAXOS_A_RECORD_INCARNATION] = { "incarnation", 8 },
	[PAXOS_A_RECORD_SEQ] = { "seq", 8 },
	[PAXOS_A_RECORD_VALUE] = { "value", BYTES, .max = 32768 },
};
static const struct attribute_set record_set = {
	1, PAXOS_A_RECORD_MAX, record_attributes
};

static const struct attribute counter_attributes[] = {
	[PAXOS_A_COUNTER_PAD] = { "pad", PAD },
	[PAXOS_A_COUNTER_NAME] = { "name", BYTES },
	[PAXOS_A_COUNTER_VALUE] = { "value", 8 },
};
static const struct attribute_set counter_set = {
	2, PAXOS_A_COUNTER_MAX, counter_attributes
};

static const struct attribute consumer_attributes[] = {
	[PAXOS_A_CONSUMER_PAD] = { "pad", PAD },
	[PAXOS_A_CONSUMER_NAME] = { "name", BYTES },
	[PAXOS_A_CONSUMER_APPLIED] = { "applied", 8 },
	[PAXOS_A_CONSUMER_STALLED] = { "stalled", 4 },
	[PAXOS_A_CONSUMER_STOPPED] = { "stopped", 4 },
	[PAXOS_A_CONSUMER_ID] = { "id", 4 },
	[PAXOS_A_CONSUMER_NEXT] = { "next", 8 },
	[PAXOS_A_CONSUMER_SAVES] = { "saves", 1 },
	[PAXOS_A_CONSUMER_LOADS] = { "loads", 1 },
	[PAXOS_A_CONSUMER_WANTS] = { "wants", 1 },
	[PAXOS_A_CONSUMER_AGREED] = { "agreed", 8 },
	[PAXOS_A_CONSUMER_DIFFERS] = { "differs", 1, .max = 2 },
	[PAXOS_A_CONSUMER_RELOADS] = { "reloads", 4 },
	[PAXOS_A_CONSUMER_DIGEST_VERSION] = { "digest-version", 4 },
	[PAXOS_A_CONSUMER_DIGESTS] = { "digests", BYTES },
};
static const struct attribute_set consumer_set = {
	3, PAXOS_A_CONSUMER_MAX, consumer_attributes
};

static const struct attribute paxos_attributes[] = {
	[PAXOS_A_PAD] = { "pad", PAD },
	[PAXOS_A_GROUP] = { "group", 4, .min = 1 },
	[PAXOS_A_CLUSTER] = { "cluster", BYTES, .min = 16, .max = 16 },
	[PAXOS_A_KEY] = { "key", BYTES, .min = 16, .max = 16 },
	[PAXOS_A_SELF] = { "self", 1, .min = 1, .max = 64 },
	[PAXOS_A_DURABILITY] = { "durability", 1, .max = 1 },
	[PAXOS_A_EPOCH] = { "epoch", 4 },
	[PAXOS_A_Q1] = { "q1", 1, .min = 1, .max = 64 },
	[PAXOS_A_Q2] = { "q2", 1, .min = 1, .max = 64 },
	[PAXOS_A_WINDOW] = { "window", 4, .min = 16, .max = 4096 },
	[PAXOS_A_LOG_SIZE] = { "log-size", 4, .min = 32, .max = 65536 },
	[PAXOS_A_BYTES] = { "bytes", 4, .min = 1048576, .max = 1073741824 },
	[PAXOS_A_MEMBER] = { "member", NEST, .nest = &member_set },
	[PAXOS_A_INSTANCE] = { "instance", 8 },
	[PAXOS_A_STATE] = { "state", 1, .max = 2 },
	[PAXOS_A_PHASE] = { "phase", 1, .max = 2 },
	[PAXOS_A_WAIT] = { "wait", 1, .max = 13 },
	[PAXOS_A_BALLOT] = { "ballot", 8 },
	[PAXOS_A_PROMISED] = { "promised", 8 },
	[PAXOS_A_LEADER] = { "leader", 1 },
	[PAXOS_A_SLOT] = { "slot", 8 },
	[PAXOS_A_FIRST] = { "first", 8 },
	[PAXOS_A_LAST] = { "last", 8 },
	[PAXOS_A_COMMIT] = { "commit", 8 },
	[PAXOS_A_LSN] = { "lsn", 8 },
	[PAXOS_A_DURABLE] = { "durable", 8 },
	[PAXOS_A_INCARNATION] = { "incarnation", 8 },
	[PAXOS_A_PENDING] = { "pending", 4 },
	[PAXOS_A_BYTES_USED] = { "bytes-used", 4 },
	[PAXOS_A_UP] = { "up", 1 },
	[PAXOS_A_NEEDED] = { "needed", 1 },
	[PAXOS_A_AGENT] = { "agent", 4 },
	[PAXOS_A_STALLED] = { "stalled", 4 },
	[PAXOS_A_VALUE] = { "value", BYTES },
	[PAXOS_A_TIMEOUT] = { "timeout", 4, .min = 1 },
	[PAXOS_A_OUTCOME] = { "outcome", 1, .max = 3 },
	[PAXOS_A_ELAPSED] = { "elapsed", 8 },
	[PAXOS_A_KIND] = { "kind", 1, .max = 2 },
	[PAXOS_A_ORIGIN] = { "origin", 1 },
	[PAXOS_A_SEQ] = { "seq", 8 },
	[PAXOS_A_COUNTER] = { "counter", NEST, .nest = &counter_set },
	[PAXOS_A_DROP] = { "drop", NEST, .nest = &counter_set },
	[PAXOS_A_RECORD] = { "record", NEST, .nest = &record_set },
	[PAXOS_A_EVENT] = { "event", 1, .max = 18 },
	[PAXOS_A_FROM] = { "from", 1, .min = 1, .max = 64 },
	[PAXOS_A_GOAL] = { "goal", 8 },
	[PAXOS_A_LATENCY] = { "latency", BYTES, .min = 192, .max = 192 },
	[PAXOS_A_SPACE_USED] = { "space-used", 8 },
	[PAXOS_A_SPACE] = { "space", 8 },
	[PAXOS_A_SPACE_FIRST] = { "space-first", 8 },
	[PAXOS_A_SPACE_GOES] = { "space-goes", 8 },
	[PAXOS_A_SPACE_HELD] = { "space-held", 1, .min = 1, .max = 64 },
	[PAXOS_A_TRIMMED] = { "trimmed", 8 },
	[PAXOS_A_ACCEPTED] = { "accepted", 8 },
	[PAXOS_A_PERSISTED] = { "persisted", 8 },
	[PAXOS_A_CHOSEN] = { "chosen", 8 },
	[PAXOS_A_DELIVERED] = { "delivered", 8 },
	[PAXOS_A_CHECKSUM] = { "checksum", 8 },
	[PAXOS_A_MARK] = { "mark", 8 },
	[PAXOS_A_DIVERGED] = { "diverged", 8 },
	[PAXOS_A_HALTED] = { "halted", 1 },
	[PAXOS_A_CONSUMER] = { "consumer", NEST, .nest = &consumer_set },
	[PAXOS_A_WHICH] = { "which", 4 },
	[PAXOS_A_FEED] = { "feed", 1, .min = 1, .max = 8 },
	[PAXOS_A_SNAPSHOT] = { "snapshot", 8 },
	[PAXOS_A_UNSAVED] = { "unsaved", 1, .max = 1 },
	[PAXOS_A_MISSING] = { "missing", BYTES, .max = 15 },
	[PAXOS_A_FORGOT] = { "forgot", 8 },
	[PAXOS_A_TWIN] = { "twin", 4 },
	[PAXOS_A_AWAY] = { "away", 4 },
	[PAXOS_A_LEVEL] = { "level", 1 },
	[PAXOS_A_OTHER_KEY] = { "other-key", BYTES, .min = 16, .max = 16 },
	[PAXOS_A_UNTOLD] = { "untold", 8 },
	[PAXOS_A_DISCREET] = { "discreet", 1, .max = 1 },
	[PAXOS_A_REMOVED] = { "removed", 1 },
	[PAXOS_A_ROAMING] = { "roaming", 1, .max = 2 },
	[PAXOS_A_DSCP] = { "dscp", 1, .max = 63 },
	[PAXOS_A_GENERATION] = { "generation", 4 },
	[PAXOS_A_ENCRYPTION] = { "encryption", 1, .max = 2 },
	[PAXOS_A_CIPHER_KEY] = { "cipher-key", BYTES, .min = 32, .max = 32 },
	[PAXOS_A_OTHER_CIPHER_KEY] = { "other-cipher-key", BYTES, .min = 32, .max = 32 },
	[PAXOS_A_BEHIND] = { "behind", 8 },
	[PAXOS_A_UNREADY] = { "unready", 8 },
	[PAXOS_A_EPOCH_HEARD] = { "epoch-heard", 4 },
	[PAXOS_A_PROBING] = { "probing", 8 },
	[PAXOS_A_DISK_ERROR] = { "disk-error", 4 },
	[PAXOS_A_BATCH] = { "batch", 4 },
};
static const struct attribute_set paxos_set = {
	4, PAXOS_A_MAX, paxos_attributes
};

static const struct command paxos_commands[] = {
	{ "group-add", PAXOS_CMD_GROUP_ADD, DO, {
		PAXOS_A_GROUP,
		PAXOS_A_CLUSTER,
		PAXOS_A_KEY,
		PAXOS_A_SELF,
		PAXOS_A_DURABILITY,
		PAXOS_A_EPOCH,
		PAXOS_A_Q1,
		PAXOS_A_Q2,
		PAXOS_A_WINDOW,
		PAXOS_A_LOG_SIZE,
		PAXOS_A_BYTES,
		PAXOS_A_ROAMING,
		PAXOS_A_DSCP,
		PAXOS_A_GENERATION,
		PAXOS_A_ENCRYPTION,
		PAXOS_A_CIPHER_KEY,
		PAXOS_A_MEMBER,
	} },
	{ "group-set", PAXOS_CMD_GROUP_SET, DO, {
		PAXOS_A_GROUP,
		PAXOS_A_KEY,
		PAXOS_A_OTHER_KEY,
		PAXOS_A_BYTES,
		PAXOS_A_ROAMING,
		PAXOS_A_DSCP,
		PAXOS_A_ENCRYPTION,
		PAXOS_A_CIPHER_KEY,
		PAXOS_A_OTHER_CIPHER_KEY,
		PAXOS_A_MEMBER,
	} },
	{ "group-del", PAXOS_CMD_GROUP_DEL, DO, {
		PAXOS_A_GROUP,
		PAXOS_A_CLUSTER,
	} },
	{ "group-get", PAXOS_CMD_GROUP_GET, DO | DUMP | ANSWERS, {
		PAXOS_A_GROUP,
	} },
	{ "propose", PAXOS_CMD_PROPOSE, DO | ANSWERS, {
		PAXOS_A_GROUP,
		PAXOS_A_VALUE,
		PAXOS_A_TIMEOUT,
		PAXOS_A_KIND,
	} },
	{ "read", PAXOS_CMD_READ, DO | ANSWERS, {
		PAXOS_A_GROUP,
		PAXOS_A_TIMEOUT,
	} },
	{ "log-get", PAXOS_CMD_LOG_GET, DUMP | ANSWERS, {
		PAXOS_A_GROUP,
		PAXOS_A_FIRST,
		PAXOS_A_LAST,
	} },
	{ "campaign", PAXOS_CMD_CAMPAIGN, DO, {
		PAXOS_A_GROUP,
	} },
	{ "stats-get", PAXOS_CMD_STATS_GET, DO | ANSWERS, {
		PAXOS_A_GROUP,
	} },
	{ "attach", PAXOS_CMD_ATTACH, DO | ANSWERS, {
		PAXOS_A_GROUP,
		PAXOS_A_DISCREET,
	} },
	{ "restore", PAXOS_CMD_RESTORE, DO, {
		PAXOS_A_GROUP,
		PAXOS_A_RECORD,
	} },
	{ "start", PAXOS_CMD_START, DO, {
		PAXOS_A_GROUP,
		PAXOS_A_INCARNATION,
		PAXOS_A_LSN,
		PAXOS_A_DURABLE,
	} },
	{ "pull", PAXOS_CMD_PULL, DO | ANSWERS, {
		PAXOS_A_GROUP,
		PAXOS_A_LSN,
		PAXOS_A_BATCH,
	} },
	{ "peer-set", PAXOS_CMD_PEER_SET, DO, {
		PAXOS_A_GROUP,
		PAXOS_A_MEMBER,
		PAXOS_A_EPOCH,
		PAXOS_A_UNREADY,
	} },
	{ "event", PAXOS_CMD_EVENT, 0, {
	} },
	{ "chosen", PAXOS_CMD_CHOSEN, 0, {
	} },
	{ "resign", PAXOS_CMD_RESIGN, DO, {
		PAXOS_A_GROUP,
	} },
	{ "transfer", PAXOS_CMD_TRANSFER, DO, {
		PAXOS_A_GROUP,
		PAXOS_A_LEADER,
		PAXOS_A_TIMEOUT,
	} },
	{ "learn", PAXOS_CMD_LEARN, DO, {
		PAXOS_A_GROUP,
		PAXOS_A_AGENT,
		PAXOS_A_FROM,
		PAXOS_A_GOAL,
		PAXOS_A_FEED,
		PAXOS_A_RECORD,
	} },
	{ "reconfigure", PAXOS_CMD_RECONFIGURE, DO | ANSWERS, {
		PAXOS_A_GROUP,
		PAXOS_A_TIMEOUT,
		PAXOS_A_MEMBER,
		PAXOS_A_Q1,
		PAXOS_A_Q2,
		PAXOS_A_LEVEL,
	} },
	{ "checkpoint-get", PAXOS_CMD_CHECKPOINT_GET, DO | ANSWERS, {
		PAXOS_A_GROUP,
	} },
	{ "space-set", PAXOS_CMD_SPACE_SET, DO, {
		PAXOS_A_GROUP,
		PAXOS_A_AGENT,
		PAXOS_A_SPACE_USED,
		PAXOS_A_SPACE,
		PAXOS_A_SPACE_FIRST,
		PAXOS_A_SPACE_GOES,
		PAXOS_A_SPACE_HELD,
		PAXOS_A_TRIMMED,
		PAXOS_A_SNAPSHOT,
		PAXOS_A_UNSAVED,
		PAXOS_A_MISSING,
		PAXOS_A_DISK_ERROR,
	} },
	{ "consumer-get", PAXOS_CMD_CONSUMER_GET, DO | ANSWERS, {
		PAXOS_A_GROUP,
	} },
	{ "consumer-feed", PAXOS_CMD_CONSUMER_FEED, DO, {
		PAXOS_A_GROUP,
		PAXOS_A_AGENT,
		PAXOS_A_WHICH,
		PAXOS_A_FEED,
		PAXOS_A_SLOT,
		PAXOS_A_VALUE,
		PAXOS_A_RECORD,
	} },
	{ "snapshot-begin", PAXOS_CMD_SNAPSHOT_BEGIN, DO | ANSWERS, {
		PAXOS_A_GROUP,
		PAXOS_A_AGENT,
	} },
	{ "snapshot-pull", PAXOS_CMD_SNAPSHOT_PULL, DO | ANSWERS, {
		PAXOS_A_GROUP,
		PAXOS_A_AGENT,
		PAXOS_A_WHICH,
	} },
	{ "snapshot-end", PAXOS_CMD_SNAPSHOT_END, DO, {
		PAXOS_A_GROUP,
		PAXOS_A_AGENT,
	} },
	{ "links-set", PAXOS_CMD_LINKS_SET, DO, {
		PAXOS_A_GROUP,
		PAXOS_A_MEMBER,
	} },
};

static const struct attribute item_attributes[] = {
	[PAXOS_KV_A_ITEM_PAD] = { "pad", PAD },
	[PAXOS_KV_A_ITEM_SECTION] = { "section", 1, .max = 2 },
	[PAXOS_KV_A_ITEM_TARGET] = { "target", 1, .max = 10 },
	[PAXOS_KV_A_ITEM_WHAT] = { "what", 1, .max = 22 },
	[PAXOS_KV_A_ITEM_KEY] = { "key", BYTES, .max = 4352 },
	[PAXOS_KV_A_ITEM_VALUE] = { "value", BYTES },
	[PAXOS_KV_A_ITEM_NUMBER] = { "number", 8 },
};
static const struct attribute_set item_set = {
	5, PAXOS_KV_A_ITEM_MAX, item_attributes
};

static const struct attribute_set pair_set;

static const struct attribute pair_attributes[] = {
	[PAXOS_KV_A_PAIR_PAD] = { "pad", PAD },
	[PAXOS_KV_A_PAIR_KEY] = { "key", BYTES },
	[PAXOS_KV_A_PAIR_VALUE] = { "value", BYTES },
	[PAXOS_KV_A_PAIR_CREATE] = { "create", 8 },
	[PAXOS_KV_A_PAIR_MOD] = { "mod", 8 },
	[PAXOS_KV_A_PAIR_VERSION] = { "version", 8 },
	[PAXOS_KV_A_PAIR_LEASE] = { "lease", 8 },
	[PAXOS_KV_A_PAIR_OPERATION] = { "operation", 4 },
	[PAXOS_KV_A_PAIR_BEFORE] = { "before", NEST, .nest = &pair_set },
	[PAXOS_KV_A_PAIR_SIZE] = { "size", 4 },
	[PAXOS_KV_A_PAIR_SUB] = { "sub", 4 },
};
static const struct attribute_set pair_set = {
	6, PAXOS_KV_A_PAIR_MAX, pair_attributes
};

static const struct attribute prefix_attributes[] = {
	[PAXOS_KV_A_PREFIX_PAD] = { "pad", PAD },
	[PAXOS_KV_A_PREFIX_KEY] = { "key", BYTES, .max = 1024 },
	[PAXOS_KV_A_PREFIX_WRITE] = { "write", 1, .max = 1 },
	[PAXOS_KV_A_PREFIX_EXACT] = { "exact", 1, .max = 1 },
	[PAXOS_KV_A_PREFIX_UID] = { "uid", 4 },
	[PAXOS_KV_A_PREFIX_GID] = { "gid", 4 },
	[PAXOS_KV_A_PREFIX_QUOTA] = { "quota", 8 },
};
static const struct attribute_set prefix_set = {
	7, PAXOS_KV_A_PREFIX_MAX, prefix_attributes
};

static const struct attribute usage_attributes[] = {
	[PAXOS_KV_A_USAGE_PAD] = { "pad", PAD },
	[PAXOS_KV_A_USAGE_KIND] = { "kind", 1, .max = 9 },
	[PAXOS_KV_A_USAGE_UID] = { "uid", 4 },
	[PAXOS_KV_A_USAGE_GID] = { "gid", 4 },
	[PAXOS_KV_A_USAGE_NAME] = { "name", BYTES },
	[PAXOS_KV_A_USAGE_KEY] = { "key", BYTES },
	[PAXOS_KV_A_USAGE_USED] = { "used", 8 },
	[PAXOS_KV_A_USAGE_LIMIT] = { "limit", 8 },
	[PAXOS_KV_A_USAGE_REFUSED] = { "refused", 1 },
};
static const struct attribute_set usage_set = {
	8, PAXOS_KV_A_USAGE_MAX, usage_attributes
};

static const struct attribute paxos_kv_attributes[] = {
	[PAXOS_KV_A_PAD] = { "pad", PAD },
	[PAXOS_KV_A_GROUP] = { "group", 4, .min = 1 },
	[PAXOS_KV_A_TIMEOUT] = { "timeout", 4, .min = 1 },
	[PAXOS_KV_A_OUTCOME] = { "outcome", 1 },
	[PAXOS_KV_A_STATUS] = { "status", 1, .max = 10 },
	[PAXOS_KV_A_REVISION] = { "revision", 8 },
	[PAXOS_KV_A_SUB] = { "sub", 4 },
	[PAXOS_KV_A_SUCCEEDED] = { "succeeded", 1 },
	[PAXOS_KV_A_DELETED] = { "deleted", 8 },
	[PAXOS_KV_A_LEASE] = { "lease", 8 },
	[PAXOS_KV_A_TTL] = { "ttl", 8 },
	[PAXOS_KV_A_RENEWED] = { "renewed", 8 },
	[PAXOS_KV_A_LIMIT] = { "limit", 8 },
	[PAXOS_KV_A_USED] = { "used", 8 },
	[PAXOS_KV_A_COMPACTED] = { "compacted", 8 },
	[PAXOS_KV_A_KEY] = { "key", BYTES, .max = 4352 },
	[PAXOS_KV_A_EXACT] = { "exact", 1, .max = 1 },
	[PAXOS_KV_A_COUNT] = { "count", 8 },
	[PAXOS_KV_A_ITEM] = { "item", NEST, .nest = &item_set },
	[PAXOS_KV_A_PAIR] = { "pair", NEST, .nest = &pair_set },
	[PAXOS_KV_A_MORE] = { "more", 1 },
	[PAXOS_KV_A_HISTORY] = { "history", 8 },
	[PAXOS_KV_A_PERIOD] = { "period", 8 },
	[PAXOS_KV_A_AFTER] = { "after", BYTES, .max = 4352 },
	[PAXOS_KV_A_ARMED] = { "armed", 1, .max = 1 },
	[PAXOS_KV_A_AGE] = { "age", 8 },
	[PAXOS_KV_A_REMAINING] = { "remaining", 8 },
	[PAXOS_KV_A_WATCHDOG] = { "watchdog", 4 },
	[PAXOS_KV_A_END] = { "end", BYTES, .max = 4353 },
	[PAXOS_KV_A_SHOW] = { "show", 1, .max = 2 },
	[PAXOS_KV_A_TOTAL] = { "total", 1, .max = 1 },
	[PAXOS_KV_A_BEFORE] = { "before", 1, .max = 1 },
	[PAXOS_KV_A_LIVE] = { "live", 8 },
	[PAXOS_KV_A_FULL] = { "full", 1 },
	[PAXOS_KV_A_RESERVE] = { "reserve", 1, .max = 3 },
	[PAXOS_KV_A_WAITS] = { "waits", 1, .max = 1 },
	[PAXOS_KV_A_TOOK] = { "took", 8 },
	[PAXOS_KV_A_DATA] = { "data", BYTES },
	[PAXOS_KV_A_LARGE] = { "large", 1, .max = 1 },
	[PAXOS_KV_A_OFFSET] = { "offset", 4 },
	[PAXOS_KV_A_OLDEST] = { "oldest", 1, .max = 1 },
	[PAXOS_KV_A_UNLESS] = { "unless", BYTES, .max = 4352 },
	[PAXOS_KV_A_HELD] = { "held", BYTES },
	[PAXOS_KV_A_FAILED] = { "failed", 4 },
	[PAXOS_KV_A_LONG] = { "long", 1, .max = 1 },
	[PAXOS_KV_A_BULK] = { "bulk", 1, .max = 1 },
	[PAXOS_KV_A_INITIAL] = { "initial", 1, .max = 1 },
	[PAXOS_KV_A_PREFIX] = { "prefix", NEST, .nest = &prefix_set },
	[PAXOS_KV_A_RIGHTS] = { "rights", 4, .max = 15 },
	[PAXOS_KV_A_USAGE] = { "usage", NEST, .nest = &usage_set },
	[PAXOS_KV_A_WORKER] = { "worker", 1, .max = 1 },
	[PAXOS_KV_A_UNFED] = { "unfed", 1 },
	[PAXOS_KV_A_NEWEST] = { "newest", 8 },
	[PAXOS_KV_A_QUEUE] = { "queue", 1, .max = 1 },
	[PAXOS_KV_A_CLAIMED] = { "claimed", 8 },
	[PAXOS_KV_A_DELAYED] = { "delayed", 8 },
	[PAXOS_KV_A_DEAD] = { "dead", 8 },
	[PAXOS_KV_A_NEXT] = { "next", 1, .max = 1 },
	[PAXOS_KV_A_LEAD] = { "lead", 8 },
};
static const struct attribute_set paxos_kv_set = {
	9, PAXOS_KV_A_MAX, paxos_kv_attributes
};

static const struct command paxos_kv_commands[] = {
	{ "txn", PAXOS_KV_CMD_TXN, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_TIMEOUT,
		PAXOS_KV_A_ITEM,
		PAXOS_KV_A_RESERVE,
		PAXOS_KV_A_DATA,
		PAXOS_KV_A_LARGE,
		PAXOS_KV_A_LONG,
		PAXOS_KV_A_BULK,
	} },
	{ "grant", PAXOS_KV_CMD_GRANT, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_TIMEOUT,
		PAXOS_KV_A_TTL,
		PAXOS_KV_A_LEASE,
		PAXOS_KV_A_RESERVE,
	} },
	{ "keep", PAXOS_KV_CMD_KEEP, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_TIMEOUT,
		PAXOS_KV_A_LEASE,
		PAXOS_KV_A_RESERVE,
	} },
	{ "revoke", PAXOS_KV_CMD_REVOKE, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_TIMEOUT,
		PAXOS_KV_A_LEASE,
		PAXOS_KV_A_RESERVE,
	} },
	{ "compact", PAXOS_KV_CMD_COMPACT, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_TIMEOUT,
		PAXOS_KV_A_REVISION,
	} },
	{ "limit", PAXOS_KV_CMD_LIMIT, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_TIMEOUT,
		PAXOS_KV_A_LIMIT,
		PAXOS_KV_A_INITIAL,
	} },
	{ "barrier", PAXOS_KV_CMD_BARRIER, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_TIMEOUT,
		PAXOS_KV_A_RESERVE,
	} },
	{ "get", PAXOS_KV_CMD_GET, DO | DUMP | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_TIMEOUT,
		PAXOS_KV_A_KEY,
		PAXOS_KV_A_EXACT,
		PAXOS_KV_A_REVISION,
		PAXOS_KV_A_COUNT,
		PAXOS_KV_A_AFTER,
		PAXOS_KV_A_END,
		PAXOS_KV_A_SHOW,
		PAXOS_KV_A_TOTAL,
		PAXOS_KV_A_LARGE,
		PAXOS_KV_A_LONG,
		PAXOS_KV_A_OLDEST,
		PAXOS_KV_A_UNLESS,
		PAXOS_KV_A_NEWEST,
		PAXOS_KV_A_QUEUE,
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_KEY,
		PAXOS_KV_A_EXACT,
		PAXOS_KV_A_REVISION,
		PAXOS_KV_A_COUNT,
		PAXOS_KV_A_AFTER,
		PAXOS_KV_A_LARGE,
		PAXOS_KV_A_LONG,
	} },
	{ "watch", PAXOS_KV_CMD_WATCH, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_TIMEOUT,
		PAXOS_KV_A_KEY,
		PAXOS_KV_A_EXACT,
		PAXOS_KV_A_REVISION,
		PAXOS_KV_A_SUB,
		PAXOS_KV_A_END,
		PAXOS_KV_A_BEFORE,
		PAXOS_KV_A_RESERVE,
		PAXOS_KV_A_LARGE,
		PAXOS_KV_A_LONG,
		PAXOS_KV_A_WORKER,
	} },
	{ "info", PAXOS_KV_CMD_INFO, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
	} },
	{ "leases", PAXOS_KV_CMD_LEASES, DO | DUMP | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_LEASE,
		PAXOS_KV_A_SHOW,
		PAXOS_KV_A_LONG,
		PAXOS_KV_A_GROUP,
	} },
	{ "history", PAXOS_KV_CMD_HISTORY, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_TIMEOUT,
		PAXOS_KV_A_HISTORY,
		PAXOS_KV_A_PERIOD,
	} },
	{ "fence-keep", PAXOS_KV_CMD_FENCE_KEEP, DO, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_LEASE,
		PAXOS_KV_A_TTL,
	} },
	{ "fence-arm", PAXOS_KV_CMD_FENCE_ARM, DO, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_ARMED,
		PAXOS_KV_A_WAITS,
	} },
	{ "fence-watchdog", PAXOS_KV_CMD_FENCE_WATCHDOG, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_TIMEOUT,
		PAXOS_KV_A_WATCHDOG,
	} },
	{ "fence-get", PAXOS_KV_CMD_FENCE_GET, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
	} },
	{ "value", PAXOS_KV_CMD_VALUE, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_REVISION,
		PAXOS_KV_A_SUB,
		PAXOS_KV_A_OFFSET,
	} },
	{ "narrow", PAXOS_KV_CMD_NARROW, DO, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_PREFIX,
		PAXOS_KV_A_RIGHTS,
	} },
	{ "access-set", PAXOS_KV_CMD_ACCESS_SET, DO, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_PREFIX,
	} },
	{ "access-get", PAXOS_KV_CMD_ACCESS_GET, DUMP | ANSWERS, {
		PAXOS_KV_A_GROUP,
	} },
	{ "usage", PAXOS_KV_CMD_USAGE, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
	} },
	{ "quota", PAXOS_KV_CMD_QUOTA, DO, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_KEY,
		PAXOS_KV_A_LIMIT,
		PAXOS_KV_A_USED,
	} },
	{ "lend", PAXOS_KV_CMD_LEND, DO, {
		PAXOS_KV_A_GROUP,
	} },
	{ "txns", PAXOS_KV_CMD_TXNS, DO | ANSWERS, {
		PAXOS_KV_A_GROUP,
		PAXOS_KV_A_TIMEOUT,
		PAXOS_KV_A_ITEM,
		PAXOS_KV_A_LARGE,
		PAXOS_KV_A_LONG,
		PAXOS_KV_A_NEXT,
	} },
};

static const struct family families[] = {
	{ 0, "paxos", &paxos_set, paxos_commands, 28, 0 },
	{ 1, "paxos_kv", &paxos_kv_set, paxos_kv_commands, 24, 28 },
};

#define FAMILIES 2
#define COMMANDS 52
#define ATTRIBUTE_SETS 10
