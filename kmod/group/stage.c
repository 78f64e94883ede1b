// SPDX-License-Identifier: GPL-2.0
#include <linux/slab.h>
#include <net/netlink.h>
#include "group.h"

/*
 * When a proposal reached each stage on this member. Only proposed no-ops are
 * timed, for users who want to know how long a commit takes. While there are
 * none, this costs other proposals one nop instruction for each event.
 */
DEFINE_STATIC_KEY_DEFERRED_FALSE(paxos_stages_timed, HZ);

/**
 * struct paxos_stages - a proposal that is timed; times in ns, 0: not reached
 * @node: in &paxos_group.timed; the group's lock protects the other fields
 * @request: the proposal, until it has ended
 * @seq: of its origin
 * @lsn: of the record with which its value was accepted, 0: there is no record
 * @accepted: when this member's acceptor accepted it
 * @persisted: when that was on stable storage
 * @chosen: when this member knew that it is chosen
 * @delivered: when this member also knew all slots before
 */
struct paxos_stages {
	struct list_head node;
	struct paxos_request *request;
	u64 seq;
	u64 lsn;
	u64 accepted;
	u64 persisted;
	u64 chosen;
	u64 delivered;
};

/* Process context. NULL: no memory. */
struct paxos_stages *paxos_stages_new(struct paxos_request *request)
{
	struct paxos_stages *stages = kzalloc(sizeof(*stages),
					      GFP_KERNEL_ACCOUNT);

	if (!stages)
		return NULL;
	INIT_LIST_HEAD(&stages->node);
	stages->request = request;
	static_branch_inc(&paxos_stages_timed.key);
	return stages;
}

/* The request has ended, or was refused. Any context but hard interrupt. */
void paxos_stages_free(struct paxos_stages *stages)
{
	if (!stages)
		return;
	static_branch_slow_dec_deferred(&paxos_stages_timed);
	kfree(stages);
}

/* The next proposal of this member is the one to time. */
void paxos_stages_begin(struct paxos_group *group, struct paxos_stages *stages)
{
	lockdep_assert_held(&group->lock);
	stages->seq = group->core.next_seq;
	list_add_tail(&stages->node, &group->timed);
}

/* The outcome is known, or the proposal was refused. */
void paxos_stages_end(struct paxos_group *group, struct paxos_request *request)
{
	struct paxos_stages *stages;

	lockdep_assert_held(&group->lock);
	list_for_each_entry(stages, &group->timed, node) {
		if (stages->request != request)
			continue;
		if (request->slot && group->core.commit >= request->slot)
			stages->delivered = ktime_get_ns();
		list_del_init(&stages->node);
		return;
	}
}

static struct paxos_stages *stages_find(struct paxos_group *group,
					const struct paxos_origin *origin)
{
	struct paxos_stages *stages;

	if (origin->member != group->core.settings.self ||
	    origin->incarnation != group->core.incarnation)
		return NULL;
	list_for_each_entry(stages, &group->timed, node)
		if (stages->seq == origin->seq)
			return stages;
	return NULL;
}

static void stages_durable(struct paxos_group *group, u64 lsn)
{
	struct paxos_stages *stages;

	list_for_each_entry(stages, &group->timed, node)
		if (stages->lsn && stages->lsn <= lsn && !stages->persisted)
			stages->persisted = ktime_get_ns();
}

/* Like ops->event. */
void paxos_stages_see(struct paxos_group *group, enum paxos_event event,
		      u64 slot)
{
	const struct paxos_entry *entry;
	struct paxos_stages *stages;

	lockdep_assert_held(&group->lock);
	if (event == PAXOS_EVENT_DURABLE) {
		stages_durable(group, slot);
		return;
	}
	entry = paxos_log_entry(&group->core.log, slot);
	stages = stages_find(group, &entry->value->origin);
	if (!stages)
		return;
	if (event == PAXOS_EVENT_ACCEPTED && !stages->accepted) {
		stages->accepted = ktime_get_ns();
		stages->lsn = entry->record.lsn;
	} else if (event == PAXOS_EVENT_CHOSEN && !stages->chosen) {
		stages->chosen = ktime_get_ns();
	}
}

static int stage_put(struct sk_buff *skb, int attr, u64 when, u64 started)
{
	return when ? paxos_put_u64(skb, attr, when - started) : 0;
}

int paxos_stages_put(struct sk_buff *skb, const struct paxos_stages *stages,
		     u64 started)
{
	return stage_put(skb, PAXOS_A_ACCEPTED, stages->accepted, started) ?:
	       stage_put(skb, PAXOS_A_PERSISTED, stages->persisted, started) ?:
	       stage_put(skb, PAXOS_A_CHOSEN, stages->chosen, started) ?:
	       stage_put(skb, PAXOS_A_DELIVERED, stages->delivered, started);
}
