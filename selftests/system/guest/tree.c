// SPDX-License-Identifier: GPL-2.0
/* The administrator's access to a host's files. */

#include <fcntl.h>
#include <glob.h>
#include <libgen.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>
#include "guest.h"
#include "machine/tree.h"

static void sync_parent(const char *path)
{
	const int fd = MUST(open(dirname(strdupa(path)), O_RDONLY));

	MUST(fsync(fd));
	close(fd);
}

bool tree_first(const struct host *host, const char *directory, const char *pattern,
		char name[TREE_NAME_SIZE])
{
	char path[2 * GUEST_PATH_SIZE];
	glob_t found;

	snprintf(path, sizeof(path), "%s/%s", disk_path(host, directory), pattern);
	if (glob(path, 0, NULL, &found))
		return false;
	snprintf(name, TREE_NAME_SIZE, "%s", strrchr(found.gl_pathv[0], '/') + 1);
	globfree(&found);
	return true;
}

char *tree_read(const struct host *host, const char *path)
{
	FILE *file = fopen(disk_path(host, path), "r");
	char *text = NULL;
	size_t size;

	if (!file)
		return NULL;
	if (getdelim(&text, &size, '\0', file) < 0)
		fail("%s of host%u is empty", path, host->number);
	fclose(file);
	return text;
}

/* A program may be reading the old one. */
void tree_write(struct host *host, const char *path, const char *text)
{
	const char *draft = disk_path(host, "/draft");
	const int fd = MUST(open(draft, O_WRONLY | O_CREAT | O_TRUNC | O_SYNC, 0600));

	MUST(write(fd, text, strlen(text)));
	close(fd);
	path = disk_path(host, path);
	MUST(rename(draft, path));
	sync_parent(path);
}

void tree_remove(struct host *host, const char *path)
{
	path = disk_thawed_path(host, path);
	if (access(path, F_OK))
		return;
	shell("rm -r %s", path);
	sync_parent(path);
}

/* A running agent's files come and go, so it is stopped meanwhile. */
bool tree_copy(const struct host *from, const char *from_path, struct host *to, const char *to_path)
{
	if (access(disk_thawed_path(from, from_path), F_OK))
		return false;
	to_path = disk_thawed_path(to, to_path);
	processes_stop(from);
	shell("to=%s; rm -rf $to && cp -a %s $to && sync -f $to", to_path, disk_path(from, from_path));
	processes_signal(from, SIGCONT);
	return true;
}
