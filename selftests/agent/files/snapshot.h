/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_FILES_SNAPSHOT_H
#define _SELFTESTS_FILES_SNAPSHOT_H

#include "image.h"

/* Make @saved the section of a store, in any of its versions. Returns its slot. */
uint64_t store_draw(struct image *saved, struct input *in);
/* Returns whether it loads. If so, the store must work, and be saved and loaded again. */
bool store_check(const struct image *saved, struct input *in);
/* Change one number in a record of a sound store, and load that. */
void store_check_bent(const struct image *saved, struct input *in);

/* Build a file block by block, and verify it. */
void blocks_check(struct input *in);

#endif
