/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_NET_ETCD_CALL_H
#define _PAXOS_NET_ETCD_CALL_H

/* etcd's JSON API on port 2379 of this host, with one connection per call. */

#include <stdint.h>
#include <stdio.h>
#include "base64.h"

/*
 * Send @request to /v3/@method, and free it. A read of the stream fails after
 * @timeout_ms of silence; 0: never. NULL: nothing was sent.
 */
FILE *etcd_send(const char *method, json_t *request, uint32_t timeout_ms);

/* The next object of the answer, which the caller frees. NULL: no more. */
json_t *etcd_receive(FILE *stream);

/* The end of the range of keys that begin with @prefix. */
json_t *etcd_prefix_end(const char *prefix);

/* A member of @object. What is missing is 0, as in the API. */
json_int_t etcd_number(const json_t *object, const char *name);

#endif
