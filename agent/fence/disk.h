/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FENCE_DISK_H
#define _PAXOS_FENCE_DISK_H

/* One shared disk: when to register, reserve and release. Only disks.c calls this. */

#include "fence/reservation.h"
#include "fence/roster.h"

#define DISK_WHY 512

/**
 * struct disk - a disk that this host looks after
 * @device: what people call it
 * @wanted: it has a Disk line; otherwise it had one
 * @paths: found anew for each look
 * @error: why there are no @paths
 * @state: what it reported last
 * @good: ids of the paths that are known to be registered
 * @n_good: how many there are
 * @copies: how often it listed this host's key when they were checked
 * @looks: since then
 * @ready: this host is registered, and has announced it
 * @protects: it is reserved, and has this host's key
 * @taken: this cluster need not take it over any more
 * @ousted: another cluster had taken it over when it last answered
 */
struct disk {
	char device[ROSTER_DEVICE];
	bool wanted;
	struct paths paths;
	int error;
	struct reservation state;
	ino_t good[PATHS_MAX];
	unsigned int n_good;
	unsigned int copies;
	unsigned int looks;
	bool ready;
	bool protects;
	bool taken;
	bool ousted;
};

/**
 * struct disk_round - one look at all disks
 * @store: the thread's
 * @roster: read before the first disk
 * @self: this host's id
 * @life: and its key
 * @again: something has changed, and the next step can follow at once
 * @why: the first thing that was wrong, or empty
 */
struct disk_round {
	struct store *store;
	struct roster roster;
	uint8_t self;
	uint64_t life;
	bool again;
	char why[DISK_WHY];
};

/* Update @disk->state. 0 or a negative errno. */
int disk_read(struct disk *disk);
/* Put @error of paths_find() or disk_read() into words. True: it will not pass. */
bool disk_explain(const char *device, int error, char why[DISK_WHY]);

/* Take the next step towards a disk that is reserved, or released. */
void disk_look(struct disk *disk, struct disk_round *round);
/* Preempt the key @dead. True: the disk is reserved, and lacks that key. */
bool disk_refuse(struct disk *disk, uint64_t life, uint64_t dead,
		 char why[DISK_WHY]);
/* Unregister. The last host that needs the reservation releases it. */
void disk_leave(struct disk *disk, struct disk_round *round);

#endif
