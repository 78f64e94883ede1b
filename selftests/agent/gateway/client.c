// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "client.h"
#include "gateway/etcd/grpc/protobuf.h"
#include "gateway/net/connection.h"

#define NV(name, value) { (uint8_t *)(name), (uint8_t *)(value), strlen(name),	\
			  strlen(value), NGHTTP2_NV_FLAG_NONE }

struct gateway gateway;

static void must(bool fine, const char *what)
{
	if (fine)
		return;
	fprintf(stderr, "%s: %s\n", what, strerror(errno));
	abort();
}

void gateway_open(void)
{
	char error[256];

	must(sd_event_new(&gateway.event) >= 0, "sd_event_new");
	must(!wire_start(&gateway, error, sizeof(error)), "wire_start");
}

void gateway_close(void)
{
	wire_stop(&gateway);
	free(gateway.wire);
	gateway.wire = NULL;
	gateway.event = sd_event_unref(gateway.event);
	echo_clear();
}

int gateway_setup(void **state)
{
	(void)state;
	gateway_open();
	return 0;
}

int gateway_teardown(void **state)
{
	(void)state;
	gateway_close();
	return 0;
}

void gateway_run(void)
{
	unsigned int turns = 0;

	while (sd_event_run(gateway.event, 0) > 0)
		must(++turns < 100000, "the loop does not rest");
}

int gateway_connect(void)
{
	int pair[2];

	must(!socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0,
			 pair),
	     "socketpair");
	must(connection_new(gateway.wire, pair[0]), "connection_new");
	return pair[1];
}

static struct client_call *call_of(struct client *client, int32_t id)
{
	return &client->calls[id / 2];
}

static int take_header(nghttp2_session *session, const nghttp2_frame *frame,
		       const uint8_t *name, size_t name_length,
		       const uint8_t *value, size_t length, uint8_t flags,
		       void *context)
{
	struct client *client = context;
	struct client_call *call = call_of(client, frame->hd.stream_id);

	(void)session;
	(void)length;
	(void)flags;
	if (name_length == 11 && !memcmp(name, "grpc-status", 11))
		call->status = atoi((const char *)value);
	if (name_length == 12 && !memcmp(name, "grpc-message", 12))
		snprintf(call->text, sizeof(call->text), "%s", value);
	if (name_length == 20 && !memcmp(name, "grpc-accept-encoding", 20))
		client->plain = !strcmp((const char *)value, "identity");
	return 0;
}

static int take_data(nghttp2_session *session, uint8_t flags, int32_t id,
		     const uint8_t *bytes, size_t length, void *context)
{
	(void)session;
	(void)flags;
	buffer_add(&call_of(context, id)->got, bytes, length);
	return 0;
}

static int take_frame(nghttp2_session *session, const nghttp2_frame *frame,
		      void *context)
{
	struct client *client = context;

	(void)session;
	client->going |= frame->hd.type == NGHTTP2_GOAWAY;
	return 0;
}

struct client *client_open(void)
{
	const nghttp2_settings_entry settings[] = {
		{ NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, 16 << 20 },
	};
	struct client *client = calloc(1, sizeof(*client));
	nghttp2_session_callbacks *callbacks;

	must(client, "calloc");
	client->fd = gateway_connect();
	nghttp2_session_callbacks_new(&callbacks);
	nghttp2_session_callbacks_set_on_header_callback(callbacks,
							 take_header);
	nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks,
								  take_data);
	nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks,
							     take_frame);
	nghttp2_session_client_new(&client->session, callbacks, client);
	nghttp2_session_callbacks_del(callbacks);
	nghttp2_submit_settings(client->session, 0, settings, 1);
	nghttp2_session_set_local_window_size(client->session, 0, 0, 64 << 20);
	return client;
}

void client_close(struct client *client)
{
	unsigned int i;

	nghttp2_session_del(client->session);
	close(client->fd);
	for (i = 0; i < client->n; i++)
		buffer_free(&client->calls[i].got);
	free(client);
	gateway_run();
}

void client_run(struct client *client)
{
	static uint8_t bytes[1 << 20];
	const uint8_t *at;
	ssize_t n;

	while ((n = nghttp2_session_mem_send(client->session, &at)) > 0)
		while (n) {
			const ssize_t sent =
				send(client->fd, at, n, MSG_NOSIGNAL);

			if (sent > 0) {
				at += sent;
				n -= sent;
				continue;
			}
			if (errno != EAGAIN)
				return;
			gateway_run();
		}
	while (!client->deaf &&
	       (n = recv(client->fd, bytes, sizeof(bytes), 0)) > 0)
		must(nghttp2_session_mem_recv(client->session, bytes, n) == n,
		     "nghttp2_session_mem_recv");
}

void client_wait(struct client *client)
{
	unsigned int i;

	for (i = 0; i < 20; i++) {
		client_run(client);
		gateway_run();
	}
}

static ssize_t read_body(nghttp2_session *session, int32_t id, uint8_t *to,
			 size_t length, uint32_t *flags,
			 nghttp2_data_source *source, void *context)
{
	struct buffer *body = source->ptr;
	const size_t n = length < body->length ? length : body->length;

	(void)session;
	(void)id;
	(void)context;
	if (n)
		memcpy(to, buffer_at(body), n);
	body->from += n;
	body->length -= n;
	if (body->length)
		return n;
	/* The last byte of the memory says whether the call stays open. */
	if (body->bytes[body->size - 1]) {
		*flags |= NGHTTP2_DATA_FLAG_EOF;
	} else if (!n) {
		return NGHTTP2_ERR_DEFERRED;
	}
	return n;
}

unsigned int client_call(struct client *client, const char *path,
			 const void *request, const struct message *message,
			 const char *timeout, bool ends)
{
	const nghttp2_nv headers[] = {
		NV(":method", "POST"),
		NV(":scheme", "http"),
		NV(":path", path),
		NV(":authority", "/run/etcd.sock"),
		NV("te", "trailers"),
		NV("content-type", "application/grpc"),
		NV("grpc-timeout", timeout ?: ""),
	};
	static struct buffer bodies[CLIENT_CALLS];
	struct buffer *body = &bodies[client->n % CLIENT_CALLS];
	const nghttp2_data_provider provider = { .source.ptr = body,
						 .read_callback = read_body };
	struct tail tail = { 0 };
	uint32_t length;

	if (request)
		protobuf_write(message, request, &tail);
	buffer_free(body);
	body->size = tail.length + 6;
	body->bytes = calloc(1, body->size);
	body->bytes[body->size - 1] = ends;
	if (request) {
		length = htobe32(tail.length);
		memcpy(body->bytes + 1, &length, 4);
		if (tail.length)
			memcpy(body->bytes + 5, tail_at(&tail), tail.length);
		body->length = tail.length + 5;
	}
	free(tail.bytes);
	client->calls[client->n].status = -1;
	must(nghttp2_submit_request(client->session, NULL, headers,
				    timeout ? 7 : 6, &provider,
				    NULL) == (int32_t)client->n * 2 + 1,
	     "nghttp2_submit_request");
	return client->n++;
}
