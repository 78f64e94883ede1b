// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <limits.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/sysmacros.h>
#include <unistd.h>
#include <linux/dm-ioctl.h>
#include "block.h"

#define TEXT	512

/* The first line of the first file of @device that matches @pattern, or "". */
static const char *attribute(dev_t device, const char *pattern, char text[TEXT])
{
	FILE *file = NULL;
	glob_t found;

	snprintf(text, TEXT, "/sys/dev/block/%u:%u/%s", major(device), minor(device), pattern);
	if (!glob(text, 0, NULL, &found)) {
		file = fopen(found.gl_pathv[0], "re");
		globfree(&found);
	}
	if (!file || !fgets(text, TEXT, file))
		text[0] = '\0';
	if (file)
		fclose(file);
	text[strcspn(text, "\n")] = '\0';
	return text;
}

/* A partition's disk, or the first device that a mapping uses; else 0. */
static dev_t device_below(dev_t device)
{
	unsigned int high, low;
	char text[TEXT];

	if (*attribute(device, "partition", text))
		attribute(device, "../dev", text);
	else if (*attribute(device, "dm/name", text))
		attribute(device, "slaves/*/dev", text);
	return sscanf(text, "%u:%u", &high, &low) == 2 ? makedev(high, low) : 0;
}

/* Standbys ask every few seconds, so this does not run dmsetup. */
static struct {
	struct dm_ioctl head;
	union {
		struct {
			struct dm_target_spec target;
			char parameters[8192];
		};
		struct {
			uint64_t sector;
			char message[32];
		};
	};
} dm;

static bool dm_request(dev_t device, unsigned long command, uint32_t flags)
{
	const int control = open("/dev/mapper/control", O_RDWR | O_CLOEXEC);
	bool done;

	dm.head = (struct dm_ioctl){
		.version = { DM_VERSION_MAJOR },
		.data_size = sizeof(dm),
		.data_start = sizeof(dm.head),
		.flags = flags,
		.dev = device,
	};
	if (control < 0)
		return false;
	done = !ioctl(control, command, &dm) && !(dm.head.flags & DM_BUFFER_FULL_FLAG);
	close(control);
	return done;
}

/* Does @device consist of one target of @type? Then dm.parameters is its status. */
static bool dm_is(dev_t device, const char *type)
{
	return dm_request(device, DM_TABLE_STATUS, DM_NOFLUSH_FLAG) &&
	       dm.head.target_count == 1 && !strcmp(dm.target.target_type, type);
}

static const char *dm_table(dev_t device)
{
	return dm_request(device, DM_TABLE_STATUS, DM_STATUS_TABLE_FLAG) ? dm.parameters : "";
}

static bool dm_tell(dev_t device, const char *message)
{
	dm.sector = 0;
	strcpy(dm.message, message);
	return dm_request(device, DM_TARGET_MSG, 0);
}

void block_clean_identity(char *identity)
{
	for (char *at = identity; *at; at++)
		if (*at <= ' ' || *at > '~' || *at == '/')
			*at = '_';
}

/* Linux 5.15 and later count the disks that have had a number. */
void block_local(dev_t device, char *name, size_t size)
{
	char boot[37] = "", text[TEXT];
	FILE *file = fopen("/proc/sys/kernel/random/boot_id", "re");

	*name = '\0';
	if (!file)
		return;
	if (fgets(boot, sizeof(boot), file))
		snprintf(name, size, "%s.%u:%u.%.20s", boot, major(device), minor(device),
			 attribute(device, "diskseq", text));
	fclose(file);
}

const char *block_node(dev_t device, char path[BLOCK_PATH])
{
	char link[TEXT], target[PATH_MAX] = "";
	const char *name;

	snprintf(link, TEXT, "/sys/dev/block/%u:%u", major(device), minor(device));
	name = readlink(link, target, sizeof(target) - 1) < 0 ? NULL : strrchr(target, '/');
	if (!name)
		return strcpy(path, "");
	snprintf(path, BLOCK_PATH, "/dev%.50s", name);
	/* as in cciss!c0d0 */
	for (char *at = path; (at = strchr(at, '!'));)
		*at = '/';
	return path;
}

/*
 * A logical volume may be moved, so it counts as a disk of its own. Hypervisors derive
 * SCSI's vendor identifiers (t10.) from the slot, so those identify nothing.
 */
static bool identify(dev_t device, char identity[BLOCK_IDENTITY])
{
	static const struct {
		const char *file, *begins, *kind;
	} sources[] = {
		{ "dm/uuid", "LVM-", "lvm." },
		{ "md/uuid", "", "md." },
		{ "wwid", "", "" },
		{ "device/wwid", "naa.", "naa." },
		{ "device/wwid", "eui.", "eui." },
		{ "serial", "", "serial." },
	};
	char text[TEXT];

	for (size_t i = 0; i < sizeof(sources) / sizeof(*sources); i++) {
		const size_t skip = strlen(sources[i].begins);

		if (!*attribute(device, sources[i].file, text) ||
		    strncmp(text, sources[i].begins, skip))
			continue;
		snprintf(identity, BLOCK_IDENTITY, "%s%.190s", sources[i].kind, text + skip);
		block_clean_identity(identity);
		return true;
	}
	return false;
}

void block_extent(dev_t device, struct extent *extent)
{
	bool multipath = false;
	char text[TEXT];
	uint64_t start;

	*extent = (struct extent){ .sectors = strtoull(attribute(device, "size", text), NULL, 10) };
	for (; device; device = device_below(device)) {
		/* One path may fail while the disk works. */
		if (!multipath)
			extent->base = device;
		if (identify(device, extent->disk))
			return;
		if (*attribute(device, "start", text))
			extent->start += strtoull(text, NULL, 10);
		else if (dm_is(device, "linear") &&
			 sscanf(dm_table(device), "%*s %" SCNu64, &start) == 1)
			extent->start += start;
		else if (dm_is(device, "multipath"))
			multipath = true;
		else
			return;
	}
}

void block_below(const struct extent *extent, char list[BLOCK_BELOW])
{
	unsigned int high, low;
	struct extent below;
	char text[TEXT];
	glob_t found;

	snprintf(text, TEXT, "/sys/dev/block/%u:%u/slaves/*/dev", major(extent->base),
		 minor(extent->base));
	if ((strncmp(extent->disk, "lvm.", 4) && strncmp(extent->disk, "md.", 3)) ||
	    glob(text, 0, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		attribute(extent->base, strstr(found.gl_pathv[i], "slaves/"), text);
		if (sscanf(text, "%u:%u", &high, &low) != 2)
			continue;
		block_extent(makedev(high, low), &below);
		snprintf(text, TEXT, " below=%" PRIu64 "+%" PRIu64 "@%s", below.start,
			 below.sectors, below.disk);
		if (*below.disk && !strstr(list, text) && strlen(list) + strlen(text) < BLOCK_BELOW)
			strcat(list, text);
		block_below(&below, list);
	}
	globfree(&found);
}

/* A mirror may do without one of them. */
static bool has_several_below(dev_t device)
{
	char pattern[TEXT];
	bool several;
	glob_t found;

	snprintf(pattern, TEXT, "/sys/dev/block/%u:%u/slaves/*", major(device), minor(device));
	if (glob(pattern, GLOB_NOSORT, NULL, &found))
		return false;
	several = found.gl_pathc > 1;
	globfree(&found);
	return several;
}

static dev_t find_multipath(dev_t device)
{
	while (device && !dm_is(device, "multipath"))
		device = has_several_below(device) ? 0 : device_below(device);
	return device;
}

/* The status has "MAJOR:MINOR A" for each active path. */
int block_paths(dev_t device)
{
	int paths = 0;
	char state;

	if (!find_multipath(device))
		return -1;
	for (const char *at = dm.parameters; (at = strchr(at, ':')); at++)
		paths += sscanf(at, ":%*u %c", &state) == 1 && state == 'A';
	return paths;
}

bool block_stop_queueing(dev_t device)
{
	const dev_t multipath = find_multipath(device);

	return !block_paths(multipath) && strstr(dm_table(multipath), "queue_if_no_path") &&
	       dm_tell(multipath, "fail_if_no_path");
}

void block_resume_queueing(dev_t device)
{
	dm_tell(find_multipath(device), "queue_if_no_path");
}
