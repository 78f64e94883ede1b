/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUMER_H
#define _PAXOS_CONSUMER_H

/*
 * What a handle with callbacks has for snapshots: a view of its state on the
 * way to the agent (snapshot.c), and what it lacks on the way back (feed.c).
 * The group's lock protects all of it; callbacks run without the lock.
 */

#include <linux/list.h>
#include <linux/types.h>
#include <linux/wait.h>
#include <linux/workqueue.h>
#include <linux/paxos.h>
#include "core/value.h"

struct genl_info;
struct paxos_group;
struct paxos_seen;
struct sk_buff;

/* A writer waits while a stream holds this many bytes. */
#define PAXOS_STREAM_MAX	(256U << 10)
/* A snapshot ends if the agent takes nothing of it for this long. */
#define PAXOS_SNAPSHOT_US	10000000

/**
 * struct paxos_chunk - some bytes of a section, or a value
 * @slot: of the value
 */
struct paxos_chunk {
	struct list_head node;
	u64 slot;
	struct paxos_origin origin;
	u8 kind;
	u32 len;
	u8 bytes[];
};

/**
 * struct paxos_snapshot - bytes between a consumer and the agent
 * @chunks: not taken yet
 * @held: how many bytes they have
 * @ended: no more chunks will follow
 * @error: of the side that is gone; 0: both are there
 * @part: the chunk that the consumer is filling or reading; only its side uses
 *        it
 * @offset: how much of @part was read
 */
struct paxos_snapshot {
	struct paxos_group *group;
	wait_queue_head_t wait;
	struct list_head chunks;
	u32 held;
	bool ended;
	int error;
	struct paxos_chunk *part;
	u32 offset;
};

enum paxos_saving_state {
	PAXOS_SAVING_NONE = 0,
	PAXOS_SAVING_WANTED,	/* when everything up to the slot is applied */
	PAXOS_SAVING_BEGINS,	/* snapshot_begin() runs */
	PAXOS_SAVING_PINNED,
	PAXOS_SAVING_RUNS,	/* snapshot_save() runs, or will */
	PAXOS_SAVING_SAVED,	/* snapshot_save() has returned */
	PAXOS_SAVING_ENDS,	/* snapshot_end() runs */
	PAXOS_SAVING_FAILED,	/* snapshot_begin() failed: no view is pinned */
};

/**
 * struct paxos_saving - a consumer's state on its way to the agent
 * @state: enum paxos_saving_state
 * @ending: nobody wants the view any more
 * @slot: that is saved
 * @view: from snapshot_begin()
 * @error: of snapshot_begin() or snapshot_save()
 * @work: runs snapshot_save()
 */
struct paxos_saving {
	u8 state;
	bool ending;
	u64 slot;
	void *view;
	int error;
	struct work_struct work;
	struct paxos_snapshot out;
};

enum paxos_feeding_state {
	PAXOS_FEEDING_NONE = 0,
	PAXOS_FEEDING_LOADS,	/* a section is coming, for snapshot_load() */
	PAXOS_FEEDING_LOADING,	/* snapshot_load() runs */
	PAXOS_FEEDING_VALUES,
};

/**
 * struct paxos_feeding - what a consumer lacks, on its way from the agent
 * @state: enum paxos_feeding_state
 * @wants: the consumer needs slots that this kernel no longer holds
 * @broken: a load was broken off: the state is useless until the next one
 *          succeeds
 * @base: the values that come begin after this slot
 * @at: the next slot to come
 * @seen: which proposals were delivered before @at, by member
 */
struct paxos_feeding {
	u8 state;
	bool wants;
	bool broken;
	u64 base;
	u64 at;
	struct paxos_seen *seen;
	struct paxos_snapshot in;
};

/**
 * struct paxos_consumer - the part of a handle with ops that is for snapshots
 * @node: in &paxos_group.consumers
 * @next: points to the next slot to apply, in the handle
 * @queue: of the handle, for @work
 * @work: of the handle: runs all callbacks except snapshot_save()
 * @id: unique in this kernel
 * @off: no more callbacks, except snapshot_end() and stop()
 * @stop: the error for stop(), 0: it goes on
 */
struct paxos_consumer {
	struct list_head node;
	struct paxos_group *group;
	const struct paxos_handle_ops *ops;
	void *context;
	u64 *next;
	struct workqueue_struct *queue;
	struct work_struct *work;
	u32 id;
	bool off;
	int stop;
	struct paxos_saving saving;
	struct paxos_feeding feeding;
};

/* consumer.c, for handle.c and apply.c: before anybody else knows the handle */
void paxos_consumer_init(struct paxos_consumer *consumer,
			 const struct paxos_handle_ops *ops, void *context,
			 u64 *next, struct workqueue_struct *queue,
			 struct work_struct *work);
/* consumer.c, for handle.c and apply.c: group locked */
void paxos_consumer_enter(struct paxos_consumer *consumer,
			  struct paxos_group *group);
int paxos_consumer_turn(struct paxos_consumer *consumer);
void paxos_consumer_leave(struct paxos_consumer *consumer);
/* consumer.c, for handle.c and apply.c: process context */
void paxos_consumer_work(struct paxos_consumer *consumer);
void paxos_consumer_quiet(struct paxos_consumer *consumer);
void paxos_consumer_close(struct paxos_consumer *consumer);

/* consumer.c: any context */
void paxos_consumer_wake(struct paxos_consumer *consumer);

/* snapshot.c: group locked */
void paxos_stream_fail(struct paxos_snapshot *stream, int error);
void paxos_stream_take(struct paxos_snapshot *stream, struct list_head *out);
bool paxos_saving_due(const struct paxos_consumer *consumer);
void paxos_saving_start(struct paxos_consumer *consumer);
void paxos_saving_leave(struct paxos_consumer *consumer);
void paxos_snapshot_end(struct paxos_group *group, int error);
/* snapshot.c: process context */
void paxos_stream_init(struct paxos_snapshot *stream);
struct paxos_chunk *paxos_chunk_new(const void *bytes, u32 len);
void paxos_chunks_free(struct list_head *chunks);
void paxos_saving_init(struct paxos_consumer *consumer);
void paxos_saving_work(struct paxos_consumer *consumer);
void paxos_saving_cancel(struct paxos_consumer *consumer);
void paxos_saving_close(struct paxos_consumer *consumer);

/* feed.c: group locked */
int paxos_feed_turn(struct paxos_consumer *consumer);
void paxos_feed_end(struct paxos_group *group, int error);
bool paxos_feed_loads(const struct paxos_consumer *consumer);
void paxos_feed_reset(struct paxos_consumer *consumer,
		      struct list_head *garbage);
/* feed.c: process context */
void paxos_feed_work(struct paxos_consumer *consumer);

#endif
