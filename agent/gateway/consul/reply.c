// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include "gateway/refusal.h"
#include "options.h"
#include "lib/paxosclient.h"
#include "print.h"
#include "request.h"
#include "stats.h"

void reply_head(const struct request *request, unsigned int code, const char *type, size_t length,
		bool gzip)
{
	char fields[224] = "";

	if (request->index)
		snprintf(fields, sizeof(fields),
			 "X-Consul-Index: %" PRIu64 "\r\nX-Consul-Knownleader: %s\r\n"
			 "X-Consul-Lastcontact: %" PRIu64 "\r\n", request->index,
			 request->contact ? "false" : "true", request->contact);
	if (strcmp(type, HTTP1_JSON))
		strcat(fields, "X-Content-Type-Options: nosniff\r\n");
	if (gzip)
		strcat(fields, "Content-Encoding: gzip\r\nVary: Accept-Encoding\r\n");
	http1_answer_head(request->http1, code, type, request->fields ?: fields, length);
	stats.answers[code / 100]++;
}

void request_release(struct request *request)
{
	void (*ended)(struct request *request) = request->ended;

	request->ended = NULL;
	if (ended)
		ended(request);
}

void reply_end(struct request *request)
{
	request_release(request);
	pace_cancel(&request->task);
	json_decref(request->json);
	rights_put(request->rights);
	arena_budget_charge(&request->charged, 0);
	call_end(request->call);
}

void reply_bytes(struct request *request, unsigned int code, const char *type, struct bytes body)
{
	struct http1 *http1 = request->http1;

	/* No error can be sent instead: the request may have changed something. */
	if (http1 && !connection_fits(http1->connection, body.length)) {
		refusal_note(LIMIT_UNREAD);
		connection_break(http1->connection);
	} else if (http1) {
		reply_head(request, code, type, body.length, false);
		if (http1->verb != HTTP_HEAD)
			buffer_add(&http1->connection->out, body.at, body.length);
	}
	reply_end(request);
}

void reply_encoded(struct request *request, unsigned int code, const char *json)
{
	reply_bytes(request, code, HTTP1_JSON,
		    (struct bytes){ (const uint8_t *)json, strlen(json) });
}

void reply_buffer(struct request *request, unsigned int code, struct buffer *json)
{
	unsigned int depth = 0;

	if (!json->failed && request_option(request, "pretty"))
		print_indent(json, &depth);
	if (json->failed)
		reply_text(request, 500, "Out of memory: the outcome is unknown");
	else
		reply_bytes(request, code, HTTP1_JSON,
			    (struct bytes){ buffer_at(json), json->length });
	buffer_free(json);
}

void reply_json(struct request *request, unsigned int code, json_t *json)
{
	struct buffer out = { 0 };

	print_json(&out, json);
	reply_buffer(request, code, &out);
}

void reply_text(struct request *request, unsigned int code, const char *format, ...)
{
	char text[1024];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	reply_bytes(request, code, REPLY_TEXT,
		    (struct bytes){ (const uint8_t *)text, strlen(text) });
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
		fault_set(fault, 500, "The store is full: delete keys, or see %s",
			  consul->over_quota ? "Quota in consul.conf" : "paxosctl kv limit");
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
