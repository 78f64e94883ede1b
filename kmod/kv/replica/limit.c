// SPDX-License-Identifier: GPL-2.0
#include <linux/math64.h>
#include <linux/mm.h>
#include "kv/replica/replica.h"

/* How much a store may hold, and how full it is. */

/* The state of the store on this host; an error if the store is useless now. */
int kv_info(struct kv_replica *replica, struct paxos_kv_info *info, u64 *lead)
{
	const struct kv_store *store;
	u64 kept;
	int err;

	mutex_lock(&replica->mutex);
	err = kv_replica_able(replica);
	store = replica->store;
	*lead = store->lead;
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
enum kv_limit kv_limit_how(u64 bytes)
{
	return bytes == KV_LIMIT_DEFAULT ? KV_LIMIT_MEANT : KV_LIMIT_PLAIN;
}
