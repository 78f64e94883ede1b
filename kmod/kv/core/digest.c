// SPDX-License-Identifier: GPL-2.0
#include "../../core/fold.h"
#include "internal.h"

/*
 * &kv_store.sum adds up a hash of each version that counts, each lease and each
 * fragment. So it follows a change at the cost of that change, and the order in
 * which things came or were loaded does not matter.
 *
 * It finds members that have applied the log differently. Memory that changes after
 * it was hashed shows only in what is computed from it, or once a snapshot of it is
 * loaded. If any result here changes, raise KV_DIGEST_VERSION.
 */
enum {
	HASH_VERSION = 1,
	HASH_LEASE,
	HASH_FRAGMENT,
	HASH_STORE,
	HASH_STORE_MEANT,
};

/* Without this, small differences in two terms of the sum could cancel out. */
static u64 hash_end(u64 hash)
{
	hash = paxos_fold(hash, hash >> 32, 0);
	return hash ^ hash >> 32;
}

u64 kv_version_hash(const struct kv_version *version)
{
	const struct kv_name notify = kv_version_notify(version);
	const struct kv_key *key = version->key;
	u64 hash;

	hash = paxos_fold(HASH_VERSION, (u64)version->value_len << 32 | version->sub,
			  (u64)notify.len << 16 | key->len);
	hash = paxos_fold(hash, version->revision, 0);
	hash = paxos_fold(hash, version->create, 0);
	hash = paxos_fold(hash, version->version, version->lease);
	hash = paxos_fold_bytes(hash, key->name, key->len);
	hash = paxos_fold_bytes(hash, version->value, version->value_len);
	if (notify.len)
		hash = paxos_fold_bytes(hash, notify.bytes, notify.len);
	return hash_end(hash);
}

u64 kv_lease_hash(const struct kv_lease *lease)
{
	return hash_end(paxos_fold(paxos_fold(HASH_LEASE, lease->id, 0), lease->ttl,
				   lease->renewed));
}

u64 kv_fragment_hash(const struct kv_fragment *fragment)
{
	u64 hash = paxos_fold(HASH_FRAGMENT, fragment->instance, fragment->seq);

	hash = paxos_fold(hash, fragment->slot, (u64)fragment->total << 32 | fragment->index);
	return hash_end(paxos_fold_bytes(hash, fragment->bytes, KV_FRAGMENT_LEN));
}

/**
 * kv_digest() - a number that is the same for stores with the same state
 * @store: not in the middle of an entry
 *
 * &kv_store.applied is left out: the snapshot of an unused store does not have it.
 *
 * Return: the digest; 0 until kv_sweep() has passed what was compacted, and while
 * &kv_store.history_unsaid is set: releases have saved that setting in two ways.
 */
u64 kv_digest(const struct kv_store *store)
{
	u64 hash;

	if (kv_past_due(store) || store->history_unsaid)
		return 0;
	hash = store->limit_meant ? HASH_STORE_MEANT : HASH_STORE;
	hash = paxos_fold(hash, store->sum, store->limit);
	hash = paxos_fold(hash, store->compacted, store->compacted ? store->watched : 0);
	hash = paxos_fold(hash, kv_history_auto(store) ? 0 : store->history_kept, 0);
	if (store->lead)
		hash = paxos_fold(hash, store->lead, 0);
	return hash_end(hash) ?: 1;
}
