// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "session.h"

#define TIMEOUT_MS	40000
#define CLOSE_SESSION	(-11)

static uint8_t *reserve(struct session *session, size_t size)
{
	if (size > SESSION_BUFFER - session->out_length)
		fail("too many requests at once");
	session->out_length += size;
	return session->out + session->out_length - size;
}

static void encode(uint8_t *to, uint64_t number, size_t size)
{
	for (; size--; number >>= 8)
		to[size] = number;
}

void session_put(struct session *session, uint64_t number, size_t size)
{
	encode(reserve(session, size), number, size);
}

void session_put_bytes(struct session *session, const void *bytes, size_t length)
{
	session_put(session, length, 4);
	memcpy(reserve(session, length), bytes, length);
}

static void frame_begin(struct session *session)
{
	reserve(session, 4);
	session->frame = session->out_length;
}

void session_begin(struct session *session, int32_t type)
{
	frame_begin(session);
	session_put(session, ++session->sent, 4);
	session_put(session, type, 4);
}

void session_end(struct session *session)
{
	encode(session->out + session->frame - 4, session->out_length - session->frame, 4);
}

void session_flush(struct session *session)
{
	if (session->out_length)
		socket_write(&session->socket, session->out, session->out_length);
	session->out_length = 0;
}

static struct reply reply_take(struct reply *reply, size_t size)
{
	if (size > (size_t)(reply->end - reply->at))
		fail("a reply is too short");
	reply->at += size;
	return (struct reply){ reply->at - size, reply->at };
}

uint64_t reply_get(struct reply *reply, size_t size)
{
	struct reply field = reply_take(reply, size);
	uint64_t number = 0;

	while (field.at < field.end)
		number = number << 8 | *field.at++;
	return number;
}

struct reply reply_get_bytes(struct reply *reply)
{
	return reply_take(reply, reply_get(reply, 4));
}

void session_read(struct session *session)
{
	session->in_end -= session->in_start;
	memmove(session->in, session->in + session->in_start, session->in_end);
	session->in_start = 0;
	if (session->in_end == SESSION_BUFFER)
		fail("a reply is too long");
	session->in_end += socket_read(&session->socket, session->in + session->in_end,
				       SESSION_BUFFER - session->in_end);
}

static bool frame_next(struct session *session, struct reply *frame)
{
	struct reply rest = { session->in + session->in_start, session->in + session->in_end };
	size_t length;

	if (rest.end - rest.at < 4)
		return false;
	length = reply_get(&rest, 4);
	if (length > (size_t)(rest.end - rest.at))
		return false;
	*frame = reply_take(&rest, length);
	session->in_start += 4 + length;
	return true;
}

bool session_next(struct session *session, struct reply *reply)
{
	uint64_t zxid;
	int32_t error;

	if (!frame_next(session, reply))
		return false;
	if (reply_get(reply, 4) != ++session->answered)
		fail("a reply is out of order");
	zxid = reply_get(reply, 8);
	error = reply_get(reply, 4);
	if (error)
		fail("a request has failed with error %d", error);
	if (zxid < session->zxid)
		fail("the zxid has gone back");
	session->zxid = zxid;
	return true;
}

struct reply session_await(struct session *session)
{
	struct reply reply;

	session_flush(session);
	while (!session_next(session, &reply))
		session_read(session);
	return reply;
}

void session_open(struct session *session, int port)
{
	static const uint8_t password[16];

	socket_open(&session->socket, port, NULL);
	frame_begin(session);
	session_put(session, 0, 4);	/* protocol version */
	session_put(session, 0, 8);	/* last zxid seen */
	session_put(session, TIMEOUT_MS, 4);
	session_put(session, 0, 8);	/* session id */
	session_put_bytes(session, password, sizeof(password));
	session_put(session, 0, 1);	/* read-only */
	session_end(session);
	session_flush(session);
}

void session_await_open(struct session *session)
{
	struct reply reply;

	while (!frame_next(session, &reply))
		session_read(session);
	reply_get(&reply, 4);
	if (!reply_get(&reply, 4))
		fail("the server has refused a session");
}

void session_close(struct session *session)
{
	session_begin(session, CLOSE_SESSION);
	session_end(session);
	session_flush(session);
}
