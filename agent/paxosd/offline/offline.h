/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_REPAIR_OFFLINE_H
#define _PAXOSD_REPAIR_OFFLINE_H

/* What can be done about damage without other members. Failures are logged. */

#include <stdbool.h>

#define EXIT_DAMAGED 2

/* `paxosd verify`, with the state directory locked. Returns the exit status. */
int verify(void);

/*
 * For `paxosd recover`: make storage.wal a copy of the damaged log, with no-ops in the
 * lost slots. That is no log of its cluster, so only a recovery may put it in place.
 */
int salvage_begin(void);
/* These do nothing without salvage_begin(). */
void salvage_report(bool json);
int salvage_commit(void);
/* The newest intact snapshot that this cluster may use, from slot @least on, or NULL. */
const struct snapshot_content *salvage_snapshot(uint64_t least);
void salvage_end(void);

#endif
