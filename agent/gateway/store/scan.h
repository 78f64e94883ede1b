/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_SCAN_H
#define _PAXOS_GATEWAY_SCAN_H

/* Reads a range of the store, page by page, at one revision. */

#include "consistency.h"
#include "gateway/buffer.h"
#include "space.h"

/**
 * struct scan - in the caller's memory, cleared at first
 * @space, @key, @end, @flags, @revision, @number: as in a PAXOS_OP_GET. The bytes must last
 *	until the last page, but a prefix only until scan_start() returns
 * @purpose: of the first page. The others are follow-ups
 * @limit: the most pairs in the next page; 0: as many as fit
 */
struct scan {
	struct store_call ask;
	struct paxos_bytes space, key, end;
	uint32_t flags;
	enum read_purpose purpose;
	uint64_t revision, limit, number;
};

/* The keys below Prefix that @flags select. */
void scan_set(struct scan *scan, const struct gateway *gateway, uint32_t flags,
	      struct paxos_bytes key, struct paxos_bytes end);
/* The same for a range as in space.h. */
void scan_set_range(struct scan *scan, const struct gateway *gateway, const struct bytes *key,
		    const struct bytes *end);

/* Ask for the first page. @take gets that, and each one that the next two ask for. */
void scan_start(struct scan *scan, struct store *store, store_done take);
/* Ask for the page after this one. False: there is none. */
bool scan_next(struct scan *scan, const struct paxos_result *page);
/* Ask for the page of @revision that follows the key @last. */
void scan_resume(struct scan *scan, uint64_t revision, struct paxos_bytes last);

static inline void scan_stop(struct scan *scan)
{
	if (scan->ask.asked)
		store_forget(scan->ask.store, &scan->ask);
}

/**
 * struct collection - a scan that keeps its pairs
 * @done: takes all pairs, which stay valid until the next collection_start() or
 *	collection_end(). A 0 byte follows each key and value
 * @revision: of the pairs
 * @arena: has their bytes
 * @one_page: if there are more, fail with -EFBIG. @revision is set all the same
 */
struct collection {
	struct scan scan;
	void (*done)(struct collection *all, int error, const struct paxos_pair *pairs, size_t n);
	uint64_t revision;
	struct buffer pairs;
	size_t charged;
	struct arena *arena;
	bool one_page;
};

void collection_start(struct collection *all, struct store *store);
void collection_end(struct collection *all);

#endif
