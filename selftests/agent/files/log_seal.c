// SPDX-License-Identifier: GPL-2.0
/* Gives damaged files the checksums that let them pass: as a faulty writer might. */
#include <endian.h>
#include <string.h>
#include <sys/param.h>
#include "base/crc.h"
#include "log.h"
#include "membership/admission/heard.h"

static void seal_records(struct image *image, size_t at, size_t end, uint32_t seed)
{
	const size_t start = offsetof(struct wal_record, length);
	struct wal_record *record;
	uint64_t size;

	for (; at + sizeof(*record) <= end; at += size) {
		record = (void *)(image->bytes + at);
		size = sizeof(*record) + roundup((uint64_t)le32toh(record->length), 8);
		if (at + size > end)
			return;
		record->crc = htole32(crc32c(seed, image->bytes + at + start, size - start));
		image_spot(image, at);
	}
}

static void seal_trailer(struct image *image, uint64_t records, uint32_t seed)
{
	const uint64_t end = wal_blocks(records);
	struct wal_trailer *trailer;
	struct wal_reach reach;

	if (end > image->size || end - records < sizeof(*trailer))
		return;
	trailer = (struct wal_trailer *)(image->bytes + end) - 1;
	wal_trailer_decode(&reach, trailer);
	wal_trailer_encode(trailer, &reach, le32toh(trailer->begin), end, seed);
	image_spot(image, end - sizeof(*trailer));
}

/* @chain: the CRC of the last header so far; 0: none. */
static void seal_segment(struct image *image, uint32_t *chain)
{
	const size_t start = offsetof(struct wal_batch, length);
	struct wal_segment *header = (void *)image->bytes;
	struct wal_batch *batch;
	uint64_t at, records;
	uint32_t seed;

	if (image->size < sizeof(*header))
		return;
	header->previous_crc = *chain ?: header->previous_crc;
	*chain = header->crc = htole32(crc32c(~0U, header, offsetof(struct wal_segment, crc)));
	seed = wal_salt_seed(header->salt);
	image_spot(image, 0);
	for (at = WAL_BLOCK; at + sizeof(*batch) <= image->size; at = wal_blocks(records)) {
		batch = (void *)(image->bytes + at);
		/* A reused file has old batches after the end. */
		if (batch->sequence != header->sequence)
			return;
		batch->previous_crc = *chain;
		*chain = batch->crc = htole32(crc32c(seed, &batch->length, sizeof(*batch) - start));
		image_spot(image, at);
		records = at + sizeof(*batch) + le32toh(batch->length);
		seal_records(image, at + sizeof(*batch), MIN(records, image->size), seed);
		seal_trailer(image, records, seed);
	}
}

/* The file ends with a CRC of all the rest. */
static void seal_end(struct image *image, uint32_t seed)
{
	uint32_t crc;

	if (image->size < sizeof(crc))
		return;
	crc = htole32(crc32c(seed, image->bytes, image->size - sizeof(crc)));
	memcpy(image->bytes + image->size - sizeof(crc), &crc, sizeof(crc));
	for (size_t at = 0; at < image->size; at += 48)
		image_spot(image, at);
}

/* The same for its first @size bytes, which a trailer may follow. */
static void seal_head(struct image *image, size_t size)
{
	const size_t whole = image->size;

	image->size = MIN(whole, size);
	seal_end(image, 0);
	image->size = whole;
}

/* With generations, the CRC is there twice. */
static void seal_heard(struct image *image)
{
	const size_t again = image->size == sizeof(struct heard_file) +
					    sizeof(struct heard_generations) ? sizeof(__le32) : 0;

	if (again && !memcmp(image->bytes + image->size - again, &(__le32){ STATE_TRAILER }, again)) {
		seal_head(image, sizeof(struct heard_file));
		return;
	}
	image->size -= again;
	seal_end(image, 0);
	if (again)
		memcpy(image->bytes + image->size, image->bytes + image->size - again, again);
	image->size += again;
}

void log_seal(struct files *files, const struct wal *wal)
{
	struct image *images = files->images;
	struct wal_durable *durable = (void *)images[FILE_DURABLE].bytes;
	uint32_t chain = 0;
	unsigned int i;

	for (i = 0; i < files->n; i++)
		images[i].n_spots = 0;
	if (images[FILE_DURABLE].size >= sizeof(*durable))
		durable->crc = htole32(wal_durable_crc(wal, durable));
	seal_end(&images[FILE_SUMMARY], ~0U);
	seal_heard(&images[FILE_HEARD]);
	seal_head(&images[FILE_MACHINE], 32);
	for (i = FILE_SEGMENTS; i < files->n; i++)
		seal_segment(&images[i], &chain);
}
