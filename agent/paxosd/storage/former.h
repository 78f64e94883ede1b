/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_STORAGE_FORMER_H
#define _PAXOSD_STORAGE_FORMER_H

/*
 * Sets a member's state aside in the subdirectory "former.TIME", for a person who wants it back.
 * Unlike evidence, none of it is ever deleted.
 */

#include "storage/state.h"

#define FORMER_NAME_SIZE 32

/* Is there anything to set aside, besides the file @keep? True if that cannot be read. */
bool former_is_due(const struct state *state, const char *keep);
/*
 * Move all files but @keep, and return the subdirectory in @name; "" if there were none. If this
 * is interrupted, the rest of the log is no longer whole, so first write a @keep that stops the
 * agent. A repetition completes it. Returns 0 once it is on the disk, or -1 with errno.
 */
int former_set_aside(const struct state *state, const char *keep, char name[FORMER_NAME_SIZE]);
/* The same, but the files also stay where they are. That takes no room until they are deleted. */
int former_keep(const struct state *state, char name[FORMER_NAME_SIZE]);

#endif
