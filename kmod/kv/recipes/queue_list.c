// SPDX-License-Identifier: GPL-2.0
#include "kv/recipes/queue.h"

/* linux/paxos_queue.h: which queues there are, and what they hold. */

int kv_queue_read(struct kv_replica *replica, struct kv_range *range, kv_found found,
		  void *context)
{
	int err;

	mutex_lock(&replica->mutex);
	err = kv_user_error(replica) ?: kv_get_range(replica->store, range, found, context);
	mutex_unlock(&replica->mutex);
	return err;
}

static int queue_stat(struct kv_store *store, const struct kv_queue *queue,
		      struct paxos_queue_state *state)
{
	struct kv_range range = { .prefix = queue->keys[0], .prefix_len = queue->space };
	struct kv_census census;
	struct kv_pair place;
	int err = kv_queue_census(store, &range, &census, &place);
	u16 id;

	state->items = census.items;
	state->claimed = census.claimed;
	state->delayed = census.delayed;
	state->dead = census.dead;
	if (err)
		return err == -ENOENT ? 0 : err;
	id = queue->prefix[kv_queue_part(place.key, place.key_len, queue->space)];
	state->pushed = le64_to_cpu(kv_place_read(place.value, place.value_len).pushed);
	state->oldest_len = place.key_len - id;
	memcpy(state->oldest, place.key + id, state->oldest_len);
	return 0;
}

/**
 * paxos_queue_stat() - what a queue holds
 * @kv: the store
 * @name: of the queue
 * @name_len: of @name
 * @state: filled in. This takes time in proportion to the claimed items
 * @timeout_ms: as for paxos_kv_read()
 *
 * Context: Process context, sleeps; a fatal signal ends it. Not from done().
 * Return: 0; -EINVAL: the name is not valid; or as paxos_kv_read().
 */
int paxos_queue_stat(struct paxos_kv *kv, const char *name, size_t name_len,
		     struct paxos_queue_state *state, u32 timeout_ms)
{
	struct kv_queue *queue = kv_queue_new(name, name_len, NULL, 0);
	struct kv_replica *replica = kv->replica;
	int err;

	memset(state, 0, sizeof(*state));
	if (IS_ERR(queue))
		return PTR_ERR(queue);
	err = kv_user_barrier(replica, timeout_ms);
	if (!err) {
		mutex_lock(&replica->mutex);
		err = kv_user_error(replica) ?: queue_stat(replica->store, queue, state);
		mutex_unlock(&replica->mutex);
	}
	kfree(queue);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_queue_stat);

/**
 * paxos_queue_len() - how long a queue is
 * @kv: the store
 * @name: of the queue
 * @name_len: of @name
 * @items: receives the number of items
 * @claimed: receives how many of them somebody has claimed; may be NULL
 * @timeout_ms: as for paxos_kv_read()
 *
 * Context: Process context, sleeps; a fatal signal ends it. Not from done().
 * Return: 0; -EINVAL: the name is not valid; or as paxos_kv_read().
 */
int paxos_queue_len(struct paxos_kv *kv, const char *name, size_t name_len,
		    u64 *items, u64 *claimed, u32 timeout_ms)
{
	struct paxos_queue_state state;
	int err = paxos_queue_stat(kv, name, name_len, &state, timeout_ms);

	*items = state.items;
	if (claimed)
		*claimed = state.claimed;
	return err;
}
EXPORT_SYMBOL_GPL(paxos_queue_len);

/* kv_found: stop at the first key of a queue, and copy its name. */
static bool next_found(void *name, const struct kv_pair *pair)
{
	const int head = strlen(PAXOS_KEYS_QUEUE), space = kv_queue_space(pair->key, pair->key_len);

	if (!space || !paxos_keys_owner(pair->key, pair->key_len, 0))
		return true;
	scnprintf(name, PAXOS_QUEUE_NAME_MAX + 1, "%.*s", space - head - 1, pair->key + head);
	return false;
}

/**
 * paxos_queue_next() - list the queues that have items or dead letters, one by one
 * @kv: the store
 * @name: a string, empty at first; receives the next name
 * @timeout_ms: as for paxos_kv_read()
 *
 * Context: Process context, sleeps; a fatal signal ends it. Not from done().
 * Return: 0; -ENOENT: there are no more; or as paxos_kv_read().
 */
int paxos_queue_next(struct paxos_kv *kv, char name[PAXOS_QUEUE_NAME_MAX + 1], u32 timeout_ms)
{
	char from[sizeof(PAXOS_KEYS_QUEUE) + PAXOS_QUEUE_NAME_MAX + 1];
	/* 0 is the character after / */
	struct kv_range range = { .prefix = from, .end = "queue0", .end_len = strlen("queue0") };

	range.prefix_len = scnprintf(from, sizeof(from), PAXOS_KEYS_QUEUE "%s%s", name,
				     *name ? "0" : "");
	return kv_user_barrier(kv->replica, timeout_ms) ?:
	       kv_queue_read(kv->replica, &range, next_found, name) ?: range.more ? 0 : -ENOENT;
}
EXPORT_SYMBOL_GPL(paxos_queue_next);
