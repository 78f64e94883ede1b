// SPDX-License-Identifier: GPL-2.0
#include <linux/err.h>
#include <linux/module.h>
#include "kv/netlink/netlink.h"

/*
 * The family's table of commands. uapi/linux/paxos_kv.h says what each does.
 * They run in parallel; each locks what it touches.
 */
#define POLICY_GROUP	NLA_POLICY_MIN(NLA_U32, 1)
#define POLICY_TIMEOUT	NLA_POLICY_MIN(NLA_U32, 1)
#define POLICY_KEY	{ .type = NLA_BINARY, .len = PAXOS_KV_LONG_KEY_MAX }
/* may be what comes right after the longest key */
#define POLICY_END	{ .type = NLA_BINARY, .len = PAXOS_KV_LONG_KEY_MAX + 1 }
#define POLICY_RESERVE	NLA_POLICY_MAX(NLA_U8, PAXOS_KV_RESERVE_ALL)
#define POLICY_FLAG	NLA_POLICY_MAX(NLA_U8, 1)
#define POLICY_SHOW	NLA_POLICY_MAX(NLA_U8, PAXOS_KV_SHOW_NONE)

static const struct nla_policy item_policy[PAXOS_KV_A_ITEM_MAX + 1] = {
	[PAXOS_KV_A_ITEM_SECTION] = NLA_POLICY_MAX(NLA_U8,
						   PAXOS_KV_SECTION_ELSE),
	[PAXOS_KV_A_ITEM_TARGET] = NLA_POLICY_MAX(NLA_U8,
						  PAXOS_KV_TARGET_RANGE_VALUE),
	[PAXOS_KV_A_ITEM_WHAT] = NLA_POLICY_MAX(NLA_U8,
						PAXOS_KV_OPERATION_RELEASE),
	[PAXOS_KV_A_ITEM_KEY] = POLICY_KEY,
	[PAXOS_KV_A_ITEM_VALUE] = { .type = NLA_BINARY },
	[PAXOS_KV_A_ITEM_NUMBER] = { .type = NLA_U64 },
};

static const struct nla_policy txn_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_TIMEOUT] = POLICY_TIMEOUT,
	[PAXOS_KV_A_ITEM] = NLA_POLICY_NESTED(item_policy),
	[PAXOS_KV_A_RESERVE] = POLICY_RESERVE,
	[PAXOS_KV_A_DATA] = { .type = NLA_BINARY },
	[PAXOS_KV_A_LARGE] = POLICY_FLAG,
	[PAXOS_KV_A_LONG] = POLICY_FLAG,
	[PAXOS_KV_A_BULK] = POLICY_FLAG,
};

static const struct nla_policy txns_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_TIMEOUT] = POLICY_TIMEOUT,
	[PAXOS_KV_A_ITEM] = NLA_POLICY_NESTED(item_policy),
	[PAXOS_KV_A_LARGE] = POLICY_FLAG,
	[PAXOS_KV_A_LONG] = POLICY_FLAG,
	[PAXOS_KV_A_NEXT] = POLICY_FLAG,
};

static const struct nla_policy grant_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_TIMEOUT] = POLICY_TIMEOUT,
	[PAXOS_KV_A_TTL] = { .type = NLA_U64 },
	[PAXOS_KV_A_LEASE] = { .type = NLA_U64 },
	[PAXOS_KV_A_RESERVE] = POLICY_RESERVE,
};

static const struct nla_policy lease_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_TIMEOUT] = POLICY_TIMEOUT,
	[PAXOS_KV_A_LEASE] = { .type = NLA_U64 },
	[PAXOS_KV_A_RESERVE] = POLICY_RESERVE,
};

static const struct nla_policy compact_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_TIMEOUT] = POLICY_TIMEOUT,
	[PAXOS_KV_A_REVISION] = { .type = NLA_U64 },
};

static const struct nla_policy limit_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_TIMEOUT] = POLICY_TIMEOUT,
	[PAXOS_KV_A_LIMIT] = { .type = NLA_U64 },
	[PAXOS_KV_A_INITIAL] = POLICY_FLAG,
};

static const struct nla_policy history_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_TIMEOUT] = POLICY_TIMEOUT,
	[PAXOS_KV_A_HISTORY] = { .type = NLA_U64 },
	[PAXOS_KV_A_PERIOD] = { .type = NLA_U64 },
};

static const struct nla_policy barrier_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_TIMEOUT] = POLICY_TIMEOUT,
	[PAXOS_KV_A_RESERVE] = POLICY_RESERVE,
};

static const struct nla_policy get_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_TIMEOUT] = POLICY_TIMEOUT,
	[PAXOS_KV_A_KEY] = POLICY_KEY,
	[PAXOS_KV_A_EXACT] = NLA_POLICY_MAX(NLA_U8, 1),
	[PAXOS_KV_A_REVISION] = { .type = NLA_U64 },
	[PAXOS_KV_A_COUNT] = { .type = NLA_U64 },
	[PAXOS_KV_A_AFTER] = POLICY_KEY,
	[PAXOS_KV_A_END] = POLICY_END,
	[PAXOS_KV_A_SHOW] = POLICY_SHOW,
	[PAXOS_KV_A_TOTAL] = NLA_POLICY_MAX(NLA_U8, 1),
	[PAXOS_KV_A_LARGE] = POLICY_FLAG,
	[PAXOS_KV_A_LONG] = POLICY_FLAG,
	[PAXOS_KV_A_OLDEST] = POLICY_FLAG,
	[PAXOS_KV_A_UNLESS] = POLICY_KEY,
	[PAXOS_KV_A_NEWEST] = { .type = NLA_U64 },
	[PAXOS_KV_A_QUEUE] = POLICY_FLAG,
};

static const struct nla_policy value_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_REVISION] = { .type = NLA_U64 },
	[PAXOS_KV_A_SUB] = { .type = NLA_U32 },
	[PAXOS_KV_A_OFFSET] = { .type = NLA_U32 },
};

static const struct nla_policy watch_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_TIMEOUT] = POLICY_TIMEOUT,
	[PAXOS_KV_A_KEY] = POLICY_KEY,
	[PAXOS_KV_A_EXACT] = NLA_POLICY_MAX(NLA_U8, 1),
	[PAXOS_KV_A_REVISION] = { .type = NLA_U64 },
	[PAXOS_KV_A_SUB] = { .type = NLA_U32 },
	[PAXOS_KV_A_END] = POLICY_END,
	[PAXOS_KV_A_BEFORE] = NLA_POLICY_MAX(NLA_U8, 1),
	[PAXOS_KV_A_WORKER] = POLICY_FLAG,
	[PAXOS_KV_A_RESERVE] = POLICY_RESERVE,
	[PAXOS_KV_A_LARGE] = POLICY_FLAG,
	[PAXOS_KV_A_LONG] = POLICY_FLAG,
};

static const struct nla_policy leases_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_LEASE] = { .type = NLA_U64 },
	[PAXOS_KV_A_SHOW] = POLICY_SHOW,
	[PAXOS_KV_A_LONG] = POLICY_FLAG,
};

static const struct nla_policy fence_keep_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_LEASE] = { .type = NLA_U64 },
	[PAXOS_KV_A_TTL] = { .type = NLA_U64 },
};

static const struct nla_policy fence_arm_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_ARMED] = NLA_POLICY_MAX(NLA_U8, 1),
	[PAXOS_KV_A_WAITS] = NLA_POLICY_MAX(NLA_U8, 1),
};

static const struct nla_policy fence_watchdog_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_TIMEOUT] = POLICY_TIMEOUT,
	[PAXOS_KV_A_WATCHDOG] = { .type = NLA_U32 },
};

static const struct nla_policy group_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
};

static const struct nla_policy prefix_policy[PAXOS_KV_A_PREFIX_MAX + 1] = {
	[PAXOS_KV_A_PREFIX_KEY] = { .type = NLA_BINARY, .len = PAXOS_KV_KEY_MAX },
	[PAXOS_KV_A_PREFIX_WRITE] = POLICY_FLAG,
	[PAXOS_KV_A_PREFIX_EXACT] = POLICY_FLAG,
	[PAXOS_KV_A_PREFIX_UID] = { .type = NLA_U32 },
	[PAXOS_KV_A_PREFIX_GID] = { .type = NLA_U32 },
	[PAXOS_KV_A_PREFIX_QUOTA] = { .type = NLA_U64 },
};

static const struct nla_policy narrow_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_PREFIX] = NLA_POLICY_NESTED(prefix_policy),
	[PAXOS_KV_A_RIGHTS] = NLA_POLICY_MAX(NLA_U32, PAXOS_KV_RIGHTS_ALL),
};

static const struct nla_policy access_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_PREFIX] = NLA_POLICY_NESTED(prefix_policy),
};

static const struct nla_policy quota_policy[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = POLICY_GROUP,
	[PAXOS_KV_A_KEY] = POLICY_KEY,
	[PAXOS_KV_A_LIMIT] = { .type = NLA_U64 },
	[PAXOS_KV_A_USED] = { .type = NLA_U64 },
};

enum {
	SCOPED = BIT(0),	/* it holds itself to a scope; any other is refused to one */
	NO_STORE = BIT(1),	/* it does not open the store */
};

/* The store that @info names, with a reference; or ERR_PTR() with a message. */
struct kv_replica *kv_nl_replica(struct genl_info *info)
{
	struct nlattr *attr = info->attrs[PAXOS_KV_A_GROUP];
	struct kv_replica *replica = kv_replica_get(genl_info_net(info), nla_get_u32(attr));

	if (replica == ERR_PTR(-ENOENT)) {
		NL_SET_BAD_ATTR(info->extack, attr);
		PAXOS_KV_REFUSE_GROUP(info->extack, attr);
	} else if (IS_ERR(replica)) {
		kv_refuse(info->extack, PTR_ERR(replica));
	}
	return replica;
}

int kv_nl_find_replica(struct genl_info *info)
{
	struct kv_replica *replica = kv_nl_replica(info);
	int err;

	if (IS_ERR(replica))
		return PTR_ERR(replica);
	err = kv_replica_able(replica);
	if (err) {
		kv_replica_put(replica);
		return kv_refuse(info->extack, err);
	}
	info->user_ptr[0] = replica;
	return 0;
}

static int command_check(paxos_genl_ops *ops, struct genl_info *info, struct kv_pass *pass)
{
	if (GENL_REQ_ATTR_CHECK(info, PAXOS_KV_A_GROUP))
		return PAXOS_REFUSE(info->extack, -EINVAL, "a group must be named");
	if (likely(!pass->rules))
		return 0;
	if (ops->internal_flags & SCOPED)
		return kv_pass_reserve(pass, info);
	return PAXOS_REFUSE(info->extack, -EPERM, "this socket is narrowed, and may not do that");
}

/* info->user_ptr[0] becomes the store, and [1] the pass, each with a reference. */
static int command_begin(paxos_genl_ops *ops, struct sk_buff *skb,
			 struct genl_info *info)
{
	const enum kv_use use = ops->cmd == PAXOS_KV_CMD_WATCH ? KV_USE_WATCHES :
				ops->cmd == PAXOS_KV_CMD_KEEP ? KV_USE_KEEPS :
				info->attrs[PAXOS_KV_A_TIMEOUT] ? KV_USE_TURNS : KV_USE_REQUESTS;
	struct kv_pass *pass;
	int err;

	pass = kv_pass_new(skb, info->attrs[PAXOS_KV_A_GROUP], use, info->extack);
	if (IS_ERR(pass))
		return PTR_ERR(pass);
	info->user_ptr[0] = NULL;
	info->user_ptr[1] = pass;
	err = command_check(ops, info, pass);
	if (!err && !(ops->internal_flags & NO_STORE))
		err = kv_nl_find_replica(info);
	if (err)
		kv_pass_put(pass);
	return err;
}

static void command_end(paxos_genl_ops *ops, struct sk_buff *skb,
			struct genl_info *info)
{
	kv_pass_put(info->user_ptr[1]);
	if (info->user_ptr[0])
		kv_replica_put(info->user_ptr[0]);
}

static int (* const scoped_commands[])(struct sk_buff *skb, struct genl_info *info) = {
	[PAXOS_KV_CMD_TXN] = kv_nl_txn,
	[PAXOS_KV_CMD_GRANT] = kv_nl_numbers,
	[PAXOS_KV_CMD_KEEP] = kv_nl_numbers,
	[PAXOS_KV_CMD_REVOKE] = kv_nl_numbers,
	[PAXOS_KV_CMD_COMPACT] = kv_nl_numbers,
	[PAXOS_KV_CMD_BARRIER] = kv_nl_barrier,
	[PAXOS_KV_CMD_GET] = kv_nl_get,
	[PAXOS_KV_CMD_WATCH] = kv_nl_watch,
	[PAXOS_KV_CMD_INFO] = kv_nl_info,
	[PAXOS_KV_CMD_LEASES] = kv_nl_lease,
	[PAXOS_KV_CMD_VALUE] = kv_nl_value,
	[PAXOS_KV_CMD_TXNS] = kv_nl_txns,
};

int kv_nl_run(struct sk_buff *skb, struct genl_info *info)
{
	return scoped_commands[info->genlhdr->cmd](skb, info);
}

struct command {
	struct sk_buff *skb;
	struct genl_info *info;
};

static int command_run(void *context)
{
	const struct command *command = context;
	const struct kv_pass *pass = command->info->user_ptr[1];

	if (pass->use == KV_USES)
		return kv_turn(command->info->user_ptr[0], command->skb, command->info);
	return kv_nl_run(command->skb, command->info);
}

static int scoped_doit(struct sk_buff *skb, struct genl_info *info)
{
	const struct kv_pass *pass = info->user_ptr[1];
	struct command command = { skb, info };

	if (likely(!pass->account))
		return kv_nl_run(skb, info);
	return kv_pass_run(pass, info->user_ptr[0], command_run, &command, info->extack);
}

/* A command about one store, for its administrator. */
#define ADMIN_OP(command, attrs, handler) {	\
	.cmd = command,				\
	.flags = GENL_UNS_ADMIN_PERM,		\
	.policy = attrs,			\
	.maxattr = PAXOS_KV_A_MAX,		\
	.doit = handler,			\
}

/* A command about one store, for anybody who gets a pass. */
#define SCOPED_OP(command, attrs, handler) {	\
	.cmd = command,				\
	.internal_flags = SCOPED,		\
	.policy = attrs,			\
	.maxattr = PAXOS_KV_A_MAX,		\
	.doit = handler,			\
}

static const struct genl_ops family_ops[] = {
	SCOPED_OP(PAXOS_KV_CMD_TXN, txn_policy, scoped_doit),
	SCOPED_OP(PAXOS_KV_CMD_GRANT, grant_policy, scoped_doit),
	SCOPED_OP(PAXOS_KV_CMD_KEEP, lease_policy, scoped_doit),
	SCOPED_OP(PAXOS_KV_CMD_REVOKE, lease_policy, scoped_doit),
	SCOPED_OP(PAXOS_KV_CMD_COMPACT, compact_policy, scoped_doit),
	ADMIN_OP(PAXOS_KV_CMD_LIMIT, limit_policy, kv_nl_numbers),
	SCOPED_OP(PAXOS_KV_CMD_BARRIER, barrier_policy, scoped_doit),
	{
		.cmd = PAXOS_KV_CMD_GET,
		.internal_flags = SCOPED,
		.policy = get_policy,
		.maxattr = PAXOS_KV_A_MAX,
		.doit = scoped_doit,
		.start = kv_nl_gets_start,
		.dumpit = kv_nl_gets,
		.done = kv_nl_gets_done,
	},
	SCOPED_OP(PAXOS_KV_CMD_WATCH, watch_policy, scoped_doit),
	SCOPED_OP(PAXOS_KV_CMD_INFO, group_policy, scoped_doit),
	{
		.cmd = PAXOS_KV_CMD_LEASES,
		.internal_flags = SCOPED,
		.policy = leases_policy,
		.maxattr = PAXOS_KV_A_MAX,
		.doit = scoped_doit,
		.start = kv_nl_leases_start,
		.dumpit = kv_nl_leases,
		.done = kv_nl_leases_done,
	},
	ADMIN_OP(PAXOS_KV_CMD_HISTORY, history_policy, kv_nl_history),
	ADMIN_OP(PAXOS_KV_CMD_FENCE_KEEP, fence_keep_policy, kv_nl_fence_keep),
	ADMIN_OP(PAXOS_KV_CMD_FENCE_ARM, fence_arm_policy, kv_nl_fence_arm),
	{
		.cmd = PAXOS_KV_CMD_FENCE_WATCHDOG,
		.internal_flags = NO_STORE,
		.flags = GENL_UNS_ADMIN_PERM,
		.policy = fence_watchdog_policy,
		.maxattr = PAXOS_KV_A_MAX,
		.doit = kv_nl_fence_watchdog,
	},
	ADMIN_OP(PAXOS_KV_CMD_FENCE_GET, group_policy, kv_nl_fence_get),
	SCOPED_OP(PAXOS_KV_CMD_VALUE, value_policy, scoped_doit),
	{
		.cmd = PAXOS_KV_CMD_NARROW,
		.internal_flags = SCOPED | NO_STORE,
		.policy = narrow_policy,
		.maxattr = PAXOS_KV_A_MAX,
		.doit = kv_nl_narrow,
	}, {
		.cmd = PAXOS_KV_CMD_ACCESS_SET,
		.flags = GENL_UNS_ADMIN_PERM,
		.internal_flags = NO_STORE,
		.policy = access_policy,
		.maxattr = PAXOS_KV_A_MAX,
		.doit = kv_nl_access_set,
	}, {
		.cmd = PAXOS_KV_CMD_ACCESS_GET,
		.flags = GENL_UNS_ADMIN_PERM,
		.policy = group_policy,
		.maxattr = PAXOS_KV_A_MAX,
		.dumpit = kv_nl_access_get,
	},
	ADMIN_OP(PAXOS_KV_CMD_USAGE, group_policy, kv_nl_usage),
	SCOPED_OP(PAXOS_KV_CMD_QUOTA, quota_policy, kv_nl_quota),
	{
		.cmd = PAXOS_KV_CMD_LEND,
		.internal_flags = SCOPED | NO_STORE,
		.policy = group_policy,
		.maxattr = PAXOS_KV_A_MAX,
		.doit = kv_nl_lend,
	},
	SCOPED_OP(PAXOS_KV_CMD_TXNS, txns_policy, scoped_doit),
};

struct genl_family paxos_kv_family __ro_after_init = {
	.name = PAXOS_KV_GENL_NAME,
	.version = PAXOS_KV_GENL_VERSION,
	.maxattr = PAXOS_KV_A_MAX,
	.netnsok = true,
	.parallel_ops = true,
	.module = THIS_MODULE,
	.pre_doit = command_begin,
	.post_doit = command_end,
	.ops = family_ops,
	.n_ops = ARRAY_SIZE(family_ops),
};
