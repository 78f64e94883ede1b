/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_SOURCE_H
#define _PAXOSD_SNAPSHOT_SOURCE_H

#include <stdbool.h>
#include <stdint.h>

/*
 * Open a backup, which may be a file, a pipe, a device, or "-" for standard input,
 * and may be compressed with gzip.
 * Returns a seekable file that holds just the backup, or -1 after saying why.
 */
int source_open(const char *path);
/* What messages call it. */
const char *source_name(const char *path);
/* Print a backup's @mark: as indented lines, or as the keys "stale" and "rescued". */
void source_show_mark(uint8_t mark, bool json);

#endif
