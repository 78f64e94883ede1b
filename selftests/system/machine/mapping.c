// SPDX-License-Identifier: GPL-2.0
/* Shared mappings of a file's first block. They see each other's changes, but read() does not. */

#include <stdlib.h>
#include <sys/mman.h>
#include "process.h"
#include "storage.h"

struct mapping {
	struct mapping *next;
	uint64_t inode;
	char bytes[DISK_BLOCK];
};

LIBC(void *, mmap, void *at, size_t size, int protection, int flags, int fd, off_t offset)
{
	const struct disk_file *open = file_of(fd, &disk_file_ops);
	struct mapping *mapping;

	if (!open || !open->inode->in_memory || flags != MAP_SHARED || offset || size > DISK_BLOCK)
		fail("this use of mmap is not simulated");
	for (mapping = this_host->mappings; mapping; mapping = mapping->next)
		if (mapping->inode == open->inode->number)
			return mapping->bytes;
	mapping = malloc(sizeof(*mapping));
	*mapping = (struct mapping){ this_host->mappings, open->inode->number };
	this_host->mappings = mapping;
	inode_read(open->inode, mapping->bytes, DISK_BLOCK, 0);
	return mapping->bytes;
}

LIBC(int, munmap, void *at, size_t size)
{
	return 0;
}
