// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "client.h"
#include "gateway/etcd/grpc/protobuf.h"
#include "migrate/show.h"

#define NO_GRPC "no gRPC response. Is the scheme right, http or https?"
#define REFUSALS_MAX 10	/* of one call */

/* What precedes each gRPC message. */
struct frame {
	uint8_t compressed;
	uint32_t length;
} __attribute__((packed));

static int fail(struct client *client, const char *why)
{
	snprintf(client->error, sizeof(client->error), "%s", why);
	return -1;
}

static ssize_t give_body(nghttp2_session *session, int32_t stream, uint8_t *bytes,
			 size_t length, uint32_t *flags, nghttp2_data_source *source,
			 void *context)
{
	struct client *client = context;

	if (length >= client->request.length - client->sent) {
		length = client->request.length - client->sent;
		*flags |= NGHTTP2_DATA_FLAG_EOF;
	}
	memcpy(bytes, buffer_at(&client->request) + client->sent, length);
	client->sent += length;
	return length;
}

static int take_body(nghttp2_session *session, uint8_t flags, int32_t stream,
		     const uint8_t *bytes, size_t length, void *context)
{
	struct client *client = context;

	if (client->body.length + length > RESPONSE_MAX) {
		client->status = GRPC_RESOURCE_EXHAUSTED;
		return NGHTTP2_ERR_CALLBACK_FAILURE;
	}
	buffer_add(&client->body, bytes, length);
	if (client->body.failed)
		needed(NULL);
	return 0;
}

/* Gets the trailers, too. libnghttp2 ends names and values with a 0 byte. */
static int take_header(nghttp2_session *session, const nghttp2_frame *frame,
		       const uint8_t *name, size_t name_length, const uint8_t *value,
		       size_t length, uint8_t flags, void *context)
{
	struct client *client = context;

	if (!strcmp((const char *)name, "grpc-status"))
		client->status = atoi((const char *)value);
	else if (!strcmp((const char *)name, "grpc-message"))
		fail(client, show_bytes((struct bytes){ value, length }));
	return 0;
}

static int end_stream(nghttp2_session *session, int32_t stream, uint32_t code,
		      void *context)
{
	struct client *client = context;

	/* libnghttp2 also gives this code to a stream that came too late for a GOAWAY. */
	client->refused = code == NGHTTP2_REFUSED_STREAM && client->status < 0;
	client->stream = 0;
	return 0;
}

static int dial(struct client *client)
{
	const nghttp2_settings_entry settings[] = {
		{ NGHTTP2_SETTINGS_ENABLE_PUSH, 0 },
		{ NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, RESPONSE_MAX },
	};
	nghttp2_session_callbacks *callbacks;

	channel_allow(&client->channel, client->dial_ms);
	if (channel_open(&client->channel, client->endpoint))
		return fail(client, client->channel.error);
	if (nghttp2_session_callbacks_new(&callbacks))
		needed(NULL);
	nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, take_body);
	nghttp2_session_callbacks_set_on_header_callback(callbacks, take_header);
	nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, end_stream);
	if (nghttp2_session_client_new(&client->session, callbacks, client) ||
	    nghttp2_submit_settings(client->session, 0, settings, 2) ||
	    nghttp2_session_set_local_window_size(client->session, 0, 0, RESPONSE_MAX))
		needed(NULL);
	nghttp2_session_callbacks_del(callbacks);
	return 0;
}

void client_disconnect(struct client *client)
{
	nghttp2_session_del(client->session);
	client->session = NULL;
	client->stream = 0;
	channel_close(&client->channel);
}

static int transmit(struct client *client)
{
	const uint8_t *bytes;
	ssize_t length;

	while ((length = nghttp2_session_mem_send(client->session, &bytes)) > 0)
		if (channel_write(&client->channel, bytes, length))
			return fail(client, client->channel.error);
	return length ? fail(client, nghttp2_strerror(length)) : 0;
}

/* Returns how many bytes came, or -1. */
static ssize_t receive(struct client *client, bool wait)
{
	static uint8_t bytes[65536];
	const ssize_t length = channel_read(&client->channel, bytes, sizeof(bytes), wait);

	if (length < 0)
		return fail(client, client->channel.error);
	if (nghttp2_session_mem_recv(client->session, bytes, length) < 0 ||
	    (client->stream && !nghttp2_session_want_read(client->session)))
		return fail(client, client->status == GRPC_RESOURCE_EXHAUSTED ?
				    "the response is too large" : NO_GRPC);
	return length;
}

/* A server or a proxy may have closed the connection, or announced that with a GOAWAY. */
static bool is_connected(struct client *client)
{
	ssize_t length = client->session ? 1 : -1;

	while (length > 0)
		length = receive(client, false);
	return !length && nghttp2_session_want_read(client->session);
}

static nghttp2_nv header(const char *name, const char *value)
{
	return (nghttp2_nv){ (uint8_t *)name, (uint8_t *)value, strlen(name), strlen(value) };
}

static int exchange(struct client *client, const char *path)
{
	const nghttp2_data_provider body = { .read_callback = give_body };
	const nghttp2_nv headers[] = {
		header(":method", "POST"),
		header(":scheme", client->channel.tls ? "https" : "http"),
		header(":authority", client->channel.authority),
		header(":path", path),
		header("content-type", "application/grpc"),
		header("te", "trailers"),
		header("token", client->token ?: ""),
	};
	const size_t n = sizeof(headers) / sizeof(headers[0]) - !client->token;

	client->sent = 0;
	fail(client, NO_GRPC);
	channel_allow(&client->channel, client->call_ms);
	client->stream = nghttp2_submit_request(client->session, NULL, headers, n, &body, NULL);
	if (client->stream < 0)
		return fail(client, nghttp2_strerror(client->stream));
	while (client->stream) {
		if (transmit(client)) {
			/* A GOAWAY may have come before the connection was closed. */
			is_connected(client);
			return -1;
		}
		if (client->stream && receive(client, true) < 0)
			return -1;
	}
	return client->refused ? fail(client, "the server keeps refusing the request") : 0;
}

static void encode(struct buffer *to, const struct message *message, const void *request)
{
	struct frame frame = { 0 };
	struct tail tail = { 0 };

	protobuf_write(message, request, &tail);
	frame.length = htobe32(tail.length);
	buffer_empty(to);
	buffer_add(to, &frame, sizeof(frame));
	buffer_add(to, tail_at(&tail), tail.length);
	free(tail.bytes);
	if (tail.failed || to->failed)
		needed(NULL);
}

static void *decode(struct client *client, const struct message *message)
{
	const struct frame *frame = (const void *)buffer_at(&client->body);
	const size_t length = client->body.length - sizeof(*frame);
	void *response;

	arena_free(client->arena);
	client->arena = needed(arena_new(2 * REQUEST_MEMORY));
	response = needed(arena_take(client->arena, message->size));
	if (client->body.length >= sizeof(*frame) && !frame->compressed &&
	    be32toh(frame->length) == length &&
	    !protobuf_read(message, response,
			   (struct bytes){ (const uint8_t *)(frame + 1), length }, client->arena))
		return response;
	fail(client, "the response cannot be decoded");
	return NULL;
}

void *client_call(struct client *client, const struct rpc *rpc, const void *request)
{
	unsigned int refusals = 0;

	/* The request may point into the last response. */
	encode(&client->request, rpc->request, request);
	if (!is_connected(client))
		client_disconnect(client);
	for (;;) {
		buffer_drop(&client->body, client->body.length);
		client->status = -1;
		client->refused = false;
		if ((client->session || !dial(client)) && !exchange(client, rpc->path))
			break;
		client_disconnect(client);
		/* RFC 9113, 8.7: even a write may be repeated then. */
		if (!client->refused || ++refusals == REFUSALS_MAX)
			return NULL;
	}
	return client->status == GRPC_OK ? decode(client, rpc->response) : NULL;
}
