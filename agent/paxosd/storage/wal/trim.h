/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_WAL_TRIM_H
#define _PAXOSD_WAL_TRIM_H

/*
 * Deletes what the log does not need any more.
 *
 * The first batch of a segment may hold a checkpoint: what the slots up to some
 * slot C have left behind. It can stand for earlier segments if C is not above
 * what the disk knows to be chosen, and if no record in them accepts a slot
 * above C, or is the last to say that such a slot is chosen. Then the
 * checkpoint is written once more, with the number of the first segment that
 * stays and the highest promise so far. Once that is on the disk, the earlier
 * segments are deleted, the oldest first; the last of them becomes the space
 * for the next segment.
 *
 * A crash between any two of these steps leaves a log that has all segments and
 * not that checkpoint, or that has the checkpoint and any of the segments.
 */

#include "storage/wal/index.h"
#include "storage/wal/wal.h"

/* The batch that is being filled will begin a new segment. */
bool wal_turns(const struct wal *wal);
/* Add a checkpoint of the slots up to @slot to that batch. */
int wal_checkpoint(struct wal *wal, uint64_t slot, const void *bytes,
		   uint32_t length);
/* Bytes that the log takes, with its spare. Cheap even with many segments. */
uint64_t wal_used(const struct wal *wal);
/* Bytes that one segment takes, 0: it does not exist. */
uint64_t wal_segment_takes(const struct wal *wal, uint64_t sequence);
/* Add up the sizes of all segments but the last, once the log is open. */
void wal_count(struct wal *wal);
/*
 * Plan what to delete to leave no more than @target bytes, with slots up to
 * @limit at most. If less than that can go, plan as much as can. False: nothing
 * can go, or has to.
 */
bool wal_may_cut(struct wal *wal, uint64_t limit, uint64_t target,
		 struct wal_cut *cut);
/* Delete it. @cut is valid only until something is committed. */
int wal_trim(struct wal *wal, const struct wal_cut *cut);
/* Delete the segments below the floor, which is on the disk. */
int wal_let_go(struct wal *wal);

#endif
