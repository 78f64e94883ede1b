// SPDX-License-Identifier: GPL-2.0
#include "kv/event.h"
#include "kv/netlink/netlink.h"

/* Tells the directories after replica/ what happens to a store: see struct kv_events. */

/* Apply an entry, or one transaction of a batch. False: the slot is done with. It may rest. */
static bool event_revision(struct kv_replica *replica, u64 slot, const void *bytes, u32 len)
{
	struct kv_result result = { .status = KV_OK };
	const int err = kv_replica_apply(replica, slot, bytes, len, &result);

	if (replica->error)
		return false;
	if (!err && !result.status && (result.lease || result.type == KV_KEEP_ALL)) {
		kv_reign_applied(replica, &result);
		kv_renew_applied(replica, &result);
	}
	if (unlikely(READ_ONCE(replica->keeps.behind)))
		kv_calls_renewed(replica, 0);
	if (unlikely(replica->maintenance))
		kv_fence_follow_mode(replica);
	if (!err && result.deleted)
		kv_held_applied(replica);
	if (!err)
		kv_wake_applied(replica);
	/* the events of a batch share an answer, too */
	if (!list_empty(&replica->woken) && !replica->store->next_txn)
		kv_watches_tell(replica);
	/* all that may have rested */
	if (!replica->error)
		kv_history_applied(replica, &result);
	return !err && replica->store->next_txn;
}

/* paxos.ko calls this itself, so an entry costs no further indirect call. */
static void event_apply(void *context, u64 slot, const void *bytes, u32 len)
{
	struct kv_replica *replica = context;

	mutex_lock(&replica->mutex);
	while (event_revision(replica, slot, bytes, len))
		;
	mutex_unlock(&replica->mutex);
}

static void event_init(struct kv_replica *replica)
{
	kv_access_init(&replica->access);
	kv_turns_init(&replica->turns);
	kv_usage_init(&replica->usage);
}

static void event_free(struct kv_replica *replica)
{
	kv_fenced_free(replica);
	kv_access_free(&replica->access);
	kv_usage_free(&replica->usage);
}

static void event_tick(struct kv_replica *replica)
{
	kv_watches_tick(replica);
	if (READ_ONCE(replica->access.review))
		kv_watches_review(replica);
	/* those may have rested */
	if (replica->error)
		return;
	/* these believe the store, and what they lose is lost for good */
	kv_renew_tick(replica);
	kv_fenced_tick(replica);
	kv_fence_follow_mode(replica);
}

static void event_give_up(struct kv_replica *replica)
{
	kv_watches_end(replica);
	kv_listeners_wake(replica);
}

static void event_loaded(struct kv_replica *replica)
{
	kv_held_loaded(replica);
	kv_watches_end(replica);
	kv_listeners_wake(replica);
}

static void event_answered(struct kv_replica *replica, u64 slot, int err)
{
	if (!err)
		kv_watches_start(replica, slot);
	kv_waiters_serve(replica, err);
}

const struct kv_events kv_event_table = {
	.apply = event_apply,
	.init = event_init,
	.close = kv_fence_end,
	.free = event_free,
	.tick = event_tick,
	.give_up = event_give_up,
	.end_waits = kv_waiters_tell,
	.loaded = event_loaded,
	.answered = event_answered,
	.kept = kv_renew_applied,
	.suspended = kv_fence_suspended,
};
