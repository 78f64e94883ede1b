// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>
#include "api.h"
#include "gateway/http1.h"
#include "gateway/json.h"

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
		[GRPC_FAILED_PRECONDITION] = 412,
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

static const char *reason_of(unsigned int code)
{
	static const struct {
		unsigned int code;
		const char *text;
	} reasons[] = {
		{ 200, "OK" }, { 400, "Bad Request" }, { 401, "Unauthorized" },
		{ 403, "Forbidden" }, { 404, "Not Found" },
		{ 405, "Method Not Allowed" }, { 408, "Request Timeout" },
		{ 409, "Conflict" }, { 412, "Precondition Failed" },
		{ 413, "Request Entity Too Large" },
		{ 429, "Too Many Requests" }, { 500, "Internal Server Error" },
		{ 501, "Not Implemented" }, { 503, "Service Unavailable" },
		{ 504, "Gateway Timeout" },
	};
	unsigned int i;

	for (i = 0; i < sizeof(reasons) / sizeof(reasons[0]); i++)
		if (reasons[i].code == code)
			return reasons[i].text;
	return "";
}

/* @length: of the body; -1: it comes in chunks. */
static void begin(struct http1 *http1, unsigned int code, ssize_t length)
{
	struct buffer *out = &http1->connection->out;
	char head[256];
	int n;

	/* Only the end of the connection tells old clients that all is there. */
	if (length < 0 && http1->head.old)
		http1->ends = true;
	n = snprintf(head, sizeof(head),
		     "HTTP/1.1 %u %s\r\nContent-Type: application/json\r\n%s",
		     code, reason_of(code),
		     http1->ends     ? "Connection: close\r\n" :
		     http1->head.old ? "Connection: keep-alive\r\n" :
				       "");
	if (length >= 0)
		n += snprintf(head + n, sizeof(head) - n,
			      "Content-Length: %zd\r\n", length);
	else if (!http1->head.old)
		n += snprintf(head + n, sizeof(head) - n,
			      "Transfer-Encoding: chunked\r\n");
	buffer_add(out, head, n);
	buffer_add(out, "\r\n", 2);
	http1->begun = true;
}

void http1_answer(struct http1 *http1, unsigned int code, const char *body,
		  size_t length)
{
	begin(http1, code, length);
	if (!http1->head.bare)
		buffer_add(&http1->connection->out, body, length);
	connection_dirty(http1->connection);
}

/* One line of an answer that has many. */
static void add_line(struct http1 *http1, const struct buffer *line)
{
	struct buffer *out = &http1->connection->out;
	char size[20];

	if (!http1->begun)
		begin(http1, 200, -1);
	snprintf(size, sizeof(size), "%zx\r\n", line->length);
	if (!http1->head.old)
		buffer_text(out, size);
	buffer_add(out, buffer_at(line), line->length);
	if (!http1->head.old)
		buffer_add(out, "\r\n", 2);
	connection_dirty(http1->connection);
}

static void write_error(struct buffer *out, enum grpc_status status,
			unsigned int code, const char *text, bool in_stream)
{
	json_into(out);
	json_object(NULL);
	if (in_stream) {
		json_object("error");
		json_number("grpc_code", status);
		json_number("http_code", code);
		json_text("message", text, strlen(text));
		json_string("http_status", reason_of(code));
		json_end();
	} else {
		json_text("error", text, strlen(text));
		json_text("message", text, strlen(text));
		json_number("code", status);
	}
	json_end();
	if (!in_stream)
		json_chomp();
}

void http1_refuse_as(struct http1 *http1, unsigned int code,
		     enum grpc_status status, const char *text)
{
	struct buffer body = { 0 };

	write_error(&body, status, code, text, false);
	http1_answer(http1, code, (const char *)buffer_at(&body), body.length);
	buffer_free(&body);
}

void http1_refuse(struct http1 *http1, enum grpc_status status,
		  const char *text)
{
	http1_refuse_as(http1, code_of(status), status, text);
}

static void reply(void *context, const struct message *message,
		  const void *response)
{
	static struct buffer body;
	struct http1 *http1 = context;
	const bool many = http1->method->many_responses;
	bool fits;

	if (http1->health) {
		const struct api_alarm_response *list = response;

		http1->alarmed = list->alarms.n && !http1->head.no_alarm;
		return;
	}
	if (many) {
		json_into(&body);
		json_object(NULL);
		json_message("result", message, response);
		json_end();
	} else {
		json_write(message, response, &body);
	}
	fits = !body.failed && connection_fits(http1->connection, body.length);
	if (many && fits)
		add_line(http1, &body);
	else if (fits)
		http1_answer(http1, 200, (const char *)buffer_at(&body),
			     body.length);
	else if (many)
		connection_break(http1->connection);
	else
		http1_refuse(http1, GRPC_UNAVAILABLE,
			     "too many answers wait for clients that do not read them");
	buffer_empty(&body);
}

static void end_lines(struct http1 *http1, enum grpc_status status,
		      const char *text)
{
	struct buffer line = { 0 };

	if (status) {
		write_error(&line, status, code_of(status), text, true);
		add_line(http1, &line);
		buffer_free(&line);
	} else if (!http1->begun) {
		begin(http1, 200, -1);
	}
	if (!http1->head.old)
		buffer_text(&http1->connection->out, "0\r\n\r\n");
}

static void end(void *context, enum grpc_status status, const char *text)
{
	struct http1 *http1 = context;
	const bool unwell = status || http1->alarmed;
	const char *health = unwell ? "{\"health\":\"false\"}" :
				      "{\"health\":\"true\"}";

	http1->call = NULL;
	if (http1->health)
		http1_answer(http1, unwell ? 503 : 200, health, strlen(health));
	else if (http1->method->many_responses && (http1->begun || !status))
		end_lines(http1, status, text);
	else if (!http1->begun)
		http1_refuse(http1, status, text);
	connection_dirty(http1->connection);
	/* There may be another request already. */
	if (!http1->working && http1->in.length)
		connection_roomy(http1->connection);
}

static bool full(void *context)
{
	struct http1 *http1 = context;
	const size_t out = http1->connection->out.length;

	if (out > WIRE_STREAM_FULL ||
	    (out && http1->connection->wire->waiting > WIRE_FULL))
		http1->full = true;
	return http1->full;
}

const struct carrier http1_carrier = {
	.reply = reply,
	.end = end,
	.full = full,
};
