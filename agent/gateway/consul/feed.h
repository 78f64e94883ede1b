/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_FEED_H
#define _PAXOS_CONSUL_FEED_H

/* Follows the store, for the mirror and the indexes of blocking queries. */

#include <stdbool.h>
#include <stdint.h>
#include "kv/core/tree.h"

/* In the caller's memory, cleared at first. */
struct feed_wait {
	struct kv_node node;
	uint64_t revision;
	void (*reached)(struct feed_wait *wait);
};

void feed_start(void);
/* The last revision in the mirror. 0: it has not been loaded yet, or the store is new. */
uint64_t feed_revision(void);
/* False while the mirror is being loaded, or loaded again. */
bool feed_runs(void);
/* Call @reached, perhaps at once, when the mirror is loaded and has @revision. */
void feed_await(struct feed_wait *wait, uint64_t revision, void (*reached)(struct feed_wait *));
void feed_cancel(struct feed_wait *wait);

#endif
