// SPDX-License-Identifier: GPL-2.0
#include <linux/errno.h>
#include <linux/minmax.h>
#include <linux/string.h>
#include "internal.h"

/*
 * An entry is applied completely or not at all. Operations take effect one by
 * one, so that a later one sees what an earlier one did. If one fails,
 * apply_undo() removes the versions of this slot again.
 */

/*
 * An entry that is being applied. @before: bytes that were in use before it;
 * @sub: how many versions it has made.
 */
struct change {
	struct kv_store *store;
	struct kv_result *result;
	u64 slot;
	u64 before;
	u32 sub;
	u8 reserves;
};

static void apply_undo(struct change *change)
{
	struct kv_version *version;

	while (change->sub) {
		version = kv_history_seek(change->store, change->slot,
					  --change->sub);
		kv_rest(change->store);
		kv_version_unlink(change->store, version);
		kv_version_free(change->store, version);
	}
}

/*
 * Refuse an entry, as every member does: that is a status, not an error. Errors
 * are what only this member meets.
 */
static int apply_refuse(struct change *change, enum kv_status status)
{
	change->result->status = status;
	return 0;
}

static bool apply_fits(struct change *change, u64 cost)
{
	u64 after = change->store->used + cost;

	if (after <= kv_ceiling(change->store, change->reserves))
		return true;
	change->result->need = after - change->before;
	return false;
}

static int apply_put(struct change *change, const struct kv_item *item)
{
	struct kv_store *store = change->store;
	struct kv_key *key = kv_key_find(store, item->key, item->key_len);
	const struct kv_version *old = kv_key_current(key);
	const struct kv_version new = {
		.revision = change->slot,
		.sub = change->sub,
		.create = old ? old->create : change->slot,
		.version = old ? old->version + 1 : 1,
		.lease = item->number,
		.value_len = item->value_len,
	};
	u64 cost = KV_COST + item->value_len;
	int err;

	if (!key || !key->newest)
		cost += KV_COST + item->key_len;
	if (!apply_fits(change, cost))
		return apply_refuse(change, KV_NO_SPACE);
	if (new.lease && !kv_lease_find(store, new.lease))
		return apply_refuse(change, KV_NO_LEASE);
	err = kv_version_add(store, &new, item->key, item->key_len,
			     item->value);
	if (!err)
		change->sub++;
	return err;
}

/*
 * The version that marks a deletion may exceed the limit. There is at most one
 * for each put, and when there is no space left, deleting must still work.
 */
static int apply_delete(struct change *change, struct kv_key *key)
{
	const struct kv_version mark = {
		.revision = change->slot,
		.sub = change->sub,
	};
	int err;

	if (!kv_key_current(key))
		return 0;
	err = kv_version_add(change->store, &mark, kv_node_name(&key->node),
			     key->node.len, NULL);
	if (err)
		return err;
	change->sub++;
	change->result->deleted++;
	return 0;
}

/* Is @key, which is not below the one of @item, meant by it? */
static bool key_within(const struct kv_key *key, const struct kv_item *item)
{
	return item->what == KV_DELETE_RANGE || item->what == KV_GET_RANGE ?
	       kv_key_below(key, item->value, item->value_len) :
	       kv_key_has_prefix(key, item->key, item->key_len);
}

static int apply_delete_keys(struct change *change, const struct kv_item *item)
{
	struct kv_key *key;
	int err = 0;

	for (key = kv_key_seek(change->store, item->key, item->key_len);
	     !err && key && key_within(key, item); key = kv_key_next(key)) {
		err = apply_delete(change, key);
		kv_rest(change->store);
	}
	return err;
}

static void apply_get(struct change *change, const struct kv_item *item)
{
	struct kv_result *result = change->result;
	const struct kv_version *version;
	struct kv_pair pair;

	version = kv_key_current(kv_key_find(change->store, item->key,
					     item->key_len));
	if (!version || !result->found)
		return;
	kv_version_pair(version, &pair);
	result->found(result->context, &pair);
}

static void apply_get_keys(struct change *change, const struct kv_item *item)
{
	struct kv_result *result = change->result;
	const struct kv_version *version;
	const struct kv_key *key;
	struct kv_pair pair;
	u64 count = 0;

	if (!result->found)
		return;
	for (key = kv_key_seek(change->store, item->key, item->key_len);
	     key && key_within(key, item); key = kv_key_next(key)) {
		kv_rest(change->store);
		version = kv_key_current(key);
		if (!version)
			continue;
		kv_version_pair(version, &pair);
		if ((item->number && count++ == item->number) ||
		    !result->found(result->context, &pair))
			break;
	}
}

static int apply_operation(struct change *change, const struct kv_item *item)
{
	switch (item->what) {
	case KV_PUT:
		return apply_put(change, item);
	case KV_DELETE:
		return apply_delete(change,
				    kv_key_find(change->store, item->key,
						item->key_len));
	case KV_DELETE_PREFIX:
	case KV_DELETE_RANGE:
		return apply_delete_keys(change, item);
	case KV_GET:
		apply_get(change, item);
		return 0;
	case KV_GET_PREFIX:
	case KV_GET_RANGE:
		apply_get_keys(change, item);
		return 0;
	}
	return 0;
}

static int order_numbers(u64 a, u64 b)
{
	return a < b ? -1 : a > b;
}

static int order_bytes(const u8 *a, u32 a_len, const u8 *b, u32 b_len)
{
	int first = memcmp(a, b, min(a_len, b_len));

	return first ?: order_numbers(a_len, b_len);
}

/* Of a key; @version is NULL if it is missing. */
static bool version_holds(const struct kv_version *version,
			  const struct kv_item *item)
{
	int sign = 0;

	switch (item->target) {
	case KV_ON_VERSION:
	case KV_ON_RANGE_VERSION:
		sign = order_numbers(version ? version->version : 0,
				     item->number);
		break;
	case KV_ON_CREATE:
	case KV_ON_RANGE_CREATE:
		sign = order_numbers(version ? version->create : 0,
				     item->number);
		break;
	case KV_ON_MOD:
	case KV_ON_RANGE_MOD:
		sign = order_numbers(version ? version->revision : 0,
				     item->number);
		break;
	case KV_ON_LEASE:
	case KV_ON_RANGE_LEASE:
		sign = order_numbers(version ? version->lease : 0,
				     item->number);
		break;
	case KV_ON_VALUE:
		if (!version)
			return false;
		sign = order_bytes(version->value, version->value_len,
				   item->value, item->value_len);
		break;
	}
	switch (item->what) {
	case KV_EQUAL:
		return !sign;
	case KV_NOT_EQUAL:
		return sign;
	case KV_LESS:
		return sign < 0;
	default:
		return sign > 0;
	}
}

static bool condition_holds(const struct kv_store *store,
			    const struct kv_item *item)
{
	const struct kv_version *version;
	const struct kv_key *key;
	bool any = false;

	if (item->target <= KV_ON_VALUE) {
		key = kv_key_find(store, item->key, item->key_len);
		return version_holds(kv_key_current(key), item);
	}
	for (key = kv_key_seek(store, item->key, item->key_len);
	     key && kv_key_below(key, item->value, item->value_len);
	     key = kv_key_next(key)) {
		kv_rest(store);
		version = kv_key_current(key);
		if (version && !version_holds(version, item))
			return false;
		any |= !!version;
	}
	return any || version_holds(NULL, item);
}

static int apply_transaction(struct change *change,
			     const struct kv_entry *entry)
{
	struct kv_result *result = change->result;
	const u8 *at = entry->items;
	struct kv_item item;
	int section, i, err;
	bool taken;

	result->succeeded = true;
	for (i = 0; i < entry->count[KV_IF]; i++) {
		at = kv_entry_next(at, true, &item);
		result->succeeded &= condition_holds(change->store, &item);
	}
	for (section = KV_THEN; section < KV_SECTIONS; section++) {
		taken = section == KV_THEN ? result->succeeded :
					     !result->succeeded;
		for (i = 0; i < entry->count[section]; i++) {
			at = kv_entry_next(at, false, &item);
			if (!taken)
				continue;
			result->operation = i;
			err = apply_operation(change, &item);
			if (err || result->status)
				return err;
		}
	}
	result->empty = at == entry->items;
	return 0;
}

/* @id: 0: the slot, which no lease can have */
static int lease_grant(struct change *change, u64 ttl, u64 id)
{
	struct kv_store *store = change->store;

	if (id && kv_lease_find(store, id))
		return apply_refuse(change, KV_EXISTS);
	if (!apply_fits(change, KV_COST))
		return apply_refuse(change, KV_NO_SPACE);
	if (!id)
		id = change->slot;
	if (!kv_lease_add(store, id, ttl, change->slot))
		return -ENOMEM;
	change->result->lease = id;
	return 0;
}

/* KV_KEEP, or KV_RETIME */
static int lease_keep(struct change *change, const struct kv_entry *entry)
{
	struct kv_lease *lease = kv_lease_find(change->store, entry->number);

	if (!lease)
		return apply_refuse(change, KV_NO_LEASE);
	if (entry->type == KV_RETIME) {
		if (entry->ttl <= lease->ttl && lease->renewed != entry->only)
			return apply_refuse(change, KV_RENEWED);
		lease->ttl = entry->ttl;
	}
	lease->renewed = change->slot;
	change->result->lease = lease->id;
	return 0;
}

/*
 * End a lease, because its holder asks for it or because its time is over. In
 * the second case, @only is the last renewal that the proposer knew. If the
 * lease was renewed after that, it goes on.
 */
static int lease_revoke(struct change *change, u64 id, u64 only)
{
	struct kv_lease *lease = kv_lease_find(change->store, id);
	struct kv_version *version;
	int err;

	if (!lease)
		return apply_refuse(change, KV_NO_LEASE);
	if (only && lease->renewed != only)
		return apply_refuse(change, KV_RENEWED);
	list_for_each_entry(version, &lease->versions, leased) {
		kv_rest(change->store);
		if (version->newer)
			continue;
		err = apply_delete(change, version->key);
		if (err)
			return err;
	}
	kv_lease_drop(change->store, lease);
	change->result->lease = id;
	return 0;
}

static int apply_compact(struct change *change, u64 revision, bool below)
{
	struct kv_store *store = change->store;

	if (revision >= change->slot)
		return apply_refuse(change, KV_FUTURE);
	if (revision <= store->compacted)
		return apply_refuse(change, KV_COMPACTED);
	kv_compact(store, change->slot, revision, below);
	return 0;
}

static int change_by(struct change *change, const struct kv_entry *entry)
{
	change->reserves = entry->reserves;
	switch (entry->type) {
	case KV_TXN:
		return apply_transaction(change, entry);
	case KV_GRANT:
		return lease_grant(change, entry->number, entry->only);
	case KV_KEEP:
	case KV_RETIME:
		return lease_keep(change, entry);
	case KV_REVOKE:
		return lease_revoke(change, entry->number, entry->only);
	case KV_COMPACT:
	case KV_COMPACT_BELOW:
		return apply_compact(change, entry->number,
				     entry->type == KV_COMPACT_BELOW);
	case KV_LIMIT:
		change->store->limit = entry->number;
		return 0;
	case KV_HISTORY:
		change->store->history_kept = entry->number ?: KV_HISTORY_ALL;
		return 0;
	}
	return 0;
}

/**
 * kv_apply() - apply the next value of the log
 * @store: gets the state after @slot
 * @slot: slot of the value, above the last one that was applied
 * @bytes: the value, even if it is not for the store
 * @len: length of @bytes
 * @result: filled in, except for @found and @context, which the caller sets
 *
 * Return: 0: applied, and @result says what it did. Otherwise nothing is
 * changed: -ENOMEM: try again, the slot must not be skipped; -ESTALE: @slot was
 * applied before, or is higher than any log gets; -EPROTO: the entry is of a
 * later version than this program knows, so the store must stop here.
 */
int kv_apply(struct kv_store *store, u64 slot, const void *bytes, u32 len,
	     struct kv_result *result)
{
	struct change change = {
		.store = store,
		.result = result,
		.slot = slot,
		.before = store->used,
	};
	struct kv_entry entry;
	int err;

	*result = (struct kv_result){
		.found = result->found,
		.context = result->context,
	};
	if (slot <= store->applied || slot > KV_COUNT_MAX)
		return -ESTALE;
	if (!kv_entry_ours(bytes, len)) {
		result->status = KV_FOREIGN;
		store->applied = slot;
		return 0;
	}
	err = kv_entry_decode(bytes, len, &entry);
	if (err == -EPROTO)
		return err;
	result->type = entry.type;
	result->instance = entry.instance;
	result->seq = entry.seq;
	if (err) {
		result->status = KV_MALFORMED;
	} else {
		err = change_by(&change, &entry);
		if (err || result->status) {
			apply_undo(&change);
			result->succeeded = false;
			result->deleted = 0;
		}
		if (err)
			return err;
	}
	store->applied = slot;
	return 0;
}
