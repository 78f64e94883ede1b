// SPDX-License-Identifier: GPL-2.0
#include <linux/minmax.h>
#include <linux/string.h>
#include "internal.h"
#include "order.h"

/**
 * kv_store_init() - make an empty store, as before the first slot
 * @store: filled in; it must not be moved afterwards
 * @alloc: see struct kv_store
 * @free: see struct kv_store
 */
void kv_store_init(struct kv_store *store, void *(*alloc)(size_t size),
		   void (*free)(void *memory))
{
	memset(store, 0, sizeof(*store));
	store->alloc = alloc;
	store->free = free;
	store->slice = KV_SLICE;
	store->limit = KV_LIMIT_DEFAULT;
	INIT_LIST_HEAD(&store->resters);
	INIT_LIST_HEAD(&store->past);
	INIT_LIST_HEAD(&store->swept);
	INIT_LIST_HEAD(&store->held);
	INIT_LIST_HEAD(&store->views);
	INIT_LIST_HEAD(&store->fragments);
}

/* Free everything in @store. No view may be pinned, nor anybody else use it. */
void kv_store_clear(struct kv_store *store)
{
	struct kv_node *node;
	u32 steps = 0;

	while ((node = kv_tree_pluck(&store->history))) {
		steps += kv_placed(node)->value_len / 4096;
		kv_heap_put(store, kv_placed(node));
		kv_step(store, &steps, 1);
	}
	while ((node = kv_tree_pluck(&store->keys))) {
		kv_heap_put(store, node_key(node));
		kv_step(store, &steps, 1);
	}
	if (store->moving.from)
		kv_heap_put(store, store->moving.from);
	kv_leases_clear(store);
	kv_heap_clear(store);
	kv_fragments_expire(store, ~0ULL);
}

void kv_rest_as(struct kv_store *store, struct kv_rester *rester)
{
	if (!store->rest)
		return;
	list_add_tail(&rester->list, &store->resters);
	store->resting++;
	store->rest(store);
	store->resting--;
	list_del_init(&rester->list);
}

/*
 * Let others run. Of what whole entries have made, all is still there afterwards
 * that a compaction to @revision would leave. Unless @revision is 0, it may have moved.
 */
void kv_rest(struct kv_store *store, u64 revision)
{
	struct kv_rester rester = { .revision = revision };

	kv_rest_as(store, &rester);
}

static int key_order(const struct kv_node *node, const void *place)
{
	const struct kv_key *key = node_key(node);
	const struct kv_name *name = place;

	return kv_order_bytes(key->name, key->len, name->bytes, name->len);
}

/*
 * The key @name, or unless @exact the first one after it. Keys tend to have long common prefixes.
 * What @name shares with the keys on both sides of a subtree, it shares with all keys in it.
 */
static __always_inline struct kv_key *key_search(const struct kv_store *store, const void *name,
						 u16 len, bool exact)
{
	struct kv_node *node = store->keys.root;
	struct kv_key *key, *after = NULL;
	size_t left = 0, right = 0, same;
	int sign;

	while (node) {
		key = node_key(node);
		same = min(left, right);
		sign = kv_order_after(key->name, key->len, name, len, &same);
		if (sign < 0) {
			left = same;
			node = node->child[1];
		} else if (sign > 0) {
			right = same;
			after = key;
			node = node->child[0];
		} else {
			return key;
		}
	}
	return exact ? NULL : after;
}

struct kv_key *kv_key_find(const struct kv_store *store, const void *name,
			   u16 len)
{
	return key_search(store, name, len, true);
}

/* The first key at or after @name, or NULL. */
struct kv_key *kv_key_seek(const struct kv_store *store, const void *name,
			   u16 len)
{
	return key_search(store, name, len, false);
}

/* @key, which may be NULL, as it was after @revision; NULL: it did not exist. */
struct kv_version *kv_key_at(const struct kv_key *key, u64 revision)
{
	struct kv_version *then = key ? key->newest : NULL;
	struct kv_node *node;
	bool made;

	if (then && then->revision > revision) {
		then = NULL;
		for (node = key->chain.root; node; node = node->child[made]) {
			made = kv_linked(node)->revision <= revision;
			if (made)
				then = kv_linked(node);
		}
	}
	return then && then->version ? then : NULL;
}

static int history_order(const struct kv_node *node, const void *place)
{
	const struct kv_version *version = kv_placed(node);
	const struct kv_position *position = place;

	return kv_order_numbers(version->revision, position->revision) ?:
	       kv_order_numbers(version->sub, position->sub);
}

/* The first version in the history at or after this place, or NULL. */
struct kv_version *kv_history_seek(const struct kv_store *store, u64 revision,
				   u32 sub)
{
	const struct kv_position place = { revision, sub };

	return kv_placed(kv_tree_seek(&store->history, history_order, &place));
}

void kv_version_pair(const struct kv_version *version, struct kv_pair *pair)
{
	*pair = (struct kv_pair){
		.key = version->key->name,
		.key_len = version->key->len,
		.value = version->value,
		.value_len = version->value_len,
		.sub = version->sub,
		.create = version->create,
		.mod = version->revision,
		.version = version->version,
		.lease = version->lease,
	};
}

/* What @key adds to &kv_store.live. */
static u64 key_live(const struct kv_key *key)
{
	const struct kv_version *version = kv_key_current(key);

	return version ? kv_key_cost(key) + kv_version_cost(version) : 0;
}

static void key_sum(struct kv_node *node)
{
	struct kv_key *key = node_key(node);
	const struct kv_version *version = kv_key_current(key);
	const struct kv_key *child;
	int side;

	key->changed = key->newest ? key->newest->revision : 0;
	key->first = version ? version->create : ~0ULL;
	key->count = !!version;
	key->bytes = key_live(key);
	key->strays = key->stray;
	for (side = 0; side < 2; side++) {
		if (!node->child[side])
			continue;
		child = node_key(node->child[side]);
		key->changed = max(key->changed, child->changed);
		key->first = min(key->first, child->first);
		key->count += child->count;
		key->bytes += child->bytes;
		key->strays |= child->strays;
	}
}

static u64 subtree_bytes(const struct kv_node *node)
{
	return node ? node_key(node)->bytes : 0;
}

/* Of the keys before @span, and with @through of its own, too. */
static u64 bytes_before(const struct kv_store *store, const struct kv_span *span,
			bool through)
{
	const struct kv_node *node = store->keys.root;
	const struct kv_key *key;
	u64 bytes = 0;
	bool before;

	for (; node; node = node->child[before]) {
		key = node_key(node);
		before = through ? !kv_span_ends_before(span, key->name, key->len) :
			 kv_order_bytes(key->name, key->len, span->key, span->key_len) < 0;
		if (before)
			bytes += key->bytes - subtree_bytes(node->child[1]);
	}
	return bytes;
}

/* What the keys with a prefix add to &kv_store.live, in logarithmic time. */
u64 kv_prefix_bytes(const struct kv_store *store, const void *prefix, u16 len)
{
	const struct kv_span span = { .key = prefix, .key_len = len, .reach = KV_REACH_PREFIX };

	return bytes_before(store, &span, true) - bytes_before(store, &span, false);
}

/*
 * @key has a new version after @old, which is NULL if it did not exist, and has
 * @grown by so many bytes, modulo 2^64. As far as possible the summaries are changed
 * without a look at other keys' versions.
 */
static void key_changed(struct kv_key *key, const struct kv_version *old, u64 grown)
{
	const struct kv_version *new = kv_key_current(key);
	bool gone = old && (!new || new->create != old->create);
	u64 revision = key->newest->revision;
	struct kv_node *node;

	/* Most writes replace a value. */
	if (old && !gone) {
		for (node = &key->node; node; node = kv_parent(node)) {
			node_key(node)->changed = revision;
			node_key(node)->bytes += grown;
		}
		return;
	}
	for (node = &key->node; node; node = kv_parent(node)) {
		key = node_key(node);
		if (gone && key->first == old->create) {
			key_sum(node);
			continue;
		}
		key->changed = revision;
		key->count += !!new - !!old;
		key->bytes += grown;
		if (new && new->create < key->first)
			key->first = new->create;
	}
}

static struct kv_key *key_add(struct kv_store *store, const void *name, u16 len)
{
	const struct kv_name place = { name, len };
	struct kv_key *key;

	key = kv_heap_get(store, KV_KIND_KEY,
			  max(sizeof(*key), offsetof(struct kv_key, name) + len));
	if (!key)
		return NULL;
	key->chain.root = NULL;
	key->newest = NULL;
	key->len = len;
	memcpy(key->name, name, len);
	key->stray = kv_queue_stray(name, len);
	kv_tree_insert(&store->keys, &key->node, key_order, &place, key_sum);
	if (key->stray)
		kv_tree_update(&key->node, key_sum);
	return key;
}

/* A version with its value and notification, after @old. NULL: no memory. */
static struct kv_version *version_alloc(struct kv_store *store,
					const struct kv_version *old,
					const struct kv_pair *pair,
					const struct kv_extra *extra)
{
	const struct kv_name *notify = &extra->notify;
	u32 len = extra->kept + pair->value_len;
	struct kv_version *version;

	version = kv_heap_get(store, KV_KIND_VERSION, sizeof(*version) + len +
			      (notify->len ? sizeof(notify->len) + notify->len : 0));
	if (!version)
		return NULL;
	version->value_len = len;
	version->notifies = notify->len > 0;
	version->swept = false;
	if (extra->kept)
		memcpy(version->value, old->value, extra->kept);
	if (pair->value_len)
		memcpy(version->value + extra->kept, pair->value, pair->value_len);
	if (notify->len) {
		memcpy(version->value + len, &notify->len, sizeof(notify->len));
		memcpy(version->value + len + sizeof(notify->len), notify->bytes,
		       notify->len);
	}
	return version;
}

/**
 * kv_version_make() - add a version at the end of the history
 * @store: must have room for it: the limit is not checked here
 * @key: its key; NULL: the store has no such key yet
 * @pair: the version
 * @extra: the rest of it
 *
 * After the last version of a revision, call kv_settle().
 *
 * Return: the version; NULL: there is no memory, and nothing is changed.
 */
struct kv_version *kv_version_make(struct kv_store *store, struct kv_key *key,
				   const struct kv_pair *pair,
				   const struct kv_extra *extra)
{
	const struct kv_version *old = kv_key_current(key);
	struct kv_version *version;
	struct kv_lease *lease;
	u64 grown;

	version = version_alloc(store, old, pair, extra);
	if (!version)
		return NULL;
	if (!key)
		key = key_add(store, pair->key, pair->key_len);
	if (!key) {
		kv_heap_put(store, version);
		return NULL;
	}
	version->key = key;
	version->revision = pair->mod;
	version->create = pair->create;
	version->version = pair->version;
	version->lease = pair->lease;
	version->sub = pair->sub;
	version->hash = kv_version_hash(version);
	store->sum += version->hash;
	kv_tree_append(&store->history, &version->place);
	kv_tree_link(&key->chain, &version->link,
		     key->newest ? &key->newest->link : NULL, 1, NULL);

	if (!kv_key_counts(key))
		store->used += kv_key_cost(key);
	store->used += kv_version_cost(version);
	grown = -key_live(key);
	key->newest = version;
	grown += key_live(key);
	store->live += grown;
	key_changed(key, old, grown);

	INIT_LIST_HEAD(&version->list);
	lease = pair->lease && pair->version ?
		kv_lease_find(store, pair->lease) : NULL;
	if (lease)
		list_add_tail(&version->list, &lease->versions);
	return version;
}

/* Take back the last kv_version_make(), before kv_settle(). */
void kv_version_undo(struct kv_store *store, struct kv_version *version)
{
	struct kv_key *key = version->key;

	store->sum -= version->hash;
	store->live -= key_live(key);
	key->newest = kv_older(version);
	store->live += key_live(key);
	store->used -= kv_version_cost(version);
	if (!kv_key_counts(key))
		store->used -= kv_key_cost(key);
	kv_tree_update(&key->node, key_sum);
	kv_version_free(store, version);
}

/* Free @version, which counts no longer, and its key if it was the last one. */
void kv_version_free(struct kv_store *store, struct kv_version *version)
{
	struct kv_key *key = version->key;

	/* a view holds older versions; the last of them is a deletion, too */
	if (key->newest == version)
		key->newest = kv_older(version);
	list_del_init(&version->list);
	kv_tree_remove(&store->history, &version->place, NULL);
	kv_tree_remove(&key->chain, &version->link, NULL);
	if (!key->chain.root) {
		kv_tree_remove(&store->keys, &key->node, key_sum);
		kv_heap_put(store, key);
	}
	kv_heap_put(store, version);
}
