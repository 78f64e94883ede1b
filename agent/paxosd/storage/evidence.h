/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RECOVERY_EVIDENCE_H
#define _PAXOSD_RECOVERY_EVIDENCE_H

/*
 * Moves a state that cannot be trusted to the subdirectory "evidence".
 *
 * The file "rejoin" holds the reason, from before the request for a generation until the new log
 * exists. A process that finds it trusts no other file, and starts over.
 *
 * Functions that return int give 0 once the change is on the disk, or -1 with errno.
 */

#include "storage/state.h"

#define EVIDENCE		"evidence"
#define EVIDENCE_STAGING	"evidence.new"
#define EVIDENCE_REASON		"rejoin"

/* Does any file show that this host has been a member? True if that cannot be read. */
bool evidence_of_a_past(const struct state *state);
int evidence_begin(const struct state *state, const char *reason);
/* No generation was granted. */
int evidence_cancel(const struct state *state);
/* One was: move the files. @deleted: how many did not fit. */
int evidence_collect(const struct state *state, unsigned int *deleted);
/* The new log exists. */
int evidence_end(const struct state *state);

#endif
