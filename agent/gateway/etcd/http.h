/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_HTTP_H
#define _PAXOS_ETCD_HTTP_H

/* etcd's JSON gateway. See @request and @refuse of struct dialect. */

#include "gateway/net/http1.h"

void http_request(struct http1 *http1, struct bytes body);
void http_refuse(struct http1 *http1, unsigned int code, enum grpc_status status,
		 const char *text);

#endif
