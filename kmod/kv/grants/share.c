// SPDX-License-Identifier: GPL-2.0
#include "kv/grants/grants.h"

/*
 * When a user with grants may have a turn. Commands wait for one in netlink/turn.c.
 *
 * The log is first in, first out, so whoever keeps it full delays everybody. While several
 * users are active, each may have only a share of bytes under way. How much the network and
 * the disks take without a queue is found by trying, as in TCP Vegas.
 */
#define SLACK_US	500		/* a change is late after twice the best time, and this */
#define ACTIVE_MS	250		/* an occasional request is not to slow others for long */
#define TRIAL_MS	10000		/* then the best time is measured again */

/* A batch counts as much as its transactions. One with too many will be refused. */
static u32 turn_count(const struct genl_info *info)
{
	const struct nlattr *attr;
	u32 count = 1;
	int rest;

	if (info->attrs[PAXOS_KV_A_NEXT])
		nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rest)
			count += nla_type(attr) == PAXOS_KV_A_NEXT;
	return min_t(u32, count, PAXOS_KV_TXNS_MAX);
}

static u32 turn_bytes(const struct genl_info *info, u32 count)
{
	if (info->genlhdr->cmd == PAXOS_KV_CMD_GET || info->genlhdr->cmd == PAXOS_KV_CMD_BARRIER)
		return 0;
	return count * KV_CHANGE_BYTES + min_t(u32, info->nlhdr->nlmsg_len, KV_TXN_MAX);
}

static bool account_fits(const struct kv_account *account, u32 count, u32 bytes, u32 share)
{
	const u32 used = atomic_read(&account->used[KV_USE_BYTES]);

	if (atomic_read(&account->used[KV_USE_TURNS]) + count >
	    kv_account_limit(account, KV_USE_TURNS))
		return false;
	return !bytes || !used ||
	       used + bytes <= min(share, kv_account_limit(account, KV_USE_BYTES));
}

/* Count the command @info as under way. False: it has to wait. */
bool kv_turn_take(struct kv_replica *replica, const struct genl_info *info)
{
	struct kv_turns *turns = &replica->turns;
	struct kv_pass *pass = info->user_ptr[1];
	const u32 count = turn_count(info), bytes = turn_bytes(info, count);
	const u64 now = kv_now_ms();
	const bool shared = now < turns->shared_until;

	lockdep_assert_held(&turns->mutex);
	if (turns->jammed ||
	    !account_fits(pass->account, count, bytes, shared ? READ_ONCE(turns->share) : U32_MAX))
		return false;
	turns->jammed = !account_fits(pass->account->all, count, bytes, U32_MAX);
	if (turns->jammed)
		return false;
	/* these cannot fail: they are charged only here */
	kv_account_charge(pass->account, KV_USE_TURNS, count, NULL);
	kv_account_charge(pass->account, KV_USE_BYTES, bytes, NULL);
	pass->use = KV_USE_TURNS;
	pass->rest = count - 1;
	pass->bytes = bytes;
	pass->replica = replica;
	pass->begun = shared ? ktime_get() : 0;
	if (!uid_eq(turns->last, pass->account->uid))
		turns->shared_until = turns->last_until;
	turns->last = pass->account->uid;
	turns->last_until = now + ACTIVE_MS;
	return true;
}

/* The change of @pass, which began while users shared the log, was just applied. */
void kv_turn_applied(const struct kv_pass *pass)
{
	struct kv_turns *turns = &pass->replica->turns;
	const ktime_t now = ktime_get();
	const s64 us = ktime_to_us(now - pass->begun);
	u32 share = turns->share, step = min(pass->bytes / 2, share / 8);

	lockdep_assert_held(&pass->replica->mutex);
	if (pass->begun < turns->trial)
		return;
	turns->best_us = min(turns->best_us, us);
	if (!turns->trial || ktime_to_ms(now - turns->trial) > TRIAL_MS) {
		turns->trial = now;
		turns->best_us = us;
		share = KV_SHARE_MIN;
	} else if (us > 2 * turns->best_us + SLACK_US) {
		share = max_t(u32, share - step, KV_SHARE_MIN);
	} else if (atomic_read(&pass->account->used[KV_USE_BYTES]) > share / 2) {
		share += step;
	}
	WRITE_ONCE(turns->share, share);
}

/* Look at the lines again. @replica is entered, or is not closed yet. */
void kv_turns_kick(struct kv_replica *replica)
{
	/* either we see a new line, or the work that kv_turn() queues sees what has changed */
	smp_mb();
	if (!list_empty(&replica->turns.round))
		queue_work(replica->errands, &replica->turns.work);
}
