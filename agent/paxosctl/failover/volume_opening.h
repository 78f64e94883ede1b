/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_VOLUME_OPENING_H
#define _PAXOSCTL_VOLUME_OPENING_H

/* Between one attempt to open a volume (volume.c) and a standby that repeats it. */

#include "resource/presence.h"
#include "volume_disk.h"

/**
 * struct opening - a volume that is wanted
 * @path: of the disk, as given
 * @group: as given, or 0
 * @disk: its number, as of this attempt
 * @claim: the disk, opened with O_EXCL so that nobody mounts it; or -1
 * @store: open from an attempt to the end of the pause after it
 * @hopeless: waiting will not help
 * @revision: the attempt found a holder in this revision; 0: it failed otherwise
 * @fit: only the holder kept this host from opening the volume
 * @checking: this is volume check, which changes nothing on this host
 * @record: the disk, compared with what the store has recorded
 * @presence: of a standby
 * @created: this process has opened the volume
 */
struct opening {
	const struct arguments *arguments;
	const char *name;
	const char *path;
	uint64_t group;
	dev_t disk;
	int claim;
	struct store store;
	bool hopeless;
	uint64_t revision;
	bool fit;
	bool checking;
	struct volume_disk record;
	struct presence presence;
	bool created;
};

/* These return an exit status, after a complaint unless it is EXIT_FINE. */
int opening_attempt(struct opening *opening);
int opening_wait(struct opening *opening);
/* Open @store for @group (0: the default), unless it is open. */
int opening_connect(struct opening *opening, uint32_t group);
void opening_disconnect(struct opening *opening);

#endif
