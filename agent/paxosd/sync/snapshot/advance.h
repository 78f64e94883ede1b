/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_ADVANCE_H
#define _PAXOSD_SNAPSHOT_ADVANCE_H

/*
 * Moves a snapshot to a much later slot. Revisions, lease ids and fencing tokens
 * are slots, so a cluster that succeeds another must skip every slot that the
 * other may have used.
 */

#include "storage/snapshot/content.h"

/* Slots below this have at most 14 digits. Earlier releases moved to longer ones. */
#define ADVANCE_SHORT_SLOTS	100000000000000ULL

/* Microseconds since 1970. */
uint64_t advance_clock(void);
/* The slot to which the snapshot @about moves, if that clock says @now. */
uint64_t advance_slot(const struct snapshot_about *about, uint64_t now);

/*
 * Copy the sections of the snapshot in @from, which was verified, to one in
 * @directory that has the header and the checkpoint of @to. At a later slot, the store
 * treats all earlier revisions as compacted. Returns 0 once the copy
 * is durable, or -1 with a sentence in @error.
 */
int advance_copy(int from, int directory, const struct snapshot_content *to,
		 char *error, size_t size);
/* The lowest feature level at which the store in @from can have been written. */
uint8_t advance_store_level(int from);

#endif
