// SPDX-License-Identifier: GPL-2.0
#include <linux/slab.h>
#include <net/genetlink.h>
#include "base/ack.h"
#include "base/refuse.h"
#include "base/repeats.h"
#include "core/quorum.h"
#include "group/group.h"

/* PROPOSE, READ and RECONFIGURE: commands that are answered when the group has decided. */

/**
 * struct netlink_request - a PROPOSE or READ that waits for its answer
 * @request: the core's cookie
 * @answer: allocated with the request, so that no answer is lost for lack of
 *          memory
 * @ack: what follows @answer, or NULL
 * @net: of the socket; the group, and therefore the request, ends before it
 * @portid: of the socket; if that is closed meanwhile, the answer is dropped
 * @started: in ns
 * @stages: of a no-op, or NULL
 */
struct netlink_request {
	struct paxos_request request;
	struct sk_buff *answer;
	struct sk_buff *ack;
	struct net *net;
	u32 portid;
	u64 started;
	struct paxos_stages *stages;
};

static void netlink_done(struct paxos_request *request)
{
	struct netlink_request *waiting =
		container_of(request, struct netlink_request, request);
	bool chosen = request->result == PAXOS_OUTCOME_CHOSEN;
	struct sk_buff *skb = waiting->answer;
	int err;

	err = nla_put_u8(skb, PAXOS_A_OUTCOME, request->result);
	if (!err && chosen)
		err = paxos_put_u64(skb, PAXOS_A_SLOT, request->slot);
	if (!err)
		err = paxos_put_u64(skb, PAXOS_A_ELAPSED, ktime_get_ns() - waiting->started);
	if (!err && waiting->stages)
		err = paxos_stages_put(skb, waiting->stages, waiting->started);
	if (!err && request->epoch)
		err = nla_put_u32(skb, PAXOS_A_EPOCH, request->epoch);
	if (!err && !chosen)
		err = nla_put_u8(skb, PAXOS_A_UP, request->up) ?:
		      nla_put_u8(skb, PAXOS_A_NEEDED, request->needed);
	if (WARN_ON_ONCE(err)) {
		nlmsg_free(skb);
	} else {
		nlmsg_end(skb, nlmsg_hdr(skb));
		err = genlmsg_unicast(waiting->net, skb, waiting->portid);
	}
	paxos_ack_send(waiting->net, waiting->ack, !err);
	paxos_stages_free(waiting->stages);
	kfree(waiting);
}

static struct netlink_request *netlink_request(struct genl_info *info, u8 cmd)
{
	const struct paxos_group *group = info->user_ptr[0];
	gfp_t gfp = group->payer ? GFP_KERNEL_ACCOUNT : GFP_KERNEL;
	struct netlink_request *waiting = kzalloc(sizeof(*waiting), gfp);

	if (!waiting)
		goto error;
	waiting->answer = genlmsg_new(NLMSG_ALIGN(256), gfp);
	if (!waiting->answer || paxos_ack_reserve(info, gfp, &waiting->ack))
		goto error;
	genlmsg_put_reply(waiting->answer, info, &paxos_family, 0, cmd);
	waiting->request.done = netlink_done;
	waiting->net = genl_info_net(info);
	waiting->portid = info->snd_portid;
	waiting->started = ktime_get_ns();
	return waiting;

error:
	if (waiting)
		nlmsg_free(waiting->answer);
	kfree(waiting);
	GENL_SET_ERR_MSG(info, "no memory for the request");
	return NULL;
}

/* Set the message for -EUNATCH. */
void paxos_refuse_unstarted(const struct paxos_group *group,
			    struct genl_info *info)
{
	if (READ_ONCE(group->core.state) == PAXOS_STOPPED)
		GENL_SET_ERR_MSG(info,
				 "this member has lost its votes, and can never take part again");
	else
		GENL_SET_ERR_MSG(info,
				 "the group has no agent, or is not started");
}

/* There is no leader or no quorum, or this host is not a member. */
static void refuse_unlinked(struct genl_info *info, struct paxos_group *group)
{
	const struct paxos_config *config = &group->core.config;
	u8 up, leader, voters, needed;
	bool member;

	paxos_group_lock(group);
	member = paxos_config_has(config, group->core.settings.self);
	leader = group->core.leader;
	up = paxos_quorum_weight(config, paxos_members_up(group, paxos_now()));
	voters = hweight64(config->voters);
	needed = config->q2;
	paxos_group_unlock(group);
	if (!member)
		GENL_SET_ERR_MSG(info, "this host is not a member of the group");
	else if (leader)
		PAXOS_REFUSE_FMT(info->extack, "no quorum: %u of %u, %u needed",
				 up, voters, needed);
	else
		PAXOS_REFUSE_FMT(info->extack,
				 "no leader is known; up: %u of %u, %u needed",
				 up, voters, needed);
}

/* There was no memory, or the group has reached its limit. */
static void refuse_value(struct genl_info *info, struct paxos_group *group)
{
	struct nlattr *value = info->attrs[PAXOS_A_VALUE];
	const struct paxos_core *core = &group->core;
	u32 len = value ? nla_len(value) : 0;
	u32 used, bound;

	paxos_group_lock(group);
	used = core->value_bytes;
	/* The last quarter is for what other members propose. */
	bound = core->settings.bytes - core->settings.bytes / 4;
	paxos_group_unlock(group);
	len += sizeof(struct paxos_value);
	if (used + len > bound)
		PAXOS_REFUSE_FMT(info->extack,
				 "the group holds %u bytes of values; the limit is %u",
				 used, bound);
	else
		GENL_SET_ERR_MSG(info, "no memory for the value");
}

/* Set a message that says why the request was refused. */
static int request_refuse(struct genl_info *info, struct paxos_group *group,
			  int err)
{
	switch (err) {
	case -EUNATCH:
		paxos_refuse_unstarted(group, info);
		break;
	case -EAGAIN:
		GENL_SET_ERR_MSG(info, "too many requests are under way");
		break;
	case -ENOMEM:
		refuse_value(info, group);
		break;
	case -ESHUTDOWN:
		GENL_SET_ERR_MSG(info, "the group is being deleted");
		break;
	case -EBADMSG:
		GENL_SET_ERR_MSG(info,
				 "this member's log differs from the others'");
		break;
	case -ENOLINK:
		refuse_unlinked(info, group);
		break;
	default:
		GENL_SET_ERR_MSG(info, "the request was refused");
	}
	return err;
}

static void request_forget(struct netlink_request *waiting)
{
	paxos_stages_free(waiting->stages);
	nlmsg_free(waiting->answer);
	nlmsg_free(waiting->ack);
	kfree(waiting);
}

/* A no-op takes a slot like a value, so it shows how long a commit takes. */
static int propose_noop(struct paxos_group *group, struct genl_info *info)
{
	struct netlink_request *waiting;
	u32 timeout;
	int err;

	if (info->attrs[PAXOS_A_VALUE])
		return PAXOS_REFUSE_ATTR(info->extack, info->attrs[PAXOS_A_VALUE], -EINVAL,
					 "a no-op cannot have a value");
	waiting = netlink_request(info, PAXOS_CMD_PROPOSE);
	if (!waiting)
		return -ENOMEM;
	waiting->stages = paxos_stages_new(&waiting->request);
	if (!waiting->stages) {
		GENL_SET_ERR_MSG(info, "no memory for the request");
		request_forget(waiting);
		return -ENOMEM;
	}
	/* Not before: to time stages, the kernel's text was patched. */
	waiting->started = ktime_get_ns();
	timeout = nla_get_u32(info->attrs[PAXOS_A_TIMEOUT]);

	paxos_group_lock(group);
	err = paxos_request_noop(group, &waiting->request, waiting->stages,
				 timeout);
	paxos_group_unlock(group);
	if (!err)
		return paxos_ack_later(info);
	request_forget(waiting);
	return request_refuse(info, group, err);
}

int paxos_nl_propose(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];
	struct nlattr *value = info->attrs[PAXOS_A_VALUE];
	struct nlattr *kind = info->attrs[PAXOS_A_KIND];
	struct netlink_request *waiting;
	struct paxos_value *made;
	int err;

	if (PAXOS_LACKS(info, PAXOS_A_TIMEOUT, "a timeout"))
		return -EINVAL;
	if (kind && nla_get_u8(kind) == PAXOS_NL_KIND_NOOP)
		return propose_noop(group, info);
	if (kind && nla_get_u8(kind) == PAXOS_NL_KIND_CONFIG)
		return PAXOS_REFUSE_ATTR(info->extack, kind, -EINVAL,
					 "a configuration is proposed by RECONFIGURE");
	if (PAXOS_LACKS(info, PAXOS_A_VALUE, "a value"))
		return -EINVAL;
	if (nla_len(value) > PAXOS_VALUE_MAX)
		return PAXOS_REFUSE_ATTR_FMT(info->extack, value, -EMSGSIZE,
					     "the value has %u bytes; the limit is %u",
					     nla_len(value), PAXOS_VALUE_MAX);
	waiting = netlink_request(info, PAXOS_CMD_PROPOSE);
	if (!waiting)
		return -ENOMEM;
	made = paxos_value_make(group, nla_data(value), nla_len(value),
				GFP_KERNEL);

	paxos_group_lock(group);
	if (paxos_command_repeats(skb, info))
		paxos_core_more(&group->core, paxos_now());
	err = paxos_request_propose(group, &waiting->request, nla_data(value),
				    nla_len(value), &made,
				    nla_get_u32(info->attrs[PAXOS_A_TIMEOUT]));
	paxos_group_unlock(group);
	paxos_value_drop(made);
	if (!err)
		return paxos_ack_later(info);
	request_forget(waiting);
	return request_refuse(info, group, err);
}

int paxos_nl_read(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];
	struct netlink_request *waiting;
	u64 timeout;
	int err;

	if (PAXOS_LACKS(info, PAXOS_A_TIMEOUT, "a timeout"))
		return -EINVAL;
	waiting = netlink_request(info, PAXOS_CMD_READ);
	if (!waiting)
		return -ENOMEM;
	timeout = nla_get_u32(info->attrs[PAXOS_A_TIMEOUT]);

	paxos_group_lock(group);
	err = paxos_request_read(group, &waiting->request,
				 paxos_now() + timeout * USEC_PER_MSEC);
	paxos_group_unlock(group);
	if (!err)
		return paxos_ack_later(info);
	request_forget(waiting);
	return request_refuse(info, group, err);
}

/* Like request_refuse(), for a change of the members. */
static int refuse_change(struct genl_info *info, struct paxos_group *group,
			 int err)
{
	u8 leader;

	if (info->extack->_msg)
		return err;
	switch (err) {
	case -EINPROGRESS:
		GENL_SET_ERR_MSG(info,
				 "another membership change or a leadership transfer is in progress");
		return err;
	case -EAGAIN:
		GENL_SET_ERR_MSG(info, "the window is full; try again");
		return err;
	case -ENOLINK:
		paxos_group_lock(group);
		leader = group->core.leader;
		paxos_group_unlock(group);
		if (!leader || leader == group->core.settings.self)
			break;
		PAXOS_REFUSE_FMT(info->extack,
				 "member %u leads: ask it for the change",
				 leader);
		return err;
	}
	return request_refuse(info, group, err);
}

int paxos_nl_reconfigure(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];
	struct netlink_request *waiting = NULL;
	struct paxos_change *change;
	u64 now, timeout;
	int err;

	change = kzalloc(sizeof(*change), GFP_KERNEL);
	if (!change)
		return paxos_no_memory(info);
	err = paxos_change_parse(info, change);
	if (err)
		goto out;
	waiting = netlink_request(info, PAXOS_CMD_RECONFIGURE);
	err = -ENOMEM;
	if (!waiting)
		goto out;
	timeout = nla_get_u32(info->attrs[PAXOS_A_TIMEOUT]);

	rcu_read_lock();
	paxos_group_lock(group);
	now = paxos_now();
	waiting->request.began = now;
	err = paxos_group_able(group);
	if (!err && group->core.state != PAXOS_RUNNING)
		err = -EUNATCH;
	if (!err)
		err = paxos_change_make(group, info, change);
	if (!err)
		err = paxos_core_reconfigure(&group->core, change->bytes,
					     change->len,
					     now + timeout * USEC_PER_MSEC,
					     &waiting->request, now);
	paxos_group_unlock(group);
	rcu_read_unlock();
	if (err) {
		request_forget(waiting);
		err = refuse_change(info, group, err);
	} else {
		err = paxos_ack_later(info);
	}
out:
	kfree(change);
	return err;
}
