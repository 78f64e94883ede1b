/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_ROUTE_H
#define _PAXOS_CONSUL_ROUTE_H

#include "request.h"

/* Admit a request, and pass it to its route. */
void route_request(struct request *request);

#endif
