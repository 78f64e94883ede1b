// SPDX-License-Identifier: GPL-2.0
/* The filesystem that is mounted from a device. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/xattr.h>
#include "mapper.h"

/* mountinfo writes a blank as \040. */
static void unescape(char *path)
{
	unsigned int byte;

	for (char *at = path; (at = strchr(at, '\\')) && sscanf(at + 1, "%3o", &byte) == 1; at++) {
		const char *rest = at + strnlen(at, 4);

		*at = byte;
		memmove(at + 1, rest, strlen(rest) + 1);
	}
}

static bool find_mount(dev_t device, char where[MAPPER_TEXT], bool *writable)
{
	FILE *mounts = fopen("/proc/self/mountinfo", "re");
	char *line = NULL, mode[3];
	unsigned int high, low;
	bool found = false;
	size_t size = 0;

	if (!mounts)
		return false;
	while (!found && getline(&line, &size, mounts) > 0)
		found = sscanf(line, "%*u %*u %u:%u %*s %511s %2s", &high, &low,
			       where, mode) == 4 && makedev(high, low) == device;
	if (found) {
		*writable = !strcmp(mode, "rw");
		unescape(where);
	}
	free(line);
	fclose(mounts);
	return found;
}

bool device_mounted(dev_t device, char where[MAPPER_TEXT])
{
	return find_mount(device, where, &(bool){ false });
}

static bool ext4_has_had_errors(dev_t device)
{
	char path[64], count[16];
	bool errors;
	FILE *file;

	snprintf(path, sizeof(path), "/sys/fs/ext4/dm-%u/errors_count", minor(device));
	file = fopen(path, "re");
	if (!file)
		return false;
	errors = fgets(count, sizeof(count), file) && atoi(count);
	fclose(file);
	return errors;
}

/*
 * XFS fails every call. ext4 fails only changes, and may still be listed as writable. Even
 * an empty change waits while a filesystem is frozen, so it is tried only after errors.
 */
bool filesystem_has_failed(dev_t device)
{
	char where[MAPPER_TEXT];
	struct stat status;
	bool writable;

	if (!find_mount(device, where, &writable))
		return false;
	if (stat(where, &status))
		return errno == EIO;
	return writable && status.st_dev == device && ext4_has_had_errors(device) &&
	       removexattr(where, "trusted.paxos.none") && (errno == EROFS || errno == EIO);
}
