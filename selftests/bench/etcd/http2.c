// SPDX-License-Identifier: GPL-2.0
/*
 * The client shares its CPUs with the servers, so it writes its own frames: libnghttp2's
 * session would cost it as much as a request costs paxos-etcd. Requests are single frames, one
 * at a time, so they never exhaust the server's window.
 */
#include <nghttp2/nghttp2.h>
#include <stdlib.h>
#include <string.h>
#include "../client/socket.h"
#include "http2.h"

#define FRAME_HEAD	9
#define GRPC_HEAD	5
#define WINDOW		(1 << 30)
#define INPUT_MAX	(128 << 10)
#define RESPONSE_MAX	(256 << 10)

/**
 * struct http2 - a connection
 * @path: of the last call, whose headers are in the server's table
 * @consumed: of the connection's window
 * @ok: the trailers have status 0
 * @out: frames to send. Acknowledgements wait here for the next request
 * @in: @n_in bytes of incomplete frames; @body: @n_body of an incomplete response
 */
struct http2 {
	struct socket socket;
	nghttp2_hd_inflater *inflater;
	const char *path;
	uint32_t stream, consumed;
	bool ok;
	size_t n_in, n_body;
	struct message out;
	uint8_t in[INPUT_MAX];
	uint8_t body[RESPONSE_MAX];
};

static uint32_t get_u32(const uint8_t *at)
{
	return (uint32_t)at[0] << 24 | at[1] << 16 | at[2] << 8 | at[3];
}

static void add_u32(struct message *to, uint32_t number)
{
	number = htonl(number);
	message_add(to, &number, sizeof(number));
}

static void add_frame(struct http2 *http2, uint8_t type, uint8_t flags, uint32_t stream,
		      size_t length)
{
	add_u32(&http2->out, length << 8 | type);
	message_add(&http2->out, &flags, 1);
	add_u32(&http2->out, stream);
}

static void flush(struct http2 *http2)
{
	socket_write(&http2->socket, http2->out.bytes, http2->out.length);
	http2->out.length = 0;
}

static void add_window(struct http2 *http2, uint32_t size)
{
	add_frame(http2, NGHTTP2_WINDOW_UPDATE, 0, 0, 4);
	add_u32(&http2->out, size);
}

struct http2 *http2_open(int port, const char *certificates)
{
	struct http2 *http2 = place_alloc(sizeof(*http2));

	socket_open(&http2->socket, port, certificates);
	if (nghttp2_hd_inflate_new(&http2->inflater))
		fail("no memory for HTTP/2");
	message_add(&http2->out, NGHTTP2_CLIENT_MAGIC, NGHTTP2_CLIENT_MAGIC_LEN);
	add_frame(http2, NGHTTP2_SETTINGS, 0, 0, 6);
	message_add(&http2->out, (uint8_t[]){ 0, NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE }, 2);
	add_u32(&http2->out, WINDOW);
	add_window(http2, WINDOW);
	flush(http2);
	return http2;
}

int http2_fd(const struct http2 *http2)
{
	return http2->socket.fd;
}

/* RFC 7541, 6.2.1: a literal that the server adds to its table. */
static void add_header(struct message *to, const char *name, const char *value)
{
	message_add(to, (uint8_t[]){ 0x40, strlen(name) }, 2);
	message_add(to, name, strlen(name));
	message_add(to, (uint8_t[]){ strlen(value) }, 1);
	message_add(to, value, strlen(value));
}

/* As etcd's Go client does, it spells a header out once and then sends its index. */
void http2_call(struct http2 *http2, const char *path, const struct message *request,
		bool more)
{
	static struct message block;

	block.length = 0;
	/* POST, and http or https */
	message_add(&block, (uint8_t[]){ 0x83, http2->socket.tls ? 0x87 : 0x86 }, 2);
	if (path == http2->path) {
		message_add(&block, (uint8_t[]){ 0xc1, 0xc0, 0xbf, 0xbe }, 4);
	} else {
		add_header(&block, ":path", path);
		add_header(&block, ":authority", "localhost");
		add_header(&block, "content-type", "application/grpc");
		add_header(&block, "te", "trailers");
	}
	http2->path = path;
	http2->stream += http2->stream ? 2 : 1;
	http2->ok = false;
	add_frame(http2, NGHTTP2_HEADERS, NGHTTP2_FLAG_END_HEADERS, http2->stream,
		  block.length);
	message_add(&http2->out, block.bytes, block.length);
	http2_send(http2, request, more);
}

void http2_send(struct http2 *http2, const struct message *request, bool more)
{
	add_frame(http2, NGHTTP2_DATA, more ? 0 : NGHTTP2_FLAG_END_STREAM, http2->stream,
		  GRPC_HEAD + request->length);
	message_add(&http2->out, "", 1);
	add_u32(&http2->out, request->length);
	message_add(&http2->out, request->bytes, request->length);
	flush(http2);
}

static bool is_named(const nghttp2_nv *header, const char *name)
{
	return header->namelen == strlen(name) && !memcmp(header->name, name, strlen(name));
}

static void take_headers(struct http2 *http2, struct bytes block)
{
	nghttp2_nv header;
	int flags = 0;
	ssize_t n;

	while (!(flags & NGHTTP2_HD_INFLATE_FINAL)) {
		n = nghttp2_hd_inflate_hd2(http2->inflater, &header, &flags, block.at,
					   block.length, 1);
		if (n < 0)
			fail("HTTP/2: %s", nghttp2_strerror(n));
		block.at += n;
		block.length -= n;
		if (!(flags & NGHTTP2_HD_INFLATE_EMIT))
			continue;
		if (is_named(&header, "grpc-status"))
			http2->ok = header.valuelen == 1 && *header.value == '0';
		if (is_named(&header, "grpc-message") && header.valuelen)
			fail("the server says: %.*s", (int)header.valuelen, header.value);
	}
	nghttp2_hd_inflate_end_headers(http2->inflater);
}

static void take_data(struct http2 *http2, struct bytes data,
		      void (*take)(void *context, struct bytes response), void *context)
{
	const uint8_t *at = http2->body;
	size_t length;

	if (data.length > RESPONSE_MAX - http2->n_body)
		fail("a response has over %d bytes", RESPONSE_MAX);
	memcpy(http2->body + http2->n_body, data.at, data.length);
	http2->n_body += data.length;
	while (http2->n_body >= GRPC_HEAD &&
	       (length = get_u32(at + 1)) <= http2->n_body - GRPC_HEAD) {
		take(context, (struct bytes){ at + GRPC_HEAD, length });
		at += GRPC_HEAD + length;
		http2->n_body -= GRPC_HEAD + length;
	}
	if (at != http2->body)
		memmove(http2->body, at, http2->n_body);
	http2->consumed += data.length;
	if (http2->consumed < WINDOW / 2)
		return;
	add_window(http2, http2->consumed);
	http2->consumed = 0;
	flush(http2);
}

/* True: it ends the call. */
static bool take_frame(struct http2 *http2, uint8_t type, uint8_t flags, struct bytes payload,
		       void (*take)(void *context, struct bytes response), void *context)
{
	switch (type) {
	case NGHTTP2_DATA:
		take_data(http2, payload, take, context);
		return flags & NGHTTP2_FLAG_END_STREAM;
	case NGHTTP2_HEADERS:
		take_headers(http2, payload);
		return flags & NGHTTP2_FLAG_END_STREAM;
	case NGHTTP2_SETTINGS:
		if (!(flags & NGHTTP2_FLAG_ACK))
			add_frame(http2, type, NGHTTP2_FLAG_ACK, 0, 0);
		return false;
	case NGHTTP2_PING:
		add_frame(http2, type, NGHTTP2_FLAG_ACK, 0, payload.length);
		message_add(&http2->out, payload.at, payload.length);
		return false;
	case NGHTTP2_WINDOW_UPDATE:
		return false;
	default:
		/* etcd may reset a stream that it has answered. */
		if (type != NGHTTP2_RST_STREAM || get_u32(payload.at))
			fail("the server sent a frame of type %d", type);
		return false;
	}
}

bool http2_read(struct http2 *http2, void (*take)(void *context, struct bytes response),
		void *context)
{
	const uint8_t *at = http2->in;
	bool ended = false;
	size_t length;

	http2->n_in += socket_read(&http2->socket, http2->in + http2->n_in,
				   INPUT_MAX - http2->n_in);
	while (http2->n_in >= FRAME_HEAD &&
	       (length = get_u32(at) >> 8) <= http2->n_in - FRAME_HEAD) {
		ended |= take_frame(http2, at[3], at[4],
				    (struct bytes){ at + FRAME_HEAD, length }, take, context);
		at += FRAME_HEAD + length;
		http2->n_in -= FRAME_HEAD + length;
	}
	memmove(http2->in, at, http2->n_in);
	if (ended && !http2->ok)
		fail("the server refused a request");
	return ended;
}
