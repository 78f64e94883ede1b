/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_PROBATION_H
#define _PAXOS_GATEWAY_PROBATION_H

/*
 * Limits for connections that anyone may open: those in a TLS handshake, and those of
 * MetricsListen. When there are too many, the oldest is closed, so that idle ones cannot
 * keep clients out.
 */

#include "connection.h"

#define PROBATION_CONNECTIONS 1024
#define PROBATION_BYTES	      65536	/* that one may send */
#define PROBATION_US	      10000000

void probation_begin(struct connection *connection);
/* Both do nothing if it is not on probation. */
void probation_received(struct connection *connection, size_t length);
void probation_end(struct connection *connection);

#endif
