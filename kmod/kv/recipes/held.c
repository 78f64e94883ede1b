// SPDX-License-Identifier: GPL-2.0
#include <linux/bottom_half.h>
#include <linux/slab.h>
#include <linux/string.h>
#include "kv/recipes/recipes.h"
#include <linux/paxos_lock.h>

/*
 * The locks of this host, by their keys. If a key is deleted, its lock is lost,
 * even if the lease goes on. One service may be registered twice, so a key may
 * have several.
 */
struct kv_held {
	struct paxos_lock *lock;
	struct kv_node node;
};

#define node_held(at)	container_of(at, struct kv_held, node)

static int held_order(const struct kv_node *node, const void *place)
{
	const struct paxos_lock *lock = node_held(node)->lock;
	const struct kv_pair *pair = place;

	return kv_order_bytes(lock->key, lock->key_len, pair->key, pair->key_len);
}

static bool is_there(const struct kv_replica *replica,
		     const struct paxos_lock *lock)
{
	struct kv_pair pair;

	return !kv_get(replica->store, lock->key, lock->key_len, 0, &pair);
}

/* Until kv_held_remove(), @lock is lost when its key is deleted. */
int kv_held_add(struct paxos_lock *lock)
{
	struct kv_replica *replica = lock->kv->replica;
	const struct kv_pair place = { .key = lock->key, .key_len = lock->key_len };
	struct kv_held *held = kmalloc(sizeof(*held), GFP_NOIO);
	int err;

	if (!held)
		return -ENOMEM;
	held->lock = lock;
	mutex_lock(&replica->mutex);
	kv_tree_insert(&replica->held, &held->node, held_order, &place, NULL);
	lock->held = held;
	err = is_there(replica, lock) ? 0 : -EKEYEXPIRED;
	mutex_unlock(&replica->mutex);
	return err;
}

void kv_held_remove(struct paxos_lock *lock)
{
	struct kv_replica *replica = lock->kv->replica;

	if (!lock->held)
		return;
	mutex_lock(&replica->mutex);
	kv_tree_remove(&replica->held, &lock->held->node, NULL);
	mutex_unlock(&replica->mutex);
	kfree(lock->held);
	lock->held = NULL;
}

static void take_away(struct paxos_lock *lock)
{
	local_bh_disable();
	kv_lock_lose(lock);
	local_bh_enable();
}

/* kv_found: one event of a revision. */
static bool lock_event(void *context, const struct kv_pair *pair)
{
	struct kv_replica *replica = context;
	struct kv_node *node;

	if (pair->version)
		return true;
	for (node = kv_tree_seek(&replica->held, held_order, pair);
	     node && !held_order(node, pair); node = kv_tree_step(node, 1))
		take_away(node_held(node)->lock);
	return true;
}

/* Keys were deleted in the last revision. It may rest. */
void kv_held_applied(struct kv_replica *replica)
{
	const u64 revision = replica->store->applied;
	struct kv_position at = { .revision = revision };
	u32 steps = 0;
	int count;

	lockdep_assert_held(&replica->mutex);
	while (replica->held.root && at.revision == revision) {
		count = kv_watch(replica->store, &at, &kv_all_keys, lock_event, replica);
		if (count < 0)
			break;
		kv_step(replica->store, &steps, count);
	}
}

/* A snapshot was loaded, so events are not known: which keys still exist? */
void kv_held_loaded(struct kv_replica *replica)
{
	struct kv_node *node;

	lockdep_assert_held(&replica->mutex);
	for (node = kv_tree_end(replica->held.root, 0); node;
	     node = kv_tree_step(node, 1))
		if (!is_there(replica, node_held(node)->lock))
			take_away(node_held(node)->lock);
}
