// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>
#include "image.h"

static void image_resize(struct image *image, size_t size)
{
	image->bytes = realloc(image->bytes, size ?: 1);
	REQUIRE(image->bytes);
	if (size > image->size)
		memset(image->bytes + image->size, 0, size - image->size);
	image->size = size;
}

void image_read(struct image *image, int directory, const char *name)
{
	const int fd = openat(directory, name, O_RDONLY);

	*image = (struct image){ .missing = fd < 0 };
	snprintf(image->name, sizeof(image->name), "%s", name);
	image_resize(image, fd < 0 ? 0 : lseek(fd, 0, SEEK_END));
	if (fd >= 0)
		REQUIRE(pread(fd, image->bytes, image->size, 0) == (ssize_t)image->size && !close(fd));
}

void image_put(const struct image *image)
{
	if (!image->missing)
		trial_put(image->name, image->bytes, image->size);
}

void image_append(struct image *image, const void *bytes, size_t size)
{
	image_resize(image, image->size + size);
	memcpy(image->bytes + image->size - size, bytes, size);
}

void image_copy(struct image *copy, const struct image *image)
{
	*copy = *image;
	copy->bytes = malloc(image->size ?: 1);
	REQUIRE(copy->bytes);
	memcpy(copy->bytes, image->bytes, image->size);
}

void image_free(struct image *image)
{
	free(image->bytes);
	image->bytes = NULL;
}

void image_spot(struct image *image, size_t offset)
{
	if (image->n_spots < IMAGE_SPOTS)
		image->spots[image->n_spots++] = offset;
}

bool image_begins(const struct image *image, const struct image *start)
{
	return image->missing == start->missing && image->size >= start->size &&
	       !memcmp(image->bytes, start->bytes, start->size);
}

bool image_same(const struct image *a, const struct image *b)
{
	return a->size == b->size && image_begins(a, b);
}

/* An offset up to its size: of a structure, of one of its fields, or any. */
static size_t image_aim(const struct image *image, struct input *in)
{
	const unsigned int spot = input_u8(in), how = input_u8(in);
	size_t at = image->n_spots ? image->spots[spot % image->n_spots] : 0;

	if (how < 208)
		at += how < 144 ? how % 12 * 4 : (how - 144) % 32 * 4;
	else if (how < 240)
		at += input_u16(in);
	return at % (image->size + 1);
}

static void image_recount(uint8_t *field, size_t room, struct input *in)
{
	static const uint64_t limits[] = {
		0, 4096, 32768, 65536, 1 << 20, 64 << 20, 1ULL << 31, 1ULL << 32, 1ULL << 53, 1ULL << 63,
	};
	const unsigned int how = input_u8(in);
	const int8_t step = input_u8(in);
	const size_t size = MIN(room, how & 1 ? 8U : 4U);
	uint64_t number = 0;

	memcpy(&number, field, size);
	if (how & 2)
		number = le64toh(number) + (how & 4 ? step / 32 : step * (how & 8 ? 8 : 4096));
	else
		number = PICK(in, limits) + step / 32;
	number = htole64(number);
	memcpy(field, &number, size);
}

void image_damage(struct image *image, const struct image *donor, struct input *in)
{
	static const unsigned int lengths[] = { 8, 16, 48, 56, 512, 4096, 8192, 1 << 20 };
	const unsigned int how = input_u8(in) % 16;
	size_t at = image_aim(image, in), from, length;

	trial_trace("%s: damage %u at %zu of %zu\n", image->name, how, at, image->size);
	if (how < 3) {
		at += input_u8(in) % 4;
		if (at < image->size)
			image->bytes[at] ^= input_u8(in) ?: 1;
	} else if (how < 10) {
		image_recount(image->bytes + at, image->size - at, in);
	} else if (how == 10) {
		length = PICK(in, lengths);
		memset(image->bytes + at, 0, MIN(length, image->size - at));
	} else if (how < 13) {
		from = image_aim(donor, in);
		length = PICK(in, lengths);
		length = MIN(length, donor->size - from);
		image_resize(image, MAX(image->size, at + length));
		memmove(image->bytes + at, donor->bytes + from, length);
	} else if (how == 13) {
		image_resize(image, input_u8(in) % 4 ? at : image->size + input_u16(in) % 8193);
	} else if (how == 14) {
		image_resize(image, donor->size);
		memmove(image->bytes, donor->bytes, donor->size);
	} else {
		image->missing = true;
	}
}
