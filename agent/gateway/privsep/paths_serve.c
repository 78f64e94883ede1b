// SPDX-License-Identifier: GPL-2.0
/* The broker's side of paths.h. It passes only regular files, opened for reading. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include "base/whole_file.h"
#include "broker.h"
#include "paths.h"
#include "resolve.h"

static uid_t server;

/* @path leads to the same file for as long as @fd is open, whatever is renamed meanwhile. */
struct pinned {
	int fd;
	char path[PATH_MAX + 32];
};

/* Pin @path, and append @name to the result. Returns 0 or an errno. */
static int pin(struct pinned *pinned, const char *path, const char *name)
{
	pinned->fd = resolve_path(path, server);
	if (pinned->fd < 0)
		return errno;
	snprintf(pinned->path, sizeof(pinned->path), "/proc/self/fd/%d%s", pinned->fd, name);
	return 0;
}

static int pin_directory_of(struct pinned *pinned, const char *path)
{
	const char *name = strrchr(path, '/');
	char directory[PATH_MAX];

	snprintf(directory, sizeof(directory), "%.*s/", (int)(name - path), path);
	return pin(pinned, directory, name);
}

/* Returns errno if the last call has @failed, else 0. */
static int unpin(struct pinned *pinned, bool failed)
{
	const int error = failed ? errno : 0;

	close(pinned->fd);
	return error;
}

static const struct allowed_path *allowed_for(const struct broker_request *request,
					      enum path_use use)
{
	const struct allowed_path *allowed = paths_get(request->number);

	return allowed && allowed->use == use ? allowed : NULL;
}

static int open_regular(const char *path, struct broker_answer *answer)
{
	struct pinned file;
	struct stat status;
	const int error = pin(&file, path, "");

	if (error)
		return error;
	if (fstat(file.fd, &status))
		return unpin(&file, true);
	if (S_ISREG(status.st_mode))
		answer->fd = open(file.path, O_RDONLY | O_CLOEXEC);
	else
		errno = PATHS_IRREGULAR;
	return unpin(&file, answer->fd < 0);
}

static int serve_open(const struct broker_request *request, struct broker_answer *answer)
{
	const char *name = request->bytes;
	const enum path_use use = *name ? PATH_DIRECTORY : PATH_READ;
	const struct allowed_path *allowed = allowed_for(request, use);
	char path[PATH_MAX + NAME_MAX + 1];

	if (!allowed)
		return EPERM;
	if (!*name)
		return open_regular(allowed->path, answer);
	if (strlen(name) > NAME_MAX || strchr(name, '/') || !allowed->filter(name))
		return EPERM;
	snprintf(path, sizeof(path), "%s/%s", allowed->path, name);
	return open_regular(path, answer);
}

static int serve_stat(const struct broker_request *request, struct broker_answer *answer)
{
	const struct allowed_path *allowed = allowed_for(request, PATH_READ);
	struct pinned file;

	return !allowed ? EPERM :
	       pin(&file, allowed->path, "") ?: unpin(&file, fstat(file.fd, &answer->status));
}

static int serve_list(const struct broker_request *request, struct broker_answer *answer)
{
	const struct allowed_path *allowed = allowed_for(request, PATH_DIRECTORY);
	struct pinned directory;
	char *names;
	int error;

	error = allowed ? pin(&directory, allowed->path, "") : EPERM;
	if (error)
		return error;
	names = paths_list(directory.path, allowed->filter);
	error = unpin(&directory, !names);
	if (!names)
		return error;
	while (names[answer->number])
		answer->number += strlen(names + answer->number) + 1;
	answer->fd = memfd_create("names", MFD_CLOEXEC);
	if (answer->fd < 0 || write(answer->fd, names, answer->number) != (ssize_t)answer->number)
		error = ENOMEM;
	free(names);
	return error;
}

static int serve_write(const struct broker_request *request, struct broker_answer *answer)
{
	const struct allowed_path *allowed = allowed_for(request, PATH_WRITE);
	struct pinned file;

	(void)answer;
	return !allowed ? EPERM : pin_directory_of(&file, allowed->path) ?:
	       unpin(&file, whole_file_write(file.path, request->bytes, request->length));
}

static int serve_remove(const struct broker_request *request, struct broker_answer *answer)
{
	const struct allowed_path *allowed = allowed_for(request, PATH_WRITE) ?:
					     allowed_for(request, PATH_SOCKET);
	struct pinned file;

	(void)answer;
	return !allowed ? EPERM :
	       pin_directory_of(&file, allowed->path) ?: unpin(&file, unlink(file.path));
}

void paths_serve(uid_t user)
{
	server = user;
	broker_allow(BROKER_OPEN, serve_open);
	broker_allow(BROKER_STAT, serve_stat);
	broker_allow(BROKER_LIST, serve_list);
	broker_allow(BROKER_WRITE, serve_write);
	broker_allow(BROKER_REMOVE, serve_remove);
}
