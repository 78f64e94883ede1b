// SPDX-License-Identifier: GPL-2.0
#include <linux/err.h>
#include <linux/export.h>
#include <linux/module.h>
#include <linux/slab.h>
#include <linux/workqueue.h>
#include "group/group.h"

/*
 * Opening and closing a group.
 *
 * Each handle has a queue of its own. So a consumer that does not return, or
 * waits for memory, takes no worker from another one.
 */

static DECLARE_WAIT_QUEUE_HEAD(started);

/* @group was started: wake those who wait to open it. */
void paxos_handles_started(struct paxos_group *group)
{
	struct paxos_handle *handle;

	lockdep_assert_held(&group->lock);
	list_for_each_entry(handle, &group->consumer.handles, node) {
		if (!handle->from_now)
			continue;
		handle->from_now = false;
		handle->next = group->core.commit + 1;
		handle->applied = group->core.commit;
	}
	paxos_handles_kick(group);
	wake_up_all(&started);
}

static bool group_runs(struct net *net, u32 id)
{
	struct paxos_group *group;
	bool is = false;

	rcu_read_lock();
	group = xa_load(&paxos_net(net)->groups, id);
	if (group) {
		paxos_group_lock(group);
		is = !group->dead && group->core.state == PAXOS_RUNNING;
		paxos_group_unlock(group);
	}
	rcu_read_unlock();
	return is;
}

static int handle_await_group(struct net *net, u32 id, u32 timeout_ms)
{
	long left;

	if (!timeout_ms)
		return 0;
	left = wait_event_killable_timeout(started, group_runs(net, id),
					   msecs_to_jiffies(timeout_ms));
	if (left < 0)
		return -EINTR;
	return left ? 0 : -ETIMEDOUT;
}

static void handle_free(struct paxos_handle *handle)
{
	if (handle->queue)
		destroy_workqueue(handle->queue);
	kvfree(handle->bytes);
	kfree(handle);
}

static struct paxos_handle *handle_new(const struct paxos_handle_ops *ops,
				       void *context)
{
	struct paxos_handle *handle = kzalloc(sizeof(*handle),
					      GFP_KERNEL_ACCOUNT);

	if (!handle)
		return NULL;
	handle->ops = ops;
	handle->context = context;
	handle->quorum = -1;
	INIT_LIST_HEAD(&handle->node);
	INIT_LIST_HEAD(&handle->requests);
	INIT_WORK(&handle->work, ops ? paxos_apply_work : paxos_reattach_work);
	init_waitqueue_head(&handle->wait);
	refcount_set(&handle->refs, 1);
	init_completion(&handle->idle);
	if (!ops)
		return handle;
	paxos_queries_init(handle);
	handle->bytes = kvmalloc(PAXOS_VALUE_MAX, GFP_KERNEL_ACCOUNT);
	handle->queue = alloc_workqueue("paxos_%s",
					WQ_MEM_RECLAIM | WQ_UNBOUND, 0,
					ops->name);
	paxos_consumer_init(&handle->consumer, ops, context, &handle->next,
			    handle->queue, &handle->work);
	if (handle->bytes && handle->queue)
		return handle;
	handle_free(handle);
	return NULL;
}

bool paxos_handles_room(const struct paxos_group *group)
{
	const struct list_head *node;
	unsigned int count = 0;

	list_for_each(node, &group->consumer.handles)
		count++;
	return count < PAXOS_NL_CONSUMERS_MAX;
}

/* From now on @handle gets callbacks from its group, which is locked. */
void paxos_handle_enter(struct paxos_handle *handle, u64 first)
{
	struct paxos_group *group = handle->group;

	lockdep_assert_held(&group->lock);
	WRITE_ONCE(handle->self, group->core.settings.self);
	if (!handle->ops)
		return;
	/* Records that are being restored were chosen before. */
	handle->from_now = !first && group->core.state == PAXOS_RESTORING;
	handle->next = first ?: group->core.commit + 1;
	handle->applied = handle->next - 1;
	list_add_tail(&handle->node, &group->consumer.handles);
	paxos_consumer_enter(&handle->consumer, group);
	queue_work(handle->queue, &handle->work);
}

/* If its group is alive, add @handle to it. */
static int handle_join(struct paxos_handle *handle, u64 first)
{
	struct paxos_group *group = handle->group;
	int err = 0;

	mutex_lock(&paxos_handles_mutex);
	paxos_group_lock(group);
	if (group->dead) {
		err = -ENOENT;
	} else if (handle->ops && !paxos_handles_room(group)) {
		err = -ENOSPC;
	} else {
		list_add_tail(&handle->all, &paxos_handles);
		paxos_handle_enter(handle, first);
	}
	paxos_group_unlock(group);
	mutex_unlock(&paxos_handles_mutex);
	return err;
}

static bool ops_valid(const struct paxos_handle_ops *ops)
{
	return ops->apply && ops->name && *ops->name &&
	       !ops->snapshot_begin == !ops->snapshot_save &&
	       !ops->snapshot_begin == !ops->snapshot_end &&
	       strnlen(ops->name, PAXOS_NAME_MAX + 1) <= PAXOS_NAME_MAX;
}

/**
 * paxos_open() - open a group, to propose values and to see what it chooses
 * @net: network namespace of the group; the caller has a reference
 * @group: id of the group
 * @first: the first slot to apply: 1 for the whole log; 0 for what is chosen
 *         from now on, or from the start of the group on
 * @ops: callbacks, or NULL for a caller that only proposes; must stay valid
 *       until paxos_close()
 * @context: passed to the callbacks
 * @timeout_ms: how long to wait until the group exists and runs; 0: do not
 *              wait, and open the group if it exists, whether it runs or not
 *
 * Callbacks may come before this returns.
 *
 * Context: Process context, sleeps. As in paxos_propose(), done() of other
 * requests may be called.
 * Return: a handle for paxos_close(), or ERR_PTR() of
 * * -ENOENT: there is no such group, and @timeout_ms is 0; or the group has
 *   just been deleted
 * * -ETIMEDOUT: no such group was running in time
 * * -EINTR: a fatal signal ended the wait
 * * -EINVAL: @ops lacks apply() or a name, has too long a name, or has only
 *   some of the three operations for taking snapshots
 * * -ENOSPC: the group already has PAXOS_NL_CONSUMERS_MAX consumers
 * * -ENOMEM
 */
struct paxos_handle *paxos_open(struct net *net, u32 group, u64 first,
				const struct paxos_handle_ops *ops,
				void *context, u32 timeout_ms)
{
	struct paxos_handle *handle;
	int err;

	if (ops && !ops_valid(ops))
		return ERR_PTR(-EINVAL);
	err = handle_await_group(net, group, timeout_ms);
	if (err)
		return ERR_PTR(err);
	handle = handle_new(ops, context);
	if (!handle)
		return ERR_PTR(-ENOMEM);
	err = -ENOENT;
	handle->group = paxos_group_get(net, group);
	if (!handle->group)
		goto err_free;
	err = paxos_spare_make(handle->group) ?: handle_join(handle, first);
	if (err)
		goto err_put;
	__module_get(THIS_MODULE);
	return handle;

err_put:
	paxos_group_put(handle->group);
err_free:
	handle_free(handle);
	return ERR_PTR(err);
}
EXPORT_SYMBOL_GPL(paxos_open);

/*
 * Keep @handle until paxos_handle_put(), even if it is closed meanwhile.
 * -ESHUTDOWN: it is being closed; -EUNATCH: it waits for its group to return. Group locked.
 */
int paxos_handle_begin(struct paxos_handle *handle)
{
	lockdep_assert_held(&handle->group->lock);
	if (handle->closing)
		return -ESHUTDOWN;
	if (unlikely(handle->group->dead) && !paxos_gone(handle))
		return -EUNATCH;
	refcount_inc(&handle->refs);
	return 0;
}

void paxos_handle_put(struct paxos_handle *handle)
{
	if (refcount_dec_and_test(&handle->refs))
		complete(&handle->idle);
}

static void handle_hold(struct paxos_handle *handle, bool hold)
{
	lockdep_assert_held(&handle->group->lock);
	if (handle->holds == hold)
		return;
	handle->holds = hold;
	handle->group->consumer.held += hold ? 1 : -1;
}

/**
 * paxos_hold() - refuse to delete the group, or allow it again
 * @handle: from paxos_open(), not shut
 * @hold: true: while this handle is open, PAXOS_CMD_GROUP_DEL is refused with
 *        -EBUSY. The group still ends with its network namespace
 *
 * Context: Any except hard interrupt.
 */
void paxos_hold(struct paxos_handle *handle, bool hold)
{
	paxos_handle_lock(handle);
	if (!handle->closing)
		handle_hold(handle, hold);
	paxos_group_unlock(handle->group);
}
EXPORT_SYMBOL_GPL(paxos_hold);

static void handle_reserve(struct paxos_handle *handle, bool reserve)
{
	lockdep_assert_held(&handle->group->lock);
	handle->group->consumer.reserving += reserve - handle->reserves;
	handle->reserves = reserve;
}

/**
 * paxos_reserve() - set places aside for urgent proposals, or release them
 * @handle: from paxos_open()
 * @reserve: true: while this handle is open, the last PAXOS_RESERVE places for
 *           this member's proposals are only for paxos_propose_reserved()
 *
 * Context: As paxos_propose().
 */
void paxos_reserve(struct paxos_handle *handle, bool reserve)
{
	paxos_handle_lock(handle);
	if (!handle->closing)
		handle_reserve(handle, reserve);
	paxos_group_unlock(handle->group);
}
EXPORT_SYMBOL_GPL(paxos_reserve);

/**
 * paxos_shut() - end all calls on a handle, and refuse new ones
 * @handle: from paxos_open(); paxos_close() must still be called
 *
 * For a caller whose own threads may still be in calls on @handle, which
 * paxos_close() frees. Those calls return now, with -ESHUTDOWN, and so does
 * every later call. Nothing more is applied, but a callback that is running
 * goes on. May be called twice.
 *
 * Context: As paxos_propose().
 */
void paxos_shut(struct paxos_handle *handle)
{
	struct paxos_request *request, *next;
	struct paxos_group *group;

	group = paxos_handle_lock(handle);
	handle_hold(handle, false);
	handle_reserve(handle, false);
	if (!handle->closing) {
		handle->closing = true;
		list_del_init(&handle->node);
		if (handle->ops)
			paxos_consumer_leave(&handle->consumer);
		list_for_each_entry_safe(request, next, &handle->requests, mine)
			paxos_request_cancel(group, request);
	}
	paxos_group_unlock(group);
	wake_up_all(&handle->wait);
}
EXPORT_SYMBOL_GPL(paxos_shut);

/**
 * paxos_close() - close a group
 * @handle: from paxos_open()
 *
 * Proposals under way end: as not chosen if they were never sent, else as
 * unknown. When this returns, every done() has returned, and no callback runs
 * or will run.
 *
 * Context: Process context, may sleep for as long as a callback runs. Not from
 * a callback of @handle.
 */
void paxos_close(struct paxos_handle *handle)
{
	paxos_shut(handle);
	mutex_lock(&paxos_handles_mutex);
	list_del(&handle->all);
	mutex_unlock(&paxos_handles_mutex);
	paxos_handle_put(handle);
	wait_for_completion(&handle->idle);
	if (handle->ops) {
		flush_work(&handle->answer);
		paxos_saving_cancel(&handle->consumer);
	}
	cancel_work_sync(&handle->work);
	if (handle->ops)
		paxos_consumer_close(&handle->consumer);
	paxos_group_put(handle->group);
	handle_free(handle);
	module_put(THIS_MODULE);
}
EXPORT_SYMBOL_GPL(paxos_close);
