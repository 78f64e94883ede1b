// SPDX-License-Identifier: GPL-2.0
/*
 * Connections. TCP delivers in order when the network passes both ways, and otherwise tries
 * again with Linux's back-off. An end of a connection stays allocated for its peer.
 */

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include "network.h"
#include "process.h"

#define WINDOW		(256 << 10)
#define SEGMENT_MAX	(32 << 10)
#define RETRY_FIRST	(200 * MILLISECOND)
#define RETRY_SYN	SECOND
#define RETRY_MAX	(120 * SECOND)
#define RETRIES_MAX	15
#define SYN_RETRIES_MAX	6

enum state { FRESH, LISTENING, CONNECTING, OPEN, RESET };

/**
 * struct stream - an end of a connection, or a listener
 * @boot: of its host. The next one ends a TCP connection, and so does a revert
 * @waiting: the connections that a listener has not accepted, linked by @behind
 * @finishing: it sends no more, which the peer knows as @finished
 * @retries: of the first of what is @unsent
 */
struct stream {
	struct socket_file socket;
	enum state state;
	unsigned int boot, backlog, retries;
	struct stream *peer, *waiting, *behind;
	bool finishing, finished;
	struct packets unsent;
	struct alarm transmit;
};

static void stream_reset(struct stream *stream, int error)
{
	stream->state = RESET;
	stream->socket.error = error;
	while (stream->unsent.first)
		free(packets_take(&stream->unsent));
	waiters_wake(&stream->socket.file.waiters);
}

static bool stream_is_gone(const struct stream *stream)
{
	return !stream->socket.file.opens || stream->state == RESET ||
	       (stream->boot != stream->socket.host->boots && stream->socket.local.any.sa_family != AF_UNIX);
}

/* Hand all that is unsent to the peer. */
static void stream_deliver(struct stream *stream)
{
	struct stream *peer = stream->peer;

	if (stream_is_gone(peer) && stream->unsent.first) {
		stream_reset(stream, ECONNRESET);
		return;
	}
	if (stream_is_gone(peer))
		return;
	while (stream->unsent.first)
		packets_add(&peer->socket.received,
			    packet_move(packets_take(&stream->unsent), peer->socket.host));
	peer->finished = stream->finishing;
	waiters_wake(&peer->socket.file.waiters);
}

/* Give the listener at @host the other end. */
static int stream_introduce(struct stream *stream, struct host *host)
{
	struct socket_file *socket = &stream->socket;
	struct stream *listener = (void *)socket_find(host, socket->type, &socket->remote, NULL);
	struct stream *peer, **link;
	unsigned int n = 0;

	if (!listener || listener->state != LISTENING)
		return -ECONNREFUSED;
	for (link = &listener->waiting; *link; link = &(*link)->behind)
		n++;
	if (n > listener->backlog)
		return -EAGAIN;
	peer = (void *)ON_HOST(host, stream_socket(socket->remote.any.sa_family, socket->type));
	peer->socket.local = socket->remote;
	peer->socket.remote = socket->local;
	peer->socket.peer_pid = socket->peer_pid;
	socket->peer_pid = listener->socket.peer_pid;
	peer->peer = stream;
	stream->peer = peer;
	peer->state = OPEN;
	stream->state = OPEN;
	*link = peer;
	waiters_wake(&listener->socket.file.waiters);
	waiters_wake(&socket->file.waiters);
	return 0;
}

/* The host at the other end, if a segment gets there now and its answer back. */
static struct host *stream_route(const struct socket_file *socket)
{
	struct host *host = network_route(this_host, socket->remote.in.sin_addr.s_addr, TRAFFIC_TCP);

	if (!host || host->paused_until > world_now || one_in(network.loss_one_in) ||
	    network_route(host, socket->local.in.sin_addr.s_addr, TRAFFIC_TCP) != this_host)
		return NULL;
	return host;
}

static void stream_transmit(struct alarm *alarm)
{
	struct stream *stream = PARENT(alarm, struct stream, transmit);
	const bool connecting = stream->state == CONNECTING;
	struct host *host = stream_route(&stream->socket);
	int error = host ? 0 : -EAGAIN;

	if (stream->state == RESET || (connecting && !stream->socket.file.opens))
		return;
	if (host && stream->boot != this_host->boots)
		error = -ECONNRESET;
	else if (host && connecting)
		error = stream_introduce(stream, host);
	else if (host && host != stream->peer->socket.host)
		error = -ECONNRESET;
	else if (host)
		stream_deliver(stream);
	if (error == -EAGAIN && stream->retries < (connecting ? SYN_RETRIES_MAX : RETRIES_MAX))
		alarm_set(alarm, world_now + MIN((connecting ? RETRY_SYN : RETRY_FIRST) << stream->retries++,
						 RETRY_MAX));
	else if (error)
		stream_reset(stream, error == -EAGAIN ? ETIMEDOUT : -error);
	else
		stream->retries = 0;
}

static void stream_push(struct stream *stream)
{
	if (stream->socket.local.any.sa_family == AF_UNIX)
		stream_deliver(stream);
	else if (!stream->transmit.position)
		alarm_set(&stream->transmit, world_now + network_delay());
}

static int stream_connect(struct socket_file *socket, const struct sockaddr *address, socklen_t size)
{
	struct stream *stream = (void *)socket;

	if (stream->state != FRESH)
		return -EISCONN;
	memcpy(&socket->remote, address, size);
	socket->peer_pid = this_process->pid;
	if (address->sa_family == AF_UNIX)
		return stream_introduce(stream, this_host);
	if (!(socket->file.flags & SOCK_NONBLOCK))
		fail("blocking TCP connections are not simulated");
	socket_bind_any(socket);
	socket->local.in.sin_addr.s_addr = socket->local.in.sin_addr.s_addr ?: this_host->address;
	stream->state = CONNECTING;
	stream_push(stream);
	return -EINPROGRESS;
}

static size_t stream_room(const struct stream *stream)
{
	const size_t used = stream->unsent.bytes + stream->peer->socket.received.bytes;

	return used < WINDOW ? WINDOW - used : 0;
}

static int stream_take_error(struct socket_file *socket)
{
	const int error = socket->error;

	socket->error = 0;
	return -error;
}

static ssize_t stream_send(struct socket_file *socket, const struct msghdr *message)
{
	struct stream *stream = (void *)socket;
	struct packet *packet;
	ssize_t size;

	if (stream->state == RESET || stream->finishing ||
	    (socket->type == SOCK_SEQPACKET && stream->finished))
		return stream_take_error(socket) ?: -EPIPE;
	if (stream->state != OPEN)
		return stream->state == CONNECTING ? -EAGAIN : -ENOTCONN;
	if (!stream_room(stream))
		return -EAGAIN;
	packet = packet_gather(message, socket->type == SOCK_STREAM ?
					MIN(stream_room(stream), 1 + draw(4 * SEGMENT_MAX)) : SIZE_MAX);
	size = packet->size;
	packets_add(&stream->unsent, packet);
	stream_push(stream);
	return size;
}

static ssize_t stream_receive(struct socket_file *socket, struct msghdr *message, int flags)
{
	struct stream *stream = (void *)socket;
	struct packet *packet = socket->received.first;
	size_t n;

	if (!packet && (stream->finished || stream->state == RESET))
		return stream_take_error(socket);
	if (!packet)
		return stream->state == OPEN || stream->state == CONNECTING ? -EAGAIN : -ENOTCONN;
	n = message_scatter(message, packet->bytes + packet->taken, packet->size - packet->taken, flags);
	if (flags & MSG_PEEK)
		return n;
	packet->taken += n;
	if (socket->type == SOCK_SEQPACKET || packet->taken == packet->size) {
		free(packets_take(&socket->received));
		if (!stream_is_gone(stream->peer))
			waiters_wake(&stream->peer->socket.file.waiters);
	}
	return n;
}

static short stream_poll(struct socket_file *socket)
{
	const struct stream *stream = (void *)socket;

	switch (stream->state) {
	case LISTENING:
		return stream->waiting ? POLLIN : 0;
	case CONNECTING:
		return 0;
	case OPEN:
		return (socket->received.first || stream->finished ? POLLIN : 0) |
		       (stream_room(stream) ? POLLOUT : 0) | (stream->finished ? POLLRDHUP : 0) |
		       (stream->finished && socket->type == SOCK_SEQPACKET ? POLLHUP : 0);
	default:
		return POLLIN | POLLOUT | POLLHUP;
	}
}

static void stream_close(struct socket_file *socket)
{
	struct stream *stream = (void *)socket, *waiting;

	while ((waiting = stream->waiting)) {
		stream->waiting = waiting->behind;
		file_put(&waiting->socket.file);
	}
	if (stream->state == LISTENING)
		stream->state = FRESH;
	stream->finishing = true;
	if (stream->state == OPEN)
		stream_push(stream);
}

static const struct socket_ops stream_ops = {
	.bind = socket_bind,
	.connect = stream_connect,
	.send = stream_send,
	.receive = stream_receive,
	.poll = stream_poll,
	.close = stream_close,
};

struct socket_file *stream_socket(int family, int type)
{
	struct stream *stream = socket_new(&stream_ops, type, sizeof(*stream));

	stream->socket.file.pins++;
	stream->socket.local.any.sa_family = family;
	stream->socket.local_size = sizeof(stream->socket.local.in);
	stream->boot = this_host->boots;
	stream->transmit = (struct alarm){ .ring = stream_transmit, .host = this_host };
	return &stream->socket;
}

LIBC(int, socketpair, int family, int type, int protocol, int *fds)
{
	const int kind = type & ~(SOCK_CLOEXEC | SOCK_NONBLOCK);
	struct stream *ends[] = { (void *)stream_socket(family, kind), (void *)stream_socket(family, kind) };

	for (int i = 0; i < 2; i++) {
		ends[i]->peer = ends[!i];
		ends[i]->state = OPEN;
		ends[i]->socket.remote.any.sa_family = family;
		fds[i] = file_install(&ends[i]->socket.file, type);
	}
	return 0;
}

static struct stream *stream_of(int fd)
{
	struct socket_file *socket = file_of(fd, &socket_file_ops);

	return socket && socket->ops == &stream_ops ? (void *)socket : NULL;
}

LIBC(int, listen, int fd, int backlog)
{
	struct stream *stream = stream_of(fd);

	if (!stream)
		return libc_result(-EBADF);
	stream->state = LISTENING;
	stream->backlog = backlog;
	stream->socket.peer_pid = this_process->pid;
	return 0;
}

LIBC(int, accept4, int fd, struct sockaddr *address, socklen_t *size, int flags)
{
	struct stream *listener, *stream;

	process_call();
	do {
		listener = stream_of(fd);
		if (!listener || listener->state != LISTENING || address)
			return libc_result(listener ? -EINVAL : -EBADF);
	} while (!listener->waiting && file_await(&listener->socket.file, FOREVER));
	stream = listener->waiting;
	if (!stream)
		return libc_result(-EAGAIN);
	listener->waiting = stream->behind;
	return file_install(&stream->socket.file, flags);
}

/* The programs shut down only both directions. */
LIBC(int, shutdown, int fd, int how)
{
	struct stream *stream = stream_of(fd);

	if (!stream)
		return libc_result(-EBADF);
	socket_unbind(&stream->socket);
	stream_close(&stream->socket);
	stream->finished = true;
	waiters_wake(&stream->socket.file.waiters);
	return 0;
}
