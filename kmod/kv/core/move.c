// SPDX-License-Identifier: GPL-2.0
#include "internal.h"

/*
 * Defragmentation: objects are moved out of sparse slabs, and every pointer to them
 * is updated, including those of views and of reads that rest. Nothing is moved while
 * any other call rests.
 *
 * A key may have millions of versions, so those are redirected in slices. Meanwhile
 * the old copy stays, and reads find the key's name there. Nothing else may happen.
 */

static void list_moved(struct list_head *from, struct list_head *to)
{
	if (list_empty(from))
		INIT_LIST_HEAD(to);
	else
		list_replace(from, to);
}

static void walks_moved(struct kv_store *store, const void *from, const void *to)
{
	const struct kv_rester *rester;

	list_for_each_entry(rester, &store->resters, list) {
		if (!rester->walk)
			continue;
		if (rester->walk->at == from)
			rester->walk->at = to;
		if (rester->walk->best == from)
			rester->walk->best = to;
	}
}

static void version_moved(struct kv_store *store, struct kv_version *from,
			  struct kv_version *to)
{
	kv_tree_moved(&store->history, &from->place, &to->place);
	kv_tree_moved(&to->key->chain, &from->link, &to->link);
	list_moved(&from->list, &to->list);
	if (to->key->newest == from)
		to->key->newest = to;
	kv_views_redirect(store, from, to);
	kv_heap_put(store, from);
}

static void lease_moved(struct kv_store *store, struct kv_lease *from, struct kv_lease *to)
{
	kv_tree_moved(&store->leases, &from->node, &to->node);
	kv_tree_moved(&store->turns, &from->turn, &to->turn);
	list_moved(&from->versions, &to->versions);
	kv_heap_put(store, from);
}

static void key_moved(struct kv_store *store, struct kv_key *from, struct kv_key *to)
{
	kv_tree_moved(&store->keys, &from->node, &to->node);
	store->moving = (struct kv_moving){ from, to, to->newest };
}

/* Continue to move a key, until *@steps reaches a slice. */
void kv_move_key(struct kv_store *store, u32 *steps)
{
	struct kv_moving *moving = &store->moving;

	for (; moving->next && *steps < store->slice; ++*steps) {
		moving->next->key = moving->to;
		moving->next = kv_older(moving->next);
	}
	if (moving->next)
		return;
	kv_heap_put(store, moving->from);
	moving->from = NULL;
}

/* Move objects for one slice, or until the heap is no longer sparse. */
void kv_move(struct kv_store *store)
{
	enum kv_kind kind;
	void *from, *to;
	u32 steps;

	for (steps = 0; steps < store->slice && kv_heap_sparse(store); steps++) {
		from = kv_heap_stray(store, &kind);
		if (!from)
			continue;
		to = kv_heap_copy(store, from, &steps);
		walks_moved(store, from, to);
		switch (kind) {
		case KV_KIND_VERSION:
			version_moved(store, from, to);
			break;
		case KV_KIND_LEASE:
			lease_moved(store, from, to);
			break;
		case KV_KIND_KEY:
			key_moved(store, from, to);
			kv_move_key(store, &steps);
			break;
		}
	}
}
