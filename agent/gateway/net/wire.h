/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_WIRE_H
#define _PAXOS_ETCD_WIRE_H

/*
 * The clients: their connections, and the calls that come through them.
 *
 *	listen.c -> connection.c -> http2.c (gRPC) or http1.c -> call.c -> methods
 *
 * What is answered in one turn of the loop is written before the loop waits again, with
 * one write for each connection. Services are never called from there.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>
#include <systemd/sd-event.h>
#include "base/metrics.h"
#include "gateway/settings.h"

#define WIRE_METHODS  64
#define WIRE_STATUSES 17	/* of enum grpc_status */

/* Above what etcd's clients use. Each one that is exceeded gives an error. */
#define WIRE_CONNECTIONS 4096		/* the usual dialect.connections */
#define WIRE_SURPLUS	 64		/* more, which are told so */
#define WIRE_STREAMS	 16384		/* of one connection */
#define WIRE_REQUEST	 (2 << 20)	/* bytes; etcd: 1.5 MiB and what is around them */
#define WIRE_TOKEN	 2048		/* bytes; the rest is cut off */
#define WIRE_BODY	 (3 << 20)	/* of HTTP/1, where bytes are in base64 */
#define WIRE_STREAM_FULL (1 << 20)	/* answers that wait for one call's client */
#define WIRE_FULL	 (256 << 20)	/* and those for all clients */
#define WIRE_STREAM_HELD (8 << 20)	/* parts of a response whose length is not known yet */
#define WIRE_HELD	 (64 << 20)	/* none is held while more waits for all clients */
#define WIRE_MOST	 (512UL << 20)	/* never more than that: connection_fits() */

struct gateway;
struct connection;
struct call;
struct gate;
struct tls_files;

/* What a listening socket serves. */
enum wire_kind {
	WIRE_PLAIN,
	WIRE_TLS,
	WIRE_MONITOR,	/* MetricsListen */
};

/* Who can connect to one. */
enum wire_audience {
	AUDIENCE_CHOSEN,	/* those who may open the unix socket, or have a certificate */
	AUDIENCE_LOCAL,		/* every user of this host */
	AUDIENCE_ANYONE,
};

/* What metrics.c reads from another thread. */
struct wire_counters {
	uint64_t connections;
	uint64_t connections_limit;
	uint64_t accepted;
	uint64_t evicted;		/* anonymous.h */
	uint64_t received;
	uint64_t sent;
	uint64_t tls_failures;		/* of handshakes */
	uint64_t tls_expires;		/* the certificate in use, in Unix time; 0: no TLS */
	uint64_t tls_reload_failed;	/* 1 if the last reload did */
	uint64_t store_quota;		/* 0: none */
	uint64_t store_used;		/* below Prefix, if store_measured: usage.h */
	uint64_t store_measured;
	uint64_t runs_as_root;		/* set once, at the start */
	uint64_t scraped;		/* set by metrics.c */
	uint64_t started[WIRE_METHODS];
	uint64_t calls[WIRE_METHODS][WIRE_STATUSES];
	uint64_t puts, deletes, watches;
	uint64_t writes_failed;
	struct metrics_times writes;
	struct metrics_times handling[WIRE_METHODS];
};

/**
 * struct wire - all clients
 * @gate: admits requests; NULL: all
 * @epoll: their sockets; itself a source of the gateway's loop
 * @later: runs what must not be done just before the loop waits
 * @clock: runs while there are @timed calls
 * @connections: all
 * @dirty: those that have something to write, or may have
 * @roomy: those with calls that may go on
 * @timed: calls with a deadline
 * @anonymous: @n_anonymous connections, oldest first
 * @probation: @n_probation connections, oldest first, and the @probation_clock that ends them
 * @tls_files: for new TLS connections, or NULL
 * @listeners: @n_listeners sockets; those for clients are @given by systemd or not
 * @audience: the widest of those for clients
 * @waiting: bytes of answers that clients have not read yet
 * @calls: under way
 * @need_leader: how many of them end when this host has lost the group
 * @leaving: no new calls
 */
struct wire {
	struct gateway *gateway;
	const struct gate *gate;
	int epoll;
	sd_event_source *source;
	sd_event_source *later;
	sd_event_source *clock;
	struct connection *connections;
	struct connection *dirty;
	struct connection *roomy;
	struct call *timed;
	TAILQ_HEAD(anonymous, connection) anonymous;
	unsigned int n_anonymous;
	TAILQ_HEAD(probation, connection) probation;
	unsigned int n_probation;
	sd_event_source *probation_clock;
	struct tls_files *tls_files;
	struct listener {
		struct wire *wire;
		sd_event_source *source;
		enum wire_kind kind;
		enum wire_audience audience;
	} listeners[2 * SETTINGS_LIST];
	unsigned int n_listeners;
	enum wire_audience audience;
	bool given;
	size_t waiting;
	unsigned int calls;
	unsigned int need_leader;
	bool leaving;
	struct wire_counters counters;
};

/* 0, or -1 with a sentence in @error. */
int wire_start(struct gateway *gateway, char *error, size_t size);
/* Take over @files for new connections, and end those whose certificates they revoke. */
void wire_use_tls(struct wire *wire, struct tls_files *files);
/* No new connections and calls; those that wait for events end. */
void wire_leave(struct wire *wire);
/* Is a call under way, or its answer? */
bool wire_busy(const struct wire *wire);
/* This host has lost the group: those that need a leader end. */
void wire_no_leader(struct wire *wire);
/* Ends what is left. */
void wire_stop(struct gateway *gateway);

#endif
