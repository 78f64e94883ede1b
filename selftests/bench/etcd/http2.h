/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_HTTP2_H
#define _BENCH_HTTP2_H

#include "protobuf.h"

/* A gRPC connection to @port of localhost, with one call at a time. Any error is fatal. */
struct http2;
struct http2 *http2_open(int port, const char *certificates);
int http2_fd(const struct http2 *http2);
/* Start a call. With @more, the request stream stays open for http2_send(). */
void http2_call(struct http2 *http2, const char *path, const struct message *request,
		bool more);
void http2_send(struct http2 *http2, const struct message *request, bool more);
/* Read once, and pass each complete response to @take. True: the call has succeeded. */
bool http2_read(struct http2 *http2, void (*take)(void *context, struct bytes response),
		void *context);

#endif
