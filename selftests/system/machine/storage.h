/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_STORAGE_H
#define _SYSTEM_STORAGE_H

/* What storage.c, which has the calls on open files, shares with path.c and stdio.c. */

#include <sys/stat.h>
#include <sys/vfs.h>
#include "disk.h"
#include "file.h"

struct disk_file {
	struct open_file file;
	struct inode *inode;
	uint64_t position;
};

extern const struct file_ops disk_file_ops;

int storage_open(struct inode *inode, int flags);
/*
 * Before anything changes on the disk: waits while that is frozen, and may cut the power.
 * @names: a directory changes. Returns 0 or -EIO.
 */
int storage_change(bool names);
void storage_stat(const struct inode *inode, struct stat *status);
void storage_statfs(const struct inode *inode, struct statfs *status);

int __wrap_open(const char *path, int flags, ...);
int __wrap_openat(int directory, const char *path, int flags, ...);
off_t __wrap_lseek(int fd, off_t offset, int whence);

#endif
