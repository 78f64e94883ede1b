/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_SUBSYSTEM_H
#define _PAXOSD_SNAPSHOT_SUBSYSTEM_H

/*
 * Every member holds the state of every kernel subsystem that has snapshots. A
 * subsystem is needed here once
 *
 * - it has applied a slot on this host, or has a section in a snapshot here;
 * - another member's heartbeats say the same of that member; or
 * - for the store: one of its entries is in the log.
 *
 * The agent has the needed subsystems loaded, and trims the log only up to a
 * snapshot that has them all. The file "awaited.snapshot" lists those that have
 * no section yet, one per line.
 */

#include <stdbool.h>
#include "storage/snapshot/names.h"

struct consumers;
struct snapshot;
struct snapshots;

/* Update the sets of names. Returns whether snapshot->awaited has changed. */
bool subsystem_update(struct snapshot *snapshot);
/* Is @name among @consumers, with snapshots? */
bool subsystem_is_open(const struct consumers *consumers, const char *name);
/* The first that is needed and is not in @consumers, or NULL. */
const char *subsystem_missing(const struct snapshot *snapshot,
			      const struct consumers *consumers);
/* Can the state of @name be rebuilt from this disk? */
bool subsystem_is_on_disk(const struct snapshot *snapshot, const char *name);
/* Does another member have the state of @name, or may one that is not heard? */
bool subsystem_is_elsewhere(const char *name);
/*
 * List the consumers, load those that are missing, and warn if one cannot be
 * held. @asked: a person waits for a snapshot. Returns 0 or a negative errno.
 */
int subsystem_look(struct snapshot *snapshot, bool asked);

/*
 * For the heart thread. Each heartbeat names one subsystem, in turn. As the
 * names repeat, these functions skip a turn rather than wait for a lock.
 */
void subsystem_announce(struct snapshots *shared, uint64_t turn,
			char name[SNAPSHOT_NAME_MAX + 1]);
void subsystem_hear(struct snapshots *shared, const char *name);

#endif
