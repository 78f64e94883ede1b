/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_IMAGE_H
#define _SYSTEM_IMAGE_H

#include <stdbool.h>
#include <stddef.h>

/*
 * A loaded copy of a program or of the kernel, with static variables of its own. All copies
 * are loaded once. Taking one resets its variables, as exec or a boot would.
 */
struct image;

/* Load @copies of DIRECTORY/NAME.so. */
void images_load(const char *directory, const char *name, unsigned int copies);
bool image_exists(const char *name);
/* NULL: there is no such program. */
struct image *image_take(const char *name);
/* For a fork: it is taken once more. Returns its variables, which are *@n words. */
long *image_share(struct image *image, size_t *n);
void image_release(struct image *image);
void *image_symbol(const struct image *image, const char *symbol);

#endif
