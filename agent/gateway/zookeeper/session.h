/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_SESSION_H
#define _PAXOS_ZOOKEEPER_SESSION_H

/* A session is a lease, and a key that says which connection may write. */

#include "gateway/store/group.h"
#include "gateway/store/store.h"
#include "kv/core/tree.h"
#include "layout.h"
#include "protocol.h"

#define SESSION_HASH 16
#define SESSION_KEY  (sizeof(LAYOUT_SESSION) - 1 + sizeof(uint64_t) + SESSION_HASH)

struct client;

/*
 * The value of that key, big-endian. Every write compares all of it. So a write that was
 * still in flight when the session moved does nothing, nor does one that overtakes another.
 */
struct turn {
	uint32_t timeout;	/* in ms */
	uint64_t connection;	/* a random number */
	uint64_t count;		/* see struct chain */
} __attribute__((packed));

/**
 * struct session - as one connection has it
 * @call: opens it, and later renews its lease
 * @place: among all that have an @id
 * @cluster: in which @id is its lease
 * @connection: see struct turn
 * @heard: when the client was last active, in microseconds
 * @asked, @kept: when the last renewal was sent; and the last one that has succeeded
 * @last_zxid, @read_only: of the ConnectRequest; older clients do not send that flag
 * @arrived: the feed has shown the session on this connection
 * @needs_sasl: this host or a rule in the store has RequireSASL
 * @closes: it is to end with the connection; @closing: closeSession has begun
 */
struct session {
	struct store_call call;
	struct kv_node place;
	uint64_t id;
	struct cluster_id cluster;
	uint32_t timeout;
	uint64_t connection;
	uint8_t password[ZK_PASSWORD];
	uint8_t key[SESSION_KEY];
	uint64_t heard, asked, kept;
	int64_t last_zxid;
	bool read_only;
	bool arrived;
	bool needs_sasl;
	bool closes, closing;
};

/* Take a ConnectRequest. The client ends up open or closed. */
void session_open(struct client *client, struct bytes frame);
void session_end(struct client *client);
/* The client is alive: renew the lease if that is due. */
void session_touch(struct client *client);
/* May the client hear from this gateway? If not, it is pumped after the next renewal. */
bool session_covered(const struct client *client);
/* The feed has a change of a session's key. */
void sessions_changed(const struct paxos_pair *pair);

static inline struct paxos_bytes session_key(const struct session *session)
{
	return (struct paxos_bytes){ session->key, sizeof(session->key) };
}

static inline struct turn session_turn(const struct session *session, uint64_t count)
{
	return (struct turn){
		htobe32(session->timeout), htobe64(session->connection), htobe64(count),
	};
}

/* All 0 if @pair has none. */
struct turn turn_read(const struct paxos_pair *pair);

#endif
