/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_PACE_H
#define _PAXOS_GATEWAY_PACE_H

/*
 * Spreads long work over turns of the loop, so that other clients and timers get in between.
 * Work is counted in estimated instructions, and a turn has a budget of a few million.
 */

#include <stdbool.h>
#include <stddef.h>
#include <sys/queue.h>
#include <systemd/sd-event.h>

#define owner_of(at, type, member) ((type *)((char *)(at) - offsetof(type, member)))

/*
 * In the caller's memory, cleared at first. @run does a little work, reports it with
 * pace_spend(), and calls pace_queue() again if more is left.
 */
struct task {
	TAILQ_ENTRY(task) link;
	void (*run)(struct task *task);
	bool queued, apart;
};

/* The wire calls these three. */
int pace_start(sd_event *event);
void pace_stop(void);
void pace_begin_turn(void);

/* Run @task once, after those that are queued. Nothing happens if it is among them. */
void pace_queue(struct task *task);
/* The same in a second queue, for costly tasks that come in crowds. Both queues take turns. */
void pace_queue_apart(struct task *task);
void pace_cancel(struct task *task);
bool pace_idle(void);
/* Give the next turn to the tasks that are queued, if any. */
void pace_hurry(void);
void pace_spend(size_t work);
/* Is the budget of this turn used up? */
bool pace_spent(void);
/* Is it used up several times over? Then even work that should not wait for tasks has to. */
bool pace_overrun(void);
/* May so much be done in one go? If not, slice it, or give it to a worker. */
bool pace_fits(size_t work);

#endif
