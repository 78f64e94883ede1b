/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_INQUIRY_H
#define _PAXOS_ZOOKEEPER_INQUIRY_H

/*
 * One read of the ACL that a node had before a change. All clients that watch the node share it,
 * and so do later changes, until it is answered or the ACL changes. It is queued when the feed
 * has the change, so a client that lags needs no history.
 */

#include <sys/queue.h>
#include "gateway/store/store.h"
#include "jute.h"
#include "kv/core/tree.h"

struct client;

/**
 * struct inquiry - it has its @acl or an @error once it is neither @queued nor asked
 * @waiters: the clients to pump then
 * @revision: one in which the node at @path had that ACL
 * @charged: what it takes of the budget for requests
 * @queued: it waits for its turn, by @link
 * @current: the node still has that ACL as far as the feed has come. It is found by @place
 */
struct inquiry {
	struct store_call call;
	struct kv_node place;
	TAILQ_ENTRY(inquiry) link;
	LIST_HEAD(inquiry_waiters, client) waiters;
	uint64_t revision;
	size_t charged;
	struct bytes acl;
	unsigned int refs;
	int error;
	bool queued, current;
	uint16_t length;
	uint8_t path[];
};

static inline size_t inquiry_size(const struct inquiry *inquiry)
{
	return sizeof(*inquiry) + inquiry->length;
}

/* A reference to the one for a change that the feed is passing on. NULL: out of memory. */
struct inquiry *inquiry_get(struct bytes path, uint64_t revision);
/* If it was not answered, call inquiries_ask() afterwards. */
void inquiry_put(struct inquiry *inquiry);
/* If not, @client is pumped when it is. A client waits for one inquiry at a time. */
bool inquiry_answered(struct inquiry *inquiry, struct client *client);
/* @client no longer waits. */
void inquiry_leave(struct client *client);

/* The feed starts. It may have missed changes of ACLs, so no older inquiry is shared. */
void inquiries_start(struct gateway *gateway);
/* Send queued ones to the store while there is room. */
void inquiries_ask(void);
/* The feed has passed on the whole revision in which this PART_ACL was put or deleted. */
void inquiries_changed(const struct paxos_pair *pair);

#endif
