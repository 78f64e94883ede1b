/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_CLIENT_H
#define _BENCH_CLIENT_H

#include "../client/crowd.h"
#include "session.h"

#define CLIENTS_MAX	256
#define DEPTH_MAX	128

/* A request in flight: the number of its node, and when it was sent. */
struct request {
	uint32_t node;
	uint64_t start;
};

/* A node that gets sequential children: how many, and the sum of their numbers. */
struct parent {
	char path[32];
	uint64_t children, sum;
};

/**
 * struct client - a session and its requests
 * @requests: by xid
 * @written: the mzxid of its last setData
 * @parent: of the nodes that it creates
 * @sequence: the lowest number that its next node may get
 */
struct client {
	struct session session;
	struct request requests[DEPTH_MAX];
	uint64_t written, sequence;
	struct parent *parent;
};

/**
 * struct operation - a kind of request
 * @prepare: before the first request; may be NULL
 * @ask: queue one, and set @request->node. False: there are no more
 * @check: its reply
 * @finish: after the last reply; may be NULL
 * @units: what a request counts for in the rate
 * @undo: runs afterwards, unmeasured, so that the tree keeps its size; may be NULL
 */
struct operation {
	const char *name;
	void (*prepare)(void);
	bool (*ask)(struct client *client, struct request *request);
	void (*check)(struct client *client, const struct request *request, struct reply reply);
	void (*finish)(void);
	uint32_t units;
	const struct operation *undo;
};

/* client.c */
extern struct client *clients;
extern uint32_t n_clients, n_nodes;

/* operations.c */
extern const struct operation operations[];

#endif
