// SPDX-License-Identifier: GPL-2.0
#include <linux/delay.h>
#include <linux/err.h>
#include <linux/ktime.h>
#include <linux/mm.h>
#include <linux/random.h>
#include <linux/slab.h>
#include <linux/user_namespace.h>
#include <linux/vmalloc.h>
#include <linux/wait_bit.h>
#include <net/net_namespace.h>
#include <net/netns/generic.h>
#include "base/block.h"
#include "kv/replica/replica.h"

/* The store of a group on this host, which applies what the group chooses. */

unsigned int kv_net_id __read_mostly;
const struct kv_events *kv_events __ro_after_init;

struct kv_net *kv_net(const struct net *net)
{
	return net_generic(net, kv_net_id);
}

/*
 * If there is no memory the slot waits, and no process is killed for it. kmalloc()
 * is used only where its rounding to a power of two costs no extra page, and where
 * it does not have to search fragmented memory for a large block.
 */
static void *store_memory(size_t size, gfp_t gfp)
{
	const int order = get_order(size);

	gfp |= __GFP_NOWARN;
	if (order <= get_order(PAXOS_CONTIGUOUS_MAX) && PAGE_ALIGN(size) == PAGE_SIZE << order)
		return kvmalloc(size, gfp | __GFP_RETRY_MAYFAIL);
	/* Linux 6.19 warns of __GFP_RETRY_MAYFAIL here, and drops it. */
	return __vmalloc(size, gfp | __GFP_NORETRY);
}

static void *store_alloc(size_t size)
{
	return store_memory(size, GFP_KERNEL);
}

/* Charged to whoever created the group: callbacks run on that account. */
static void *charged_alloc(size_t size)
{
	return store_memory(size, GFP_KERNEL_ACCOUNT);
}

static void store_free(void *memory)
{
	kvfree(memory);
}

/* Set its context to the replica when it becomes that one's store. */
struct kv_store *kv_store_new(bool foreign)
{
	struct kv_store *store = kmalloc(sizeof(*store), GFP_KERNEL);

	if (!store)
		return NULL;
	kv_store_init(store, foreign ? charged_alloc : store_alloc, store_free);
	/* KASAN cannot see into the heap's slabs. */
	store->heap.page = IS_ENABLED(CONFIG_KASAN) ? 0 : PAGE_SIZE;
	store->heap.wipes = want_init_on_free();
	store->rest = kv_store_rest;
	store->renew = kv_lease_begin;
	return store;
}

void kv_store_free(struct kv_store *store)
{
	store->context = NULL;
	kv_store_clear(store);
	kfree(store);
}

/* Tell those who wait for something that will not be applied here. */
static void give_up(struct kv_replica *replica)
{
	lockdep_assert_held(&replica->mutex);
	kv_calls_end(replica, NULL, NULL);
	kv_turns_kick(replica);
	kv_events->give_up(replica);
}

/* From now on this host cannot use anything of the group. */
static void replica_stop(struct kv_replica *replica, int error)
{
	lockdep_assert_held(&replica->mutex);
	if (replica->error)
		return;
	WRITE_ONCE(replica->error, error);
	give_up(replica);
	kv_events->end_waits(replica, error);
}

/*
 * A limit above KV_LIMIT_FOREIGN is refused outside the initial user namespace,
 * but another host may have set one, which is in the log. The marks of
 * deletions may double the size of the store.
 */
bool kv_store_foreign(const struct kv_replica *replica,
		      const struct kv_store *store)
{
	return replica->foreign && store->used > 2 * KV_LIMIT_FOREIGN;
}

/*
 * Apply a value to the locked store, or stop that. It may rest. A slot is never skipped: if
 * there is no memory for it, it is tried again. Returns as kv_apply(), unless it has stopped.
 */
int kv_replica_apply(struct kv_replica *replica, u64 slot, const void *bytes, u32 len,
		     struct kv_result *result)
{
	int err = 0;

	lockdep_assert_held(&replica->mutex);
	while (!replica->error) {
		err = kv_call_apply(replica, slot, bytes, len, result);
		if (err != -ENOMEM)
			break;
		if (kv_history_reclaim(replica, kv_reclaim_goal(replica->store)))
			continue;
		mutex_unlock(&replica->mutex);
		msleep(KV_AGAIN_MS);
		mutex_lock(&replica->mutex);
	}
	if (replica->error)
		return replica->error;
	if (err == -EPROTO) {
		pr_err_ratelimited("paxos_kv: group %u: slot %llu was written by a later version of the store: upgrade this host\n",
				   replica->group, slot);
		replica_stop(replica, err);
	} else if (kv_store_foreign(replica, replica->store)) {
		replica_stop(replica, -EDQUOT);
	}
	return err;
}

static void replica_stopped(void *context, int error)
{
	struct kv_replica *replica = context;

	mutex_lock(&replica->mutex);
	replica_stop(replica, error);
	mutex_unlock(&replica->mutex);
}

/* While the group could not decide anything, nobody could keep a lease. */
static void replica_quorum(void *context, bool there)
{
	struct kv_replica *replica = context;

	mutex_lock(&replica->mutex);
	replica->anew = there;
	WRITE_ONCE(replica->quorum, there);
	/* once there is one again, this host has to hear what it has missed */
	replica->caught_up = false;
	mutex_unlock(&replica->mutex);
}

static u64 replica_digest(void *context)
{
	struct kv_replica *replica = context;
	u64 digest;

	mutex_lock(&replica->mutex);
	digest = replica->error ? 0 : kv_digest(replica->store);
	mutex_unlock(&replica->mutex);
	return digest;
}

static struct paxos_handle_ops replica_ops __ro_after_init = {
	.name = "kv",
	.quorum = replica_quorum,
	.stop = replica_stopped,
	.snapshot_begin = kv_snapshot_begin,
	.snapshot_save = kv_snapshot_save,
	.snapshot_end = kv_snapshot_end,
	.snapshot_load = kv_snapshot_load,
	.digest = replica_digest,
	.digest_version = KV_DIGEST_VERSION,
	.answer = kv_reign_answer,
	.reopens = true,
};

void __init kv_replicas_init(const struct kv_events *events)
{
	kv_events = events;
	replica_ops.apply = events->apply;
}

/* 0: what @replica holds may be shown and changed; an error says why not. */
int kv_replica_able(struct kv_replica *replica)
{
	int err = kv_replica_enter(replica);

	if (err)
		return err;
	if (paxos_halted(replica->handle))
		err = -EBADMSG;
	kv_replica_leave(replica);
	return err;
}

static void replica_tick(struct work_struct *work)
{
	struct kv_replica *replica = container_of(to_delayed_work(work),
						  struct kv_replica, tick);
	bool leads = paxos_leads(replica->handle);
	bool halted = paxos_halted(replica->handle);
	u32 rest = KV_TICK_MS;

	/* stop() does not tell this if the store was stopped before */
	if (paxos_gone(replica->handle)) {
		queue_work(system_dfl_wq, &kv_net(replica->net)->gone);
		return;
	}
	mutex_lock(&replica->mutex);
	if (!replica->error && !halted) {
		rest = kv_reign_tick(replica, leads);
		kv_events->tick(replica);
	}
	/* those may have rested */
	if (!replica->error) {
		if (halted) {
			give_up(replica);
			/* nobody can keep a lease through this host meanwhile */
			replica->anew = true;
		}
		if (replica->start != KV_START_UNKNOWN)
			kv_start_learn(replica);
		kv_wake_tick(replica);
		kv_reserve_tick(replica);
		kv_history_tick(replica, leads);
		replica->led = leads;
		kv_events->end_waits(replica, halted ? -EBADMSG : 0);
		if (replica->n_waiters)
			kv_barrier_ask(replica);
		kv_calls_tick(replica);
		kv_turns_kick(replica);
		kv_upload_kick(replica);
	}
	mutex_unlock(&replica->mutex);
	queue_delayed_work(replica->queue, &replica->tick, msecs_to_jiffies(rest));
}

static void replica_free(struct kref *refs)
{
	struct kv_replica *replica =
		container_of(refs, struct kv_replica, refs);

	if (replica->store)
		kv_store_free(replica->store);
	kv_events->free(replica);
	kvfree(replica->upload.bytes);
	kfree(replica);
}

void kv_replica_put(struct kv_replica *replica)
{
	kref_put(&replica->refs, replica_free);
}

static struct kv_replica *replica_open(struct net *net, u32 group)
{
	struct kv_replica *replica = kzalloc(sizeof(*replica),
					     GFP_KERNEL_ACCOUNT);
	struct paxos_handle *handle;

	if (!replica)
		return ERR_PTR(-ENOMEM);
	kref_init(&replica->refs);
	replica->net = net;
	replica->group = group;
	replica->start = KV_START_UNKNOWN;
	replica->foreign = net->user_ns != &init_user_ns;
	mutex_init(&replica->mutex);
	mutex_init(&replica->fence_mutex);
	spin_lock_init(&replica->lock);
	INIT_LIST_HEAD(&replica->starting);
	INIT_LIST_HEAD(&replica->woken);
	INIT_LIST_HEAD(&replica->listeners);
	INIT_LIST_HEAD(&replica->waiters);
	INIT_LIST_HEAD(&replica->calls);
	INIT_LIST_HEAD(&replica->fenced);
	kv_events->init(replica);
	kv_keeps_init(&replica->keeps);
	kv_batch_init(&replica->batch);
	kv_upload_init(&replica->upload);
	INIT_WORK(&replica->sweep, kv_history_sweep_work);
	INIT_DELAYED_WORK(&replica->tick, replica_tick);
	INIT_WORK(&replica->catch_up, kv_catch_up);
	replica->instance = get_random_u64();
	replica->store = kv_store_new(replica->foreign);
	/* a queue of its own: other stores cannot delay its leases */
	replica->queue = alloc_workqueue("paxos_kv_%u",
					 WQ_MEM_RECLAIM | WQ_UNBOUND, 4, group);
	replica->asides = alloc_workqueue("paxos_kv_aside_%u", WQ_UNBOUND,
					  KV_ASIDE_WORKERS, group);
	replica->errands = alloc_workqueue("paxos_kv_user_%u", WQ_UNBOUND,
					   KV_ERRAND_WORKERS, group);
	handle = replica->store && replica->queue && replica->asides && replica->errands ?
		paxos_open(net, group, 1, &replica_ops, replica, 0) :
		ERR_PTR(-ENOMEM);
	if (IS_ERR(handle)) {
		if (replica->queue)
			destroy_workqueue(replica->queue);
		if (replica->asides)
			destroy_workqueue(replica->asides);
		if (replica->errands)
			destroy_workqueue(replica->errands);
		kv_replica_put(replica);
		return ERR_CAST(handle);
	}
	paxos_eager(handle, false);
	mutex_lock(&replica->mutex);
	replica->handle = handle;
	replica->store->context = replica;
	mutex_unlock(&replica->mutex);
	queue_delayed_work(replica->queue, &replica->tick, 0);
	return replica;
}

/* From now on nobody waits for the group. */
static void replica_end(struct kv_replica *replica)
{
	mutex_lock(&replica->mutex);
	replica_stop(replica, -ESHUTDOWN);
	mutex_unlock(&replica->mutex);
	paxos_shut(replica->handle);
}

/* When this returns, nothing uses @replica->handle any more. */
static void replica_close(struct kv_replica *replica)
{
	replica_end(replica);
	kv_events->close(replica);
	cancel_delayed_work_sync(&replica->tick);
	/* pairs with kv_replica_enter() */
	smp_mb();
	wait_var_event(&replica->users, !atomic_read(&replica->users));
	hrtimer_cancel(&replica->batch.timer);
	kv_upload_kick(replica);
	destroy_workqueue(replica->queue);
	destroy_workqueue(replica->asides);
	destroy_workqueue(replica->errands);
	paxos_close(replica->handle);
	kv_replica_put(replica);
}

/* Its watchdog is parked before the next command can look for it. */
static struct kv_replica *replica_erase(struct kv_net *replicas, struct kv_replica *replica)
{
	lockdep_assert_held(&replicas->mutex);
	xa_erase(&replicas->replicas, replica->group);
	kv_events->close(replica);
	return replica;
}

/**
 * kv_replica_get() - get the store of a group on this host
 * @net: of the group
 * @group: id of the group. The first call makes this host hold the store
 *
 * If the group was deleted and added again, its old store is replaced by a new
 * one, even if the old one had been stopped for another reason.
 *
 * Return: the store with a reference, for kv_replica_put(); or ERR_PTR() of
 * -ENOENT: no such group; or -ENOMEM.
 */
struct kv_replica *kv_replica_get(struct net *net, u32 group)
{
	struct kv_net *replicas = kv_net(net);
	struct kv_replica *replica, *gone = NULL;
	int err = 0;

	mutex_lock(&replicas->mutex);
	replica = xa_load(&replicas->replicas, group);
	if (replica && paxos_gone(replica->handle)) {
		gone = replica_erase(replicas, replica);
		replica = NULL;
	}
	if (!replica) {
		replica = replica_open(net, group);
		if (IS_ERR(replica))
			err = PTR_ERR(replica);
		else
			err = xa_err(xa_store(&replicas->replicas, group,
					      replica, GFP_KERNEL));
	}
	if (!err)
		kref_get(&replica->refs);
	mutex_unlock(&replicas->mutex);
	if (gone)
		replica_close(gone);
	if (!err)
		return replica;
	if (!IS_ERR(replica))
		replica_close(replica);
	return ERR_PTR(err);
}

/* The same, but NULL if this host does not hold that store yet. */
struct kv_replica *kv_replica_find(struct net *net, u32 group)
{
	struct kv_net *replicas = kv_net(net);
	struct kv_replica *replica;

	mutex_lock(&replicas->mutex);
	replica = xa_load(&replicas->replicas, group);
	if (replica && paxos_gone(replica->handle))
		replica = NULL;
	if (replica)
		kref_get(&replica->refs);
	mutex_unlock(&replicas->mutex);
	return replica;
}

/* Take a store out of the table, to close it: if @gone, one without a group. */
static struct kv_replica *replica_take(struct kv_net *replicas, bool gone)
{
	struct kv_replica *replica;
	unsigned long group;

	mutex_lock(&replicas->mutex);
	xa_for_each(&replicas->replicas, group, replica) {
		if (!gone || paxos_gone(replica->handle)) {
			replica_erase(replicas, replica);
			break;
		}
	}
	mutex_unlock(&replicas->mutex);
	return replica;
}

/* A work item, because a handle cannot be closed from its callback. */
void kv_replicas_gone(struct work_struct *work)
{
	struct kv_net *replicas = container_of(work, struct kv_net, gone);
	struct kv_replica *replica;

	while ((replica = replica_take(replicas, true)))
		replica_close(replica);
}

/* Close all stores of a namespace, in parallel. No new ones are added. */
void kv_replicas_close(struct kv_net *replicas)
{
	struct kv_replica *replica;
	unsigned long group;

	mutex_lock(&replicas->mutex);
	xa_for_each(&replicas->replicas, group, replica)
		replica_end(replica);
	mutex_unlock(&replicas->mutex);
	while ((replica = replica_take(replicas, false)))
		replica_close(replica);
	/* no tick is left that could queue it */
	cancel_work_sync(&replicas->gone);
}
