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

#define STAGING STATE_FORMER "new"

/* Returns how many files there are, after moving them to @staging unless that is -1. */
static int former_walk(const struct state *state, const char *keep, int staging)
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
		if (staging >= 0 && renameat(fd, entry->d_name, staging, entry->d_name))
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
	return former_walk(state, keep, -1);
}

static int former_name(const struct state *state, char name[FORMER_NAME_SIZE])
{
	time_t when = time(NULL);
	struct tm tm;

	do {
		strftime(name, FORMER_NAME_SIZE, STATE_FORMER "%Y%m%dT%H%M%SZ", gmtime_r(&when, &tm));
		when++;
	} while (state_has(state, name));
	return renameat(state->directory, STAGING, state->directory, name) ?: fsync(state->directory);
}

int former_set_aside(const struct state *state, const char *keep, char name[FORMER_NAME_SIZE])
{
	bool failed;
	int staging;

	name[0] = '\0';
	/* The disk may be full, and this file holds nothing. */
	if (state_remove(state, "spare"))
		return -1;
	if (!former_is_due(state, keep) && !state_has(state, STAGING))
		return 0;
	if ((mkdirat(state->directory, STAGING, 0700) && errno != EEXIST) || fsync(state->directory))
		return -1;
	staging = openat(state->directory, STAGING, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (staging < 0)
		return -1;
	failed = former_walk(state, keep, staging) < 0 || fsync(staging) || fsync(state->directory);
	close(staging);
	return failed ? -1 : former_name(state, name);
}
