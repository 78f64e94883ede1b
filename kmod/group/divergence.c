// SPDX-License-Identifier: GPL-2.0
#include <net/netlink.h>
#include "base/refuse.h"
#include "group.h"

/* Acts on what core/divergence.c finds out about the logs of other members. */

static void divergence_judge(struct paxos_group *group, u64 now)
{
	struct paxos_divergence *divergence = &group->divergence;
	u64 before = divergence->differ;
	bool halted = divergence->halted;
	u64 rest;

	paxos_divergence_judge(divergence, &group->core.config,
			       group->core.settings.self, now);
	for (rest = divergence->differ & ~before; rest; rest &= rest - 1)
		paxos_notify_diverged(group, __ffs64(rest) + 1);
	if (divergence->halted != halted) {
		paxos_notify_halted(group);
		/*
		 * If this member has halted, those who wait for something to be
		 * applied must stop waiting. If it has resumed, what was held
		 * back is applied now, from the log; but listeners have missed
		 * it.
		 */
		paxos_handles_kick(group);
		if (halted)
			paxos_notify_missed(group);
		else
			paxos_snapshot_end(group, -EBADMSG);
	}
	if (before && !divergence->differ)
		paxos_notify_plain(group, PAXOS_NL_EVENT_CONVERGED);
	if (divergence->differ)
		paxos_group_watch(group, now + USEC_PER_SEC);
}

/* Time has passed, or the members have changed. */
void paxos_divergence_watch(struct paxos_group *group, u64 now)
{
	lockdep_assert_held(&group->lock);
	if (group->divergence.differ)
		divergence_judge(group, now);
}

/* @part: what a PEER_SET says about member @id. */
void paxos_divergence_heard(struct paxos_group *group, u8 id,
			    struct nlattr **part, u64 now)
{
	lockdep_assert_held(&group->lock);
	if (!part[PAXOS_A_MEMBER_COMMIT] || !part[PAXOS_A_MEMBER_CHECKSUM] ||
	    !part[PAXOS_A_MEMBER_MARK] || id == group->core.settings.self)
		return;
	paxos_divergence_hear(&group->divergence, &group->core, id,
			      nla_get_u64(part[PAXOS_A_MEMBER_COMMIT]),
			      nla_get_u64(part[PAXOS_A_MEMBER_CHECKSUM]),
			      nla_get_u64(part[PAXOS_A_MEMBER_MARK]));
	divergence_judge(group, now);
}

/* About this member; the agent copies it into its heartbeats. */
int paxos_divergence_put(struct sk_buff *skb, const struct paxos_group *group)
{
	const struct paxos_core *core = &group->core;
	u64 mark = core->commit - core->commit % PAXOS_CHECKSUM_EVERY;

	if (paxos_put_u64(skb, PAXOS_A_CHECKSUM,
			  paxos_core_checksum(core, core->commit)) ||
	    paxos_put_u64(skb, PAXOS_A_MARK, paxos_core_checksum(core, mark)) ||
	    nla_put_u8(skb, PAXOS_A_HALTED, group->divergence.halted))
		return -EMSGSIZE;
	return group->divergence.slot ?
	       paxos_put_u64(skb, PAXOS_A_DIVERGED, group->divergence.slot) : 0;
}

/* About member @id, compared with this one. */
int paxos_divergence_put_member(struct sk_buff *skb,
				const struct paxos_group *group, u8 id)
{
	const struct paxos_compared *member = &group->divergence.members[id];

	if (!member->same && !member->differs)
		return 0;
	return nla_put_u64_64bit(skb, PAXOS_A_MEMBER_SAME, member->same,
				 PAXOS_A_MEMBER_PAD) ?:
	       nla_put_u64_64bit(skb, PAXOS_A_MEMBER_DIFFERS, member->differs,
				 PAXOS_A_MEMBER_PAD);
}
