// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <stdlib.h>
#include <unistd.h>
#include "descriptors.h"

bool descriptors_close(void)
{
	DIR *files = opendir("/proc/self/fd");
	const struct dirent *entry;

	if (!files)
		return false;
	while ((entry = readdir(files))) {
		const int fd = atoi(entry->d_name);

		if (fd > STDERR_FILENO && fd != dirfd(files))
			close(fd);
	}
	closedir(files);
	return true;
}
