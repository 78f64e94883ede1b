// SPDX-License-Identifier: GPL-2.0
#include "kv/replica/replica.h"

/*
 * Watches that have seen all there is sleep in an interval tree. An entry wakes
 * only those whose keys it changes, and costs the others nothing. So the position
 * of a sleeping watch is not kept up: it has also seen all up to
 * &kv_replica.told.
 */

#define EAGER_TICKS	10	/* a netlink watch is gone between two pulls */
#define WORKER_LOOKS	256

/* A watch begins, so somebody waits for the changes of other hosts. */
void kv_wake_eager(struct kv_replica *replica)
{
	lockdep_assert_held(&replica->mutex);
	if (!replica->eager && !kv_replica_enter(replica)) {
		paxos_eager(replica->handle, true);
		kv_replica_leave(replica);
	}
	replica->eager = EAGER_TICKS;
}

void kv_wake_tick(struct kv_replica *replica)
{
	lockdep_assert_held(&replica->mutex);
	if (!replica->n_watches && replica->eager && !--replica->eager)
		paxos_eager(replica->handle, false);
}

/* @sleeper has looked at all that was applied. */
void kv_sleep(struct kv_replica *replica, struct kv_sleeper *sleeper)
{
	lockdep_assert_held(&replica->mutex);
	sleeper->asleep = true;
	kv_spans_add(sleeper->worker ? &replica->workers : &replica->sleepers, &sleeper->span);
}

/* Take @sleeper out of the tree, if it is there, without a call of its wake(). */
void kv_rouse(struct kv_replica *replica, struct kv_sleeper *sleeper)
{
	lockdep_assert_held(&replica->mutex);
	if (!sleeper->asleep)
		return;
	sleeper->asleep = false;
	kv_spans_remove(sleeper->worker ? &replica->workers : &replica->sleepers, &sleeper->span);
	if (sleeper->position.revision <= replica->told)
		sleeper->position = (struct kv_position){ replica->told + 1 };
}

struct waking {
	struct kv_replica *replica;
	u32 steps;
};

/*
 * Wake one worker for the item that @event has freed. A fixed order keeps a light load on the
 * same few workers, which can then learn whether other hosts are faster.
 */
static void wake_worker(struct waking *waking, const struct kv_pair *event)
{
	struct kv_replica *replica = waking->replica;
	struct kv_sleeper *sleeper, *first = NULL;
	struct kv_span *span = NULL;
	u32 looks = 0;

	while ((looks++ < WORKER_LOOKS || !first) &&
	       (span = kv_spans_find(&replica->workers, span, event->key, event->key_len))) {
		sleeper = container_of(span, struct kv_sleeper, span);
		if ((!first || sleeper->rank < first->rank) &&
		    sleeper->position.revision <= event->mod &&
		    !(sleeper->socket && kv_socket_closed(sleeper->socket)))
			first = sleeper;
	}
	waking->steps += looks;
	if (!first)
		return;
	kv_rouse(replica, first);
	first->position = (struct kv_position){ event->mod, event->sub };
	first->wake(replica, first);
}

/* kv_found: one event. A watch that begins later sleeps on. */
static bool wake_event(void *context, const struct kv_pair *pair)
{
	struct waking *waking = context;
	struct kv_replica *replica = waking->replica;
	struct kv_span *span, *next;
	struct kv_sleeper *sleeper;

	if (waking->steps++ >= KV_SLICE)
		return false;
	for (span = kv_spans_find(&replica->sleepers, NULL, pair->key,
				  pair->key_len); span; span = next) {
		next = kv_spans_find(&replica->sleepers, span, pair->key,
				     pair->key_len);
		waking->steps++;
		sleeper = container_of(span, struct kv_sleeper, span);
		if (sleeper->position.revision > pair->mod ||
		    (sleeper->position.revision == pair->mod &&
		     sleeper->position.sub > pair->sub))
			continue;
		kv_rouse(replica, sleeper);
		sleeper->position = (struct kv_position){ pair->mod, pair->sub };
		sleeper->wake(replica, sleeper);
		/* after a rest this event comes again, for those who still sleep */
		waking->steps += 4 + (span->key_len + span->end_len) / 16;
		if (next && waking->steps >= KV_SLICE)
			return false;
	}
	if (replica->workers.root && kv_queue_offers(replica->store, pair))
		wake_worker(waking, pair);
	return true;
}

/* Wake those for whom the entry that was just applied has events. It may rest. */
void kv_wake_applied(struct kv_replica *replica)
{
	struct kv_store *store = replica->store;
	struct kv_position at = { .revision = store->applied };
	struct waking waking = { .replica = replica };

	lockdep_assert_held(&replica->mutex);
	while ((replica->sleepers.root || replica->workers.root) && at.revision == store->applied &&
	       kv_watch(store, &at, &kv_all_keys, wake_event, &waking) >= 0)
		kv_step(store, &waking.steps, 0);
	replica->told = store->applied;
}
