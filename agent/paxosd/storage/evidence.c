// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "snapshot/flush.h"
#include "storage/evidence.h"
#include "storage/wal/wal.h"

/* The new state will be as large as the old one, so only a part of what is free can be spared. */
#define FREE_SHARE	8
#define SMALL		4096	/* such files are always kept */

static bool evidence_includes(const char *name)
{
	static const char *const patterns[] = {
		"*.wal", "*.snapshot", "durable", "heard", "gap", "generation", "machine",
	};
	unsigned int i;

	for (i = 0; i < sizeof(patterns) / sizeof(patterns[0]); i++)
		if (!fnmatch(patterns[i], name, 0))
			return true;
	return false;
}

static DIR *evidence_list(const struct state *state)
{
	const int fd = openat(state->directory, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	DIR *list = fd < 0 ? NULL : fdopendir(fd);

	if (fd >= 0 && !list)
		close(fd);
	return list;
}

/* NULL with errno 0 at the end. */
static const char *evidence_next(DIR *list)
{
	const struct dirent *entry;

	do {
		errno = 0;
		entry = readdir(list);
	} while (entry && !evidence_includes(entry->d_name));
	return entry ? entry->d_name : NULL;
}

bool evidence_of_a_past(const struct state *state)
{
	DIR *list = evidence_list(state);
	const bool found = !list || evidence_next(list) || errno;

	if (list)
		closedir(list);
	return found || state_joined(state);
}

int evidence_begin(const struct state *state, const char *reason)
{
	if (state_has(state, EVIDENCE_REASON))
		return 0;
	/* The disk may be full, and this file holds nothing. */
	return state_remove(state, "spare") ?:
	       state_write(state, EVIDENCE_REASON, reason, strlen(reason));
}

int evidence_cancel(const struct state *state)
{
	return state_remove(state, EVIDENCE_REASON);
}

struct collection {
	const struct state *state;
	int staging;
	uint64_t room;
	unsigned int deleted;
};

static int evidence_take(struct collection *collection, const char *name)
{
	const int directory = collection->state->directory;
	struct stat status;
	uint64_t size;

	if (fstatat(directory, name, &status, 0))
		return -1;
	/* Then this is the new file of an interrupted attempt. */
	if (!faccessat(collection->staging, name, F_OK, 0))
		return unlinkat(directory, name, 0);
	size = status.st_size > SMALL ? status.st_size : 0;
	if (size > collection->room) {
		collection->deleted++;
		return unlinkat(directory, name, 0);
	}
	collection->room -= size;
	return renameat(directory, name, collection->staging, name);
}

/* Take the files that @text names, or all if it is NULL. */
static int evidence_take_all(struct collection *collection, const char *text)
{
	DIR *list = evidence_list(collection->state);
	const char *name;
	int error;

	if (!list)
		return -1;
	while ((name = evidence_next(list)))
		if ((!text || strstr(text, name)) && evidence_take(collection, name))
			break;
	error = errno;
	closedir(list);
	errno = error;
	return error ? -1 : 0;
}

int evidence_collect(const struct state *state, unsigned int *deleted)
{
	struct collection collection = { .state = state };
	char reason[WAL_ERROR_SIZE] = "";
	bool failed;
	int staging;

	state_read(state, EVIDENCE_REASON, reason, sizeof(reason) - 1);
	if (state_remove_directory(state->directory, EVIDENCE) ||
	    (mkdirat(state->directory, EVIDENCE_STAGING, 0700) && errno != EEXIST) ||
	    fsync(state->directory))
		return -1;
	staging = openat(state->directory, EVIDENCE_STAGING, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (staging < 0)
		return -1;
	collection.staging = staging;
	collection.room = flush_room(state->directory) / FREE_SHARE;
	failed = evidence_take_all(&collection, reason) || evidence_take_all(&collection, NULL) ||
		 fsync(staging) || fsync(state->directory);
	close(staging);
	*deleted = collection.deleted;
	return failed ? -1 : 0;
}

/* A later process completes this, so it may be called at any start that finds no "rejoin". */
int evidence_end(const struct state *state)
{
	const int directory = state->directory;

	if (!state_has(state, EVIDENCE_STAGING))
		return 0;
	if (renameat(directory, EVIDENCE_REASON, directory, EVIDENCE_STAGING "/reason") &&
	    errno != ENOENT)
		return -1;
	return fsync(directory) || renameat(directory, EVIDENCE_STAGING, directory, EVIDENCE) ||
	       fsync(directory) ? -1 : 0;
}
