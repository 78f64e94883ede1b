/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_RESOURCE_BLOCK_H
#define _PAXOS_RESOURCE_BLOCK_H

/* What sysfs and device-mapper know about a block device. None of this touches the disk. */

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#define BLOCK_IDENTITY	200
#define BLOCK_PATH	64
#define BLOCK_BELOW	2048
#define BLOCK_GRACE_MS	5000	/* that a stop waits for a path, before it fails queued I/O */

/**
 * struct extent - a range of 512-byte sectors on a disk
 * @disk: the same on all hosts, such as naa.600140..., without blanks; "": it has none
 * @base: that disk on this host
 */
struct extent {
	char disk[BLOCK_IDENTITY];
	uint64_t start;
	uint64_t sectors;
	dev_t base;
};

/* Follows partitions, linear mappings and multipath. @sectors is 0 if @device is gone. */
void block_extent(dev_t device, struct extent *extent);
/*
 * Append " below=START+SECTORS@DISK" for each device under @extent, if that is on a logical
 * volume or an array. Those that have no identity, or find no room, are left out.
 */
void block_below(const struct extent *extent, char list[BLOCK_BELOW]);
/* Replace blanks and whatever else does not fit into a key. */
void block_clean_identity(char *identity);
/* A name for the disk @device that holds only on this host, until it reboots or the disk goes. */
void block_local(dev_t device, char *name, size_t size);
/* The kernel's own node for @device. Returns @path. */
const char *block_node(dev_t device, char path[BLOCK_PATH]);
/* How many paths of the multipath device at or below @device work; -1: there is none. */
int block_paths(dev_t device);
/* If I/O to @device is queued for lack of a path, make it fail. True: that was so. */
bool block_stop_queueing(dev_t device);
void block_resume_queueing(dev_t device);

#endif
