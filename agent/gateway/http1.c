// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "dialect.h"
#include "http1.h"

/* A request, and the beginning of others that a client sends ahead. */
#define IN_MOST (WIRE_REQUEST + (1 << 20))

const char *http1_reason(unsigned int code)
{
	static const struct {
		unsigned int code;
		const char *text;
	} reasons[] = {
		{ 200, "OK" }, { 400, "Bad Request" }, { 401, "Unauthorized" },
		{ 403, "Forbidden" }, { 404, "Not Found" },
		{ 405, "Method Not Allowed" }, { 408, "Request Timeout" },
		{ 409, "Conflict" }, { 412, "Precondition Failed" },
		{ 413, "Request Entity Too Large" },
		{ 429, "Too Many Requests" }, { 500, "Internal Server Error" },
		{ 501, "Not Implemented" }, { 503, "Service Unavailable" },
		{ 504, "Gateway Timeout" },
	};
	unsigned int i;

	for (i = 0; i < sizeof(reasons) / sizeof(reasons[0]); i++)
		if (reasons[i].code == code)
			return reasons[i].text;
	return "";
}

/* @length: of the body; -1: it comes in chunks. */
static void begin(struct http1 *http1, unsigned int code, ssize_t length)
{
	struct buffer *out = &http1->connection->out;
	char head[256];
	int n;

	/* Only the end of the connection tells old clients that all is there. */
	if (length < 0 && http1->head.old)
		http1->ends = true;
	n = snprintf(head, sizeof(head),
		     "HTTP/1.1 %u %s\r\nContent-Type: application/json\r\n%s",
		     code, http1_reason(code),
		     http1->ends     ? "Connection: close\r\n" :
		     http1->head.old ? "Connection: keep-alive\r\n" :
				       "");
	if (length >= 0)
		n += snprintf(head + n, sizeof(head) - n,
			      "Content-Length: %zd\r\n", length);
	else if (!http1->head.old)
		n += snprintf(head + n, sizeof(head) - n,
			      "Transfer-Encoding: chunked\r\n");
	buffer_add(out, head, n);
	buffer_add(out, "\r\n", 2);
	http1->begun = true;
}

void http1_answer(struct http1 *http1, unsigned int code, const char *body,
		  size_t length)
{
	begin(http1, code, length);
	if (!http1->head.bare)
		buffer_add(&http1->connection->out, body, length);
	connection_dirty(http1->connection);
}

void http1_part(struct http1 *http1, const struct buffer *part)
{
	struct buffer *out = &http1->connection->out;
	char size[20];

	if (!http1->begun)
		begin(http1, 200, -1);
	snprintf(size, sizeof(size), "%zx\r\n", part->length);
	if (!http1->head.old)
		buffer_text(out, size);
	buffer_add(out, buffer_at(part), part->length);
	if (!http1->head.old)
		buffer_add(out, "\r\n", 2);
	connection_dirty(http1->connection);
}

void http1_end_parts(struct http1 *http1)
{
	if (!http1->begun)
		begin(http1, 200, -1);
	if (!http1->head.old)
		buffer_text(&http1->connection->out, "0\r\n\r\n");
}

void http1_call_ended(struct http1 *http1)
{
	http1->call = NULL;
	connection_dirty(http1->connection);
	/* There may be another request already. */
	if (!http1->working && http1->in.length)
		connection_roomy(http1->connection);
}

bool http1_full(void *context)
{
	struct http1 *http1 = context;
	const size_t out = http1->connection->out.length;

	if (out > WIRE_STREAM_FULL ||
	    (out && http1->connection->wire->waiting > WIRE_FULL))
		http1->full = true;
	return http1->full;
}

static void take_request(struct http1 *http1, struct bytes body)
{
	http1->has_head = false;
	http1->begun = false;
	http1->ends = !http1->head.keep || http1->connection->wire->leaving;
	if (http1->head.page)
		dialect.refuse(http1, 403, GRPC_PERMISSION_DENIED,
			       "web pages may not use this");
	else if (http1->connection->wire->leaving)
		dialect.refuse(http1, 503, GRPC_UNAVAILABLE, dialect.stopped);
	else if (connection_surplus(http1->connection))
		dialect.refuse(http1, 429, GRPC_RESOURCE_EXHAUSTED,
			       "too many connections");
	else
		dialect.request(http1, body);
}

/* The client has sent what ends the connection. */
static bool fails(struct http1 *http1, unsigned int code, const char *text)
{
	http1->ends = true;
	dialect.refuse(http1, code, GRPC_INVALID_ARGUMENT, text);
	buffer_empty(&http1->in);
	return false;
}

/*
 * Add chunks that are complete to the body. Returns 1 if that was the last one, 0 while
 * something is missing, -1 if these are none.
 */
static int take_chunks(struct http1 *http1)
{
	struct buffer *in = &http1->in;
	const char *text, *end;
	size_t size, line;
	char *rest;

	for (;;) {
		text = (const char *)buffer_at(in);
		end = in->length ? memmem(text, in->length, "\r\n", 2) : NULL;
		if (!end)
			return in->length > 1024 ? -1 : 0;
		line = end + 2 - text;
		/* strtoul() would take blanks and signs. */
		if (!strchr("0123456789abcdefABCDEF", *text) || !*text)
			return -1;
		size = strtoul(text, &rest, 16);
		if (rest > end ||
		    (*rest != '\r' && *rest != ';' && *rest != ' ') ||
		    size > WIRE_REQUEST ||
		    http1->body.length + size > WIRE_REQUEST)
			return -1;
		if (!size) {
			/* Headers after it are possible, and unheard of. */
			if (in->length < line + 2)
				return 0;
			if (memcmp(end + 2, "\r\n", 2))
				return -1;
			buffer_drop(in, line + 2);
			return 1;
		}
		if (in->length < line + size + 2)
			return 0;
		if (memcmp(end + 2 + size, "\r\n", 2))
			return -1;
		buffer_add(&http1->body, end + 2, size);
		if (http1->body.failed)
			return -1;
		buffer_drop(in, line + size + 2);
	}
}

/* Returns false if more has to come first. */
static bool take_body(struct http1 *http1)
{
	const size_t length = http1->head.length;
	struct buffer *in = &http1->in;
	struct bytes body;
	int result;

	if (!http1->head.chunked) {
		if (in->length < length)
			return false;
		body = (struct bytes){ buffer_at(in), length };
		take_request(http1, body);
		buffer_drop(in, length);
		return true;
	}
	result = take_chunks(http1);
	if (result < 0)
		return fails(http1, 400, "malformed or too large chunks");
	if (!result)
		return false;
	body = (struct bytes){ buffer_at(&http1->body), http1->body.length };
	take_request(http1, body);
	buffer_empty(&http1->body);
	return true;
}

static bool take_head(struct http1 *http1)
{
	struct head *head = &http1->head;
	struct buffer *in = &http1->in;
	const int result =
		head_read(head, (const char *)buffer_at(in), in->length);

	if (result < 0)
		return fails(http1, 400, "this is no HTTP request");
	if (!result)
		return false;
	if (head->length > WIRE_REQUEST)
		return fails(http1, 413, dialect.too_large);
	buffer_empty(&http1->target);
	buffer_add(&http1->target, head->target.at, head->target.length);
	http1->has_head = true;
	buffer_drop(in, head->size);
	if (head->waits && !in->length) {
		buffer_text(&http1->connection->out,
			    "HTTP/1.1 100 Continue\r\n\r\n");
		connection_dirty(http1->connection);
	}
	return true;
}

static void work(struct http1 *http1)
{
	http1->working = true;
	while (!http1->call && !http1->ends && !http1_full(http1) &&
	       (http1->in.length || http1->has_head)) {
		if (!http1->has_head && !take_head(http1))
			break;
		if (!take_body(http1))
			break;
	}
	http1->working = false;
}

static void *start(struct connection *connection)
{
	struct http1 *http1 = calloc(1, sizeof(*http1));

	if (http1)
		http1->connection = connection;
	return http1;
}

static bool take(void *session, const uint8_t *bytes, size_t length)
{
	struct http1 *http1 = session;

	if (http1->ends)
		return true;
	buffer_add(&http1->in, bytes, length);
	if (http1->in.failed || http1->in.length > IN_MOST)
		return false;
	work(http1);
	return true;
}

/* Answers are written where they are made. */
static bool fill(void *session)
{
	struct http1 *http1 = session;

	if (http1->full && http1->connection->out.length < WIRE_STREAM_FULL / 2)
		connection_roomy(http1->connection);
	return http1->call || !http1->ends;
}

static void room(void *session)
{
	struct http1 *http1 = session;

	if (http1->full &&
	    http1->connection->out.length < WIRE_STREAM_FULL / 2) {
		http1->full = false;
		if (http1->call)
			call_room(http1->call);
	}
	work(http1);
}

static void leave(void *session)
{
	struct http1 *http1 = session;

	http1->ends = true;
	if (http1->call && http1->method->many_responses)
		call_abort(http1->call, GRPC_UNAVAILABLE, dialect.stopped);
}

static void end(void *session)
{
	struct http1 *http1 = session;
	struct call *call = http1->call;

	http1->call = NULL;
	http1->ends = true;
	if (call)
		call_gone(call);
	buffer_free(&http1->in);
	buffer_free(&http1->target);
	buffer_free(&http1->body);
	free(http1);
}

const struct protocol http1 = {
	.start = start,
	.take = take,
	.fill = fill,
	.room = room,
	.leave = leave,
	.end = end,
};
