/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_CONTENT_H
#define _PAXOSD_SNAPSHOT_CONTENT_H

#include "snapshot/file.h"
#include "storage/wal/wal.h"

/* What a whole file holds. @mark: SNAPSHOT_STALE and SNAPSHOT_RESCUED. */
struct snapshot_content {
	struct snapshot_about about;
	uint64_t size;
	uint8_t mark;
	unsigned int n;
	struct {
		char name[SNAPSHOT_NAME_MAX + 1];
		uint64_t length;
		uint32_t crc;
	} sections[SNAPSHOT_SECTIONS_MAX];
	uint32_t checkpoint_length;
	uint8_t checkpoint[WAL_CHECKPOINT_MAX];
};

/* Read and verify all. 0, or -1 with a sentence in @error. */
int snapshot_verify(int directory, const char *path,
		    struct snapshot_content *content, char *error,
		    size_t size);
/* The same for a backup, as snapshot_open_fd() takes it. @name is for errors. */
int snapshot_verify_fd(int fd, const char *name,
		       struct snapshot_content *content, char *error, size_t size);

#endif
