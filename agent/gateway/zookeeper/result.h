/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_RESULT_H
#define _PAXOS_ZOOKEEPER_RESULT_H

#include "request.h"

/*
 * The transaction of a write was applied: make the answer. It has only read the nodes as they
 * were before, so the ops are replayed on those for each Stat and sequence number.
 */
void result_take(struct request *request, const struct paxos_result *answer);

#endif
