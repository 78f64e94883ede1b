// SPDX-License-Identifier: GPL-2.0
#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "broker.h"
#include "paths.h"

#define PATHS_MAX 16	/* Listen, the four of TLS, Metrics, and a dialect's own */
#define REMOVE_MS 2000	/* the loop waits for it, at the end */

static struct allowed_path paths[PATHS_MAX];
static size_t n_paths;

void paths_allow(const char *path, enum path_use use, bool (*filter)(const char *name))
{
	if (*path != '/')
		return;
	assert(n_paths < PATHS_MAX);
	paths[n_paths++] = (struct allowed_path){ path, use, filter };
}

const struct allowed_path *paths_get(size_t number)
{
	return number < n_paths ? &paths[number] : NULL;
}

static int paths_ask(const char *path, struct broker_request request, struct broker_answer *answer)
{
	while (request.number < n_paths && strcmp(paths[request.number].path, path))
		request.number++;
	errno = request.number < n_paths ? broker_ask(&request, answer) : EACCES;
	return errno ? -1 : 0;
}

static bool paths_denied(void)
{
	return errno == EACCES || errno == EPERM;
}

static int paths_open_as(const char *whole, const char *path, const char *name)
{
	const struct broker_request request = {
		.op = BROKER_OPEN, .bytes = name, .length = strlen(name),
	};
	const int fd = open(whole, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	struct broker_answer answer;

	if (fd >= 0)
		return fd;
	return !paths_denied() || paths_ask(path, request, &answer) ? -1 : answer.fd;
}

int paths_open(const char *path)
{
	return paths_open_as(path, path, "");
}

int paths_open_in(const char *directory, const char *name)
{
	char path[PATH_MAX + NAME_MAX + 1];

	snprintf(path, sizeof(path), "%s/%s", directory, name);
	return paths_open_as(path, directory, name);
}

int paths_stat(const char *path, struct stat *status)
{
	const struct broker_request request = { .op = BROKER_STAT };
	struct broker_answer answer;

	if (!stat(path, status))
		return 0;
	if (!paths_denied() || paths_ask(path, request, &answer))
		return -1;
	*status = answer.status;
	return 0;
}

int paths_remove(const char *path)
{
	const struct broker_request request = { .op = BROKER_REMOVE, .ms = REMOVE_MS };
	struct broker_answer answer;

	return !unlink(path) ? 0 : paths_denied() ? paths_ask(path, request, &answer) : -1;
}

int paths_write(const char *path, const char *text, size_t size)
{
	const struct broker_request request = { .op = BROKER_WRITE, .bytes = text, .length = size };
	struct broker_answer answer;

	return paths_ask(path, request, &answer);
}

static char *paths_list_here(const char *directory, bool (*filter)(const char *name))
{
	struct dirent **entries;
	const int n = scandir(directory, &entries, NULL, alphasort);
	char *names, *end;
	size_t size = 1;
	int i;

	if (n < 0)
		return NULL;
	for (i = 0; i < n; i++)
		size += strlen(entries[i]->d_name) + 1;
	names = calloc(1, size);
	for (i = 0, end = names; i < n; i++) {
		if (names && filter(entries[i]->d_name))
			end = stpcpy(end, entries[i]->d_name) + 1;
		free(entries[i]);
	}
	free(entries);
	return names;
}

/* The broker passes a file with the names; the answer's number is its size. */
char *paths_list(const char *directory, bool (*filter)(const char *name))
{
	char *names = paths_list_here(directory, filter);
	struct broker_answer answer;

	if (names || !paths_denied() ||
	    paths_ask(directory, (struct broker_request){ .op = BROKER_LIST }, &answer))
		return names;
	names = calloc(1, answer.number + 1);
	if (names && pread(answer.fd, names, answer.number, 0) != (ssize_t)answer.number) {
		free(names);
		names = NULL;
	}
	close(answer.fd);
	return names;
}
