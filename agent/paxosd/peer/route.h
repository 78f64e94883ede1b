/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_ROUTE_H
#define _PAXOSD_ROUTE_H

/*
 * The kernel decides which interface traffic to a member may use (kmod/net/home.c).
 * These functions make the agent's sockets obey. Any thread may call them.
 */

#include "peer/transport.h"

/* Take the interfaces from what the kernel has just said. */
void route_follow(const struct group_state *state);
/*
 * Like bind(), for the successor of the socket @old, or of -1. On the second link, the host need
 * not have the address yet.
 */
int route_listen(int fd, const union address *place, enum link link, int old);
/* From now on, connections on @link use the VRF of the socket @fd. */
void route_adopt(enum link link, int fd);
/* Is the own address @place no longer in the VRF of the sockets on @link? */
bool route_has_moved(enum link link, const union address *place);
/* Confine the TCP socket @fd to @link to member @id. -1 with errno: close it. */
int route_bind(uint8_t id, enum link link, int fd);
/* Are two TCP sockets connected to the same host? */
bool route_same_peer(int a, int b);

/* These two read the configuration: for the heart thread, or before it runs. */
/* Have the kernel mark its datagrams with DSCP, or warn that it does not. */
void route_mark(struct netlink *netlink);
/* Send a heartbeat to member @id at @to. 0, or -1 with errno. */
int route_send(uint8_t id, enum link link,
	       const union address *to, const void *bytes, size_t size);

#define ROUTE_RECEIVE_MAX	256	/* datagrams in a row, so that a flood starves nothing */
/* Open the next datagram on @fd. Returns an enum heartbeat_drop; -1 for none, or a notice. */
int route_receive(int fd, const struct heartbeat_filter *filter, struct heartbeat *heartbeat,
		  union address *from);

#endif
