/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_REPAIR_SERVE_H
#define _PAXOSD_REPAIR_SERVE_H

/* What the serve thread sends from a damaged log, and to a member that has one. */

#include "peer/frame.h"
#include "storage/repair/sieve.h"

/* Chosen values from around the holes. @held: the sieve's value was not sent yet. */
struct serve_values {
	struct sieve sieve;
	bool held;
};

/* Begin at @slot, in the segment that @index names. NULL: the log cannot be read. */
struct serve_values *serve_open(const struct scan_source *source, struct wal_index *index,
				uint64_t slot);
void serve_close(struct serve_values *values);
/* Add values up to slot @goal. If it adds none, the next one is lost here, or not chosen. */
void serve_fill(struct serve_values *values, struct frame_batch *batch, uint64_t goal);

/* The answer to HOW_FAR from member @id. -1: this member cannot tell. */
int serve_reach(uint8_t id, struct frame_reach *reach);

#endif
