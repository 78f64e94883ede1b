/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ETCD_CLIENT_H
#define _PAXOS_MIGRATE_ETCD_CLIENT_H

/* A blocking gRPC client that makes one unary call at a time. */

#include <nghttp2/nghttp2.h>
#include "gateway/buffer.h"
#include "gateway/net/call.h"
#include "migrate/channel.h"

#define RESPONSE_MAX	(32 << 20)

/* A method, such as "/etcdserverpb.KV/Range". */
struct rpc {
	const char *path;
	const struct message *request;
	const struct message *response;
};

/**
 * struct client - connects when needed. The caller sets the fields up to @token
 * @token: sent with each call, unless NULL
 * @stream: of the current call; 0: it has ended
 * @request: its body, of which @sent bytes were sent
 * @refused: the server has not processed it, and never will
 * @body: of the last response
 * @arena: what was decoded from @body
 * @status: enum grpc_status of the last call; -1: there was no gRPC response
 * @error: why the last call failed
 */
struct client {
	struct channel channel;
	const char *endpoint;
	uint32_t dial_ms;
	uint32_t call_ms;
	char *token;
	nghttp2_session *session;
	int32_t stream;
	struct buffer request;
	size_t sent;
	bool refused;
	struct buffer body;
	struct arena *arena;
	int status;
	char error[1024];
};

/* Returns the response, which is valid until the next call; or NULL. */
void *client_call(struct client *client, const struct rpc *rpc, const void *request);
void client_disconnect(struct client *client);

#endif
