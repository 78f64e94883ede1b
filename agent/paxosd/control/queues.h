/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_CONTROL_QUEUES_H
#define _PAXOSD_CONTROL_QUEUES_H

/* The store's queues: their figures for the metrics, and the end of their items' delays. */

#include "lib/paxosclient.h"
#include "member/config.h"

/* @age: of the oldest item, in seconds */
struct queue_figures {
	uint64_t items, claimed, delayed, dead, age;
};

/* Those of MetricsQueues, in its order. The next one is for all others together. */
struct queues_figures {
	struct queue_figures of[CONFIG_QUEUES_MAX + 1];
};

/*
 * For the capacity thread: go on with the round of all queues, for a limited time. If this
 * member @leads, it ends delays. @compacts: the store does so automatically.
 */
void queues_visit(struct paxos_client *store, bool leads, bool compacts);
/* This host does not hold the store. */
void queues_clear(void);
/* For any thread: those of the last round. False: there are none. */
bool queues_figures(struct queues_figures *copy);

#endif
