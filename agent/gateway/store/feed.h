/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_FEED_H
#define _PAXOS_GATEWAY_FEED_H

/*
 * Follows all changes below Prefix, in order, for a dialect that keeps state of its own.
 * Large values may come empty. Many changes take several turns of the loop, even within a revision.
 */

#include "group.h"
#include "hub.h"

enum feed_loss {
	FEED_MISSED,	/* changes were compacted before they were read, or not taken */
	FEED_RESTORED,	/* the store belongs to another cluster now */
};

/**
 * struct feed_reader - the dialect
 * @take: one change of the revision that begins with @first. Both last until that has @ended.
 *	It reports its work to pace_spend(). False: it could not, so the feed is lost
 * @ended: all @n changes of a revision were taken
 * @moved: feed_revision() has a new value. May be NULL
 * @lost: the feed has stopped, and may be started again
 */
struct feed_reader {
	bool (*take)(const struct change *change, const struct change *first);
	void (*ended)(const struct change *changes, size_t n);
	void (*moved)(uint64_t revision);
	void (*lost)(enum feed_loss loss);
};

/* In the caller's memory, cleared at first. */
struct feed_wait {
	struct kv_node node;
	uint64_t revision;
	void (*reached)(struct feed_wait *wait);
};

/* Start at the present, which takes a quorum. */
void feed_from_now(struct gateway *gateway, const struct feed_reader *reader);
/* Start after @revision of @cluster, which the reader has read. It runs at once. */
void feed_from(struct gateway *gateway, const struct feed_reader *reader,
	       const struct cluster_id *cluster, uint64_t revision);
/* Let it run for a gateway without a store, which keeps its state current by itself. */
void feed_without_store(void);

bool feed_runs(void);
/* All changes up to this revision have been taken. 0 before it first runs. */
uint64_t feed_revision(void);
/* Have some later ones been taken, too? */
bool feed_amid(void);
/* Has a backup been restored since it began? */
bool feed_outdated(void);
/* Call @reached, perhaps at once, when the feed runs, has @revision and is not amid changes. */
void feed_await(struct feed_wait *wait, uint64_t revision, void (*reached)(struct feed_wait *));
void feed_cancel(struct feed_wait *wait);

#endif
