// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "etcd/api.h"
#include "http1.h"
#include "json.h"

#define VERSION "{\"etcdserver\":\"3.4.23\",\"etcdcluster\":\"3.4.0\"}"

#define MESSAGE_MEMORY (64 << 20)
/* A request, and the beginning of others that a client sends ahead. */
#define IN_MOST (WIRE_REQUEST + (1 << 20))

static const struct method *find_method(struct bytes path)
{
	static const char *const roots[] = { "/v3/", "/v3beta/", "/v3alpha/" };
	const struct method *method;
	size_t length;
	unsigned int i;

	for (i = 0; i < sizeof(roots) / sizeof(roots[0]); i++) {
		length = strlen(roots[i]);
		if (path.length > length && !memcmp(path.at, roots[i], length))
			break;
	}
	if (i == sizeof(roots) / sizeof(roots[0]))
		return NULL;
	path.at += length;
	path.length -= length;
	for (method = methods; method->path; method++)
		for (i = 0; i < 2 && method->json[i]; i++)
			if (bytes_are(path, method->json[i]))
				return method;
	return NULL;
}

static bool begin_call(struct http1 *http1, const struct method *method)
{
	http1->method = method;
	http1->call = call_new(http1->connection->wire, method, &http1_carrier,
			       http1, 0);
	if (!http1->call)
		http1_refuse(http1, GRPC_RESOURCE_EXHAUSTED,
			     "too many requests at a time");
	return http1->call;
}

/* Healthy: the list of alarms, which needs a quorum, can be read and is empty. */
static void take_health(struct http1 *http1)
{
	static const char path[] = "/etcdserverpb.Maintenance/Alarm";
	const struct bytes bytes = { (const uint8_t *)path, strlen(path) };
	/* It has to outlive this function. */
	static const struct api_alarm_request request = {
		.action = API_ALARM_GET,
	};
	const struct method *method = call_method(bytes);

	if (!method)
		http1_refuse(http1, GRPC_UNIMPLEMENTED, "no alarms are served");
	else if (begin_call(http1, method))
		call_take(http1->call, &request);
}

/* Without a request, all of its fields are 0. */
static void take_one(struct http1 *http1, struct bytes body)
{
	struct arena *arena = call_arena(http1->call);
	const struct message *message = http1->method->request;
	void *request = arena_take(arena, message->size);
	const char *why = "out of memory";
	size_t used;

	if (request)
		why = json_read(message, request, body, &used, arena);
	if (why)
		call_abort(http1->call, GRPC_INVALID_ARGUMENT, "%s", why);
	else
		call_take(http1->call, request);
}

/* One after the other stands there. */
static void take_many(struct http1 *http1, struct bytes body)
{
	const struct message *message = http1->method->request;
	struct arena *arena;
	const char *why;
	void *request;
	size_t used;

	do {
		arena = arena_new(MESSAGE_MEMORY);
		request = arena ? arena_take(arena, message->size) : NULL;
		why = "out of memory";
		used = 0;
		if (request)
			why = json_read(message, request, body, &used, arena);
		if (why)
			call_abort(http1->call, GRPC_INVALID_ARGUMENT, "%s",
				   why);
		else if (used)
			call_take(http1->call, request);
		arena_free(arena);
		body.at += used;
		body.length -= used;
	} while (http1->call && used);
	if (http1->call)
		call_closed(http1->call);
}

static void take_request(struct http1 *http1, struct bytes body)
{
	const struct head *head = &http1->head;

	http1->has_head = false;
	http1->begun = false;
	http1->ends = !head->keep || http1->connection->wire->leaving;
	if (head->page)
		http1_refuse(http1, GRPC_PERMISSION_DENIED,
			     "web pages may not use this");
	else if (http1->connection->wire->leaving)
		http1_refuse(http1, GRPC_UNAVAILABLE,
			     "etcdserver: server stopped");
	else if (connection_surplus(http1->connection))
		http1_refuse(http1, GRPC_RESOURCE_EXHAUSTED,
			     "too many connections");
	else if (http1->version && head->get)
		http1_answer(http1, 200, VERSION, strlen(VERSION));
	else if (http1->health && head->get)
		take_health(http1);
	else if (http1->health || http1->version ||
		 (http1->method && !head->post))
		http1_refuse_as(http1, 405, GRPC_UNIMPLEMENTED,
				"Method Not Allowed");
	else if (!http1->method)
		http1_refuse(http1, GRPC_NOT_FOUND, "Not Found");
	else if (begin_call(http1, http1->method))
		(http1->method->many_requests ? take_many : take_one)(http1,
								      body);
}

/* The client has sent what ends the connection. */
static bool fails(struct http1 *http1, unsigned int code, const char *text)
{
	http1->ends = true;
	http1_refuse_as(http1, code, GRPC_INVALID_ARGUMENT, text);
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
		return fails(http1, 413, "etcdserver: request is too large");
	http1->method = find_method(head->path);
	http1->version = bytes_are(head->path, "/version");
	http1->health = bytes_are(head->path, "/health");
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
	while (!http1->call && !http1->ends && !http1_carrier.full(http1) &&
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
		call_abort(http1->call, GRPC_UNAVAILABLE,
			   "etcdserver: server stopped");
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
