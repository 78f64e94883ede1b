/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_OPTIONS_H
#define _PAXOS_CONSUL_OPTIONS_H

/* What consul.conf has beyond struct settings, with its defaults filled in. */

#include "base/config_table.h"
#include "gateway/gateway.h"

/* Each bit takes something away, so the union of two modes is as strict as both. */
enum mode {
	MODE_OFF = 0,
	MODE_ACL = 1,		/* alone: ACLDefaultPolicy = allow */
	MODE_TOKENS = 2,	/* alone: token files */
	MODE_DENY = MODE_ACL | MODE_TOKENS,
	MODE_CERTIFICATES = 4,	/* ClientCA on all listeners; never with MODE_TOKENS */
};

/**
 * struct options - see consul.conf(5)
 * @address: of this node, without a port. By default the member's, once the store is open
 * @domain: in lower case, without a final dot
 * @dns_listen: @n_dns_listen places (place.h) with a port; 0: DNS is off
 * @dns_ttl, @node_timeout, @dead_client_timeout, @min_session_ttl: in ms
 * @meta: of this node, an object of strings; or NULL
 * @services: the directory of service definitions
 * @recursors: @n_recursors places with a port
 * @n_servers: of Servers, which client/servers.c keeps; 0: this is a member
 * @server_name: that their certificates must have; "": the host in Servers
 * @acl: of ACLDefaultPolicy. What applies is mode_now()
 * @starter: the user who started the gateway
 * @default_token, @agent_token: secrets, or NULL
 */
struct options {
	char node[SETTINGS_TEXT];
	char address[SETTINGS_TEXT];
	char datacenter[SETTINGS_TEXT];
	char domain[SETTINGS_TEXT];
	char dns_listen[SETTINGS_LIST][SETTINGS_TEXT];
	unsigned int n_dns_listen;
	char recursors[SETTINGS_LIST][SETTINGS_TEXT];
	unsigned int n_recursors;
	uint32_t dns_ttl;
	uint32_t node_timeout, dead_client_timeout;
	uint32_t min_session_ttl;
	uint64_t value_size, txn_size;
	struct json_t *meta;
	char services[PATH_MAX];
	unsigned int n_servers;
	char server_name[SETTINGS_TEXT];
	enum mode acl;
	uid_t starter;
	char *default_token, *agent_token;
	bool script_checks;
	bool only_passing;
};

#define NODE_TIMEOUT_LEAST 100
#define NODE_TIMEOUT_MOST  3600000

#define DEAD_CLIENT_TIMEOUT (72 * 3600 * 1000)
#define OPTIONS_SIZE	    (512 << 10)

#define OPTIONS_DATACENTER "dc1"
#define OPTIONS_SERVICES "/etc/paxos/consul.d"
#define OPTIONS_KEYS	 40

extern const struct config_key options_keys[];
/* For dialect.complete. */
const char *options_complete(struct settings *settings);

extern struct options options;
/* This process; NULL until the store is open. */
extern struct gateway *consul;

#endif
