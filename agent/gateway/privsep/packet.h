/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_PACKET_H
#define _PAXOS_GATEWAY_PACKET_H

/* Packets with at most one descriptor, between the server and the broker. Neither call blocks. */

#include <sys/uio.h>

/* @fd may be -1. Returns 0 or an errno. */
int packet_pass(int socket, struct iovec *parts, size_t n, int fd);
/*
 * Returns the length, or a negative errno: -EMSGSIZE if the packet is too long, -EMFILE if
 * descriptors were lost. *@fd is -1 unless the length is above 0 and one has come.
 */
ssize_t packet_take(int socket, void *bytes, size_t size, int *fd);

#endif
