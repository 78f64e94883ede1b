// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include "storage/snapshot/content.h"
#include "storage/snapshot/store.h"

static int newest_first(const void *a, const void *b)
{
	const uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return x < y ? 1 : x > y ? -1 : 0;
}

unsigned int snapshot_list(int directory, uint64_t slots[SNAPSHOTS_LISTED])
{
	/* Open it again: the offset belongs to the open file description. */
	const int fd = openat(directory, ".", O_RDONLY | O_DIRECTORY |
			      O_CLOEXEC);
	DIR *list = fd < 0 ? NULL : fdopendir(fd);
	unsigned int n = 0;
	struct dirent *entry;
	uint64_t slot;

	while (list && (entry = readdir(list))) {
		slot = snapshot_file_slot(entry->d_name);
		if (!slot || (n == SNAPSHOTS_LISTED && slot <= slots[n - 1]))
			continue;
		/* If there are too many, drop the oldest. */
		n -= n == SNAPSHOTS_LISTED;
		slots[n++] = slot;
		qsort(slots, n, sizeof(*slots), newest_first);
	}
	if (list)
		closedir(list);
	else if (fd >= 0)
		close(fd);
	return n;
}

uint64_t snapshot_newest_size(int directory)
{
	uint64_t slots[SNAPSHOTS_LISTED];
	char name[SNAPSHOT_FILE_SIZE];
	struct stat status;

	if (!snapshot_list(directory, slots) ||
	    fstatat(directory, snapshot_file_name(name, slots[0]), &status, 0))
		return 0;
	return status.st_size;
}

uint64_t snapshot_unfinished_size(int directory)
{
	struct stat status;

	if (fstatat(directory, SNAPSHOT_NEW, &status, 0) &&
	    fstatat(directory, SNAPSHOT_FETCHED, &status, 0))
		return 0;
	return status.st_size;
}

int snapshot_remove(int directory, const char *name)
{
	return unlinkat(directory, name, 0) && errno != ENOENT ? -1 : fsync(directory);
}

bool snapshot_absent(int directory, uint64_t slot)
{
	char name[SNAPSHOT_FILE_SIZE];

	return faccessat(directory, snapshot_file_name(name, slot), F_OK, 0) &&
	       errno == ENOENT;
}

void snapshot_prune(int directory, unsigned int kept)
{
	uint64_t slots[SNAPSHOTS_LISTED];
	const unsigned int n = snapshot_list(directory, slots);
	char name[SNAPSHOT_FILE_SIZE];

	for (; kept < n; kept++)
		/* A file that stays takes space, and is deleted next time. */
		if (unlinkat(directory,
			     snapshot_file_name(name, slots[kept]), 0))
			errno = 0;
}

#define ASIDE_SIZE (SNAPSHOT_FILE_SIZE + 16)

static const char *aside_name(char aside[ASIDE_SIZE], uint64_t slot)
{
	char name[SNAPSHOT_FILE_SIZE];

	snprintf(aside, ASIDE_SIZE, "%s.diverged", snapshot_file_name(name, slot));
	return aside;
}

int snapshot_set_aside(int directory, uint64_t slot)
{
	char name[SNAPSHOT_FILE_SIZE], aside[ASIDE_SIZE];

	return renameat(directory, snapshot_file_name(name, slot), directory,
			aside_name(aside, slot)) || fsync(directory) ? -1 : 0;
}

void snapshot_remove_aside(int directory, uint64_t slot)
{
	char aside[ASIDE_SIZE];

	if (unlinkat(directory, aside_name(aside, slot), 0))
		errno = 0;
}

void snapshot_tidy(int directory)
{
	if (unlinkat(directory, SNAPSHOT_NEW, 0))
		errno = 0;
	if (unlinkat(directory, SNAPSHOT_FETCHED, 0))
		errno = 0;
}
