/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_DISK_H
#define _SYSTEM_DISK_H

/*
 * A file system in memory that knows what is durable. When the power fails, each sector that
 * was not synced is old or new, and so is each change to a directory that was not synced.
 * Syncing a file does not sync its name. As on Linux's journaling file systems, a rename is
 * atomic, and durable once either of its directories is synced.
 */

#include <sys/types.h>
#include "device.h"

#define DISK_BLOCK	4096
#define DISK_SECTOR	512

/* One version of a file or a directory. A block may be NULL, for a hole. */
struct contents {
	uint64_t size;
	struct block **blocks;
	size_t n_blocks;
	struct entry {
		struct entry *next;
		struct inode *inode;
		char name[];
	} *entries;
};

/**
 * struct inode - a file or a directory
 * @cached: what programs see
 * @durable: what is certain to survive
 * @dirty_from: the blocks from here to before @dirty_to may differ between the two
 * @unwritten: bytes that the next sync has to write
 * @users: names in the cache, and open files. Without any, it takes no space
 * @references: those, durable names and unsynced changes
 * @limited: it counts against disk.capacity, as all does that is created in it
 * @in_memory: no fault of the disk strikes it, or what is created in it
 * @has_orphans: the cache may have blocks that a failed sync has left
 * @lock: the file that has flock() on it
 * @device: of a device file
 */
struct inode {
	struct inode *next, **link;
	struct disk *disk;
	struct inode *parent;
	uint64_t number, modified;
	mode_t mode;
	struct contents cached, durable;
	size_t dirty_from, dirty_to, unwritten;
	unsigned int users, references;
	bool limited, in_memory, has_orphans;
	void *lock;
	struct device_node device;
};

/**
 * struct disk - of one host
 * @changes: to directories, that are not durable yet; the oldest first
 * @capacity: for limited inodes, which have @used of it; in bytes
 * @latency: of a sync, give or take half, unless @steady
 * @spacing: if not 0, it is throttled to one sync in this time, after a burst of two
 * @throttled_until: when it admits the next one
 * @rate: if not 0, syncs and direct writes take turns, at so many bytes a second
 * @busy_until: when the last of them has been written
 * @direct: the file system is ext4, so paxosd writes with O_DIRECT
 * @frozen_until: no write or sync completes before then
 * @broken_until: each sync fails before then, and each write unless @caches_writes
 * @cut_in: the power fails at the n-th write, sync or change of a directory from now; 0: never
 * @cut_at_names: only changes of directories and their syncs count for that
 */
struct disk {
	struct inode *root, *inodes;
	struct change *changes;
	uint64_t last_number, last_change, capacity, used, latency;
	bool direct, steady;
	uint64_t rate, busy_until;
	uint64_t spacing, throttled_until, frozen_until, broken_until;
	unsigned int cut_in;
	bool cut_at_names, caches_writes;
};

struct disk *disk_new(void);
void disk_lose_power(struct disk *disk);
void disk_sync_all(struct disk *disk);
/* Call @visit at least once for each of its blocks of the heap, and with NULL. */
void disk_visit(const struct disk *disk, void (*visit)(void *block));

/* It has no users yet. */
struct inode *inode_new(struct disk *disk, const struct inode *directory, mode_t mode);
void inode_use(struct inode *inode);
void inode_unuse(struct inode *inode);
/* These return a negative errno. Without @bytes, inode_write() only allocates. */
ssize_t inode_read(const struct inode *inode, void *bytes, size_t size, uint64_t offset);
ssize_t inode_write(struct inode *inode, const void *bytes, size_t size, uint64_t offset);
void inode_truncate(struct inode *inode, uint64_t size);
void inode_sync_range(struct inode *inode, uint64_t offset, uint64_t size);
/* For a directory, only the changes up to @last_change. */
void inode_sync_until(struct inode *inode, uint64_t last_change);
#define inode_sync(inode) inode_sync_until(inode, UINT64_MAX)
/*
 * As on Linux, what could not be written stays in the cache as if it had been, and later syncs
 * succeed without it. It is lost when the cache is evicted.
 */
void inode_fail_sync(struct inode *inode);
void inode_evict(struct inode *inode);
/* Give the empty file @to the blocks of @from. On one disk, they then share them. */
void inode_clone(struct inode *to, const struct inode *from);
/* Reading the block at @offset fails until it is written. */
void inode_spoil(struct inode *inode, uint64_t offset);

struct inode *directory_find(const struct inode *directory, const char *name);
/*
 * Take @inode out of @from, and put it into @to, in place of what has that name. Either
 * directory may be NULL.
 */
void directory_move(struct inode *inode, struct inode *from, const char *old_name,
		    struct inode *to, const char *new_name);

#endif
