/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_DEVICE_H
#define _SYSTEM_DEVICE_H

/* Device files. They last until their host boots again. */

#include "file.h"

/* Sets *@file, as from file_new(), or returns a negative errno. */
typedef int device_open_t(void *context, int flags, struct open_file **file);

struct device_node {
	dev_t number;
	device_open_t *open;
	void *context;
};

/* The open file of a block device. Its file_ops.read knows no offset: all sectors are alike. */
struct block_file {
	struct open_file file;
	uint64_t size;
};

/* NULL unless @fd is one. */
struct block_file *block_file_of(int fd);

/* Woken when any host gets a device. */
extern struct waiters device_added;

/* @kind: S_IFCHR or S_IFBLK. */
void device_add(struct host *host, const char *path, mode_t kind, dev_t number, device_open_t *open,
		void *context);
/* Write a file in /sys of this_host; and remove a tree there or in /dev. */
PRINTF(2) void device_describe(const char *path, const char *format, ...);
void device_forget(const char *path);
/* Returns the descriptor, as libc does. */
int device_open(const struct device_node *node, mode_t kind, int flags);

int __wrap_ioctl(int fd, unsigned long request, ...);

#endif
