// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/wrong.h"
#include "storage/repair/scan.h"
#include "storage/wal/summary.h"

#define SCAN_MORE	((enum scan_event)0)	/* nothing to report yet */
#define CRC32C		0x82f63b78		/* the polynomial, reflected */
#define MISSING_MAX	65536			/* segments; each is looked for, and reported */

/* Without an index, the files say which segments there should be. */
static int scan_find_span(struct scan *scan)
{
	struct wal *wal = &scan->wal;
	const int64_t count = segment_count(wal->directory, &scan->first, &scan->last);
	char first[WAL_NAME_SIZE], last[WAL_NAME_SIZE];
	struct wal_durable durable;
	uint64_t summarized;

	if (count < 0)
		return wal_wrong(wal, "%s: cannot list: %s", wal->path, strerror(errno));
	if (!count)
		return wal_wrong(wal, "%s: no segment of the log is left", wal->path);
	wal_read_durable(wal, &durable);
	if (le64toh(durable.sequence) >= scan->last) {
		scan->last = le64toh(durable.sequence);
		scan->end = le64toh(durable.end);
	}
	/* wal_open() holds the log to both, so a repair must. */
	summarized = wal_summary_end(wal, scan->last);
	scan->end = MAX(scan->end, summarized);
	if (scan->last - scan->first + 1 - count <= MISSING_MAX)
		return 0;
	return wal_wrong(wal,
			 "%s: over %u segments are missing from %s to %s: if one of these two is not part of the log, move it away",
			 wal->path, MISSING_MAX, wal_segment_name(first, scan->first),
			 wal_segment_name(last, scan->last));
}

void scan_close(struct scan *scan)
{
	segment_unload(&scan->segment);
}

void scan_fault(struct scan *scan, uint64_t sequence, uint64_t offset, const char *what)
{
	char name[WAL_NAME_SIZE], text[WAL_ERROR_SIZE];

	if (scan->faulty.sequence == sequence &&
	    scan->faulty.offset / WAL_BLOCK == offset / WAL_BLOCK)
		return;
	scan->faulty = (struct wal_place){ .sequence = sequence, .offset = offset };
	scan->faults++;
	snprintf(text, sizeof(text), "%s/%s: damaged at offset %" PRIu64 ": %s", scan->wal.path,
		 wal_segment_name(name, sequence), offset, what);
	if (scan->source.found)
		scan->source.found(scan->source.context, text);
}

static bool is_bad(const struct scan *scan, uint64_t offset)
{
	return offset < scan->segment.size && isset(scan->bad, offset / WAL_BLOCK);
}

/* The index forgets a segment before its file is deleted or reused. */
static bool is_trimmed(struct scan *scan)
{
	uint64_t floor = 0, last, end;

	if (scan->source.index)
		wal_index_span(scan->source.index, &floor, &last, &end);
	scan->trimmed = scan->segment.sequence < floor;
	if (scan->trimmed)
		wal_wrong(&scan->wal, "%s: the log was trimmed meanwhile", scan->wal.path);
	return scan->trimmed;
}

static enum scan_event hole(struct scan *scan, uint64_t offset, const char *what)
{
	if (is_trimmed(scan))
		return SCAN_FAILED;
	if (scan->missing)
		what = "the file is missing";
	else if (offset + sizeof(struct wal_record) > scan->segment.size)
		what = "the file ends here";
	else if (is_bad(scan, offset) || is_bad(scan, wal_blocks(offset + 1)))
		what = "the disk cannot read it";
	scan_fault(scan, scan->segment.sequence, offset, what);
	scan->lost = true;
	scan->unclosed = true;
	return SCAN_HOLE;
}

/* Returns 0, 1 if the disk cannot read these bytes, or -1 and errno. */
static int read_exactly(struct scan *scan, int fd, uint64_t offset, uint64_t size)
{
	const ssize_t n = pread(fd, scan->segment.bytes + offset, wal_blocks(size), offset);

	if (n >= (ssize_t)size)
		return 0;
	return n >= 0 || segment_is_bad(errno) ? 1 : -1;
}

static int read_chunk(struct scan *scan, int fd, uint64_t offset, uint64_t end)
{
	int result = read_exactly(scan, fd, offset, end - offset);

	if (result <= 0)
		return result;
	for (; offset < end; offset += WAL_BLOCK) {
		result = read_exactly(scan, fd, offset, MIN(end - offset, WAL_BLOCK));
		if (result < 0)
			return -1;
		if (!result)
			continue;
		memset(scan->segment.bytes + offset, 0, WAL_BLOCK);
		setbit(scan->bad, offset / WAL_BLOCK);
	}
	return 0;
}

static int read_file(struct scan *scan, int fd, uint64_t from, uint64_t to)
{
	struct segment *segment = &scan->segment;
	struct stat status;
	uint64_t end;

	if (fstat(fd, &status))
		return -1;
	if (status.st_size > WAL_SEGMENT_MAX)
		scan_fault(scan, segment->sequence, WAL_SEGMENT_MAX, "the file is too long");
	to = MIN(to, (uint64_t)status.st_size);
	segment->bytes = aligned_alloc(WAL_BLOCK, wal_blocks(to) + WAL_BLOCK);
	if (!segment->bytes)
		return -1;
	segment->size = to;
	for (; from < to; from = end) {
		end = MIN(from + SCAN_CHUNK, to);
		if (read_chunk(scan, fd, from, end))
			return -1;
		scan->read += end - from;
		if (scan->source.pause && scan->source.pause(scan->source.context, end - from)) {
			errno = ECANCELED;
			return -1;
		}
	}
	return 0;
}

/* Load the segment from offset @from on: as far as the index says, or all of it. */
static int load(struct scan *scan, uint64_t from)
{
	struct segment *segment = &scan->segment;
	char name[WAL_NAME_SIZE];
	int fd, result;
	bool last;

	segment_unload(segment);
	segment->size = 0;
	memset(scan->bad, 0, sizeof(scan->bad));
	scan->limit = WAL_BLOCK;
	if (scan->source.index && segment->sequence == scan->last)
		scan->limit = scan->end;
	else if (scan->source.index)
		wal_index_limit(scan->source.index, segment->sequence, &scan->limit, &last);
	if (is_trimmed(scan))
		return -1;
	fd = segment_open(scan->wal.directory, wal_segment_name(name, segment->sequence));
	scan->missing = fd < 0 && (errno == ENOENT || segment_is_bad(errno));
	if (scan->missing)
		return 0;
	result = fd < 0 ? -1 : read_file(scan, fd, from,
					 scan->source.index ? scan->limit : WAL_SEGMENT_MAX);
	scan->wal.failed = result;
	if (result)
		wal_wrong(&scan->wal, "%s/%s: cannot read: %s", scan->wal.path, name,
			  strerror(errno));
	if (fd >= 0)
		close(fd);
	return result;
}

int scan_extend(struct scan *scan)
{
	uint64_t floor;

	wal_index_span(scan->source.index, &floor, &scan->last, &scan->end);
	return load(scan, scan->at / WAL_BLOCK * WAL_BLOCK);
}

static const struct wal_batch *batch_at(const struct scan *scan, uint64_t offset)
{
	const struct segment *segment = &scan->segment;

	return offset >= segment->size ? NULL :
	       wal_batch_at(segment->bytes + offset, segment->size - offset, segment->seed,
			    segment->sequence, offset);
}

static const struct wal_record *record_at(const struct scan *scan, uint64_t offset, uint64_t end)
{
	const struct segment *segment = &scan->segment;
	const struct wal_record *record;

	end = MIN(end, segment->size);
	if (offset + sizeof(*record) > end)
		return NULL;
	/* Spare the search through a hole most checksums. */
	record = (const void *)(segment->bytes + offset);
	if (!record->type || (record->type > PAXOS_NL_RECORD_TRIM && record->lsn))
		return NULL;
	return wal_record_at(segment->bytes + offset, segment->bytes + end, segment->seed);
}

static const struct wal_trailer *trailer_at(const struct scan *scan, uint64_t end)
{
	const struct segment *segment = &scan->segment;

	return end > segment->size ? NULL : wal_trailer_at(segment->bytes, end, segment->seed);
}

static uint64_t records_end(const struct wal_batch *batch)
{
	return le64toh(batch->offset) + sizeof(*batch) + le32toh(batch->length);
}

/* The seed that gives these bytes this @crc. */
static uint32_t seed_of(uint32_t crc, const uint8_t *bytes, size_t length)
{
	unsigned int bit;

	while (length--) {
		for (bit = 0; bit < 8; bit++)
			crc = crc >> 31 ? (crc ^ CRC32C) << 1 | 1 : crc << 1;
		crc ^= bytes[length];
	}
	return crc;
}

/*
 * The header is damaged, and perhaps its salt. The first batch also yields the seed,
 * which its first record confirms. No later block is trusted: it could be a value.
 */
static void find_seed(struct scan *scan)
{
	const size_t start = offsetof(struct wal_batch, length);
	struct segment *segment = &scan->segment;
	const struct wal_batch *batch;

	if (segment->size < 2 * WAL_BLOCK) {
		segment->size = 0;
		return;
	}
	batch = (const void *)(segment->bytes + WAL_BLOCK);
	segment->seed = seed_of(le32toh(batch->crc), (const uint8_t *)batch + start,
				sizeof(*batch) - start);
	if (batch_at(scan, WAL_BLOCK) &&
	    record_at(scan, WAL_BLOCK + sizeof(*batch), records_end(batch)))
		return;
	segment->seed = wal_salt_seed(((const struct wal_segment *)segment->bytes)->salt);
	/* Trailers and records do not say which segment they belong to. */
	if (!batch_at(scan, WAL_BLOCK) && !batch_at(scan, 2 * WAL_BLOCK))
		segment->size = MIN(segment->size, WAL_BLOCK);
}

/* Returns whether segment @sequence has an intact header of its own. */
static bool read_header(const struct scan *scan, uint64_t sequence, struct wal_segment *header)
{
	_Alignas(WAL_BLOCK) uint8_t block[WAL_BLOCK];
	char name[WAL_NAME_SIZE];
	ssize_t n;
	int fd;

	fd = segment_open(scan->wal.directory, wal_segment_name(name, sequence));
	if (fd < 0)
		return false;
	n = pread(fd, block, sizeof(block), 0);
	close(fd);
	if (n != sizeof(block))
		return false;
	memcpy(header, block, sizeof(*header));
	return segment_has_header(header) && le64toh(header->sequence) == sequence;
}

/* Where the next segment says that this one ends, or 0. */
static uint64_t end_by_next(const struct scan *scan)
{
	struct wal_segment header;

	if (!read_header(scan, scan->segment.sequence + 1, &header))
		return 0;
	return MIN(le64toh(header.previous_end), WAL_SEGMENT_MAX);
}

/* The end of the last batch that has left a trace; @begin: its offset. */
static uint64_t end_by_traces(const struct scan *scan, uint64_t *begin)
{
	const struct wal_trailer *trailer;
	const struct wal_batch *batch;
	uint64_t at;

	for (at = wal_blocks(scan->segment.size); at > WAL_BLOCK; at -= WAL_BLOCK) {
		trailer = trailer_at(scan, at);
		batch = batch_at(scan, at - WAL_BLOCK);
		if (!trailer && !batch)
			continue;
		*begin = batch ? at - WAL_BLOCK : le32toh(trailer->begin);
		return batch ? wal_blocks(records_end(batch)) : at;
	}
	return WAL_BLOCK;
}

/* Without an index, find out where the segment ends: see wal.h. */
static void find_limit(struct scan *scan)
{
	const uint64_t sequence = scan->segment.sequence;
	uint64_t begin = 0, durable;

	scan->torn = 0;
	if (sequence < scan->last) {
		scan->limit = end_by_next(scan) ?: end_by_traces(scan, &begin);
		return;
	}
	durable = MAX(scan->end, sequence > 1 ? 2 * WAL_BLOCK : WAL_BLOCK);
	scan->limit = end_by_traces(scan, &begin);
	scan->limit = MAX(scan->limit, durable);
	/* It may hide a batch. */
	while (is_bad(scan, scan->limit))
		scan->limit += WAL_BLOCK;
	if (begin >= durable)
		scan->torn = begin;
}

static const struct wal_record *first_record(const struct scan *scan)
{
	return record_at(scan, WAL_BLOCK + sizeof(struct wal_batch), scan->segment.size);
}

/* The recovery that ends the cluster of the segments before this one, or NULL. */
static const struct wal_recovery *recovery_here(const struct scan *scan)
{
	const struct wal_record *first = first_record(scan);
	const struct wal_recovery *recovery;

	if (!scan->header.sequence || !first || first->type != WAL_RECOVERY ||
	    le32toh(first->length) != sizeof(*recovery))
		return NULL;
	recovery = (const void *)(first + 1);
	return memcmp(recovery->former, scan->header.cluster, PAXOS_CLUSTER_SIZE) ? NULL : recovery;
}

/* A log changes its cluster only with a recovery. If that record is lost, the chain shows it. */
static bool changes_cluster(const struct scan *scan, const struct wal_segment *header)
{
	if (!scan->header.sequence ||
	    !memcmp(scan->header.cluster, header->cluster, PAXOS_CLUSTER_SIZE))
		return false;
	if (first_record(scan))
		return !recovery_here(scan);
	return !scan->chained || le32toh(header->previous_crc) != scan->crc;
}

/* Does a segment from @from to @to end the cluster of scan->header? 1, 0 or -1. */
static int find_recovery(struct scan *scan, uint64_t from, uint64_t to)
{
	struct segment *segment = &scan->segment;

	for (segment->sequence = from; segment->sequence <= to; segment->sequence++) {
		if (load(scan, 0))
			return -1;
		find_seed(scan);
		if (recovery_here(scan))
			return 1;
	}
	return 0;
}

/* Does the segment of scan->header still have the batch that @next continues? 1, 0 or -1. */
static int is_chained(struct scan *scan, const struct wal_segment *next)
{
	const struct wal_batch *batch;

	scan->segment.sequence = le64toh(scan->header.sequence);
	scan->segment.seed = wal_salt_seed(scan->header.salt);
	if (load(scan, 0))
		return -1;
	for (uint64_t at = WAL_BLOCK; at < scan->segment.size; at += WAL_BLOCK)
		if ((batch = batch_at(scan, at)) && batch->crc == next->previous_crc)
			return 1;
	return scan->header.crc == next->previous_crc;
}

/*
 * If a recovery is lost together with its header or the end of the segment before, nothing
 * shows that the earlier ones, which have another cluster, are this log's. Then they count as lost.
 */
static int skip_strangers(struct scan *scan)
{
	uint64_t sequence, gap, first = 0;
	struct wal_segment header;
	bool ours = false;
	int found;

	for (sequence = scan->first; sequence <= scan->last && !ours; sequence++) {
		if (!read_header(scan, sequence, &header))
			continue;
		gap = le64toh(scan->header.sequence) + 1;
		if (scan->header.sequence && memcmp(header.cluster, scan->header.cluster, PAXOS_CLUSTER_SIZE)) {
			found = find_recovery(scan, gap, sequence);
			if (!found && gap == sequence)
				found = first_record(scan) ? 1 : is_chained(scan, &header);
			if (found < 0)
				return -1;
			first = found ? first : gap;
		}
		ours = !memcmp(header.cluster, scan->wal.identity.cluster, PAXOS_CLUSTER_SIZE);
		scan->header = header;
	}
	scan->strangers = ours && first;
	if (scan->strangers)
		scan->first = first;
	memset(&scan->header, 0, sizeof(scan->header));
	return 0;
}

int scan_open(struct scan *scan, const struct scan_source *source, uint64_t from)
{
	const struct wal *log = source->log;

	memset(scan, 0, sizeof(*scan));
	scan->source = *source;
	wal_init(&scan->wal, &log->identity, log->path, log->directory);
	if (source->index)
		wal_index_span(source->index, &scan->first, &scan->last, &scan->end);
	else if (scan_find_span(scan))
		return -1;
	if (!source->alone && skip_strangers(scan))
		return -1;
	scan->first = MAX(scan->first, from);
	scan->segment.sequence = scan->first;
	scan->lost = scan->first > 1;
	scan->chained = !scan->lost;
	return 0;
}

static enum scan_event enter(struct scan *scan)
{
	struct segment *segment = &scan->segment;
	const uint64_t before = scan->at;
	const struct wal_recovery *recovery;
	const struct wal_segment *header;
	bool intact, continues;

	if (load(scan, 0))
		return SCAN_FAILED;
	header = (const void *)segment->bytes;
	intact = segment->size >= WAL_BLOCK && segment_has_header(header);
	if (intact && segment_check(&scan->wal, segment)) {
		if (scan->wal.foreign)
			return SCAN_FAILED;
		/* It is another segment's header, but the records may be this one's. */
		intact = false;
	}
	if (!intact) {
		find_seed(scan);
		recovery = recovery_here(scan);
		if (recovery)
			memcpy(scan->header.cluster, recovery->cluster, PAXOS_CLUSTER_SIZE);
	} else if (changes_cluster(scan, header)) {
		segment_of_another(&scan->wal, header, segment->sequence);
		return SCAN_FAILED;
	}
	if (!scan->source.index)
		find_limit(scan);
	scan->entered = true;
	scan->between = true;
	scan->at = WAL_BLOCK;
	if (!intact) {
		scan->chained = false;
		return hole(scan, 0, "no valid segment header");
	}
	continues = le64toh(header->previous_end) == before && le64toh(header->lsn) == scan->lsn &&
		    (!scan->chained || le32toh(header->previous_crc) == scan->crc);
	scan->header = *header;
	scan->lsn = le64toh(header->lsn);
	scan->crc = le32toh(header->crc);
	scan->chained = true;
	if (!continues && !scan->lost)
		return hole(scan, 0, "the segment does not continue the one before");
	scan->lost = false;
	return SCAN_MORE;
}

static enum scan_event leave(struct scan *scan)
{
	const uint64_t sequence = scan->segment.sequence;
	uint64_t at;

	/*
	 * Bad blocks after the records, or among the zeros of a value, hide nothing. But they
	 * keep wal_open() from reading the file.
	 */
	for (at = scan->faulty.sequence == sequence ? scan->limit : WAL_BLOCK;
	     at < scan->segment.size; at += WAL_BLOCK)
		if (is_bad(scan, at) && !is_bad(scan, at - WAL_BLOCK))
			scan_fault(scan, sequence, at, "the disk cannot read it");
	segment_unload(&scan->segment);
	scan->segment.size = 0;
	if (sequence < scan->last) {
		scan->segment.sequence++;
		scan->entered = false;
		return SCAN_MORE;
	}
	if (scan->source.index ||
	    !memcmp(scan->header.cluster, scan->wal.identity.cluster, PAXOS_CLUSTER_SIZE))
		return SCAN_END;
	if (scan->header.sequence)
		segment_of_another(&scan->wal, &scan->header, le64toh(scan->header.sequence));
	else
		wal_wrong(&scan->wal, "%s: no segment has an intact header", scan->wal.path);
	return SCAN_FAILED;
}

/* Is the batch here incomplete, with nothing to show that it was ever whole? */
static bool is_torn(const struct scan *scan, const struct wal_batch *batch)
{
	const struct wal_record *record;
	uint64_t at;

	if (scan->at != scan->torn || scan->unclosed)
		return false;
	for (at = scan->at; at < scan->limit; at += WAL_BLOCK)
		if (is_bad(scan, at))
			return false;
	if (!batch)
		return true;
	for (at = scan->at + sizeof(*batch); at < records_end(batch);
	     at += sizeof(*record) + wal_padded(le32toh(record->length))) {
		record = record_at(scan, at, records_end(batch));
		if (!record)
			return true;
	}
	return false;
}

static enum scan_event begin_batch(struct scan *scan, const struct wal_batch *batch)
{
	const bool breaks = !scan->lost &&
			    (le64toh(batch->lsn) != scan->lsn ||
			     (scan->chained && le32toh(batch->previous_crc) != scan->crc));
	const enum scan_event event =
		breaks ? hole(scan, scan->at, "the records do not continue the ones before") :
			 SCAN_MORE;

	scan->lsn = le64toh(batch->lsn);
	scan->crc = le32toh(batch->crc);
	scan->chained = true;
	scan->between = false;
	scan->lost = false;
	scan->records = records_end(batch);
	scan->at += sizeof(*batch);
	return event;
}

static enum scan_event end_batch(struct scan *scan, uint64_t records)
{
	const uint64_t end = wal_blocks(records);
	const struct wal_trailer *trailer = NULL;

	if (end - records >= sizeof(*trailer))
		trailer = trailer_at(scan, end);
	scan->at = end;
	scan->records = 0;
	scan->between = true;
	if (!trailer)
		return SCAN_BATCH;
	wal_trailer_decode(&scan->reach, trailer);
	scan->lsn = scan->reach.lsn;
	scan->lost = false;
	scan->unclosed = false;
	return SCAN_TRAILER;
}

/* Has the disk written a record of a later batch into this one? */
static bool is_misplaced(const struct scan *scan, const struct wal_record *record)
{
	const struct wal_trailer *trailer = NULL;
	struct wal_reach reach;

	if (scan->records)
		trailer = trailer_at(scan, wal_blocks(scan->records));
	if (!trailer)
		return false;
	wal_trailer_decode(&reach, trailer);
	return le64toh(record->lsn) > reach.lsn;
}

/* Take the record here, or look for the next one. */
static enum scan_event take_record(struct scan *scan)
{
	const uint64_t end = scan->records ?: scan->limit;
	const struct wal_record *record = scan->between ? NULL : record_at(scan, scan->at, end);

	/* Within a hole, an earlier record could be part of a value. */
	if (record && !is_misplaced(scan, record) &&
	    (!scan->lost || le64toh(record->lsn) > scan->lsn)) {
		wal_decode(&scan->record, record);
		scan->at += sizeof(*record) + wal_padded(scan->record.length);
		scan->lsn = scan->record.lsn ?: scan->lsn;
		scan->lost = false;
		return SCAN_RECORD;
	}
	scan->between = false;
	scan->chained &= !!scan->records;
	/* A bound covers a hole only as far as the log went then. */
	if (!scan->lost || !scan->unclosed)
		return hole(scan, scan->at, "the records are incomplete or damaged");
	scan->at = scan->at < scan->segment.size ? scan->at + sizeof(uint64_t) : end;
	return SCAN_MORE;
}

static enum scan_event step(struct scan *scan)
{
	const uint64_t trailer_end = scan->at + sizeof(struct wal_trailer);
	const struct wal_batch *batch;

	if (!scan->entered)
		return enter(scan);
	if (scan->records)
		return scan->at < scan->records ? take_record(scan) :
						  end_batch(scan, scan->records);
	if (scan->at >= scan->limit)
		return leave(scan);
	if (!(trailer_end % WAL_BLOCK) && trailer_at(scan, trailer_end))
		return end_batch(scan, scan->at);
	if (scan->at % WAL_BLOCK)
		return take_record(scan);
	batch = batch_at(scan, scan->at);
	if (is_torn(scan, batch)) {
		scan->limit = scan->at;
		return SCAN_MORE;
	}
	return batch ? begin_batch(scan, batch) : take_record(scan);
}

enum scan_event scan_next(struct scan *scan)
{
	enum scan_event event;

	do
		event = step(scan);
	while (event == SCAN_MORE);
	return event;
}
