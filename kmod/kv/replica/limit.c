// SPDX-License-Identifier: GPL-2.0
#include <linux/export.h>
#include <linux/math64.h>
#include <linux/mm.h>
#include "kv/kv.h"

/* linux/paxos_kv.h: how much a store may hold, and how full it is. */

/* The state of the store on this host; an error if the store is useless now. */
int kv_info(struct kv_replica *replica, struct paxos_kv_info *info)
{
	const struct kv_store *store;
	u64 kept;
	int err;

	mutex_lock(&replica->mutex);
	err = kv_replica_able(replica);
	store = replica->store;
	kept = store->history_kept;
	if (kept == KV_HISTORY_ALL || kept == KV_HISTORY_AUTO)
		kept = 0;
	*info = (struct paxos_kv_info){
		.revision = store->applied,
		.compacted = store->compacted,
		.used = store->used,
		.limit = store->limit,
		.revisions = kept & KV_HISTORY_MS ? 0 : kept,
		.period_ms = kept & KV_HISTORY_MS ? kept & ~KV_HISTORY_MS : 0,
		.leads = replica->led,
		.automatic = kv_history_auto(store),
		.full = replica->lacking &&
			!kv_can_fit(store, replica->lacking),
		.live = store->live,
	};
	mutex_unlock(&replica->mutex);
	return err;
}

/**
 * paxos_kv_info() - how full a store is, as far as this host knows
 * @kv: the store
 * @info: filled
 *
 * Context: Process context, sleeps. Not from done().
 * Return: 0; or -ESHUTDOWN, -ENOTRECOVERABLE, -EPROTO, -EBADMSG as in
 * linux/paxos_kv.h.
 */
int paxos_kv_info(struct paxos_kv *kv, struct paxos_kv_info *info)
{
	int err = kv_info(kv->replica, info);

	return err == -ESTALE ? -ENOTRECOVERABLE : err;
}
EXPORT_SYMBOL_GPL(paxos_kv_info);

/*
 * A store takes at most three times its limit plus 128 MiB. That must leave the host an
 * eighth of its RAM, and at least 256 MiB. agent/member/store_ram.h has the same rule.
 */
static u64 limit_highest(u64 ram_mib)
{
	const u64 spare = 128 + max_t(u64, ram_mib / 8, 256);

	return max_t(u64, div_u64(ram_mib - min(ram_mib, spare), 3) << 20, KV_LIMIT_DEFAULT);
}

/* May the limit become @bytes? It may always be lowered. */
int kv_limit_check(struct kv_replica *replica, u64 bytes,
		   struct netlink_ext_ack *extack)
{
	u64 ram_mib = (u64)totalram_pages() << PAGE_SHIFT >> 20, present;

	mutex_lock(&replica->mutex);
	present = replica->store->limit;
	mutex_unlock(&replica->mutex);
	if (bytes <= max(limit_highest(ram_mib), present))
		return 0;
	PAXOS_REFUSE_FMT(extack, "this host has %llu MiB of RAM, enough for a limit of %lluM",
			 ram_mib, limit_highest(ram_mib) >> 20);
	return -EFBIG;
}

/* Has an entry set the limit, for all that this host can tell? */
bool kv_limit_said(struct kv_replica *replica)
{
	bool said;

	mutex_lock(&replica->mutex);
	said = replica->store->limit_said;
	mutex_unlock(&replica->mutex);
	return said;
}

/* How to propose a limit of @bytes, so that no KV_LIMIT_INITIAL replaces it. */
enum kv_limit kv_limit_how(struct kv_replica *replica, u64 bytes)
{
	return bytes == KV_LIMIT_DEFAULT && kv_level(replica) >= 5 ? KV_LIMIT_MEANT :
								     KV_LIMIT_PLAIN;
}

/**
 * paxos_kv_limit() - set how much a store may hold, on all hosts
 * @kv: the store
 * @bytes: the limit, including history. Each version, key and lease counts 128
 *         bytes more than its own. When the limit is reached, nothing can be
 *         put, but everything can be deleted and compacted
 * @timeout_ms: as for paxos_kv_submit()
 *
 * Context: As paxos_kv_txn().
 * Return: As paxos_kv_txn(); -EINVAL: @bytes is 0; -EFBIG: it is higher than
 * before, and too high for this host's RAM (agent/docs/limits.md).
 */
int paxos_kv_limit(struct paxos_kv *kv, u64 bytes, u32 timeout_ms)
{
	return kv_limit_check(kv->replica, bytes, NULL) ?:
	       kv_user_numbers(kv, KV_LIMIT, bytes, NULL, timeout_ms);
}
EXPORT_SYMBOL_GPL(paxos_kv_limit);

/**
 * paxos_kv_history() - set how much history is kept, on all hosts
 * @kv: the store
 * @revisions: how many revisions to keep, or PAXOS_KV_HISTORY_AUTO for the
 *             default: as many as there is room for; or
 * @period_ms: for how long to keep them. If both are 0, all history is kept.
 *             What is older is compacted, an eighth of the limit at a time
 * @timeout_ms: as for paxos_kv_submit()
 *
 * Context: As paxos_kv_txn().
 * Return: As paxos_kv_txn(); -EINVAL: both were given, or a number exceeds
 * S64_MAX.
 */
int paxos_kv_history(struct paxos_kv *kv, u64 revisions, u64 period_ms,
		     u32 timeout_ms)
{
	u64 kept = revisions ?: period_ms;

	if ((revisions && period_ms) || kept & KV_HISTORY_MS)
		return -EINVAL;
	if (period_ms)
		kept |= KV_HISTORY_MS;
	return kv_user_numbers(kv, KV_HISTORY, kept ?: KV_HISTORY_ALL, NULL,
			       timeout_ms);
}
EXPORT_SYMBOL_GPL(paxos_kv_history);
