/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_WHOLE_FILE_H
#define _PAXOS_BASE_WHOLE_FILE_H

#include <stddef.h>

/*
 * Write a file that everybody may read, at once: readers see either the former one or this.
 * 0, or -1 with errno.
 */
int whole_file_write(const char *path, const char *text, size_t size);
/*
 * Sync the directory of @path, which was just created there, or got that name. Until
 * then a loss of power may undo it. 0, or -1 with errno.
 */
int whole_file_settle(const char *path);
/* The same, after syncing the file itself. */
int whole_file_sync(const char *path);
/* The same, after making a directory. Even if that exists: its maker may not have got so far. */
int whole_file_directory(const char *path, unsigned int mode);
/*
 * Before a secret is written to @fd: if that is a regular file, which a shell may have created
 * with any umask, only its owner may use it from now on. 0, or -1 with errno.
 */
int whole_file_hide(int fd);
#define WHOLE_FILE_NOT_HIDDEN \
	"other users can read the output file, and its mode cannot be changed (%m): use another"

#endif
