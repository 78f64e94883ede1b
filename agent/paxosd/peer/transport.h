/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_PEER_TRANSPORT_H
#define _PAXOSD_PEER_TRANSPORT_H

#include "peer/encryption.h"
#include "peer/heartbeat.h"
#include "peer/links.h"
#include "storage/storage.h"

/**
 * struct transport - the sockets to other agents, and what has come from them
 * @heart_socket: UDP, the heart thread's
 * @heart_place: where it is bound
 * @serve_socket: TCP, the serve thread's, or -1
 * @interfaces: by member, as in struct group_member: see route.h
 * @vrfs: of the sockets on each link
 * @links: the sockets on the second link
 * @members: the members, by 1 << (id - 1): first the file's, then the chosen
 *           ones
 * @epoch: of @members; 0: they are the file's
 * @said: each member's last heartbeat, with "from" 0 if there was none; the
 *        heart thread's
 * @stored: for each member, 1 + the slot up to which its disk has everything
 *          that is chosen; 0: it was not heard yet
 * @encryption: the heartbeats that were refused; the heart thread's
 * @refusal: why new keys or links were not taken, or ""
 */
struct transport {
	int heart_socket;
	union address heart_place;
	int serve_socket;
	atomic_int interfaces[PAXOS_NL_MEMBERS_MAX + 1][LINKS];
	atomic_int vrfs[LINKS];
	struct links links;
	_Atomic uint64_t members;
	_Atomic uint32_t epoch;
	struct heartbeat said[PAXOS_NL_MEMBERS_MAX + 1];
	_Atomic uint64_t stored[PAXOS_NL_MEMBERS_MAX + 1];
	struct encryption encryption;
	char refusal[512];
};

extern struct transport transport;

/* A socket for heartbeats at @place, or -1. @old: as for route_listen(). */
int heart_listen(const union address *place, enum link link, int old);
/* A listening socket at @place, or -1. */
int server_listen(const union address *place, enum link link, int old);
int server_open(void);
/* Listen at @place from now on. Returns 0, or -1 with errno. */
int server_move(const union address *place);

#endif
