/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_WAL_FILE_H
#define _PAXOSD_WAL_FILE_H

/* Writes to the files of the log. What returns int returns 0, or -1 with errno. */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Have writes to @fd bypass the page cache. False: they do not. */
bool wal_file_direct(int fd);
/* Write everything. It is on the disk only after an fdatasync. */
int wal_file_write(int fd, const void *bytes, size_t size, uint64_t offset);
int wal_file_zero(int fd, uint64_t from, uint64_t to);
/*
 * Put whole blocks on the disk with one call, after wal_file_direct().
 * 1: the file does not take that; write all of it again, and sync it.
 */
int wal_file_put(int fd, const void *bytes, size_t size, uint64_t offset);
/* Close *@fd unless it is -1, and make it so. */
void wal_file_close(int *fd);

#endif
