/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_DIALECT_H
#define _PAXOS_GATEWAY_DIALECT_H

/* What tells one gateway from another. Each defines @dialect, and methods[] of call.h. */

#include "call.h"
#include "common/config_table.h"

struct http1;

/**
 * struct dialect - the service whose clients this program serves
 * @name: "etcd": the manual is etcd.conf(5), and metrics begin with paxos_etcd_
 * @program: "paxos-etcd"
 * @file, @listen, @port, @prefix: the defaults
 * @keys: the @n_keys of the configuration file
 * @complete: sets the defaults that depend on other settings
 * @stopped, @no_leader, @too_large: errors, in the words that clients look for
 * @request: a request of HTTP/1 has come. Answer it, or set its @call
 * @refuse: answer a request of HTTP/1 with an error; @code is the status of HTTP
 */
struct dialect {
	const char *name;
	const char *program;
	const char *file;
	const char *listen;
	uint16_t port;
	const char *prefix;
	const struct config_key *keys;
	unsigned int n_keys;
	void (*complete)(struct settings *settings);
	const char *stopped;
	const char *no_leader;
	const char *too_large;
	void (*request)(struct http1 *http1, struct bytes body);
	void (*refuse)(struct http1 *http1, unsigned int code,
		       enum grpc_status status, const char *text);
};

extern const struct dialect dialect;

#endif
