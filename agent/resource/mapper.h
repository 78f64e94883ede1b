/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_RESOURCE_MAPPER_H
#define _PAXOS_RESOURCE_MAPPER_H

/*
 * The devices of dm-paxos on this host. This runs dmsetup, because linking
 * libdevmapper would slow down every start of paxosctl.
 */

#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#define MAPPER_DIRECTORY	"/dev/mapper/"
#define MAPPER_TEXT		512
#define MAPPER_FAILED		(-ENOEXEC)	/* not by an error of the kernel */

enum mapping_kind {
	MAPPING_NONE,
	MAPPING_EMPTY,		/* mapper_create() is at work, or was killed */
	MAPPING_VOLUME,
	MAPPING_DETACHED,	/* by mapper_detach(), and still in use */
	MAPPING_FOREIGN,	/* not the volume of this name */
};

/**
 * struct mapping - what device-mapper has under a name
 * @self: the mapped device
 * @group, @disk, @start, @sectors: from the table of a volume
 * @token: of its lock
 * @lost: its lock was deleted, and its I/O fails
 */
struct mapping {
	enum mapping_kind kind;
	dev_t self;
	uint32_t group;
	dev_t disk;
	uint64_t start, sectors, token;
	bool lost;
};

/* These return 0, or a negative errno with a sentence in @why. */
int mapper_modprobe(const char *name, char why[MAPPER_TEXT]);
int mapper_load_module(char why[MAPPER_TEXT]);
int mapper_find(const char *name, struct mapping *mapping, char why[MAPPER_TEXT]);
/* Takes the lock. Signals do not interrupt it, and a failure leaves no device. */
int mapper_create(const char *name, uint32_t group, dev_t disk, uint64_t sectors,
		  char why[MAPPER_TEXT]);
int mapper_remove(const char *name, char why[MAPPER_TEXT]);
/*
 * Release the disk and the lock of a device that is in use. Its filesystem is synced first.
 * Further I/O fails, and the device goes with its last user.
 */
int mapper_detach(const char *name, char why[MAPPER_TEXT]);
/* Create the node in MAPPER_DIRECTORY, unless udev has. */
int mapper_make_node(const char *name, char why[MAPPER_TEXT]);

bool mapper_exists(const char *name);
/* Is @device mounted? Then @where is the directory. */
bool device_mounted(dev_t device, char where[MAPPER_TEXT]);
/* Is it mounted, and has its filesystem given up after an error? */
bool filesystem_has_failed(dev_t device);

/* The errno that the output of a failed dmsetup names, or MAPPER_FAILED. */
int mapper_parse_error(const char *output);
/* Take the output of dmsetup table. False: it is not that of volume @name. */
bool mapper_parse_table(const char *table, const char *name,
			struct mapping *mapping);

#endif
