/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_CONNECTION_H
#define _PAXOS_ETCD_CONNECTION_H

/* One client's socket, whichever protocol it speaks. */

#include <sys/types.h>
#include "gateway/buffer.h"
#include "pace.h"
#include "wire.h"

/* Output that is made at a time; the rest stays where it waits. */
#define CONNECTION_OUT (256 << 10)

/**
 * struct protocol - what a connection speaks
 * @start: returns its session, or NULL without memory
 * @take: bytes have come. False: the client has done something that ends the
 *        connection, once what waits is written
 * @fill: add to the connection's @out, up to about CONNECTION_OUT. False: nothing will
 *        ever follow. Must not call services
 * @room: the client has read: tell those that hold back
 * @exceeds: do its requests, complete or not, take more than so many bytes?
 * @leave: the server stops: begin nothing new
 * @no_leader: end calls that need one. NULL: there are none
 * @end: the connection is gone
 */
struct protocol {
	void *(*start)(struct connection *connection);
	bool (*take)(void *session, const uint8_t *bytes, size_t length);
	bool (*fill)(void *session);
	void (*room)(void *session);
	bool (*exceeds)(void *session, size_t size);
	void (*leave)(void *session);
	void (*no_leader)(void *session);
	void (*end)(void *session);
};

extern const struct protocol http1, http2;

/**
 * struct connection - of a client
 * @peer: the common name in the client's certificate, which was verified; or NULL
 * @origin: NULL unless it came from a listener
 * @audience: of that listener; AUDIENCE_CHOSEN unless settings_unguarded()
 * @tls: NULL for plain text
 * @monitor: it came to MetricsListen: HTTP/1 only, and the dialect must serve no data
 * @protocol: NULL until the first bytes tell
 * @n_early: how many letters of the dialect's preface those were
 * @out: what the socket did not take yet
 * @sealed: with TLS, what has left @out and is encrypted
 * @counted: part of the wire's @waiting that is for it
 * @kept: and part that the protocol keeps until there is room in @out
 * @blocked: waits until the socket takes more
 * @paused: the socket is not read
 * @last: ends once @out is written
 * @failed: ends in the next turn
 * @surplus: see connection_surplus()
 * @anonymous: see anonymous.h; @heavy: and its requests exceed ANONYMOUS_MEMORY
 * @bulky: its last read was long, so a few more bytes may complete a large request
 * @dirty, @roomy: in these lists of the wire
 * @task: queued while it waits for a later turn. It then gets the @missed events of epoll, and
 *        @room if that is @owed
 * @deadline: of its probation, during which it has @received so many bytes; 0: it has none
 */
struct connection {
	struct wire *wire;
	int fd;
	char *peer;
	struct origin *origin;
	enum wire_audience audience;
	struct tls *tls;
	bool monitor;
	const struct protocol *protocol;
	void *session;
	uint8_t n_early;
	bool blocked;
	bool paused;
	bool last;
	bool failed;
	bool dirty;
	bool roomy;
	bool surplus;
	bool anonymous;
	bool heavy;
	bool bulky;
	bool owed;
	uint32_t missed;
	struct task task;
	struct buffer out;
	struct buffer sealed;
	size_t counted;
	size_t kept;
	struct connection *next;
	struct connection **link;
	struct connection *next_dirty;
	struct connection *next_roomy;
	TAILQ_ENTRY(connection) among_anonymous;
	TAILQ_ENTRY(connection) on_probation;
	uint64_t deadline;
	size_t received;
};

/* Take over @fd, a connected socket that does not block. NULL: it is closed. */
struct connection *connection_new(struct wire *wire, int fd);
/* The same for a client of a listener. */
struct connection *connection_accept(struct wire *wire, int fd, enum wire_kind kind);
/* There may be something to write when the turn ends. */
void connection_dirty(struct connection *connection);
/* Have @room called. */
void connection_roomy(struct connection *connection);
/* Stop or resume reading. What was read already may still come. */
void connection_pause(struct connection *connection, bool paused);
/* Close and free it now. Not for methods and protocols, which may still use it. */
void connection_end(struct connection *connection);
/* End it in the next turn: the client must see that something is missing. */
void connection_break(struct connection *connection);
/* The same, but in good order if all output is written. */
void connection_hang_up(struct connection *connection);
/* The protocol keeps @length more bytes for the client, or less. */
void connection_keep(struct connection *connection, ssize_t length);
/*
 * May @length more bytes wait for the client? What waits for it already must be left for
 * others, too: so one that does not read does not take all.
 */
bool connection_fits(const struct connection *connection, size_t length);
/* There are too many clients, and this one came last: its calls are refused. */
bool connection_surplus(struct connection *connection);

#endif
