/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_MONITOR_H
#define _PAXOS_GATEWAY_MONITOR_H

/* /metrics and /health in plain text, for a dialect whose service has no such pages. */

#include "http1.h"

#define MONITOR_UNAVAILABLE "the store is unavailable: see paxosctl status"

/* @trouble: what keeps the dialect from serving, or NULL. */
void monitor_request(struct http1 *http1, const char *trouble);
void monitor_refuse(struct http1 *http1, unsigned int code, enum grpc_status status,
		    const char *text);

#endif
