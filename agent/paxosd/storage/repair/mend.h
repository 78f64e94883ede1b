/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_REPAIR_MEND_H
#define _PAXOSD_REPAIR_MEND_H

/*
 * Makes a new log from a damaged one and the values that it has lost, by the rules of
 * "Damaged disks" in kmod/core/README.md. No sockets and no kernel here. In this order:
 *
 *	mend_survey()			finds out what is lost
 *	mend_bound()			if the end of the log is
 *	mend_give(), mend_leap()	until mend_wanted() is 0
 *	mend_copy(), mend_finish()	write the new log, for swap.h
 *
 * Functions that return int return 0, or -1 with a sentence in &mend.error.
 */

#include <stdio.h>
#include "storage/repair/sieve.h"

struct mend_range {
	uint64_t first;
	uint64_t last;
};

/**
 * struct mend_limits - what the kernel that restores the new log can take
 * @slots, @bytes: LogSize and Memory
 * @segment: the size of one
 * @runs: it still runs, and will continue after the last lsn of the old log
 * @salvages: lost slots become no-ops. Only for a log that leaves its cluster
 */
struct mend_limits {
	uint32_t slots;
	uint64_t bytes;
	uint64_t segment;
	bool runs;
	bool salvages;
};

/**
 * struct mend - a repair
 * @survey, @copy: the two walks over the old log
 * @map: if set, the survey tells it the segments' slots, for readers of the old log
 * @mapped: up to this segment
 * @base: the new log begins after it
 * @floor: the old one should begin with this segment
 * @config: the last intact Config record, with its bytes in @config_bytes
 * @bound: from mend_bound(), if @bounded
 * @proposed: the highest incarnation of this member's among the chosen values
 * @lost: @n_lost ranges of chosen slots, in order
 * @given: slots up to here need no more values
 * @spool: the values that were given
 * @staging: the directory of the new log, @log
 * @checkpoint: for its next segment
 * @ahead: one that the copy has yet to reach, read after @ahead_holes holes
 * @commit: its last commit; since then it has values up to slot @slot, of @bytes
 * @altered: a lost slot has become a no-op
 * @keeps: the old log has values that the new one lacks, and is not to be deleted
 */
struct mend {
	struct scan_source source;
	struct mend_limits limits;
	struct sieve survey;
	struct sieve copy;
	struct wal_index *map;
	uint64_t mapped;
	struct wal_base base;
	uint64_t floor;
	struct wal_first first;
	struct wal_recovery recovery;
	struct record config;
	uint8_t config_bytes[PAXOS_NL_VALUE_MAX];
	struct wal_reach bound;
	bool bounded;
	uint64_t proposed;
	struct mend_range *lost;
	size_t n_lost;
	uint64_t given;
	FILE *spool;
	int staging;
	struct wal log;
	struct wal_index index;
	struct wal_base checkpoint;
	struct wal_base ahead;
	uint64_t ahead_holes;
	uint64_t commit;
	uint64_t slot;
	uint64_t bytes;
	bool altered;
	bool keeps;
	char error[WAL_ERROR_SIZE];
};

/* NULL: out of memory. */
struct mend *mend_new(const struct scan_source *source, const struct mend_limits *limits);
/* Also removes the new log, unless that was put in place. */
void mend_free(struct mend *mend);

/* Read the old log; if called again, what its agent has added since. Writes nothing. */
int mend_survey(struct mend *mend);
/* The member has promised and voted no further than @reach. No survey may follow. */
int mend_bound(struct mend *mend, const struct wal_reach *reach);
/* The lowest slot from @slot on that is lost, and neither given nor leapt; or 0. */
uint64_t mend_lost(const struct mend *mend, uint64_t slot, uint64_t *last);
static inline uint64_t mend_wanted(const struct mend *mend)
{
	uint64_t last;

	return mend_lost(mend, 1, &last);
}

/* These slots, such as "slots 4, 7 to 9"; "" if there are none. Returns @text. */
const char *mend_names(const struct mend *mend, char *text, size_t size);
/* Take the chosen value of slot mend_wanted(). */
int mend_give(struct mend *mend, const struct record *record);
/* Begin after @slot, which has this checkpoint, unless the log begins later. */
void mend_leap(struct mend *mend, uint64_t slot, const void *bytes, uint32_t length);

/* Write the chosen slots; if called again, those that the old log has gained since. */
int mend_copy(struct mend *mend);
/* Is there room for another segment, and for the old log to grow? */
bool mend_has_room(const struct mend *mend);
/* Read back what was written so far. */
int mend_check(struct mend *mend);
/* Add the open slots and the promise, and close it. The old log must not grow any more. */
int mend_finish(struct mend *mend);

/* Shared by mend.c and rewrite.c. */
#define mend_wrong(mend, ...) wrong((mend)->error, sizeof((mend)->error), __VA_ARGS__)
int mend_stage(struct mend *mend);
void mend_note_config(struct mend *mend, const struct record *record);

#endif
