/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_HTTP1_H
#define _PAXOS_ETCD_HTTP1_H

/* Inside of the HTTP/1 connection: http1.c takes requests, http1_answer.c answers. */

#include "carrier.h"
#include "connection.h"
#include "http1_head.h"

/**
 * struct http1 - a connection, with one request at a time
 * @in: what came, and is not used yet
 * @head: of the request
 * @body: of one that comes in chunks
 * @has_head: its body is awaited
 * @call: NULL: it has not begun, or is answered
 * @method: of it; NULL: there is none at that path
 * @health, @version: somebody asks whether calls are served, or by what
 * @alarmed: the answer for @health has an alarm that counts
 * @begun: the client has got the head of the answer
 * @ends: no more requests: the connection ends after the answer
 * @working: requests are being taken right now
 * @full: too much is waiting for the client: no more requests and answers
 */
struct http1 {
	struct connection *connection;
	struct buffer in;
	struct head head;
	struct buffer body;
	bool has_head;
	struct call *call;
	const struct method *method;
	bool health;
	bool version;
	bool alarmed;
	bool begun;
	bool ends;
	bool working;
	bool full;
};

extern const struct carrier http1_carrier;

/* @body: JSON */
void http1_answer(struct http1 *http1, unsigned int code, const char *body,
		  size_t length);
/* An error that JSON clients of etcd understand. */
void http1_refuse(struct http1 *http1, enum grpc_status status, const char *text);
/* The same, with an HTTP status of its own. */
void http1_refuse_as(struct http1 *http1, unsigned int code, enum grpc_status status,
		     const char *text);

#endif
