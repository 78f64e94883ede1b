/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_STATS_H
#define _PAXOS_ZOOKEEPER_STATS_H

/* Counters for the metrics and the four-letter words, and warnings that go with them. */

#include "base/address.h"
#include "request.h"

#define STATS_BUCKETS 12

struct metrics_page;
struct wire_counters;

/* Why the gateway ends a connection. */
enum drop {
	DROP_MALFORMED,
	DROP_OVERSIZED,
	DROP_SASL,
	DROP_AHEAD,
	DROP_EXPIRED,
	DROP_MOVED,
	DROP_SLOW,
	DROP_WATCHES,
	DROP_SURPLUS,
	DROP_MEMORY,
	DROP_STORE,
	DROP_UNKNOWN,
	DROP_FULL,
	DROP_COMPACTED,
	DROP_IMPORTING,
	DROP_RULE,
	DROPS,
};

/**
 * struct stats - the loop writes them, and the thread of the metrics file reads them
 * @requests, @errors: by the index in verbs[]
 * @buckets: requests by their latency, not cumulative; the last has all that took longer
 * @latency, @shortest, @longest: their sum and extremes, in microseconds
 * @received, @sent: frames
 * @syncs: those of the @outstanding requests
 * @began: when the gateway started to serve
 * @opened, @expired: sessions that were created; attempts to resume one that does not exist
 * @nodes: in the tree; 0: not counted yet
 * @resent, @full: writes that were sent again; that found the store full
 */
struct stats {
	uint64_t requests[VERBS], errors[VERBS];
	uint64_t buckets[STATS_BUCKETS + 1];
	uint64_t answered, latency, shortest, longest;
	uint64_t received, sent, outstanding, syncs;
	uint64_t began;
	uint64_t opened, expired;
	uint64_t nodes, watches, events;
	uint64_t resent, full, reaped;
	uint64_t drops[DROPS];
};

/* The answers to one connection, for cons. @verb, @xid, @time and @last are of the last one. */
struct answers {
	const struct verb *verb;
	int32_t xid;
	uint64_t time, count;
	uint64_t last, total, shortest, longest;	/* latencies */
};

extern struct stats stats;

/* Times are in microseconds. Each cause is logged once a minute at most. */
void stats_answer(struct answers *answers, const struct request *request, uint64_t now);
/* @text: NULL for the usual one. */
void stats_drop(enum drop why, const char *text, const union address *address, uint64_t now);
/* For dialect.metrics. */
void stats_metrics(struct metrics_page *page, const struct wire_counters *counters);

#endif
