// SPDX-License-Identifier: GPL-2.0
/*
 * The file is a struct summary_head, the checkpoints of its two bases, and for
 * each segment a struct summary_part with its checkpoint. A CRC32C of all that
 * ends it. Integers are little-endian, and nothing is padded.
 */

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/crc.h"
#include "storage/wal/segment.h"
#include "storage/wal/summary.h"

#define SUMMARY_MAGIC	"paxossum"
#define SUMMARY_MAX	(1 << 30)	/* bytes */
/* It is written whole, so a longer one must gain more segments. */
#define GAIN(segments)	(2 + (segments) / 1024)

struct summary_base {
	__le64 slot;
	__le64 promised;
	__le64 length;
};

/**
 * struct summary_head - see struct wal_summary
 * @begin: the first segment that has a part
 * @salt: of segment @last. Each segment continues the one before, so this ties
 *	the summary to one log
 */
struct summary_head {
	__u8 magic[8] __attribute__((nonstring));
	__le64 begin;
	__le64 from;
	__le64 last;
	__le64 end;
	__le64 salt;
	__le64 store_slot;
	struct summary_base trimmed;
	struct summary_base begins;
	struct wal_recovery recovery;
};
_Static_assert(sizeof(struct summary_head) == 176, "on disk");

/* See struct wal_part. */
struct summary_part {
	__le64 end;
	__le64 highest;
	__le64 commit;
	__le64 slot;
	__le64 length;
};
_Static_assert(sizeof(struct summary_part) == 40, "on disk");

static int read_salt(const struct wal *wal, uint64_t sequence, __le64 *salt)
{
	struct wal_segment header;
	char name[WAL_NAME_SIZE];
	ssize_t n;
	int fd;

	fd = openat(wal->directory, wal_segment_name(name, sequence),
		    O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return -1;
	/* The writer may bypass the page cache: do not fill it. */
	posix_fadvise(fd, 0, 0, POSIX_FADV_RANDOM);
	n = pread(fd, &header, sizeof(header), 0);
	close(fd);
	if (n != sizeof(header)) {
		errno = EIO;
		return -1;
	}
	*salt = header.salt;
	return 0;
}

/* Index locked. Returns the file without its salt and CRC, or NULL. */
static uint8_t *summary_encode(const struct wal *wal, uint64_t from, size_t *size)
{
	struct wal_index *index = wal->index;
	const struct wal_base *trimmed = &index->trimmed;
	const size_t n = from > index->begin ? from - index->begin : 0;
	const struct summary_head head = {
		.magic = SUMMARY_MAGIC,
		.begin = htole64(index->begin),
		.from = htole64(index->begin + n),
		.last = htole64(index->begin + index->n_parts - 1),
		.end = htole64(index->parts[index->n_parts - 1].end),
		.store_slot = htole64(atomic_load(&index->store_slot)),
		.trimmed = { htole64(trimmed->slot), htole64(trimmed->promised),
			     htole64(trimmed->length) },
		.begins = { htole64(index->first - 1), 0,
			    htole64(index->base_length) },
		.recovery = wal->recovery,
	};
	uint8_t *bytes, *at;
	size_t i;

	*size = sizeof(head) + trimmed->length + index->base_length + sizeof(__le32);
	for (i = 0; i < n; i++)
		*size += sizeof(struct summary_part) + index->parts[i].length;
	bytes = malloc(*size);
	if (!bytes)
		return NULL;
	at = mempcpy(bytes, &head, sizeof(head));
	at = mempcpy(at, trimmed->bytes, trimmed->length);
	if (index->base)
		at = mempcpy(at, index->base, index->base_length);
	for (i = 0; i < n; i++) {
		const struct wal_part *part = &index->parts[i];
		const struct summary_part disk = {
			htole64(part->end), htole64(part->highest),
			htole64(part->commit), htole64(part->slot),
			htole64(part->length),
		};

		at = mempcpy(at, &disk, sizeof(disk));
		if (part->bytes)
			at = mempcpy(at, part->bytes, part->length);
	}
	return bytes;
}

/* If the new name is lost with the power, the former summary is still true. */
static int summary_write(const struct wal *wal, uint8_t *bytes, size_t size)
{
	struct summary_head *head = (void *)bytes;
	__le32 crc;
	bool fine;
	int fd;

	if (read_salt(wal, le64toh(head->last), &head->salt))
		return -1;
	crc = htole32(crc32c(~0U, bytes, size - sizeof(crc)));
	memcpy(bytes + size - sizeof(crc), &crc, sizeof(crc));
	fd = openat(wal->directory, WAL_SUMMARY_NEW,
		    O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0)
		return -1;
	errno = ENOSPC;		/* of a short write */
	fine = pwrite(fd, bytes, size, 0) == (ssize_t)size && !fdatasync(fd);
	close(fd);
	return fine ? renameat2(wal->directory, WAL_SUMMARY_NEW, wal->directory,
				WAL_SUMMARY, 0) : -1;
}

int wal_summary_keep(const struct wal *wal, uint64_t limit)
{
	struct wal_index *index = wal->index;
	struct wal_cut cut;
	uint8_t *bytes;
	uint64_t gain;
	size_t size;
	int result;

	if (!wal_index_recent(index, limit, &cut))
		return 0;
	pthread_mutex_lock(&index->lock);
	gain = GAIN(index->n_parts);
	if (cut.floor < index->begin + gain || cut.floor < index->summarized + gain) {
		pthread_mutex_unlock(&index->lock);
		return 0;
	}
	bytes = summary_encode(wal, cut.floor, &size);
	pthread_mutex_unlock(&index->lock);
	/* After a failure, too, wait until there is more to gain. */
	index->summarized = cut.floor;
	result = bytes ? summary_write(wal, bytes, size) : -1;
	free(bytes);
	return result;
}

/* The part of the file that was not taken yet. */
struct cursor {
	uint8_t *at;
	size_t left;
};

/* Returns the file, to be freed, if its CRC is right; or NULL. */
static uint8_t *summary_read(const struct wal *wal, struct cursor *cursor)
{
	const int fd = openat(wal->directory, WAL_SUMMARY, O_RDONLY | O_CLOEXEC);
	uint8_t *bytes = NULL;
	struct stat status;
	__le32 crc;

	if (fd < 0)
		return NULL;
	if (!fstat(fd, &status) && status.st_size <= SUMMARY_MAX &&
	    (size_t)status.st_size >= sizeof(struct summary_head) + sizeof(crc))
		bytes = malloc(status.st_size);
	if (bytes && pread(fd, bytes, status.st_size, 0) == status.st_size) {
		*cursor = (struct cursor){ bytes, status.st_size - sizeof(crc) };
		memcpy(&crc, bytes + cursor->left, sizeof(crc));
		if (le32toh(crc) == crc32c(~0U, bytes, cursor->left)) {
			close(fd);
			return bytes;
		}
	}
	free(bytes);
	close(fd);
	return NULL;
}

/* No item is longer than a checkpoint. */
static void *take(struct cursor *cursor, uint64_t length)
{
	if (length > cursor->left || length > WAL_CHECKPOINT_MAX)
		return NULL;
	cursor->left -= length;
	cursor->at += length;
	return cursor->at - length;
}

static bool take_base(struct cursor *cursor, const struct summary_base *disk,
		      struct wal_base *base)
{
	const void *bytes = take(cursor, le64toh(disk->length));

	if (!bytes)
		return false;
	base->slot = le64toh(disk->slot);
	base->promised = le64toh(disk->promised);
	base->length = le64toh(disk->length);
	memcpy(base->bytes, bytes, base->length);
	return true;
}

/* Add the parts from @first on to @index; without one, only check them. */
static bool take_parts(struct cursor cursor, const struct summary_head *head,
		       struct wal_index *index, uint64_t first)
{
	uint64_t sequence = le64toh(head->begin);
	struct summary_part disk;
	struct wal_part part;
	const void *at;

	for (; sequence < le64toh(head->from); sequence++) {
		at = take(&cursor, sizeof(disk));
		if (!at)
			return false;
		memcpy(&disk, at, sizeof(disk));
		part = (struct wal_part){
			.end = le64toh(disk.end),
			.highest = le64toh(disk.highest),
			.commit = le64toh(disk.commit),
			.slot = le64toh(disk.slot),
			.length = le64toh(disk.length),
			.bytes = take(&cursor, le64toh(disk.length)),
		};
		if (!part.bytes)
			return false;
		if (index && sequence >= first)
			wal_index_skip(index, sequence, &part);
	}
	return !cursor.left;
}

static bool summary_decode(struct wal *wal, struct cursor *cursor,
			   uint64_t first, struct wal_summary *summary)
{
	const struct summary_head *head = take(cursor, sizeof(*head));
	__le64 salt;

	summary->from = le64toh(head->from);
	summary->last = le64toh(head->last);
	summary->end = le64toh(head->end);
	summary->floor = le64toh(head->begin);
	summary->store_slot = le64toh(head->store_slot);
	if (memcmp(head->magic, SUMMARY_MAGIC, sizeof(head->magic)) ||
	    summary->from <= first || summary->from > summary->last ||
	    read_salt(wal, summary->last, &salt) || salt != head->salt ||
	    !take_base(cursor, &head->trimmed, &summary->trimmed) ||
	    !take_base(cursor, &head->begins, &summary->begins) ||
	    !take_parts(*cursor, head, NULL, first))
		return false;
	take_parts(*cursor, head, wal->index, first);
	wal->recovery = head->recovery;
	/* Earlier releases kept void checkpoints. */
	wal_index_recovery(wal->index, &wal->recovery);
	return true;
}

struct wal_summary *wal_summary_load(struct wal *wal, uint64_t first)
{
	struct wal_summary *summary = NULL;
	struct cursor cursor;
	uint8_t *bytes = wal->index && !wal->whole ? summary_read(wal, &cursor) : NULL;

	if (bytes)
		summary = malloc(sizeof(*summary));
	if (summary && !summary_decode(wal, &cursor, first, summary)) {
		free(summary);
		summary = NULL;
	}
	free(bytes);
	return summary;
}

uint64_t wal_summary_end(const struct wal *wal, uint64_t sequence)
{
	struct cursor cursor;
	uint8_t *bytes = summary_read(wal, &cursor);
	const struct summary_head *head = (const void *)bytes;
	uint64_t end = 0;
	__le64 salt;

	if (head && !memcmp(head->magic, SUMMARY_MAGIC, sizeof(head->magic)) &&
	    le64toh(head->last) == sequence && !read_salt(wal, sequence, &salt) &&
	    salt == head->salt)
		end = le64toh(head->end);
	free(bytes);
	return end;
}

int wal_summary_apply(struct wal *wal, const struct wal_summary *summary)
{
	struct wal_index *index = wal->index;

	/* Otherwise the floor could be one whose record is lost. */
	if (wal->end.sequence == summary->last && wal->end.offset < summary->end)
		return segment_damaged(wal, summary->last, wal->end.offset,
				       "the records were intact before, and have become corrupt");
	if (summary->trimmed.slot && summary->floor > wal->floor) {
		wal->floor = summary->floor;
		wal->base = summary->trimmed;
	}
	wal_index_follows(index, &summary->begins);
	if (summary->store_slot > atomic_load(&index->store_slot))
		atomic_store(&index->store_slot, summary->store_slot);
	if (summary->store_slot >= wal_index_first(index))
		atomic_store(&index->store_used, true);
	index->summarized = summary->from;
	return 0;
}
