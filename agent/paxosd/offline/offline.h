/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_REPAIR_OFFLINE_H
#define _PAXOSD_REPAIR_OFFLINE_H

/* What can be done about damage without other members. Failures are logged. */

#include <stdbool.h>

struct agent;

#define EXIT_DAMAGED 2

/* `paxosd verify`, with the state directory locked. Returns the exit status. */
int verify(struct agent *agent);

/*
 * For `paxosd recover`: make agent->wal a copy of the damaged log, with no-ops in the
 * lost slots. That is no log of its cluster, so only a recovery may put it in place.
 */
int salvage_begin(struct agent *agent);
/* These do nothing without salvage_begin(). */
void salvage_report(const struct agent *agent, bool json);
int salvage_commit(struct agent *agent);
void salvage_end(struct agent *agent);

#endif
