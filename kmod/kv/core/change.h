/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_CHANGE_H
#define _PAXOS_KV_CHANGE_H

#include "internal.h"

/**
 * struct change - an entry that is being applied
 * @store: changes
 * @result: so far
 * @slot: of the entry
 * @revision: that it makes
 * @next_txn: for &kv_store.next_txn
 * @first: the first version that it has made
 * @ended: the lease that it ends, if no key of that is left
 * @granted: the lease that a transaction has begun, on the same terms
 * @slack: how many bytes the current operation may add above the ceiling
 * @after: with KV_NO_SPACE: how many bytes the store would have had
 * @numbered: the key of an item, in place of which &kv_store.numbered counts
 * @notify: of the KV_NOTIFY before the current item; empty: there is none
 * @safe_deleted: &kv_result.deleted at the last KV_CHECKPOINT
 * @safe_sub: @sub at the last KV_CHECKPOINT
 * @sub: how many versions it has made
 * @steps: since the last rest
 * @numbered_len: of @numbered
 * @reserves: that it may use
 * @unreadable: status of the first KV_READABLE that failed. As in etcd, it counts
 *              only if all other operations succeed
 */
struct change {
	struct kv_store *store;
	struct kv_result *result;
	u64 slot;
	u64 revision;
	u32 next_txn;
	struct kv_version *first;
	struct kv_lease *ended;
	struct kv_lease *granted;
	u64 slack;
	u64 after;
	const u8 *numbered;
	struct kv_name notify;
	u64 safe_deleted;
	u32 safe_sub;
	u32 sub;
	u32 steps;
	u16 numbered_len;
	u8 reserves;
	u8 unreadable;
};

/* apply.c. These return 0, also after a refusal in &kv_result.status, or -ENOMEM. */
int kv_change_put(struct change *change, const struct kv_item *item, u64 create);
int kv_change_delete(struct change *change, struct kv_key *key);
int kv_change_revoke(struct change *change, struct kv_lease *lease);

/* queue.c */
int kv_queue_apply(struct change *change, const struct kv_item *item);

#endif
