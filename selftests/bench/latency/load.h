/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_LOAD_H
#define _BENCH_LOAD_H

#include "../client/timing.h"

#define VALUE_MAX	(1 << 20)
#define LEADER		1

/* A client has one request at a time. @start: when that began, or when the next one will. */
struct client {
	uint64_t start;
	bool busy;
};

/**
 * struct operation - a kind of request
 * @open: prepare to send @size bytes from @host. Returns the descriptor for @receive
 * @ask: start a request
 * @receive: take what has arrived. NULL: @ask blocks until the request is done
 */
struct operation {
	const char *name;
	int (*open)(int host, uint32_t size);
	void (*ask)(struct client *client);
	void (*receive)(void);
};

/* Each list ends with an operation that has no name. */
extern const struct operation store_operations[], bare_operations[], cpg_operations[];

/* What is sent; aligned for direct writes. */
extern char load_value[VALUE_MAX];

/* The request has ended. @error: why it failed, or NULL. */
void load_done(struct client *client, const char *error);
/* Ends the program with errno unless @ok. */
void load_need(bool ok, const char *what);
/* True in the child, which ends with its parent. */
bool load_fork(void);

#endif
