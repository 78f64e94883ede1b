// SPDX-License-Identifier: GPL-2.0
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include "base/say.h"
#include "gate.h"
#include "gateway/etcd/answer.h"
#include "gateway/etcd/grpc/protobuf.h"
#include "gateway/etcd/services.h"
#include "gateway/net/carrier.h"
#include "lease_keys.h"
#include "sync.h"
#include "token.h"

#define HELD_MAX   (16 << 20)	/* bytes of one stream's requests that may wait */
#define HELD_COST  512		/* of each, besides its length */
#define QUIET_US   60000000

#define TICKET(pointer, member) \
	((struct ticket *)((char *)(pointer) - offsetof(struct ticket, member)))

/* A request that waits for @round. On a stream it is a copy of @size in its own @arena. */
struct held {
	struct held *next;
	const void *request;
	uint64_t round;
	struct arena *arena;
	size_t size;
};

/**
 * struct ticket - what the gate knows of a call; lives in the call's arena
 * @first, @last: the requests that wait, of @size in all; their arenas take @memory
 * @only: the request of a call that has just one
 * @passed: the method knows the call
 * @granted: it was given a request that needs credentials
 * @verified: its token was valid once, so it does not expire during the call
 * @closed: the client has finished sending
 * @next, @link: in @lasting
 */
struct ticket {
	struct call *call;
	const struct method *method;
	const struct auth_rule *rule;
	struct auth_wait wait;
	struct auth_lease_check check;
	struct held *first, **last, only;
	size_t size, memory;
	bool passed, granted, verified, closed;
	struct ticket *next, **link;
};

static const struct auth_rule *rule_by_method[WIRE_METHODS];
/* Calls that can run for long, and are judged again when the rules change. */
static struct ticket *lasting;
/* The ticket whose method is running; NULL if that has ended the call. */
static struct ticket *running;

static void lasting_add(struct ticket *ticket)
{
	ticket->next = lasting;
	ticket->link = &lasting;
	if (lasting)
		lasting->link = &ticket->next;
	lasting = ticket;
}

static void lasting_remove(struct ticket *ticket)
{
	*ticket->link = ticket->next;
	if (ticket->next)
		ticket->next->link = ticket->link;
}

/* @ticket is gone afterwards. */
static void ticket_end(struct ticket *ticket, enum grpc_status status, const char *text)
{
	if (ticket->passed && ticket->method->gone)
		call_abort(ticket->call, status, text);
	else
		call_fail(ticket->call, status, "%s", text);
}

static void ticket_refuse(struct ticket *ticket, enum auth_error error)
{
	static uint64_t quiet_until;

	/* Clients that retry may hide this from the administrator. */
	if (error == AUTH_UNGUARDED && gateway_now() >= quiet_until) {
		say_warning("refusing a client: %s", auth_refusals[error].text);
		quiet_until = gateway_now() + QUIET_US;
	}
	auth_count(error);
	ticket_end(ticket, auth_refusals[error].status, auth_refusals[error].text);
}

static void ticket_fail(struct ticket *ticket, const struct paxos_result *failure)
{
	if (ticket->passed)
		ticket_end(ticket, GRPC_UNAVAILABLE, SAYS_TIMEOUT);
	else
		answer_fail(ticket->call, failure);
}

static bool ticket_watches(const struct ticket *ticket)
{
	return ticket->method->take == watch_take;
}

/* As etcd words it. Valid until the next call of this function. */
static const char *cancel_reason(enum auth_error error)
{
	static char text[256];

	snprintf(text, sizeof(text), "rpc error: code = %s desc = %s",
		 auth_refusals[error].code, auth_refusals[error].text);
	return text;
}

/* Other hosts can reach its port, and only authentication would keep them out. */
static bool call_unguarded(const struct call *call)
{
	return call_credentials(call)->audience == AUDIENCE_ANYONE;
}

static enum auth_error ticket_identify(struct ticket *ticket, struct auth_caller *caller)
{
	const struct credentials *credentials = call_credentials(ticket->call);

	if (!credentials->token.length) {
		caller->name = credentials->name;
		caller->user = auth_find(&auth_cache.users, caller->name);
		return caller->name.length ? AUTH_OK : AUTH_USER_EMPTY;
	}
	caller->user = auth_token_check(credentials->token,
					ticket->verified ? 0 : time(NULL));
	if (!caller->user)
		return AUTH_BAD_TOKEN;
	caller->name = caller->user->name;
	ticket->verified = true;
	return AUTH_OK;
}

/* Might the cache miss a change that was acknowledged before the first request arrived? */
static bool ticket_needs_round(const struct ticket *ticket, unsigned int flags)
{
	if (!auth_sync_valid() || flags & AUTH_FRESH)
		return true;
	if (flags & AUTH_LOCAL)
		return false;
	/* A watch is judged again when this host applies auth enable. */
	return auth_enabled() || (!ticket_watches(ticket) && !auth_sync_recent());
}

/* Return: false if the first request has to wait; else the verdict is in @error. */
static bool ticket_decide(struct ticket *ticket, enum auth_error *error)
{
	static uint64_t leases[AUTH_LEASES_MAX + 1];
	struct held *held = ticket->first;
	const unsigned int flags = auth_rule_flags(ticket->rule, held->request);
	struct auth_caller caller = { .checked = ticket->check.checked, .leases = leases };
	bool fresh;

	*error = AUTH_OK;
	if (flags == AUTH_OPEN)
		return true;
	if (!auth_sync_valid() && auth_sync_reached(held->round))
		held->round = auth_sync_next();
	fresh = auth_sync_reached(held->round);
	if (!fresh && ticket_needs_round(ticket, flags))
		goto wait;
	if (flags & AUTH_OPEN)
		return true;
	if (auth_enabled())
		*error = ticket_identify(ticket, &caller);
	else if (call_unguarded(ticket->call))
		*error = AUTH_UNGUARDED;
	if (!*error)
		call_vouch(ticket->call);
	if (!*error && auth_enabled())
		*error = auth_rule_judge(ticket->rule, &caller, held->request);
	/* The user or the permission may be new. */
	if (*error && !fresh)
		goto wait;
	if (!*error && caller.n_leases > AUTH_LEASES_MAX)
		*error = AUTH_TOO_MANY_LEASES;
	if (*error || !caller.n_leases) {
		ticket->granted |= !*error;
		return true;
	}
	if (auth_lease_check(&ticket->check, ticket->call, &caller))
		return false;
	*error = AUTH_BUSY;
	return true;

wait:
	auth_sync_wait(&ticket->wait, held->round);
	return false;
}

/* Act on the verdict for the first request. Return: false if the call has ended. */
static bool ticket_deliver(struct ticket *ticket, enum auth_error error)
{
	static const struct api_watch_request empty;
	const struct held held = *ticket->first;
	struct ticket *outer = running;
	bool lives;

	ticket->first = held.next;
	if (!held.next)
		ticket->last = &ticket->first;
	ticket->size -= held.size;
	ticket->memory -= held.arena ? arena_memory(held.arena) : 0;
	ticket->check.checked = 0;
	running = ticket;
	if (error && !ticket_watches(ticket)) {
		ticket_refuse(ticket, error);
	} else {
		ticket->passed = true;
		/* An empty request does nothing but introduce the stream. */
		call_pass(ticket->call, error ? &empty : held.request);
		if (error && running)
			watch_refuse(ticket->call, cancel_reason(error));
	}
	lives = running;
	running = outer;
	arena_free(held.arena);
	return lives;
}

static void ticket_advance(struct ticket *ticket)
{
	enum auth_error error;

	while (ticket->first)
		if (!ticket_decide(ticket, &error) || !ticket_deliver(ticket, error) ||
		    !ticket->method->many_requests)
			return;
	if (ticket->closed)
		call_closed(ticket->call);
}

static void ticket_synced(struct auth_wait *wait, const struct paxos_result *failure)
{
	if (failure)
		ticket_fail(TICKET(wait, wait), failure);
	else
		ticket_advance(TICKET(wait, wait));
}

static void ticket_checked(struct auth_lease_check *check, int error)
{
	struct ticket *ticket = TICKET(check, check);

	if (!error || error == -ERESTART)
		ticket_advance(ticket);
	else if (error == -EACCES)
		ticket_refuse(ticket, AUTH_DENIED);
	else
		ticket_fail(ticket, &(struct paxos_result){ .error = error, .text = "" });
}

static void ticket_queue(struct ticket *ticket, struct held *held)
{
	held->round = auth_sync_next();
	ticket->size += held->size;
	ticket->memory += held->arena ? arena_memory(held->arena) : 0;
	*ticket->last = held;
	ticket->last = &held->next;
	if (ticket->first == held)
		ticket_advance(ticket);
}

/* The transport frees a stream's request as soon as we return. */
static struct held *held_copy(const struct message *message, const void *request)
{
	static struct tail tail;
	struct arena *arena = arena_new(REQUEST_MEMORY);
	struct held *held = arena ? arena_take(arena, sizeof(*held)) : NULL;
	void *copy = held ? arena_take(arena, message->size) : NULL;
	struct bytes bytes = { 0 };
	void *at;

	protobuf_write(message, request, &tail);
	at = copy && !tail.failed ? arena_take(arena, tail.length + 1) : NULL;
	if (at)
		bytes = (struct bytes){ memcpy(at, tail_at(&tail), tail.length), tail.length };
	tail_empty(&tail);
	if (!at || protobuf_read(message, copy, bytes, arena)) {
		arena_free(arena);
		return NULL;
	}
	held->request = copy;
	held->arena = arena;
	held->size = bytes.length + HELD_COST;
	return held;
}

static struct ticket *ticket_new(struct call *call, const struct method *method)
{
	struct ticket *ticket = answer_take(call, sizeof(*ticket));

	if (!ticket)
		return NULL;
	ticket->call = call;
	ticket->method = method;
	ticket->rule = rule_by_method[method - methods];
	ticket->wait.done = ticket_synced;
	ticket->check.done = ticket_checked;
	ticket->last = &ticket->first;
	if (method->gone)
		lasting_add(ticket);
	*call_ticket(call) = ticket;
	return ticket;
}

static bool gate_knows(const char *token)
{
	const struct bytes text = { (const uint8_t *)token, token ? strlen(token) : 0 };

	return auth_sync_valid() && (!auth_enabled() || auth_token_check(text, time(NULL)));
}

static void gate_take(struct call *call, const void *request)
{
	const struct method *method = call_method_of(call);
	const bool off = auth_sync_valid() && !auth_enabled() && !call_unguarded(call) &&
			 !(rule_by_method[method - methods]->flags & AUTH_FRESH);
	const bool passes = off && auth_sync_recent();
	struct ticket *ticket = *call_ticket(call);
	struct held *held;

	if (off)
		call_vouch(call);
	if (passes && !method->gone) {
		call_pass(call, request);
		return;
	}
	ticket = ticket ?: ticket_new(call, method);
	if (!ticket)
		return;
	if (!method->many_requests) {
		ticket->only.request = request;
		ticket_queue(ticket, &ticket->only);
	} else if (passes && !ticket->first) {
		ticket->passed = true;
		ticket->granted = true;
		call_pass(call, request);
	} else {
		held = ticket->size < HELD_MAX ? held_copy(method->request, request) : NULL;
		if (held)
			ticket_queue(ticket, held);
		else
			ticket_refuse(ticket, AUTH_BUSY);
	}
}

void auth_gate_again(struct call *call)
{
	struct ticket *ticket = *call_ticket(call);

	ticket_queue(ticket, &ticket->only);
}

static bool gate_defers_close(struct call *call)
{
	struct ticket *ticket = *call_ticket(call);

	ticket->closed = true;
	return ticket->first;
}

static size_t gate_memory(struct call *call)
{
	const struct ticket *ticket = *call_ticket(call);

	return ticket->memory;
}

static void gate_forget(struct call *call)
{
	struct ticket *ticket = *call_ticket(call);
	struct held *held;

	if (running == ticket)
		running = NULL;
	if (ticket->link)
		lasting_remove(ticket);
	auth_sync_forget(&ticket->wait);
	store_forget(call_gateway(call)->store, &ticket->check.scan.ask);
	while ((held = ticket->first)) {
		ticket->first = held->next;
		arena_free(held->arena);
	}
}

static bool still_readable(const void *caller, struct bytes key, struct bytes end)
{
	return auth_may(caller, AUTH_READ, key, end);
}

static void ticket_review(struct ticket *ticket)
{
	struct auth_caller caller = { 0 };
	enum auth_error error;

	if (!ticket->granted || ticket->rule->flags & AUTH_OPEN)
		return;
	if (!auth_enabled()) {
		if (call_unguarded(ticket->call))
			ticket_refuse(ticket, AUTH_UNGUARDED);
		return;
	}
	error = ticket_identify(ticket, &caller);
	if (!ticket->method->many_requests) {
		error = error ?: auth_rule_judge(ticket->rule, &caller, ticket->only.request);
		if (error)
			ticket_refuse(ticket, error);
	} else if (error) {
		/* etcd's client then logs in again, and resumes where it was. */
		ticket_refuse(ticket, AUTH_RECONNECT);
	} else if (ticket_watches(ticket) && !auth_holds(caller.user, auth_root)) {
		watch_cancel_unless(ticket->call, still_readable, &caller,
				    cancel_reason(AUTH_DENIED));
	}
}

static void gate_review(void)
{
	struct ticket *ticket, *old = lasting;

	if (!old)
		return;
	/* Ending one call may end others, so always take the first. */
	old->link = &old;
	lasting = NULL;
	while ((ticket = old)) {
		lasting_remove(ticket);
		lasting_add(ticket);
		ticket_review(ticket);
	}
}

void auth_start(struct gateway *gateway)
{
	static const struct gate gate = {
		.knows = gate_knows,
		.take = gate_take,
		.defers_close = gate_defers_close,
		.memory = gate_memory,
		.forget = gate_forget,
	};
	const struct method *method;

	if (sodium_init() < 0)
		abort();
	for (method = methods; method->path; method++)
		rule_by_method[method - methods] = auth_rule_of(method);
	gateway->wire->gate = &gate;
	auth_sync_start(gateway, gate_review);
}
