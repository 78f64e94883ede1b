// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "base/whole_file.h"
#include "runtime/process.h"
#include "storage/removal.h"
#include "storage/wal/wal.h"

const char *removal_path(const struct config *config)
{
	static char path[sizeof(config->state_directory) + WAL_CLUSTER_NAME_SIZE + 16];
	char cluster[WAL_CLUSTER_NAME_SIZE];

	snprintf(path, sizeof(path), "%s.removed-%s", config->state_directory,
		 wal_cluster_name(cluster, config->cluster));
	return path;
}

bool removal_is_recorded(const struct config *config)
{
	return !access(removal_path(config), F_OK);
}

int removal_record(const struct config *config)
{
	const char *path = removal_path(config);
	const int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	if (fd >= 0 && !close(fd) && !whole_file_sync(path))
		return 0;
	return say_failed("cannot record this host's removal in %s: %s. Correct that, and run paxosctl leave",
			  path, strerror(errno));
}
