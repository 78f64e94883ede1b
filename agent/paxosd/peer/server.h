/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_CATCHUP_LOG_SERVER_H
#define _PAXOSD_CATCHUP_LOG_SERVER_H

/*
 * The two halves of the serve thread. log_server.c owns the connections, and
 * reads, writes and closes their sockets. log_request.c owns struct request.
 */

#include <stdbool.h>
#include <stdint.h>
#include "common/netlink.h"
#include "peer/frame.h"
#include "peer/links.h"
#include "storage/wal/chosen.h"
#include "sync/catchup/hold.h"
#include "sync/catchup/rate.h"

#define GUESTS_MAX	8
#define ASK_SIZE	(FRAME_OVERHEAD_MAX + PAXOS_KV_KEY_MAX)
_Static_assert(PAXOS_KV_KEY_MAX >= sizeof(struct frame_hello), "the longest");
_Static_assert(PAXOS_KV_KEY_MAX >= LEASE_TIMES_MAX * sizeof(struct lease_question),
	       "the longest");

/**
 * struct request - what a guest has asked for
 * @wants: it has asked, and the answer is not complete
 * @asks_state: it asked for a snapshot, not for values
 * @asks_leases: it asks about leases, and can connect again at any time
 * @state: the file of that snapshot, or -1
 * @state_slot, @state_at, @state_size: its slot, how much of it was sent, its
 *	size
 * @sifts: the log is damaged, so values come from @sifted, if that could be opened
 * @command: open while the kernel works on a command that it has passed on
 */
struct request {
	bool wants;
	bool asks_state;
	bool asks_leases;
	int state;
	uint64_t state_slot;
	uint64_t state_at;
	uint64_t state_size;
	struct wal_chosen chosen;
	bool sifts;
	struct serve_values *sifted;
	struct netlink command;
};

/**
 * struct guest - a connection from another member
 * @fd, @link: the socket, and on which link it is; -1: this entry is free
 * @claims: the member that its HELLO names, 0: there was no HELLO
 * @stranger: that is not a member, so it may only ask to join
 * @id: @claims, once it has shown that it has the key; else 0
 * @moved: when it connected, or when bytes last went in or out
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
	uint8_t claims;
	bool stranger;
	uint8_t id;
	uint64_t moved;
	struct frame_way asks;
	struct frame_way answers;
	struct frame_keys keys;
	struct request request;
	uint8_t in[FRAME_ROOM + ASK_SIZE];
	size_t in_size;
	uint8_t *out;
	size_t out_at;
	size_t out_size;
};

/**
 * struct server - the thread's own
 * @holds: by member; @holding: one of them is active
 * @told: when a warning was last logged
 */
struct server {
	struct frame_party party;
	struct transfer_budget budget;
	struct log_hold holds[PAXOS_NL_MEMBERS_MAX + 1];
	bool holding;
	uint64_t told;
	struct guest guests[GUESTS_MAX];
};

/* log_server.c. Queue a frame whose payload is at frame_payload(guest->out). */
void guest_send(struct guest *guest, uint8_t type, uint32_t length);
/* Set guest->id, and close that host's earlier connections. */
void guest_identify(struct server *server, struct guest *guest);
/* True at most once a minute. */
bool server_may_warn(struct server *server);

/* log_request.c. Returns 0, or -1 if there is no memory. */
int request_open(struct request *request);
void request_close(struct request *request);
/* Take an authentic frame that follows the HELLO. A fault ends the connection. */
enum frame_fault request_take(struct server *server, struct guest *guest,
			      const struct frame *frame);
/*
 * While @wants is set and no frame is queued: work on the next one, and charge
 * the budget. Returns 0, or -1 if the connection must be closed.
 */
int request_continue(struct server *server, struct guest *guest);
/* The kernel has answered @command: queue the result. */
void request_finish_relay(struct guest *guest);

#endif
