/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_BENCH_H
#define _PAXOSCTL_BENCH_H

#include "paxosctl/store/kv.h"

#define BENCH_PARALLEL_MAX	256
#define BENCH_LEASE_MS		10000
#define BENCH_KEY_SIZE		48

/**
 * struct bench - what all measurements of a run share
 * @store: is measured
 * @prefix: of all keys; random, so that nobody else has keys there
 * @lease: of all keys
 * @value: of every put
 * @duration: ms for which a measurement starts requests, at most
 */
struct bench {
	struct store store;
	char prefix[BENCH_KEY_SIZE - 8];
	uint64_t lease;
	struct paxos_bytes value;
	uint32_t duration;
};

/**
 * struct measurement - one row of the results
 * @puts: else gets
 * @parallel: requests in flight
 * @most: requests to send
 * @limit: which bound ended it: "count", "space" or "time"
 * @leader: the member that led throughout, or 0
 * @done: requests that were answered
 * @elapsed: ns from the first request to the last answer
 * @latencies: ns, in ascending order; the caller frees them
 */
struct measurement {
	bool puts;
	unsigned int parallel;
	uint64_t most;
	const char *limit;
	uint8_t leader;
	uint64_t done, elapsed;
	uint64_t *latencies;
};

static inline const char *bench_operation(const struct measurement *row)
{
	return row->puts ? "put" : "get";
}

/* The bytes that a run may add to a store, by the result of PAXOS_OP_INFO. */
uint64_t bench_room(const struct paxos_result *state);
/* Put the key that gets read, and set @bench->get. Returns an exit status. */
int bench_seed(struct bench *bench);
/* Fill in @row. Returns an exit status, after a complaint unless a signal came. */
int bench_measure(struct bench *bench, struct measurement *row);

struct group_state;
void bench_print(const struct bench *bench, const struct group_state *state,
		 const struct measurement *rows, size_t n);

#endif
