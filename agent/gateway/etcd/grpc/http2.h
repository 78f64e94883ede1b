/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_HTTP2_H
#define _PAXOS_ETCD_HTTP2_H

/* Inside of the HTTP/2 connection: http2.c is the session, grpc.c its streams. */

#include <nghttp2/nghttp2.h>
#include "gateway/net/carrier.h"
#include "gateway/net/connection.h"

/* About what a stream, or a frame in the session's queue, takes in memory. */
#define HTTP2_OVERHEAD 512

/**
 * struct http2 - a connection
 * @filling: output is being made: no service may be called
 * @streams: all
 * @queued: frames that the session could not send yet, as counted in connection_keep()
 */
struct http2 {
	struct connection *connection;
	nghttp2_session *session;
	struct stream *streams;
	size_t queued;
	bool filling;
};

/* Part of an answer, which is not sent yet: @length bytes from @at. */
struct chunk {
	struct chunk *next;
	size_t at;
	size_t length;
	uint8_t bytes[];
};

/**
 * struct stream - one call of gRPC
 * @call: NULL: it has not begun, or has been answered
 * @method: NULL: unknown; @path then names it
 * @token: from the metadata, or NULL
 * @timeout: in ms
 * @has_leader: the client wants it to end when this host has lost the group
 * @needs_leader: and it may last that long
 * @head, @n_head: what stands before a message: compressed or not, and its length
 * @message: which is being received, of @length bytes, @got so far; it has @room in @arena
 * @refused: what the client still sends is ignored
 * @begun: the client has got headers
 * @ended: the client will get @status and @text after the chunks
 * @closed: there is no stream any more, but a @call that has to be told
 * @full: the call was told so
 */
struct stream {
	struct http2 *http2;
	int32_t id;
	struct call *call;
	const struct method *method;
	char *path;
	char *token;
	uint64_t timeout;
	bool post;
	bool grpc;
	bool has_leader;
	bool needs_leader;

	uint8_t head[5];
	uint8_t n_head;
	uint8_t *message;
	size_t length;
	size_t got;
	size_t room;
	struct arena *arena;

	struct chunk *first;
	struct chunk **last;
	size_t waiting;
	bool refused;
	bool begun;
	bool ended;
	bool closed;
	bool full;
	enum grpc_status status;
	char *text;

	struct stream *next;
	struct stream **link;
};

/* From the client. Only grpc_open() can fail: without memory. */
struct stream *grpc_open(struct http2 *http2, int32_t id);
void grpc_header(struct stream *stream, struct bytes name, struct bytes value);
void grpc_begin(struct stream *stream);
void grpc_take(struct stream *stream, const uint8_t *bytes, size_t length);
void grpc_closed(struct stream *stream);
/* The stream is gone. While output is being made, its call hears that later. */
void grpc_end(struct stream *stream);
/* Bytes that it takes, apart from its answers. */
size_t grpc_memory(const struct stream *stream);
/* The client has read. */
void grpc_room(struct stream *stream);
/* To the client: the next @length bytes, which are there. */
void grpc_move(struct stream *stream, struct buffer *out, size_t length);

#endif
