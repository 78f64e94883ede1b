// SPDX-License-Identifier: GPL-2.0
#include <stdarg.h>
#include <string.h>
#include <sys/param.h>
#include "http.h"

/* Both servers write a head at once, so its fields arrive whole. */
static bool on_field(void *context, const char *at, size_t length)
{
	static const char name[] = "X-Consul-Index";
	struct http *http = context;

	http->in_index = length == strlen(name) && !strncasecmp(at, name, length);
	return true;
}

static bool on_value(void *context, const char *at, size_t length)
{
	struct http *http = context;

	while (http->in_index && length--)
		http->index = http->index * 10 + *at++ - '0';
	return true;
}

static bool on_body(void *context, const char *at, size_t length)
{
	struct http *http = context;

	length = MIN(length, sizeof(http->body) - 1 - http->length);
	memcpy(http->body + http->length, at, length);
	http->length += length;
	return true;
}

void http_ask(struct http *http, const char *body, const char *format, ...)
{
	static const struct parser_calls calls = { on_field, on_value, on_body };
	char path[128], request[HTTP_MAX];
	va_list arguments;
	size_t length;

	va_start(arguments, format);
	vsnprintf(path, sizeof(path), format, arguments);
	va_end(arguments);
	length = snprintf(request, sizeof(request),
			  "%s /v1/%s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %zu\r\n\r\n%s",
			  body ? "PUT" : "GET", path, strlen(body ?: ""), body ?: "");
	if (length >= sizeof(request))
		fail("a request is too long");
	*http = (struct http){ .socket = http->socket };
	parser_begin(&http->parser, true, &calls, http);
	socket_write(&http->socket, request, length);
}

bool http_read(struct http *http)
{
	char bytes[HTTP_MAX];
	const size_t length = socket_read(&http->socket, bytes, sizeof(bytes));
	size_t used = 0;

	while (used < length) {
		if (http->parser.parsed == PARSED_END)
			fail("bytes follow a response");
		used += parser_run(&http->parser, bytes + used, length - used);
		if (http->parser.parsed == PARSED_WRONG)
			fail("a response is malformed");
	}
	return http->parser.parsed == PARSED_END;
}

void http_await(struct http *http)
{
	while (http->parser.parsed != PARSED_END)
		http_read(http);
}

void http_expect(const struct http *http, const char *text)
{
	if (http->parser.status != 200 || !strstr(http->body, text))
		fail("expected '%s', but got %u %s", text, http->parser.status, http->body);
}
