// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include "base/utf8.h"
#include "client.h"
#include "gateway/aside.h"
#include "gateway/dialect.h"
#include "gateway/net/timer.h"
#include "gateway/refusal.h"
#include "request.h"
#include "route.h"

#define OBJECT_MOST (512 << 10)
/* About what a parsed value takes besides its text. */
#define PARSED	    128

/* In instructions: for any request; for a byte of it; for a byte and a value of JSON. */
#define REQUEST_WORK 20000
#define BYTE_WORK    20
#define JSON_WORK    100
#define VALUE_WORK   2000
/* A request of up to so many bytes, such as a renewal, waits only for its own connection. */
#define LIGHT	     1024
/* A longer body may have too many values to go through in a turn of the loop. */
#define LARGE	     8192

static void request_ignore(struct call *call, const void *unused)
{
	(void)call, (void)unused;
}

static void request_answered(void *http1, enum grpc_status status, const char *text)
{
	(void)status, (void)text;
	http1_call_ended(http1);
}

static void request_left(void *context)
{
	struct request *request = context;

	request->http1 = NULL;
	if (request->left)
		request->left(request);
	else if (request->ended)
		reply_end(request);
}

static void request_room(struct call *call)
{
	struct request *request = *call_context(call);

	if (request->room)
		request->room(request);
	else if (request->delivery)
		pace_queue(&request->task);
}

void request_release(struct request *request)
{
	void (*ended)(struct request *request) = request->ended;

	request->ended = NULL;
	if (ended)
		ended(request);
}

/* Decode a part of the target in place. False: that is not UTF-8 without 0 bytes. */
static bool request_decode(char *text, char plus)
{
	const char *from = text;
	char *to = text;

	for (; *from; from++, to++) {
		*to = *from == '+' ? plus : *from;
		if (*from != '%')
			continue;
		if (!isxdigit((unsigned char)from[1]) || !isxdigit((unsigned char)from[2]))
			return false;
		*to = strtoul((char []){ from[1], from[2], 0 }, NULL, 16);
		from += 2;
		if (!*to)
			return false;
	}
	*to = '\0';
	return utf8_valid((const uint8_t *)text, to - text);
}

/* Returns false if it has answered. */
static bool request_parse(struct request *request, const struct buffer *target)
{
	char *query = request_take(request, target->length + 1), *path, *name, *value;
	struct parameter **last = &request->parameters;
	bool valid;

	if (!query)
		return false;
	memcpy(query, buffer_at(target), target->length);
	path = strsep(&query, "?");
	request->rest = path;
	valid = request_decode(path, '+');
	while (valid && (value = strsep(&query, "&"))) {
		struct parameter *parameter = request_take(request, sizeof(*parameter));

		if (!parameter)
			return false;
		name = strsep(&value, "=");
		valid = request_decode(name, ' ') && (!value || request_decode(value, ' '));
		*parameter = (struct parameter){ .name = name, .value = value ?: "" };
		*last = parameter;
		last = &parameter->next;
	}
	if (!valid)
		reply_text(request, 400, "The URL must be percent-encoded UTF-8 without NUL bytes");
	return valid;
}

static void request_serve(struct request *request)
{
	const struct buffer *target = &request->http1->target;
	const bool idle = pace_idle();

	pace_spend(REQUEST_WORK + BYTE_WORK * (target->length + request->body.length));
	if (request_parse(request, target))
		(is_client() ? forward_request : route_request)(request);
	/* A short answer is then sent before the next read, which may find the client's end. */
	if (idle)
		pace_hurry();
}

static void request_resume(struct task *task)
{
	struct request *request = owner_of(task, struct request, task);

	request->left = NULL;
	connection_pause(request->http1->connection, false);
	request_serve(request);
}

bool request_keep_body(struct request *request)
{
	void *copy = request_take(request, request->body.length);

	if (copy && request->body.length)
		request->body.at = memcpy(copy, request->body.at, request->body.length);
	return copy;
}

/* The connection is not read meanwhile, so a client that has closed its end is still served. */
static void request_postpone(struct request *request)
{
	if (!request_keep_body(request))
		return;
	request->left = reply_end;
	request->task.run = request_resume;
	connection_pause(request->http1->connection, true);
	pace_queue(&request->task);
}

void request_begin(struct http1 *http1, struct bytes body)
{
	/* The routes admit and count requests themselves. */
	static const struct method method = {
		.take = request_ignore, .room = request_room, .page = true,
	};
	static const struct carrier carrier = {
		.end = request_answered, .full = http1_full, .vouch = http1_vouch,
	};
	struct call *call = call_new(http1->connection->wire, &method, &carrier, http1, 0);
	struct request *request = call ? arena_take(call_arena(call), sizeof(*request)) : NULL;

	if (!request) {
		refusal_note(LIMIT_REQUEST_MEMORY);
		dialect.refuse(http1, 429, GRPC_RESOURCE_EXHAUSTED, "too many requests at a time");
		if (call)
			call_end(call);
		return;
	}
	*request = (struct request){
		.call = call, .http1 = http1, .body = body, .gets = http1->verb == HTTP_GET,
		.gzip = http1->gzip,
	};
	*call_context(call) = request;
	http1->call = call;
	http1->method = &method;
	call_take(call, NULL);
	call_wait(call, request_left, request);
	if ((http1->in.length || http1->target.length + body.length > LIGHT) && pace_spent())
		request_postpone(request);
	else
		request_serve(request);
}

const char *request_option(const struct request *request, const char *name)
{
	const struct parameter *parameter = request->parameters;

	while (parameter && strcmp(parameter->name, name))
		parameter = parameter->next;
	return parameter ? parameter->value : NULL;
}

void *request_take(struct request *request, size_t size)
{
	void *memory = arena_take(call_arena(request->call), size);

	if (!memory)
		reply_error(request, -ENOMEM);
	return memory;
}

struct computation {
	struct job job;
	struct request *request;
	void (*work)(struct request *request, struct fault *fault);
	void (*then)(struct request *request);
	struct fault fault;
};

static void computation_run(struct job *job)
{
	struct computation *it = (struct computation *)job;

	it->work(it->request, &it->fault);
}

static void computation_done(struct job *job)
{
	struct computation *it = (struct computation *)job;

	if (it->fault.code)
		reply_fault(it->request, &it->fault);
	else
		it->then(it->request);
}

void request_compute(struct request *request,
		     void (*work)(struct request *request, struct fault *fault),
		     void (*then)(struct request *request))
{
	struct computation *it = request_take(request, sizeof(*it));

	if (!it)
		return;
	*it = (struct computation){
		.job = { .run = computation_run, .done = computation_done },
		.request = request, .work = work, .then = then,
	};
	if (request->body.length > LARGE) {
		aside_run(call_gateway(request->call), &it->job);
	} else {
		computation_run(&it->job);
		computation_done(&it->job);
	}
}

static void request_parse_body(struct request *request, struct fault *fault)
{
	request->json = body_parse(request->body, fault);
}

/* Returns false if it has answered, or goes on later. */
static bool request_read_body(struct request *request, size_t most, struct fault *fault)
{
	const uint8_t *at = request->body.at;
	const size_t length = request->body.length;
	size_t i, values = 1;

	for (i = 0; i < length && length <= most; i++)
		values += at[i] == ',' || at[i] == '[' || at[i] == '{';
	pace_spend(JSON_WORK * length + VALUE_WORK * values);
	if (length > most) {
		refusal_note(LIMIT_REQUEST_SIZE);
		fault_set(fault, 413, "Request body too large, max size: %zu bytes", most);
	} else if (!arena_budget_charge(&request->charged, length + PARSED * values)) {
		fault_of_error(fault, -ENOMEM);
	} else if (length <= LARGE) {
		request_parse_body(request, fault);
	} else {
		if (request_keep_body(request))
			request_compute(request, request_parse_body, request->serve);
		return false;
	}
	return true;
}

json_t *request_json(struct request *request, json_type type, size_t most)
{
	struct fault fault = { 0 };

	if (!request->json && !request_read_body(request, most, &fault))
		return NULL;
	if (json_is_null(request->json))
		request->json = type == JSON_ARRAY ? json_array() : json_object();
	if (request->json && json_typeof(request->json) == type)
		return request->json;
	fault_set(&fault, 400, "Request decode failed: the body must be a JSON %s",
		  type == JSON_ARRAY ? "array" : "object");
	reply_fault(request, &fault);
	return NULL;
}

json_t *request_object(struct request *request)
{
	return request_json(request, JSON_OBJECT, OBJECT_MOST);
}

bool request_number(struct request *request, const char *name, uint64_t *number)
{
	const char *text = request_option(request, name);

	if (!text || parse_number(text, number))
		return true;
	/* Consul's status. */
	reply_text(request, 500, "Invalid %s: it must be an integer from 0 to %" PRIu64, name,
		   UINT64_MAX);
	return false;
}
