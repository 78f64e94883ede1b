// SPDX-License-Identifier: GPL-2.0
#include <linux/sched.h>
#include "kv/replica/replica.h"

/*
 * Long work on the store rests after each slice. Then others may use the store,
 * and keeps overtake the entries that wait to be applied: core/ahead.c says when
 * that is safe. So however long an entry takes, it costs nobody a lease.
 */

/*
 * Only keeps that were already chosen at the last rest overtake. Others will be
 * applied in a moment, and are told their own revision.
 */
static void overtake(struct kv_replica *replica)
{
	struct kv_store *store = replica->store;
	u64 slot, horizon = replica->horizon;
	struct kv_result result;
	u32 steps;
	int len;

	replica->horizon = paxos_chosen(replica->handle);
	kv_calls_renewed(replica, horizon);
	for (steps = 0; steps < KV_SLICE; steps++) {
		slot = max(kv_slot(store), store->ahead) + 1;
		if (slot > horizon)
			return;
		len = paxos_peek(replica->handle, &slot, replica->peeked,
				 sizeof(replica->peeked));
		if (len < 0 || slot > horizon)
			return;
		len = kv_ahead(store, slot, replica->peeked, len, &result);
		if (len < 0)
			return;
		steps += len;
		if (!len || result.instance != replica->instance)
			continue;
		replica->overtook = max(replica->overtook, slot);
		if (result.lease)
			kv_events->kept(replica, &result);
		kv_calls_kept(replica, result.seq, slot);
	}
}

/* &kv_store.rest. A store that is being loaded or freed is not locked. */
void kv_store_rest(struct kv_store *store)
{
	struct kv_replica *replica = store->context;

	if (!replica) {
		cond_resched();
		return;
	}
	lockdep_assert_held(&replica->mutex);
	if (!kv_replica_enter(replica)) {
		overtake(replica);
		kv_replica_leave(replica);
	}
	mutex_unlock(&replica->mutex);
	cond_resched();
	mutex_lock(&replica->mutex);
}

/* Release the mutex for a jiffy, to wait for a call that rests. */
void kv_replica_nap(struct kv_replica *replica)
{
	lockdep_assert_held(&replica->mutex);
	mutex_unlock(&replica->mutex);
	schedule_timeout_uninterruptible(1);
	mutex_lock(&replica->mutex);
}

/* Wait until this host has applied all keeps that it has answered; killable. */
int kv_overtaken_await(struct kv_replica *replica, u32 timeout)
{
	int err = kv_replica_enter(replica);
	u64 slot;

	if (err)
		return err;
	mutex_lock(&replica->mutex);
	slot = replica->overtook > kv_slot(replica->store) ? replica->overtook : 0;
	mutex_unlock(&replica->mutex);
	if (slot)
		err = paxos_await(replica->handle, slot, timeout);
	kv_replica_leave(replica);
	return err;
}
