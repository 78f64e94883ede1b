// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <sys/param.h>
#include "runtime/warnings.h"
#include "snapshot/file.h"
#include "sync/replica.h"
#include "sync/snapshot/pace.h"

#define NOTICE_MS	200	/* besides two intervals, until the others know that one has begun */
#define OVERDUE		4	/* times the usual distance */

/* The index counts whole blocks, and knows what earlier lives have written. */
bool pace_is_due(uint64_t slot, uint64_t size)
{
	const uint64_t grown = wal_index_since(&storage.index, slot);

	return grown >= atomic_load(&replica.snapshots.after) &&
	       grown >= pace_distance(size);
}

/*
 * All logs grow alike, so snapshots become due together. They are written one after the other,
 * the lowest id first, so that the other disks are free for votes.
 */
bool pace_has_turn(uint64_t slot, uint64_t size, uint64_t due)
{
	const struct snapshots *shared = &replica.snapshots;
	const uint64_t lower = atomic_load(&transport.members) & ((1ULL << (process.config.self - 1)) - 1);
	const uint64_t notice = (2ULL * atomic_load(&process.interval) + NOTICE_MS) * 1000000;
	const uint64_t grown = wal_index_since(&storage.index, slot);

	/* A full log waits for a small snapshot, but only grows while there is no large one. */
	if (atomic_load(&shared->wanted) && (size < SNAPSHOT_LARGE || grown >= pace_log_space(size)))
		return true;
	return grown >= OVERDUE * MAX(atomic_load(&shared->after), pace_distance(size)) ||
	       agent_now() >= MAX(due, atomic_load(&shared->other_saves) + notice) +
			      __builtin_popcountll(lower) * notice;
}

/* Under load, up to Memory bytes of the log are not recorded as chosen, and cannot be trimmed. */
static uint64_t pace_least_log(const struct config *config)
{
	const uint64_t memory = config->bytes ?: CONFIG_MEMORY_DEFAULT;

	return MAX(memory + memory / 4, CONFIG_LOG_SPACE_MIN);
}

/* The older snapshots are deleted only after the next one has been verified. */
void pace_check_room(uint64_t free)
{
	const uint64_t size = atomic_load(&replica.snapshots.size);
	const uint64_t log = wal_index_since(&storage.index, 0);
	const uint64_t needed = size + MAX(log, pace_distance(size)) - log;
	const uint64_t least = pace_next_size(size) + pace_least_log(&process.config);

	if (process.config.log_space && log + free < least)
		warning_caution(WARNING_SNAPSHOT_SPACE,
				"the log's disk is too small: the log and the next snapshot need at least %" PRIu64
				" MiB, and have %" PRIu64
				" MiB. Enlarge the file system of StateDirectory or free space on it: this member stops voting when it is full",
				least >> 20, (log + free) >> 20);
	else if (size < SNAPSHOT_LARGE || free >= needed)
		warning_clear(WARNING_SNAPSHOT_SPACE);
	else
		warning_caution(WARNING_SNAPSHOT_SPACE,
				"the next snapshot and the log until then need %" PRIu64
				" MiB, and the log's disk has %" PRIu64
				" MiB free: without a snapshot the log cannot be trimmed. Free space on the file system of StateDirectory, or lower SnapshotsKept",
				needed >> 20, free >> 20);
}
