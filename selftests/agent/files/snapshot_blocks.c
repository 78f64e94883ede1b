// SPDX-License-Identifier: GPL-2.0
/*
 * Files that no writer makes, although each block has the right checksum. Damage to bytes does
 * not lead to them. The reader must accept exactly those that snapshot/file.h describes.
 */
#include <endian.h>
#include <regex.h>
#include <string.h>
#include "base/crc.h"
#include "snapshot.h"
#include "storage/snapshot/content.h"

#define NAME	"blocks"
#define LETTERS	"0CSDEZ6"	/* by enum snapshot_type */
#define GRAMMAR	"^C(SD*E)*Z$"
#define SLOT	7

/* @bytes, @crc, @blocks: of the current section. @valid: no block so far is malformed. */
struct builder {
	struct image file;
	uint32_t seed, bytes, crc, blocks, sections;
	bool valid;
};

union payload {
	struct snapshot_section section;
	struct snapshot_sum sum;
	uint8_t bytes[SNAPSHOT_BYTES_MAX + 1];
};

/* Returns its length. */
static uint32_t payload_make(union payload *payload, uint8_t type, struct builder *builder)
{
	const struct image *file = &builder->file;

	switch (type) {
	case SNAPSHOT_SECTION:
		payload->section = (struct snapshot_section){ "fifteen-letters", htole64(SLOT) };
		builder->sections++;
		builder->bytes = 0;
		builder->blocks = 0;
		builder->crc = ~0U;
		return sizeof(payload->section);
	case SNAPSHOT_SECTION_END:
		payload->sum = (struct snapshot_sum){
			htole64(builder->bytes), htole32(builder->crc), htole32(builder->blocks),
		};
		return sizeof(payload->sum);
	case SNAPSHOT_END:
		payload->sum = (struct snapshot_sum){
			htole64(file->size), htole32(crc32c(~0U, file->bytes, file->size)),
			htole32(builder->sections),
		};
		return sizeof(payload->sum);
	}
	payload->section = (struct snapshot_section){ .name = "anything" };
	return 8;
}

/* Change a field or the @length. Returns whether the block is still valid. */
static bool payload_bend(union payload *payload, uint8_t type, uint32_t *length, struct input *in)
{
	const uint32_t most = type == SNAPSHOT_DATA ? SNAPSHOT_BYTES_MAX : WAL_CHECKPOINT_MAX;
	const unsigned int how = choose(in, 5);

	if (type == SNAPSHOT_CHECKPOINT || type == SNAPSHOT_DATA) {
		*length = how ? most + how % 2 : 0;
		return how ? *length == most : type == SNAPSHOT_CHECKPOINT;
	}
	if (how < 2)
		*length += how ? 1 : -1;
	else if (type != SNAPSHOT_SECTION)
		payload->bytes[choose(in, sizeof(payload->sum))]++;
	else if (how == 2)
		payload->section.name[0] = '\0';
	else if (how == 3)
		payload->section.name[SNAPSHOT_NAME_MAX] = 'x';
	else
		payload->section.slot++;
	return false;
}

static void block_add(struct builder *builder, uint8_t type, bool bent, struct input *in)
{
	struct snapshot_block block = { .type = type };
	static union payload payload;
	uint32_t length = payload_make(&payload, type, builder), crc;

	if (bent)
		builder->valid &= payload_bend(&payload, type, &length, in);
	if (type == SNAPSHOT_DATA) {
		builder->bytes += length;
		builder->blocks++;
		builder->crc = crc32c(builder->crc, &payload, length);
	}
	block.length = htole32(length);
	crc = crc32c(builder->seed, (uint8_t *)&block + sizeof(crc), sizeof(block) - sizeof(crc));
	block.crc = htole32(crc32c(crc, &payload, length));
	image_append(&builder->file, &block, sizeof(block));
	image_append(&builder->file, &payload, length);
}

/* A letter for each block. */
static void order_draw(char *order, struct input *in)
{
	static const char *const sections[] = { "SE", "SDE", "SDDE" };
	unsigned int n = choose(in, 3);
	char *at = stpcpy(order, "C");

	if (rarely(in, 32))
		n += SNAPSHOT_SECTIONS_MAX - 1;
	while (n--)
		at = stpcpy(at, n < 2 ? PICK(in, sections) : "SE");
	strcpy(at, "Z");
	at = order + choose(in, strlen(order) + 1);
	switch (choose(in, 5)) {
	case 3:
		memmove(at, at + 1, strlen(at));
		break;
	case 4:
		memmove(at + 1, at, strlen(at) + 1);
		*at = LETTERS[choose(in, strlen(LETTERS))];
	}
}

void blocks_check(struct input *in)
{
	struct snapshot_header header = {
		.version = htole32(SNAPSHOT_VERSION), .slot = htole64(SLOT),
	};
	struct builder builder = { .file.name = NAME };
	char order[3 * SNAPSHOT_SECTIONS_MAX], error[WAL_ERROR_SIZE];
	static struct snapshot_content content;
	static regex_t grammar;
	bool accepted;
	size_t bent;

	if (!grammar.re_nsub)
		REQUIRE(!regcomp(&grammar, GRAMMAR, REG_EXTENDED));
	order_draw(order, in);
	builder.valid = !regexec(&grammar, order, 0, NULL, 0);
	bent = builder.valid && choose(in, 4) ? choose(in, strlen(order)) : SIZE_MAX;
	memcpy(header.magic, SNAPSHOT_MAGIC, sizeof(header.magic));
	builder.seed = crc32c(~0U, &header, offsetof(struct snapshot_header, crc));
	header.crc = htole32(builder.seed);
	image_append(&builder.file, &header, sizeof(header));
	for (size_t i = 0; order[i]; i++)
		block_add(&builder, strcspn(LETTERS, (char[]){ order[i], 0 }), i == bent, in);
	image_put(&builder.file);
	image_free(&builder.file);
	accepted = !snapshot_verify(trial_directory, NAME, &content, error, sizeof(error));
	trial_trace("blocks %s, number %zd bent: %s\n", order, bent, accepted ? "accepted" : error);
	REQUIRE(accepted == (builder.valid && builder.sections <= SNAPSHOT_SECTIONS_MAX));
}
