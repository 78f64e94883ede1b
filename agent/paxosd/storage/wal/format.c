// SPDX-License-Identifier: GPL-2.0
/* Batches and records as they are on the disk; their format is in wal.h. */

#include <endian.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include "base/crc.h"
#include "storage/wal/wal.h"

char *wal_cluster_name(char name[WAL_CLUSTER_NAME_SIZE],
		       const uint8_t cluster[PAXOS_CLUSTER_SIZE])
{
	unsigned int i;

	for (i = 0; i < PAXOS_CLUSTER_SIZE; i++)
		sprintf(name + 2 * i, "%02x", cluster[i]);
	return name;
}

const struct wal_batch *wal_batch_at(const uint8_t *at, size_t size,
				     uint32_t seed, uint64_t sequence,
				     uint64_t offset)
{
	const struct wal_batch *batch = (const void *)at;
	const size_t start = offsetof(struct wal_batch, length);

	if (size < sizeof(*batch) ||
	    le32toh(batch->magic) != WAL_BATCH_MAGIC ||
	    le64toh(batch->sequence) != sequence ||
	    le64toh(batch->offset) != offset ||
	    le32toh(batch->crc) !=
	    crc32c(seed, at + start, sizeof(*batch) - start))
		return NULL;
	return batch;
}

const struct wal_record *wal_record_at(const uint8_t *at, const uint8_t *end,
				       uint32_t seed)
{
	const struct wal_record *record = (const void *)at;
	const size_t start = offsetof(struct wal_record, length);
	size_t size;

	if ((size_t)(end - at) < sizeof(*record) ||
	    le32toh(record->length) > PAXOS_NL_VALUE_MAX)
		return NULL;
	size = sizeof(*record) + wal_padded(le32toh(record->length));
	if ((size_t)(end - at) < size ||
	    le32toh(record->crc) != crc32c(seed, at + start, size - start))
		return NULL;
	return record;
}

void wal_decode(struct record *record, const struct wal_record *disk)
{
	record->lsn = le64toh(disk->lsn);
	record->slot = le64toh(disk->slot);
	record->ballot = le64toh(disk->ballot);
	record->incarnation = le64toh(disk->incarnation);
	record->seq = le64toh(disk->seq);
	record->type = disk->type;
	record->kind = disk->kind;
	record->origin = disk->origin;
	record->length = le32toh(disk->length);
	record->value = disk + 1;
}

static uint32_t trailer_crc(const struct wal_trailer *trailer, uint64_t end, uint32_t seed)
{
	return crc32c(seed ^ end, &trailer->begin, sizeof(*trailer) - sizeof(trailer->crc));
}

const struct wal_trailer *wal_trailer_at(const uint8_t *segment, uint64_t end, uint32_t seed)
{
	const struct wal_trailer *trailer = (const void *)(segment + end - sizeof(*trailer));
	const uint32_t begin = le32toh(trailer->begin);

	return begin && begin < end && !(begin % WAL_BLOCK) &&
	       le32toh(trailer->crc) == trailer_crc(trailer, end, seed) ? trailer : NULL;
}

void wal_trailer_encode(struct wal_trailer *trailer, const struct wal_reach *reach,
			uint64_t begin, uint64_t end, uint32_t seed)
{
	size_t i;

	memcpy(trailer->reach, reach, sizeof(*reach));
	for (i = 0; i < sizeof(*reach) / sizeof(uint64_t); i++)
		trailer->reach[i] = htole64(trailer->reach[i]);
	trailer->begin = htole32(begin);
	trailer->crc = htole32(trailer_crc(trailer, end, seed));
}

void wal_trailer_decode(struct wal_reach *reach, const struct wal_trailer *trailer)
{
	uint64_t words[sizeof(*reach) / sizeof(uint64_t)];
	size_t i;

	memcpy(words, trailer->reach, sizeof(words));
	for (i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		words[i] = le64toh(words[i]);
	memcpy(reach, words, sizeof(*reach));
}

static void note_session(struct wal_reach *reach, uint64_t instance, uint64_t incarnation)
{
	if (incarnation < reach->incarnation)
		return;
	reach->instance = instance;
	reach->incarnation = incarnation;
}

void wal_reach_note(struct wal_reach *reach, const struct record *record)
{
	const struct wal_checkpoint *checkpoint = record->value;
	const struct wal_session *session = record->value;

	reach->lsn = MAX(reach->lsn, record->lsn);
	/* Lamport 2001, 2.2: whoever accepted b has promised b. */
	if (record->type != PAXOS_NL_RECORD_COMMIT && record->type != PAXOS_NL_RECORD_CONFIG)
		reach->promised = MAX(reach->promised, record->ballot);
	switch (record->type) {
	case PAXOS_NL_RECORD_ACCEPT:
		reach->voted = MAX(reach->voted, record->ballot);
		if (record->slot <= reach->highest)
			reach->repeated = MAX(reach->repeated, record->lsn);
		else
			reach->highest = record->slot;
		break;
	case PAXOS_NL_RECORD_TRIM:
		/* It commits slots whose values here may not be the chosen ones. */
		reach->repeated = MAX(reach->repeated, record->lsn);
		__attribute__((fallthrough));
	case PAXOS_NL_RECORD_COMMIT:
		reach->commit = MAX(reach->commit, record->slot);
		reach->highest = MAX(reach->highest, record->slot);
		break;
	case PAXOS_NL_RECORD_PROMISE:
		reach->doubtful = record->slot;
		break;
	case WAL_SESSION:
		reach->doubtful = record->slot;
		if (record->length >= sizeof(*session))
			note_session(reach, le64toh(session->instance),
				     le64toh(session->incarnation));
		break;
	case WAL_CHECKPOINT:
		reach->doubtful = record->seq;
		if (record->length >= sizeof(*checkpoint))
			note_session(reach, le64toh(checkpoint->instance),
				     le64toh(checkpoint->incarnation));
		break;
	}
}

void wal_reach_merge(struct wal_reach *reach, const struct wal_reach *later)
{
	if (later->lsn >= reach->lsn) {
		reach->lsn = later->lsn;
		reach->doubtful = later->doubtful;
	}
	reach->promised = MAX(reach->promised, later->promised);
	reach->voted = MAX(reach->voted, later->voted);
	reach->commit = MAX(reach->commit, later->commit);
	reach->highest = MAX(reach->highest, later->highest);
	reach->repeated = MAX(reach->repeated, later->repeated);
	reach->rewritten = later->rewritten;
	note_session(reach, later->instance, later->incarnation);
}
