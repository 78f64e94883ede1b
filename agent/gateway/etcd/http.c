// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "api.h"
#include "gateway/etcd/grpc/json.h"
#include "gateway/refusal.h"
#include "http.h"
#include "pages.h"

#define VERSION	  "{\"etcdserver\":\"" API_VERSION "\","	\
		  "\"etcdcluster\":\"" API_SERIES ".0\"}"

#define MESSAGE_MEMORY (64 << 20)

/* In instructions: to serve a request, and to read or write a byte of JSON. */
#define REQUEST_WORK 10000
#define BYTE_WORK    70

/* As etcd's gateway has them. */
static unsigned int code_of(enum grpc_status status)
{
	static const uint16_t codes[WIRE_STATUSES] = {
		[GRPC_OK] = 200,
		[GRPC_CANCELLED] = 408,
		[GRPC_UNKNOWN] = 500,
		[GRPC_INVALID_ARGUMENT] = 400,
		[GRPC_DEADLINE_EXCEEDED] = 504,
		[GRPC_NOT_FOUND] = 404,
		[GRPC_ALREADY_EXISTS] = 409,
		[GRPC_PERMISSION_DENIED] = 403,
		[GRPC_RESOURCE_EXHAUSTED] = 429,
		[GRPC_FAILED_PRECONDITION] = 400,
		[GRPC_ABORTED] = 409,
		[GRPC_OUT_OF_RANGE] = 400,
		[GRPC_UNIMPLEMENTED] = 501,
		[GRPC_INTERNAL] = 500,
		[GRPC_UNAVAILABLE] = 503,
		[GRPC_DATA_LOSS] = 500,
		[GRPC_UNAUTHENTICATED] = 401,
	};

	return status < WIRE_STATUSES ? codes[status] : 500;
}

static void write_error(struct buffer *out, enum grpc_status status,
			unsigned int code, const char *text, bool in_stream)
{
	json_into(out);
	json_put_object(NULL);
	if (in_stream) {
		json_put_object("error");
		json_number("grpc_code", status);
		json_number("http_code", code);
		json_text("message", text, strlen(text));
		json_put_string("http_status", http1_reason(code));
		json_end();
	} else {
		json_text("error", text, strlen(text));
		json_number("code", status);
		json_text("message", text, strlen(text));
	}
	json_end();
	if (!in_stream)
		json_chomp();
}

void http_refuse(struct http1 *http1, unsigned int code, enum grpc_status status,
		 const char *text)
{
	struct buffer body = { 0 };

	write_error(&body, status, code, text, false);
	http1_answer(http1, code, (const char *)buffer_at(&body), body.length);
	buffer_free(&body);
}

static void refuse(struct http1 *http1, enum grpc_status status, const char *text)
{
	http_refuse(http1, code_of(status), status, text);
}

static void encode(const struct method *method, const void *response, struct buffer *out)
{
	if (method->many_responses) {
		json_into(out);
		json_put_object(NULL);
		json_message("result", method->response, response);
		json_end();
	} else {
		json_write(method->response, response, out);
	}
}

static void refuse_unread(struct http1 *http1)
{
	refusal_note(LIMIT_UNREAD);
	if (http1->method->many_responses)
		connection_break(http1->connection);
	else
		refuse(http1, GRPC_UNAVAILABLE,
		       "too many responses are queued for clients that do not read them");
}

static void send_encoded(void *context, struct bytes body)
{
	struct http1 *http1 = context;

	if (!connection_fits(http1->connection, body.length))
		refuse_unread(http1);
	else if (http1->method->many_responses)
		http1_part(http1, body);
	else
		http1_answer(http1, 200, (const char *)body.at, body.length);
}

static void reply(void *context, const struct message *message,
		  const void *response)
{
	static struct buffer body;
	struct http1 *http1 = context;

	(void)message;
	encode(http1->method, response, &body);
	pace_spend(BYTE_WORK * body.length);
	if (body.failed)
		refuse_unread(http1);
	else
		send_encoded(http1, (struct bytes){ buffer_at(&body), body.length });
	buffer_empty(&body);
}

static void end(void *context, enum grpc_status status, const char *text)
{
	struct http1 *http1 = context;
	struct buffer line = { 0 };

	if (http1->method->many_responses && (http1->begun || !status)) {
		if (status) {
			write_error(&line, status, code_of(status), text, true);
			http1_part(http1, (struct bytes){ buffer_at(&line), line.length });
			buffer_free(&line);
		}
		http1_end_parts(http1);
	} else if (!http1->begun) {
		refuse(http1, status, text);
	}
	http1_call_ended(http1);
}

static const struct carrier json_carrier = {
	.reply = reply, .encode = encode, .send = send_encoded, .end = end,
	.full = http1_full, .vouch = http1_vouch,
};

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
	http1->call = call_new(http1->connection->wire, method, &json_carrier, http1, 0);
	if (!http1->call) {
		refusal_note(LIMIT_REQUEST_MEMORY);
		refuse(http1, GRPC_RESOURCE_EXHAUSTED, "too many requests at a time");
	} else {
		call_identify(http1->call, http1->token, http1->connection);
	}
	return http1->call;
}

static void take_page(struct http1 *http1)
{
	if (begin_call(http1, &pages_method))
		call_take(http1->call, http1);
}

/* Without a request, all of its fields are 0. */
static void take_one(struct http1 *http1, struct bytes body)
{
	struct arena *arena = call_arena(http1->call);
	const struct message *message = http1->method->request;
	void *request = arena_take(arena, message->size);
	const char *why = "out of memory";
	size_t used;

	pace_spend(REQUEST_WORK + BYTE_WORK * body.length);
	if (request)
		why = json_read(message, request, body, &used, arena);
	if (why)
		call_abort(http1->call, GRPC_INVALID_ARGUMENT, why);
	else
		call_take(http1->call, request);
}

/* Take the messages that follow each other in @body, as long as this turn may. Returns the rest. */
static struct bytes take_some(struct http1 *http1, struct bytes body)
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
		pace_spend(REQUEST_WORK + BYTE_WORK * used);
		if (why)
			call_abort(http1->call, GRPC_INVALID_ARGUMENT, why);
		else if (used)
			call_take(http1->call, request);
		arena_free(arena);
		body.at += used;
		body.length -= used;
	} while (http1->call && used && !(body.length && pace_overrun()));
	if (http1->call && !used)
		call_closed(http1->call);
	body.length = http1->call && used ? body.length : 0;
	return body;
}

static void take_rest(struct task *task)
{
	struct http1 *http1 = owner_of(task, struct http1, task);

	http1->rest = take_some(http1, http1->rest);
	if (http1->rest.length)
		pace_queue(task);
}

static void take_many(struct http1 *http1, struct bytes body)
{
	const struct bytes rest = take_some(http1, body);
	void *copy;

	if (!rest.length)
		return;
	copy = arena_take(call_arena(http1->call), rest.length);
	if (!copy) {
		call_abort(http1->call, GRPC_RESOURCE_EXHAUSTED, "too many requests at a time");
		return;
	}
	http1->rest = (struct bytes){ memcpy(copy, rest.at, rest.length), rest.length };
	http1->task.run = take_rest;
	pace_queue(&http1->task);
}

void http_request(struct http1 *http1, struct bytes body)
{
	const struct bytes path = http1_path(http1);
	const struct method *method = find_method(path);
	const bool get = http1->verb == HTTP_GET;
	const bool post = http1->verb == HTTP_POST;
	const bool version = bytes_are(path, "/version");
	const bool page = pages_have(http1);

	if (version && get)
		http1_answer(http1, 200, VERSION, strlen(VERSION));
	else if (page && get)
		take_page(http1);
	else if (page || version || (method && !post))
		http_refuse(http1, 405, GRPC_UNIMPLEMENTED, "Method Not Allowed");
	else if (!method)
		refuse(http1, GRPC_NOT_FOUND, "Not Found");
	else if (begin_call(http1, method))
		(method->many_requests ? take_many : take_one)(http1, body);
}
