// SPDX-License-Identifier: GPL-2.0
#include <linux/math64.h>
#include <net/genetlink.h>
#include "base/ack.h"
#include "base/draft.h"
#include "base/refuse.h"
#include "group/group.h"
#include "group/trace.h"

/*
 * The stream of records to the agent. The core keeps every record until it is
 * told that the record is durable. With each PULL the agent names the last
 * record that it has on the disk, and gets the records after it. So an answer
 * that is lost does no harm: the agent asks again.
 */
#define PULL_DEFAULT	(128U << 10)	/* size of an answer, process context */
#define PULL_MAX	(480U << 10)	/* if the agent asks for more */
#define PULL_ATOMIC	(36U << 10)	/* in softirq; fits any record */
#define RETRY_US	10000

/* ops->records: a reply waits for the records that were added last. */
void paxos_persist_records(struct paxos_core *core)
{
	struct paxos_group *group = paxos_core_group(core);
	struct paxos_agent *agent = &group->netlink.agent;

	agent->urgent = core->lsn;
	if (agent->fresh)
		return;
	agent->fresh = core->now;
	paxos_group_watch(group, core->now + PAXOS_STALL_US);
}

/* Since when the oldest record has waited for the disk; 0: none is waiting. */
u64 paxos_persist_oldest(const struct paxos_group *group)
{
	lockdep_assert_held(&group->lock);
	return group->netlink.agent.given ?: group->netlink.agent.fresh;
}

static bool has_value(const struct paxos_record_view *record)
{
	return record->type == PAXOS_RECORD_ACCEPT ||
	       record->type == PAXOS_RECORD_CONFIG ||
	       record->type == PAXOS_RECORD_TRIM;
}

static size_t record_size(const struct paxos_record_view *record)
{
	size_t size = nla_total_size_64bit(sizeof(u64)) +
		      nla_total_size(sizeof(u8)) +
		      nla_total_size_64bit(sizeof(u64));

	if (record->type != PAXOS_RECORD_COMMIT)
		size += nla_total_size_64bit(sizeof(u64));
	if (has_value(record))
		size += 2 * nla_total_size(sizeof(u8)) +
			2 * nla_total_size_64bit(sizeof(u64)) +
			nla_total_size(record->item.len);
	return nla_total_size(size);
}

/*
 * Like __nla_put(), but inline: a vote waits for its record, and the calls for nine
 * attributes cost several times as much as the stores.
 */
static __always_inline void record_put_attr(struct sk_buff *skb, u16 type,
					    const void *bytes, u32 len)
{
	struct nlattr *attr = __skb_put(skb, nla_total_size(len));

	/* The padding. This comes first, because without a payload it is the header. */
	memset((u8 *)attr + nla_total_size(len) - NLA_ALIGNTO, 0, NLA_ALIGNTO);
	attr->nla_type = type;
	attr->nla_len = nla_attr_size(len);
	memcpy(nla_data(attr), bytes, len);
}

static __always_inline void record_put_u8(struct sk_buff *skb, u16 type, u8 value)
{
	record_put_attr(skb, type, &value, sizeof(value));
}

static __always_inline void record_put_u64(struct sk_buff *skb, u16 type, u64 value)
{
	nla_align_64bit(skb, PAXOS_A_RECORD_PAD);
	record_put_attr(skb, type, &value, sizeof(value));
}

/* @skb must have room for record_size(). */
static void record_put(struct sk_buff *skb, const struct paxos_record_view *record)
{
	struct nlattr *nest = __skb_put(skb, NLA_HDRLEN);
	const struct paxos_item *item = &record->item;

	nest->nla_type = PAXOS_A_RECORD | NLA_F_NESTED;
	record_put_u64(skb, PAXOS_A_RECORD_LSN, record->lsn);
	record_put_u8(skb, PAXOS_A_RECORD_TYPE, record->type);
	record_put_u64(skb, PAXOS_A_RECORD_SLOT, record->slot);
	if (record->type != PAXOS_RECORD_COMMIT)
		record_put_u64(skb, PAXOS_A_RECORD_BALLOT, record->ballot);
	if (has_value(record)) {
		record_put_u8(skb, PAXOS_A_RECORD_KIND, item->kind);
		record_put_u8(skb, PAXOS_A_RECORD_ORIGIN, item->origin.member);
		record_put_u64(skb, PAXOS_A_RECORD_INCARNATION, item->origin.incarnation);
		record_put_u64(skb, PAXOS_A_RECORD_SEQ, item->origin.seq);
		record_put_attr(skb, PAXOS_A_RECORD_VALUE, item->bytes, item->len);
	}
	nla_nest_end(skb, nest);
	WARN_ON_ONCE(nest->nla_len > record_size(record));
}

struct batch {
	struct sk_buff *skb;
	size_t size, limit;
	u32 count;
};

static bool measure_one(void *context, const struct paxos_record_view *record)
{
	struct batch *batch = context;
	size_t size = record_size(record);

	if (batch->size + size > batch->limit)
		return false;
	batch->size += size;
	return true;
}

static bool put_one(void *context, const struct paxos_record_view *record)
{
	struct batch *batch = context;

	if (skb_tailroom(batch->skb) < record_size(record))
		return false;
	record_put(batch->skb, record);
	batch->count++;
	return true;
}

/* How large the answer to the waiting PULL would be, within @limit. */
static size_t persist_measure(struct paxos_group *group, size_t limit)
{
	struct batch batch = { .limit = limit };

	paxos_core_records(&group->core, group->netlink.agent.after, measure_one,
			   &batch);
	return batch.size;
}

static bool persist_due(const struct paxos_group *group)
{
	const struct paxos_agent *agent = &group->netlink.agent;

	return agent->waiting && agent->urgent > agent->after && !agent->retry;
}

static void persist_postpone(struct paxos_group *group)
{
	group->netlink.agent.retry = paxos_now() + RETRY_US;
	paxos_group_watch(group, group->netlink.agent.retry);
	paxos_count(group->stats, PAXOS_COUNT_PULL_RETRIES);
}

/*
 * Write the answer to the waiting PULL into @skb; NULL if there is none. Its
 * @next is the ACK, if one is wanted.
 */
static struct sk_buff *persist_fill(struct paxos_group *group,
				    struct sk_buff *skb)
{
	struct paxos_agent *agent = &group->netlink.agent;
	struct batch batch = { .skb = skb };
	struct sk_buff *ack = NULL;
	void *header;
	u64 last;

	lockdep_assert_held(&group->lock);
	if (unlikely(paxos_ack_wanted(&agent->pull))) {
		ack = paxos_ack_new(&agent->pull, 0, NULL,
				    GFP_ATOMIC | __GFP_NOWARN);
		if (!ack) {
			persist_postpone(group);
			goto empty;
		}
	}
	header = genlmsg_put(skb, agent->portid, agent->pull.nlmsg_seq,
			     &paxos_family, 0, PAXOS_CMD_PULL);
	if (WARN_ON_ONCE(!header))
		goto empty;
	last = paxos_core_records(&group->core, agent->after, put_one, &batch);
	if (!batch.count)
		goto empty;
	genlmsg_end(skb, header);
	skb = paxos_msg_finish(skb);
	skb->next = ack;

	agent->waiting = false;
	agent->last = last;
	if (!agent->given)
		agent->given = agent->fresh ?: paxos_now();
	/* A disk that works off a backlog has not stalled, even if that never ends. */
	agent->fresh = last < agent->urgent ? paxos_now() : 0;
	trace_paxos_persist(group, last, batch.count, false);
	paxos_count(group->stats, PAXOS_COUNT_PULLS);
	paxos_count_add(group->stats, PAXOS_COUNT_RECORDS, batch.count);
	return skb;

empty:
	nlmsg_free(ack);
	paxos_msg_free(skb);
	return NULL;
}

/*
 * paxos_persist_answer - the answer to a PULL, if one waits and it is time
 *
 * The caller sends it to @portid when the lock is dropped.
 */
struct sk_buff *paxos_persist_answer(struct paxos_group *group, u32 *portid)
{
	struct sk_buff *skb;
	size_t size;

	lockdep_assert_held(&group->lock);
	*portid = group->netlink.agent.portid;
	if (likely(!persist_due(group)))
		return NULL;
	size = persist_measure(group, PULL_ATOMIC);
	if (!size)
		return NULL;
	skb = paxos_msg_atomic(group, size);
	/* Try fewer records, as long as the first one fits. */
	while (unlikely(!skb) && (size = persist_measure(group, size / 2)))
		skb = genlmsg_new(size, GFP_ATOMIC | __GFP_NOWARN);
	if (!skb) {
		persist_postpone(group);
		return NULL;
	}
	return persist_fill(group, skb);
}

void paxos_persist_give(struct paxos_group *group, struct sk_buff *skb,
			u32 portid)
{
	struct sk_buff *ack = skb->next;

	skb_mark_not_on_list(skb);
	if (likely(!genlmsg_unicast(group->net, skb, portid))) {
		paxos_ack_send(group->net, ack, true);
		return;
	}
	nlmsg_free(ack);
	/* Its socket is full. If it was closed, the notifier will tell us. */
	paxos_group_lock(group);
	if (group->netlink.agent.portid == portid && !group->netlink.agent.waiting) {
		group->netlink.agent.waiting = true;
		persist_postpone(group);
	}
	paxos_group_unlock(group);
}

/* From the timer: is there a PULL to answer again? Is the disk too slow? */
void paxos_persist_watch(struct paxos_group *group, u64 now)
{
	struct paxos_agent *agent = &group->netlink.agent;
	u64 oldest = paxos_persist_oldest(group);

	lockdep_assert_held(&group->lock);
	if (agent->retry > now)
		paxos_group_watch(group, agent->retry);
	else
		agent->retry = 0;

	if (!oldest || agent->stalled)
		return;
	if (now < oldest + PAXOS_STALL_US) {
		paxos_group_watch(group, oldest + PAXOS_STALL_US);
		return;
	}
	agent->stalled = true;
	paxos_notify_stalled(group, div_u64(now - oldest, USEC_PER_MSEC));
}

/* The group is being deleted: tell the agent by ending its PULL. */
void paxos_persist_end(struct paxos_group *group)
{
	lockdep_assert_held(&group->lock);
	if (group->netlink.agent.waiting)
		paxos_notify_error(group, &group->netlink.agent.pull, -ESHUTDOWN,
				   "the group is being deleted");
	group->netlink.agent.waiting = false;
	group->netlink.agent.portid = 0;
}

/* The agent has sent something else, in place of the PULL that waits. */
void paxos_persist_cancel(struct paxos_group *group)
{
	struct paxos_agent *agent = &group->netlink.agent;

	lockdep_assert_held(&group->lock);
	/* whoever set NLM_F_ACK is waiting for it */
	if (agent->waiting && paxos_ack_wanted(&agent->pull))
		paxos_notify_error(group, &agent->pull, -ECANCELED,
				   "another PULL or ATTACH replaces this one");
	agent->waiting = false;
	agent->retry = 0;
}

/* All records up to @lsn are durable; a PULL for the next ones now waits. */
static int persist_acknowledge(struct paxos_group *group,
			       struct genl_info *info, u64 lsn)
{
	struct paxos_agent *agent = &group->netlink.agent;
	struct paxos_core *core = &group->core;
	u64 now = paxos_now();
	u64 oldest;

	if (core->state != PAXOS_RUNNING) {
		paxos_refuse_unstarted(group, info);
		return -EUNATCH;
	}
	if (lsn < core->durable)
		return PAXOS_REFUSE_ATTR_FMT(info->extack, info->attrs[PAXOS_A_LSN], -ERANGE,
					     "all records up to %llu were already acknowledged",
					     core->durable);
	if (paxos_core_durable(core, lsn, now))
		return PAXOS_REFUSE_ATTR_FMT(info->extack, info->attrs[PAXOS_A_LSN], -ERANGE,
					     "the last record is %llu", core->lsn);
	if (lsn >= agent->last)
		agent->given = 0;
	if (lsn >= agent->urgent)
		agent->fresh = 0;
	oldest = paxos_persist_oldest(group);
	if (agent->stalled && (!oldest || now < oldest + PAXOS_STALL_US)) {
		agent->stalled = false;
		paxos_group_watch(group, now + PAXOS_STALL_US);
		paxos_notify_plain(group, PAXOS_NL_EVENT_RESUMED);
	}
	paxos_persist_cancel(group);
	agent->waiting = true;
	agent->pull = paxos_ack_request(info);
	agent->after = lsn;
	return 0;
}

/* With equal disks, a member can catch up only if it writes more at a time than the others. */
static size_t persist_limit(const struct paxos_group *group, const struct nlattr *bytes)
{
	const u64 heard = group->netlink.transfer.heard;
	u32 limit;

	if (!bytes)
		return PULL_DEFAULT;
	limit = min(nla_get_u32(bytes), PULL_MAX);
	return heard && group->core.now < heard + PAXOS_TRANSFER_US ? limit : limit / 2;
}

/* With room for about @size bytes, or for as much as is contiguous. A draft holds the least. */
static struct sk_buff *persist_alloc(size_t size)
{
	struct sk_buff *skb;

	for (; size > PAXOS_DRAFT_MAX; size /= 2) {
		skb = genlmsg_new(size, GFP_NOWAIT | __GFP_NOWARN);
		if (!skb)
			continue;
		/* kmalloc() rounds up to a power of two. */
		skb_reserve(skb, (skb_tailroom(skb) -
				  nlmsg_total_size(genlmsg_total_size(size))) & ~7);
		return skb;
	}
	return paxos_msg_new(PAXOS_DRAFT_MAX - NLMSG_HDRLEN - GENL_HDRLEN, GFP_NOIO | __GFP_NOWARN);
}

int paxos_nl_pull(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];
	struct sk_buff *answer = NULL;
	size_t size = 0;
	int err;

	if (PAXOS_LACKS(info, PAXOS_A_LSN, "the last durable lsn"))
		return -EINVAL;

	paxos_group_lock(group);
	err = paxos_agent_check(group, info);
	if (!err)
		err = persist_acknowledge(group, info,
					  nla_get_u64(info->attrs[PAXOS_A_LSN]));
	if (!err && persist_due(group))
		size = persist_measure(group, persist_limit(group, info->attrs[PAXOS_A_BATCH]));
	if (size > PULL_ATOMIC) {
		/*
		 * Many records have piled up. Allocate memory for all of them
		 * without the lock, but do not wait for pages that may be
		 * written back through this very group.
		 */
		group->netlink.agent.retry = paxos_now() + RETRY_US;
		paxos_group_watch(group, group->netlink.agent.retry);
		paxos_group_unlock(group);
		answer = persist_alloc(size);
		paxos_group_lock(group);
		if (answer && group->netlink.agent.waiting &&
		    group->netlink.agent.portid == info->snd_portid) {
			answer = persist_fill(group, answer);
		} else {
			paxos_msg_free(answer);
			answer = NULL;
		}
		group->netlink.agent.retry = 0;
	}
	paxos_group_unlock(group);

	if (answer) {
		local_bh_disable();
		paxos_persist_give(group, answer, info->snd_portid);
		local_bh_enable();
	}
	return err ?: paxos_ack_later(info);
}
