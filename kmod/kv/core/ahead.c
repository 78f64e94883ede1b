// SPDX-License-Identifier: GPL-2.0
#include <linux/errno.h>
#include <linux/minmax.h>
#include "internal.h"

/*
 * A keep need not wait until the entries before it are applied. Only KV_REVOKE
 * ends a lease, except that of a claim. So if a lease exists, and none of those entries
 * may revoke it, the keep will succeed. Nothing here changes the state: the keep is
 * still applied in its turn.
 *
 * A renewal in the leader's memory has no turn. It must allow for every entry that the leader
 * has proposed, chosen or not: kv_foresee().
 */

static bool lease_claims(const struct kv_lease *lease)
{
	return !list_empty(&lease->versions) &&
	       list_version(lease->versions.next)->revision == lease->id;
}

static bool lease_certain(const struct kv_store *store,
			  const struct kv_lease *lease)
{
	return lease && lease->doubt <= kv_slot(store) && !lease_claims(lease);
}

/*
 * The lease may not exist yet, or may be another one with the same id by then. So
 * the doubt extends to all leases that are granted until this slot is applied.
 */
static void ahead_doubt(struct kv_store *store, u64 slot, struct kv_lease *lease)
{
	store->doubt = max(store->doubt, slot);
	if (lease)
		lease->doubt = max(lease->doubt, slot);
}

/* The revision in which @lease was last renewed, or at most that in which it will be. */
static u64 ahead_renewed(const struct kv_store *store, const struct kv_lease *lease)
{
	return lease->ahead > kv_slot(store) ? lease->ahead + store->lead : lease->renewed;
}

static void ahead_revoke(struct kv_store *store, u64 slot,
			 const struct kv_entry *entry)
{
	struct kv_lease *lease = kv_lease_find(store, entry->number);

	if (!lease_certain(store, lease) || !entry->only ||
	    entry->only >= ahead_renewed(store, lease))
		ahead_doubt(store, slot, lease);
}

static bool ahead_keep(struct kv_store *store, u64 slot, u64 id)
{
	struct kv_lease *lease = kv_lease_find(store, id);

	if (!lease_certain(store, lease))
		return false;
	lease->ahead = slot;
	if (store->renew)
		store->renew(store, lease);
	return true;
}

/**
 * kv_ahead() - look at a value that was chosen, but not applied yet
 * @store: may be resting in kv_apply()
 * @slot: of the next value after both kv_slot() and @store->ahead. That may
 *        be the one which is being applied
 * @bytes: the value, or its first KV_KEEPS_SIZE bytes
 * @len: of the whole value
 * @result: gets the type, instance and seq of a keep; and for KV_KEEP, the lease
 *
 * Return: how many leases it will certainly keep: their &kv_lease.ahead is @slot.
 * -EPROTO: it is of a later version, so nothing after it can be known.
 */
int kv_ahead(struct kv_store *store, u64 slot, const void *bytes, u32 len,
	     struct kv_result *result)
{
	struct kv_entry entry;
	int kept = 0;
	u32 i;

	if (kv_entry_level(bytes, len) > KV_VERSION)
		return -EPROTO;
	store->ahead = slot;
	if (len > KV_KEEPS_SIZE || !kv_entry_ours(bytes, len) ||
	    kv_entry_decode(bytes, len, &entry))
		return 0;
	*result = (struct kv_result){
		.type = entry.type,
		.instance = entry.instance,
		.seq = entry.seq,
	};
	switch (entry.type) {
	case KV_REVOKE:
		ahead_revoke(store, slot, &entry);
		break;
	case KV_KEEP:
		result->lease = entry.number;
		kept = ahead_keep(store, slot, entry.number);
		break;
	case KV_KEEPS:
		for (i = 0; i < entry.number; i++)
			kept += ahead_keep(store, slot, kv_entry_lease(&entry, i));
		break;
	}
	return kept;
}

/* An ack or a release ends the lease of its claim. */
static void foresee_claims(struct kv_store *store, u64 slot, const struct kv_entry *txn)
{
	u32 left = txn->count[KV_IF] + txn->count[KV_THEN] + txn->count[KV_ELSE];
	struct kv_items items = kv_entry_items(txn);
	const struct kv_version *claim;
	struct kv_item item;

	while (left--) {
		kv_items_next(&items, &item);
		if (item.target || (item.what != KV_ACK && item.what != KV_RELEASE))
			continue;
		claim = kv_key_current(kv_key_find(store, item.key, item.key_len));
		ahead_doubt(store, slot, claim ? kv_lease_find(store, claim->lease) : NULL);
	}
}

/**
 * kv_foresee() - look at a value that may be chosen, for kv_lease_lasts()
 * @store: may be resting in kv_apply()
 * @slot: of the next value after both kv_slot() and @store->foreseen
 * @bytes: the value, or its first KV_KEEPS_SIZE bytes
 * @len: of the whole value
 */
void kv_foresee(struct kv_store *store, u64 slot, const void *bytes, u32 len)
{
	struct kv_header header;
	struct kv_entry entry;

	store->foreseen = slot;
	if (len < sizeof(header) || !kv_entry_ours(bytes, len))
		return;
	memcpy(&header, bytes, sizeof(header));
	if (header.type == KV_TXNS || (header.type == KV_TXN && header.version < KV_VERSION_QUEUES))
		return;
	if (len > KV_KEEPS_SIZE || header.type == KV_FRAGMENT)
		store->unseen = max(store->unseen, slot);
	else if (kv_entry_decode(bytes, len, &entry))
		return;
	else if (entry.type == KV_REVOKE || entry.type == KV_RETIME)
		ahead_revoke(store, slot, &entry);
	else if (entry.type == KV_TXN)
		foresee_claims(store, slot, &entry);
}

/* Is it certain that no value which kv_foresee() has seen ends or shortens @lease? */
bool kv_lease_lasts(const struct kv_store *store, const struct kv_lease *lease)
{
	return lease->doubt <= kv_slot(store) &&
	       (store->unseen <= kv_slot(store) || !lease_claims(lease));
}
