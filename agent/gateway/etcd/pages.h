/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_PAGES_H
#define _PAXOS_ETCD_PAGES_H

/* The HTTP pages for monitoring: /health, /livez, /readyz and /metrics. */

#include "gateway/net/http1.h"

/* Its request is the struct http1, which it answers itself. */
extern const struct method pages_method;

/* Is the path of @http1's request that of a page? */
bool pages_have(const struct http1 *http1);

#endif
