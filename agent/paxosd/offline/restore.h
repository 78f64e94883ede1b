/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_RESTORE_H
#define _PAXOSD_SNAPSHOT_RESTORE_H

/* Snapshots in files: `paxosd snapshot`, which `paxosctl snapshot` becomes. */

#include <stdbool.h>

struct request;

/* Verify @path and print what is in it. Returns 0, or -1 after saying why. */
int restore_show(const char *path, bool json);
/* Is process.config's member ready for a restore? Returns 0, or -1 after saying why. */
int restore_check(void);
/* `paxosd snapshot restore CONFIG FILE`. Returns 0, or -1 after saying why. */
int restore_member(const struct request *request);

#endif
