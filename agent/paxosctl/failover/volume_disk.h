/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_VOLUME_DISK_H
#define _PAXOSCTL_VOLUME_DISK_H

/* Is a device the disk of a volume? The volume_disk functions return an exit status. */

#include "paxosctl/store/kv.h"
#include "resource/block.h"
#include "volume.h"

/*
 * dlm/volume/NAME: "start=SECTOR sectors=N disk=IDENTITY uuid=U table=T local=L"; 1.6 wrote
 * only the first three. An alias, by which some hosts know the same disk, is in
 * dlm/volume/NAME=IDENTITY, and no UUIDs. The list of block_below() ends a record.
 */
#define VOLUME_RECORDS	PAXOS_KEYS_DLM "volume/"
#define VOLUME_UUID	80

/**
 * struct content - what identifies a disk that has no WWID or serial number; each may be ""
 * @uuid: of the filesystem or other signature at the volume's start
 * @table: of the partition table. With the extent's start, it stands for a partition's UUID,
 *	and also shows that a partition overlaps the whole disk.
 * @local: block_local() of the disk. It is recorded only if the disk has nothing else.
 */
struct content {
	char uuid[VOLUME_UUID];
	char table[VOLUME_UUID];
	char local[VOLUME_UUID];
};

/* A record has no sectors if it does not exist. */
struct volume_record {
	struct extent extent;
	struct content content;
	char below[BLOCK_BELOW];
};

/**
 * struct volume_disk - a device that is meant for a volume
 * @name, @path, @extent: set by the caller
 * @offset: likewise, the sector of @path at which the volume starts
 * @held: likewise, another host was seen to hold the volume, so this one cannot choose its disk
 * @elsewhere: likewise, all volumes that other hosts hold; NULL: they were looked at before
 * @read, @content: set by volume_read()
 * @below: block_below() of @extent
 * @version: of all records, when they were compared
 * @matches: the volume's record, or an alias, has this identity and start
 * @recorded: that record
 * @lookalike: a volume that cannot be told apart from this device, or ""
 * @twin: another host holds this volume, and may have formatted it to be this device; or ""
 * @conflict: why the device must not be used, or ""
 */
struct volume_disk {
	const char *name;
	const char *path;
	struct extent extent;
	uint64_t offset;
	bool held;
	const struct volumes *elsewhere;
	bool read;
	struct content content;

	char below[BLOCK_BELOW];
	uint64_t version;
	bool matches;
	struct volume_record recorded;
	char lookalike[PAXOS_VOLUME_NAME_MAX + 1];
	char twin[PAXOS_VOLUME_NAME_MAX + 1];
	char conflict[768];
};

/* Why a device is recorded as the volume's disk. */
enum volume_claim {
	VOLUME_CANDIDATE,	/* it must be identified */
	VOLUME_OPEN,		/* the volume is open on it, so its UUIDs count */
	VOLUME_CONFIRMED,	/* by the administrator: another identity becomes an alias, too */
};

/* Read @disk, which is @device. Returns 0 or an errno, within seconds unless it @may_block. */
int volume_read(struct volume_disk *disk, dev_t device, bool may_block);
/* Explain such an errno, or 0. Returns an exit status. */
int volume_unreadable(const struct arguments *arguments, const char *path, int error);

/* Compare the candidate @disk with all records of the local replica. */
int volume_disk_verify(struct store *store, struct volume_disk *disk);
/* Compare it, and then record it. Of two conflicting attempts, one fails. */
int volume_disk_record(struct store *store, struct volume_disk *disk, enum volume_claim claim);

#endif
