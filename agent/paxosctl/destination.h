/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_DESTINATION_H
#define _PAXOSCTL_DESTINATION_H

/* Where a backup goes: a file, a symbolic link, a pipe, a device or "-". */

#include "command.h"

/* Is @path "-", or another name of standard output? */
bool destination_is_output(const char *path);
/*
 * Copy all of the file @from to @path. A regular file is replaced atomically.
 * Returns EXIT_FINE once the copy is durable, or EXIT_ERROR after a complaint.
 */
int destination_write(const struct arguments *arguments, int from,
		      const char *path);

#endif
