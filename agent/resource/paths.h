/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_RESOURCE_PATHS_H
#define _PAXOS_RESOURCE_PATHS_H

/*
 * The paths to a disk, from sysfs. A key is registered per path, and we address
 * each one ourselves: if the device mapper fails to register on one path, it
 * unregisters all others, which would lock out a host that is writing.
 */

#include <stdbool.h>
#include <sys/types.h>

#define PATHS_MAX	64
#define PATHS_WWID	160

/**
 * struct path - a SCSI or NVMe block device
 * @name: such as sda
 * @dev: its number
 * @id: differs from that of any earlier device with this name
 * @running: its driver passes commands on
 */
struct path {
	char name[32];
	dev_t dev;
	ino_t id;
	bool running;
};

/**
 * struct paths - all paths to one disk
 * @wwid: the disk's name on all hosts, usable in a key of the store. If the disk
 *	reports none, it is made from the name of the device
 * @path: the paths
 * @n: how many there are
 */
struct paths {
	char wwid[PATHS_WWID];
	struct path path[PATHS_MAX];
	unsigned int n;
};

/*
 * Find the paths below @device. Returns 0; -ENOTBLK; -EOPNOTSUPP: it is neither
 * SCSI nor NVMe; -EXDEV: it spans several disks; or an errno that may pass.
 */
int paths_find(struct paths *paths, const char *device);
/* Add @path, unless it is there. 0 or -E2BIG. */
int paths_add(struct paths *paths, const struct path *path);

#endif
