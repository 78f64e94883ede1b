// SPDX-License-Identifier: GPL-2.0
#include "internal.h"

static struct kv_lease *node_lease(const struct kv_node *node)
{
	return node ? list_entry(node, struct kv_lease, node) : NULL;
}

static int lease_order(const struct kv_node *node, const void *id)
{
	return kv_order_numbers(node_lease(node)->id, *(const u64 *)id);
}

static int turn_order(const struct kv_node *node, const void *time)
{
	return kv_order_numbers(list_entry(node, struct kv_lease, turn)->wake,
				*(const u64 *)time);
}

static void take_turn(struct kv_store *store, struct kv_lease *lease, u64 time)
{
	lease->wake = time;
	kv_tree_insert(&store->turns, &lease->turn, turn_order, &time, NULL);
}

/* Add a lease. Returns NULL if there is no memory. */
struct kv_lease *kv_lease_add(struct kv_store *store, u64 id, u64 ttl,
			      u64 renewed)
{
	struct kv_lease *lease = kv_heap_get(store, KV_KIND_LEASE, sizeof(*lease));

	if (!lease)
		return NULL;
	*lease = (struct kv_lease){
		.id = id,
		.ttl = ttl,
		.renewed = renewed,
		.doubt = store->doubt,
	};
	INIT_LIST_HEAD(&lease->versions);
	kv_tree_insert(&store->leases, &lease->node, lease_order, &id, NULL);
	take_turn(store, lease, 0);
	store->used += KV_COST;
	store->live += KV_COST;
	store->sum += kv_lease_hash(lease);
	return lease;
}

/* The entry of @revision grants or keeps @lease, for @ttl. */
void kv_lease_renew(struct kv_store *store, struct kv_lease *lease, u64 revision, u64 ttl)
{
	store->sum -= kv_lease_hash(lease);
	lease->renewed = revision;
	lease->ttl = ttl;
	store->sum += kv_lease_hash(lease);
	if (store->renew)
		store->renew(store, lease);
}

/* Remove @lease, which has no keys. */
void kv_lease_drop(struct kv_store *store, struct kv_lease *lease)
{
	store->sum -= kv_lease_hash(lease);
	kv_tree_remove(&store->leases, &lease->node, NULL);
	kv_tree_remove(&store->turns, &lease->turn, NULL);
	kv_heap_put(store, lease);
	store->used -= KV_COST;
	store->live -= KV_COST;
}

void kv_leases_clear(struct kv_store *store)
{
	struct kv_node *node;
	u32 steps = 0;

	while ((node = kv_tree_pluck(&store->leases))) {
		kv_heap_put(store, node_lease(node));
		kv_step(store, &steps, 1);
	}
}

/* Find a lease. NULL: there never was one with that id, or it has ended. */
struct kv_lease *kv_lease_find(const struct kv_store *store, u64 id)
{
	return node_lease(kv_tree_find(&store->leases, lease_order, &id));
}

/* The lease with the lowest id above @id, or NULL. */
struct kv_lease *kv_lease_after(const struct kv_store *store, u64 id)
{
	if (!++id)
		return NULL;
	return node_lease(kv_tree_seek(&store->leases, lease_order, &id));
}

/* The lease after @lease, without a search, or NULL. */
struct kv_lease *kv_lease_next(const struct kv_lease *lease)
{
	return node_lease(kv_tree_step(&lease->node, 1));
}

/* Make kv_lease_woken() return @lease at @time, and not before. */
void kv_lease_wake(struct kv_store *store, struct kv_lease *lease, u64 time)
{
	kv_tree_remove(&store->turns, &lease->turn, NULL);
	take_turn(store, lease, time);
}

/* The first lease that was to be woken by @now, or NULL. */
struct kv_lease *kv_lease_woken(const struct kv_store *store, u64 now)
{
	struct kv_node *first = kv_tree_end(store->turns.root, 0);

	if (!first || turn_order(first, &now) > 0)
		return NULL;
	return list_entry(first, struct kv_lease, turn);
}

/*
 * Call @found for the keys of @lease, in the order in which they were put.
 * Returns how many it took. Keys that an entry under way is deleting may be
 * missing already.
 */
int kv_lease_keys(const struct kv_store *store, const struct kv_lease *lease,
		  kv_found found, void *context)
{
	const struct kv_version *version;
	struct kv_pair pair;
	int count = 0;

	list_for_each_entry(version, &lease->versions, list) {
		kv_version_pair(version, &pair);
		if (pair.mod > store->applied || !found(context, &pair))
			break;
		count++;
	}
	return count;
}
