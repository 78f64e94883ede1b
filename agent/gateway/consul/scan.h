/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_SCAN_H
#define _PAXOS_CONSUL_SCAN_H

/* Reads a range of the store, page by page, at one revision. */

#include "gateway/buffer.h"
#include "gateway/store/space.h"
#include "gateway/store/store.h"

/**
 * struct scan - in the caller's memory, cleared at first
 * @request: a PAXOS_OP_GET, whose keys must last until @done
 * @done: takes all pairs, which stay valid until the next scan_start() or scan_end().
 *	A 0 byte follows each key and value
 * @revision: of the pairs
 */
struct scan {
	struct store_call ask;
	struct paxos_request request;
	void (*done)(struct scan *scan, int error, const struct paxos_pair *pairs, size_t n);
	uint64_t revision;
	struct buffer pairs;
	size_t charged;
	struct arena *arena;
};

void scan_start(struct scan *scan);
void scan_end(struct scan *scan);

#endif
