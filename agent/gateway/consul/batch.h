/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_BATCH_H
#define _PAXOS_CONSUL_BATCH_H

/* Builds a transaction of the store. Cleared at first; everything that is added is copied. */

#include <jansson.h>
#include "gateway/buffer.h"
#include "gateway/store/space.h"
#include "gateway/store/store.h"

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
void batch_put_json(struct batch *batch, const char *key, const json_t *json, uint64_t lease);
/* Commit only if @key was last changed in revision @mod; 0: only if it is absent. */
void batch_guard(struct batch *batch, const char *key, uint64_t mod);
/* Fail in a nearly full store, so that checks can still change and sessions end there. */
void batch_grows(struct batch *batch, size_t bytes);
/* Start operations that depend on the @n compares that come next. */
void batch_nest(struct batch *batch, unsigned int n);
/* Both leave it cleared. False: out of memory, and @done is not called. */
bool batch_send(struct batch *batch, struct store_call *ask, store_done done);
void batch_clear(struct batch *batch);

#endif
