/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_SNAPSHOT_H
#define _SYSTEM_SNAPSHOT_H

/*
 * A hypervisor's snapshot of a running host, with its memory and disk: the variables of its images,
 * its blocks of the heap, its tasks and alarms, and struct host. All of that returns to the
 * addresses where it was, so only one copy of a host can run at a time.
 *
 * These are for the administrator's tasks.
 */

#include "host.h"

struct snapshot;

/* @host must be running, and have been revertible since it booted. */
struct snapshot *snapshot_take(struct host *host);
/* Add static memory that belongs to that host, before anything else has run. */
void snapshot_add(struct snapshot *snapshot, void *start, size_t size);
/*
 * Cut the host's power, and continue from the snapshot. Its TCP connections are broken. Its clocks
 * go on from where they were; with @clocks_ran, from where they would be by now.
 */
void snapshot_restore(const struct snapshot *snapshot, bool clocks_ran);
void snapshot_free(struct snapshot *snapshot);

#endif
