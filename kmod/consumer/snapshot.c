// SPDX-License-Identifier: GPL-2.0
#include <linux/export.h>
#include <linux/mm.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include "group/group.h"

/*
 * Snapshots: each consumer of the group pins a view of its state at the same
 * slot, and then goes on. The agent pulls these views one after the other. The
 * work item that calls apply() also pins and releases the views, so neither can
 * run at the same time as an apply(). snapshot_save() has a work item of its
 * own.
 *
 * A snapshot may be ended by END, by an agent that is silent or dead, or by a
 * consumer or group that goes away. In each case, every view that was pinned is
 * released exactly once.
 */

/*
 * snapshot_save() waits for agents. Those of other user namespaces have a queue
 * of their own, so that they do not hold up the others.
 */
static struct workqueue_struct *save_queue, *foreign_queue;

static struct paxos_chunk *chunk_alloc(u32 len)
{
	return kvmalloc(struct_size((struct paxos_chunk *)NULL, bytes, len),
			GFP_KERNEL_ACCOUNT);
}

struct paxos_chunk *paxos_chunk_new(const void *bytes, u32 len)
{
	struct paxos_chunk *chunk = chunk_alloc(len);

	if (!chunk)
		return NULL;
	memset(chunk, 0, sizeof(*chunk));
	INIT_LIST_HEAD(&chunk->node);
	chunk->len = len;
	memcpy(chunk->bytes, bytes, len);
	return chunk;
}

void paxos_chunks_free(struct list_head *chunks)
{
	struct paxos_chunk *chunk, *next;

	list_for_each_entry_safe(chunk, next, chunks, node)
		kvfree(chunk);
	INIT_LIST_HEAD(chunks);
}

void paxos_stream_init(struct paxos_snapshot *stream)
{
	init_waitqueue_head(&stream->wait);
	INIT_LIST_HEAD(&stream->chunks);
}

/* One side is gone, so the other must stop waiting. */
void paxos_stream_fail(struct paxos_snapshot *stream, int error)
{
	if (!stream->error)
		stream->error = error;
	wake_up_all(&stream->wait);
}

/* Move all chunks to @out, to be freed without the lock. */
void paxos_stream_take(struct paxos_snapshot *stream, struct list_head *out)
{
	list_splice_tail_init(&stream->chunks, out);
	stream->held = 0;
}

/* Pass the consumer's part to the agent: it is full, or the last one. */
static bool stream_room(struct paxos_snapshot *stream)
{
	struct paxos_group *group = stream->group;
	bool done = true;

	paxos_group_lock(group);
	if (!stream->error && stream->held >= PAXOS_STREAM_MAX) {
		done = false;
	} else if (!stream->error) {
		list_add_tail(&stream->part->node, &stream->chunks);
		stream->held += stream->part->len;
		stream->part = NULL;
	}
	paxos_group_unlock(group);
	return done;
}

static int stream_push(struct paxos_snapshot *stream)
{
	wait_event_idle(stream->wait, stream_room(stream));
	return READ_ONCE(stream->error);
}

/**
 * paxos_snapshot_write() - write the next bytes of a consumer's view
 * @snapshot: as given to snapshot_save()
 * @bytes: any number of bytes; it does not matter how they are divided among
 *         calls
 * @len: of @bytes
 *
 * Context: snapshot_save() only; sleeps until the agent has taken what was
 * written before.
 * Return: 0, or
 * * -ENOMEM
 * * -ECANCELED: the agent has ended the snapshot
 * * -ETIMEDOUT: the agent has taken nothing for too long
 * * -ENOTCONN: the agent is gone
 * * -EBADMSG: this member's log differs from the others'
 * * -ESHUTDOWN: the group was deleted, or the handle is being closed
 */
int paxos_snapshot_write(struct paxos_snapshot *snapshot, const void *bytes,
			 size_t len)
{
	struct paxos_chunk *part;
	u32 n;
	int err;

	while (len) {
		err = READ_ONCE(snapshot->error);
		if (err)
			return err;
		part = snapshot->part;
		if (!part) {
			part = chunk_alloc(PAXOS_NL_VALUE_MAX);
			if (!part)
				return -ENOMEM;
			part->len = 0;
			snapshot->part = part;
		}
		n = min_t(size_t, len, PAXOS_NL_VALUE_MAX - part->len);
		memcpy(part->bytes + part->len, bytes, n);
		part->len += n;
		bytes += n;
		len -= n;
		if (part->len == PAXOS_NL_VALUE_MAX) {
			err = stream_push(snapshot);
			if (err)
				return err;
		}
	}
	return 0;
}
EXPORT_SYMBOL_GPL(paxos_snapshot_write);

/* The next part has come, or no more parts will come. */
static bool stream_readable(struct paxos_snapshot *stream)
{
	struct paxos_group *group = stream->group;
	bool done = true;

	paxos_group_lock(group);
	if (stream->error)
		goto out;
	stream->part = list_first_entry_or_null(&stream->chunks,
						struct paxos_chunk, node);
	if (stream->part) {
		list_del(&stream->part->node);
		stream->held -= stream->part->len;
		stream->offset = 0;
	} else {
		done = stream->ended;
	}
out:
	paxos_group_unlock(group);
	return done;
}

/**
 * paxos_snapshot_read() - read the next bytes that snapshot_save() wrote
 * @snapshot: as given to snapshot_load()
 * @bytes: where to put them
 * @len: how many bytes to read at most
 *
 * After an error the consumer's state is useless. snapshot_load() must return
 * the error; then either it is called again, or stop() is called.
 *
 * Context: snapshot_load() only; sleeps until the agent brings more.
 * Return: the number of bytes; 0 at the end; or
 * * -ENOTCONN: the agent is gone; another one will bring everything again
 * * -ECANCELED: the agent begins again
 * * -ESTALE: the agent has nothing more
 * * -ESHUTDOWN: the group was deleted, or the handle is being closed
 */
ssize_t paxos_snapshot_read(struct paxos_snapshot *snapshot, void *bytes,
			    size_t len)
{
	struct paxos_chunk *part = snapshot->part;
	size_t done = 0;
	u32 n;

	while (done < len) {
		if (part && snapshot->offset == part->len) {
			kvfree(part);
			part = NULL;
			snapshot->part = NULL;
		}
		if (!part) {
			wait_event_idle(snapshot->wait,
					stream_readable(snapshot));
			if (READ_ONCE(snapshot->error))
				return READ_ONCE(snapshot->error);
			part = snapshot->part;
			if (!part)
				break;
			continue;
		}
		n = min_t(size_t, len - done, part->len - snapshot->offset);
		memcpy(bytes + done, part->bytes + snapshot->offset, n);
		snapshot->offset += n;
		done += n;
	}
	return done;
}
EXPORT_SYMBOL_GPL(paxos_snapshot_read);

/* The view is pinned. Runs at the same time as apply(). */
static void save_work(struct work_struct *work)
{
	struct paxos_consumer *consumer =
		container_of(work, struct paxos_consumer, saving.work);
	struct paxos_snapshot *out = &consumer->saving.out;
	struct paxos_group *group = consumer->group;
	struct mem_cgroup *before = set_active_memcg(group->payer);
	unsigned int noio = memalloc_noio_save();
	int err;

	err = consumer->ops->snapshot_save(consumer->context, consumer->saving.view,
					   out);
	if (!err && out->part)
		err = stream_push(out);
	kvfree(out->part);
	out->part = NULL;

	paxos_group_lock(group);
	out->ended = true;
	consumer->saving.error = err ?: out->error;
	consumer->saving.state = PAXOS_SAVING_SAVED;
	if (consumer->saving.ending)
		paxos_consumer_wake(consumer);
	paxos_group_unlock(group);
	memalloc_noio_restore(noio);
	set_active_memcg(before);
}

void paxos_saving_init(struct paxos_consumer *consumer)
{
	INIT_WORK(&consumer->saving.work, save_work);
}

/* Must the work item that calls apply() do something for a snapshot? */
bool paxos_saving_due(const struct paxos_consumer *consumer)
{
	switch (consumer->saving.state) {
	case PAXOS_SAVING_WANTED:
		return *consumer->next > consumer->saving.slot;
	case PAXOS_SAVING_PINNED:
	case PAXOS_SAVING_SAVED:
	case PAXOS_SAVING_FAILED:
		return consumer->saving.ending;
	default:
		return false;
	}
}

static void begin_view(struct paxos_consumer *consumer)
	__must_hold(&consumer->group->lock)
{
	struct paxos_group *group = consumer->group;
	int err;

	consumer->saving.state = PAXOS_SAVING_BEGINS;
	paxos_group_unlock(group);
	err = consumer->ops->snapshot_begin(consumer->context, consumer->saving.slot,
					    &consumer->saving.view);
	paxos_group_lock(group);
	consumer->saving.error = err;
	consumer->saving.state = err ? PAXOS_SAVING_FAILED : PAXOS_SAVING_PINNED;
}

static void end_view(struct paxos_consumer *consumer)
	__must_hold(&consumer->group->lock)
{
	struct paxos_group *group = consumer->group;
	LIST_HEAD(chunks);

	if (consumer->saving.state != PAXOS_SAVING_FAILED) {
		consumer->saving.state = PAXOS_SAVING_ENDS;
		paxos_group_unlock(group);
		consumer->ops->snapshot_end(consumer->context, consumer->saving.view);
		paxos_group_lock(group);
	}
	paxos_stream_take(&consumer->saving.out, &chunks);
	consumer->saving.state = PAXOS_SAVING_NONE;
	consumer->saving.ending = false;
	consumer->saving.view = NULL;
	paxos_group_unlock(group);
	paxos_chunks_free(&chunks);
	paxos_group_lock(group);
}

/* Do what paxos_saving_due() asks for: handle's work item, or its end. */
void paxos_saving_work(struct paxos_consumer *consumer)
{
	struct paxos_group *group = consumer->group;

	paxos_group_lock(group);
	if (paxos_saving_due(consumer)) {
		if (consumer->saving.state == PAXOS_SAVING_WANTED)
			begin_view(consumer);
		else
			end_view(consumer);
	}
	paxos_group_unlock(group);
}

/* Nobody wants the view any more, whatever state it is in. */
static void snapshot_cancel(struct paxos_consumer *consumer, int error)
{
	if (consumer->saving.state == PAXOS_SAVING_NONE)
		return;
	if (consumer->saving.state == PAXOS_SAVING_WANTED) {
		consumer->saving.state = PAXOS_SAVING_NONE;
		return;
	}
	consumer->saving.ending = true;
	paxos_stream_fail(&consumer->saving.out, error);
	paxos_consumer_wake(consumer);
}

/* End the snapshot under way, if there is one. Group locked. */
void paxos_snapshot_end(struct paxos_group *group, int error)
{
	struct paxos_consumer *consumer;

	lockdep_assert_held(&group->lock);
	if (!group->consumer.snapshot.slot)
		return;
	group->consumer.snapshot.slot = 0;
	list_for_each_entry(consumer, &group->consumer.consumers, node)
		snapshot_cancel(consumer, error);
}

/* From the timer: has the agent stopped taking data? */
void paxos_snapshot_watch(struct paxos_group *group, u64 now)
{
	u64 end = group->consumer.snapshot.heard + PAXOS_SNAPSHOT_US;

	lockdep_assert_held(&group->lock);
	if (!group->consumer.snapshot.slot)
		return;
	if (now < end)
		paxos_group_watch(group, end);
	else
		paxos_snapshot_end(group, -ETIMEDOUT);
}

/* The handle is being closed, or will not reach the snapshot's slot by itself. */
void paxos_saving_leave(struct paxos_consumer *consumer)
{
	if (consumer->saving.state == PAXOS_SAVING_NONE)
		return;
	paxos_snapshot_end(consumer->group, -ECANCELED);
	snapshot_cancel(consumer, -ESHUTDOWN);
}

/* No work of the handle runs any more: release what is pinned. */
void paxos_saving_close(struct paxos_consumer *consumer)
{
	/* snapshot_save() was never called. */
	if (consumer->saving.state == PAXOS_SAVING_RUNS)
		consumer->saving.state = PAXOS_SAVING_SAVED;
	paxos_saving_work(consumer);
}

/* After paxos_saving_leave(). On return, snapshot_save() has ended. */
void paxos_saving_cancel(struct paxos_consumer *consumer)
{
	cancel_work_sync(&consumer->saving.work);
}

/* The agent asks for the view that is pinned. */
void paxos_saving_start(struct paxos_consumer *consumer)
{
	consumer->saving.state = PAXOS_SAVING_RUNS;
	queue_work(consumer->group->payer ? foreign_queue : save_queue,
		   &consumer->saving.work);
}

int paxos_snapshot_init(void)
{
	save_queue = alloc_workqueue("paxos_snapshot",
				     WQ_MEM_RECLAIM | WQ_UNBOUND, 0);
	if (!save_queue)
		return -ENOMEM;
	foreign_queue = alloc_workqueue("paxos_foreign", WQ_UNBOUND, 0);
	if (foreign_queue)
		return 0;
	destroy_workqueue(save_queue);
	return -ENOMEM;
}

void paxos_snapshot_exit(void)
{
	destroy_workqueue(foreign_queue);
	destroy_workqueue(save_queue);
}
