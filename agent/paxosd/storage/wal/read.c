// SPDX-License-Identifier: GPL-2.0
/* Reads and verifies the log. wal.h says what may be concluded. */

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "base/wrong.h"
#include "storage/wal/index.h"
#include "storage/wal/segment.h"
#include "storage/wal/summary.h"
#include "storage/wal/trim.h"
#include "storage/wal/wal.h"

enum batch {
	BATCH_NONE,	/* incomplete or damaged, or none at all */
	BATCH_WHOLE,
	BATCH_WRONG,	/* wal->error is set */
	BATCH_ENOUGH,	/* the visitor ended the walk */
};

static const struct wal_batch *batch_at(const struct segment *segment,
					uint64_t offset)
{
	return offset >= segment->size ? NULL :
	       wal_batch_at(segment->bytes + offset, segment->size - offset,
			    segment->seed, segment->sequence, offset);
}

static bool sound_checkpoint(struct wal *wal, const struct record *record,
			     uint64_t sequence)
{
	const struct wal_checkpoint *checkpoint = record->value;
	struct wal_base *base = &wal->base;
	uint64_t floor;

	if (record->length < sizeof(*checkpoint) || !record->slot ||
	    le64toh(checkpoint->incarnation) < wal->incarnation)
		return false;
	floor = le64toh(checkpoint->floor);
	if (floor > sequence || (floor && floor < wal->floor && !wal->replays))
		return false;
	wal->instance = le64toh(checkpoint->instance);
	wal->incarnation = le64toh(checkpoint->incarnation);
	if (!floor || wal->replays)
		return true;
	wal->floor = floor;
	base->slot = record->slot;
	base->promised = record->ballot;
	base->length = record->length - sizeof(*checkpoint);
	memcpy(base->bytes, checkpoint + 1, base->length);
	return true;
}

/*
 * Does the record make sense? Also keeps what it says about the session, and
 * about where the log begins.
 */
static bool sound(struct wal *wal, const struct record *record,
		  uint64_t sequence, uint64_t *lsn)
{
	const struct wal_session *session = record->value;

	if (!wal->replays)
		wal_note(wal, record);
	/* No slot could follow it. */
	if (wal->reach.highest == UINT64_MAX)
		return false;
	switch (record->type) {
	case WAL_SESSION:
		if (record->length != sizeof(*session) ||
		    le64toh(session->incarnation) <= wal->incarnation)
			return false;
		wal->instance = le64toh(session->instance);
		wal->incarnation = le64toh(session->incarnation);
		return true;
	case WAL_CHECKPOINT:
		return sound_checkpoint(wal, record, sequence);
	case WAL_RECOVERY:
		if (record->length != sizeof(wal->recovery))
			return false;
		memcpy(&wal->recovery, record->value, sizeof(wal->recovery));
		return true;
	case PAXOS_NL_RECORD_PROMISE:
	case PAXOS_NL_RECORD_ACCEPT:
	case PAXOS_NL_RECORD_COMMIT:
	case PAXOS_NL_RECORD_CONFIG:
	case PAXOS_NL_RECORD_TRIM:
		if (record->lsn <= *lsn)
			return false;
		*lsn = record->lsn;
		return true;
	}
	return false;
}

/* A trailer also knows of the segments that were trimmed, or are not read. */
static void note_trailer(struct wal *wal, const struct segment *segment, uint64_t end)
{
	const struct wal_trailer *trailer;
	struct wal_reach reach;

	if (wal->replays || end > segment->size)
		return;
	trailer = wal_trailer_at(segment->bytes, end, segment->seed);
	if (!trailer)
		return;
	wal_trailer_decode(&reach, trailer);
	wal_reach_merge(&wal->reach, &reach);
}

static enum batch read_batch(struct wal *wal, const struct segment *segment,
			     struct wal_place *place, wal_visit visit,
			     void *context, int *result)
{
	const uint64_t offset = place->offset;
	const struct wal_batch *batch = batch_at(segment, offset);
	struct wal_index *index = wal->replays ? NULL : wal->index;
	const struct wal_record *disk;
	const uint8_t *at, *start, *end;
	struct record record;
	uint64_t lsn = place->lsn;
	uint32_t i;

	if (!batch)
		return BATCH_NONE;
	if (le32toh(batch->previous_crc) != place->crc ||
	    le64toh(batch->lsn) != lsn) {
		segment_damaged(wal, segment->sequence, offset,
				"the records do not continue the ones before");
		*result = -1;
		return BATCH_WRONG;
	}
	start = (const uint8_t *)(batch + 1);
	if (offset + sizeof(*batch) + le32toh(batch->length) > segment->size)
		return BATCH_NONE;
	end = start + le32toh(batch->length);
	for (at = start, i = 0; i < le32toh(batch->count); i++) {
		disk = wal_record_at(at, end, segment->seed);
		if (!disk)
			return BATCH_NONE;
		at += sizeof(*disk) + wal_padded(le32toh(disk->length));
	}
	if (at != end)
		return BATCH_NONE;
	for (at = start; at < end;) {
		disk = (const void *)at;
		wal_decode(&record, disk);
		if (!sound(wal, &record, segment->sequence, &lsn)) {
			segment_damaged(wal, segment->sequence,
					at - segment->bytes,
					"an invalid record");
			*result = -1;
			return BATCH_WRONG;
		}
		wal_index_add(index, &record);
		*result = visit ? visit(context, &record) : 0;
		if (*result)
			return BATCH_ENOUGH;
		at += sizeof(*disk) + wal_padded(record.length);
	}
	wal->last = *place;
	place->offset = wal_blocks(end - segment->bytes);
	place->crc = le32toh(batch->crc);
	place->lsn = lsn;
	note_trailer(wal, segment, place->offset);
	wal_index_batch(index, segment->sequence, offset, place->offset);
	return BATCH_WHOLE;
}

/* Does the block at @at begin or end a batch after the one at @offset? */
static bool is_later(const struct segment *segment, uint64_t at, uint64_t offset)
{
	const struct wal_trailer *trailer = NULL;

	if (at + WAL_BLOCK <= segment->size)
		trailer = wal_trailer_at(segment->bytes, at + WAL_BLOCK, segment->seed);
	return batch_at(segment, at) || (trailer && le32toh(trailer->begin) > offset);
}

/* The last segment ends at @offset: was it longer before? */
static int check_tail(struct wal *wal, const struct segment *segment,
		      uint64_t offset)
{
	uint64_t at;

	if (offset == WAL_BLOCK && segment->sequence > 1)
		return segment_damaged(wal, segment->sequence, offset,
				       "the records are incomplete or damaged");
	for (at = offset + WAL_BLOCK; at < segment->size; at += WAL_BLOCK)
		if (is_later(segment, at, offset))
			return segment_damaged(wal, segment->sequence, offset,
					       "the records are incomplete or damaged, and others follow");
	return 0;
}

/*
 * Read @segment from @place, its start, to its end. The header of the @next
 * segment says where that is; the last segment has none.
 */
static int read_segment(struct wal *wal, const struct segment *segment,
			const struct wal_segment *next, struct wal_place *place,
			wal_visit visit, void *context)
{
	int result = 0;

	while (!next || place->offset < le64toh(next->previous_end)) {
		switch (read_batch(wal, segment, place, visit, context,
				   &result)) {
		case BATCH_WHOLE:
			continue;
		case BATCH_ENOUGH:
		case BATCH_WRONG:
			return result;
		case BATCH_NONE:
			break;
		}
		if (!next)
			return check_tail(wal, segment, place->offset);
		return segment_damaged(wal, segment->sequence, place->offset,
				       "the records are incomplete or damaged");
	}
	if (next && (place->offset != le64toh(next->previous_end) ||
		     place->crc != le32toh(next->previous_crc) ||
		     place->lsn != le64toh(next->lsn)))
		return segment_damaged(wal, segment->sequence, place->offset,
				       "the next segment does not continue this one");
	return 0;
}

static bool same_cluster(const uint8_t *a, const uint8_t *b)
{
	return !memcmp(a, b, PAXOS_CLUSTER_SIZE);
}

/* Does @next belong to the cluster of @before, or to the one it became? */
static int check_cluster(struct wal *wal, const struct segment *before,
			 const struct segment *next)
{
	const struct wal_batch *batch = batch_at(next, WAL_BLOCK);
	const struct wal_record *disk = NULL;
	const struct wal_recovery *recovery;

	if (same_cluster(before->header->cluster, next->header->cluster))
		return 0;
	if (batch)
		disk = wal_record_at((const uint8_t *)(batch + 1),
				     next->bytes + next->size, next->seed);
	if (disk && disk->type == WAL_RECOVERY &&
	    le32toh(disk->length) == sizeof(*recovery)) {
		recovery = (const void *)(disk + 1);
		if (same_cluster(recovery->former, before->header->cluster) &&
		    same_cluster(recovery->cluster, next->header->cluster))
			return 0;
	}
	return segment_damaged(wal, next->sequence, 0,
			       "the segment belongs to another cluster");
}

/* Does the log, whose last segment this is, belong to the right cluster? */
static int check_end(struct wal *wal, const struct segment *segment)
{
	const struct wal_recovery *recovery = &wal->recovery;
	char former[WAL_CLUSTER_NAME_SIZE], cluster[WAL_CLUSTER_NAME_SIZE];

	if (same_cluster(segment->header->cluster, wal->identity.cluster))
		return 0;
	if (!recovery->time ||
	    !same_cluster(recovery->former, wal->identity.cluster))
		return segment_of_another(wal, segment->header, segment->sequence);
	wal_wrong(wal,
		  "%s was recovered from cluster %s, and now belongs to cluster %s. Set Cluster = %s in the configuration, or repeat paxosctl recover",
		  wal->path, wal_cluster_name(former, recovery->former),
		  wal_cluster_name(cluster, recovery->cluster), cluster);
	return -ESTALE;
}

static int walk_segments(struct wal *wal, uint64_t lowest, uint64_t highest,
			 wal_visit visit, void *context)
{
	struct wal_place place = { 0 };
	struct segment segment, next;
	int result;

	result = segment_load(wal, &segment, lowest) || segment_check(wal, &segment);
	result = result ? -1 : 0;
	if (!result && lowest == 1 &&
	    (segment.header->previous_end || segment.header->lsn))
		result = segment_damaged(wal, 1, 0, "not the first segment of a log");
	if (!result)
		place.lsn = le64toh(segment.header->lsn);
	/* Any value in the segments before may have been replaced since. */
	if (place.lsn && !wal->replays)
		wal->reach = (struct wal_reach){ .lsn = place.lsn, .repeated = place.lsn + 1 };
	while (!result) {
		place.sequence = segment.sequence;
		place.offset = WAL_BLOCK;
		place.crc = le32toh(segment.header->crc);
		wal->last = place;
		memset(&next, 0, sizeof(next));
		if (segment.sequence < highest &&
		    (segment_load(wal, &next, segment.sequence + 1) ||
		     segment_check(wal, &next) ||
		     check_cluster(wal, &segment, &next)))
			result = -1;
		else
			result = read_segment(wal, &segment, next.header,
					      &place, visit, context);
		if (!result && !next.bytes)
			result = check_end(wal, &segment);
		segment_unload(&segment);
		segment = next;
		if (result || !segment.bytes)
			break;
	}
	segment_unload(&segment);
	wal->end = place;
	if (wal->last.offset == place.offset)
		wal->last = place;
	return result;
}

/*
 * Read all segments that no summary covers. @lacks: the highest one that is
 * missing.
 */
static int walk(struct wal *wal, uint64_t *lacks)
{
	struct wal_summary *summary;
	uint64_t first, highest;
	int result;

	wal->instance = 0;
	wal->incarnation = 0;
	memset(&wal->recovery, 0, sizeof(wal->recovery));
	wal->promised = 0;
	memset(&wal->reach, 0, sizeof(wal->reach));
	wal->base.slot = 0;
	wal->floor = 1;
	if (segment_ends(wal->directory, &wal->lowest, &highest))
		return wal_wrong(wal, "%s: cannot list: %s", wal->path,
				 strerror(errno));
	if (!highest) {
		wal_wrong(wal, "%s: no log here", wal->path);
		return -ENOENT;
	}
	first = segment_first(wal, highest);
	*lacks = first - 1;
	summary = wal_summary_load(wal, first);
	result = walk_segments(wal, summary ? summary->from : first, highest,
			       NULL, NULL);
	if (!result && summary)
		result = wal_summary_apply(wal, summary);
	free(summary);
	if (!result && wal->base.slot)
		wal_index_base(wal->index, &wal->base);
	return result;
}

int wal_read_durable(struct wal *wal, struct wal_durable *durable)
{
	ssize_t n;
	int fd;

	memset(durable, 0, sizeof(*durable));
	fd = openat(wal->directory, "durable", O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return -1;
	n = pread(fd, durable, sizeof(*durable), 0);
	close(fd);
	if (n == sizeof(*durable) &&
	    le32toh(durable->crc) ==
	    wal_durable_crc(wal, durable))
		return 0;
	memset(durable, 0, sizeof(*durable));
	return -1;
}

int wal_open(struct wal *wal)
{
	struct wal_durable durable;
	uint64_t sequence, end, lacks = 0;
	int result;

	wal_read_durable(wal, &durable);
	sequence = le64toh(durable.sequence);
	end = le64toh(durable.end);
	wal->lives = le64toh(durable.lives);
	result = walk(wal, &lacks);
	if (result == -ENOENT && sequence)
		return segment_damaged(wal, sequence, 0, "the file is missing");
	if (result)
		return result;
	if (sequence > wal->end.sequence)
		return segment_damaged(wal, sequence, 0, "the file is missing");
	/* If it has run, wal_summary_apply() has compared the very copy that it relies on. */
	if ((sequence == wal->end.sequence && end > wal->end.offset) ||
	    ((!wal->index || wal->whole) &&
	     wal_summary_end(wal, wal->end.sequence) > wal->end.offset))
		return segment_damaged(wal, wal->end.sequence, wal->end.offset,
				       "the records were intact before, and have become corrupt");
	if (lacks >= wal->floor)
		return segment_damaged(wal, lacks, 0, "the file is missing");
	wal_count(wal);
	/* A segment gets its name once its first batch is on the disk. */
	wal->confirmed = wal->last.offset == wal->end.offset ||
			 (wal->last.offset == WAL_BLOCK &&
			  wal->last.sequence > 1) ||
			 (sequence == wal->end.sequence &&
			  end == wal->end.offset);
	return 0;
}

int wal_read_batch(struct wal *wal, const struct wal_place *place,
		   wal_visit visit, void *context)
{
	const struct wal_place last = wal->last;
	const uint64_t instance = wal->instance;
	const uint64_t incarnation = wal->incarnation;
	struct wal_place at = *place;
	struct segment segment;
	int result = 0;

	wal->incarnation = 0;
	if (segment_load(wal, &segment, at.sequence) || segment_check(wal, &segment))
		result = -1;
	else if (read_batch(wal, &segment, &at, visit, context, &result) ==
		 BATCH_NONE)
		result = segment_damaged(wal, at.sequence, at.offset,
					 "the records were intact a moment ago, and have become corrupt");
	segment_unload(&segment);
	wal->last = last;
	wal->instance = instance;
	wal->incarnation = incarnation;
	return result;
}

struct replay {
	uint64_t base;
	wal_visit visit;
	void *context;
};

/* Skip the records that the base stands for. */
static int replay_one(void *context, const struct record *record)
{
	const struct replay *replay = context;

	switch (record->type) {
	case WAL_CHECKPOINT:
		return 0;
	case PAXOS_NL_RECORD_ACCEPT:
	case PAXOS_NL_RECORD_COMMIT:
	case PAXOS_NL_RECORD_TRIM:
		if (record->slot <= replay->base)
			return 0;
		break;
	}
	return replay->visit ? replay->visit(replay->context, record) : 0;
}

/* Visit the base, with the lsn of the last record that it stands for. */
static int replay_base(struct wal *wal, const struct wal_cut *base,
		       uint64_t promised, wal_visit visit, void *context)
{
	struct record record = {
		.type = PAXOS_NL_RECORD_TRIM,
		.slot = base->slot,
		.ballot = promised,
		.length = base->length,
		.value = base->bytes,
	};
	struct segment segment;
	int result = -1;

	if (!base->slot || !visit)
		return 0;
	if (!segment_load(wal, &segment, base->floor) &&
	    !segment_check(wal, &segment)) {
		record.lsn = le64toh(segment.header->lsn);
		result = visit(context, &record);
	}
	segment_unload(&segment);
	return result;
}

static int replay_from(struct wal *wal, const struct wal_cut *base,
		       uint64_t promised, wal_visit visit, void *context)
{
	struct replay replay = { base->slot, visit, context };
	const struct wal_place end = wal->end, last = wal->last;
	const uint64_t instance = wal->instance;
	const uint64_t incarnation = wal->incarnation;
	int result;

	wal->replays = true;
	wal->instance = 0;
	wal->incarnation = 0;
	result = replay_base(wal, base, promised, visit, context);
	if (!result)
		result = walk_segments(wal, base->floor, end.sequence,
				       replay_one, &replay);
	wal->replays = false;
	wal->end = end;
	wal->last = last;
	wal->instance = instance;
	wal->incarnation = incarnation;
	return result;
}

int wal_replay(struct wal *wal, wal_visit visit, void *context)
{
	const struct wal_base *base = &wal->base;
	const struct wal_cut cut = { wal->floor, base->slot, base->bytes,
				     base->length };

	return replay_from(wal, &cut, base->promised, visit, context);
}

int wal_replay_recent(struct wal *wal, uint64_t limit, wal_visit visit,
		      void *context)
{
	struct wal_cut cut;

	if (!wal_index_recent(wal->index, limit, &cut) || cut.floor <= wal->floor)
		return wal_replay(wal, visit, context);
	return replay_from(wal, &cut, wal->promised, visit, context);
}
