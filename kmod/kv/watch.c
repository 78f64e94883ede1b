// SPDX-License-Identifier: GPL-2.0
#include <linux/jiffies.h>
#include <linux/minmax.h>
#include <linux/slab.h>
#include <linux/string.h>
#include "kv.h"

/*
 * A netlink watch pulls: each command names the place that the last answer
 * gave. So it can ask again for an answer that was lost, and a slow reader
 * delays nobody. If history is compacted that the watch has not seen, it is
 * told so.
 */
#define WATCH_MAX_MS	60000U

/* Events for the answer of a watch, or their size. */
struct events {
	const struct kv_watch *watch;
	struct kv_pairs pairs;
};

static int key_order(const struct kv_pair *pair, const u8 *key, u16 len)
{
	return memcmp(pair->key, key, min(pair->key_len, len)) ?:
	       (int)pair->key_len - (int)len;
}

/* Is the key within a range that has an end? */
static bool watch_covers(const struct kv_watch *watch,
			 const struct kv_pair *pair)
{
	const u8 *end = watch->key + watch->key_len;

	return key_order(pair, watch->key, watch->key_len) >= 0 &&
	       (!watch->end_len || key_order(pair, end, watch->end_len) < 0);
}

static bool watch_found(void *context, const struct kv_pair *pair)
{
	struct events *events = context;

	if (events->watch->ends && !watch_covers(events->watch, pair))
		return true;
	return kv_pairs_found(&events->pairs, pair);
}

/* Look at a part of the history, from @position on. */
static int watch_look(struct kv_replica *replica, struct kv_watch *watch,
		      struct kv_position *position, struct events *events)
{
	events->watch = watch;
	events->pairs.history = watch->before ? replica->store : NULL;
	events->pairs.size = 0;
	return kv_watch(replica->store, position, watch->key,
			watch->ends ? 0 : watch->key_len, watch->exact,
			watch_found, events);
}

static int answer_new(const struct kv_replica *replica,
		      const struct kv_watch *watch, const struct events *events,
		      struct kv_answer *answer)
{
	return kv_answer_new(answer, replica->net, watch->request.nlmsg_pid,
			     watch->request.nlmsg_seq, PAXOS_KV_CMD_WATCH,
			     KV_ANSWER + events->pairs.size);
}

/*
 * 1: answered; 0: there is nothing yet; or an error. A user who gets revision 0
 * asks for the same again.
 */
static int watch_answer(struct kv_replica *replica, struct kv_watch *watch,
			bool over)
{
	struct events events = { .pairs.size = 0 };
	struct kv_position next = watch->position;
	struct kv_answer answer;
	int err = 0;

	if (next.revision)
		err = watch_look(replica, watch, &next, &events);
	/* if the time is over, the user hears of an error when asking again */
	if (err < 0 && !over)
		return err;
	if (!events.pairs.size)
		watch->position = next;
	if (!events.pairs.size && !over)
		return 0;
	err = answer_new(replica, watch, &events, &answer);
	/* if there is no memory for more, the user is told to ask again */
	if (err && over) {
		events.pairs.size = 0;
		err = answer_new(replica, watch, &events, &answer);
	}
	if (err)
		return err;
	events.pairs.skb = answer.skb;
	if (events.pairs.size)
		watch_look(replica, watch, &watch->position, &events);
	err = nla_put_u64_64bit(answer.skb, PAXOS_KV_A_REVISION,
				watch->position.revision, PAXOS_KV_A_PAD) ?:
	      nla_put_u32(answer.skb, PAXOS_KV_A_SUB, watch->position.sub);
	if (WARN_ON_ONCE(err)) {
		nlmsg_free(answer.skb);
		return err;
	}
	return kv_answer_send(&answer) ?: 1;
}

/* @err: why it was not answered, or 0 */
static void watch_drop(struct kv_replica *replica, struct kv_watch *watch,
		       int err)
{
	struct netlink_ext_ack extack = { ._msg = NULL };

	if (err)
		kv_refuse(&extack, err);
	kv_answer_end(replica->net, &watch->request, err, &extack);
	list_del(&watch->node);
	replica->n_watches--;
	kfree(watch);
}

/*
 * Answer the watches that have events or whose time is over; if there is no
 * memory, do it at the next tick. A waiting watch is near the end of history.
 * If a compaction reaches it, it is told when it asks again.
 */
void kv_watches_tell(struct kv_replica *replica, bool over)
{
	struct kv_watch *watch, *next;
	bool late;
	int err;

	lockdep_assert_held(&replica->mutex);
	list_for_each_entry_safe(watch, next, &replica->watches, node) {
		late = over || time_after_eq(jiffies, watch->until);
		if (!late &&
		    watch->position.revision > replica->store->applied)
			continue;
		err = watch_answer(replica, watch, late);
		/* after a lost answer it has passed events that nobody saw */
		if (err == 1 || err == -ENOBUFS || over)
			watch_drop(replica, watch, min(err, 0));
	}
}

/*
 * Look at a new watch. 0: it waits; 1: it was answered, which happens at once
 * unless it may @wait; or an error.
 */
static int watch_begin(struct kv_replica *replica, struct kv_watch *watch,
		       bool wait, u8 places, struct netlink_ext_ack *extack)
{
	u64 first;
	bool more;
	int err, over;

	do {
		/* all of the history at once would delay apply() */
		mutex_lock(&replica->mutex);
		over = replica->error;
		if (!watch->position.revision && replica->caught_up &&
		    replica->quorum)
			watch->position.revision = replica->store->applied + 1;
		if (!over && replica->n_watches >= KV_WATCHES_MAX + places)
			over = -EAGAIN;
		err = over ?: watch_answer(replica, watch, false);
		first = replica->store->watched;
		more = !err && watch->position.revision &&
		       watch->position.revision <= replica->store->applied;
		/* it has to be found out where "now" is, so that waits */
		if (!err && !more && !wait && watch->position.revision)
			err = watch_answer(replica, watch, true);
		if (!err && !more) {
			list_add_tail(&watch->node, &replica->watches);
			replica->n_watches++;
			if (!watch->position.revision)
				kv_barrier_ask(replica);
		}
		mutex_unlock(&replica->mutex);
		cond_resched();
	} while (more);
	if (err == -ESTALE && !over)
		PAXOS_REFUSE_FMT(extack,
				 "compacted: history begins after revision %llu",
				 first - 1);
	else if (err < 0)
		kv_refuse(extack, err);
	return err;
}

/*
 * A watch without a revision wants what happens from now on. That is not what
 * this host has yet to apply, which is the whole history if it has just begun
 * to hold the store. So until the host has caught up, such watches wait. Are there
 * any?
 */
bool kv_watches_ask(struct kv_replica *replica)
{
	struct kv_watch *watch;
	bool any = false;

	lockdep_assert_held(&replica->mutex);
	list_for_each_entry(watch, &replica->watches, node) {
		if (watch->position.revision)
			continue;
		watch->asked = true;
		any = true;
	}
	return any;
}

/* Everything that was chosen before the question is here, and perhaps more. */
void kv_watches_start(struct kv_replica *replica)
{
	struct kv_watch *watch;

	lockdep_assert_held(&replica->mutex);
	replica->caught_up = true;
	list_for_each_entry(watch, &replica->watches, node)
		if (watch->asked && !watch->position.revision)
			watch->position.revision = replica->question.slot + 1;
}

static struct kv_watch *watch_new(const struct genl_info *info,
				  const struct kv_range *range, u32 timeout)
{
	struct nlattr *sub = info->attrs[PAXOS_KV_A_SUB];
	struct nlattr *before = info->attrs[PAXOS_KV_A_BEFORE];
	struct kv_watch *watch;

	watch = kzalloc(sizeof(*watch) + range->prefix_len + range->end_len,
			GFP_KERNEL_ACCOUNT);
	if (!watch)
		return NULL;
	watch->request = paxos_ack_request(info);
	watch->until = jiffies + msecs_to_jiffies(timeout);
	watch->position.revision = range->revision;
	watch->position.sub = sub ? nla_get_u32(sub) : 0;
	watch->before = before && nla_get_u8(before);
	watch->ends = range->end;
	watch->key_len = range->prefix_len;
	watch->end_len = range->end_len;
	memcpy(watch->key, range->prefix, range->prefix_len);
	if (range->end)
		memcpy(watch->key + watch->key_len, range->end, range->end_len);
	return watch;
}

int kv_nl_watch(struct sk_buff *skb, struct genl_info *info)
{
	struct kv_replica *replica = info->user_ptr[0];
	struct kv_watch *watch;
	struct kv_get get;
	u32 timeout;
	int err;

	if (PAXOS_LACKS(info, PAXOS_KV_A_TIMEOUT, "a timeout") ||
	    kv_get_parse(info->attrs, info->extack, &get))
		return -EINVAL;
	/* limited, because the socket may be closed meanwhile */
	timeout = min(nla_get_u32(info->attrs[PAXOS_KV_A_TIMEOUT]),
		      WATCH_MAX_MS);
	watch = watch_new(info, &get.range, timeout);
	if (!watch)
		return kv_refuse(info->extack, -ENOMEM);
	watch->exact = get.exact;
	err = watch_begin(replica, watch, timeout > 1, kv_nl_rank(info).places,
			  info->extack);
	if (!err)
		return paxos_ack_later(info);
	kfree(watch);
	return min(err, 0);
}
