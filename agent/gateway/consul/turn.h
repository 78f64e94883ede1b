/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_TURN_H
#define _PAXOS_CONSUL_TURN_H

/* Queues work of the same name: writes that would make each other start over, and reads to share. */

#include "gateway/net/timer.h"

/* In the caller's memory, cleared at first. @name: NULL unless it is queued. */
struct turn {
	struct kv_node node;
	struct timer timer;
	const char *name;
	void (*begin)(struct turn *turn);
};

/* Call @begin, perhaps at once, when earlier turns of @name have ended. */
void turn_take(struct turn *turn, const char *name, void (*begin)(struct turn *turn));
void turn_end(struct turn *turn);

#endif
