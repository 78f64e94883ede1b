// SPDX-License-Identifier: GPL-2.0
#include "kv/netlink/netlink.h"

/*
 * Users with grants take turns with the commands that wait for the group. One that is
 * beyond a limit is copied into its user's line, and a worker serves the lines round robin.
 * The sender does not sleep meanwhile, because it may have leases to renew.
 */
#define SWEEP_MS	50

/* A command that waits @until at most. @info points into @attrs and @message. */
struct turn {
	struct list_head node;
	u64 until;
	u32 size;
	struct genl_info info;
	struct nlattr *attrs[PAXOS_KV_A_MAX + 1];
	u8 message[];
};

/* @err: as doit() returns it */
static void turn_end(struct kv_replica *replica, struct turn *turn, int err,
		     const struct netlink_ext_ack *extack)
{
	const struct nlmsghdr request = paxos_ack_request(&turn->info);
	struct kv_pass *pass = turn->info.user_ptr[1];

	lockdep_assert_held(&replica->turns.mutex);
	list_del(&turn->node);
	if (list_empty(&pass->account->line))
		list_del(&pass->account->node);
	if (err != -EINTR && !kv_socket_closed(pass->socket))
		kv_answer_end(replica->net, &request, err, extack);
	kv_account_credit(pass->account, KV_USE_WAITING, turn->size);
	kv_pass_put(pass);
	kvfree(turn);
}

/* Why @turn is not to run any more, or 0. */
static int turn_over(struct kv_replica *replica, const struct turn *turn, u64 now,
		     struct netlink_ext_ack *extack)
{
	const struct kv_pass *pass = turn->info.user_ptr[1];
	int err = kv_replica_able(replica);

	if (err)
		return kv_refuse(extack, err);
	if (READ_ONCE(pass->rules->replaced))
		NL_SET_ERR_MSG(extack, "the grants have changed while this waited for its turn");
	else if (now >= turn->until)
		NL_SET_ERR_MSG(extack, "too many requests are under way: no turn came in time");
	else
		return 0;
	return -EAGAIN;
}

static void turns_sweep(struct kv_replica *replica, u64 now)
{
	struct netlink_ext_ack extack = { ._msg = NULL };
	struct kv_account *account, *next_account;
	struct turn *turn, *next;
	int err;

	replica->turns.swept = now;
	list_for_each_entry_safe(account, next_account, &replica->turns.round, node) {
		refcount_inc(&account->refs);
		list_for_each_entry_safe(turn, next, &account->line, node) {
			err = turn_over(replica, turn, now, &extack);
			if (err)
				turn_end(replica, turn, err, &extack);
			cond_resched();
		}
		kv_account_put(account);
	}
}

/* It stays in its line while it runs, so that later commands of its user do not overtake it. */
static struct turn *turn_next(struct kv_replica *replica)
{
	struct kv_turns *turns = &replica->turns;
	const u64 now = kv_now_ms();
	struct kv_account *account;
	struct turn *turn;

	if (now >= turns->swept + SWEEP_MS || READ_ONCE(replica->error))
		turns_sweep(replica, now);
	turns->jammed = false;
	list_for_each_entry(account, &turns->round, node) {
		turn = list_first_entry(&account->line, struct turn, node);
		if (kv_turn_take(replica, &turn->info)) {
			/* kv_turns_kick() may miss it meanwhile, but the work goes on anyway */
			list_del(&account->node);
			list_add_tail(&account->node, &turns->round);
			return turn;
		}
	}
	return NULL;
}

static void turns_work(struct work_struct *work)
{
	struct kv_replica *replica = container_of(work, struct kv_replica, turns.work);
	static struct sk_buff empty;	/* commands only look in it for the next one */
	struct turn *turn;
	int err;

	mutex_lock(&replica->turns.mutex);
	while ((turn = turn_next(replica))) {
		struct netlink_ext_ack extack = { ._msg = NULL };
		const u64 now = kv_now_ms();

		mutex_unlock(&replica->turns.mutex);
		turn->info.extack = &extack;
		*(u32 *)nla_data(turn->attrs[PAXOS_KV_A_TIMEOUT]) = turn->until - now;
		err = turn_over(replica, turn, now, &extack) ?: kv_nl_run(&empty, &turn->info);
		cond_resched();
		mutex_lock(&replica->turns.mutex);
		turn_end(replica, turn, err, &extack);
	}
	mutex_unlock(&replica->turns.mutex);
}

/* Put a copy of the command @info in its user's line. */
static int turn_await(struct kv_replica *replica, const struct genl_info *info)
{
	struct kv_pass *pass = info->user_ptr[1];
	const size_t len = sizeof(struct turn) + info->nlhdr->nlmsg_len;
	const u32 size = len + sizeof(*pass) + pass->scope.count * sizeof(struct kv_prefix);
	struct kv_account *account = pass->account;
	struct turn *turn;
	int i;

	if (kv_account_charge(account, KV_USE_WAITING, size, info->extack))
		return -EAGAIN;
	turn = kvmalloc(len, GFP_KERNEL);
	if (!turn) {
		kv_account_credit(account, KV_USE_WAITING, size);
		return kv_refuse(info->extack, -ENOMEM);
	}
	turn->until = kv_now_ms() + nla_get_u32(info->attrs[PAXOS_KV_A_TIMEOUT]);
	turn->size = size;
	turn->info = *info;
	turn->info.nlhdr = memcpy(turn->message, info->nlhdr, info->nlhdr->nlmsg_len);
	turn->info.genlhdr = nlmsg_data(turn->info.nlhdr);
	turn->info.attrs = turn->attrs;
	for (i = 0; i <= PAXOS_KV_A_MAX; i++)
		turn->attrs[i] = !info->attrs[i] ? NULL :
			(void *)&turn->message[(u8 *)info->attrs[i] - (const u8 *)info->nlhdr];
	kv_pass_hold(pass);
	if (list_empty(&account->line))
		list_add_tail(&account->node, &replica->turns.round);
	list_add_tail(&turn->node, &account->line);
	return paxos_ack_later(info);
}

/* Run the command @info of a user with grants, now or in its turn. Returns as doit(). */
int kv_turn(struct kv_replica *replica, struct sk_buff *skb, struct genl_info *info)
{
	const struct kv_pass *pass = info->user_ptr[1];
	int err = kv_replica_enter(replica);
	bool first, runs;

	if (err)
		return kv_refuse(info->extack, err);
	mutex_lock(&replica->turns.mutex);
	first = list_empty(&pass->account->line);
	runs = first && kv_turn_take(replica, info);
	if (!runs)
		err = turn_await(replica, info);
	mutex_unlock(&replica->turns.mutex);
	if (runs) {
		err = kv_nl_run(skb, info);
	} else if (first) {
		/* a turn may have ended unnoticed before there was a line */
		queue_work(replica->errands, &replica->turns.work);
		/* the reads before this one may have left it to ask for them */
		mutex_lock(&replica->mutex);
		kv_barrier_ask(replica);
		mutex_unlock(&replica->mutex);
	}
	kv_replica_leave(replica);
	return err;
}

void kv_turns_init(struct kv_turns *turns)
{
	mutex_init(&turns->mutex);
	INIT_LIST_HEAD(&turns->round);
	INIT_WORK(&turns->work, turns_work);
	turns->share = KV_SHARE_MIN;
}
