// SPDX-License-Identifier: GPL-2.0
/*
 * The log can only be trimmed after a snapshot, and the next snapshot may hold all of the
 * last one and all of the log. So the log gets half of the space that is left after another
 * snapshot of the present size.
 *
 * Trimming also writes a record, and each start needs a new segment for that. On a full
 * disk, that segment has to be small.
 */

#include <sys/param.h>
#include "snapshot/flush.h"
#include "storage/snapshot/store.h"
#include "storage/wal/trim.h"
#include "sync/log_room.h"
#include "sync/log_space.h"
#include "sync/replica.h"
#include "sync/snapshot/pace.h"

#define SPARE_SEGMENTS	4	/* left free on the disk */
#define LEAST_SEGMENTS	4	/* the spare, the current one, and two to trim between */
#define SEGMENT_TINY	(4 * WAL_BLOCK)

/* What the log takes or could take, less the next snapshot and @spare bytes. */
static uint64_t room_beside(uint64_t spare)
{
	uint64_t all = wal_used(&storage.wal) + flush_room(storage.wal.directory);
	uint64_t next = pace_next_size(atomic_load(&replica.snapshots.size));
	const uint64_t written = snapshot_unfinished_size(storage.wal.directory);

	/* The next one may have taken its room already. */
	if (atomic_load(&replica.snapshots.unpruned) || atomic_load(&replica.snapshots.fetched))
		next = 0;
	else
		next -= MIN(next, written);
	return all - MIN(all, next + spare);
}

static uint64_t room_share(void)
{
	/* A large snapshot fails unless it leaves that much free: see flush_behind(). */
	const bool large = atomic_load(&replica.snapshots.size) >= SNAPSHOT_LARGE;

	return room_beside(large ? SPARE_SEGMENTS * WAL_SEGMENT_SIZE : 0) / 2;
}

uint64_t log_room_limit(void)
{
	const uint64_t share = room_share();

	return MIN(process.config.log_space, MAX(share, LEAST_SEGMENTS * storage.wal.size));
}

uint64_t log_room_most(void)
{
	return room_beside(SPARE_SEGMENTS * (storage.wal.usual ?: storage.wal.size));
}

/* Two segments leave most of the free space to the snapshot that a trim may need. */
static uint64_t room_segment(void)
{
	const uint64_t part = flush_room(storage.wal.directory) / 8 / WAL_BLOCK * WAL_BLOCK;
	const uint64_t size = log_space_segment(room_share() ?: 1);

	return MIN(MIN(size, storage.wal.usual), MAX(part, SEGMENT_TINY));
}

void log_room_fit(void)
{
	struct wal *wal = &storage.wal;

	wal->usual = wal->usual ?: wal->size;
	if (!process.config.log_space || room_segment() == wal->size)
		return;
	snapshot_tidy(wal->directory);
	wal_release(wal);
	wal->size = room_segment();
}

/* Segments never shrink while the agent runs: what the log has reserved, it keeps. */
void log_room_grow(void)
{
	struct wal *wal = &storage.wal;
	uint64_t size;

	if (wal->size >= wal->usual)
		return;
	size = room_segment();
	if (size < MIN(2 * wal->size, wal->usual))
		return;
	wal_release(wal);
	wal->size = size;
}
