/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_FLEET_H
#define _PAXOS_CONSUL_FLEET_H

/*
 * What a member does for clients (client.h), besides serving the requests that they forward. It
 * keeps no state for them, so a client may send any request to any member, and repeat it.
 *
 * FLEET_RENEW and FLEET_COMMIT are followed by the node's name, and need write access to it. Their
 * bodies have the address of the Client, which tells hosts of the same name apart, its Datacenter
 * and its Domain. Their answers have the Digest of the node's records.
 *
 * FLEET_RENEW renews the node's lease. If it has none, the Digest is 0.
 *
 * FLEET_COMMIT also has the client's Digest, its Changes (a record or null for each key), and the
 * Tokens that may register its services; null stands for the default one. If the digests agree, the
 * changes are committed, and the answer has their Records. Otherwise it has all, and says that they
 * are Whole. Each is [create, mod, record], or null. The member gives LAYOUT_ALIVE its lease.
 *
 * FLEET_RIGHTS describes the rights of the request's token.
 *
 * FLEET_DNS answers the DNS query in its body; with ?tcp as over TCP. It shows what the member's
 * own DNS shows, or with ?own what the request's token may read. With ?many, the body has several
 * queries with the ID 0 and no EDNS options. The answer has the responses to the first few of them,
 * each after its length as on TCP. Release 1.6 sends the first alone, without its length.
 */

#include "request.h"

#define FLEET_RENEW	"/v1/paxos/renew/"
#define FLEET_COMMIT	"/v1/paxos/commit/"
#define FLEET_RIGHTS	"/v1/paxos/rights"
#define FLEET_DNS	"/v1/paxos/dns"

#define FLEET_DENIED "Permission denied: this endpoint is only for paxos-consul itself"
#define FLEET_BODY_MOST (2 << 20)

/* A Digest begins as this, takes the revision of each record in catalog_for_node()'s order, and ends. */
#define FLEET_DIGEST 0xcbf29ce484222325

static inline uint64_t fleet_digest_add(uint64_t digest, uint64_t mod)
{
	digest = (digest ^ mod) * 0x9e3779b97f4a7c15;
	return digest ^ digest >> 32;
}

static inline json_int_t fleet_digest_end(uint64_t digest)
{
	return digest >> 1 ?: 1;
}

/* For the two routes of a node. Both set @fault if it may not be used. */
void fleet_check_request(const struct request *request, struct fault *fault);
void fleet_check_node(const struct request *request, struct fault *fault);

/* fleet_commit.c */
void fleet_commit(struct request *request);

#endif
