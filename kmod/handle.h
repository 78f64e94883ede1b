/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_HANDLE_H
#define _PAXOS_HANDLE_H

#include <linux/completion.h>
#include <linux/wait.h>
#include "consumer.h"
#include "paths.h"

#define PAXOS_NOT_VIEWED	(~0ULL)

/**
 * struct paxos_handle - a group that a kernel subsystem has open
 * @group: with a reference
 * @ops: from paxos_open(), or NULL
 * @context: from paxos_open()
 * @queue: for @work; NULL without @ops
 * @work: makes the callbacks (apply.c)
 * @bytes: the value that apply() is given; used by @work only. It is a copy: a
 *         reference could keep the value for longer than the group, against
 *         whose memory it counts
 * @node: in &paxos_group.handles, with @ops only. The group's lock protects the
 *        fields from here to @stopped
 * @requests: under way
 * @closing: nothing new is begun
 * @reserves: see paxos_reserve()
 * @holds: the group cannot be deleted alone
 * @from_now: begin after the end of the log when the group is started
 * @next: the next slot to look at
 * @applied: all slots up to here have been applied
 * @viewed: slot of the configuration that was told last, or PAXOS_NOT_VIEWED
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
	const struct paxos_handle_ops *ops;
	void *context;
	struct workqueue_struct *queue;
	struct work_struct work;
	u8 *bytes;

	struct list_head node;
	struct list_head requests;
	bool closing;
	bool reserves;
	bool holds;
	bool from_now;
	u64 next;
	u64 applied;
	u64 viewed;
	s8 quorum;
	u64 busy;
	int stopped;
	struct paxos_consumer consumer;

	wait_queue_head_t wait;
	refcount_t refs;
	struct completion idle;
};

/* handle.c: for the caller's own handle, locked or not */
int paxos_handle_begin(struct paxos_handle *handle);
void paxos_handle_put(struct paxos_handle *handle);

/* apply.c */
void paxos_apply_work(struct work_struct *work);

#endif
