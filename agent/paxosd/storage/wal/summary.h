/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_WAL_SUMMARY_H
#define _PAXOSD_WAL_SUMMARY_H

/*
 * Spares a start the old part of the log. Segments that could be trimmed (trim.h)
 * hold nothing that a member needs in order to vote. They stay for whoever wants
 * old values, and a file keeps what the index knows of them.
 *
 * That file is only a cache. If it is missing, damaged, or of another log, the
 * start reads everything. Damage in a segment that it covers is found when the
 * segment's values are read.
 */

#include "storage/wal/index.h"
#include "storage/wal/wal.h"

/* Older builds put up with files that end so. */
#define WAL_SUMMARY	"summary.snapshot"
#define WAL_SUMMARY_NEW	"summary-new.snapshot"

/**
 * struct wal_summary - what a start has not read
 * @from: the segments below this one
 * @last, @end: the log reached this offset in this segment
 * @floor, @trimmed: as &wal.floor and &wal.base were
 * @begins: the log began after this
 * @store_slot: as in the index
 */
struct wal_summary {
	uint64_t from;
	uint64_t last;
	uint64_t end;
	uint64_t floor;
	struct wal_base trimmed;
	struct wal_base begins;
	uint64_t store_slot;
};

/*
 * Let the summary cover the log up to slot @limit, if that gains enough. One
 * thread may call this beside the writer. Returns 0, or -1 and errno.
 */
int wal_summary_keep(const struct wal *wal, uint64_t limit);

/*
 * For wal_open(). Index the segments from @first on that the summary covers.
 * Returns NULL if there is no usable one. Otherwise read the rest of the log,
 * call wal_summary_apply(), and free() the result.
 */
struct wal_summary *wal_summary_load(struct wal *wal, uint64_t first);
int wal_summary_apply(struct wal *wal, const struct wal_summary *summary);
/* How far this segment was durable when the summary was written; 0: it does not say. */
uint64_t wal_summary_end(const struct wal *wal, uint64_t sequence);

/* read.c. Like wal_replay(), as if the log had been trimmed up to slot @limit. */
int wal_replay_recent(struct wal *wal, uint64_t limit, wal_visit visit,
		      void *context);

#endif
