// SPDX-License-Identifier: GPL-2.0
#include <linux/mm.h>
#include <linux/slab.h>
#include "core/wire.h"
#include "group/group.h"

/*
 * Brings a consumer, from the agent's disk, what it lacks and this kernel no
 * longer holds: its section of a snapshot, if it has snapshot_load(), and then
 * the values after that, until the slots are reached that the kernel still
 * holds. From there on the consumer applies the log as usual. Nobody but the
 * consumer waits meanwhile.
 *
 * Values come as they were chosen. So repetitions, and configurations that never
 * took effect, must be recognized here, as the core does it, beginning with a
 * checkpoint.
 */

/* The feed begins after @checkpoint, which was checked; NULL: at slot 1. */
void paxos_feed_view(struct paxos_consumer *consumer, const void *checkpoint)
{
	struct paxos_view *view = &consumer->feeding.view;
	struct paxos_wire_checkpoint head;
	struct paxos_config config;

	lockdep_assert_held(&consumer->group->lock);
	*view = (struct paxos_view){ .epoch = consumer->group->core.first.epoch };
	if (!checkpoint)
		return;
	memcpy(&head, checkpoint, sizeof(head));
	if (paxos_wire_config_decode(checkpoint + sizeof(head),
				     le32_to_cpu(head.config_len), &config))
		return;
	view->slot = le64_to_cpu(head.config_slot);
	view->voters = config.voters;
	view->epoch = config.epoch;
}

bool paxos_feed_loads(const struct paxos_consumer *consumer)
{
	return consumer->feeding.state == PAXOS_FEEDING_LOADS ||
	       consumer->feeding.state == PAXOS_FEEDING_LOADING;
}

/* Drop what has come so far: @consumer begins again, or needs nothing more. */
void paxos_feed_reset(struct paxos_consumer *consumer,
		      struct list_head *garbage)
{
	paxos_stream_take(&consumer->feeding.in, garbage);
	consumer->feeding.in.ended = false;
	consumer->feeding.in.error = 0;
	consumer->feeding.state = PAXOS_FEEDING_NONE;
}

/* Like paxos_consumer_turn(), when the slots needed are no longer here. */
int paxos_feed_turn(struct paxos_consumer *consumer)
{
	struct paxos_group *group = consumer->group;
	struct paxos_core *core = &group->core;

	lockdep_assert_held(&group->lock);
	if (core->settings.durability != PAXOS_SYNC) {
		consumer->off = true;
		paxos_saving_leave(consumer);
		return -ESTALE;
	}
	/* The agent feeds nobody while it waits for a view, and this one needs the feed. */
	if (consumer->saving.state == PAXOS_SAVING_WANTED)
		paxos_saving_leave(consumer);
	consumer->feeding.wants = true;
	if (consumer->feeding.state == PAXOS_FEEDING_LOADS ||
	    !list_empty(&consumer->feeding.in.chunks))
		return -EXDEV;
	if (consumer->feeding.broken || *consumer->next < core->log.first ||
	    consumer->digests.differs == PAXOS_NL_DIFFERS_RELOADS)
		return -ENODATA;
	consumer->feeding.wants = false;
	consumer->feeding.state = PAXOS_FEEDING_NONE;
	return 0;
}

static void feed_tell_view(struct paxos_consumer *consumer)
	__must_hold(&consumer->group->lock)
{
	const struct paxos_view view = consumer->feeding.view;

	consumer->viewed = view.slot;
	paxos_group_unlock(consumer->group);
	consumer->ops->view(consumer->context, view.epoch, view.slot, view.voters);
	paxos_group_lock(consumer->group);
}

/* Pass the section to the consumer while it arrives. */
static void feed_load(struct paxos_consumer *consumer)
	__must_hold(&consumer->group->lock)
{
	struct paxos_snapshot *in = &consumer->feeding.in;
	struct paxos_group *group = consumer->group;
	u64 slot = consumer->feeding.base;
	LIST_HEAD(garbage);
	int err;

	consumer->feeding.broken = true;
	consumer->feeding.state = PAXOS_FEEDING_LOADING;
	paxos_group_unlock(group);
	err = consumer->ops->snapshot_load(consumer->context, slot, in);
	kvfree(in->part);
	in->part = NULL;
	paxos_group_lock(group);
	if (in->error || err == -ENOMEM) {
		/* Not the consumer's fault: load again when it comes again. */
		paxos_feed_reset(consumer, &garbage);
	} else if (err) {
		consumer->off = true;
		consumer->stop = err < 0 ? err : -EINVAL;
		consumer->feeding.state = PAXOS_FEEDING_NONE;
		paxos_saving_leave(consumer);
	} else {
		paxos_feed_reset(consumer, &garbage);
		consumer->feeding.broken = false;
		consumer->feeding.state = PAXOS_FEEDING_VALUES;
		*consumer->next = slot + 1;
		paxos_digest_loaded(consumer);
		if (!consumer->off && consumer->feeding.view.slot &&
		    paxos_consumer_missed(consumer, consumer->feeding.view.slot))
			feed_tell_view(consumer);
	}
	paxos_group_unlock(group);
	paxos_chunks_free(&garbage);
	paxos_group_lock(group);
}

/* Switch to the configuration in @chunk, if it takes effect. */
static bool feed_reconfigure(struct paxos_view *view, const struct paxos_chunk *chunk)
{
	struct paxos_config config;

	if (paxos_wire_config_decode(chunk->bytes, chunk->len, &config) ||
	    !paxos_epoch_follows(view->epoch, config.epoch))
		return false;
	view->slot = chunk->slot;
	view->voters = config.voters;
	view->epoch = config.epoch;
	return true;
}

static void feed_apply(struct paxos_consumer *consumer)
	__must_hold(&consumer->group->lock)
{
	struct paxos_group *group = consumer->group;
	struct paxos_chunk *chunk;
	bool ahead, fresh = false;

	chunk = list_first_entry(&consumer->feeding.in.chunks,
				 struct paxos_chunk, node);
	list_del(&chunk->node);
	consumer->feeding.in.held -= chunk->len;
	ahead = chunk->slot >= *consumer->next;
	if (ahead)
		*consumer->next = chunk->slot + 1;
	if (chunk->kind != PAXOS_CONFIG)
		fresh = paxos_origin_first(consumer->feeding.seen, &chunk->origin) &&
			chunk->kind == PAXOS_DATA && ahead;
	else if (feed_reconfigure(&consumer->feeding.view, chunk) && ahead &&
		 consumer->ops->view)
		feed_tell_view(consumer);
	paxos_group_unlock(group);
	if (fresh)
		consumer->ops->apply(consumer->context, chunk->slot,
				     chunk->bytes, chunk->len);
	kvfree(chunk);
	paxos_group_lock(group);
}

void paxos_feed_work(struct paxos_consumer *consumer)
{
	struct paxos_group *group = consumer->group;

	paxos_group_lock(group);
	if (consumer->off || group->dead)
		goto out;
	if (consumer->feeding.state == PAXOS_FEEDING_LOADS)
		feed_load(consumer);
	else if (!list_empty(&consumer->feeding.in.chunks))
		feed_apply(consumer);
out:
	paxos_group_unlock(group);
}

/* The agent or the group is gone: sections that are not complete are void. */
void paxos_feed_end(struct paxos_group *group, int error)
{
	struct paxos_consumer *consumer;

	lockdep_assert_held(&group->lock);
	list_for_each_entry(consumer, &group->consumer.consumers, node)
		if (paxos_feed_loads(consumer))
			paxos_stream_fail(&consumer->feeding.in, error);
}
