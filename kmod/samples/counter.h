/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _COUNTER_H
#define _COUNTER_H

#include <linux/mutex.h>
#include <linux/paxos.h>
#include <linux/spinlock.h>
#include <linux/workqueue.h>

/* A counter that is the same on every host of a group. */
struct counter {
	struct paxos_handle *handle;

	struct mutex mutex;	/* protects the next field */
	u64 sum;		/* the replicated state */

	spinlock_t lock;	/* protects the next 3 fields */
	u64 deferred;		/* by counter_defer(), and not proposed yet */
	bool busy;		/* @work or @request is under way, with @sent */
	bool closing;
	u64 sent;
	struct delayed_work work;
	struct paxos_request request;
};

/* Process context. */
void counter_init(struct counter *counter);
int counter_open(struct counter *counter, struct net *net, u32 group, u64 first);
void counter_close(struct counter *counter);
int counter_add(struct counter *counter, u64 add, u32 timeout_ms);
int counter_read(struct counter *counter, u64 *sum, u32 timeout_ms);

/* Any context except hard interrupts. */
void counter_defer(struct counter *counter, u64 add);

#endif
