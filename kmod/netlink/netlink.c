// SPDX-License-Identifier: GPL-2.0
#include <linux/moduleparam.h>
#include <linux/slab.h>
#include <linux/user_namespace.h>
#include <net/genetlink.h>
#include "base/draft.h"
#include "base/narrowed.h"
#include "base/refuse.h"
#include "group/group.h"

/*
 * The commands of the family; uapi/linux/paxos.h says what each one does. They
 * run in parallel, so paxos_net.mutex or the group's lock protects what a
 * command touches.
 */

enum {
	NEEDS_GROUP = BIT(0),	/* the one that PAXOS_A_GROUP names */
	TAKES_GROUP = BIT(1),	/* if PAXOS_A_GROUP is given */
};

/* info->user_ptr[0] becomes the group, with a reference. */
static int find_group(paxos_genl_ops *ops, struct sk_buff *skb,
		      struct genl_info *info)
{
	struct nlattr *attr = info->attrs[PAXOS_A_GROUP];
	int err;

	info->user_ptr[0] = NULL;
	if (ops->flags & GENL_UNS_ADMIN_PERM && paxos_refuse_narrowed(skb, info->extack))
		return -EPERM;
	err = paxos_attr_once(info);
	if (err)
		return err;
	if (!(ops->internal_flags & (NEEDS_GROUP | TAKES_GROUP)))
		return 0;
	if (!attr && ops->internal_flags & TAKES_GROUP)
		return 0;
	if (GENL_REQ_ATTR_CHECK(info, PAXOS_A_GROUP))
		return PAXOS_REFUSE(info->extack, -EINVAL, "a group must be named");
	info->user_ptr[0] = paxos_group_get(genl_info_net(info),
					    nla_get_u32(attr));
	if (!info->user_ptr[0])
		return PAXOS_REFUSE_ATTR_FMT(info->extack, attr, -ENOENT,
					     "no group %u in this network namespace",
					     nla_get_u32(attr));
	return 0;
}

static void release_group(paxos_genl_ops *ops, struct sk_buff *skb,
			  struct genl_info *info)
{
	if (info->user_ptr[0])
		paxos_group_put(info->user_ptr[0]);
}

/* The answer to the command @info, with room for @size bytes of attributes; or NULL. */
struct sk_buff *paxos_reply_new(struct genl_info *info, size_t size, gfp_t gfp)
{
	struct sk_buff *answer = paxos_msg_new(size, gfp);

	if (answer)
		genlmsg_put_reply(answer, info, &paxos_family, 0, info->genlhdr->cmd);
	return answer;
}

/* Send @answer. If there is an @err, free it instead; it may then be NULL. */
int paxos_reply(struct sk_buff *answer, struct genl_info *info, int err)
{
	if (err) {
		paxos_msg_free(answer);
		return err;
	}
	nlmsg_end(answer, nlmsg_hdr(answer));
	return genlmsg_reply(paxos_msg_finish(answer), info);
}

static bool userns_groups;
module_param(userns_groups, bool, 0644);
MODULE_PARM_DESC(userns_groups,
		 "allow root of a user namespace to have groups in its own network namespaces (default: N)");

static int group_add(struct sk_buff *skb, struct genl_info *info)
{
	struct net *net = genl_info_net(info);
	struct paxos_group_config *config;
	int err;

	if (!READ_ONCE(userns_groups) && net->user_ns != &init_user_ns)
		return PAXOS_REFUSE(info->extack, -EPERM,
				    "groups in user namespaces are disabled. To allow them, the host's root runs: echo Y >/sys/module/paxos/parameters/userns_groups");
	config = kzalloc(sizeof(*config), GFP_KERNEL);
	if (!config)
		return paxos_no_memory(info);
	err = paxos_attr_config(info, config);
	if (!err)
		err = paxos_group_add(net, config, info->extack);
	if (err == -EEXIST)
		NL_SET_BAD_ATTR(info->extack, info->attrs[PAXOS_A_GROUP]);
	else if (err == -EADDRINUSE || err == -EADDRNOTAVAIL)
		NL_SET_BAD_ATTR(info->extack, info->attrs[PAXOS_A_SELF]);
	paxos_attr_config_free(config);
	return err;
}

static int group_del(struct sk_buff *skb, struct genl_info *info)
{
	const struct nlattr *cluster = info->attrs[PAXOS_A_CLUSTER];
	struct paxos_group *group = info->user_ptr[0];
	int err;

	err = paxos_group_del(group, cluster && !memcmp(nla_data(cluster), group->cluster,
							sizeof(group->cluster)));
	if (err == -EBUSY)
		GENL_SET_ERR_MSG(info,
				 "this host is armed: first close its volumes and unmount its shared filesystems");
	else if (err)
		GENL_SET_ERR_MSG(info, "the group is being deleted");
	return err;
}

static int netlink_campaign(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];
	int err;

	paxos_group_lock(group);
	err = paxos_group_able(group);
	if (!err)
		err = paxos_core_campaign(&group->core, paxos_now());
	paxos_group_unlock(group);

	switch (err) {
	case -ESHUTDOWN:
		GENL_SET_ERR_MSG(info, "the group is being deleted");
		break;
	case -EUNATCH:
		paxos_refuse_unstarted(group, info);
		break;
	case -EPERM:
		GENL_SET_ERR_MSG(info, "a learner cannot lead");
		break;
	case -EALREADY:
		GENL_SET_ERR_MSG(info, "this member leads already");
		break;
	case -EOVERFLOW:
		GENL_SET_ERR_MSG(info, "no higher ballot is left");
		break;
	}
	return err;
}

/* Returns 0, -ESHUTDOWN, or what @end returns, and sets a message. */
static int end_lead(struct genl_info *info,
		    int (*end)(struct paxos_core *core, struct genl_info *info))
{
	struct paxos_group *group = info->user_ptr[0];
	int err = -ESHUTDOWN;

	paxos_group_lock(group);
	if (!group->dead)
		err = end(&group->core, info);
	paxos_group_unlock(group);
	if (err == -ESHUTDOWN)
		GENL_SET_ERR_MSG(info, "the group is being deleted");
	else if (err == -EUNATCH)
		paxos_refuse_unstarted(group, info);
	return err;
}

static int core_resign(struct paxos_core *core, struct genl_info *info)
{
	return paxos_core_resign(core, paxos_now());
}

static int netlink_resign(struct sk_buff *skb, struct genl_info *info)
{
	int err = end_lead(info, core_resign);

	if (err == -EALREADY)
		GENL_SET_ERR_MSG(info,
				 "this member neither leads nor campaigns");
	return err;
}

static int core_transfer(struct paxos_core *core, struct genl_info *info)
{
	u64 timeout = nla_get_u32(info->attrs[PAXOS_A_TIMEOUT]);
	u64 oldest = paxos_persist_oldest(paxos_core_group(core));
	u64 now = paxos_now();

	/* Phase 1 needs disks. If the others stall, too, no leader would follow. */
	if (oldest && now >= oldest + PAXOS_STALL_US)
		paxos_core_fill(core, now);
	return paxos_core_transfer(core,
				   nla_get_u8(info->attrs[PAXOS_A_LEADER]),
				   now + timeout * USEC_PER_MSEC, now);
}

static int netlink_transfer(struct sk_buff *skb, struct genl_info *info)
{
	int err;

	if (PAXOS_LACKS(info, PAXOS_A_LEADER, "a leader") ||
	    PAXOS_LACKS(info, PAXOS_A_TIMEOUT, "a timeout"))
		return -EINVAL;
	err = end_lead(info, core_transfer);
	switch (err) {
	case -ENOLINK:
		GENL_SET_ERR_MSG(info, "this member does not lead");
		break;
	case -EALREADY:
		GENL_SET_ERR_MSG(info, "this member leads already");
		break;
	case -EINVAL:
		NL_SET_BAD_ATTR(info->extack, info->attrs[PAXOS_A_LEADER]);
		PAXOS_REFUSE_FMT(info->extack, "member %u is not a voter",
				 nla_get_u8(info->attrs[PAXOS_A_LEADER]));
		break;
	}
	return err;
}

static int stats_get(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];
	struct sk_buff *answer;
	int err;

	/* Each has a nest, a name of up to 20 bytes and a number. */
	answer = paxos_reply_new(info, PAXOS_COUNTS * 64, GFP_KERNEL);
	if (!answer)
		return paxos_no_memory(info);
	if (group)
		err = nla_put_u32(answer, PAXOS_A_GROUP, group->id) ?:
		      paxos_stats_put(answer, group->stats);
	else
		err = paxos_stats_put_net(answer,
					  paxos_net(genl_info_net(info))->stats);
	if (!err && !group && PAXOS_CAN_ENCRYPT)
		err = nla_put_u8(answer, PAXOS_A_ENCRYPTION, PAXOS_NL_ENCRYPTION_YES);
	WARN_ON_ONCE(err);
	return paxos_reply(answer, info, err);
}

/* A command about one group, for its administrator. */
#define ADMIN_OP(command, attrs, handler) {	\
	.cmd = command,				\
	.flags = GENL_UNS_ADMIN_PERM,		\
	.internal_flags = NEEDS_GROUP,		\
	.policy = attrs,			\
	.maxattr = ARRAY_SIZE(attrs) - 1,	\
	.doit = handler,			\
}

static const struct genl_ops family_ops[] = {
	{
		.cmd = PAXOS_CMD_GROUP_ADD,
		.flags = GENL_UNS_ADMIN_PERM,
		.policy = paxos_group_add_policy,
		.maxattr = PAXOS_A_MAX,
		.doit = group_add,
	},
	ADMIN_OP(PAXOS_CMD_GROUP_SET, paxos_group_set_policy, paxos_nl_group_set),
	ADMIN_OP(PAXOS_CMD_GROUP_DEL, paxos_group_del_policy, group_del),
	{
		.cmd = PAXOS_CMD_GROUP_GET,
		.internal_flags = NEEDS_GROUP,
		.policy = paxos_group_policy,
		.maxattr = PAXOS_A_GROUP,
		.doit = paxos_nl_group_get,
		.start = paxos_nl_group_start,
		.dumpit = paxos_nl_group_dump,
	},
	ADMIN_OP(PAXOS_CMD_PROPOSE, paxos_propose_policy, paxos_nl_propose),
	ADMIN_OP(PAXOS_CMD_READ, paxos_read_policy, paxos_nl_read),
	{
		.cmd = PAXOS_CMD_LOG_GET,
		.flags = GENL_UNS_ADMIN_PERM,
		.policy = paxos_log_policy,
		.maxattr = PAXOS_A_MAX,
		.start = paxos_nl_log_start,
		.dumpit = paxos_nl_log_dump,
	},
	ADMIN_OP(PAXOS_CMD_CAMPAIGN, paxos_group_policy, netlink_campaign),
	{
		.cmd = PAXOS_CMD_STATS_GET,
		.internal_flags = TAKES_GROUP,
		.policy = paxos_group_policy,
		.maxattr = PAXOS_A_GROUP,
		.doit = stats_get,
	},
	ADMIN_OP(PAXOS_CMD_ATTACH, paxos_attach_policy, paxos_nl_attach),
	ADMIN_OP(PAXOS_CMD_RESTORE, paxos_restore_policy, paxos_nl_restore),
	ADMIN_OP(PAXOS_CMD_START, paxos_start_policy, paxos_nl_start),
	ADMIN_OP(PAXOS_CMD_PULL, paxos_pull_policy, paxos_nl_pull),
	ADMIN_OP(PAXOS_CMD_PEER_SET, paxos_peer_set_policy, paxos_nl_peer_set),
	ADMIN_OP(PAXOS_CMD_RESIGN, paxos_group_policy, netlink_resign),
	ADMIN_OP(PAXOS_CMD_TRANSFER, paxos_transfer_policy, netlink_transfer),
	ADMIN_OP(PAXOS_CMD_LEARN, paxos_learn_policy, paxos_nl_learn),
	ADMIN_OP(PAXOS_CMD_RECONFIGURE, paxos_reconfigure_policy, paxos_nl_reconfigure),
	ADMIN_OP(PAXOS_CMD_CHECKPOINT_GET, paxos_group_policy, paxos_nl_checkpoint_get),
	ADMIN_OP(PAXOS_CMD_SPACE_SET, paxos_space_set_policy, paxos_nl_space_set),
	ADMIN_OP(PAXOS_CMD_CONSUMER_GET, paxos_group_policy, paxos_nl_consumer_get),
	ADMIN_OP(PAXOS_CMD_CONSUMER_FEED, paxos_feed_policy, paxos_nl_consumer_feed),
	ADMIN_OP(PAXOS_CMD_SNAPSHOT_BEGIN, paxos_snapshot_policy, paxos_nl_snapshot_begin),
	ADMIN_OP(PAXOS_CMD_SNAPSHOT_PULL, paxos_snapshot_pull_policy, paxos_nl_snapshot_pull),
	ADMIN_OP(PAXOS_CMD_SNAPSHOT_END, paxos_snapshot_policy, paxos_nl_snapshot_end),
	ADMIN_OP(PAXOS_CMD_LINKS_SET, paxos_links_set_policy, paxos_nl_links_set),
};

/* In the same order as in notify.c. */
static const struct genl_multicast_group family_groups[] = {
	{ .name = PAXOS_MCGRP_EVENTS },
	{ .name = PAXOS_MCGRP_LOG, .flags = GENL_MCAST_CAP_NET_ADMIN },
};

struct genl_family paxos_family __ro_after_init = {
	.name = PAXOS_GENL_NAME,
	.version = PAXOS_GENL_VERSION,
	.netnsok = true,
	.parallel_ops = true,
	.module = THIS_MODULE,
	.pre_doit = find_group,
	.post_doit = release_group,
	.ops = family_ops,
	.n_ops = ARRAY_SIZE(family_ops),
	.mcgrps = family_groups,
	.n_mcgrps = ARRAY_SIZE(family_groups),
};

int __init paxos_netlink_init(void)
{
	return genl_register_family(&paxos_family);
}

void paxos_netlink_exit(void)
{
	genl_unregister_family(&paxos_family);
}
