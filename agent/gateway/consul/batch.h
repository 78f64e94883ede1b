/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_BATCH_H
#define _PAXOS_CONSUL_BATCH_H

/* Builds a transaction of the store. Cleared at first; everything that is added is copied. */

#include "gateway/buffer.h"
#include "gateway/space.h"
#include "gateway/store.h"

/* @nests: how many nested transactions it has. @failed: out of memory. */
struct batch {
	struct buffer compares, operations;
	struct arena *arena;
	unsigned int nests;
	bool failed;
};

/* Compares of section IF may be added at any time. */
void batch_add(struct batch *batch, struct paxos_item item);
void batch_do(struct batch *batch, enum paxos_kv_operation what, const char *key);
void batch_put(struct batch *batch, const char *key, const char *value, uint64_t lease);
/* Commit only if @key was last changed in revision @mod; 0: only if it is absent. */
void batch_guard(struct batch *batch, const char *key, uint64_t mod);
/* Both leave it cleared. False: out of memory, and @done is not called. */
bool batch_send(struct batch *batch, struct store_call *ask, store_done done);
void batch_clear(struct batch *batch);

#endif
