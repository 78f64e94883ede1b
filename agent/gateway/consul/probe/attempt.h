/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_PROBE_ATTEMPT_H
#define _PAXOS_CONSUL_PROBE_ATTEMPT_H

/* One run of a TCP, HTTP or gRPC check. */

#include <curl/curl.h>
#include <stdbool.h>
#include "protocol.h"

/* @length: of the order's definition. False: it is malformed, or memory is short. */
bool attempt_begin(CURLM *multi, const struct probe_order *order, size_t length);
/* Fill in @result, and free @easy. */
void attempt_end(CURLM *multi, CURL *easy, CURLcode code, struct probe_result *result);

#endif
