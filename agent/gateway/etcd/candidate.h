/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_CANDIDATE_H
#define _PAXOS_ETCD_CANDIDATE_H

/*
 * Locks and elections, with the keys that etcd's own clients use for both: whoever wants
 * one creates a key NAME/LEASE, with the lease's id in hexadecimal. The key with the
 * lowest create revision has it; the others wait for the one right before them.
 */

#include "gateway/store/hub.h"
#include "range.h"

/**
 * struct candidate - somebody who waits; it outlives the call, to delete its key
 * @call: NULL: the client is gone
 * @name, @key, @value, @lease: of its key
 * @entered: the revision in which the key was put; 0: not known yet
 * @created: the one in which it was created, perhaps by an earlier call
 * @revision: in which it was found to be the first
 * @elected: it is: answer the call; the candidate is freed then
 * @ahead: its key is being deleted, provided that this one still exists; in @range
 */
struct candidate {
	struct store_call ask;
	struct gateway *gateway;
	struct call *call;
	struct bytes name, key, value;
	int64_t lease;
	uint64_t entered;
	uint64_t created;
	uint64_t revision;
	void (*elected)(struct candidate *candidate);
	const struct api_key_value *ahead;

	struct range range;
	struct api_range_request request;
	struct watcher watcher;
	uint8_t bytes[];
};

/* @lease 0: one of a minute is begun, as etcd does. */
void candidate_start(struct call *call, const struct bytes *name, int64_t lease,
		     const struct bytes *value,
		     void (*elected)(struct candidate *candidate));
/* method.gone of such calls: the key goes, too, unless its lease may hold the lock. */
void candidate_gone(struct call *call);

/* The range of all keys of @name, in memory of @arena; false: there is none. */
bool candidate_range(struct arena *arena, const struct bytes *name,
		     struct api_range_request *request);
/* Read these keys into a new range->arena; the former one is freed. */
void candidate_read(struct range *range, struct gateway *gateway, const struct bytes *name,
		    struct api_range_request *request,
		    void (*done)(struct range *range, const struct paxos_result *answer));

#endif
