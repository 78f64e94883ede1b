/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_CALLER_H
#define _PAXOS_CONSUL_CALLER_H

/* Asks the kernel who is at the other end of a request's connection. */

#include "request.h"

/*
 * CALLER_ROOT: root, or the user who started the gateway. CALLER_GATEWAY: the user that it runs as.
 * CALLER_USER: any other, or the caller has left. CALLER_REMOTE: not in this network namespace.
 */
enum caller { CALLER_ROOT, CALLER_GATEWAY, CALLER_USER, CALLER_REMOTE };

enum caller caller_of(const struct request *request);

#endif
