// SPDX-License-Identifier: GPL-2.0
#include <linux/minmax.h>
#include <linux/slab.h>
#include <linux/string.h>
#include "kv/netlink/netlink.h"

/*
 * A netlink watch pulls: each command names the place that the last answer
 * gave. So it can ask again for an answer that was lost, and a slow reader
 * delays nobody. If history is compacted that the watch has not seen, it is
 * told so.
 */
#define WATCH_MAX_MS	60000U
#define ANSWER_STEPS	32	/* for kv_step(): a look and an answer */

/**
 * struct kv_watch - a netlink command that waits for something to happen
 * @sleeper: its keys, which are in @key, and its position
 * @aside: while a worker looks through the history for it
 * @turn: in &kv_replica.watches
 * @node: in &kv_replica.starting, in &kv_replica.woken, or in no list
 * @until: when its time is over, in kv_now_ms()
 * @request: header of the command
 * @pass: of the command, with a reference
 * @places: of its struct kv_rank
 * @waits: it is not to be answered as soon as it has seen all there is
 * @question: the first one to a quorum that can tell where it begins
 * @before: show the pairs before, too
 * @large: as in struct kv_answer
 * @long_keys: as in struct kv_answer
 * @key: followed by the end of the range
 */
struct kv_watch {
	struct kv_sleeper sleeper;
	struct kv_aside aside;
	struct kv_node turn;
	struct list_head node;
	u64 until;
	struct nlmsghdr request;
	struct kv_pass *pass;
	u8 places;
	bool waits;
	u64 question;
	bool before;
	bool large;
	bool long_keys;
	u8 key[];
};

#define turn_watch(at)	container_of(at, struct kv_watch, turn)

static void watch_free(struct kv_watch *watch)
{
	kv_pass_put(watch->pass);
	kfree(watch);
}

static void watch_end(struct kv_replica *replica, const struct kv_watch *watch, int err,
		      const struct netlink_ext_ack *extack)
{
	if (!kv_socket_closed(watch->pass->socket))
		kv_answer_end(replica->net, &watch->request, err, extack);
}

/* Look at a part of the history, from @position on. */
static int watch_look(struct kv_replica *replica, struct kv_watch *watch,
		      struct kv_position *position, struct kv_pairs *pairs)
{
	int count;

	pairs->history = watch->before ? replica->store : NULL;
	pairs->large = watch->large;
	pairs->long_keys = watch->long_keys;
	pairs->size = 0;
	count = kv_watch(replica->store, position, &watch->sleeper.span,
			 kv_pairs_found, pairs);
	return !count && pairs->refused ? -EMSGSIZE : count;
}

static int answer_new(const struct kv_replica *replica,
		      const struct kv_watch *watch, const struct kv_pairs *pairs,
		      struct kv_answer *answer)
{
	return kv_answer_new(answer, replica->net, watch->request.nlmsg_pid,
			     watch->request.nlmsg_seq, PAXOS_KV_CMD_WATCH,
			     KV_ANSWER + pairs->size);
}

/*
 * 1: answered; 0: there is nothing yet; or an error. A user who gets revision 0
 * asks for the same again.
 */
static int watch_answer(struct kv_replica *replica, struct kv_watch *watch,
			bool over, u32 *steps)
{
	struct kv_position *position = &watch->sleeper.position;
	struct kv_pairs pairs = { .size = 0 };
	struct kv_position next = *position;
	struct kv_answer answer;
	int err = 0;

	if (kv_socket_closed(watch->pass->socket))
		return 1;
	/* asking again shows what the new rules allow */
	if (kv_pass_void(watch->pass))
		over = true;
	else if (next.revision)
		err = watch_look(replica, watch, &next, &pairs);
	/* if the time is over, the user hears of an error when asking again */
	if (err < 0 && !over)
		return err;
	if (!pairs.size)
		*position = next;
	if (!pairs.size && !over)
		return 0;
	err = answer_new(replica, watch, &pairs, &answer);
	/* if there is no memory for more, the user is told to ask again */
	if (err && over) {
		pairs.size = 0;
		err = answer_new(replica, watch, &pairs, &answer);
	}
	if (err)
		return err;
	pairs.skb = answer.skb;
	if (pairs.size)
		watch_look(replica, watch, position, &pairs);
	err = kv_put_u64(answer.skb, PAXOS_KV_A_REVISION, position->revision) ?:
	      nla_put_u32(answer.skb, PAXOS_KV_A_SUB, position->sub);
	*steps += pairs.size / 256;
	return kv_nl_answer_send(&answer, err) ?: 1;
}

/* @err: why it was not answered, or 0 */
static void watch_drop(struct kv_replica *replica, struct kv_watch *watch,
		       int err)
{
	struct netlink_ext_ack extack = { ._msg = NULL };

	if (err)
		kv_refuse(&extack, err);
	watch_end(replica, watch, err, &extack);
	kv_rouse(replica, &watch->sleeper);
	kv_tree_remove(&replica->watches, &watch->turn, NULL);
	list_del(&watch->node);
	replica->n_watches--;
	watch_free(watch);
}

static int turn_order(const struct kv_node *node, const void *until)
{
	return kv_order_numbers(turn_watch(node)->until, *(const u64 *)until);
}

static void watch_until(struct kv_replica *replica, struct kv_watch *watch,
			u64 until)
{
	watch->until = until;
	kv_tree_insert(&replica->watches, &watch->turn, turn_order, &until, NULL);
}

static void watch_wake(struct kv_replica *replica, struct kv_sleeper *sleeper)
{
	list_move_tail(&container_of(sleeper, struct kv_watch, sleeper)->node,
		       &replica->woken);
}

/*
 * Answer @watch if it has events or its time is @over, or let it go on waiting. A
 * watch that has met an error is told so when it asks again. If there is no memory
 * for any answer, the next tick tries again.
 */
static void watch_serve(struct kv_replica *replica, struct kv_watch *watch,
			bool over, u32 *steps)
{
	struct kv_sleeper *sleeper = &watch->sleeper;
	int err;

	kv_rouse(replica, sleeper);
	list_del_init(&watch->node);
	err = watch_answer(replica, watch, over, steps);
	if (err < 0 && err != -ENOBUFS && !over)
		err = watch_answer(replica, watch, true, steps);
	/* after a lost answer it has passed events that nobody saw */
	if (err == 1 || err == -ENOBUFS) {
		watch_drop(replica, watch, min(err, 0));
	} else if (err) {
		kv_tree_remove(&replica->watches, &watch->turn, NULL);
		watch_until(replica, watch, kv_now_ms() + 1);
	} else if (sleeper->position.revision <= replica->store->applied) {
		watch_wake(replica, sleeper);
	} else {
		kv_sleep(replica, sleeper);
	}
}

/* Answer the watches that were woken. It may rest. */
void kv_watches_tell(struct kv_replica *replica)
{
	struct kv_watch *watch;
	u32 steps = 0;

	lockdep_assert_held(&replica->mutex);
	while ((watch = list_first_entry_or_null(&replica->woken, struct kv_watch,
						 node))) {
		watch_serve(replica, watch, false, &steps);
		kv_step(replica->store, &steps, ANSWER_STEPS);
	}
}

/* End the watches whose socket or rules are gone. It may rest. */
void kv_watches_review(struct kv_replica *replica)
{
	struct kv_watch *watch;
	struct kv_node *node;

	lockdep_assert_held(&replica->mutex);
	WRITE_ONCE(replica->access.review, false);
	for (node = kv_tree_end(replica->watches.root, 0); node; node = kv_tree_step(node, 1)) {
		watch = turn_watch(node);
		if (watch->pass->rules && kv_pass_void(watch->pass))
			watch_wake(replica, &watch->sleeper);
	}
	kv_watches_tell(replica);
}

/* Answer those whose time is over. It may rest. */
void kv_watches_tick(struct kv_replica *replica)
{
	u64 now = kv_now_ms();
	struct kv_node *first;
	u32 steps = 0;

	lockdep_assert_held(&replica->mutex);
	while ((first = kv_tree_end(replica->watches.root, 0)) &&
	       turn_watch(first)->until <= now) {
		watch_serve(replica, turn_watch(first), true, &steps);
		kv_step(replica->store, &steps, ANSWER_STEPS);
	}
}

/* Answer all watches, with what they have. */
void kv_watches_end(struct kv_replica *replica)
{
	struct kv_watch *watch;
	u32 steps = 0;

	lockdep_assert_held(&replica->mutex);
	while (replica->watches.root) {
		watch = turn_watch(replica->watches.root);
		kv_rouse(replica, &watch->sleeper);
		watch_drop(replica, watch,
			   min(watch_answer(replica, watch, true, &steps), 0));
		cond_resched();
	}
}

/* @watch has seen all that was applied, or does not know where to begin. */
static void watch_wait(struct kv_replica *replica, struct kv_watch *watch)
{
	watch_until(replica, watch, watch->until);
	replica->n_watches++;
	kv_wake_eager(replica);
	if (watch->sleeper.position.revision) {
		kv_sleep(replica, &watch->sleeper);
	} else {
		list_add_tail(&watch->node, &replica->starting);
		watch->question = replica->asked;
		replica->unasked = true;
		kv_barrier_ask(replica);
	}
}

static void watch_go_on(struct kv_replica *replica, struct kv_aside *aside);

/*
 * Look at a new watch. If there is no end after so many @looks, set it aside; 0:
 * never. Returns 0: it will be answered later; 1: it was answered; or an error.
 */
static int watch_begin(struct kv_replica *replica, struct kv_watch *watch,
		       u32 looks, struct netlink_ext_ack *extack)
{
	struct kv_position *position = &watch->sleeper.position;
	u32 steps = 0;
	u64 first;
	bool more;
	int err, over;

	do {
		/* all of the history at once would delay apply() */
		mutex_lock(&replica->mutex);
		over = replica->error;
		if (!position->revision && replica->caught_up &&
		    replica->quorum)
			position->revision = replica->store->applied + 1;
		if (!over && replica->n_watches >= KV_WATCHES_MAX + watch->places)
			over = -EAGAIN;
		err = over ?: watch_answer(replica, watch, false, &steps);
		first = replica->store->watched;
		more = !err && position->revision &&
		       position->revision <= replica->store->applied;
		/* it has to be found out where "now" is, so that waits */
		if (!err && !more && !watch->waits && position->revision)
			err = watch_answer(replica, watch, true, &steps);
		if (!err && !more)
			watch_wait(replica, watch);
		if (more && looks && !--looks)
			more = !kv_set_aside(replica, &watch->aside, watch_go_on);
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

static void watch_go_on(struct kv_replica *replica, struct kv_aside *aside)
{
	struct kv_watch *watch = container_of(aside, struct kv_watch, aside);
	struct netlink_ext_ack extack = { ._msg = NULL };
	int err = kv_replica_able(replica);

	err = err ? kv_refuse(&extack, err) : watch_begin(replica, watch, 0, &extack);
	if (!err)
		return;
	watch_end(replica, watch, min(err, 0), &extack);
	watch_free(watch);
}

/*
 * A watch without a revision wants what happens from now on. That is not what
 * this host has yet to apply, which is the whole history if it has just begun
 * to hold the store. So until the host has caught up, such watches wait.
 *
 * Now the oldest question has its answer, @slot, and that was applied. If batches have
 * followed it already, "now" is a little later. It may rest.
 */
void kv_watches_start(struct kv_replica *replica, u64 slot)
{
	struct kv_watch *watch, *next;

	lockdep_assert_held(&replica->mutex);
	replica->caught_up = true;
	list_for_each_entry_safe(watch, next, &replica->starting, node) {
		if (watch->question > replica->answered)
			continue;
		watch->sleeper.position.revision = slot + replica->store->lead + 1;
		watch_wake(replica, &watch->sleeper);
	}
	kv_watches_tell(replica);
}

/* Somebody who cannot claim an item must not be woken in a worker's stead. */
static bool may_work(const struct kv_get *get)
{
	const struct kv_prefix queue = {
		.key = get->range.prefix, .len = get->range.prefix_len, .write = true,
	};
	const struct kv_scope scope = { .prefixes = &queue, .count = 1 };

	return !get->range.end && (!get->pass->rules || kv_scope_within(&scope, &get->pass->scope));
}

static struct kv_watch *watch_new(const struct genl_info *info,
				  const struct kv_get *get, u32 timeout)
{
	const struct kv_range *range = &get->range;
	struct nlattr *sub = info->attrs[PAXOS_KV_A_SUB];
	struct kv_watch *watch;

	watch = kzalloc(sizeof(*watch) + range->prefix_len + range->end_len,
			GFP_KERNEL_ACCOUNT);
	if (!watch)
		return NULL;
	watch->request = paxos_ack_request(info);
	watch->pass = kv_pass_hold(get->pass);
	watch->until = kv_now_ms() + timeout;
	watch->waits = timeout > 1;
	watch->places = kv_nl_rank(info).places;
	INIT_LIST_HEAD(&watch->node);
	watch->sleeper.wake = watch_wake;
	watch->sleeper.worker = kv_nl_flag(info->attrs[PAXOS_KV_A_WORKER]) && may_work(get);
	watch->sleeper.rank = info->snd_portid;
	watch->sleeper.socket = watch->pass->socket;
	watch->sleeper.position.revision = range->revision;
	watch->sleeper.position.sub = sub ? nla_get_u32(sub) : 0;
	watch->before = kv_nl_flag(info->attrs[PAXOS_KV_A_BEFORE]);
	watch->large = get->large;
	watch->long_keys = get->long_keys;
	watch->sleeper.span = (struct kv_span){
		.key = watch->key,
		.key_len = range->prefix_len,
		.end = watch->key + range->prefix_len,
		.end_len = range->end_len,
		.reach = range->end ? KV_REACH_BELOW :
			 get->exact ? KV_REACH_EXACT : KV_REACH_PREFIX,
	};
	memcpy(watch->key, range->prefix, range->prefix_len);
	if (range->end)
		memcpy(watch->key + range->prefix_len, range->end, range->end_len);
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
	if (kv_pass_read(info->user_ptr[1], &get, info->extack))
		return -EPERM;
	/* limited, because the socket may be closed meanwhile */
	timeout = min(nla_get_u32(info->attrs[PAXOS_KV_A_TIMEOUT]),
		      WATCH_MAX_MS);
	watch = watch_new(info, &get, timeout);
	if (!watch)
		return kv_refuse(info->extack, -ENOMEM);
	err = watch_begin(replica, watch, KV_SLICE / KV_SCAN_MAX, info->extack);
	if (!err)
		return paxos_ack_later(info);
	watch_free(watch);
	return min(err, 0);
}
