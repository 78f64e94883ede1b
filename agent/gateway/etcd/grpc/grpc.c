// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "gateway/dialect.h"
#include "gateway/net/anonymous.h"
#include "gateway/pool.h"
#include "gateway/refusal.h"
#include "http2.h"
#include "protobuf.h"

#define MESSAGE_MEMORY (REQUEST_MEMORY + WIRE_REQUEST + 4096)
#define GROWTH	       4	/* a message has room for this many times what has arrived */

/* In instructions: to serve a request, to send a response, and for a byte of either. */
#define REQUEST_WORK 8000
#define REPLY_WORK   3000
#define BYTE_WORK    15

#define STATIC (NGHTTP2_NV_FLAG_NO_COPY_NAME | NGHTTP2_NV_FLAG_NO_COPY_VALUE)
#define HEADER(name, value) { (uint8_t *)(name), (uint8_t *)(value),	\
			      sizeof(name) - 1, sizeof(value) - 1, STATIC }

struct stream *grpc_open(struct http2 *http2, int32_t id)
{
	struct stream *stream = pool_calloc(1, sizeof(*stream));

	if (!stream)
		return NULL;
	stream->http2 = http2;
	stream->id = id;
	stream->last = &stream->first;
	stream->next = http2->streams;
	stream->link = &http2->streams;
	if (stream->next)
		stream->next->link = &stream->next;
	http2->streams = stream;
	return stream;
}

/* "100m" are 100 ms. In ms, and never 0, which would be without end. */
static uint64_t timeout_of(struct bytes value)
{
	static const char units[] = "HMSmun";
	static const uint64_t us[] = {
		3600000000, 60000000, 1000000, 1000, 1, 0
	};
	const char *unit;
	uint64_t number = 0;
	size_t i;

	for (i = 0; i < value.length && i < 8; i++) {
		if (value.at[i] < '0' || value.at[i] > '9')
			break;
		number = number * 10 + value.at[i] - '0';
	}
	if (!i || i + 1 != value.length)
		return 0;
	unit = strchr(units, value.at[i]);
	return unit && *unit ? number * us[unit - units] / 1000 + 1 : 0;
}

void grpc_header(struct stream *stream, struct bytes name, struct bytes value)
{
	if (bytes_are(name, ":path") && !stream->method && !stream->path) {
		stream->method = call_method(value);
		if (!stream->method)
			stream->path =
				strndup((const char *)value.at, value.length);
	} else if (bytes_are(name, ":method")) {
		stream->post = bytes_are(value, "POST");
	} else if (bytes_are(name, "content-type")) {
		stream->grpc = value.length >= 16 &&
			       !memcmp(value.at, "application/grpc", 16);
	} else if (bytes_are(name, "grpc-timeout")) {
		stream->timeout = timeout_of(value);
	} else if (bytes_are(name, "hasleader")) {
		stream->has_leader = bytes_are(value, "true");
	} else if (bytes_are(name, "token") ||
		   (bytes_are(name, "authorization") && !stream->token)) {
		free(stream->token);
		stream->token = strndup((const char *)value.at,
					value.length < WIRE_TOKEN ? value.length : WIRE_TOKEN);
	}
}

/* A text of any bytes as a header may have it. NULL without memory. */
static char *encode(const char *text)
{
	char *encoded = malloc(3 * strlen(text) + 1), *at = encoded;

	for (; encoded && *text; text++)
		if (*text < ' ' || *text > '~' || *text == '%')
			at += sprintf(at, "%%%02X", (uint8_t)*text);
		else
			*at++ = *text;
	if (encoded)
		*at = '\0';
	return encoded;
}

/* Status and text, as trailers, or as headers of a response that has nothing else. */
static int submit_end(struct stream *stream)
{
	nghttp2_session *session = stream->http2->session;
	const uint8_t status[] = { '0' + stream->status / 10, '0' + stream->status % 10 };
	const bool short_status = stream->status < 10;
	const nghttp2_nv headers[] = {
		HEADER(":status", "200"),
		HEADER("content-type", "application/grpc"),
		HEADER("grpc-accept-encoding", "identity"),
		{ (uint8_t *)"grpc-status", (uint8_t *)status + short_status, 11,
		  sizeof(status) - short_status,
		  NGHTTP2_NV_FLAG_NO_COPY_NAME },
		{ (uint8_t *)"grpc-message", (uint8_t *)stream->text, 12,
		  stream->text ? strlen(stream->text) : 0,
		  NGHTTP2_NV_FLAG_NO_COPY_NAME },
	};
	const size_t n = stream->text ? 5 : 4;

	return stream->begun ? nghttp2_submit_trailer(session, stream->id,
						      headers + 3, n - 3) :
			       nghttp2_submit_response(session, stream->id,
						       headers, n, NULL);
}

static ssize_t read_data(nghttp2_session *session, int32_t id, uint8_t *bytes,
			 size_t length, uint32_t *flags,
			 nghttp2_data_source *source, void *context)
{
	struct stream *stream = source->ptr;
	const size_t n = length < stream->waiting ? length : stream->waiting;

	(void)session;
	(void)id;
	(void)bytes;
	(void)context;
	if (!n && !stream->ended)
		return NGHTTP2_ERR_DEFERRED;
	*flags |= NGHTTP2_DATA_FLAG_NO_COPY;
	if (n < stream->waiting || !stream->ended)
		return n;
	*flags |= NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
	return submit_end(stream) ? NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE :
				    (ssize_t)n;
}

void grpc_move(struct stream *stream, struct buffer *out, size_t length)
{
	struct chunk *chunk;
	size_t n;

	stream->waiting -= length;
	connection_keep(stream->http2->connection, -length);
	while (length) {
		chunk = stream->first;
		n = length < chunk->length ? length : chunk->length;
		buffer_add(out, chunk->bytes + chunk->at, n);
		length -= n;
		chunk->at += n;
		chunk->length -= n;
		if (chunk->length)
			break;
		stream->first = chunk->next;
		if (!stream->first)
			stream->last = &stream->first;
		pool_free(chunk);
	}
	if (stream->full && stream->waiting < WIRE_STREAM_FULL / 2)
		connection_roomy(stream->http2->connection);
}

static void begin_answer(struct stream *stream)
{
	static const nghttp2_nv headers[] = {
		HEADER(":status", "200"),
		HEADER("content-type", "application/grpc"),
	};
	const nghttp2_data_provider provider = {
		.source.ptr = stream,
		.read_callback = read_data,
	};

	if (stream->begun)
		nghttp2_session_resume_data(stream->http2->session, stream->id);
	else
		nghttp2_submit_response(stream->http2->session, stream->id,
					headers, 2, &provider);
	stream->begun = true;
}

/* From now on the stream only waits for the client to read, and counts as a response. */
static void mark_ended(struct stream *stream)
{
	stream->refused = true;
	stream->ended = true;
	connection_keep(stream->http2->connection, HTTP2_OVERHEAD);
}

/* The client gets this after all answers. */
static void finish(struct stream *stream, enum grpc_status status,
		   const char *text)
{
	if (stream->ended || stream->closed)
		return;
	mark_ended(stream);
	stream->status = status;
	stream->text = *text ? encode(text) : NULL;
	if (stream->begun)
		nghttp2_session_resume_data(stream->http2->session, stream->id);
	else
		submit_end(stream);
	connection_dirty(stream->http2->connection);
}

static void end(void *context, enum grpc_status status, const char *text)
{
	struct stream *stream = context;

	stream->call = NULL;
	finish(stream, status, text);
}

/* @bytes, after @head bytes that the caller sets. NULL: too much is waiting. */
static struct chunk *make_chunk(struct stream *stream, size_t head, struct bytes bytes)
{
	struct connection *connection = stream->http2->connection;
	struct chunk *chunk;

	if (!connection_fits(connection, bytes.length))
		return NULL;
	chunk = pool_malloc(sizeof(*chunk) + head + bytes.length);
	if (!chunk)
		return NULL;
	chunk->next = NULL;
	chunk->at = 0;
	chunk->length = head + bytes.length;
	memcpy(chunk->bytes + head, bytes.at, bytes.length);
	stream->waiting += chunk->length;
	connection_keep(connection, chunk->length);
	return chunk;
}

/* The same, after what gRPC puts before a message of @length bytes. */
static struct chunk *make_first_chunk(struct stream *stream, size_t length,
				      struct bytes bytes)
{
	struct chunk *chunk = make_chunk(stream, 5, bytes);
	const uint32_t big_endian = htobe32(length);

	if (chunk) {
		chunk->bytes[0] = 0;
		memcpy(chunk->bytes + 1, &big_endian, sizeof(big_endian));
	}
	return chunk;
}

static void append(struct stream *stream, struct chunk *chunk)
{
	if (chunk) {
		*stream->last = chunk;
		stream->last = &chunk->next;
	}
}

/* Send the chunks, or end the stream if one was not @made. */
static void send_chunks(struct stream *stream, bool made)
{
	if (!made) {
		/* A write may have been done. Its call hears that when the stream closes. */
		refusal_note(LIMIT_UNREAD);
		finish(stream, GRPC_UNAVAILABLE,
		       "too many responses are queued for clients that do not read them");
		return;
	}
	begin_answer(stream);
	connection_dirty(stream->http2->connection);
}

static void send_encoded(void *context, struct bytes encoded)
{
	struct stream *stream = context;
	struct chunk *chunk;

	if (stream->ended || stream->closed)
		return;
	chunk = make_first_chunk(stream, encoded.length, encoded);
	append(stream, chunk);
	send_chunks(stream, chunk);
}

static void reply(void *context, const struct message *message,
		  const void *response)
{
	static struct tail tail;
	struct stream *stream = context;

	if (stream->ended || stream->closed)
		return;
	protobuf_write(message, response, &tail);
	pace_spend(REPLY_WORK + BYTE_WORK * tail.length);
	if (tail.failed)
		send_chunks(stream, false);
	else
		send_encoded(stream, (struct bytes){ tail_at(&tail), tail.length });
	tail_empty(&tail);
}

static void encode_response(const struct method *method, const void *response, struct buffer *out)
{
	struct tail tail = { 0 };

	protobuf_write(method->response, response, &tail);
	buffer_add(out, tail_at(&tail), tail.length);
	out->failed |= tail.failed;
	free(tail.bytes);
}

static bool part(void *context, struct bytes bytes)
{
	struct stream *stream = context;
	struct chunk *chunk;

	if (stream->ended || stream->closed)
		return false;
	if (!stream->begun && (stream->waiting > WIRE_STREAM_HELD ||
			       stream->http2->connection->wire->waiting > WIRE_HELD))
		return false;
	if (!bytes.length)
		return true;
	chunk = make_chunk(stream, 0, bytes);
	append(stream, chunk);
	if (stream->begun)
		send_chunks(stream, chunk);
	return chunk;
}

static void discard(void *context)
{
	struct stream *stream = context;
	struct chunk *chunk;

	while (stream->first) {
		chunk = stream->first;
		stream->first = chunk->next;
		pool_free(chunk);
	}
	stream->last = &stream->first;
	connection_keep(stream->http2->connection, -stream->waiting);
	stream->waiting = 0;
}

static void announce(void *context, size_t length)
{
	struct stream *stream = context;
	struct chunk *chunk;

	if (stream->ended || stream->closed)
		return;
	chunk = make_first_chunk(stream, length, (struct bytes){ (const uint8_t *)"", 0 });
	if (chunk && stream->first) {
		chunk->next = stream->first;
		stream->first = chunk;
	} else {
		append(stream, chunk);
	}
	send_chunks(stream, chunk);
}

/* Without a service that has a say in it. */
__attribute__((format(printf, 3, 4)))
static void refuse(struct stream *stream, enum grpc_status status,
		   const char *format, ...)
{
	char text[512];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	if (stream->call)
		call_abort(stream->call, status, text);
	else
		finish(stream, status, text);
}

static bool full(void *context)
{
	struct stream *stream = context;

	if (stream->waiting > WIRE_STREAM_FULL ||
	    (stream->waiting &&
	     stream->http2->connection->wire->waiting > WIRE_FULL))
		stream->full = true;
	return stream->full;
}

static void vouch(void *context)
{
	const struct stream *stream = context;

	anonymous_end(stream->http2->connection);
}

static const struct carrier carrier = {
	.reply = reply,
	.encode = encode_response,
	.send = send_encoded,
	.end = end,
	.full = full,
	.vouch = vouch,
	.part = part,
	.discard = discard,
	.announce = announce,
};

static void begin_call(struct stream *stream)
{
	struct wire *wire = stream->http2->connection->wire;
	const char *path = stream->path ?: "", *slash = strrchr(path, '/');

	/* JSON: clients then try again with HTTP/1.1. */
	if (!stream->post || !stream->grpc) {
		mark_ended(stream);
		nghttp2_submit_rst_stream(stream->http2->session,
					  NGHTTP2_FLAG_NONE, stream->id,
					  NGHTTP2_HTTP_1_1_REQUIRED);
		return;
	}
	if (connection_surplus(stream->http2->connection))
		refusal_note(LIMIT_CONNECTIONS);
	if (wire->leaving)
		finish(stream, GRPC_UNAVAILABLE, dialect.stopped);
	else if (connection_surplus(stream->http2->connection))
		finish(stream, GRPC_RESOURCE_EXHAUSTED, "too many connections");
	else if (stream->method)
		stream->call = call_new(wire, stream->method, &carrier, stream,
					stream->timeout);
	else if (slash && slash > path)
		refuse(stream, GRPC_UNIMPLEMENTED,
		       "unknown method %s for service %.*s", slash + 1,
		       (int)(slash - path - 1), path + 1);
	else
		refuse(stream, GRPC_UNIMPLEMENTED,
		       "malformed method name: \"%s\"", path);
	if (!stream->call)
		finish(stream, GRPC_RESOURCE_EXHAUSTED, "out of memory");
	else
		call_identify(stream->call, stream->token, stream->http2->connection);
	/* Others wait for the store, which says so itself. */
	stream->needs_leader = stream->has_leader && stream->call &&
			       stream->method->many_responses;
	wire->need_leader += stream->needs_leader;
}

/* No budget counts the headers, and a client can keep a stream for as long as it likes. */
void grpc_begin(struct stream *stream)
{
	anonymous_identify(stream->http2->connection, stream->token);
	begin_call(stream);
	free(stream->path);
	free(stream->token);
	stream->path = NULL;
	stream->token = NULL;
}

/* What stands before a message is there. */
static bool begin_message(struct stream *stream)
{
	uint32_t length;

	memcpy(&length, stream->head + 1, sizeof(length));
	stream->length = be32toh(length);
	stream->got = 0;
	stream->room = 0;
	if (stream->head[0]) {
		refuse(stream, GRPC_UNIMPLEMENTED,
		       "compressed messages are not supported: switch compression off in the client");
		return false;
	}
	if (stream->length > WIRE_REQUEST) {
		refusal_note(LIMIT_REQUEST_SIZE);
		refuse(stream, GRPC_RESOURCE_EXHAUSTED,
		       "grpc: received message larger than max (%zu vs. %d)",
		       stream->length, WIRE_REQUEST);
		return false;
	}
	stream->arena = stream->method->many_requests ?
				arena_new(MESSAGE_MEMORY) :
				call_arena(stream->call);
	return true;
}

/* Make room for @n more bytes. The announced length alone must not take any memory. */
static bool grow_message(struct stream *stream, size_t n)
{
	const size_t room = GROWTH * (stream->got + n);

	if (stream->message && stream->got + n <= stream->room)
		return true;
	stream->room = room < stream->length ? room : stream->length;
	if (stream->arena && !stream->message && stream->room == stream->length)
		stream->message = arena_take(stream->arena, stream->room);
	else if (stream->arena)
		stream->message = arena_grow(stream->arena, stream->message, stream->room);
	if (stream->message)
		return true;
	refusal_note(LIMIT_REQUEST_MEMORY);
	refuse(stream, GRPC_RESOURCE_EXHAUSTED, "too many requests at a time");
	return false;
}

/* A whole message is there. */
static void take_message(struct stream *stream)
{
	const struct method *method = stream->method;
	const struct bytes bytes = { stream->message, stream->length };
	struct arena *arena = stream->arena;
	void *request = arena_take(arena, method->request->size);
	const char *why = "out of memory for the message";

	stream->n_head = 0;
	stream->message = NULL;
	stream->arena = NULL;
	pace_spend(REQUEST_WORK + BYTE_WORK * bytes.length);
	if (request)
		why = protobuf_read(method->request, request, bytes, arena);
	if (why)
		refuse(stream, GRPC_INTERNAL,
		       "grpc: error unmarshalling request: %s", why);
	else
		call_take(stream->call, request);
	if (method->many_requests)
		arena_free(arena);
	else
		stream->refused = true;
}

void grpc_take(struct stream *stream, const uint8_t *bytes, size_t length)
{
	size_t n;

	while (!stream->refused && length) {
		if (stream->n_head < sizeof(stream->head)) {
			stream->head[stream->n_head++] = *bytes++;
			length--;
			if (stream->n_head < sizeof(stream->head) ||
			    !begin_message(stream))
				continue;
		}
		n = stream->length - stream->got;
		if (n > length)
			n = length;
		if ((!n && stream->length) || !grow_message(stream, n))
			return;
		memcpy(stream->message + stream->got, bytes, n);
		stream->got += n;
		bytes += n;
		length -= n;
		if (stream->got == stream->length)
			take_message(stream);
	}
}

void grpc_closed(struct stream *stream)
{
	if (!stream->call)
		return;
	if (stream->n_head)
		refuse(stream, GRPC_INTERNAL, "the call ended in the middle of a message");
	else if (stream->method->many_requests)
		call_closed(stream->call);
	else if (!stream->refused)
		refuse(stream, GRPC_INTERNAL, "the call has no request");
}

void grpc_end(struct stream *stream)
{
	struct connection *connection = stream->http2->connection;
	struct call *call = stream->call;

	if (call && stream->http2->filling) {
		stream->closed = true;
		connection_roomy(connection);
		return;
	}
	stream->closed = true;
	if (call)
		call_gone(call);
	discard(stream);
	if (stream->ended)
		connection_keep(connection, -HTTP2_OVERHEAD);
	connection->wire->need_leader -= stream->needs_leader;
	if (stream->method && stream->method->many_requests)
		arena_free(stream->arena);
	*stream->link = stream->next;
	if (stream->next)
		stream->next->link = stream->link;
	free(stream->path);
	free(stream->token);
	free(stream->text);
	pool_free(stream);
}

size_t grpc_memory(const struct stream *stream)
{
	size_t size = HTTP2_OVERHEAD + (stream->call ? call_memory(stream->call) : 0);

	if (stream->arena && stream->method->many_requests)
		size += arena_memory(stream->arena);
	return size;
}

void grpc_room(struct stream *stream)
{
	if (!stream->full || !stream->call ||
	    stream->waiting > WIRE_STREAM_FULL / 2)
		return;
	stream->full = false;
	call_room(stream->call);
}
