// SPDX-License-Identifier: GPL-2.0
#include <linux/export.h>
#include "kv/api/api.h"

/* linux/paxos_kv.h: how much a store may hold, and how full it is. */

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
	u64 lead;
	int err = kv_info(kv->replica, info, &lead);

	return err == -ESTALE ? -ENOTRECOVERABLE : err;
}
EXPORT_SYMBOL_GPL(paxos_kv_info);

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
