// SPDX-License-Identifier: GPL-2.0
#include <net/genetlink.h>
#include "base/refuse.h"
#include "group/group.h"

/*
 * The feature level: what it stands for is in core/config.h. The agents say in
 * their heartbeats which level each member's build knows. The group agrees on a
 * higher one, in the log, only when all members know it, and then stays there.
 */

static_assert(sizeof(PAXOS_BUILD) <= PAXOS_NL_BUILD_MAX + 1, "of this build");

/* What our agent has heard about the build of a member; NULL: it does not say. */
void paxos_build_heard(struct paxos_agent_seen *seen, struct nlattr *build,
		       struct nlattr *level)
{
	seen->levels = level ? nla_get_u8(level) + 1 : 0;
	seen->build[0] = '\0';
	if (build)
		nla_strscpy(seen->build, build, sizeof(seen->build));
}

static int build_put(struct sk_buff *skb, const char *build, u8 level)
{
	return nla_put_string(skb, PAXOS_A_MEMBER_BUILD, build) ?:
	       nla_put_u8(skb, PAXOS_A_MEMBER_LEVEL, level);
}

/* The build of member @id for the status, if it is known. */
int paxos_build_put(struct sk_buff *skb, const struct paxos_group *group, u8 id)
{
	const struct paxos_agent_seen *seen = &group->netlink.seen[id];

	if (id == group->core.settings.self)
		return build_put(skb, PAXOS_BUILD, PAXOS_LEVEL);
	return seen->levels ? build_put(skb, seen->build, seen->levels - 1) : 0;
}

#define REFUSE(info, error, ...) \
	PAXOS_REFUSE_ATTR_FMT((info)->extack, (info)->attrs[PAXOS_A_LEVEL], error, __VA_ARGS__)

/* Does member @id know @level? */
static int check_member(const struct paxos_group *group, struct genl_info *info,
			u8 id, u8 level)
{
	const struct paxos_agent_seen *seen = &group->netlink.seen[id];

	if (id == group->core.settings.self)
		return 0;
	if (!seen->levels ||
	    paxos_now() >= seen->heard + PAXOS_AGENT_SILENCE_US)
		return REFUSE(info, -EHOSTDOWN,
			      "the agent of member %u is not heard, so its build is not known",
			      id);
	if (seen->levels <= level)
		return REFUSE(info, -EPROTONOSUPPORT,
			      "the build of member %u supports only level %u: upgrade it first",
			      id, seen->levels - 1);
	return 0;
}

/* Like paxos_change_make(), if the group is to agree on another level. */
int paxos_level_make(struct paxos_group *group, struct genl_info *info,
		     struct paxos_change *change)
{
	struct paxos_config next = group->core.config;
	u8 level = nla_get_u8(info->attrs[PAXOS_A_LEVEL]);
	u64 rest;
	int err;

	lockdep_assert_held(&group->lock);
	if (level == next.level)
		return REFUSE(info, -EALREADY,
			      "the group is already at level %u", level);
	if (level < next.level)
		return REFUSE(info, -EINVAL,
			      "the group has agreed on level %u, and cannot go back",
			      next.level);
	if (level > PAXOS_LEVEL)
		return REFUSE(info, -EPROTONOSUPPORT,
			      "this build knows levels up to %u", PAXOS_LEVEL);
	for (rest = paxos_config_members(&next); rest; rest &= rest - 1) {
		err = check_member(group, info, __ffs64(rest) + 1, level);
		if (err)
			return err;
	}
	next.epoch++;
	next.level = level;
	paxos_change_encode(group, &next, change);
	return 0;
}
