/* SPDX-License-Identifier: GPL-2.0 */
#ifndef ENTER_H
#define ENTER_H

#include <err.h>
#include <fcntl.h>
#include <sched.h>
#include <string.h>
#include <unistd.h>

/* Enter the network namespace that @option names as --net=FILE, or exit. */
static inline void enter_namespace(const char *option)
{
	static const char name[] = "--net=";
	const char *path;
	int fd;

	if (strncmp(option, name, strlen(name)))
		errx(64, "expected %sFILE, not %s", name, option);
	path = option + strlen(name);
	fd = open(path, O_RDONLY);
	if (fd < 0 || setns(fd, CLONE_NEWNET))
		err(1, "cannot enter %s", path);
	close(fd);
}

#endif
