/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_PATHS_H
#define _PAXOS_GATEWAY_PATHS_H

/*
 * The files that the configuration names. Both processes have the list from before the fork, and a
 * request names a path by its number there. paths_serve.c is the broker's side.
 */

#include <errno.h>
#include <stdbool.h>
#include <sys/stat.h>

#define PATHS_IRREGULAR ENXIO	/* the broker's errno for what is not a regular file */

enum path_use {
	PATH_READ,	/* open and stat */
	PATH_DIRECTORY,	/* list; open the entries that its filter accepts */
	PATH_WRITE,	/* replace and remove */
	PATH_SOCKET,	/* remove */
};

struct allowed_path {
	const char *path;
	enum path_use use;
	bool (*filter)(const char *name);
};

/* Before broker_start(). @path must stay valid; it is ignored unless it is absolute. */
void paths_allow(const char *path, enum path_use use, bool (*filter)(const char *name));
/* NULL if there is none with that @number. */
const struct allowed_path *paths_get(size_t number);
/* Before broker_start(): allow the requests about them. @user: the server's. */
void paths_serve(uid_t user);

/*
 * These block, and return -1 with errno if they fail. All but paths_write() ask the broker only if
 * this process lacks the permission.
 */
int paths_open(const char *path);
int paths_open_in(const char *directory, const char *name);
int paths_stat(const char *path, struct stat *status);
int paths_remove(const char *path);
/* As whole_file_write(). */
int paths_write(const char *path, const char *text, size_t size);
/* The names in @directory that @filter accepts: sorted, each with its 0 byte, then "". Free it. */
char *paths_list(const char *directory, bool (*filter)(const char *name));

#endif
