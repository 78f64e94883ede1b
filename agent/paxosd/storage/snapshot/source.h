/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_SOURCE_H
#define _PAXOSD_SNAPSHOT_SOURCE_H

/*
 * Open a backup, which may be a file, a pipe, a device, or "-" for standard input.
 * Returns a seekable file that holds just the backup, or -1 after saying why.
 */
int source_open(const char *path);
/* What messages call it. */
const char *source_name(const char *path);

#endif
