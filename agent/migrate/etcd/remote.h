/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ETCD_REMOTE_H
#define _PAXOS_MIGRATE_ETCD_REMOTE_H

/* One member of etcd, or one paxos-etcd, to which the user is logged in. */

#include "client.h"
#include "gateway/etcd/api.h"

/* How to reach a cluster, in the terms of etcdctl's flags. NULL: not given. */
struct access {
	const char *endpoints;
	const char *cacert;
	const char *cert;
	const char *key;
	const char *user;
	const char *password;
	uint32_t dial_ms;
	uint32_t command_ms;
};

/**
 * struct remote - a connection
 * @name: the endpoint that answered, as the user wrote it
 * @auth: the cluster has authentication enabled
 */
struct remote {
	struct client client;
	struct access access;
	const char *name;
	bool auth;
};

/* Connect to the first endpoint that answers, and log in. Exits if none does. */
void remote_open(struct remote *remote, const struct access *access);
/* Returns the response, which is valid until the next call; or NULL. */
void *remote_try(struct remote *remote, const struct rpc *rpc, const void *request);
/* The same, but exits on failure. */
void *remote_call(struct remote *remote, const struct rpc *rpc, const void *request);
/* Exit with the error of the last call. */
_Noreturn void remote_fail(const struct remote *remote, const struct rpc *rpc);

#endif
