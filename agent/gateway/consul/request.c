// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include "gateway/aside.h"
#include "gateway/refusal.h"
#include "gateway/store/feed.h"
#include "request.h"

#define OBJECT_MOST (512 << 10)
/* About what a parsed value takes besides its text. */
#define PARSED	    128

/* In instructions: for a byte and a value of JSON. */
#define JSON_WORK  100
#define VALUE_WORK 2000
/* A longer body may have too many values to go through in a turn of the loop. */
#define LARGE	   8192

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

bool request_keep_body(struct request *request)
{
	void *copy = request_take(request, request->body.length);

	if (copy && request->body.length)
		request->body.at = memcpy(copy, request->body.at, request->body.length);
	return copy;
}

struct waiting {
	struct feed_wait wait;
	struct request *request;
	void (*serve)(struct request *request);
};

static void stop_waiting(struct request *request)
{
	feed_cancel(request->context);
}

static void loaded(struct feed_wait *wait)
{
	struct waiting *waiting = owner_of(wait, struct waiting, wait);

	waiting->request->ended = NULL;
	waiting->serve(waiting->request);
}

void request_locally(struct request *request, void (*serve)(struct request *request))
{
	struct waiting *waiting = request_take(request, sizeof(*waiting));

	if (!waiting)
		return;
	waiting->request = request;
	waiting->serve = serve;
	request->context = &waiting->wait;
	request->ended = stop_waiting;
	feed_await(&waiting->wait, 1, loaded);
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
	return reply_refusal(request, 500, "Invalid %s: it must be an integer from 0 to %" PRIu64,
			     name, UINT64_MAX);
}
