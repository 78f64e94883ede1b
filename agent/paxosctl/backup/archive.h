/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_ARCHIVE_H
#define _PAXOSCTL_ARCHIVE_H

/* A directory of compressed backups, and the link "latest". Other files are left alone. */

#include <limits.h>
#include "paxosctl/cli/command.h"
#include "retention.h"
#include "taken.h"

#define ARCHIVE_NAME_SIZE 64

/* @name, @size: of the backup that was added. */
struct archive {
	const struct arguments *arguments;
	char path[PATH_MAX];
	struct retention retention;
	int directory, lock;
	char name[ARCHIVE_NAME_SIZE];
	uint64_t size;
};

/*
 * Both return EXIT_FINE, or EXIT_ERROR after a complaint. Opening creates @path, and waits
 * @timeout ms for another run to end. Adding deletes old backups, but only once the new one is
 * verified, durable and the latest.
 */
int archive_open(struct archive *archive, uint32_t timeout);
int archive_add(struct archive *archive, const struct taken *taken, time_t now);
void archive_close(struct archive *archive);

#endif
