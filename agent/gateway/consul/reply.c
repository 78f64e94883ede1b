// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include "gateway/refusal.h"
#include "lib/paxosclient.h"
#include "request.h"
#include "stats.h"

#define TEXT "text/plain; charset=utf-8"

static void reply_send(const struct request *request, unsigned int code, const char *type,
		       struct bytes body)
{
	char fields[160] = "";

	if (request->index)
		snprintf(fields, sizeof(fields),
			 "X-Consul-Index: %" PRIu64 "\r\nX-Consul-Knownleader: %s\r\n"
			 "X-Consul-Lastcontact: %" PRIu64 "\r\n", request->index,
			 request->contact ? "false" : "true", request->contact);
	if (strcmp(type, HTTP1_JSON))
		strcat(fields, "X-Content-Type-Options: nosniff\r\n");
	http1_answer_with(request->http1, code, type, request->fields ?: fields,
			  (const char *)body.at, body.length);
	stats.answers[code / 100]++;
}

void reply_bytes(struct request *request, unsigned int code, const char *type, struct bytes body)
{
	/* No error can be sent instead: the request may have changed something. */
	if (request->http1 && !connection_fits(request->http1->connection, body.length))
		connection_break(request->http1->connection);
	else if (request->http1)
		reply_send(request, code, type, body);
	if (request->ended)
		request->ended(request);
	json_decref(request->json);
	arena_budget_charge(&request->charged, 0);
	call_end(request->call);
}

void reply_encoded(struct request *request, unsigned int code, const char *json)
{
	reply_bytes(request, code, HTTP1_JSON,
		    (struct bytes){ (const uint8_t *)json, strlen(json) });
}

static void reply_new_line(struct buffer *out, unsigned int depth)
{
	buffer_text(out, "\n");
	while (depth--)
		buffer_text(out, "    ");
}

/* For ?pretty. It works on the text, because jansson cannot hold all values of Flags. */
static void reply_indent(struct buffer *json)
{
	const uint8_t *at = buffer_at(json), *end = at + json->length;
	struct buffer out = { 0 };
	unsigned int depth = 0;
	bool in_string = false;
	size_t n;

	for (; at < end; at += n) {
		const bool opens = !in_string && (*at == '[' || *at == '{');

		n = *at == '\\' || (opens && (at[1] == ']' || at[1] == '}')) ? 2 : 1;
		in_string ^= *at == '"';
		if (!in_string && (*at == ']' || *at == '}'))
			reply_new_line(&out, --depth);
		buffer_add(&out, at, n);
		if (opens && n == 1)
			reply_new_line(&out, ++depth);
		else if (!in_string && *at == ',')
			reply_new_line(&out, depth);
		else if (!in_string && *at == ':')
			buffer_text(&out, " ");
	}
	reply_new_line(&out, 0);
	buffer_free(json);
	*json = out;
}

void reply_buffer(struct request *request, unsigned int code, struct buffer *json)
{
	if (!json->failed && request_option(request, "pretty"))
		reply_indent(json);
	if (json->failed)
		reply_text(request, 500, "Out of memory: the outcome is unknown");
	else
		reply_bytes(request, code, HTTP1_JSON,
			    (struct bytes){ buffer_at(json), json->length });
	buffer_free(json);
}

static int reply_append(const char *text, size_t length, void *out)
{
	buffer_add(out, text, length);
	return 0;
}

void reply_json(struct request *request, unsigned int code, json_t *json)
{
	struct buffer out = { 0 };

	if (json_dump_callback(json, reply_append, &out, JSON_COMPACT | JSON_ENCODE_ANY))
		out.failed = true;
	json_decref(json);
	reply_buffer(request, code, &out);
}

void reply_text(struct request *request, unsigned int code, const char *format, ...)
{
	char text[1024];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	reply_bytes(request, code, TEXT, (struct bytes){ (const uint8_t *)text, strlen(text) });
}

void reply_fault(struct request *request, const struct fault *fault)
{
	reply_text(request, fault->code, "%s", fault->text);
}

void fault_of_error(struct fault *fault, int error)
{
	refusal_note_error(error);
	switch (error) {
	case PAXOS_UNKNOWN:
		fault_set(fault, 500, "Timed out waiting for a quorum: the outcome is unknown");
		break;
	case -ENOLINK:
	case -EUNATCH:
	case -ETIMEDOUT:
		fault_set(fault, 500, "No cluster leader");
		break;
	case -EAGAIN:
	case -ENOMEM:
		fault_set(fault, 429, "Too many requests at a time, or too large a result");
		break;
	case -ENOSPC:
		fault_set(fault, 500, "The store is full: delete keys, or see paxosctl kv limit");
		break;
	case -E2BIG:
	case -EMSGSIZE:
		fault_set(fault, 413, "The change is too large for one transaction");
		break;
	default:
		fault_set(fault, 500, "The store failed: %s", strerror(-error));
	}
}

void reply_error(struct request *request, int error)
{
	struct fault fault = { 0 };

	fault_of_error(&fault, error);
	reply_fault(request, &fault);
}
