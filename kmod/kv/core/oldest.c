// SPDX-License-Identifier: GPL-2.0
#include <linux/minmax.h>
#include "internal.h"

/*
 * The key of a range that was created first, which is the head of a queue; or last
 * before a revision, which is the one ahead of a lock's waiter.
 *
 * The search goes down the tree, into the more promising subtree first, and
 * leaves out those that have no better key than the best so far. It cannot rest,
 * so if it takes too long, a walk over the keys in order takes its place.
 */
#define SEARCH_SLICES	4

struct search {
	struct kv_walk walk;
	const struct kv_range *range;
	const struct kv_choice *choice;
};

/* The name of a key with another prefix. */
struct sibling {
	const u8 *prefix;
	const u8 *rest;
	u16 prefix_len;
	u16 rest_len;
};

static int sibling_order(const struct kv_node *node, const void *place)
{
	const struct kv_key *key = node_key(node);
	const struct sibling *name = place;
	u16 len = min(key->len, name->prefix_len);

	return kv_order_bytes(key->name, len, name->prefix, name->prefix_len) ?:
	       kv_order_bytes(key->name + len, key->len - len, name->rest,
			      name->rest_len);
}

static bool has_sibling(const struct search *search, const struct kv_key *key)
{
	const struct sibling name = {
		.prefix = search->choice->unless,
		.prefix_len = search->choice->unless_len,
		.rest = key->name + search->range->prefix_len,
		.rest_len = key->len - search->range->prefix_len,
	};
	const struct kv_node *node =
		kv_tree_find(&search->walk.store->keys, sibling_order, &name);

	return node && kv_key_at(node_key(node), search->walk.revision);
}

static bool is_better(const struct search *search, const struct kv_version *version)
{
	const struct kv_version *than = search->walk.best;
	const u64 before = search->choice->before;

	if (before && version->create >= before)
		return false;
	if (!than)
		return true;
	if (version->create != than->create)
		return before ? version->create > than->create : version->create < than->create;
	return kv_order_bytes(version->key->name, version->key->len,
			      than->key->name, than->key->len) < 0;
}

static void search_key(struct search *search, const struct kv_key *key)
{
	const struct kv_version *version = kv_key_at(key, search->walk.revision);
	const struct kv_choice *choice = search->choice;
	struct kv_pair pair;

	if (!version || !is_better(search, version) || (choice->unless && has_sibling(search, key)))
		return;
	kv_version_pair(version, &pair);
	if (!choice->fits || choice->fits(choice->context, &pair))
		search->walk.best = version;
}

/* The keys at and below @top were created between its @first and its @changed. */
static bool search_passes(struct kv_walk *walk, const struct kv_key *top)
{
	const struct search *search = list_entry(walk, struct search, walk);
	const u64 before = search->choice->before;

	if (top->changed > walk->revision)
		return false;
	if (!top->count || (before && top->first >= before))
		return true;
	return walk->best && (before ? top->changed < walk->best->create :
				       top->first > walk->best->create);
}

/* The lower, the more promising. */
static u64 rank_of(const struct search *search, const struct kv_node *node)
{
	if (!node)
		return ~0ULL;
	return search->choice->before ? ~node_key(node)->changed : node_key(node)->first;
}

/* Search the keys from @from on. False: it was given up. */
static bool search_down(struct search *search, const struct kv_key *from)
{
	struct kv_walk *walk = &search->walk;
	u32 left = SEARCH_SLICES * walk->store->slice;
	const struct kv_node *stack[KV_DEPTH_MAX + 2], *node;
	const struct kv_key *key;
	int n = 0, side;

	stack[n++] = walk->store->keys.root;
	while (n) {
		node = stack[--n];
		if (!node || search_passes(walk, node_key(node)))
			continue;
		if (!left--)
			return false;
		key = node_key(node);
		if (kv_order_bytes(key->name, key->len, from->name, from->len) < 0) {
			stack[n++] = node->child[1];
		} else if (kv_span_ends_before(&walk->span, key->name, key->len)) {
			stack[n++] = node->child[0];
		} else {
			search_key(search, key);
			side = rank_of(search, node->child[1]) < rank_of(search, node->child[0]);
			stack[n++] = node->child[!side];
			stack[n++] = node->child[side];
		}
	}
	return true;
}

/**
 * kv_get_oldest() - read the key of a range with the lowest create revision
 * @store: the store, which may rest
 * @range: which keys; it must be a prefix if @choice has "unless"
 * @choice: which of them to consider
 * @pair: filled in. Of keys that were created together, it is the first in order
 *
 * The cost grows with the number of better keys that @choice rejects. With "before",
 * unless later keys have later names, as in locks, it also grows with the keys on the
 * shorter side of that revision.
 *
 * Return: 0; -ENOENT: there is none; or as kv_get_range().
 */
int kv_get_oldest(struct kv_store *store, struct kv_range *range,
		  const struct kv_choice *choice, struct kv_pair *pair)
{
	struct search search = {
		.walk.passes = search_passes,
		.range = range,
		.choice = choice,
	};
	struct kv_key *key;
	int err = kv_range_walk(store, range, &search.walk, &key);

	if (key && !search_down(&search, key))
		for (; key; key = kv_walk_next(&search.walk, key))
			search_key(&search, key);
	return kv_walk_best(&search.walk, err, pair);
}
