// SPDX-License-Identifier: GPL-2.0
#include <stdarg.h>
#include <string.h>
#include <sys/param.h>
#include "http.h"

void http_ask(struct http *http, const char *body, const char *format, ...)
{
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
	*http = (struct http){ .socket = http->socket, .parser.data = http };
	http_parser_init(&http->parser, HTTP_RESPONSE);
	socket_write(&http->socket, request, length);
}

/* Both servers write a head at once, so its fields arrive whole. */
static int on_field(http_parser *parser, const char *at, size_t length)
{
	static const char name[] = "X-Consul-Index";
	struct http *http = parser->data;

	http->in_index = length == strlen(name) && !strncasecmp(at, name, length);
	return 0;
}

static int on_value(http_parser *parser, const char *at, size_t length)
{
	struct http *http = parser->data;

	while (http->in_index && length--)
		http->index = http->index * 10 + *at++ - '0';
	return 0;
}

static int on_body(http_parser *parser, const char *at, size_t length)
{
	struct http *http = parser->data;

	length = MIN(length, sizeof(http->body) - 1 - http->length);
	memcpy(http->body + http->length, at, length);
	http->length += length;
	return 0;
}

static int on_complete(http_parser *parser)
{
	struct http *http = parser->data;

	http->complete = true;
	return 0;
}

bool http_read(struct http *http)
{
	static const http_parser_settings settings = {
		.on_header_field = on_field,
		.on_header_value = on_value,
		.on_body = on_body,
		.on_message_complete = on_complete,
	};
	char bytes[HTTP_MAX];
	const size_t length = socket_read(&http->socket, bytes, sizeof(bytes));

	if (http_parser_execute(&http->parser, &settings, bytes, length) != length)
		fail("bad response: %s", http_errno_description(http->parser.http_errno));
	return http->complete;
}

void http_await(struct http *http)
{
	while (!http->complete)
		http_read(http);
}

void http_expect(const struct http *http, const char *text)
{
	if (http->parser.status_code != HTTP_STATUS_OK || !strstr(http->body, text))
		fail("expected '%s', but got %d %s", text, http->parser.status_code, http->body);
}
