/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_CLIENT_H
#define _BENCH_CLIENT_H

#include "../client/crowd.h"
#include "http.h"

#define TXN_KEYS	64	/* Consul's limit */

/**
 * struct client - its sockets, and its request in flight
 * @subject: the number of the key or service
 * @asked: how many requests it has sent in this run
 */
struct client {
	struct http http;
	struct socket dns;
	uint32_t subject, asked;
	uint64_t start;
};

/* client.c */
extern struct client *clients;
extern uint32_t n_clients, n_keys;
extern const char *servers;

/*
 * An ask function sends a request, or returns false if there are no more. A receive function
 * reads once, and returns true if the response is complete. A wrong response is fatal.
 */

/* kv.c */
bool ask_load(struct client *client);
bool ask_put(struct client *client);
bool receive_put(struct client *client);
bool ask_get(struct client *client);
bool receive_get(struct client *client);
/* One transaction that sets the keys in @folder from @first on, but none from @end on. */
void ask_txn(struct http *http, const char *folder, uint32_t first, uint32_t end);
void expect_value(const struct http *http, uint32_t key, uint64_t stamp);

/* services.c */
bool ask_register(struct client *client);
bool ask_dns(struct client *client);
bool receive_dns(struct client *client);

/* waiting.c */
void waiting_begin(uint32_t n);
void waiting_end(void);

#endif
