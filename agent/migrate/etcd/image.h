/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ETCD_IMAGE_H
#define _PAXOS_MIGRATE_ETCD_IMAGE_H

/*
 * etcd's data as a paxos snapshot. The kernel's own store code, compiled into this
 * program, writes it and reads it back.
 */

#include "kv/core/store.h"
#include "view.h"

/**
 * struct image - a view of a snapshot that was loaded
 * @prefix: of all keys in @store
 * @found: the last one that was read; @pair: the same as clients see it
 */
struct image {
	struct view view;
	struct kv_store store;
	const char *prefix;
	struct kv_pair found;
	struct api_key_value pair;
};

/*
 * Write a snapshot with the revision and leases of @source and the @n @pairs to the
 * empty file @fd. Frees @pairs. @limit: the store's, in bytes.
 */
void image_write(int fd, const struct view *source, struct api_key_value **pairs,
		 size_t n, const char *prefix, uint64_t limit);
void image_load(struct image *image, int fd, const char *prefix);
void image_rewind(struct image *image);

#endif
