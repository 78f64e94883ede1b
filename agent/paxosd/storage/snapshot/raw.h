/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_RAW_H
#define _PAXOSD_SNAPSHOT_RAW_H

/* A snapshot's file, whatever is in it: for transfers and scrubbing. Errors are -1 and errno. */

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

int snapshot_open_raw(int directory, uint64_t slot, uint64_t *size);
ssize_t snapshot_read_raw(int fd, void *bytes, size_t length, uint64_t offset);
/* Drop @length bytes from the page cache; 0: up to the end. */
void snapshot_uncache(int fd, uint64_t offset, uint64_t length);
bool snapshot_is_deleted(int fd);
/* Returns 1 if @name is no longer the file @fd. */
int snapshot_rename(int directory, const char *name, int fd, const char *to);

/* Write SNAPSHOT_FETCHED. Closing deletes it, unless it has got its final name. */
int snapshot_copy_create(int directory);
int snapshot_copy_append(int fd, const void *bytes, uint32_t length, uint64_t offset);
void snapshot_copy_close(int directory, int fd);

#endif
