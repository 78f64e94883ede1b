// SPDX-License-Identifier: GPL-2.0
#include "kv/recipes/queue.h"

/* linux/paxos_queue.h: which queues there are, and what they hold. */

static int queue_read(struct kv_replica *replica, struct kv_range *range, kv_found found,
		      void *context)
{
	int err;

	mutex_lock(&replica->mutex);
	err = kv_user_error(replica) ?: kv_get_range(replica->store, range, found, context);
	mutex_unlock(&replica->mutex);
	return err;
}

/* Call @found for the keys of @part, as of *@revision. If that is 0, it becomes the latest. */
int kv_queue_each(struct kv_replica *replica, const struct kv_queue *queue, enum kv_part part,
		  u64 *revision, kv_found found, void *context)
{
	struct kv_range range = {
		.prefix = queue->keys[part],
		.prefix_len = queue->prefix[part],
		.revision = *revision,
	};
	int err = queue_read(replica, &range, found, context);

	*revision = range.at;
	return err == -ESTALE ? -EAGAIN : err;
}

/* @position: of the oldest item so far */
struct census {
	struct kv_replica *replica;
	struct kv_queue *queue;
	struct paxos_queue_state *state;
	enum kv_part part;
	u64 revision;
	u64 position;
};

/* kv_found: one place. */
static bool census_add(void *context, const struct kv_pair *place)
{
	struct census *census = context;
	struct paxos_queue_state *state = census->state;
	struct kv_queue *queue = census->queue;
	const u16 prefix = queue->prefix[census->part];
	u64 position = place->create;
	struct kv_pair claim;

	if (!kv_queue_name(queue, place->key + prefix, place->key_len - prefix))
		return true;
	if (census->part == KV_PART_DEAD) {
		state->dead++;
		return true;
	}
	state->items++;
	state->delayed += census->part == KV_PART_DELAY;
	if (!kv_get(census->replica->store, queue->keys[KV_PART_CLAIM],
		    queue->prefix[KV_PART_CLAIM] + queue->id_len, census->revision, &claim)) {
		state->claimed++;
		position = min(position, claim.create);
	}
	if (position < census->position) {
		census->position = position;
		state->pushed = le64_to_cpu(kv_place_read(place->value, place->value_len).pushed);
		state->oldest_len = queue->id_len;
		memcpy(state->oldest, place->key + prefix, queue->id_len);
	}
	return true;
}

/**
 * paxos_queue_stat() - what a queue holds
 * @kv: the store
 * @name: of the queue
 * @name_len: of @name
 * @state: filled in. This takes time in proportion to the items
 * @timeout_ms: as for paxos_kv_read()
 *
 * Context: Process context, sleeps; a fatal signal ends it. Not from done().
 * Return: 0; -EINVAL: the name is not valid; or as paxos_kv_read().
 */
int paxos_queue_stat(struct paxos_kv *kv, const char *name, size_t name_len,
		     struct paxos_queue_state *state, u32 timeout_ms)
{
	static const enum kv_part places[] = { KV_PART_DEAD, KV_PART_DELAY, KV_PART_ORDER };
	struct kv_queue *queue = kv_queue_new(name, name_len, NULL, 0);
	struct census census = { kv->replica, queue, state, .position = U64_MAX };
	int err, i;

	memset(state, 0, sizeof(*state));
	if (IS_ERR(queue))
		return PTR_ERR(queue);
	err = kv_user_barrier(kv->replica, timeout_ms);
	for (i = 0; i < ARRAY_SIZE(places) && !err; i++) {
		census.part = places[i];
		err = kv_queue_each(kv->replica, queue, places[i], &census.revision, census_add,
				    &census);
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
	       queue_read(kv->replica, &range, next_found, name) ?: range.more ? 0 : -ENOENT;
}
EXPORT_SYMBOL_GPL(paxos_queue_next);
