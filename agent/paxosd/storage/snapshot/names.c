// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "storage/snapshot/names.h"

#define AWAITED_NEW	"awaited-new.snapshot"

bool snapshot_has(const struct snapshot_content *content, const char *name)
{
	unsigned int i;

	for (i = 0; i < content->n; i++)
		if (!strcmp(content->sections[i].name, name))
			return true;
	return false;
}

bool names_have(const struct names *names, const char *name)
{
	unsigned int i;

	for (i = 0; i < names->n; i++)
		if (!strcmp(names->names[i], name))
			return true;
	return false;
}

void names_add(struct names *names, const char *name)
{
	if (names->n < SNAPSHOT_SECTIONS_MAX && *name &&
	    !names_have(names, name))
		snprintf(names->names[names->n++], sizeof(names->names[0]),
			 "%.*s", SNAPSHOT_NAME_MAX, name);
}

const char *names_unsaved(const struct names *names,
			  const struct snapshot_content *content)
{
	unsigned int i;

	for (i = 0; i < names->n; i++)
		if (!snapshot_has(content, names->names[i]))
			return names->names[i];
	return NULL;
}

void awaited_read(int directory, struct names *awaited)
{
	int fd = openat(directory, AWAITED_FILE, O_RDONLY | O_CLOEXEC);
	char line[SNAPSHOT_NAME_MAX + 2];
	FILE *file = fd < 0 ? NULL : fdopen(fd, "r");

	memset(awaited, 0, sizeof(*awaited));
	while (file && fgets(line, sizeof(line), file)) {
		line[strcspn(line, "\n")] = '\0';
		names_add(awaited, line);
	}
	if (file)
		fclose(file);
	else if (fd >= 0)
		close(fd);
}

int awaited_write(int directory, const struct names *awaited)
{
	char text[sizeof(awaited->names) + 1] = "";
	size_t length = 0;
	unsigned int i;
	bool fine;
	int fd;

	if (!awaited->n)
		return unlinkat(directory, AWAITED_FILE, 0) &&
		       errno != ENOENT ? -1 : 0;
	for (i = 0; i < awaited->n; i++)
		length += sprintf(text + length, "%s\n", awaited->names[i]);
	fd = openat(directory, AWAITED_NEW,
		    O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	fine = fd >= 0 && pwrite(fd, text, length, 0) == (ssize_t)length &&
	       !fdatasync(fd);
	if (fd >= 0)
		close(fd);
	return fine &&
	       !renameat2(directory, AWAITED_NEW, directory, AWAITED_FILE, 0) &&
	       !fsync(directory) ? 0 : -1;
}
