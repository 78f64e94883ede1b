/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_SESSION_H
#define _BENCH_SESSION_H

#include "../client/socket.h"

#define SESSION_BUFFER	32768

/* A ZooKeeper session, in raw frames. Any error is fatal. */
struct session {
	struct socket socket;
	uint32_t sent, answered;	/* xids */
	uint64_t zxid;
	size_t out_length, frame, in_start, in_end;
	uint8_t out[SESSION_BUFFER], in[SESSION_BUFFER];
};

/* The unread part of a reply. */
struct reply {
	const uint8_t *at, *end;
};

/* Opening takes two steps, so that many sessions can wait together. */
void session_open(struct session *session, int port);
void session_await_open(struct session *session);
/* Sends the request; session_await() gets its reply. */
void session_close(struct session *session);

/* A request is session_begin(), its fields, and session_end(). session_flush() sends them. */
void session_begin(struct session *session, int32_t type);
void session_put(struct session *session, uint64_t number, size_t size);
void session_put_bytes(struct session *session, const void *bytes, size_t length);
void session_end(struct session *session);
void session_flush(struct session *session);

/* Read from the socket once. */
void session_read(struct session *session);
/* The next reply that has been read, if any. It must be in order, and report success. */
bool session_next(struct session *session, struct reply *reply);
struct reply session_await(struct session *session);

uint64_t reply_get(struct reply *reply, size_t size);
struct reply reply_get_bytes(struct reply *reply);

#endif
