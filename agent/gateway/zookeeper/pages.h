/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_PAGES_H
#define _PAXOS_ZOOKEEPER_PAGES_H

/* What MetricsListen serves: /metrics and /health. Both are for struct dialect. */

#include "gateway/http1.h"

void pages_request(struct http1 *http1, struct bytes body);
void pages_refuse(struct http1 *http1, unsigned int code, enum grpc_status status,
		  const char *text);

#endif
