// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "anonymous.h"
#include "gateway/dialect.h"
#include "gateway/refusal.h"
#include "http1.h"

#define HEAD_MOST 16384	/* of a head whose end has not come */
#define WHOLE_HEAD_MOST (80 << 10)
/* A request, and the beginning of others that a client sends ahead. */
#define IN_MOST (WIRE_BODY + (1 << 20))
#define REQUEST_WORK 10000	/* instructions, to parse one and answer it */

const char *http1_reason(unsigned int code)
{
	switch (code) {
	case 200: return "OK";
	case 301: return "Moved Permanently";
	case 400: return "Bad Request";
	case 401: return "Unauthorized";
	case 403: return "Forbidden";
	case 404: return "Not Found";
	case 405: return "Method Not Allowed";
	case 408: return "Request Timeout";
	case 409: return "Conflict";
	case 413: return "Request Entity Too Large";
	case 429: return "Too Many Requests";
	case 500: return "Internal Server Error";
	case 501: return "Not Implemented";
	case 503: return "Service Unavailable";
	case 504: return "Gateway Timeout";
	default: return "";
	}
}

/* HTTP/1.0 has no chunks. */
static bool is_old(const struct http1 *http1)
{
	return http1->parser.major == 1 && !http1->parser.minor;
}

/* @length: of the body; -1: it comes in chunks. */
static void begin(struct http1 *http1, unsigned int code, const char *type,
		  const char *fields, ssize_t length)
{
	struct buffer *out = &http1->connection->out;
	char head[256];
	int n;

	/* Only the end of the connection tells old clients that all is there. */
	if (length < 0 && is_old(http1))
		http1->ends = true;
	n = snprintf(head, sizeof(head),
		     "HTTP/1.1 %u %s\r\nContent-Type: %s\r\n%s",
		     code, http1_reason(code), type,
		     http1->ends   ? "Connection: close\r\n" :
		     is_old(http1) ? "Connection: keep-alive\r\n" :
				     "");
	if (length >= 0)
		n += snprintf(head + n, sizeof(head) - n,
			      "Content-Length: %zd\r\n", length);
	else if (!is_old(http1))
		n += snprintf(head + n, sizeof(head) - n,
			      "Transfer-Encoding: chunked\r\n");
	buffer_add(out, head, n);
	buffer_text(out, fields);
	buffer_add(out, "\r\n", 2);
	http1->begun = true;
}

void http1_answer_with(struct http1 *http1, unsigned int code, const char *type,
		       const char *fields, const char *body, size_t length)
{
	begin(http1, code, type, fields, length);
	if (http1->verb != HTTP_HEAD)
		buffer_add(&http1->connection->out, body, length);
	connection_dirty(http1->connection);
}

void http1_answer_head(struct http1 *http1, unsigned int code, const char *type,
		       const char *fields, size_t length)
{
	begin(http1, code, type, fields, length);
	connection_dirty(http1->connection);
}

void http1_part(struct http1 *http1, struct bytes part)
{
	struct buffer *out = &http1->connection->out;
	char size[20];

	if (!http1->begun)
		begin(http1, 200, HTTP1_JSON, "", -1);
	snprintf(size, sizeof(size), "%zx\r\n", part.length);
	if (!is_old(http1))
		buffer_text(out, size);
	buffer_add(out, part.at, part.length);
	if (!is_old(http1))
		buffer_add(out, "\r\n", 2);
	connection_dirty(http1->connection);
}

void http1_end_parts(struct http1 *http1)
{
	if (!http1->begun)
		begin(http1, 200, HTTP1_JSON, "", -1);
	if (!is_old(http1))
		buffer_text(&http1->connection->out, "0\r\n\r\n");
}

void http1_call_ended(struct http1 *http1)
{
	http1->call = NULL;
	pace_cancel(&http1->task);
	connection_dirty(http1->connection);
	/* There may be another request already. */
	if (!http1->working && http1->in.length)
		connection_roomy(http1->connection);
}

bool http1_full(void *context)
{
	struct http1 *http1 = context;
	const size_t out = http1->connection->out.length;

	if (out > WIRE_STREAM_FULL ||
	    (out && http1->connection->wire->waiting > WIRE_FULL))
		http1->full = true;
	return http1->full;
}

void http1_vouch(void *context)
{
	const struct http1 *http1 = context;

	anonymous_end(http1->connection);
}

static void take_request(struct http1 *http1)
{
	const struct bytes body = { buffer_at(&http1->body), http1->body.length };

	pace_spend(REQUEST_WORK);
	http1->has_head = false;
	http1->begun = false;
	http1->ends = !http1->parser.keep_alive || http1->connection->wire->leaving;
	if (http1->page) {
		dialect.refuse(http1, 403, GRPC_PERMISSION_DENIED,
			       "requests from web pages are rejected: this one has an Origin header");
	} else if (http1->connection->wire->leaving) {
		dialect.refuse(http1, 503, GRPC_UNAVAILABLE, dialect.stopped);
	} else if (connection_surplus(http1->connection)) {
		refusal_note(LIMIT_CONNECTIONS);
		dialect.refuse(http1, 429, GRPC_RESOURCE_EXHAUSTED,
			       "too many connections");
	} else {
		dialect.request(http1, body);
	}
	buffer_empty(&http1->body);
}

/* The client has sent what ends the connection. */
static bool fails(struct http1 *http1, unsigned int code, const char *text)
{
	http1->ends = true;
	dialect.refuse(http1, code, GRPC_INVALID_ARGUMENT, text);
	buffer_empty(&http1->in);
	return false;
}

static bool is_word(const char *at, size_t length, const char *word)
{
	return length == strlen(word) && !strncasecmp(at, word, length);
}

/* The parser gets a head only when all of it has come, so a name is in one piece. */
static bool on_name(void *context, const char *at, size_t length)
{
	struct http1 *http1 = context;

	http1->field = is_word(at, length, "Expect") ? FIELD_EXPECT :
		       is_word(at, length, "Transfer-Encoding") ? FIELD_CODING :
		       is_word(at, length, "Accept-Encoding") ? FIELD_ACCEPT :
		       is_word(at, length, "Authorization") ? FIELD_TOKEN : FIELD_OTHER;
	http1->name = (struct bytes){ (const uint8_t *)at, length };
	http1->page |= is_word(at, length, "Origin");
	/* A blank there is what smugglers use. */
	return !memchr(at, ' ', length);
}

/* "gzip;q=0" refuses it. */
static bool accepts_gzip(const char *at, size_t length)
{
	char list[128], *weight;

	snprintf(list, sizeof(list), "%.*s", (int)length, at);
	weight = strcasestr(list, "gzip");
	if (!weight)
		return false;
	weight[strcspn(weight, ",")] = '\0';
	weight = strchr(weight, '=');
	return !weight || strpbrk(weight, "123456789");
}

static bool on_value(void *context, const char *at, size_t length)
{
	struct http1 *http1 = context;

	while (length && at[length - 1] == ' ')
		length--;
	if (http1->field == FIELD_EXPECT)
		http1->waits = is_word(at, length, "100-continue");
	if (http1->field == FIELD_ACCEPT)
		http1->gzip |= accepts_gzip(at, length);
	if (http1->field == FIELD_TOKEN && !http1->token)
		http1->token = strndup(at, length < WIRE_TOKEN ? length : WIRE_TOKEN);
	if (dialect.field && !http1->has_head)
		dialect.field(http1, http1->name, (struct bytes){ (const uint8_t *)at, length });
	return http1->field != FIELD_CODING || is_word(at, length, "chunked");
}

static bool on_body(void *context, const char *at, size_t length)
{
	struct http1 *http1 = context;

	http1->framing = 0;
	buffer_add(&http1->body, at, length);
	return !http1->body.failed;
}

/* Returns false if more has to come first. */
static bool take_body(struct http1 *http1)
{
	static const char malformed[] = "malformed or too large chunks";
	struct parser *parser = &http1->parser;
	struct buffer *in = &http1->in;
	size_t before, used;

	while (parser->parsed != PARSED_END) {
		if (in->length < (http1->chunk ?: 1))
			return false;
		/*
		 * http-parser skips the line breaks around a chunk without looking. After
		 * the last one, this also refuses trailers.
		 */
		if (http1->chunk && memcmp(buffer_at(in) + http1->chunk - 2, "\r\n", 2))
			return fails(http1, 400, malformed);
		http1->chunk = 0;
		before = http1->body.length;
		used = parser_run(parser, buffer_at(in), in->length);
		http1->framing += used - (http1->body.length - before);
		if (parser->parsed == PARSED_WRONG || http1->framing > WHOLE_HEAD_MOST)
			return fails(http1, 400, malformed);
		if (parser->parsed == PARSED_CHUNK) {
			if (parser->length > WIRE_BODY - http1->body.length)
				refusal_note(LIMIT_REQUEST_SIZE);
			if (is_old(http1) || parser->length > WIRE_BODY - http1->body.length ||
			    buffer_at(in)[used - 1] != '\n')
				return fails(http1, 400, malformed);
			http1->chunk = parser->length + 2;
		}
		buffer_drop(in, used);
	}
	take_request(http1);
	return true;
}

/*
 * http-parser takes bare line feeds and folded lines, which a proxy may read otherwise, and
 * refuses tabs after a value. Make tabs blanks; false: a line is not plain.
 */
static bool tidy_head(uint8_t *text, size_t size)
{
	size_t i;

	for (i = 1; i < size; i++) {
		if (text[i] == '\t')
			text[i] = ' ';
		if ((text[i - 1] == '\r') != (text[i] == '\n') ||
		    (text[i - 1] == '\n' && text[i] == ' '))
			return false;
	}
	return true;
}

/*
 * Copy the second word of the head at @text. Clients send keys in UTF-8 without escapes,
 * which llhttp refuses, so hide such bytes from the parser.
 */
static bool take_target(struct http1 *http1, char *text)
{
	size_t i, length;

	text += strspn(text, "\r\n");
	text += strcspn(text, " \r");
	text += strspn(text, " ");
	length = strcspn(text, " \r");
	buffer_add(&http1->target, text, length);
	for (i = 0; i < length; i++)
		if (text[i] & 0x80)
			text[i] = '_';
	return *text == '/' && !http1->target.failed;
}

static enum http_method verb_of(const char *method)
{
	static const char *const names[] = {
		[HTTP_GET] = "GET", [HTTP_HEAD] = "HEAD", [HTTP_POST] = "POST",
		[HTTP_PUT] = "PUT", [HTTP_DELETE] = "DELETE",
	};
	enum http_method verb = HTTP_GET;

	while (verb < HTTP_OTHER && strcmp(names[verb], method))
		verb++;
	return verb;
}

/* @size: of the head at @text, with its empty line. */
static bool parse_head(struct http1 *http1, uint8_t *text, size_t size)
{
	struct parser *parser = &http1->parser;
	bool has_target, whole;

	if (size > WHOLE_HEAD_MOST || !tidy_head(text, size))
		return false;
	text[size - 1] = '\0';
	has_target = take_target(http1, (char *)text);
	text[size - 1] = '\n';
	whole = parser_run(parser, text, size) == size;
	/* Until then, http-parser only guesses the method. */
	if (parser->has_head)
		http1->verb = verb_of(parser->method);
	/* The parser skips the body of a CONNECT, which would then pass for the next request. */
	return has_target && whole && parser->parsed != PARSED_WRONG && parser->has_head &&
	       parser->major == 1 && parser->minor <= 1 && strcmp(parser->method, "CONNECT");
}

static bool take_head(struct http1 *http1)
{
	static const struct parser_calls calls = { on_name, on_value, on_body };
	struct buffer *in = &http1->in;
	uint8_t *text = (uint8_t *)buffer_at(in);
	const uint8_t *end = memmem(text, in->length, "\r\n\r\n", 4);
	const size_t size = end ? end + 4 - text : 0;

	if (!end && in->length <= HEAD_MOST && !memchr(text, 0, in->length))
		return false;
	parser_begin(&http1->parser, false, &calls, http1);
	buffer_empty(&http1->target);
	free(http1->token);
	http1->token = NULL;
	http1->verb = HTTP_OTHER;
	http1->waits = false;
	http1->page = false;
	http1->named = false;
	http1->gzip = false;
	http1->framing = 0;
	if (end ? size > WHOLE_HEAD_MOST : in->length > HEAD_MOST)
		refusal_note(LIMIT_REQUEST_SIZE);
	if (!end || !parse_head(http1, text, size))
		return fails(http1, 400, "malformed HTTP request");
	if (http1->parser.length > WIRE_BODY) {
		refusal_note(LIMIT_REQUEST_SIZE);
		return fails(http1, 413, dialect.too_large);
	}
	http1->has_head = true;
	anonymous_identify(http1->connection, http1->token);
	if (http1->waits && !is_old(http1) && in->length == size) {
		buffer_text(&http1->connection->out,
			    "HTTP/1.1 100 Continue\r\n\r\n");
		connection_dirty(http1->connection);
	}
	buffer_drop(in, size);
	return true;
}

/* Count what has not become a call yet against the budget for requests. */
static void charge(struct http1 *http1)
{
	const size_t size = (http1->in.length ? http1->in.size : 0) +
			    (http1->body.length ? http1->body.size : 0);

	if (!http1->ends && arena_budget_charge(&http1->charged, size))
		return;
	if (!http1->ends) {
		http1->ends = true;
		refusal_note(LIMIT_REQUEST_MEMORY);
		if (!http1->call)
			dialect.refuse(http1, 429, GRPC_RESOURCE_EXHAUSTED,
				       "too many requests at a time");
	}
	buffer_empty(&http1->in);
	buffer_empty(&http1->body);
	arena_budget_charge(&http1->charged, 0);
}

static void work(struct http1 *http1)
{
	http1->working = true;
	while (!http1->call && !http1->ends && !http1_full(http1) && http1->in.length) {
		if (!http1->has_head && !take_head(http1))
			break;
		if (!take_body(http1))
			break;
	}
	http1->working = false;
	charge(http1);
}

static void *start(struct connection *connection)
{
	struct http1 *http1 = calloc(1, sizeof(*http1));

	if (http1)
		http1->connection = connection;
	return http1;
}

static bool take(void *session, const uint8_t *bytes, size_t length)
{
	struct http1 *http1 = session;

	if (http1->ends)
		return true;
	buffer_add(&http1->in, bytes, length);
	if (http1->in.failed || http1->in.length > IN_MOST)
		return false;
	work(http1);
	return true;
}

/* Answers are written where they are made. */
static bool fill(void *session)
{
	struct http1 *http1 = session;

	if (http1->full && http1->connection->out.length < WIRE_STREAM_FULL / 2)
		connection_roomy(http1->connection);
	return http1->call || !http1->ends;
}

static void room(void *session)
{
	struct http1 *http1 = session;

	if (http1->full &&
	    http1->connection->out.length < WIRE_STREAM_FULL / 2) {
		http1->full = false;
		if (http1->call)
			call_room(http1->call);
	}
	work(http1);
}

static bool exceeds(void *session, size_t size)
{
	const struct http1 *http1 = session;

	return http1->charged + (http1->call ? call_memory(http1->call) : 0) > size;
}

static void leave(void *session)
{
	struct http1 *http1 = session;

	http1->ends = true;
	if (http1->call && http1->method->many_responses)
		call_abort(http1->call, GRPC_UNAVAILABLE, dialect.stopped);
}

static void end(void *session)
{
	struct http1 *http1 = session;
	struct call *call = http1->call;

	http1->call = NULL;
	http1->ends = true;
	pace_cancel(&http1->task);
	if (call)
		call_gone(call);
	arena_budget_charge(&http1->charged, 0);
	buffer_free(&http1->in);
	buffer_free(&http1->target);
	free(http1->token);
	buffer_free(&http1->body);
	free(http1);
}

const struct protocol http1 = {
	.start = start,
	.take = take,
	.fill = fill,
	.room = room,
	.exceeds = exceeds,
	.leave = leave,
	.end = end,
};
