// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>
#include "anonymous.h"
#include "connection.h"
#include "gateway/dialect.h"
#include "gateway/gateway.h"
#include "origin.h"
#include "probation.h"
#include "tls.h"
#include "tls_files.h"

#define READ_SIZE 65536
#define EVENTS	  128
/* So few bytes, such as a ping or a renewal, do not wait for busy connections. */
#define LIGHT	  512

/* In instructions: to copy a byte and encrypt or decrypt it; to end a connection. */
#define BYTE_WORK 4
#define END_WORK  50000

static void connection_resume(struct task *task);

static void want(struct connection *connection, int how)
{
	struct epoll_event event = {
		.events = (connection->paused ? 0 : EPOLLIN) | (connection->blocked ? EPOLLOUT : 0),
		.data.ptr = connection,
	};

	/* Even without events, epoll would keep reporting a hang-up. */
	if (connection->task.queued)
		event.events = EPOLLONESHOT;
	if (epoll_ctl(connection->wire->epoll, how, connection->fd, &event))
		connection->failed = true;
}

struct connection *connection_new(struct wire *wire, int fd)
{
	struct connection *connection = calloc(1, sizeof(*connection));

	if (connection) {
		connection->wire = wire;
		connection->fd = fd;
		connection->task.run = connection_resume;
		want(connection, EPOLL_CTL_ADD);
	}
	if (!connection || connection->failed) {
		free(connection);
		close(fd);
		return NULL;
	}
	connection->next = wire->connections;
	connection->link = &wire->connections;
	if (connection->next)
		connection->next->link = &connection->next;
	wire->connections = connection;
	connection->surplus = wire->counters.connections >= wire->counters.connections_limit;
	wire->counters.connections++;
	wire->counters.accepted++;
	anonymous_begin(connection);
	return connection;
}

struct connection *connection_accept(struct wire *wire, int fd, enum wire_kind kind)
{
	struct connection *connection = connection_new(wire, fd);

	if (!connection || kind == WIRE_PLAIN)
		return connection;
	connection->monitor = kind == WIRE_MONITOR;
	if (kind == WIRE_TLS && !tls_begin(connection))
		connection_break(connection);
	else
		probation_begin(connection);
	return connection;
}

void connection_dirty(struct connection *connection)
{
	if (connection->dirty)
		return;
	connection->dirty = true;
	connection->next_dirty = connection->wire->dirty;
	connection->wire->dirty = connection;
}

void connection_roomy(struct connection *connection)
{
	struct wire *wire = connection->wire;

	if (connection->roomy)
		return;
	if (!wire->roomy)
		sd_event_source_set_enabled(wire->later, SD_EVENT_ONESHOT);
	connection->roomy = true;
	connection->next_roomy = wire->roomy;
	wire->roomy = connection;
}

void connection_pause(struct connection *connection, bool paused)
{
	if (connection->paused == paused || connection->failed)
		return;
	connection->paused = paused;
	want(connection, EPOLL_CTL_MOD);
	if (connection->failed)
		connection_break(connection);
}

static bool is_established(const struct connection *connection)
{
	return !connection->tls || tls_is_open(connection);
}

static void connection_postpone(struct connection *connection, uint32_t events)
{
	connection->missed |= events;
	if (connection->task.queued)
		return;
	if (is_established(connection))
		pace_queue(&connection->task);
	else
		pace_queue_apart(&connection->task);
	want(connection, EPOLL_CTL_MOD);
}

void connection_keep(struct connection *connection, ssize_t length)
{
	connection->kept += length;
	connection->wire->waiting += length;
}

bool connection_fits(const struct connection *connection, size_t length)
{
	return connection->wire->waiting + connection->kept +
		       connection->out.length + length <=
	       WIRE_MOST;
}

bool connection_surplus(struct connection *connection)
{
	const struct wire *wire = connection->wire;

	/* Other anonymous ones do not count. */
	if (wire->counters.connections - wire->n_anonymous + connection->anonymous <=
	    origin_limit(connection->origin, wire))
		connection->surplus = false;
	return connection->surplus;
}

static void unlist(struct connection *connection)
{
	struct connection **at;

	for (at = &connection->wire->dirty; connection->dirty && *at;
	     at = &(*at)->next_dirty)
		if (*at == connection) {
			*at = connection->next_dirty;
			break;
		}
	for (at = &connection->wire->roomy; connection->roomy && *at;
	     at = &(*at)->next_roomy)
		if (*at == connection) {
			*at = connection->next_roomy;
			break;
		}
	*connection->link = connection->next;
	if (connection->next)
		connection->next->link = connection->link;
}

void connection_end(struct connection *connection)
{
	/* close() does not do this while a child that is starting has a copy of the socket. */
	epoll_ctl(connection->wire->epoll, EPOLL_CTL_DEL, connection->fd, NULL);
	close(connection->fd);
	probation_end(connection);
	anonymous_end(connection);
	if (connection->session)
		connection->protocol->end(connection->session);
	/* Calls that ended have made it dirty once more. */
	unlist(connection);
	pace_cancel(&connection->task);
	pace_spend(END_WORK);
	if (connection->tls)
		tls_end(connection);
	buffer_free(&connection->out);
	buffer_free(&connection->sealed);
	connection->wire->waiting -= connection->counted;
	connection->wire->counters.connections--;
	origin_put(connection->origin);
	free(connection->peer);
	free(connection);
}

/* The loop will say that it is closed. */
void connection_break(struct connection *connection)
{
	connection->failed = true;
	shutdown(connection->fd, SHUT_RDWR);
}

static size_t unsent(const struct connection *connection)
{
	return connection->out.length + connection->sealed.length;
}

/* Returns false if the socket takes no more. */
static bool write_out(struct connection *connection)
{
	struct buffer *out = &connection->out;
	ssize_t n;

	if (connection->tls && !out->failed) {
		tls_seal(connection);
		out = &connection->sealed;
	}
	if (out->failed) {
		connection_break(connection);
		return false;
	}
	n = send(connection->fd, buffer_at(out), out->length,
		 MSG_NOSIGNAL | MSG_DONTWAIT);
	if (n < 0) {
		if (errno != EAGAIN && errno != EINTR)
			connection_break(connection);
		return false;
	}
	connection->wire->counters.sent += n;
	pace_spend(BYTE_WORK * n);
	buffer_drop(out, n);
	return !out->length;
}

void connection_hang_up(struct connection *connection)
{
	if (connection->tls && !connection->failed && !unsent(connection) &&
	    tls_close(connection))
		write_out(connection);
	connection_break(connection);
}

static void flush(struct connection *connection)
{
	const bool was_blocked = connection->blocked;
	bool more, later;

	if (connection->failed)
		return;
	/* What did not fit into one round is made in the next. */
	do {
		if (connection->session &&
		    !connection->protocol->fill(connection->session))
			connection->last = true;
		more = unsent(connection) || connection->out.failed || connection->sealed.failed ||
		       (connection->last && connection->tls && tls_close(connection));
		later = unsent(connection) >= CONNECTION_OUT;
		connection->blocked = more && !write_out(connection);
		later = later && !connection->blocked && pace_spent();
	} while (more && !connection->blocked && !later);
	connection->wire->waiting += unsent(connection) - connection->counted;
	connection->counted = unsent(connection);
	anonymous_weigh(connection);
	if (connection->failed)
		return;
	if (later) {
		connection_postpone(connection, EPOLLOUT);
		return;
	}
	if (connection->blocked != was_blocked)
		want(connection, EPOLL_CTL_MOD);
	/* A client that still sends its request has to read why that is refused. */
	if (connection->last && !connection->blocked)
		shutdown(connection->fd,
			 connection->protocol == &http1 ? SHUT_WR : SHUT_RDWR);
}

static int flush_all(sd_event_source *source, void *context)
{
	struct wire *wire = context;
	struct connection *connection;

	(void)source;
	pace_begin_turn();
	while (wire->dirty) {
		connection = wire->dirty;
		wire->dirty = connection->next_dirty;
		connection->dirty = false;
		flush(connection);
	}
	return 0;
}

static bool begin(struct connection *connection, const uint8_t *bytes,
		  size_t length)
{
	const uint8_t *preface = (const uint8_t *)dialect.preface;
	const size_t n = connection->n_early, size = strlen(dialect.preface);
	size_t i;

	for (i = 0; i < length && n + i < size; i++)
		if (bytes[i] != preface[n + i])
			break;
	if (i == length && n + i < size) {
		connection->n_early = n + i;
		return true;
	}
	connection->protocol = n + i == size && !connection->monitor ? dialect.protocol : &http1;
	connection->session = connection->protocol->start(connection);
	return connection->session &&
	       (!n ||
		connection->protocol->take(connection->session, preface, n));
}

static bool take(struct connection *connection, const uint8_t *bytes,
		 size_t length)
{
	if (!connection->session) {
		if (!begin(connection, bytes, length))
			return false;
		if (!connection->session)
			return true;
	}
	return connection->protocol->take(connection->session, bytes, length);
}

static void take_event(struct connection *connection, uint32_t events)
{
	static uint8_t bytes[READ_SIZE];
	ssize_t n;

	if (connection->failed) {
		connection_end(connection);
		return;
	}
	/* The writing itself comes too late to hold back other connections. */
	if (events & EPOLLOUT)
		pace_spend(BYTE_WORK * CONNECTION_OUT);
	if (events & ~EPOLLOUT) {
		n = recv(connection->fd, bytes, sizeof(bytes), MSG_DONTWAIT);
		if (!n || (n < 0 && errno != EAGAIN && errno != EINTR)) {
			if (connection->tls)
				tls_abandon(connection,
					    "the client hung up: does it trust this server's certificate?");
			connection_end(connection);
			return;
		}
		if (n > 0 && !connection->last) {
			connection->wire->counters.received += n;
			connection->bulky = n > LIGHT;
			pace_spend(BYTE_WORK * n);
			if (!(connection->tls ? tls_take(connection, bytes, n, take) :
						take(connection, bytes, n)))
				connection->last = true;
		}
		if (n > 0)
			probation_received(connection, n);
		anonymous_weigh(connection);
	}
	connection_dirty(connection);
}

static void connection_resume(struct task *task)
{
	struct connection *connection = owner_of(task, struct connection, task);
	uint32_t events = connection->missed;
	struct wire *wire = connection->wire;
	const bool owed = connection->owed;

	connection->missed = 0;
	connection->owed = false;
	want(connection, EPOLL_CTL_MOD);
	if (owed)
		connection->protocol->room(connection->session);
	if (connection->paused)
		events &= ~EPOLLIN;
	take_event(connection, events);
	anonymous_free_memory(wire);
}

static bool is_light(const struct connection *connection, uint32_t events)
{
	int length;

	return events == EPOLLIN && !connection->bulky && is_established(connection) &&
	       !ioctl(connection->fd, FIONREAD, &length) && length && length <= LIGHT;
}

static int take_events(sd_event_source *source, int fd, uint32_t revents,
		       void *context)
{
	struct epoll_event events[EVENTS];
	const int n = epoll_wait(fd, events, EVENTS, 0);
	struct connection *connection;
	int i;

	(void)source;
	(void)revents;
	for (i = 0; i < n; i++) {
		connection = events[i].data.ptr;
		if (connection->task.queued ||
		    (pace_spent() && !is_light(connection, events[i].events))) {
			connection_postpone(connection, events[i].events);
			continue;
		}
		take_event(connection, events[i].events);
		/* The other events may be of freed connections. The rest come again. */
		if (anonymous_free_memory(context))
			break;
	}
	return 0;
}

static int tell_room(sd_event_source *source, void *context)
{
	struct wire *wire = context;
	struct connection *connection;

	(void)source;
	while (wire->roomy) {
		connection = wire->roomy;
		wire->roomy = connection->next_roomy;
		connection->roomy = false;
		if (pace_spent()) {
			connection->owed = true;
			connection_postpone(connection, 0);
		} else {
			connection->protocol->room(connection->session);
		}
	}
	return 0;
}

int wire_start(struct gateway *gateway, char *error, size_t size)
{
	struct wire *wire = calloc(1, sizeof(*wire));
	int result = -ENOMEM;

	if (!wire)
		goto fail;
	gateway->wire = wire;
	wire->gateway = gateway;
	wire->counters.connections_limit = dialect.connections;
	TAILQ_INIT(&wire->anonymous);
	TAILQ_INIT(&wire->probation);
	wire->epoll = epoll_create1(EPOLL_CLOEXEC);
	result = -errno;
	if (wire->epoll < 0)
		goto fail;
	result = sd_event_add_io(gateway->event, &wire->source, wire->epoll,
				 EPOLLIN, take_events, wire);
	if (result >= 0)
		result = sd_event_source_set_prepare(wire->source, flush_all);
	if (result >= 0)
		result = sd_event_add_defer(gateway->event, &wire->later,
					    tell_room, wire);
	if (result >= 0)
		result = sd_event_source_set_enabled(wire->later, SD_EVENT_OFF);
	if (result >= 0)
		result = pace_start(gateway->event);
	if (result >= 0)
		return 0;
fail:
	snprintf(error, size, "cannot wait for clients: %s", strerror(-result));
	return -1;
}

void wire_use_tls(struct wire *wire, struct tls_files *files)
{
	struct connection *connection;

	/* Sessions keep the old credentials alive, but only the newest list is consulted. */
	if (wire->tls_files) {
		free(wire->tls_files->revoked);
		wire->tls_files->revoked = NULL;
		wire->tls_files->n_revoked = 0;
		tls_files_put(wire->tls_files);
	}
	wire->tls_files = files;
	wire->counters.tls_expires = files->valid_until;
	for (connection = wire->connections; connection; connection = connection->next)
		if (connection->tls && !connection->failed && tls_now_revoked(connection))
			connection_break(connection);
}

void wire_leave(struct wire *wire)
{
	struct connection *connection;

	wire->leaving = true;
	for (connection = wire->connections; connection;
	     connection = connection->next) {
		if (connection->session)
			connection->protocol->leave(connection->session);
		connection_dirty(connection);
	}
}

bool wire_busy(const struct wire *wire)
{
	return wire->calls || wire->waiting || wire->dirty || !pace_idle();
}

void wire_no_leader(struct wire *wire)
{
	struct connection *connection;

	for (connection = wire->connections; connection;
	     connection = connection->next)
		if (connection->session && connection->protocol->no_leader)
			connection->protocol->no_leader(connection->session);
}

void wire_stop(struct gateway *gateway)
{
	struct wire *wire = gateway->wire;

	if (!wire)
		return;
	flush_all(NULL, wire);
	while (wire->connections) {
		if (wire->connections->tls)
			connection_hang_up(wire->connections);
		connection_end(wire->connections);
	}
	pace_stop();
	tls_files_put(wire->tls_files);
	wire->tls_files = NULL;
	wire->probation_clock = sd_event_source_disable_unref(wire->probation_clock);
	sd_event_source_disable_unref(wire->clock);
	sd_event_source_disable_unref(wire->later);
	sd_event_source_disable_unref(wire->source);
	wire->clock = wire->later = wire->source = NULL;
	if (wire->epoll >= 0)
		close(wire->epoll);
	wire->epoll = -1;
}
