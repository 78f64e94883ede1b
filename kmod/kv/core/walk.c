// SPDX-License-Identifier: GPL-2.0
#include <linux/errno.h>
#include "internal.h"

/*
 * A walk leaves out whole subtrees that their summaries show to be of no interest,
 * such as deleted keys. It still returns some keys of that kind, on its way from
 * one subtree to the next.
 */

/* For &kv_walk.passes: none of these keys exists in the walk's revision. */
bool kv_walk_absent(struct kv_walk *walk, const struct kv_key *top)
{
	return !top->count && top->changed <= walk->revision;
}

static struct kv_key *walk_within(const struct kv_walk *walk, struct kv_key *key)
{
	return key && !kv_span_ends_before(&walk->span, key->name, key->len) ?
	       key : NULL;
}

struct kv_key *kv_walk_first(struct kv_walk *walk)
{
	return walk_within(walk, kv_key_seek(walk->store, walk->span.key,
					     walk->span.key_len));
}

static bool walk_enters(struct kv_walk *walk, const struct kv_node *node)
{
	return node && !walk->passes(walk, node_key(node));
}

/*
 * Is @key still there after a rest? Not for sure if only the entry under way has
 * made it, or if it was deleted before all that the walk needs. A walk meets only
 * few such keys in a row.
 */
static bool key_lasts(const struct kv_walk *walk, const struct kv_key *key)
{
	const struct kv_version *version = key->newest;

	while (version && version->revision > walk->store->applied)
		version = kv_older(version);
	return version && (version->version || version->revision > walk->needs);
}

/* Returns @key, which may have moved. */
static const struct kv_key *walk_rest(struct kv_walk *walk, const struct kv_key *key)
{
	struct kv_rester rester = { .revision = walk->needs, .walk = walk };

	walk->steps = 0;
	walk->at = key;
	kv_rest_as(walk->store, &rester);
	return walk->at;
}

/* Reads that rest, and are of a revision below @revision, fail and hold up nothing. */
void kv_reads_abort(struct kv_store *store, u64 revision)
{
	struct kv_rester *rester;

	list_for_each_entry(rester, &store->resters, list) {
		if (!rester->walk || !rester->revision || rester->revision >= revision)
			continue;
		rester->walk->err = -EAGAIN;
		rester->revision = KV_COUNT_MAX;
	}
}

/* What a walk that began with @err has found. -ENOENT: nothing. */
int kv_walk_best(const struct kv_walk *walk, int err, struct kv_pair *pair)
{
	if (walk->err || !walk->best)
		return walk->err ?: err ?: -ENOENT;
	kv_version_pair(walk->best, pair);
	return 0;
}

/* The next key after @key, or NULL: see @walk->err. The store may rest. */
struct kv_key *kv_walk_next(struct kv_walk *walk, const struct kv_key *key)
{
	const struct kv_node *from = &key->node;
	struct kv_node *node;

	if (++walk->looks > walk->budget && walk->budget) {
		walk->err = -EINPROGRESS;
		return NULL;
	}
	if (++walk->steps >= walk->store->slice && key_lasts(walk, key)) {
		key = walk_rest(walk, key);
		if (walk->err)
			return NULL;
		from = &key->node;
	}
	node = from->child[1];
	if (walk_enters(walk, node)) {
		while (walk_enters(walk, node->child[0]))
			node = node->child[0];
	} else {
		while ((node = kv_parent(from)) && node->child[1] == from)
			from = node;
	}
	return walk_within(walk, node ? node_key(node) : NULL);
}
