// SPDX-License-Identifier: GPL-2.0
/*
 * Checks that the log is still where the next start will look for it. Writes and
 * fdatasync keep succeeding on a file that was deleted or hidden.
 *
 * This polls, because inotify reports neither a new mount, nor a renamed parent,
 * nor a change made by another client of a network file system.
 */

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include "storage/wal/index.h"
#include "storage/wal/presence.h"

/* Other errors, such as ENOMEM, say nothing about the file. */
static bool means_absent(int error)
{
	return error == ENOENT || error == ENOTDIR || error == ESTALE;
}

static bool is_another(int fd, const struct stat *named)
{
	struct stat held;

	if (fstat(fd, &held))
		return means_absent(errno);
	return held.st_dev != named->st_dev || held.st_ino != named->st_ino;
}

static const char *directory_fault(const struct wal *wal)
{
	struct stat named;

	if (stat(wal->path, &named))
		return means_absent(errno) ? "was deleted or moved" : NULL;
	if (is_another(wal->directory, &named))
		return "was replaced, mounted over or unmounted";
	return NULL;
}

static const char *segment_fault(const struct wal *wal, uint64_t sequence,
				 const char *name)
{
	uint64_t least = WAL_BLOCK;
	struct stat named;
	bool last;

	if (fstatat(wal->directory, name, &named, 0))
		return means_absent(errno) ? "deleted or moved" : NULL;
	if (sequence == wal->end.sequence && wal->fd >= 0) {
		if (is_another(wal->fd, &named))
			return "replaced";
		least = wal->size;
	} else if (wal->index) {
		wal_index_limit(wal->index, sequence, &least, &last);
	}
	return (uint64_t)named.st_size < least ? "truncated" : NULL;
}

static bool segment_present(const struct wal *wal, uint64_t sequence,
			    struct wal_presence *presence)
{
	char name[WAL_NAME_SIZE];
	const char *fault;

	fault = segment_fault(wal, sequence, wal_segment_name(name, sequence));
	if (fault)
		snprintf(presence->fault, sizeof(presence->fault),
			 "has lost %s (%s)", name, fault);
	return !fault;
}

bool wal_present(const struct wal *wal, struct wal_presence *presence)
{
	const char *fault = directory_fault(wal);
	const uint64_t newest = wal->end.sequence;
	unsigned int i;

	if (fault) {
		snprintf(presence->fault, sizeof(presence->fault), "%s", fault);
		return false;
	}
	if (!segment_present(wal, newest, presence))
		return false;
	for (i = 0; i < WAL_PRESENCE_STEP && wal->floor + i < newest; i++) {
		if (presence->next < wal->floor || presence->next >= newest)
			presence->next = wal->floor;
		if (!segment_present(wal, presence->next, presence))
			return false;
		presence->next++;
	}
	return true;
}
