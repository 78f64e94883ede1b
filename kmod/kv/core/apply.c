// SPDX-License-Identifier: GPL-2.0
#include <linux/errno.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include "change.h"
#include "inherited.h"

/*
 * An entry is applied completely or not at all. Operations take effect one by
 * one, so that a later one sees what an earlier one did. If one fails,
 * apply_undo() removes the versions of this revision again. After a KV_REQUIRE that
 * fails, it removes only those since the last KV_CHECKPOINT.
 */

/* Leave only the first @sub versions. */
static void apply_undo(struct change *change, u32 sub)
{
	struct kv_store *store = change->store;

	if (!sub)
		change->first = NULL;
	for (; change->sub > sub; change->sub--) {
		kv_version_undo(store,
				kv_placed(kv_tree_end(store->history.root, 1)));
		kv_step(store, &change->steps, 1);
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

/* Is there room for @cost bytes, and for a key of @key_len if it is new? */
static bool apply_fits(struct change *change, u64 cost, const struct kv_key *key,
		       u16 key_len)
{
	struct kv_store *store = change->store;

	for (;;) {
		change->after = store->used + cost;
		if (key_len && !kv_key_counts(key))
			change->after += KV_COST + key_len;
		if (change->after - min(change->after, change->slack) <=
		    kv_ceiling(store, change->reserves))
			return true;
		if (!kv_sweep_one(store))
			return false;
		kv_step(store, &change->steps, 1);
	}
}

static int apply_version(struct change *change, struct kv_key *key,
			 struct kv_pair *pair, const struct kv_extra *extra)
{
	struct kv_version *version;

	pair->mod = change->revision;
	pair->sub = change->sub;
	version = kv_version_make(change->store, key, pair, extra);
	if (!version)
		return -ENOMEM;
	if (!change->sub++)
		change->first = version;
	kv_step(change->store, &change->steps, 1 + (version->key->len + version->value_len) / 1024);
	return 0;
}

/* @create: 0, or the create revision that the key is to have */
int kv_change_put(struct change *change, const struct kv_item *item, u64 create)
{
	struct kv_store *store = change->store;
	struct kv_key *key = kv_key_find(store, item->key, item->key_len);
	const struct kv_version *old = kv_key_current(key);
	struct kv_extra extra = { .notify = change->notify };
	struct kv_pair new = {
		.key = item->key,
		.key_len = item->key_len,
		.value = item->value,
		.value_len = item->value_len,
		.create = create ?: old ? old->create : change->revision,
		.version = old ? old->version + 1 : 1,
		.lease = item->number,
	};

	change->notify.len = 0;
	if (item->what != KV_PUT) {
		if (!old)
			return apply_refuse(change, KV_NO_KEY);
		if (item->what != KV_PUT_LEASE) {
			new.lease = old->lease;
			extra.notify = kv_version_notify(old);
		}
		extra.kept = old->value_len;
		if (item->what == KV_PUT_VALUE)
			extra.kept = min_t(u64, extra.kept, item->number);
		if (item->what == KV_TOUCH)
			new.version = max(new.version, item->number);
		if (extra.kept + new.value_len > KV_VALUE_MAX)
			return apply_refuse(change, KV_TOO_LARGE);
	}
	if (!apply_fits(change, kv_cost(extra.kept + new.value_len, extra.notify.len),
			key, item->key_len))
		return apply_refuse(change, KV_NO_SPACE);
	if (new.lease && !kv_lease_find(store, new.lease))
		return apply_refuse(change, KV_NO_LEASE);
	return apply_version(change, key, &new, &extra);
}

/*
 * The version that marks a deletion may exceed the limit. There is at most one
 * for each put, and when there is no space left, deleting must still work.
 */
int kv_change_delete(struct change *change, struct kv_key *key)
{
	const struct kv_extra none = { .kept = 0 };
	struct kv_pair mark = { .version = 0 };

	if (!kv_key_current(key))
		return 0;
	change->result->deleted++;
	return apply_version(change, key, &mark, &none);
}

/* This may exceed the limit, too: kv_cost() has charged for it in advance. */
static int apply_notify(struct change *change, const struct kv_version *from)
{
	const struct kv_name name = kv_version_notify(from);
	struct kv_key *key = kv_key_find(change->store, name.bytes, name.len);
	const struct kv_version *old = kv_key_current(key);
	const struct kv_extra none = { .kept = 0 };
	struct kv_pair new = {
		.key = name.bytes,
		.key_len = name.len,
		.create = old ? old->create : change->revision,
		.version = old ? old->version + 1 : 1,
	};

	if (kv_version_holds_place(from)) {
		new.create = from->create;
		new.value = from->value;
		new.value_len = from->value_len;
	}
	return apply_version(change, key, &new, &none);
}

/* @most: bytes of the value; 0: all. False: the caller wants no more. */
static bool apply_get(struct change *change, const struct kv_key *key, u64 most)
{
	const struct kv_version *version = kv_key_current(key);
	struct kv_result *result = change->result;
	struct kv_pair pair;

	if (!version)
		return false;
	kv_version_pair(version, &pair);
	if (most && most < pair.value_len)
		pair.value_len = most;
	if (!result->found(result->context, &pair))
		return false;
	kv_step(change->store, &change->steps, 1 + pair.value_len / 1024);
	return true;
}

/* Delete or get the keys of a prefix or range. */
static int apply_keys(struct change *change, const struct kv_item *item)
{
	bool range = item->what == KV_DELETE_RANGE || item->what == KV_GET_RANGE;
	bool gets = item->what == KV_GET_PREFIX || item->what == KV_GET_RANGE;
	struct kv_walk walk = {
		.store = change->store,
		.span = {
			.key = item->key,
			.key_len = item->key_len,
			.end = item->value,
			.end_len = item->value_len,
			.reach = range ? KV_REACH_BELOW : KV_REACH_PREFIX,
		},
		.revision = change->revision,
		.passes = kv_walk_absent,
	};
	struct kv_key *key;
	u64 count = 0;
	int err = 0;

	for (key = kv_walk_first(&walk); key && !err;
	     key = kv_walk_next(&walk, key)) {
		if (!kv_key_current(key))
			continue;
		if (!gets)
			err = kv_change_delete(change, key);
		else if (!apply_get(change, key, 0) || ++count == item->number)
			break;
	}
	kv_step(change->store, &change->steps, 1);
	return err;
}

/*
 * Before the first write, members disagree about the last slot that was applied: the
 * snapshot of an unused store names none.
 */
static u8 readable(const struct change *change, u64 revision)
{
	const struct kv_store *store = change->store;
	bool unused = !store->compacted && kv_history_seek(store, 0, 0) == change->first;

	return revision > (unused ? change->revision - 1 : store->applied) ? KV_FUTURE :
	       revision < store->compacted ? KV_COMPACTED : KV_OK;
}

/* Read the next item, with the digits that KV_NUMBERED has put into its key. */
static void apply_next(const struct change *change, struct kv_items *items,
		       struct kv_item *item)
{
	kv_items_next(items, item);
	if (item->key == change->numbered)
		item->key = change->store->numbered;
}

/*
 * @items follow @item. Decoding has made sure that one of them takes the digits, and
 * that nothing before it changes the counter.
 */
static void apply_numbered(struct change *change, const struct kv_item *item,
			   struct kv_items items)
{
	struct kv_store *store = change->store;
	const struct kv_version *counter =
		kv_key_current(kv_key_find(store, item->key, item->key_len));
	u64 number = counter ? counter->version : 0;
	struct kv_item next;
	u32 digit, i;

	/* several may have the same item: look for it only once */
	if (!change->numbered || change->numbered < item->key) {
		do
			kv_items_next(&items, &next);
		while (!next.target && next.what >= KV_READABLE);
		memcpy(store->numbered, next.key, next.key_len);
		change->numbered = next.key;
		change->numbered_len = next.key_len;
	}
	for (i = 1; i <= KV_DIGITS; i++) {
		number = div_u64_rem(number, 10, &digit);
		store->numbered[change->numbered_len - item->number - i] = '0' + digit;
	}
}

/* @items begin with the compares of a KV_REQUIRE. */
static void apply_require(struct change *change, struct kv_items items)
{
	struct kv_result *result = change->result;
	u32 place = result->operation;
	struct kv_item compare;

	while (items.compares) {
		apply_next(change, &items, &compare);
		place++;
		if (kv_compare_holds(change->store, &compare, &change->steps))
			continue;
		apply_undo(change, change->safe_sub);
		result->deleted = change->safe_deleted;
		result->succeeded = false;
		result->failed = place + 1;
		return;
	}
}

/*
 * History that automatic compaction would remove counts as free. Otherwise each
 * refusal near the limit would force a compaction, and leave no history for watches.
 */
static bool apply_has_room(struct change *change, u64 bytes)
{
	const struct kv_store *store = change->store;

	if (!kv_history_auto(store))
		return apply_fits(change, bytes, NULL, 0);
	change->after = store->used + bytes;
	return store->live + bytes <= kv_ceiling(store, change->reserves);
}

/* @rest: the items after @item */
static int apply_operation(struct change *change, const struct kv_item *item,
			   const struct kv_items *rest)
{
	struct kv_store *store = change->store;

	/* Only the proposer's host has a caller who wants what is found. */
	if (!change->result->found &&
	    (item->what == KV_GET || item->what == KV_GET_PREFIX || item->what == KV_GET_RANGE))
		return 0;
	switch (item->what) {
	case KV_PUT:
	case KV_PUT_VALUE:
	case KV_PUT_LEASE:
	case KV_TOUCH:
		return kv_change_put(change, item, 0);
	case KV_READABLE:
		change->unreadable = change->unreadable ?: readable(change, item->number);
		return 0;
	case KV_DELETE:
		return kv_change_delete(change, kv_key_find(store, item->key, item->key_len));
	case KV_GET:
		apply_get(change, kv_key_find(store, item->key, item->key_len),
			  item->number);
		return 0;
	case KV_REQUIRE:
		apply_require(change, *rest);
		return 0;
	case KV_CHECKPOINT:
		change->safe_sub = change->sub;
		change->safe_deleted = change->result->deleted;
		return 0;
	case KV_NUMBERED:
		apply_numbered(change, item, *rest);
		return 0;
	case KV_NOTIFY:
		change->notify = (struct kv_name){ item->key, item->key_len };
		return 0;
	case KV_ROOM:
		if (!apply_has_room(change, item->number))
			return apply_refuse(change, KV_NO_SPACE);
		return 0;
	case KV_CLAIM:
	case KV_ACK:
	case KV_RELEASE:
		return kv_queue_apply(change, item);
	default:
		return apply_keys(change, item);
	}
}

/* Do the next @count @items. @nests: they may have nested transactions. */
static int apply_section(struct change *change, struct kv_items items, u32 count,
			 bool nests)
{
	struct kv_result *result = change->result;
	struct kv_path path = { .skipped = 0 };
	struct kv_item item;
	int err;
	u32 i;

	if (nests)
		kv_nests_compare(change->store, items, count, result, &change->steps);
	for (i = 0; i < count; i++) {
		/* also items that find no key, or are skipped, take time */
		if (i)
			kv_step(change->store, &change->steps, 1);
		apply_next(change, &items, &item);
		if (item.target || (nests && !kv_path_takes(&path, &item, result)))
			continue;
		result->operation = i;
		err = apply_operation(change, &item, &items);
		if (err || result->status)
			return err;
		if (result->failed) {
			kv_path_ends(&path, result);
			return 0;
		}
	}
	return apply_refuse(change, change->unreadable);
}

static int apply_transaction(struct change *change,
			     const struct kv_entry *entry)
{
	struct kv_items items = kv_entry_items(entry);
	struct kv_result *result = change->result;
	const u32 *count = entry->count;
	struct kv_item item;
	u32 i, skipped;

	change->reserves = entry->reserves;
	result->empty = !count[KV_IF] && !count[KV_THEN] && !count[KV_ELSE];
	result->succeeded = true;
	for (i = 0; i < count[KV_IF] && result->succeeded; i++) {
		kv_items_next(&items, &item);
		result->succeeded = kv_compare_holds(change->store, &item, &change->steps);
	}
	skipped = result->succeeded ? 0 : count[KV_IF] - i + count[KV_THEN];
	for (; skipped; skipped--) {
		kv_items_next(&items, &item);
		if (!(skipped % KV_LOOKS))
			kv_step(change->store, &change->steps, 1);
	}
	return apply_section(change, items,
			     count[result->succeeded ? KV_THEN : KV_ELSE],
			     entry->nests);
}

static void apply_pause(void *context)
{
	struct change *change = context;

	kv_step(change->store, &change->steps, KV_PACE_ITEMS / KV_LOOKS);
}

/* The last fragment has come. Unless there is an error, the others go with it. */
static int apply_joined(struct change *change, const struct kv_entry *last)
{
	const struct kv_pace pace = { apply_pause, change };
	struct kv_store *store = change->store;
	u8 *bytes = store->alloc(last->number);
	struct kv_entry txn;
	int err;

	if (!bytes)
		return -ENOMEM;
	change->result->type = KV_TXN;
	if (kv_fragments_join(store, last, bytes, &change->steps)) {
		err = kv_entry_decode_joined(bytes, last->number, &txn, &pace);
		if (err == -EINVAL)
			err = apply_refuse(change, KV_MALFORMED);
		else if (!err)
			err = apply_transaction(change, &txn);
	} else {
		err = apply_refuse(change, KV_INCOMPLETE);
	}
	store->free(bytes);
	if (!err)
		kv_fragments_drop(store, last);
	return err;
}

/* Without an id in the entry, it is the revision, which no lease can have. */
static int lease_grant(struct change *change, const struct kv_entry *entry)
{
	struct kv_store *store = change->store;
	u64 id = entry->only ?: change->revision;
	struct kv_lease *lease;

	change->reserves = entry->reserves;
	if (entry->only && kv_lease_find(store, id))
		return apply_refuse(change, KV_EXISTS);
	if (!apply_fits(change, KV_COST, NULL, 0))
		return apply_refuse(change, KV_NO_SPACE);
	lease = kv_lease_add(store, id, entry->number, change->revision);
	if (!lease)
		return -ENOMEM;
	kv_lease_renew(store, lease, change->revision, lease->ttl);
	change->result->lease = id;
	return 0;
}

/* KV_KEEP, or KV_RETIME */
static int lease_keep(struct change *change, const struct kv_entry *entry)
{
	struct kv_lease *lease = kv_lease_find(change->store, entry->number);

	if (!lease)
		return apply_refuse(change, KV_NO_LEASE);
	if (entry->type == KV_RETIME && entry->ttl <= lease->ttl && lease->renewed != entry->only)
		return apply_refuse(change, KV_RENEWED);
	kv_lease_renew(change->store, lease, change->revision,
		       entry->type == KV_RETIME ? entry->ttl : lease->ttl);
	change->result->lease = lease->id;
	return 0;
}

static void leases_keep(struct change *change, const struct kv_entry *entry)
{
	struct kv_lease *lease;
	u32 i;

	for (i = 0; i < entry->number; i++) {
		lease = kv_lease_find(change->store, kv_entry_lease(entry, i));
		if (lease)
			kv_lease_renew(change->store, lease, change->revision, lease->ttl);
	}
	change->steps += entry->number;
}

/* So no expiry that was proposed without knowing this entry takes effect after it. */
static void leases_keep_all(struct change *change)
{
	struct kv_store *store = change->store;
	const u64 start = kv_start(store);
	struct kv_lease *lease;

	for (lease = kv_lease_after(store, 0); lease; lease = kv_lease_next(lease)) {
		if (!kv_lease_inherited(lease, start))
			kv_lease_renew(store, lease, change->revision, lease->ttl);
		kv_step(store, &change->steps, 1);
	}
}

/* Delete the keys of @lease, which then ends with the entry. */
int kv_change_revoke(struct change *change, struct kv_lease *lease)
{
	struct kv_version *version;
	int err;

	list_for_each_entry(version, &lease->versions, list) {
		/* this entry has already deleted the key, or taken it from the lease */
		if (version != version->key->newest)
			continue;
		err = kv_change_delete(change, version->key);
		if (!err && version->notifies)
			err = apply_notify(change, version);
		if (err)
			return err;
	}
	change->ended = lease;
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
	int err;

	if (!lease)
		return apply_refuse(change, KV_NO_LEASE);
	if (only && lease->renewed != only)
		return apply_refuse(change, KV_RENEWED);
	err = kv_change_revoke(change, lease);
	if (err)
		return err;
	change->result->expired = only;
	change->result->lease = id;
	return 0;
}

static int apply_compact(struct change *change, u64 revision, bool below)
{
	struct kv_store *store = change->store;

	if (revision >= change->revision)
		return apply_refuse(change, KV_FUTURE);
	if (revision <= store->compacted)
		return apply_refuse(change, KV_COMPACTED);
	kv_compact(store, revision, below);
	change->steps += store->slice;
	return 0;
}

static int apply_limit(struct change *change, u64 bytes, enum kv_limit how)
{
	struct kv_store *store = change->store;

	if (how == KV_LIMIT_INITIAL && (store->limit != KV_LIMIT_DEFAULT || store->limit_meant))
		return apply_refuse(change, KV_EXISTS);
	store->limit = bytes;
	store->limit_meant = how && bytes == KV_LIMIT_DEFAULT;
	store->limit_said = true;
	store->extended |= store->limit_meant;
	return 0;
}

static int apply_batched(struct change *change, const struct kv_entry *batch)
{
	struct kv_store *store = change->store;
	struct kv_entry txn;

	if (!store->next_txn)
		kv_prefetch(store, batch);
	change->result->type = KV_TXN;
	change->next_txn = store->next_txn;
	if (kv_entry_batched(batch, &change->next_txn, &txn))
		return apply_refuse(change, KV_MALFORMED);
	return apply_transaction(change, &txn);
}

static int change_by(struct change *change, const struct kv_entry *entry)
{
	switch (entry->type) {
	case KV_TXN:
		return apply_transaction(change, entry);
	case KV_TXNS:
		return apply_batched(change, entry);
	case KV_GRANT:
		return lease_grant(change, entry);
	case KV_KEEP:
	case KV_RETIME:
		return lease_keep(change, entry);
	case KV_KEEPS:
		leases_keep(change, entry);
		return 0;
	case KV_KEEP_ALL:
		leases_keep_all(change);
		return 0;
	case KV_FRAGMENT:
		if (entry->only == kv_fragment_last(entry->number))
			return apply_joined(change, entry);
		change->steps += KV_FRAGMENT_LEN / 1024;
		return kv_fragment_add(change->store, change->slot, entry);
	case KV_REVOKE:
		return lease_revoke(change, entry->number, entry->only);
	case KV_COMPACT:
	case KV_COMPACT_BELOW:
		return apply_compact(change, entry->number,
				     entry->type == KV_COMPACT_BELOW);
	case KV_LIMIT:
		return apply_limit(change, entry->number, entry->only);
	case KV_HISTORY:
		change->store->history_kept = entry->number;
		change->store->history_unsaid = !entry->number;
		return 0;
	}
	return 0;
}

/* The key for which a transaction has begun a lease may have been undone or deleted. */
static void apply_ungrant(struct change *change)
{
	if (!change->granted || !list_empty(&change->granted->versions))
		return;
	kv_lease_drop(change->store, change->granted);
	change->result->lease = 0;
}

static int apply_entry(struct change *change, const void *bytes, u32 len)
{
	struct kv_result *result = change->result;
	struct kv_store *store = change->store;
	struct kv_entry entry;
	int err = kv_entry_decode(bytes, len, &entry);

	if (err == -EPROTO)
		return err;
	result->type = entry.type;
	result->instance = entry.instance;
	result->seq = entry.seq;
	err = err ? apply_refuse(change, KV_MALFORMED) : change_by(change, &entry);
	if (err || result->status) {
		apply_undo(change, 0);
		apply_ungrant(change);
		result->succeeded = false;
		result->deleted = 0;
		result->nests = 0;
		if (result->status == KV_NO_SPACE)
			result->need = change->after - store->used ?: 1;
		return err;
	}
	if (change->first)
		kv_settle(store, change->first, &change->steps);
	apply_ungrant(change);
	if (change->ended && list_empty(&change->ended->versions))
		kv_lease_drop(store, change->ended);
	return 0;
}

/**
 * kv_apply() - apply the next value of the log, or the next transaction of a batch
 * @store: gets the state after that; it may rest
 * @slot: slot of the value, above the last one that was applied
 * @bytes: the value, even if it is not for the store
 * @len: length of @bytes
 * @result: filled in, except for @found and @context, which the caller sets
 *
 * While @store->next_txn is not 0, call this again with the same value.
 *
 * Return: 0: applied, and @result says what it did. Otherwise nothing is
 * changed: -ENOMEM: kv_reclaim() and try again, the slot must not be skipped; -ESTALE:
 * @slot was applied before, or is higher than any log gets; -EPROTO: the entry is of a
 * later version than this program knows, so the store must stop here.
 */
int kv_apply(struct kv_store *store, u64 slot, const void *bytes, u32 len,
	     struct kv_result *result)
{
	struct change change = {
		.store = store,
		.result = result,
		.slot = slot,
		.revision = slot + store->lead + !!store->next_txn,
	};
	int err = 0;

	*result = (struct kv_result){
		.found = result->found,
		.context = result->context,
	};
	if (slot > KV_COUNT_MAX || change.revision <= store->applied ||
	    change.revision > (store->next_txn ? store->applied + 1 : KV_COUNT_MAX))
		return -ESTALE;
	/* many short entries rest as one long one does, but between themselves */
	kv_step(store, &store->steps, 1);
	while (store->moving.from) {
		kv_move_key(store, &store->steps);
		kv_step(store, &store->steps, 0);
	}
	if (kv_entry_ours(bytes, len))
		err = apply_entry(&change, bytes, len);
	else
		result->status = KV_FOREIGN;
	store->steps += change.steps;
	if (err)
		return err;
	if (store->n_fragments)
		kv_fragments_expire(store, slot);
	store->lead = change.revision - slot;
	store->applied = change.revision;
	store->next_txn = change.next_txn;
	return 0;
}
