/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_DRAFT_H
#define _PAXOS_DRAFT_H

#include <net/genetlink.h>
#include "block.h"

/*
 * Large netlink messages without contiguous memory, for both families.
 *
 * nla_put() and its relatives need a linear skb. A draft is a stand-in for one, in
 * memory from vmalloc(). It may be written, read and trimmed, but the network stack must
 * never see it: paxos_msg_finish() moves its pages into a real skb. The receiver cannot
 * tell the difference.
 *
 * The paxos_msg functions take and return both drafts and real skbs.
 */
#define PAXOS_LINEAR_MAX	SKB_WITH_OVERHEAD(PAXOS_CONTIGUOUS_MAX)
#define PAXOS_DRAFT_MAX		SKB_WITH_OVERHEAD(SZ_64K)

/* process context */
struct sk_buff *paxos_draft_new(size_t size, gfp_t gfp);
int paxos_draft_dump(struct sk_buff *skb, struct netlink_callback *cb, size_t size,
		     int (*fill)(struct sk_buff *skb, struct netlink_callback *cb));
/* group locked */
struct sk_buff *paxos_draft_atomic(struct paxos_group *group);
/* where the caller may sleep, or with softirqs off */
struct sk_buff *paxos_draft_finish(struct sk_buff *skb);
void paxos_draft_free(struct sk_buff *skb);

static inline bool paxos_msg_is_draft(const struct sk_buff *skb)
{
	return unlikely(!skb->truesize);
}

static inline bool paxos_msg_large(size_t payload)
{
	return unlikely(payload > PAXOS_LINEAR_MAX - NLMSG_HDRLEN - GENL_HDRLEN);
}

/* Like genlmsg_new(), where @gfp may sleep. The room may end at PAXOS_DRAFT_MAX. */
static inline struct sk_buff *paxos_msg_new(size_t payload, gfp_t gfp)
{
	if (!paxos_msg_large(payload))
		return genlmsg_new(payload, gfp);
	return genlmsg_new(payload, (gfp & ~__GFP_DIRECT_RECLAIM) | __GFP_NOWARN) ?:
	       paxos_draft_new(nlmsg_total_size(genlmsg_total_size(payload)), gfp);
}

/* The same while @group is locked. The room may be only enough for the largest value. */
static inline struct sk_buff *paxos_msg_atomic(struct paxos_group *group, size_t payload)
{
	struct sk_buff *skb = genlmsg_new(payload, GFP_ATOMIC | __GFP_NOWARN);

	return likely(skb) || !paxos_msg_large(payload) ? skb : paxos_draft_atomic(group);
}

/* Consume the complete message @skb, and return the skb to send. This cannot fail. */
static inline struct sk_buff *paxos_msg_finish(struct sk_buff *skb)
{
	return paxos_msg_is_draft(skb) ? paxos_draft_finish(skb) : skb;
}

static inline void paxos_msg_free(struct sk_buff *skb)
{
	if (skb && paxos_msg_is_draft(skb))
		paxos_draft_free(skb);
	else
		nlmsg_free(skb);
}

#endif
