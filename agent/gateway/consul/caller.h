/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_CALLER_H
#define _PAXOS_CONSUL_CALLER_H

/* Asks the kernel who is at the other end of a request's connection. */

#include "request.h"

/*
 * CALLER_ROOT: root, or the user who started the gateway. CALLER_GATEWAY: the user that it runs as.
 * CALLER_OTHER: anyone else, here or on another host, or the kernel does not say.
 */
enum caller { CALLER_ROOT, CALLER_GATEWAY, CALLER_OTHER };

enum caller caller_of(const struct request *request);

#endif
