// SPDX-License-Identifier: GPL-2.0
/* Blocking queries that no put concerns. Each has a connection, and a key or prefix of its own. */
#include <inttypes.h>
#include <sys/socket.h>
#include <unistd.h>
#include "../client/timing.h"
#include "client.h"

static struct http *queries;
static uint32_t n_queries;

/* The first request gets the index. Waiting for it also keeps us from outrunning the server. */
void waiting_begin(uint32_t n)
{
	queries = place_alloc(n * sizeof(*queries));
	for (; n_queries < n; n_queries++) {
		const char *recurse = n_queries % 2 ? "&recurse" : "";
		struct http *query = &queries[n_queries];

		socket_open(&query->socket, crowd_next_server(servers), NULL);
		http_ask(query, NULL, "kv/waiting/%07u?stale%s", n_queries, recurse);
		http_await(query);
		http_ask(query, NULL, "kv/waiting/%07u?wait=10m&index=%" PRIu64 "%s", n_queries,
			 query->index, recurse);
	}
}

/* Every query must still be waiting, and must return once its key is written. */
void waiting_end(void)
{
	uint32_t i;
	char byte;

	for (i = 0; i < n_queries; i++)
		if (recv(queries[i].socket.fd, &byte, 1, MSG_DONTWAIT) >= 0)
			fail("blocking query %u has not waited", i);
	alarm(PATIENCE_MS / 1000);
	for (i = 0; i < n_queries; i++) {
		if (i % TXN_KEYS == 0) {
			ask_txn(&clients->http, "waiting", i, n_queries);
			http_await(&clients->http);
			http_expect(&clients->http, "");
		}
		http_await(&queries[i]);
		expect_value(&queries[i], i, 0);
		close(queries[i].socket.fd);
	}
}
