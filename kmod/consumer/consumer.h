/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUMER_H
#define _PAXOS_CONSUMER_H

/*
 * Kernel subsystems that use a group. This room never calls into netlink/ or net/.
 *
 * For snapshots, a handle with callbacks has a view of its state on the way to
 * the agent (snapshot.c), and what it lacks on the way back (feed.c). The group's
 * lock protects all of it; callbacks run without the lock.
 */

#include <linux/completion.h>
#include <linux/list.h>
#include <linux/mutex.h>
#include <linux/refcount.h>
#include <linux/types.h>
#include <linux/wait.h>
#include <linux/workqueue.h>
#include <linux/paxos.h>
#include <uapi/linux/paxos.h>
#include "core/config.h"
#include "core/value.h"

struct net;
struct paxos_asker;
struct paxos_core;
struct paxos_group;
struct paxos_seen;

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

/* The arguments of view(). */
struct paxos_view {
	u64 slot;
	u64 voters;
	u32 epoch;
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
 * @seen: which proposals were delivered before the first chunk of @in, by member
 * @view: the configuration in force there. If its slot is 0, only the epoch is
 *        known, and is 0 on a member that joined later
 */
struct paxos_feeding {
	u8 state;
	bool wants;
	bool broken;
	u64 base;
	u64 at;
	struct paxos_seen *seen;
	struct paxos_view view;
	struct paxos_snapshot in;
};

#define PAXOS_NOT_VIEWED	(~0ULL)

struct paxos_digest_point {
	u64 slot;
	u64 digest;
};

/**
 * struct paxos_digests - a consumer's state, as members compare it
 * @points: as PAXOS_A_CONSUMER_DIGESTS
 * @tried: the last slot after which digest() was called
 * @agreed, @reloads, @differs: as PAXOS_A_CONSUMER_AGREED, _RELOADS and _DIFFERS
 * @asked: the agent wants a digest at any slot
 * @due: digest() is the next callback
 */
struct paxos_digests {
	struct paxos_digest_point points[PAXOS_NL_DIGESTS];
	u64 tried;
	u64 agreed;
	u32 reloads;
	u8 differs;
	bool asked;
	bool due;
};

/**
 * struct paxos_former_log - what a consumer's state was made from, before its member started over
 * @slot: the last one of that log; 0: there is nothing to verify
 * @checksum: of that log
 * @found: the checksum of the present log at @slot; 0: not known
 * @differs: that log was known to differ from the other members'
 */
struct paxos_former_log {
	u64 slot;
	u64 checksum;
	u64 found;
	bool differs;
};

/**
 * struct paxos_consumer - the part of a handle with ops that is for snapshots
 * @node: in &paxos_consumers.consumers
 * @next: points to the next slot to apply, in the handle
 * @queue: of the handle, for @work
 * @work: of the handle: runs all callbacks except snapshot_save()
 * @id: unique in this kernel
 * @off: no more callbacks, except snapshot_end() and stop()
 * @stop: the error for stop(), 0: it goes on
 * @viewed: slot of the configuration that was told last, or PAXOS_NOT_VIEWED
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
	u64 viewed;
	struct paxos_saving saving;
	struct paxos_feeding feeding;
	struct paxos_digests digests;
	struct paxos_former_log former;
};

/**
 * struct paxos_handle - a group that a kernel subsystem has open
 * @group: with a reference. Only @work changes it (reattach.c), so callers need RCU or
 *         paxos_handle_lock()
 * @all: in paxos_handles
 * @gone: see paxos_gone(). Until then, the handle of a dead group waits for the next one
 * @self: see paxos_self()
 * @ops: from paxos_open(), or NULL
 * @context: from paxos_open()
 * @queue: for @work; NULL without @ops
 * @work: makes the callbacks (apply.c)
 * @answer: calls &paxos_handle_ops.answer
 * @topic: of its queries: a hash of its name
 * @bytes: the value that apply() is given; used by @work only. It is a copy: a
 *         reference could keep the value for longer than the group, against
 *         whose memory it counts
 * @node: in &paxos_consumers.handles, with @ops only. The group's lock protects the
 *        fields from here to @stopped
 * @requests: under way
 * @queries: that wait for @answer (query.c)
 * @n_queries: how many those are
 * @queried: the last one of each member
 * @closing: nothing new is begun
 * @reserves: see paxos_reserve()
 * @lazy: see paxos_eager()
 * @holds: the group cannot be deleted alone
 * @from_now: begin after the end of the log when the group is started
 * @level: the highest feature level of its former groups
 * @next: the next slot to look at
 * @applied: all slots up to here have been applied
 * @quorum: as told last, negative: never told
 * @busy: since when a callback has been running, in us; 0: none is running
 * @stopped: the error that stop() was given
 * @consumer: for snapshots, with @ops only
 * @wait: for changes of @applied, @stopped or @closing
 * @refs: one for the opener, one for each call and request under way
 * @idle: no reference is left
 */
struct paxos_handle {
	struct paxos_group *group;
	struct list_head all;
	bool gone;
	u8 self;
	const struct paxos_handle_ops *ops;
	void *context;
	struct workqueue_struct *queue;
	struct work_struct work;
	struct work_struct answer;
	u64 topic;
	u8 *bytes;

	struct list_head node;
	struct list_head requests;
	struct list_head queries;
	u32 n_queries;
	struct paxos_origin queried[PAXOS_MEMBERS_MAX];
	bool closing;
	bool reserves;
	bool lazy;
	bool holds;
	bool from_now;
	u8 level;
	u64 next;
	u64 applied;
	s8 quorum;
	u64 busy;
	int stopped;
	struct paxos_consumer consumer;

	wait_queue_head_t wait;
	refcount_t refs;
	struct completion idle;
};

/**
 * struct paxos_snapshot_taken - the snapshot that the agent is taking
 * @slot: of the snapshot, 0: there is none
 * @heard: when the agent last asked for more of it
 */
struct paxos_snapshot_taken {
	u64 slot;
	u64 heard;
};

/* This room's part of a group, protected by the group's lock. */
struct paxos_consumers {
	bool quorum;			/* there is one, as handles are told */
	u64 valued;			/* the last slot that delivered a value */
	u32 reserving;			/* handles, by paxos_reserve() */
	unsigned long *deliverable;	/* by slot modulo log size */
	struct list_head handles;	/* struct paxos_handle */
	unsigned int held;		/* by how many handles */
	struct list_head consumers;	/* struct paxos_consumer */
	struct paxos_snapshot_taken snapshot;
};

/* apply.c: group locked */
bool paxos_handles_eager(const struct paxos_group *group);
void paxos_handles_watch(struct paxos_group *group);
void paxos_handles_deliver(struct paxos_group *group, u64 slot);
/* apply.c */
void paxos_apply_work(struct work_struct *work);

/* handle.c: group locked */
void paxos_handles_started(struct paxos_group *group);
bool paxos_handles_room(const struct paxos_group *group);
void paxos_handle_enter(struct paxos_handle *handle, u64 first);
/* handle.c: for the caller's own handle, locked or not */
int paxos_handle_begin(struct paxos_handle *handle);
void paxos_handle_put(struct paxos_handle *handle);

/* reattach.c: all open handles */
extern struct mutex paxos_handles_mutex;
extern struct list_head paxos_handles;
/* reattach.c: any context but hard irq */
struct paxos_group *paxos_handle_lock(struct paxos_handle *handle)
	__acquires(&handle->group->lock);
/* reattach.c: group locked */
void paxos_handles_detach(struct paxos_group *group, bool returns);
bool paxos_consumer_verify(struct paxos_consumer *consumer);
/* reattach.c: process context */
void paxos_handles_added(struct paxos_group *group);
void paxos_handles_abandon(const struct net *net);
void paxos_reattach_work(struct work_struct *work);

/* query.c: group locked */
bool paxos_asked(struct paxos_core *core, struct paxos_asker *asker, u64 topic,
		 const void *bytes, u32 len);
/* query.c: process context */
void paxos_queries_init(struct paxos_handle *handle);
void paxos_queries_flush(struct paxos_handle *handle);

/* api.c: group locked */
bool paxos_handle_halted(const struct paxos_handle *handle, bool vital);
/* api.c: softirqs off, no lock */
void paxos_handle_done(struct paxos_handle *handle,
		       struct paxos_request *request);

/* consumer.c: group locked */
void paxos_consumers_alone(struct paxos_group *group, int error);
bool paxos_consumers_load(struct paxos_group *group);
/* consumer.c, for handle.c and apply.c: before anybody else knows the handle */
void paxos_consumer_init(struct paxos_consumer *consumer,
			 const struct paxos_handle_ops *ops, void *context,
			 u64 *next, struct workqueue_struct *queue,
			 struct work_struct *work);
/* consumer.c, for handle.c and apply.c: group locked */
void paxos_consumer_enter(struct paxos_consumer *consumer,
			  struct paxos_group *group);
bool paxos_consumer_missed(const struct paxos_consumer *consumer, u64 slot);
int paxos_consumer_turn(struct paxos_consumer *consumer);
void paxos_consumer_leave(struct paxos_consumer *consumer);
/* consumer.c, for handle.c and apply.c: process context */
void paxos_consumer_work(struct paxos_consumer *consumer);
void paxos_consumer_close(struct paxos_consumer *consumer);
/* consumer.c: any context */
void paxos_consumer_wake(struct paxos_consumer *consumer);

/* snapshot.c: group locked */
void paxos_snapshot_watch(struct paxos_group *group, u64 now);
void paxos_stream_fail(struct paxos_snapshot *stream, int error);
void paxos_stream_take(struct paxos_snapshot *stream, struct list_head *out);
bool paxos_saving_due(const struct paxos_consumer *consumer);
void paxos_saving_start(struct paxos_consumer *consumer);
void paxos_saving_leave(struct paxos_consumer *consumer);
void paxos_snapshot_end(struct paxos_group *group, int error);
/* snapshot.c: process context */
int paxos_snapshot_init(void);
void paxos_snapshot_exit(void);
void paxos_stream_init(struct paxos_snapshot *stream);
struct paxos_chunk *paxos_chunk_new(const void *bytes, u32 len);
void paxos_chunks_free(struct list_head *chunks);
void paxos_saving_init(struct paxos_consumer *consumer);
void paxos_saving_work(struct paxos_consumer *consumer);
void paxos_saving_cancel(struct paxos_consumer *consumer);
void paxos_saving_close(struct paxos_consumer *consumer);

/* digest.c: group locked */
bool paxos_digest_due(struct paxos_consumer *consumer);
void paxos_digest_ask(struct paxos_consumer *consumer);
void paxos_digest_agrees(struct paxos_consumer *consumer, u64 slot);
void paxos_digest_differs(struct paxos_consumer *consumer, u64 slot);
void paxos_digest_reload(struct paxos_consumer *consumer);
void paxos_digest_loaded(struct paxos_consumer *consumer);
/* digest.c: process context */
void paxos_digest_work(struct paxos_consumer *consumer);

/* feed.c: group locked */
int paxos_feed_turn(struct paxos_consumer *consumer);
void paxos_feed_end(struct paxos_group *group, int error);
void paxos_feed_view(struct paxos_consumer *consumer, const void *checkpoint);
bool paxos_feed_loads(const struct paxos_consumer *consumer);
void paxos_feed_reset(struct paxos_consumer *consumer,
		      struct list_head *garbage);
/* feed.c: process context */
void paxos_feed_work(struct paxos_consumer *consumer);

#endif
