/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_METRICS_H
#define _PAXOSD_METRICS_H

/* What paxosd reports to Prometheus. */

#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include "base/metrics.h"
#include "control/control.h"
#include "member/netlink.h"
#include "storage/counters.h"

struct config;
struct queues_figures;
struct service_figures;
struct usage_shares;

/* Upper bounds in us for the histogram of writes to the disk. */
extern const uint32_t metrics_bounds[METRICS_BOUNDS];

/* A batch of @bytes took @ns, from write to the end of fdatasync. */
void metrics_batch(struct metrics_disk *disk, uint64_t ns, uint64_t bytes);

/**
 * struct metrics_sources - what a page is made of; NULL: not known now
 * @group: answer to GROUP_GET, a message of generic netlink
 * @stats: answer to STATS_GET
 * @detector: of the agent
 * @encryption: of the agent
 * @health: its judgement
 * @round_trips: by member id - 1, never NULL; each page adds a sample
 * @disk: NULL with durability in memory
 * @progress: of long work
 * @usage: of the limits of users and gateways
 * @services: see failover_figures()
 * @queues: their figures; @config: with their names
 * @snapshot_size: see &snapshots.size
 */
struct metrics_sources {
	uint32_t id;
	const struct nlmsghdr *group;
	const struct nlmsghdr *stats;
	const struct control_detector *detector;
	const struct control_encryption *encryption;
	const struct control_health *health;
	struct metrics_times *round_trips;
	const struct metrics_disk *disk;
	const struct control_progress *progress;
	const struct usage_shares *usage;
	const struct service_figures *services;
	const struct queues_figures *queues;
	const struct config *config;
	uint64_t snapshot_size;
};

void metrics_print(FILE *out, const struct metrics_sources *sources);

/* Writes the file of Metrics every few seconds, and removes it at the end. */
void *metrics_run(void *unused);

#endif
