// SPDX-License-Identifier: GPL-2.0
#include <linux/mm.h>
#include <linux/slab.h>
#include "group/group.h"

/* Between a handle and the two directions of a snapshot: snapshot.c, feed.c. */

static atomic_t next_id;

void paxos_consumer_init(struct paxos_consumer *consumer,
			 const struct paxos_handle_ops *ops, void *context,
			 u64 *next, struct workqueue_struct *queue,
			 struct work_struct *work)
{
	INIT_LIST_HEAD(&consumer->node);
	consumer->ops = ops;
	consumer->context = context;
	consumer->next = next;
	consumer->queue = queue;
	consumer->work = work;
	consumer->viewed = PAXOS_NOT_VIEWED;
	consumer->id = atomic_inc_return(&next_id);
	paxos_stream_init(&consumer->feeding.in);
	paxos_stream_init(&consumer->saving.out);
	paxos_saving_init(consumer);
}

/* The handle of @consumer has something to do. Any context. */
void paxos_consumer_wake(struct paxos_consumer *consumer)
{
	queue_work(consumer->queue, consumer->work);
}

/* From here on, the handle of @consumer sees what is chosen. */
void paxos_consumer_enter(struct paxos_consumer *consumer,
			  struct paxos_group *group)
{
	lockdep_assert_held(&group->lock);
	consumer->group = group;
	consumer->feeding.in.group = group;
	consumer->saving.out.group = group;
	list_move_tail(&consumer->node, &group->consumer.consumers);
}

/* Is an extra view() due for the configuration of @slot, which is in force? */
bool paxos_consumer_missed(const struct paxos_consumer *consumer, u64 slot)
{
	lockdep_assert_held(&consumer->group->lock);
	return consumer->ops->view && !consumer->ops->logged_views &&
	       slot < *consumer->next &&
	       (consumer->viewed == PAXOS_NOT_VIEWED || consumer->viewed < slot);
}

/*
 * What has to happen before the next slot is applied? 0: nothing; -EXDEV: call
 * paxos_consumer_work(); -ENODATA: wait, the agent will bring that slot, and
 * then the work is queued; -ESTALE: nobody has that slot.
 */
int paxos_consumer_turn(struct paxos_consumer *consumer)
{
	const struct paxos_core *core = &consumer->group->core;
	u64 next = *consumer->next;

	lockdep_assert_held(&consumer->group->lock);
	if (unlikely(consumer->saving.state) && paxos_saving_due(consumer))
		return -EXDEV;
	if (consumer->ops->digest && paxos_digest_due(consumer))
		return -EXDEV;
	if (unlikely(consumer->feeding.wants ||
		     (next <= core->commit && next < core->log.first)))
		return paxos_feed_turn(consumer);
	return 0;
}

/* Process context, from the work item of the handle. */
void paxos_consumer_work(struct paxos_consumer *consumer)
{
	paxos_digest_work(consumer);
	paxos_saving_work(consumer);
	paxos_feed_work(consumer);
}

/* The handle is being closed: stop waiting for the agent. */
void paxos_consumer_leave(struct paxos_consumer *consumer)
{
	lockdep_assert_held(&consumer->group->lock);
	consumer->off = true;
	paxos_saving_leave(consumer);
	list_del_init(&consumer->node);
	paxos_stream_fail(&consumer->feeding.in, -ESHUTDOWN);
	paxos_stream_fail(&consumer->saving.out, -ESHUTDOWN);
}

/* After paxos_saving_cancel(), when no work of the handle runs any more. */
void paxos_consumer_close(struct paxos_consumer *consumer)
{
	LIST_HEAD(garbage);

	paxos_saving_close(consumer);
	paxos_stream_take(&consumer->feeding.in, &garbage);
	paxos_stream_take(&consumer->saving.out, &garbage);
	paxos_chunks_free(&garbage);
	kvfree(consumer->feeding.seen);
}

/* The agent has detached from the group, or the group ends. */
void paxos_consumers_alone(struct paxos_group *group, int error)
{
	paxos_snapshot_end(group, error);
	paxos_feed_end(group, error);
}

/* Can all consumers continue from a snapshot? */
bool paxos_consumers_load(struct paxos_group *group)
{
	struct paxos_consumer *consumer;

	lockdep_assert_held(&group->lock);
	list_for_each_entry(consumer, &group->consumer.consumers, node) {
		if (!consumer->off && !consumer->ops->snapshot_load)
			return false;
		paxos_consumer_wake(consumer);
	}
	return true;
}
