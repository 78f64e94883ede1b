/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_PROBE_GRPC_H
#define _PAXOS_CONSUL_PROBE_GRPC_H

/* The messages of gRPC's health checking protocol. libcurl carries them. */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "protocol.h"

#define GRPC_PATH "/grpc.health.v1.Health/Check"

/* Cleared at first. @status, @message: as the server sent them; "": it has not. */
struct grpc_call {
	uint8_t request[8 + PROBE_SERVICE_MOST];
	char status[8], message[256];
};

/* Ask for @service, or with "" for the whole server. Returns the length of @request. */
size_t grpc_ask(struct grpc_call *call, const char *service);
/* For CURLOPT_HEADERFUNCTION, with the call. */
size_t grpc_take_field(char *line, size_t size, size_t n, void *call);
/* For a call that has a @status: does it serve? Says so, or why not, in @output. */
bool grpc_serves(const struct grpc_call *call, const char *body, size_t length, char *output,
		 size_t size);

#endif
