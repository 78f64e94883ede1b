// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <sys/param.h>
#include "runtime/warnings.h"
#include "sync/replica.h"
#include "sync/snapshot/pace.h"

/* The index counts whole blocks, and knows what earlier lives have written. */
bool pace_is_due(uint64_t slot, uint64_t size)
{
	const uint64_t grown = wal_index_since(&storage.index, slot);

	return grown >= atomic_load(&replica.snapshots.after) &&
	       grown >= pace_distance(size);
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
				" MiB. This member stops voting when it is full. Enlarge the file system of StateDirectory, or free space on it",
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
