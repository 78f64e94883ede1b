/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_LOOK_H
#define _PAXOS_ZOOKEEPER_LOOK_H

/* Reads from this host's replica. A @revision of 0 means its latest one. */

#include "gateway/gateway.h"
#include "gateway/store/store.h"
#include "layout.h"

/* Ask for all keys of a node, or only for its ACL. Pass the answer to look_result(). */
void look_node(struct gateway *gateway, struct store_call *call, struct bytes path,
	       uint64_t revision, store_done done);
/* As look_node(), but a node with large data lacks all that its struct node_head says. */
void look_keys(struct gateway *gateway, struct store_call *call, struct bytes path,
	       uint64_t revision, store_done done);
void look_acl(struct gateway *gateway, struct store_call *call, struct bytes path,
	      uint64_t revision, store_done done);
struct node look_result(const struct paxos_result *answer);

/**
 * struct scan - goes through the keys that have a prefix, a page at a time; all 0 at first
 * @key: the prefix, followed by the last key so far
 * @visit: gets each key, without its value. False: stop, and do not call @done
 * @done: @error is 0 or a negative errno
 */
struct scan {
	struct store_call call;
	struct gateway *gateway;
	uint64_t revision;
	struct buffer key;
	size_t prefix;
	bool (*visit)(struct scan *scan, const struct paxos_pair *pair);
	void (*done)(struct scan *scan, int error);
};

/* @gateway, @revision, @visit and @done must be set. False: out of memory. */
bool scan_start(struct scan *scan, struct paxos_bytes prefix);
/* Stop it if it runs, and free its memory. */
void scan_end(struct scan *scan);

#endif
