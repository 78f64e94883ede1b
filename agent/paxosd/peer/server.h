/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_PEER_SERVER_H
#define _PAXOSD_PEER_SERVER_H

/*
 * The serve thread accepts and authenticates connections from other agents, and passes each
 * request to the handler of its type. A connection has one request at a time.
 */

#include "peer/frame.h"
#include "peer/links.h"

#define GUESTS_MAX	8
#define ASK_SIZE	(FRAME_OVERHEAD_MAX + PAXOS_KV_KEY_MAX)
_Static_assert(PAXOS_KV_KEY_MAX >= sizeof(struct frame_hello), "the longest");
_Static_assert(PAXOS_KV_KEY_MAX >= LEASE_TIMES_MAX * sizeof(struct lease_question),
	       "the longest");

/**
 * struct guest - a connection from another member
 * @fd, @link: the socket, and on which link it is; -1: this entry is free
 * @index: below GUESTS_MAX, for the handlers' own state
 * @claims: the member that its HELLO names, 0: there was no HELLO
 * @stranger: that is not a member
 * @id: @claims, after guest_identify(); else 0
 * @moved: when it connected, or when bytes last went in or out
 * @handler: of its last request. That sets the next three:
 * @pending: the answer is not complete
 * @awaits: instead, a descriptor that will become readable when it can go on, or -1. The
 *	connection is not closed before.
 * @expendable: it can connect again at any time
 * @asks: frames from it
 * @answers: frames to it
 * @keys: from the key that it has, if this host has two
 * @in: the frame that is being received
 * @in_size: bytes of it that have arrived
 * @out: the frame that is being sent; @out_size bytes from @out_at on are left
 */
struct guest {
	int fd;
	enum link link;
	unsigned int index;
	uint8_t claims;
	bool stranger;
	uint8_t id;
	uint64_t moved;
	const struct peer_handler *handler;
	bool pending;
	int awaits;
	bool expendable;
	struct frame_way asks;
	struct frame_way answers;
	struct frame_keys keys;
	uint8_t in[FRAME_ROOM + ASK_SIZE];
	size_t in_size;
	uint8_t *out;
	size_t out_at;
	size_t out_size;
};

/**
 * struct peer_handler - answers some kinds of request; only @types and @take are required
 * @types: by 1 << enum frame_type
 * @admits: may a stranger ask this?
 * @take: a request. A fault is logged, and ends the connection.
 * @resume: queue the next frame of a pending answer, if it is ready. -1 ends the connection.
 * @close: called at the end of every connection
 * @prepare: called before each wait; returns the most ms to wait, or -1
 */
struct peer_handler {
	uint32_t types;
	bool (*admits)(const struct guest *guest, const struct frame *frame);
	enum frame_fault (*take)(struct guest *guest, const struct frame *frame);
	int (*resume)(struct guest *guest);
	void (*close)(struct guest *guest);
	int (*prepare)(const struct guest guests[GUESTS_MAX]);
};

/* Serve until the agent stops. @handlers ends with NULL. */
void server_run(const struct peer_handler *const handlers[]);
/* True at most once a minute. */
bool server_may_warn(void);
/* Queue a frame whose payload is at frame_payload(guest->out). */
void guest_send(struct guest *guest, uint8_t type, uint32_t length);
/* Set guest->id, and close that host's earlier connections. */
void guest_identify(struct guest *guest);
/* Hang up, through no fault of the guest. Returns FRAME_FINE. */
enum frame_fault guest_decline(struct guest *guest);

#endif
