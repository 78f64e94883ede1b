/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_STATS_H
#define _PAXOS_CONSUL_STATS_H

#include <stdatomic.h>
#include <stdint.h>

struct metrics_page;
struct wire_counters;

/* The loop counts, and another thread reads. @answers: by the first digit of their status. */
struct stats {
	atomic_uint_least64_t answers[6], blocked, built, reloads, alive;
};

extern struct stats stats;

void stats_start(void);
/* How many records of a kind, such as LAYOUT_TOKEN, the mirror has. */
uint64_t stats_records(const char *prefix);
void stats_metrics(struct metrics_page *page, const struct wire_counters *counters);

#endif
