/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_REPAIR_SCAN_H
#define _PAXOSD_REPAIR_SCAN_H

/*
 * Reads a log that may be damaged: all intact records and trailers, in order, and
 * a hole wherever something may be missing between them. It bypasses the page cache.
 */

#include "storage/wal/index.h"
#include "storage/wal/segment.h"

#define SCAN_CHUNK	(256 << 10)	/* bytes of one read */

enum scan_event {
	SCAN_RECORD = 1,
	SCAN_TRAILER,	/* a batch has ended with one */
	SCAN_BATCH,	/* a batch has ended without one */
	SCAN_HOLE,
	SCAN_END,
	SCAN_FAILED,	/* see &scan.wal.error */
};

/**
 * struct scan_source - which log to read, and whom to tell
 * @log: a scan uses only its identity, path and directory
 * @index: of the agent that writes the log meanwhile, or NULL: none does
 * @alone: no other member can supply what the scan leaves out
 * @pause: called after each read; true ends the scan. May be NULL
 * @found: gets a sentence for each damaged place. May be NULL
 */
struct scan_source {
	const struct wal *log;
	struct wal_index *index;
	bool alone;
	bool (*pause)(void *context, size_t bytes);
	void (*found)(void *context, const char *text);
	void *context;
};

/**
 * struct scan - a walk over the log
 * @wal: for errors; &wal.failed: another attempt may succeed
 * @first, @last: the segments to read; the last one goes at least up to @end
 * @strangers: those before @first are left out, because they have another cluster
 * @segment: the one that is being read; its size is that of the part in memory
 * @entered: it was loaded
 * @missing: its file is
 * @bad: its blocks that cannot be read
 * @limit: where it ends
 * @torn: the offset of the batch that may never have been acknowledged, or 0
 * @at: the next byte
 * @records: the end of the records of this batch; 0: no intact header says it
 * @between: a batch should begin at @at
 * @lost: nothing intact has come since the last hole
 * @unclosed: no trailer has, and no sieve_bound()
 * @lsn, @crc: what the next batch must continue; @crc only if @chained
 * @header: the last intact one, with the cluster of any recovery since; its sequence is 0
 *	if there was none
 * @faults: how many damaged places there were; the last is in @faulty
 * @read: bytes so far
 * @trimmed: it failed because the segment was trimmed meanwhile
 * @record, @reach: of the last SCAN_RECORD and SCAN_TRAILER, until the next call
 */
struct scan {
	struct scan_source source;
	struct wal wal;
	uint64_t first;
	uint64_t last;
	uint64_t end;
	bool strangers;
	struct segment segment;
	bool entered;
	bool missing;
	uint8_t bad[WAL_SEGMENT_MAX / WAL_BLOCK / 8];
	uint64_t limit;
	uint64_t torn;
	uint64_t at;
	uint64_t records;
	bool between;
	bool lost;
	bool unclosed;
	bool chained;
	uint64_t lsn;
	uint32_t crc;
	struct wal_segment header;
	uint64_t faults;
	struct wal_place faulty;
	uint64_t read;
	bool trimmed;
	struct record record;
	struct wal_reach reach;
};

/* Begin at segment @from, or at the lowest if that is later. 0 or -1; always close it. */
int scan_open(struct scan *scan, const struct scan_source *source, uint64_t from);
void scan_close(struct scan *scan);
enum scan_event scan_next(struct scan *scan);
/* After SCAN_END: go on to where the index ends now. 0 or -1. */
int scan_extend(struct scan *scan);
/* Count and report a damaged place. */
void scan_fault(struct scan *scan, uint64_t sequence, uint64_t offset, const char *what);

#endif
