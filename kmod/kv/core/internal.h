/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_INTERNAL_H
#define _PAXOS_KV_INTERNAL_H

#include <linux/string.h>
#include "store.h"

/**
 * struct kv_key - a key that has versions
 * @node: in &kv_store.keys
 * @chain: its versions, the oldest first
 * @newest: the last of them
 * @changed: of the keys in its subtree: the revision of the newest version
 * @first: the lowest create revision of those that exist; ~0: none does
 * @bytes: what they add to &kv_store.live
 * @count: how many of them exist
 * @len: of @name
 * @stray: see kv_queue_stray()
 * @strays: a key in its subtree is one, whether it exists or not
 * @name: the key
 */
struct kv_key {
	struct kv_node node;
	struct kv_tree chain;
	struct kv_version *newest;
	u64 changed;
	u64 first;
	u64 bytes;
	u32 count;
	u16 len;
	u8 stray:1;
	u8 strays:1;
	u8 name[];
};

/**
 * struct kv_version - a key from one revision to the next, or its deletion
 * @place: in &kv_store.history, by @revision and @sub
 * @link: in &kv_key.chain
 * @list: in &kv_lease.versions or in no list, then in &kv_store.past, and at
 *        last in &kv_store.swept or &kv_store.held
 * @hash: its part of &kv_store.sum, until it is swept
 * @notifies: @value is followed by a u16 and a key of that length, which is put
 *            when the end of @lease deletes this one
 * @swept: it counts no longer. If it is the newest one, neither does its key
 */
struct kv_version {
	struct kv_node place;
	struct kv_node link;
	struct list_head list;
	struct kv_key *key;
	u64 revision;
	u64 create;
	u64 version;
	u64 lease;
	u64 hash;
	u32 sub;
	u32 value_len:30;
	u32 notifies:1;
	u32 swept:1;
	u8 value[];
};

/* The name of a key. */
struct kv_name {
	const u8 *bytes;
	u16 len;
};

/**
 * struct kv_extra - what a new version has besides its pair
 * @kept: so many bytes of the key's current value come before that of the pair
 * @notify: the key to put when its lease ends; empty: none
 */
struct kv_extra {
	u32 kept;
	struct kv_name notify;
};

/**
 * struct kv_fragment - a part of a transaction that waits for the last one
 * @list: in &kv_store.fragments
 * @slot: in which it came
 * @hash: its part of &kv_store.sum
 * @total: bytes of the transaction
 * @refs: one for the list, one for each view
 */
struct kv_fragment {
	struct list_head list;
	u64 instance;
	u64 seq;
	u64 slot;
	u64 hash;
	u32 total;
	u32 index;
	u32 refs;
	u8 bytes[KV_FRAGMENT_LEN];
};

/*
 * A call that rests. It needs the history from @revision on, and its only pointers
 * into the heap are those of @walk, if any. Revision 0: nothing may be freed or moved.
 */
struct kv_rester {
	struct list_head list;
	u64 revision;
	struct kv_walk *walk;
};

#define KV_FRAGMENTS_MAX	1024
#define KV_FRAGMENT_AGE		1048576	/* slots */

#define node_key(at)	list_entry(at, struct kv_key, node)
#define list_version(at) list_entry(at, struct kv_version, list)

static inline struct kv_version *kv_placed(const struct kv_node *node)
{
	return node ? list_entry(node, struct kv_version, place) : NULL;
}

static inline struct kv_version *kv_linked(const struct kv_node *node)
{
	return node ? list_entry(node, struct kv_version, link) : NULL;
}

static inline struct kv_version *kv_history_next(const struct kv_version *at)
{
	return kv_placed(kv_tree_step(&at->place, 1));
}

static inline struct kv_version *kv_older(const struct kv_version *version)
{
	return kv_linked(kv_tree_step(&version->link, 0));
}

static inline struct kv_version *kv_newer(const struct kv_version *version)
{
	return kv_linked(kv_tree_step(&version->link, 1));
}

/* The newest version, of whole entries or not; NULL: there is no such key. */
static inline struct kv_version *kv_key_current(const struct kv_key *key)
{
	return key && key->newest && key->newest->version ? key->newest : NULL;
}

static inline u64 kv_key_cost(const struct kv_key *key)
{
	return KV_COST + key->len;
}

static inline struct kv_name kv_version_notify(const struct kv_version *version)
{
	const u8 *at = version->value + version->value_len;
	u16 len;

	if (!version->notifies)
		return (struct kv_name){ NULL, 0 };
	memcpy(&len, at, sizeof(len));
	return (struct kv_name){ at + sizeof(len), len };
}

/*
 * What a version counts for. A notification is never refused, and may add a key, its
 * version, and later the mark of its deletion. It pays twice for these in advance, so
 * that all of this stays within the half that kv_ceiling() allows for.
 */
static inline u64 kv_cost(u32 value_len, u16 notify_len)
{
	return KV_COST + value_len + (notify_len ? 2 * (3 * KV_COST + notify_len) : 0);
}

static inline u64 kv_version_cost(const struct kv_version *version)
{
	return kv_cost(version->value_len, kv_version_notify(version).len);
}

/* Is it a claim or a delay? Only those get a lease that begins in their own revision. */
static inline bool kv_version_holds_place(const struct kv_version *version)
{
	return version->lease == version->revision && version->value_len == sizeof(struct kv_place);
}

/* Does @key count against the limit? */
static inline bool kv_key_counts(const struct kv_key *key)
{
	return key && key->newest && !key->newest->swept;
}

/* heap.c */
void *kv_heap_get(struct kv_store *store, enum kv_kind kind, u32 size);
void kv_heap_put(struct kv_store *store, void *object);
bool kv_heap_sparse(const struct kv_store *store);
void *kv_heap_stray(struct kv_store *store, enum kv_kind *kind);
void *kv_heap_copy(struct kv_store *store, const void *object, u32 *steps);
void kv_heap_clear(struct kv_store *store);

/* move.c */
void kv_move(struct kv_store *store);
void kv_move_key(struct kv_store *store, u32 *steps);

/* snapshot.c */
bool kv_views_need(const struct kv_store *store, const struct kv_version *version);
void kv_views_redirect(struct kv_store *store, const struct kv_version *from,
		       const struct kv_version *to);

/* store.c */
void kv_rest_as(struct kv_store *store, struct kv_rester *rester);
struct kv_key *kv_key_find(const struct kv_store *store, const void *name,
			   u16 len);
struct kv_key *kv_key_seek(const struct kv_store *store, const void *name,
			   u16 len);
struct kv_version *kv_key_at(const struct kv_key *key, u64 revision);
struct kv_version *kv_history_seek(const struct kv_store *store, u64 revision,
				   u32 sub);
void kv_version_pair(const struct kv_version *version, struct kv_pair *pair);
struct kv_version *kv_version_make(struct kv_store *store, struct kv_key *key,
				   const struct kv_pair *pair,
				   const struct kv_extra *extra);
void kv_version_undo(struct kv_store *store, struct kv_version *version);
void kv_version_free(struct kv_store *store, struct kv_version *version);

/* kv_version_make() for a version that is just @pair. */
static inline struct kv_version *
kv_version_add(struct kv_store *store, struct kv_key *key, const struct kv_pair *pair)
{
	const struct kv_extra none = { .kept = 0 };

	return kv_version_make(store, key, pair, &none);
}

/* lease.c */
struct kv_lease *kv_lease_add(struct kv_store *store, u64 id, u64 ttl,
			      u64 renewed);
void kv_lease_renew(struct kv_store *store, struct kv_lease *lease, u64 revision, u64 ttl);
void kv_lease_drop(struct kv_store *store, struct kv_lease *lease);
void kv_leases_clear(struct kv_store *store);

/**
 * struct kv_walk - a walk over the keys of a span, in order
 * @store: rests now and then
 * @span: the keys
 * @revision: the one that is read
 * @needs: for kv_rest(): @revision in a read, 0 in an entry
 * @steps: since the last rest
 * @budget: as in struct kv_range
 * @looks: how many keys it has left behind
 * @passes: says whether to leave out all keys in the subtree of @top
 * @err: why it has ended early. -EINPROGRESS: @budget is used up; -EAGAIN: it was
 *       aborted during a rest, and @best is invalid
 * @at: the key at which it rests
 * @best: for the caller: a version to keep across rests, or NULL
 */
struct kv_walk {
	struct kv_store *store;
	struct kv_span span;
	u64 revision;
	u64 needs;
	u32 steps;
	u32 budget;
	u64 looks;
	bool (*passes)(struct kv_walk *walk, const struct kv_key *top);
	int err;
	const struct kv_key *at;
	const struct kv_version *best;
};

/* walk.c */
bool kv_walk_absent(struct kv_walk *walk, const struct kv_key *top);
struct kv_key *kv_walk_first(struct kv_walk *walk);
int kv_walk_best(const struct kv_walk *walk, int err, struct kv_pair *pair);
struct kv_key *kv_walk_next(struct kv_walk *walk, const struct kv_key *key);

/* read.c */
int kv_range_walk(struct kv_store *store, struct kv_range *range,
		  struct kv_walk *walk, struct kv_key **first);

/* compare.c */
bool kv_compare_holds(struct kv_store *store, const struct kv_item *item,
		      u32 *steps);

/**
 * struct kv_path - where a pass over the items of a section is
 * @skipped: how many levels of nested transactions it has to leave before the
 *           next operation is done
 * @nests: how many of them it has reached
 */
struct kv_path {
	u32 skipped;
	u32 nests;
};

/* nest.c */
void kv_nests_compare(struct kv_store *store, struct kv_items items, u32 count,
		      struct kv_result *result, u32 *steps);
bool kv_path_takes(struct kv_path *path, const struct kv_item *item,
		   const struct kv_result *result);
void kv_path_ends(const struct kv_path *path, struct kv_result *result);

/* compact.c */
void kv_settle(struct kv_store *store, struct kv_version *first, u32 *steps);
bool kv_compacted(const struct kv_version *version, const struct kv_mark *mark);
void kv_compact(struct kv_store *store, u64 revision, bool below);
bool kv_past_due(const struct kv_store *store);
bool kv_sweep_one(struct kv_store *store);
bool kv_reclaim_first(const struct kv_store *store, u32 bytes);

/* digest.c */
u64 kv_version_hash(const struct kv_version *version);
u64 kv_lease_hash(const struct kv_lease *lease);
u64 kv_fragment_hash(const struct kv_fragment *fragment);

/* fragment.c */
int kv_fragment_add(struct kv_store *store, u64 slot,
		    const struct kv_entry *entry);
void kv_fragment_put(struct kv_store *store, struct kv_fragment *fragment);
bool kv_fragments_join(struct kv_store *store, const struct kv_entry *last, u8 *txn,
		       u32 *steps);
void kv_fragments_drop(struct kv_store *store, const struct kv_entry *last);
void kv_fragments_expire(struct kv_store *store, u64 slot);

/* prefetch.c */
void kv_prefetch(const struct kv_store *store, const struct kv_entry *batch);

#endif
