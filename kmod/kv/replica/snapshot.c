// SPDX-License-Identifier: GPL-2.0
#include <linux/delay.h>
#include <linux/mm.h>
#include <linux/slab.h>
#include "kv/replica/replica.h"

/*
 * Snapshots: a view of the store is pinned, and written out piece by piece
 * while apply() goes on. paxos.ko asks for one view at a time.
 *
 * A snapshot that is loaded replaces the store. The old store serves reads and
 * fencing until then. So that there are never more than these two, it first
 * gives up its view and its garbage.
 */

int kv_snapshot_begin(void *context, u64 slot, void **view)
{
	struct kv_replica *replica = context;
	int err;

	mutex_lock(&replica->mutex);
	err = replica->error;
	if (!err) {
		replica->view = kv_view_pin(replica->store);
		if (!replica->view)
			err = -ENOMEM;
	}
	mutex_unlock(&replica->mutex);
	*view = NULL;
	return err;
}

int kv_snapshot_save(void *context, void *view, struct paxos_snapshot *snapshot)
{
	struct kv_replica *replica = context;
	void *piece;
	int len, err = 0;

	piece = kvmalloc(KV_PIECE_MAX, GFP_KERNEL);
	if (!piece)
		return -ENOMEM;
	do {
		mutex_lock(&replica->mutex);
		replica->viewing = true;
		len = replica->view ?
		      kv_view_read(replica->store, replica->view, piece, KV_PIECE_MAX) :
		      -ECANCELED;
		replica->viewing = false;
		mutex_unlock(&replica->mutex);
		err = len < 0 ? len : paxos_snapshot_write(snapshot, piece, len);
	} while (len && !err);
	kvfree(piece);
	return err;
}

static void view_release(struct kv_replica *replica)
{
	struct kv_view *view = replica->view;

	lockdep_assert_held(&replica->mutex);
	replica->view = NULL;
	while (replica->viewing)
		kv_replica_nap(replica);
	if (view)
		kv_view_unpin(replica->store, view);
}

void kv_snapshot_end(void *context, void *view)
{
	struct kv_replica *replica = context;

	mutex_lock(&replica->mutex);
	view_release(replica);
	mutex_unlock(&replica->mutex);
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

/*
 * Watches are answered with what they had. They continue in the history that
 * was loaded, or are told that it was compacted.
 */
int kv_snapshot_load(void *context, u64 slot, struct paxos_snapshot *snapshot)
{
	struct kv_replica *replica = context;
	struct loading loading = { replica, snapshot };
	struct kv_store *store, *old;
	int err;

	mutex_lock(&replica->mutex);
	view_release(replica);
	kv_history_reclaim(replica, 0);
	mutex_unlock(&replica->mutex);
	do
		store = kv_store_new(replica->foreign);
	while (!store && load_again(&loading));
	if (!store)
		return -ENOMEM;
	loading.store = store;
	err = kv_store_load(store, read_all, load_again, &loading);
	if (!err && kv_slot(store) > slot)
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
	kv_reign_loaded(replica);
	replica->caught_up = false;
	kv_calls_loaded(replica, slot);
	kv_calls_renewed(replica, 0);
	kv_events->loaded(replica);
	replica->told = store->applied;
	/* new reads are of its successor */
	kv_reads_abort(old, KV_COUNT_MAX);
	while (old->resting)
		kv_replica_nap(replica);
	mutex_unlock(&replica->mutex);
	kv_store_free(old);
	return 0;
}
