/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_HTTP1_H
#define _PAXOS_ETCD_HTTP1_H

/* A connection of HTTP/1. What its requests mean is up to the dialect. */

#include <string.h>
#include "carrier.h"
#include "connection.h"
#include "http1/parser.h"

enum http_method { HTTP_GET, HTTP_HEAD, HTTP_POST, HTTP_PUT, HTTP_DELETE, HTTP_OTHER };

/**
 * struct http1 - a connection, with one request at a time
 * @in: what came, and is not used yet
 * @parser: of the request; has its version
 * @verb: its method
 * @target: its path and query
 * @token: its Authorization header, or NULL
 * @body: as much as has come
 * @charged: bytes of the budget for requests that @in and @body take
 * @chunk: the size of the chunk that comes next with its line break, or 0
 * @framing: bytes of chunk sizes and extensions since the last data
 * @field, @name: of the header field whose value comes next
 * @has_head: its body is awaited
 * @waits: the client sends the body only when it is told to (Expect: 100-continue)
 * @page: a web page in somebody's browser asks
 * @named: for the dialect: its Host is a public name
 * @gzip: the client accepts a compressed answer
 * @call: NULL: it has not begun, or is answered
 * @method: of @call
 * @task: for a dialect that takes the @rest of the body later. It is cancelled when @call ends
 * @begun: the client has got the head of the answer
 * @ends: no more requests: the connection ends after the answer
 * @working: requests are being taken right now
 * @full: too much is waiting for the client: no more requests and answers
 */
struct http1 {
	struct connection *connection;
	struct buffer in;
	struct parser parser;
	enum http_method verb;
	struct buffer target;
	char *token;
	struct buffer body;
	size_t charged;
	size_t chunk;
	size_t framing;
	enum { FIELD_OTHER, FIELD_EXPECT, FIELD_CODING, FIELD_ACCEPT, FIELD_TOKEN } field;
	struct bytes name;
	bool has_head;
	bool waits;
	bool page;
	bool named;
	bool gzip;
	struct call *call;
	const struct method *method;
	struct task task;
	struct bytes rest;
	bool begun;
	bool ends;
	bool working;
	bool full;
};

/* The request's target without its query. */
static inline struct bytes http1_path(const struct http1 *http1)
{
	const uint8_t *target = buffer_at(&http1->target);
	const uint8_t *query = memchr(target, '?', http1->target.length);

	return (struct bytes){
		target, query ? (size_t)(query - target) : http1->target.length,
	};
}

#define HTTP1_JSON "application/json"

/* @type: the Content-Type of @body. @fields: more of the head, each line ending in CR LF. */
void http1_answer_with(struct http1 *http1, unsigned int code, const char *type,
		       const char *fields, const char *body, size_t length);

/* The same without the body, whose @length bytes the caller adds to the connection's output. */
void http1_answer_head(struct http1 *http1, unsigned int code, const char *type,
		       const char *fields, size_t length);

static inline void http1_answer_as(struct http1 *http1, unsigned int code, const char *type,
				   const char *body, size_t length)
{
	http1_answer_with(http1, code, type, "", body, length);
}

static inline void http1_answer(struct http1 *http1, unsigned int code,
				const char *body, size_t length)
{
	http1_answer_as(http1, code, HTTP1_JSON, body, length);
}

/* Send one part of an answer of unknown length, with status 200; end that answer. */
void http1_part(struct http1 *http1, struct bytes part);
void http1_end_parts(struct http1 *http1);
/* "Not Found" for 404. */
const char *http1_reason(unsigned int code);

/* For the dialect's struct carrier: @full, @vouch, and the last thing that @end does. */
bool http1_full(void *context);
void http1_vouch(void *context);
void http1_call_ended(struct http1 *http1);

#endif
