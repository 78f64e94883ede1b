/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_FILES_IMAGE_H
#define _SELFTESTS_FILES_IMAGE_H

/* A binary file in memory, and damage to it. */

#include "trial.h"

#define IMAGE_SPOTS 256

/* @spots: offsets of its structures. Most damage goes there. */
struct image {
	char name[40];
	uint8_t *bytes;
	size_t size;
	bool missing;
	unsigned int n_spots;
	uint32_t spots[IMAGE_SPOTS];
};

void image_read(struct image *image, int directory, const char *name);
/* Into the trial's directory, unless it is missing. */
void image_put(const struct image *image);
void image_copy(struct image *copy, const struct image *image);
void image_append(struct image *image, const void *bytes, size_t size);
void image_free(struct image *image);
void image_spot(struct image *image, size_t offset);
/* Does @image begin with all of @start? */
bool image_begins(const struct image *image, const struct image *start);
bool image_same(const struct image *a, const struct image *b);
/*
 * Damage it once, perhaps with bytes of @donor. The input is never copied into it, because
 * libFuzzer would learn checksums from the comparisons.
 */
void image_damage(struct image *image, const struct image *donor, struct input *in);

#endif
