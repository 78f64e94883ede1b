/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_NET_CONSUL_CALL_H
#define _PAXOS_NET_CONSUL_CALL_H

/* Consul's HTTP API on port 8500 of this host, with one connection per call. */

#include "../../recording.h"
#include "base64.h"

/* Longer than the gateway waits for the store, so that its errors are checked, too. */
#define CONSUL_TIMEOUT_MS	12000

/* Starts out as zeroes. @json lives until the next answer is read into it. */
struct consul_answer {
	int status;
	json_int_t index;
	json_t *json;
};

/* A key as it was read: "" and 0 if it does not exist. */
struct consul_entry {
	char value[TEXT_SIZE];
	json_int_t modified;
};

/* Send a request for /v1/@path. Returns its socket, or -1 if nothing was sent. */
__attribute__((format(printf, 3, 4)))
int consul_send(const char *method, const char *body, const char *path, ...);

/* Read the answer, and close @fd. A missing key and a refused txn count as CHOSEN. */
enum end consul_receive(int fd, struct consul_answer *answer);

#define consul_call(answer, ...) consul_receive(consul_send(__VA_ARGS__), answer)

/* Element @i of the answer to a read of keys. */
struct consul_entry consul_entry(const struct consul_answer *answer, size_t i);

#endif
