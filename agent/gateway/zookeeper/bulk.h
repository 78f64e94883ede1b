/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_BULK_H
#define _PAXOS_ZOOKEEPER_BULK_H

/*
 * A multi that is too large for the store together with the compares of its ops. The gateway
 * reads its nodes and judges the ops itself. The transaction has only their writes, and a few
 * compares of ranges, which hold if nothing that was read has changed.
 */

#include "request.h"
#include "txn.h"

/*
 * Read the nodes and judge the ops. Meanwhile the request is REQUEST_LOOKING. This fills in the
 * digits of sequential nodes, and @bare and @reaped of deletes.
 */
void bulk_start(struct request *request);

/* The first op that fails, and its @error; or NULL. */
struct op *bulk_failure(const struct request *request, int32_t *error);
/* Add the compares. */
void bulk_guard(struct batch *txn, const struct request *request);
/* After the writes of all ops: count their creates and deletes in the parents. */
void bulk_count(struct batch *txn, const struct request *request);
/* Has it set the @node of every target that the answer needs? Large ones are not read whole. */
bool bulk_knows_targets(const struct request *request);

#endif
