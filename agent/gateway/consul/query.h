/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_QUERY_H
#define _PAXOS_CONSUL_QUERY_H

/* Reads: their consistency modes, and blocking until the result changes. */

#include "draft.h"

/* For ?wait, in microseconds. */
#define QUERY_WAIT	(300 * 1000000ULL)
#define QUERY_WAIT_MOST	(2 * QUERY_WAIT)

/*
 * Answer from the mirror. @answer is called once, when the mirror is as current as the client
 * asked and the index of @topic has passed the client's, or the time is up. It must reply.
 */
void query_mirror(struct request *request, const char *topic,
		  void (*answer)(struct request *request));
/* The same for an answer that may be long, which @step writes. */
void query_list(struct request *request, const char *topic, draft_step step);

enum query_reach { QUERY_KEY, QUERY_TREE, QUERY_NAMES };

/* The same for the clients' keys at request->rest, which are read from the store. */
void query_keys(struct request *request, enum query_reach reach, draft_step step);

/* Does the request allow a stale read, as long as the last contact is recent enough? */
bool query_may_be_stale(const struct request *request);
/* Does the request allow a stale read now? Returns false if it was answered instead. */
bool query_mode(struct request *request, bool *stale);
void queries_start(void);
/* The gateway stops: end those that block. */
void queries_leave(void);

#endif
