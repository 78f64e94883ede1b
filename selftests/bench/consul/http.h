/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_HTTP_H
#define _BENCH_HTTP_H

#include "../client/socket.h"
#include "gateway/net/http1/parser.h"

#define HTTP_MAX	16384

/**
 * struct http - a persistent connection with one request at a time. Any error is fatal.
 * @index: X-Consul-Index of the response, or 0
 * @body: its start, as a string
 */
struct http {
	struct socket socket;
	struct parser parser;
	bool in_index;
	uint64_t index;
	size_t length;
	char body[512];
};

/* A PUT of @body, or a GET if that is NULL. @format gives the path after /v1/. */
void http_ask(struct http *http, const char *body, const char *format, ...)
	__attribute__((format(printf, 3, 4)));
/* Reads from the socket once. True: the response is complete. */
bool http_read(struct http *http);
void http_await(struct http *http);
/* The response must have status 200, and contain @text. */
void http_expect(const struct http *http, const char *text);

#endif
