/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_CLIENT_H
#define _BENCH_CLIENT_H

#include "http2.h"

#define CLIENTS_MAX	256
#define VALUE_SIZE	64
#define WATCH_STREAMS	10
#define WATCHERS	1000

/**
 * struct client - a connection with one request at a time, or a stream of watches
 * @key: the number of the key, or the first key, that it has asked for
 * @awaited: responses and events that must still come before the request is done
 * @start: when it was sent
 */
struct client {
	struct http2 *server;
	uint32_t id, key, awaited;
	uint64_t start;
};

/**
 * struct operation - a kind of request
 * @ask: send one. False: there are no more
 * @check: its response; may be NULL
 * @units: what a request counts for in the rate
 */
struct operation {
	const char *name;
	bool (*ask)(struct client *client);
	void (*check)(struct client *client, struct bytes response);
	uint32_t units;
};

/* operations.c. With @n_keys 0, each client has a key of its own. */
extern uint32_t n_keys;
extern const struct operation operations[];
/* Create this stream's share of the watches, and wait until they exist. */
void watches_create(struct http2 *server);
/* Call @arrived for each event in @response, with the id of the client that caused it. */
void watches_take(struct bytes response, void (*arrived)(uint32_t id));

#endif
