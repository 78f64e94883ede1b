/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_NET_LOOPBACK_H
#define _PAXOS_NET_LOOPBACK_H

#include <stdint.h>

/* Move to the host whose network namespace is the file @network. */
void loopback_enter(const char *network);

/*
 * Connect to a gateway on this host, or return -1. A read fails after
 * @timeout_ms of silence; 0: never.
 */
int loopback_connect(uint16_t port, uint32_t timeout_ms);

#endif
