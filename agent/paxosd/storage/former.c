// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>
#include "storage/former.h"

#define STAGING	STATE_FORMER "new"
#define LINKING	STATE_FORMER "links"

static int former_move(const struct state *state, const char *name, int staging)
{
	return renameat(state->directory, name, staging, name);
}

/* Small files may be overwritten in place. Segments are not, once their writer has ended. */
static int former_link(const struct state *state, const char *name, int staging)
{
	const struct state copy = { .directory = staging };
	struct stat status;
	char bytes[4096];
	ssize_t n;

	if (fstatat(state->directory, name, &status, 0))
		return -1;
	if (!S_ISREG(status.st_mode))
		return 0;
	if (status.st_size > (off_t)sizeof(bytes))
		return linkat(state->directory, name, staging, name, 0);
	n = state_read(state, name, bytes, sizeof(bytes));
	return n < 0 ? -1 : state_overwrite(&copy, name, bytes, n, true);
}

typedef int former_take(const struct state *state, const char *name, int staging);

/* Returns how many files there are, after passing them to @take unless that is NULL. */
static int former_walk(const struct state *state, const char *keep, former_take *take, int staging)
{
	const int fd = openat(state->directory, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	DIR *list = fd < 0 ? NULL : fdopendir(fd);
	const struct dirent *entry;
	int n = 0, error;

	if (!list) {
		if (fd >= 0)
			close(fd);
		return -1;
	}
	for (errno = 0; (entry = readdir(list)); errno = 0) {
		if (state_is_blank(entry->d_name) || !strcmp(entry->d_name, keep))
			continue;
		if (take && take(state, entry->d_name, staging))
			break;
		n++;
	}
	error = errno;
	closedir(list);
	errno = error;
	return error ? -1 : n;
}

bool former_is_due(const struct state *state, const char *keep)
{
	return former_walk(state, keep, NULL, -1);
}

static int former_fill(const struct state *state, const char *keep, former_take *take,
		       const char *unfinished, char name[FORMER_NAME_SIZE])
{
	const int directory = state->directory;
	time_t when = time(NULL);
	struct tm tm;
	bool failed;
	int staging;

	if ((mkdirat(directory, unfinished, 0700) && errno != EEXIST) || fsync(directory))
		return -1;
	staging = openat(directory, unfinished, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (staging < 0)
		return -1;
	failed = former_walk(state, keep, take, staging) < 0 || fsync(staging) || fsync(directory);
	close(staging);
	if (failed)
		return -1;
	do {
		strftime(name, FORMER_NAME_SIZE, STATE_FORMER "%Y%m%dT%H%M%SZ", gmtime_r(&when, &tm));
		when++;
	} while (state_has(state, name));
	return renameat(directory, unfinished, directory, name) ?: fsync(directory);
}

int former_set_aside(const struct state *state, const char *keep, char name[FORMER_NAME_SIZE])
{
	name[0] = '\0';
	/* The disk may be full, and this file holds nothing. */
	if (state_remove(state, "spare"))
		return -1;
	if (!former_is_due(state, keep) && !state_has(state, STAGING))
		return 0;
	return former_fill(state, keep, former_move, STAGING, name);
}

int former_keep(const struct state *state, char name[FORMER_NAME_SIZE])
{
	if (!state_remove_directory(state->directory, LINKING) &&
	    !former_fill(state, "spare", former_link, LINKING, name))
		return 0;
	name[0] = '\0';
	return -1;
}
