// SPDX-License-Identifier: GPL-2.0
#include <linux/mutex.h>
#include <linux/sched/mm.h>
#include "group/group.h"

/*
 * A member that starts over deletes its group, and adds a new one for the same cluster.
 * Handles wait on the dead group meanwhile, and then each moves by its own work item.
 *
 * A consumer keeps its state only if the new log has the old one's last checksum: a bad
 * log is one reason to start over.
 */

/* Protects the list and &paxos_handle.gone, and keeps groups alive and handles in theirs. */
DEFINE_MUTEX(paxos_handles_mutex);
LIST_HEAD(paxos_handles);

/* Lock the group of @handle and return it. Until it is unlocked, the handle does not move. */
struct paxos_group *paxos_handle_lock(struct paxos_handle *handle)
	__acquires(&handle->group->lock)
{
	struct paxos_group *group;

	rcu_read_lock();
	for (;;) {
		group = READ_ONCE(handle->group);
		paxos_group_lock(group);
		if (likely(group == READ_ONCE(handle->group)))
			break;
		paxos_group_unlock(group);
	}
	rcu_read_unlock();
	return group;
}

static void handle_wake(struct paxos_handle *handle)
{
	queue_work(handle->queue ?: system_dfl_wq, &handle->work);
}

static void handle_abandon(struct paxos_handle *handle)
{
	lockdep_assert_held(&paxos_handles_mutex);
	WRITE_ONCE(handle->gone, true);
	handle_wake(handle);
}

/* Is @handle in @group, or waiting for a group of its id? */
static bool handle_belongs(const struct paxos_handle *handle, const struct paxos_group *group)
{
	return !handle->gone && handle->group->net == group->net && handle->group->id == group->id;
}

/* @group is being deleted. If it @returns, its handles wait for that. Group locked. */
void paxos_handles_detach(struct paxos_group *group, bool returns)
{
	struct paxos_handle *handle;

	lockdep_assert_held(&paxos_handles_mutex);
	list_for_each_entry(handle, &paxos_handles, all) {
		struct paxos_consumer *consumer = &handle->consumer;

		if (!handle_belongs(handle, group))
			continue;
		if (!returns || consumer->off || (handle->ops && handle->ops->reopens))
			handle_abandon(handle);
		else if (handle->group == group && handle->next > 1 && !consumer->former.slot)
			consumer->former = (struct paxos_former_log){
				.slot = group->core.commit,
				.checksum = group->core.checksum,
				.differs = group->divergence.halted,
			};
	}
}

/* @group was added: wake the handles that wait for it. */
void paxos_handles_added(struct paxos_group *group)
{
	struct paxos_handle *handle;

	mutex_lock(&paxos_handles_mutex);
	list_for_each_entry(handle, &paxos_handles, all)
		if (handle_belongs(handle, group))
			handle_wake(handle);
	mutex_unlock(&paxos_handles_mutex);
}

/* No group of @net will return. */
void paxos_handles_abandon(const struct net *net)
{
	struct paxos_handle *handle;

	mutex_lock(&paxos_handles_mutex);
	list_for_each_entry(handle, &paxos_handles, all)
		if (!handle->gone && handle->group->net == net)
			handle_abandon(handle);
	mutex_unlock(&paxos_handles_mutex);
}

/* Replace the state of @consumer by any snapshot. If it @differs, it is not served until then. */
static void consumer_discard(struct paxos_consumer *consumer, bool differs)
{
	if (!consumer->ops->snapshot_load) {
		consumer->off = true;
		consumer->stop = differs ? -EBADMSG : -ESTALE;
		return;
	}
	*consumer->next = 1;
	consumer->viewed = PAXOS_NOT_VIEWED;
	consumer->feeding.broken = true;
	consumer->feeding.wants = true;
	if (differs)
		paxos_digest_reload(consumer);
}

/* May @consumer go on? Not before the log is long enough to compare it with the former one. */
bool paxos_consumer_verify(struct paxos_consumer *consumer)
{
	const struct paxos_core *core = &consumer->group->core;
	struct paxos_former_log *former = &consumer->former;
	u64 found = former->found ?: paxos_core_checksum(core, former->slot);

	lockdep_assert_held(&consumer->group->lock);
	if (former->differs)
		consumer_discard(consumer, true);
	else if (core->commit < former->slot)
		return false;
	else if (!found || found != former->checksum)
		consumer_discard(consumer, found && former->checksum);
	former->slot = 0;
	return true;
}

static void handle_move(struct paxos_handle *handle, struct paxos_group *group,
			struct list_head *garbage)
{
	struct paxos_consumer *consumer = &handle->consumer;

	handle->level = max(handle->level, handle->group->core.config.level);
	WRITE_ONCE(handle->group, group);
	group->consumer.held += handle->holds;
	group->consumer.reserving += handle->reserves;
	list_del_init(&handle->node);
	paxos_handle_enter(handle, handle->from_now ? 0 : handle->next);
	if (!handle->ops)
		return;
	paxos_feed_reset(consumer, garbage);
	consumer->feeding.wants = consumer->feeding.broken ||
				  consumer->digests.differs == PAXOS_NL_DIFFERS_RELOADS;
	handle->applied = 0;
	/* Now, so that paxos_halted() is never false for a state that is known to be wrong. */
	if (consumer->former.slot)
		paxos_consumer_verify(consumer);
}

/* Returns the group that @handle no longer needs, or NULL. */
static struct paxos_group *handle_follow(struct paxos_handle *handle, struct list_head *garbage)
{
	struct paxos_group *dead = handle->group, *group;
	bool moves;

	lockdep_assert_held(&paxos_handles_mutex);
	group = handle->gone ? NULL : paxos_group_get(dead->net, dead->id);
	if (!group)
		return NULL;
	if (memcmp(group->cluster, dead->cluster, sizeof(dead->cluster)) ||
	    paxos_spare_make(group)) {
		handle_abandon(handle);
		return group;
	}
	paxos_group_lock(group);
	spin_lock_nested(&dead->lock, SINGLE_DEPTH_NESTING);
	/* The end of snapshot_save() queues the work again. */
	moves = !handle->closing && !handle->consumer.saving.state;
	if (moves && handle->ops && !paxos_handles_room(group))
		handle_abandon(handle);
	else if (moves)
		handle_move(handle, group, garbage);
	spin_unlock(&dead->lock);
	paxos_group_unlock(group);
	return handle->group == group ? dead : group;
}

/* From the work item of a handle, or as that: if its group has returned, move there. */
void paxos_reattach_work(struct work_struct *work)
{
	struct paxos_handle *handle = container_of(work, struct paxos_handle, work);
	struct paxos_group *unused;
	LIST_HEAD(garbage);
	unsigned int noio;

	if (likely(!READ_ONCE(handle->group->dead)) || READ_ONCE(handle->gone))
		return;
	if (handle->ops)
		paxos_queries_flush(handle);
	noio = memalloc_noio_save();
	mutex_lock(&paxos_handles_mutex);
	unused = handle_follow(handle, &garbage);
	mutex_unlock(&paxos_handles_mutex);
	memalloc_noio_restore(noio);
	paxos_chunks_free(&garbage);
	if (!unused)
		return;
	/* for paxos_handle_lock() */
	synchronize_rcu();
	paxos_group_put(unused);
}
