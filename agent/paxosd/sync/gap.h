/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RECOVERY_GAP_H
#define _PAXOSD_RECOVERY_GAP_H

/* The gap in the slots that follows a forced recovery. */

#include <stdbool.h>

#define GAP_FILE "gap"

struct snapshot;

/* Before the log is recovered. 0 once it is durable, or -1 after saying why. */
int gap_order(bool wanted);
/* Before the threads start: set replica.gap_after if a gap may be due. */
void gap_open(void);
/* For the snapshot thread: leave the gap, as soon as that is possible. */
void gap_look(struct snapshot *snapshot);

#endif
