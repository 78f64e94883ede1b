// SPDX-License-Identifier: GPL-2.0
#include <net/genetlink.h>
#include "base/ack.h"
#include "base/draft.h"
#include "core/quorum.h"
#include "group/group.h"

/*
 * Notices are made while the group is locked, and appended to a queue in the
 * order of events. Whoever sends them holds the lock of the queue, so two CPUs
 * that unlock the group one after the other cannot swap them.
 */
#define NOTICES_MAX	256
#define NOTICE_SIZE	NLMSG_ALIGN(256)

enum {
	NOTICE_EVENTS = 0,	/* index in the family's multicast groups */
	NOTICE_LOG,
	NOTICE_UNICAST,
};

struct notice_cb {
	u32 portid;
	u8 to;
};

static struct notice_cb *notice_cb(struct sk_buff *skb)
{
	BUILD_BUG_ON(sizeof(struct netlink_skb_parms) +
		     sizeof(struct notice_cb) > sizeof(skb->cb));
	return (void *)skb->cb + sizeof(struct netlink_skb_parms);
}

/* Listeners see ENOBUFS, as they do when their own buffer overflows. */
static void notify_lose(struct paxos_group *group, u8 to)
{
	paxos_drop(group, group->stats, PAXOS_DROP_NOTICE_NOMEM, 0);
	genl_set_err(&paxos_family, group->net, 0, to, -ENOBUFS);
}

static void notify_queue(struct paxos_group *group, struct sk_buff *skb, u8 to,
			 u32 portid)
{
	struct notice_cb *cb = notice_cb(skb);

	lockdep_assert_held(&group->lock);
	cb->to = to;
	cb->portid = portid;
	skb_queue_tail(&group->netlink.notices, skb);
}

/* NULL: nobody listens, or the notice was dropped, as listeners are told. */
static struct sk_buff *notify_begin(struct paxos_group *group, u8 to,
				    size_t size)
{
	struct sk_buff *skb = NULL;

	lockdep_assert_held(&group->lock);
	if (!genl_has_listeners(&paxos_family, group->net, to))
		return NULL;
	if (skb_queue_len(&group->netlink.notices) < NOTICES_MAX)
		skb = paxos_msg_atomic(group, size);
	if (!skb)
		notify_lose(group, to);
	return skb;
}

static struct sk_buff *event_begin(struct paxos_group *group, u8 event)
{
	struct sk_buff *skb = notify_begin(group, NOTICE_EVENTS, NOTICE_SIZE);

	if (!skb)
		return NULL;
	if (!genlmsg_put(skb, 0, 0, &paxos_family, 0, PAXOS_CMD_EVENT) ||
	    nla_put_u32(skb, PAXOS_A_GROUP, group->id) ||
	    nla_put_u8(skb, PAXOS_A_EVENT, event)) {
		nlmsg_free(skb);
		return NULL;
	}
	return skb;
}

/* @err: an attribute had no room, which cannot happen with NOTICE_SIZE. */
static void event_end(struct paxos_group *group, struct sk_buff *skb, int err)
{
	if (WARN_ON_ONCE(err)) {
		nlmsg_free(skb);
		return;
	}
	nlmsg_end(skb, nlmsg_hdr(skb));
	notify_queue(group, skb, NOTICE_EVENTS, 0);
}

void paxos_notify_plain(struct paxos_group *group, u8 event)
{
	struct sk_buff *skb = event_begin(group, event);

	if (skb)
		event_end(group, skb, 0);
}

static int member_put(struct sk_buff *skb, u8 member)
{
	struct nlattr *nest = nla_nest_start(skb, PAXOS_A_MEMBER);

	if (!nest || nla_put_u8(skb, PAXOS_A_MEMBER_ID, member))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

void paxos_notify_member(struct paxos_group *group, u8 event, u8 member)
{
	struct sk_buff *skb = event_begin(group, event);

	if (skb)
		event_end(group, skb, member_put(skb, member));
}

void paxos_notify_agent(struct paxos_group *group, u8 event, u32 portid)
{
	struct sk_buff *skb = event_begin(group, event);

	if (skb)
		event_end(group, skb,
			  nla_put_u32(skb, PAXOS_A_AGENT, portid));
}

/* @stalled: how many ms the oldest record has waited for the disk */
void paxos_notify_stalled(struct paxos_group *group, u32 stalled)
{
	struct sk_buff *skb = event_begin(group, PAXOS_NL_EVENT_STALLED);

	if (skb)
		event_end(group, skb,
			  nla_put_u32(skb, PAXOS_A_STALLED, stalled));
}

void paxos_notify_leader(struct paxos_group *group, u64 ballot)
{
	struct sk_buff *skb = event_begin(group, PAXOS_NL_EVENT_LEADER);

	if (skb)
		event_end(group, skb,
			  paxos_put_u64(skb, PAXOS_A_BALLOT, ballot) ||
			  nla_put_u8(skb, PAXOS_A_LEADER,
				     paxos_ballot_member(ballot)));
}

void paxos_notify_quorum(struct paxos_group *group, u8 event)
{
	const struct paxos_config *config = &group->core.config;
	u64 up = paxos_members_up(group, group->core.now);
	struct sk_buff *skb = event_begin(group, event);

	if (skb)
		event_end(group, skb,
			  nla_put_u8(skb, PAXOS_A_UP,
				     paxos_quorum_weight(config, up)) ||
			  nla_put_u8(skb, PAXOS_A_NEEDED, config->q2));
}

void paxos_notify_behind(struct paxos_group *group, u64 slot)
{
	struct sk_buff *skb = event_begin(group, PAXOS_NL_EVENT_BEHIND);

	if (skb)
		event_end(group, skb,
			  paxos_put_u64(skb, PAXOS_A_SLOT, slot));
}

/* Checksums show that @member holds another log than this member. */
void paxos_notify_diverged(struct paxos_group *group, u8 member)
{
	struct sk_buff *skb = event_begin(group, PAXOS_NL_EVENT_DIVERGED);

	if (skb)
		event_end(group, skb,
			  paxos_put_u64(skb, PAXOS_A_SLOT, group->divergence.slot) ||
			  nla_put_u8(skb, PAXOS_A_SELF, group->core.settings.self) ||
			  member_put(skb, member));
}

void paxos_notify_halted(struct paxos_group *group)
{
	struct sk_buff *skb = event_begin(group, PAXOS_NL_EVENT_HALTED);

	if (skb)
		event_end(group, skb,
			  nla_put_u8(skb, PAXOS_A_HALTED,
				     group->divergence.halted));
}

/* Does a program wait for chosen values? It may be for those of another group. */
bool paxos_notify_follows(const struct paxos_group *group)
{
	return genl_has_listeners(&paxos_family, group->net, NOTICE_LOG);
}

/* Tell listeners to the log that they have missed some slots. */
void paxos_notify_missed(struct paxos_group *group)
{
	if (genl_has_listeners(&paxos_family, group->net, NOTICE_LOG))
		genl_set_err(&paxos_family, group->net, 0, NOTICE_LOG,
			     -ENOBUFS);
}

/* The agent says that slots will be deleted from its log. */
void paxos_notify_space(struct paxos_group *group)
{
	struct sk_buff *skb = event_begin(group, PAXOS_NL_EVENT_SPACE);

	if (skb)
		event_end(group, skb, paxos_space_put(skb, group));
}

/* A configuration is in force after @slot. */
void paxos_notify_epoch(struct paxos_group *group, u64 slot)
{
	struct sk_buff *skb = event_begin(group, PAXOS_NL_EVENT_EPOCH);

	if (skb)
		event_end(group, skb,
			  nla_put_u32(skb, PAXOS_A_EPOCH,
				      group->core.config.epoch) ||
			  paxos_put_u64(skb, PAXOS_A_SLOT, slot));
}

/* @slot was delivered. The notice looks like an answer of LOG_GET. */
void paxos_notify_chosen(struct paxos_group *group, u64 slot)
{
	struct sk_buff *skb;
	void *header;

	if (likely(!genl_has_listeners(&paxos_family, group->net, NOTICE_LOG)))
		return;
	skb = notify_begin(group, NOTICE_LOG, paxos_chosen_size(group, slot));
	if (!skb)
		return;
	header = genlmsg_put(skb, 0, 0, &paxos_family, 0, PAXOS_CMD_CHOSEN);
	if (WARN_ON_ONCE(!header || paxos_chosen_put(skb, group, slot))) {
		paxos_msg_free(skb);
		return;
	}
	genlmsg_end(skb, header);
	notify_queue(group, paxos_msg_finish(skb), NOTICE_LOG, 0);
}

/* The waiting @request fails after all; @sentence says why. */
void paxos_notify_error(struct paxos_group *group,
			const struct nlmsghdr *request, int err,
			const char *sentence)
{
	struct sk_buff *skb = paxos_ack_new(request, err, sentence,
					    GFP_ATOMIC | __GFP_NOWARN);

	if (skb)
		notify_queue(group, skb, NOTICE_UNICAST, request->nlmsg_pid);
	else
		paxos_drop(group, group->stats, PAXOS_DROP_NOTICE_NOMEM, 0);
}

void paxos_notify_queued(struct paxos_group *group)
{
	struct sk_buff *skb;

	spin_lock(&group->netlink.notices.lock);
	while ((skb = __skb_dequeue(&group->netlink.notices))) {
		struct notice_cb cb = *notice_cb(skb);

		if (cb.to == NOTICE_UNICAST)
			genlmsg_unicast(group->net, skb, cb.portid);
		else
			genlmsg_multicast_netns(&paxos_family, group->net, skb,
						0, cb.to, GFP_ATOMIC);
	}
	spin_unlock(&group->netlink.notices.lock);
}
