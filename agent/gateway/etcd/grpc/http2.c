// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include "gateway/dialect.h"
#include "gateway/pool.h"
#include "http2.h"

#define STREAM_WINDOW	  (1 << 20)
#define CONNECTION_WINDOW (8 << 20)

/* Clients that cancel calls are no attack: each of them is a person's program. */
#define RESETS		 100000
#define RESETS_PER_SECOND 10000

/* More frames only wait for a client that keeps asking and never reads. */
#define QUEUED_MOST (4 * WIRE_STREAMS)

static int take_headers_begin(nghttp2_session *session,
			      const nghttp2_frame *frame, void *context)
{
	struct http2 *http2 = context;
	struct stream *stream;

	if (frame->hd.type != NGHTTP2_HEADERS ||
	    frame->headers.cat != NGHTTP2_HCAT_REQUEST)
		return 0;
	stream = grpc_open(http2, frame->hd.stream_id);
	if (!stream)
		return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
	nghttp2_session_set_stream_user_data(session, frame->hd.stream_id,
					     stream);
	return 0;
}

static int take_header(nghttp2_session *session, const nghttp2_frame *frame,
		       const uint8_t *name, size_t name_length,
		       const uint8_t *value, size_t length, uint8_t flags,
		       void *context)
{
	struct stream *stream;

	(void)flags;
	(void)context;
	stream = nghttp2_session_get_stream_user_data(session,
						      frame->hd.stream_id);
	if (stream && frame->headers.cat == NGHTTP2_HCAT_REQUEST)
		grpc_header(stream, (struct bytes){ name, name_length },
			    (struct bytes){ value, length });
	return 0;
}

static int take_frame(nghttp2_session *session, const nghttp2_frame *frame,
		      void *context)
{
	struct stream *stream;

	(void)context;
	if (frame->hd.type != NGHTTP2_HEADERS && frame->hd.type != NGHTTP2_DATA)
		return 0;
	stream = nghttp2_session_get_stream_user_data(session,
						      frame->hd.stream_id);
	if (!stream)
		return 0;
	if (frame->hd.type == NGHTTP2_HEADERS &&
	    frame->headers.cat == NGHTTP2_HCAT_REQUEST)
		grpc_begin(stream);
	if (frame->hd.flags & NGHTTP2_FLAG_END_STREAM)
		grpc_closed(stream);
	return 0;
}

static int take_data(nghttp2_session *session, uint8_t flags, int32_t id,
		     const uint8_t *bytes, size_t length, void *context)
{
	struct stream *stream =
		nghttp2_session_get_stream_user_data(session, id);

	(void)flags;
	(void)context;
	if (stream)
		grpc_take(stream, bytes, length);
	return 0;
}

static int take_close(nghttp2_session *session, int32_t id, uint32_t error,
		      void *context)
{
	struct stream *stream =
		nghttp2_session_get_stream_user_data(session, id);

	(void)error;
	(void)context;
	if (stream)
		grpc_end(stream);
	return 0;
}

/* A client that still sends shall know that nobody listens. */
static int frame_sent(nghttp2_session *session, const nghttp2_frame *frame,
		      void *context)
{
	const int32_t id = frame->hd.stream_id;

	(void)context;
	if ((frame->hd.type == NGHTTP2_HEADERS ||
	     frame->hd.type == NGHTTP2_DATA) &&
	    frame->hd.flags & NGHTTP2_FLAG_END_STREAM &&
	    !nghttp2_session_get_stream_remote_close(session, id))
		nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, id,
					  NGHTTP2_NO_ERROR);
	return 0;
}

static ssize_t send_bytes(nghttp2_session *session, const uint8_t *bytes,
			  size_t length, int flags, void *context)
{
	struct http2 *http2 = context;
	struct buffer *out = &http2->connection->out;

	(void)session;
	(void)flags;
	if (out->length >= CONNECTION_OUT)
		return NGHTTP2_ERR_WOULDBLOCK;
	buffer_add(out, bytes, length);
	return out->failed ? NGHTTP2_ERR_CALLBACK_FAILURE : (ssize_t)length;
}

static int send_data(nghttp2_session *session, nghttp2_frame *frame,
		     const uint8_t *head, size_t length,
		     nghttp2_data_source *source, void *context)
{
	struct http2 *http2 = context;
	struct buffer *out = &http2->connection->out;

	(void)session;
	(void)frame;
	if (out->length >= CONNECTION_OUT)
		return NGHTTP2_ERR_WOULDBLOCK;
	buffer_add(out, head, 9);
	grpc_move(source->ptr, out, length);
	return out->failed ? NGHTTP2_ERR_CALLBACK_FAILURE : 0;
}

static void *session_malloc(size_t size, void *context)
{
	(void)context;
	return pool_malloc(size);
}

static void session_free(void *memory, void *context)
{
	(void)context;
	pool_free(memory);
}

static void *session_calloc(size_t n, size_t size, void *context)
{
	(void)context;
	return pool_calloc(n, size);
}

static void *session_realloc(void *memory, size_t size, void *context)
{
	(void)context;
	return pool_realloc(memory, size);
}

static nghttp2_session *open_session(struct http2 *http2)
{
	nghttp2_mem memory = {
		NULL, session_malloc, session_free, session_calloc, session_realloc,
	};
	nghttp2_session_callbacks *callbacks;
	nghttp2_session *session = NULL;
	nghttp2_option *option;

	if (nghttp2_session_callbacks_new(&callbacks))
		return NULL;
	nghttp2_session_callbacks_set_on_begin_headers_callback(
		callbacks, take_headers_begin);
	nghttp2_session_callbacks_set_on_header_callback(callbacks,
							 take_header);
	nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks,
							     take_frame);
	nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks,
								  take_data);
	nghttp2_session_callbacks_set_on_stream_close_callback(callbacks,
							       take_close);
	nghttp2_session_callbacks_set_on_frame_send_callback(callbacks,
							     frame_sent);
	nghttp2_session_callbacks_set_send_callback(callbacks, send_bytes);
	nghttp2_session_callbacks_set_send_data_callback(callbacks, send_data);
	if (!nghttp2_option_new(&option)) {
		nghttp2_option_set_no_closed_streams(option, 1);
		/* Clients of a unix socket say that its path is the host. */
		nghttp2_option_set_no_http_messaging(option, 1);
		nghttp2_option_set_stream_reset_rate_limit(option, RESETS,
							   RESETS_PER_SECOND);
		nghttp2_session_server_new3(&session, callbacks, http2, option, &memory);
		nghttp2_option_del(option);
	}
	nghttp2_session_callbacks_del(callbacks);
	return session;
}

static void *start(struct connection *connection)
{
	const nghttp2_settings_entry settings[] = {
		{ NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, WIRE_STREAMS },
		{ NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, STREAM_WINDOW },
	};
	struct http2 *http2 = calloc(1, sizeof(*http2));

	if (!http2)
		return NULL;
	http2->connection = connection;
	http2->session = open_session(http2);
	if (!http2->session) {
		free(http2);
		return NULL;
	}
	nghttp2_submit_settings(http2->session, NGHTTP2_FLAG_NONE, settings,
				sizeof(settings) / sizeof(settings[0]));
	nghttp2_session_set_local_window_size(http2->session, NGHTTP2_FLAG_NONE,
					      0, CONNECTION_WINDOW);
	return http2;
}

static bool take(void *session, const uint8_t *bytes, size_t length)
{
	struct http2 *http2 = session;

	return nghttp2_session_mem_recv(http2->session, bytes, length) >= 0;
}

static void count_queued(struct http2 *http2, size_t queued)
{
	connection_keep(http2->connection, (queued - http2->queued) * HTTP2_OVERHEAD);
	http2->queued = queued;
}

static bool fill(void *session)
{
	struct http2 *http2 = session;
	int result;

	http2->filling = true;
	result = nghttp2_session_send(http2->session);
	http2->filling = false;
	count_queued(http2, nghttp2_session_get_outbound_queue_size(http2->session));
	if (http2->queued > QUEUED_MOST)
		connection_break(http2->connection);
	return !result && (nghttp2_session_want_read(http2->session) ||
			   nghttp2_session_want_write(http2->session));
}

static void room(void *session)
{
	struct http2 *http2 = session;
	struct stream *stream, *next;

	/* A service that goes on may end any call, but frees no stream. */
	for (stream = http2->streams; stream; stream = stream->next)
		if (!stream->closed)
			grpc_room(stream);
	for (stream = http2->streams; stream; stream = next) {
		next = stream->next;
		if (stream->closed)
			grpc_end(stream);
	}
}

static bool exceeds(void *session, size_t size)
{
	const struct http2 *http2 = session;
	const struct stream *stream;
	size_t sum = 0;

	for (stream = http2->streams; stream && sum <= size; stream = stream->next)
		sum += grpc_memory(stream);
	return sum > size;
}

static void leave(void *session)
{
	struct http2 *http2 = session;
	struct stream *stream;

	/* Others will still be answered. */
	for (stream = http2->streams; stream; stream = stream->next)
		if (stream->call && stream->method->many_responses)
			call_abort(stream->call, GRPC_UNAVAILABLE, dialect.stopped);
	nghttp2_submit_goaway(
		http2->session, NGHTTP2_FLAG_NONE,
		nghttp2_session_get_last_proc_stream_id(http2->session),
		NGHTTP2_NO_ERROR, NULL, 0);
}

static void no_leader(void *session)
{
	struct http2 *http2 = session;
	struct stream *stream;

	for (stream = http2->streams; stream; stream = stream->next)
		if (stream->call && stream->needs_leader)
			call_abort(stream->call, GRPC_UNAVAILABLE, dialect.no_leader);
}

static void end(void *session)
{
	struct http2 *http2 = session;

	while (http2->streams)
		grpc_end(http2->streams);
	count_queued(http2, 0);
	nghttp2_session_del(http2->session);
	free(http2);
}

const struct protocol http2 = {
	.start = start,
	.take = take,
	.fill = fill,
	.room = room,
	.exceeds = exceeds,
	.leave = leave,
	.no_leader = no_leader,
	.end = end,
};
