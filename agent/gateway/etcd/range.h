/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_RANGE_H
#define _PAXOS_ETCD_RANGE_H

/*
 * Reading the keys of a range, as etcd's Range does: first the store's answer, in as
 * many parts as it takes, then filters, order and limit.
 */

#include "answer.h"
#include "gateway/store/scan.h"

/**
 * struct range - one reading
 * @gateway, @arena: whose store, and memory for the answer
 * @call: for whom; only range_for() and whoever reads use it
 * @request: etcd's
 * @revision: read at this one; 0: now. Then: the revision that was read
 * @keep: the answer must outlive @done, so the bytes are copied
 * @raw: all pairs are wanted, whatever limit @request has
 * @page: takes the pairs of each answer, which are not collected then; may be NULL. Until
 *	  @paged is set, these are the first ones, perhaps once more
 * @done: @answer says whether it went well
 * @kvs: @n pairs in the order of their keys
 * @bytes: of their keys and values. Those of the last @borrowed pairs are the store's answer's
 * @count: of all keys in the range
 * @more: there are more than these
 * @picks: how often a second key was asked for. If the request is for the oldest or the
 *	   newest one, @kvs has only that and the next, unless an @old_module sends all
 */
struct range {
	struct scan scan;
	struct gateway *gateway;
	struct arena *arena;
	struct call *call;
	const struct api_range_request *request;
	uint64_t revision;
	enum read_purpose purpose;
	bool keep;
	bool raw;
	void (*page)(struct range *range);
	void (*done)(struct range *range, const struct paxos_result *answer);

	struct api_key_value *kvs;
	size_t n, bytes, borrowed;
	uint64_t count;
	bool more;
	bool now;
	size_t room;
	bool paged, old_module;
	uint8_t picks;
};

/* Set the first fields, for a reading in memory of @call. */
void range_for(struct range *range, struct call *call);
void range_read(struct range *range);
/*
 * Add the pairs of any answer, whose bytes stay where they are unless @keep. False: there
 * is no memory for them.
 */
bool range_take(struct range *range, const struct paxos_result *answer, bool keep);
/* In @done: copy the bytes, as with @keep. False: there is no memory. */
bool range_keep(struct range *range);
/* Make etcd's answer of the pairs. Any thread may do so. */
void range_answer(struct range *range, struct api_range_response *response);
/* The header of a response that was read at @revision. */
struct api_response_header *range_header(struct gateway *gateway,
					 const struct api_range_request *request,
					 uint64_t revision);

/* Does @request want another order than the store's? */
bool range_sorts(const struct api_range_request *request);
/* Does it filter by revision, and does @kv pass? */
bool range_filters(const struct api_range_request *request);
bool range_wants(const struct api_range_request *request,
		 const struct api_key_value *kv);

#endif
