/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_IDENTITY_H
#define _PAXOS_ZOOKEEPER_IDENTITY_H

/* Who the client of a connection is. As in ZooKeeper, it proves that anew on each connection. */

#include "base/address.h"
#include "gateway/net/connection.h"
#include "jute.h"

#define IDENTITY_IDS 64

/* @scheme: "digest", "sasl" or "x509" */
struct id {
	const char *scheme;
	char *name;
};

/*
 * @address: without a family on a unix socket. @super: it has SuperDigest's password.
 * @alias: another spelling of its x509 id, which ACLs may name but "auth" does not store; or NULL.
 * @sasl: it has logged in with SASL.
 * @sasl_super: it is the SASL user "super", who matches every id of the scheme sasl.
 */
struct identity {
	union address address;
	struct id *ids;
	unsigned int n_ids;
	char *alias;
	bool super, sasl, sasl_super;
};

/* False: out of memory. */
bool identity_begin(struct identity *identity, const struct connection *connection);
void identity_end(struct identity *identity);
/* An auth packet. False: it has failed. */
bool identity_add(struct identity *identity, struct bytes scheme, struct bytes secret);
/* SASL has proven @name, perhaps @by_password. False: there are too many ids. */
bool identity_add_sasl(struct identity *identity, const char *name, bool by_password);
bool identity_has(const struct identity *identity, struct bytes scheme, struct bytes name);
/* The answer to whoAmI. */
void identity_put(struct buffer *out, const struct identity *identity);

static inline struct bytes bytes_text(const char *text)
{
	return (struct bytes){ (const uint8_t *)text, strlen(text) };
}

#endif
