/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_RESTORE_H
#define _PAXOSD_SNAPSHOT_RESTORE_H

/* Snapshots in files: `paxosd snapshot`, which `paxosctl snapshot` becomes. */

#include <stdbool.h>
#include <stdint.h>

/* Verify @path and print what is in it. Returns 0, or -1 after saying why. */
int restore_show(const char *path, bool json);
/* Is process.config's member ready for a restore? Returns 0, or -1 after saying why. */
int restore_check(void);
/*
 * Begin the log of process.config's member, the first of a new cluster, with the
 * snapshot in @path. @compact: as for advance_copy(). @after: a slot that the
 * former cluster is known to have reached, or 0.
 * Returns 0, or -1 after saying why.
 */
int restore_member(const char *path, bool compact, uint64_t after, bool json);

#endif
