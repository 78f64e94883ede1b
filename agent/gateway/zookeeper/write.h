/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_WRITE_H
#define _PAXOS_ZOOKEEPER_WRITE_H

/* The requests that change nodes. Each is one transaction: plan.c builds it, result.c reads it. */

#include <stdbool.h>
#include <stdint.h>

#define CHAIN_MOST 128

struct request;

/**
 * struct chain - the writes of a connection that are in flight
 * @turn: the count in the session's key, as far as answers have told
 * @length: how many there are. All but the last raise that count
 * @open: the last one does, too, so another may follow it
 * @broken: one has not raised it, so the rest will be refused and has to be sent again
 * @shrunk: by how many writes the chain may be shorter than its limit
 *
 * The store may apply a host's entries in any order. Each write compares the count with what
 * its predecessors leave, so it takes effect after them or not at all.
 */
struct chain {
	uint64_t turn;
	unsigned int length;
	bool open, broken;
	unsigned int shrunk;
};

/* May another write start now? */
static inline bool chain_takes(const struct chain *chain)
{
	return !chain->length ||
	       (chain->open && !chain->broken && chain->length < CHAIN_MOST - chain->shrunk);
}

void write_start(struct request *request);

#endif
