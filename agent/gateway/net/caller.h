/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_CALLER_H
#define _PAXOS_GATEWAY_CALLER_H

#include <sys/types.h>

/*
 * Ask the kernel whose socket is at the other end of the TCP connection @fd. Returns 0, -ENOENT
 * if it is not in this network namespace, or another negative errno, as when the client has left.
 */
int caller_uid(int fd, uid_t *uid);

#endif
