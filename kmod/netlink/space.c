// SPDX-License-Identifier: GPL-2.0
#include <linux/slab.h>
#include <net/genetlink.h>
#include "base/refuse.h"
#include "group/group.h"

/*
 * The agent's log: a checkpoint with which it may begin, and what the agent
 * says about its disk space.
 */

int paxos_nl_checkpoint_get(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];
	struct sk_buff *answer;
	void *bytes;
	u64 slot = 0;
	u32 len = 0;
	int err = 0;

	/* The agent's disk thread waits for this. */
	bytes = kmalloc(PAXOS_CHECKPOINT_MAX, GFP_NOIO);
	answer = paxos_reply_new(info, PAXOS_CHECKPOINT_MAX + 128, GFP_NOIO);
	if (!bytes || !answer) {
		err = paxos_no_memory(info);
		goto out;
	}
	paxos_group_lock(group);
	if (group->dead) {
		err = paxos_being_deleted(info);
	} else if (group->core.state != PAXOS_RUNNING) {
		paxos_refuse_unstarted(group, info);
		err = -EUNATCH;
	} else {
		slot = group->core.commit;
		len = paxos_core_checkpoint(&group->core, bytes);
	}
	paxos_group_unlock(group);
	if (!err &&
	    (paxos_put_u64(answer, PAXOS_A_SLOT, slot) ||
	     nla_put(answer, PAXOS_A_VALUE, len, bytes)))
		err = -EMSGSIZE;
out:
	kfree(bytes);
	return paxos_reply(answer, info, err);
}

static void space_take(struct paxos_group *group, const struct genl_info *info)
{
	struct paxos_space space = group->netlink.space;
	bool news;

	space.error = 0;
	space.used = paxos_u64_or(info->attrs[PAXOS_A_SPACE_USED], 0);
	space.bound = paxos_u64_or(info->attrs[PAXOS_A_SPACE], 0);
	space.first = paxos_u64_or(info->attrs[PAXOS_A_SPACE_FIRST], 0);
	space.goes = paxos_u64_or(info->attrs[PAXOS_A_SPACE_GOES], 0);
	space.held = paxos_u8_or(info->attrs[PAXOS_A_SPACE_HELD], 0);
	news = space.held && (space.held != group->netlink.space.held ||
			      space.goes != group->netlink.space.goes);
	group->netlink.space = space;
	if (news)
		paxos_notify_space(group);
}

static void take_snapshot(struct paxos_space *space,
			  const struct genl_info *info)
{
	struct nlattr *missing = info->attrs[PAXOS_A_MISSING];

	space->snapshot = paxos_u64_or(info->attrs[PAXOS_A_SNAPSHOT], 0);
	space->unsaved = paxos_u8_or(info->attrs[PAXOS_A_UNSAVED], 0);
	space->missing[0] = '\0';
	if (missing)
		nla_strscpy(space->missing, missing, sizeof(space->missing));
}

int paxos_nl_space_set(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];
	int err;

	if (PAXOS_LACKS(info, PAXOS_A_AGENT, "the agent's port"))
		return -EINVAL;
	paxos_group_lock(group);
	err = paxos_agent_named(group, info);
	if (!err) {
		if (info->attrs[PAXOS_A_SPACE_USED])
			space_take(group, info);
		if (info->attrs[PAXOS_A_DISK_ERROR])
			group->netlink.space.error = nla_get_u32(info->attrs[PAXOS_A_DISK_ERROR]);
		if (info->attrs[PAXOS_A_TRIMMED])
			group->netlink.space.trimmed = nla_get_u64(info->attrs[PAXOS_A_TRIMMED]);
		if (info->attrs[PAXOS_A_SNAPSHOT])
			take_snapshot(&group->netlink.space, info);
	}
	paxos_group_unlock(group);
	return err;
}

static int put_u64(struct sk_buff *skb, int attr, u64 value)
{
	return value ? paxos_put_u64(skb, attr, value) : 0;
}

/* For GROUP_GET and for the event "space". */
int paxos_space_put(struct sk_buff *skb, const struct paxos_group *group)
{
	const struct paxos_space *space = &group->netlink.space;

	lockdep_assert_held(&group->lock);
	if (!group->netlink.agent.portid)
		return space->error ? nla_put_u32(skb, PAXOS_A_DISK_ERROR, space->error) : 0;
	return put_u64(skb, PAXOS_A_SPACE_USED, space->used) ?:
	       put_u64(skb, PAXOS_A_SPACE, space->bound) ?:
	       put_u64(skb, PAXOS_A_SPACE_FIRST, space->first) ?:
	       put_u64(skb, PAXOS_A_SPACE_GOES, space->goes) ?:
	       (space->held ? nla_put_u8(skb, PAXOS_A_SPACE_HELD,
					 space->held) : 0) ?:
	       put_u64(skb, PAXOS_A_SNAPSHOT, space->snapshot) ?:
	       (space->unsaved ? nla_put_u8(skb, PAXOS_A_UNSAVED, 1) : 0) ?:
	       (space->missing[0] ? nla_put_string(skb, PAXOS_A_MISSING,
						   space->missing) : 0) ?:
	       (space->trimmed > group->core.commit + 1 ?
		put_u64(skb, PAXOS_A_TRIMMED, space->trimmed) : 0);
}
