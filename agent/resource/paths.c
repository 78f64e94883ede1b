// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>
#include "resource/paths.h"

static bool has(int dir, const char *file)
{
	return !faccessat(dir, file, F_OK, 0);
}

static bool read_text(int dir, const char *file, char *text, size_t size)
{
	const int fd = openat(dir, file, O_RDONLY | O_CLOEXEC);
	ssize_t n;

	if (fd < 0)
		return false;
	n = read(fd, text, size - 1);
	close(fd);
	text[n > 0 ? n : 0] = '\0';
	return n > 0;
}

/* Vendors pad with blanks, and put the serial number last. */
static void make_wwid(char wwid[PATHS_WWID], const char *text)
{
	size_t n = 0;

	for (; *text; text++) {
		if (*text <= ' ' || *text > '~')
			continue;
		if (n == PATHS_WWID - 1)
			memmove(wwid, wwid + 1, --n);
		wwid[n++] = *text == '/' ? '_' : *text;
	}
	wwid[n] = '\0';
}

int paths_add(struct paths *paths, const struct path *path)
{
	unsigned int i;

	for (i = 0; i < paths->n; i++)
		if (paths->path[i].id == path->id)
			return 0;
	if (paths->n == PATHS_MAX)
		return -E2BIG;
	paths->path[paths->n++] = *path;
	return 0;
}

/* A device that is being added or removed lacks some files, and is skipped. */
static int add_device(struct paths *paths, int dir)
{
	char text[1024], wwid[PATHS_WWID];
	unsigned int high, low;
	struct path path;
	struct stat st;

	if (fstat(dir, &st) || !read_text(dir, "uevent", text, sizeof(text)) ||
	    sscanf(text, "MAJOR=%u MINOR=%u DEVNAME=%31s", &high, &low,
		   path.name) != 3)
		return 0;
	if (strncmp(path.name, "sd", 2) && strncmp(path.name, "nvme", 4))
		return -EOPNOTSUPP;
	path.dev = makedev(high, low);
	path.id = st.st_ino;
	path.running = !read_text(dir, "device/state", text, sizeof(text)) ||
		       !strcmp(text, "running\n") || !strcmp(text, "live\n");
	if (!read_text(dir, "wwid", text, sizeof(text)) &&
	    !read_text(dir, "device/wwid", text, sizeof(text)))
		return path.running && has(dir, "device/state") ?
			       paths_add(paths, &path) : 0;
	make_wwid(wwid, text);
	if (*paths->wwid && strcmp(paths->wwid, wwid))
		return -EXDEV;
	strcpy(paths->wwid, wwid);
	return paths_add(paths, &path);
}

static int descend(struct paths *paths, int parent, const char *name);

static int add_slaves(struct paths *paths, int dir)
{
	const struct dirent *entry;
	struct dirent **entries;
	int i, result = 0;
	const int n = scandirat(dir, "slaves", &entries, NULL, alphasort);
	char name[sizeof(entry->d_name) + 8];

	if (n < 0)
		return -errno;
	for (i = 0; i < n; i++) {
		entry = entries[i];
		snprintf(name, sizeof(name), "slaves/%s", entry->d_name);
		if (!result && *entry->d_name != '.')
			result = descend(paths, dir, name);
		free(entries[i]);
	}
	free(entries);
	return result;
}

static int descend(struct paths *paths, int parent, const char *name)
{
	const int dir = openat(parent, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	int result;

	if (dir < 0)
		return errno == ENOENT ? 0 : -errno;
	if (has(dir, "partition"))
		result = descend(paths, dir, "..");
	else if (has(dir, "dm"))
		result = add_slaves(paths, dir);
	else
		result = add_device(paths, dir);
	close(dir);
	return result;
}

int paths_find(struct paths *paths, const char *device)
{
	struct stat st;
	char name[64];
	int result;

	memset(paths, 0, sizeof(*paths));
	if (stat(device, &st))
		return -errno;
	if (!S_ISBLK(st.st_mode))
		return -ENOTBLK;
	snprintf(name, sizeof(name), "/sys/dev/block/%u:%u", major(st.st_rdev),
		 minor(st.st_rdev));
	result = descend(paths, AT_FDCWD, name);
	if (!*paths->wwid)
		make_wwid(paths->wwid, device);
	return result ?: paths->n ? 0 : -ENXIO;
}
