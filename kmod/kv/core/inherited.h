/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_INHERITED_H
#define _PAXOS_KV_INHERITED_H

/*
 * A lease that is older than PAXOS_KEYS_START comes from another cluster, where it may have
 * ended. So no host proposes an entry that renews it or adds a key to it, and it runs out.
 * Of the entries, only KV_KEEP_ALL knows this rule, so that older builds stay in step.
 */

#include "store.h"

#define KV_START_UNKNOWN	(~0ULL)

static inline bool kv_lease_inherited(const struct kv_lease *lease, u64 start)
{
	return (lease->id & KV_LEASE_CHOSEN ? lease->renewed : lease->id) < start;
}

u64 kv_start(const struct kv_store *store);
bool kv_entry_inherits(struct kv_store *store, u64 start, const u8 *bytes, u32 len);

#endif
