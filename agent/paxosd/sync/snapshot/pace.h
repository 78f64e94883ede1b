/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_PACE_H
#define _PAXOSD_SNAPSHOT_PACE_H

/*
 * How much log lies between two snapshots. Each one writes the whole state, so
 * at a fixed distance their cost would grow with the store. Instead the log must
 * grow by one and a half times the last snapshot. Snapshots then write two
 * thirds of what the log does, plus whatever the store has grown by.
 */

#include <stdbool.h>
#include <stdint.h>

/* Bytes of log that pay for the snapshot after one of @size. */
static inline uint64_t pace_distance(uint64_t size)
{
	return size + size / 2;
}

/* The least space for a log that is not trimmed before that. */
static inline uint64_t pace_log_space(uint64_t size)
{
	return 2 * size;
}

/* Space to keep for the snapshot after one of @size: it may be a little larger. */
static inline uint64_t pace_next_size(uint64_t size)
{
	return size + size / 4;
}

/* Warn if @free bytes on the disk will not last until the next one is complete. */
void pace_check_room(uint64_t free);
/* Has the log grown enough since the snapshot at @slot, of @size bytes? */
bool pace_is_due(uint64_t slot, uint64_t size);
/* The next one is @due since then. Is it this member's turn, or can it wait no longer? */
bool pace_has_turn(uint64_t slot, uint64_t size, uint64_t due);

#endif
