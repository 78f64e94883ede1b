// SPDX-License-Identifier: GPL-2.0
/* Makes a request of what HTTP/1 has received, and passes it on. */
#include <ctype.h>
#include "base/utf8.h"
#include "client.h"
#include "gateway/dialect.h"
#include "gateway/refusal.h"
#include "route.h"

/* In instructions: for any request, and for a byte of it. */
#define REQUEST_WORK 20000
#define BYTE_WORK    20
/* A request of up to so many bytes, such as a renewal, waits only for its own connection. */
#define LIGHT	     1024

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

/*
 * Decode a part of the target in place. False: that is not UTF-8 without 0 bytes. A @remark is
 * only for people to read, and gets question marks instead.
 */
static bool request_decode(char *text, char plus, bool remark)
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
		if (!*to && !remark)
			return false;
	}
	*to = '\0';
	if (remark)
		body_clean(text, to - text);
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
	valid = request_decode(path, '+', false);
	while (valid && (value = strsep(&query, "&"))) {
		struct parameter *parameter = request_take(request, sizeof(*parameter));

		if (!parameter)
			return false;
		name = strsep(&value, "=");
		valid = request_decode(name, ' ', false) &&
			(!value || request_decode(value, ' ',
						  !strcmp(name, "note") || !strcmp(name, "reason")));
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
