// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include "client.h"
#include "gateway/buffer.h"
#include "gateway/etcd/grpc/protobuf.h"
#include "gateway/etcd/list.h"
#include "gateway/gateway.h"
#include "gateway/net/wire.h"
#include "gateway/store/hub.h"

static struct wire wire;
static struct gateway gateway = {
	.settings = { .prefix = "p/", .progress = 100 },
	.wire = &wire,
};

struct bytes b(const char *text)
{
	return (struct bytes){ .at = (const uint8_t *)text,
			       .length = strlen(text) };
}

int client_setup(void **state)
{
	(void)state;
	kernel_start(10);
	return sd_event_new(&gateway.event) < 0;
}

int client_teardown(void **state)
{
	(void)state;
	while (kernel_run_task())
		;
	hub_stop();
	kernel_stop();
	gateway.event = sd_event_unref(gateway.event);
	return 0;
}

__attribute__((format(printf, 2, 3)))
static void say(struct call *call, const char *format, ...)
{
	va_list args;
	int length;

	va_start(args, format);
	length = vsnprintf(NULL, 0, format, args);
	va_end(args);
	call->said = realloc(call->said, call->length + length + 1);
	va_start(args, format);
	vsnprintf(call->said + call->length, length + 1, format, args);
	va_end(args);
	call->length += length;
}

static void say_message(struct call *call, const struct message *message,
			const void *from);

static bool say_number(struct call *call, const char *name, int64_t number)
{
	if (number)
		say(call, " %s=%" PRId64, name, number);
	return true;
}

static void say_one(struct call *call, const struct field *field, const void *at)
{
	const struct bytes *bytes = at;
	const void *part;

	switch (field->kind) {
	case KIND_BOOL:
		say_number(call, field->name, *(const bool *)at);
		break;
	case KIND_ENUM:
	case KIND_UINT32:
		say_number(call, field->name, *(const int32_t *)at);
		break;
	case KIND_INT64:
	case KIND_UINT64:
		say_number(call, field->name, *(const int64_t *)at);
		break;
	case KIND_BYTES:
	case KIND_STRING:
		if (bytes->length)
			say(call, " %s=%.*s", field->name, (int)bytes->length,
			    bytes->at);
		break;
	case KIND_MESSAGE:
		part = field->repeated ? at : *(const void *const *)at;
		if (!part)
			break;
		say(call, " %s(", field->name);
		say_message(call, field->message, part);
		say(call, " )");
	}
}

static size_t size_of(const struct field *field)
{
	if (field->kind == KIND_MESSAGE)
		return field->message->size;
	return field->kind == KIND_BYTES || field->kind == KIND_STRING ?
		       sizeof(struct bytes) : sizeof(int32_t);
}

static void say_message(struct call *call, const struct message *message,
			const void *from)
{
	const struct api_response_header *header;
	const struct field *field;
	const struct list *list;
	size_t i, j;

	for (i = 0; i < message->n_fields; i++) {
		const uint8_t *at = from;

		field = &message->fields[i];
		at += field->offset;
		if (field->message == &api_response_header) {
			header = *(const struct api_response_header *const *)at;
			assert_non_null(header);
			say(call, " @%" PRId64, header->revision);
			continue;
		}
		list = (const struct list *)at;
		if (!field->repeated)
			say_one(call, field, at);
		for (j = 0; field->repeated && j < list->n; j++)
			say_one(call, field, (const uint8_t *)list->items +
						     j * size_of(field));
	}
}

void call_reply(struct call *call, const void *response)
{
	assert_false(call->ended);
	if (call->take)
		call->take(call, response);
	if (!call->left)
		say_message(call, call->method->response, response);
	say(call, ";");
	call->ended = !call->method->many_responses;
}

static void encode(const struct method *method, const void *response, struct buffer *out)
{
	struct tail tail = { 0 };

	protobuf_write(method->response, response, &tail);
	buffer_add(out, tail_at(&tail), tail.length);
	free(tail.bytes);
}

call_encoder call_encoder_of(const struct call *call)
{
	(void)call;
	return encode;
}

void call_reply_encoded(struct call *call, struct bytes encoded)
{
	struct arena *arena = arena_new(16 << 20);
	void *response = arena_take(arena, call->method->response->size);

	assert_null(protobuf_read(call->method->response, response, encoded, arena));
	call_reply(call, response);
	arena_free(arena);
}

const struct method *call_method_of(const struct call *call)
{
	return call->method;
}

bool call_takes_parts(const struct call *call)
{
	(void)call;
	return false;
}

void call_fail(struct call *call, enum grpc_status status, const char *format, ...)
{
	char text[256];
	va_list args;

	assert_false(call->ended);
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	say(call, "%d %s;", status, text);
	call->ended = true;
}

void call_end(struct call *call)
{
	assert_false(call->ended);
	say(call, "end;");
	call->ended = true;
}

/* These clients take whole responses only. ../lists.py tests lists in parts. */
bool list_start(struct call *call, const struct api_range_request *request,
		enum read_purpose purpose)
{
	(void)purpose;
	(void)call, (void)request;
	return false;
}

bool call_full(const struct call *call)
{
	return call->full;
}

bool call_abandoned(const struct call *call)
{
	return call->left;
}

void call_wait(struct call *call, void (*resume)(void *context), void *context)
{
	call->resume = resume;
	call->waiter = context;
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
	(void)call;
	return &gateway;
}

/* Such calls have ended now. */
void wire_no_leader(struct wire *unused)
{
	(void)unused;
	wire.need_leader = 0;
}

struct call *client_call(const char *name, const void *request)
{
	struct call *call = calloc(1, sizeof(*call));
	const struct method *method = methods;

	while (strcmp(strrchr(method->path, '/') + 1, name) && strcmp(method->path, name))
		method++;
	call->method = method;
	call->arena = arena_new(16 << 20);
	say(call, "%s", "");
	if (request)
		method->take(call, request);
	return call;
}

void client_send(struct call *call, const void *request)
{
	call->method->take(call, request);
}

void client_leave(struct call *call)
{
	call->left = true;
	if (call->resume)
		call->resume(call->waiter);
}

void client_end(struct call *call)
{
	if (!call->ended) {
		assert_non_null(call->method->gone);
		call->method->gone(call);
	}
	arena_free(call->arena);
	free(call->said);
	free(call);
}

const char *client_said(struct call *call)
{
	static char *said;

	free(said);
	said = call->said;
	call->said = NULL;
	call->length = 0;
	say(call, "%s", "");
	return said[0] == ' ' ? said + 1 : said;
}

const char *client_ask(const char *name, const void *request)
{
	struct call *call = client_call(name, request);
	const char *said;

	kernel_run();
	said = client_said(call);
	client_end(call);
	return said;
}

void client_run_timer(void)
{
	sd_event_run(gateway.event, 100000);
}

const char *client_wait(struct call *call)
{
	int i;

	for (i = 0; i < 100 && !call->length; i++) {
		kernel_run();
		if (!call->length)
			client_run_timer();
	}
	return client_said(call);
}
