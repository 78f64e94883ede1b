/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_WAL_SEGMENT_H
#define _PAXOSD_WAL_SEGMENT_H

/* Shared by segment.c, read.c and repair/. Failures are in wal->error. */

#include <errno.h>
#include "storage/wal/wal.h"

/* A segment in memory. */
struct segment {
	uint64_t sequence;
	uint8_t *bytes;
	uint64_t size;
	const struct wal_segment *header;
	uint32_t seed;
};

/* Report damage, and that the member must not vote. Returns -1. */
int segment_damaged(struct wal *wal, uint64_t sequence, uint64_t offset,
		    const char *what);
/* Report that the segment belongs to another member. Returns -1. */
int segment_of_another(struct wal *wal, const struct wal_segment *header,
		       uint64_t sequence);
/* Find the lowest and the highest segment; 0: there is none. -1 and errno. */
int segment_ends(int directory, uint64_t *lowest, uint64_t *highest);
/* The same, but returns how many segments there are. */
int64_t segment_count(int directory, uint64_t *lowest, uint64_t *highest);
/* The first segment from which on none is missing up to @highest. */
uint64_t segment_first(const struct wal *wal, uint64_t highest);

/* Open a file for reads that bypass the page cache. -1 and errno. */
int segment_open(int directory, const char *name);
/* Does this errno mean a bad sector, or damage to the file system? */
static inline bool segment_is_bad(int error)
{
	return error == EIO || error == ENODATA || error == EILSEQ || error == EBADMSG ||
	       error == EUCLEAN;
}

bool segment_has_header(const struct wal_segment *header);
/* 0 or -1; segment_unload() must follow in either case. */
int segment_load(struct wal *wal, struct segment *segment, uint64_t sequence);
void segment_unload(struct segment *segment);
/* Does the loaded segment belong to this log? Sets its header. 0 or -1. */
int segment_check(struct wal *wal, struct segment *segment);

#endif
