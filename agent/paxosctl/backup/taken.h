/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_TAKEN_H
#define _PAXOSCTL_TAKEN_H

/* A snapshot that has been taken, as it is copied: with its mark. */

#include <stdint.h>
#include <sys/types.h>
#include "snapshot/end.h"

/*
 * @cluster: the first eight digits of its id. @end: replaces the file's last block. With only
 * @fd and @size, this stands for any other file.
 */
struct taken {
	int fd;
	uint64_t size;
	uint32_t cluster;
	struct snapshot_end end;
};

/* Read the snapshot in @fd, which stays the caller's, and add @mark. 0, or a negative errno. */
int taken_init(struct taken *taken, int fd, uint8_t mark);
/* Like pread(). @size must have room for a struct snapshot_end. */
ssize_t taken_read(const struct taken *taken, void *bytes, size_t size, uint64_t at);
/* Show on a terminal how far long work is; @total may be 0. Call it with NULL to erase that. */
void taken_show(const char *doing, uint64_t done, uint64_t total);

#endif
