/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_DESTINATION_H
#define _PAXOSCTL_DESTINATION_H

/* Where a backup goes: a file, a symbolic link, a pipe, a device or "-". */

#include "paxosctl/cli/command.h"
#include "taken.h"

/* Is @path "-", or another name of standard output? */
bool destination_is_output(const char *path);
/*
 * Would writing to @path destroy what may be a complete backup? Returns S_IFREG for a file
 * that is neither empty nor marked as stale, S_IFBLK for a disk with a snapshot, or 0.
 */
mode_t destination_is_precious(const char *path);
/*
 * Copy @from to @path. A regular file is replaced atomically, and is private.
 * Returns EXIT_FINE once the copy is durable, or EXIT_ERROR after a complaint.
 */
int destination_write(const struct arguments *arguments, const struct taken *from,
		      const char *path);

#endif
