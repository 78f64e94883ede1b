// SPDX-License-Identifier: GPL-2.0
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include "carrier.h"
#include "connection.h"
#include "gateway/gateway.h"
#include "gateway/refusal.h"

#define MEMORY	 (256 << 20)	/* of one call */
#define CLOCK_US 100000		/* clients know their deadlines better than that */

/**
 * struct call - see call.h; lives in its own @arena
 * @stream: of @carrier; NULL: nobody listens any more
 * @ticket: belongs to the gate
 * @taken: the service knows it
 * @resume, @waiter: of call_wait()
 * @began, @deadline: in us; 0: none
 * @next, @link: in the wire's list of timed calls
 */
struct call {
	const struct method *method;
	struct wire *wire;
	struct arena *arena;
	void *context;
	const struct carrier *carrier;
	void *stream;
	struct credentials credentials;
	void *ticket;
	bool taken;
	void (*resume)(void *context);
	void *waiter;
	uint64_t began, deadline;
	struct call *next;
	struct call **link;
};

const struct method *call_method(struct bytes path)
{
	const struct method *method;

	for (method = methods; method->path; method++)
		if (bytes_are(path, method->path))
			return method;
	return NULL;
}

/* In the counters. WIRE_METHODS or more: it has none. */
static size_t index_of(const struct method *method)
{
	return method->page ? WIRE_METHODS : (size_t)(method - methods);
}

static void count(const struct call *call, enum grpc_status status)
{
	const size_t i = index_of(call->method);

	if (i >= WIRE_METHODS || status >= WIRE_STATUSES)
		return;
	call->wire->counters.calls[i][status]++;
	metrics_observe(&call->wire->counters.handling[i], gateway_now() - call->began);
}

static void untime(struct call *call)
{
	if (!call->link)
		return;
	*call->link = call->next;
	if (call->next)
		call->next->link = call->link;
	call->link = NULL;
}

static void call_free(struct call *call)
{
	if (call->ticket)
		call->wire->gate->forget(call);
	untime(call);
	call->wire->calls--;
	arena_free(call->arena);
}

/* The client hears no more of this call. */
static void hang_up(struct call *call, enum grpc_status status,
		    const char *text)
{
	void *stream = call->stream;

	if (!stream)
		return;
	call->stream = NULL;
	count(call, status);
	call->carrier->end(stream, status, text);
}

static void add_timed(struct call *call)
{
	struct wire *wire = call->wire;

	call->next = wire->timed;
	call->link = &wire->timed;
	if (call->next)
		call->next->link = &call->next;
	wire->timed = call;
}

static int expire(sd_event_source *source, uint64_t due, void *context)
{
	struct wire *wire = context;
	struct call *call, *old = wire->timed;
	uint64_t now = due;

	/* The program may have been stopped since. */
	sd_event_now(wire->gateway->event, CLOCK_MONOTONIC, &now);
	/* Any of them may end when another one does: always take the first. */
	if (old)
		old->link = &old;
	wire->timed = NULL;
	while (old) {
		call = old;
		untime(call);
		if (call->deadline > now) {
			add_timed(call);
			continue;
		}
		call_abort(call, GRPC_DEADLINE_EXCEEDED, "context deadline exceeded");
	}
	if (!wire->timed)
		return 0;
	sd_event_source_set_time(source, now + CLOCK_US);
	return sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
}

/* If it runs already, it also looks at calls that have begun since. */
static int run_clock(struct wire *wire, uint64_t now)
{
	if (!wire->clock)
		return sd_event_add_time(wire->gateway->event, &wire->clock,
					 CLOCK_MONOTONIC, now + CLOCK_US,
					 CLOCK_US / 2, expire, wire);
	if (sd_event_source_get_enabled(wire->clock, NULL))
		return 0;
	sd_event_source_set_time(wire->clock, now + CLOCK_US);
	return sd_event_source_set_enabled(wire->clock, SD_EVENT_ONESHOT);
}

static void set_deadline(struct call *call, uint64_t timeout)
{
	struct wire *wire = call->wire;
	uint64_t now;

	if (!timeout ||
	    sd_event_now(wire->gateway->event, CLOCK_MONOTONIC, &now) < 0 ||
	    run_clock(wire, now) < 0)
		return;
	call->deadline = now + timeout * 1000;
	add_timed(call);
}

struct call *call_new(struct wire *wire, const struct method *method,
		      const struct carrier *carrier, void *stream,
		      uint64_t timeout)
{
	struct arena *arena = arena_new(MEMORY);
	struct call *call = arena ? arena_take(arena, sizeof(*call)) : NULL;

	if (!call) {
		arena_free(arena);
		return NULL;
	}
	call->method = method;
	call->wire = wire;
	call->arena = arena;
	call->carrier = carrier;
	call->stream = stream;
	wire->calls++;
	if (index_of(method) < WIRE_METHODS) {
		wire->counters.started[index_of(method)]++;
		call->began = gateway_now();
	}
	set_deadline(call, timeout);
	return call;
}

static bool keep(struct call *call, struct bytes *copy, const char *text)
{
	char *at;

	if (!text)
		return true;
	at = arena_take(call->arena, strlen(text) + 1);
	if (at)
		*copy = (struct bytes){ (const uint8_t *)at, stpcpy(at, text) - at };
	return at;
}

void call_identify(struct call *call, const char *token, const struct connection *connection)
{
	call->credentials.audience = connection->audience;
	call->credentials.fd = connection->fd;
	if (!keep(call, &call->credentials.token, token) ||
	    !keep(call, &call->credentials.name, connection->peer)) {
		refusal_note(LIMIT_REQUEST_MEMORY);
		call_fail(call, GRPC_RESOURCE_EXHAUSTED, "too many requests at a time");
	}
}

void call_take(struct call *call, const void *request)
{
	if (call->method->page) {
		call_pass(call, request);
	} else if (call->wire->gate) {
		call->wire->gate->take(call, request);
	} else {
		call_vouch(call);
		call_pass(call, request);
	}
}

void call_vouch(struct call *call)
{
	if (call->stream)
		call->carrier->vouch(call->stream);
}

size_t call_memory(struct call *call)
{
	return arena_memory(call->arena) + (call->ticket ? call->wire->gate->memory(call) : 0);
}

void call_pass(struct call *call, const void *request)
{
	call->taken = true;
	call->method->take(call, request);
}

void call_closed(struct call *call)
{
	if (!call->method->many_requests)
		return;
	if (call->ticket && call->wire->gate->defers_close(call))
		return;
	if (call->taken && call->method->closed)
		call->method->closed(call);
	else
		call_end(call);
}

/* This may end the call. */
static void end_wait(struct call *call)
{
	void (*resume)(void *context) = call->resume;

	call->resume = NULL;
	if (resume)
		resume(call->waiter);
}

void call_gone(struct call *call)
{
	if (call->stream)
		count(call, GRPC_CANCELLED);
	call->stream = NULL;
	untime(call);
	if (call->taken && !call->method->gone) {
		end_wait(call);
		return;
	}
	if (call->taken)
		call->method->gone(call);
	call_free(call);
}

void call_abort(struct call *call, enum grpc_status status, const char *text)
{
	hang_up(call, status, text);
	call_gone(call);
}

void call_room(struct call *call)
{
	if (call->method->room)
		call->method->room(call);
	else
		end_wait(call);
}

void call_reply(struct call *call, const void *response)
{
	if (call->stream)
		call->carrier->reply(call->stream, call->method->response,
				     response);
	if (!call->method->many_responses)
		call_end(call);
}

call_encoder call_encoder_of(const struct call *call)
{
	return call->carrier->encode;
}

void call_reply_encoded(struct call *call, struct bytes encoded)
{
	if (call->stream)
		call->carrier->send(call->stream, encoded);
	if (!call->method->many_responses)
		call_end(call);
}

void call_fail(struct call *call, enum grpc_status status, const char *format,
	       ...)
{
	char text[1024];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	hang_up(call, status, text);
	call_free(call);
}

void call_end(struct call *call)
{
	hang_up(call, GRPC_OK, "");
	call_free(call);
}

bool call_takes_parts(const struct call *call)
{
	return call->stream && call->carrier->part;
}

bool call_part(struct call *call, struct bytes part)
{
	return call->stream && call->carrier->part(call->stream, part);
}

void call_discard_parts(struct call *call)
{
	if (call->stream)
		call->carrier->discard(call->stream);
}

void call_announce(struct call *call, size_t length)
{
	if (call->stream)
		call->carrier->announce(call->stream, length);
}

void call_wait(struct call *call, void (*resume)(void *context), void *context)
{
	call->resume = resume;
	call->waiter = context;
}

bool call_full(const struct call *call)
{
	return call->stream && call->carrier->full(call->stream);
}

bool call_abandoned(const struct call *call)
{
	return !call->stream;
}

struct arena *call_arena(struct call *call)
{
	return call->arena;
}

void **call_context(struct call *call)
{
	return &call->context;
}

struct gateway *call_gateway(const struct call *call)
{
	return call->wire->gateway;
}

const struct method *call_method_of(const struct call *call)
{
	return call->method;
}

const struct credentials *call_credentials(const struct call *call)
{
	return &call->credentials;
}

void **call_ticket(struct call *call)
{
	return &call->ticket;
}
