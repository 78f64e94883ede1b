/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_CALLER_H
#define _PAXOS_GATEWAY_CALLER_H

#include <sys/types.h>

/*
 * Ask the kernel whose socket is at the other end of the TCP connection @fd. Returns 0 or a
 * negative errno. That does not prove a client remote: it may have left or be bound to a device,
 * or the module tcp_diag may be missing.
 */
int caller_uid(int fd, uid_t *uid);

#endif
