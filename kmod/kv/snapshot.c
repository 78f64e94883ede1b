// SPDX-License-Identifier: GPL-2.0
#include <linux/delay.h>
#include <linux/mm.h>
#include <linux/slab.h>
#include "kv.h"

/*
 * Snapshots: a view of the store is pinned, and written out piece by piece
 * while apply() goes on. A snapshot that is loaded replaces the store. The old
 * store stays until its last view is released, and its last read has ended.
 */
struct pin {
	struct kv_store *store;
	struct kv_view *view;
};

int kv_snapshot_begin(void *context, u64 slot, void **view)
{
	struct kv_replica *replica = context;
	struct pin *pin;
	int err;

	pin = kmalloc(sizeof(*pin), GFP_KERNEL);
	if (!pin)
		return -ENOMEM;
	mutex_lock(&replica->mutex);
	err = replica->error;
	if (!err) {
		pin->store = replica->store;
		pin->view = kv_view_pin(pin->store);
		if (!pin->view)
			err = -ENOMEM;
	}
	mutex_unlock(&replica->mutex);
	if (err)
		kfree(pin);
	else
		*view = pin;
	return err;
}

int kv_snapshot_save(void *context, void *view, struct paxos_snapshot *snapshot)
{
	struct kv_replica *replica = context;
	struct pin *pin = view;
	void *piece;
	int len, err = 0;

	piece = kvmalloc(KV_PIECE_MAX, GFP_KERNEL);
	if (!piece)
		return -ENOMEM;
	do {
		mutex_lock(&replica->mutex);
		len = kv_view_read(pin->store, pin->view, piece, KV_PIECE_MAX);
		mutex_unlock(&replica->mutex);
		err = paxos_snapshot_write(snapshot, piece, len);
	} while (len && !err);
	kvfree(piece);
	return err;
}

void kv_snapshot_end(void *context, void *view)
{
	struct kv_replica *replica = context;
	struct pin *pin = view;
	bool last;

	mutex_lock(&replica->mutex);
	kv_view_unpin(pin->store, pin->view);
	last = pin->store != replica->store && pin->store != replica->replaced &&
	       !pin->store->views;
	mutex_unlock(&replica->mutex);
	if (last)
		kv_store_free(pin->store);
	kfree(pin);
}

/* A snapshot that is being loaded. */
struct loading {
	struct kv_replica *replica;
	struct paxos_snapshot *snapshot;
	struct kv_store *store;
};

static int read_all(void *context, void *bytes, size_t len)
{
	struct loading *loading = context;
	ssize_t got;

	if (kv_store_foreign(loading->replica, loading->store))
		return -EDQUOT;
	got = paxos_snapshot_read(loading->snapshot, bytes, len);
	return got < 0 ? got : got == len ? 0 : -EINVAL;
}

/* A lack of memory is no reason to give up the store: wait, as apply() does. */
static bool load_again(void *context)
{
	struct loading *loading = context;

	msleep(KV_AGAIN_MS);
	return !READ_ONCE(loading->replica->error);
}

/* Wait for the reads in @old; new ones are of its successor. True: it may be freed. */
static bool store_retire(struct kv_replica *replica, struct kv_store *old)
{
	lockdep_assert_held(&replica->mutex);
	replica->replaced = old;
	while (old->resting) {
		mutex_unlock(&replica->mutex);
		msleep(KV_AGAIN_MS);
		mutex_lock(&replica->mutex);
	}
	replica->replaced = NULL;
	return !old->views;
}

/*
 * Watches are answered with what they had. They continue in the history that
 * was loaded, or are told that it was compacted.
 */
int kv_snapshot_load(void *context, u64 slot, struct paxos_snapshot *snapshot)
{
	struct kv_replica *replica = context;
	struct loading loading = { replica, snapshot };
	struct kv_store *store, *old;
	bool last;
	int err;

	do
		store = kv_store_new(replica->foreign);
	while (!store && load_again(&loading));
	if (!store)
		return -ENOMEM;
	loading.store = store;
	err = kv_store_load(store, read_all, load_again, &loading);
	if (!err && store->applied > slot)
		err = -EINVAL;
	if (err) {
		kv_store_free(store);
		if (err == -EINVAL || err == -EPROTO)
			pr_err_ratelimited("paxos_kv: group %u: cannot load the snapshot of slot %llu: error %d\n",
					   replica->group, slot, err);
		return err;
	}
	mutex_lock(&replica->mutex);
	old = replica->store;
	replica->store = store;
	store->context = old->context;
	replica->anew = true;
	replica->caught_up = false;
	kv_calls_loaded(replica, slot);
	kv_held_loaded(replica);
	kv_watches_end(replica);
	kv_listeners_wake(replica);
	replica->told = store->applied;
	last = store_retire(replica, old);
	mutex_unlock(&replica->mutex);
	if (last)
		kv_store_free(old);
	return 0;
}
