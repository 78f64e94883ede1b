/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_ADVANCE_H
#define _PAXOSD_SNAPSHOT_ADVANCE_H

/*
 * Moves a snapshot to a much later slot. Revisions, lease ids and fencing tokens
 * follow the slots, so a cluster that succeeds another must skip every number that the
 * other may have used.
 */

#include <stdbool.h>
#include "storage/snapshot/content.h"

/* Slots below this have at most 14 digits. Earlier releases moved to longer ones. */
#define ADVANCE_SHORT_SLOTS	100000000000000ULL

/* Microseconds since 1970. */
uint64_t advance_clock(void);
/* Would a cluster that is restored at the time @now begin below @revision? */
bool advance_is_ahead(uint64_t revision, uint64_t now);
/*
 * The slot to which the snapshot @about moves at the time @now, if its store has this @lead.
 * @known: a later revision that the cluster has reached, or 0.
 */
uint64_t advance_slot(const struct snapshot_about *about, uint64_t lead, uint64_t known,
		      uint64_t now);

/*
 * Copy the sections of the snapshot in @from, which was verified, to one in
 * @directory that has the header and the checkpoint of @to. At a later slot, the store
 * treats all earlier revisions as compacted. Returns 0 once the copy
 * is durable, or -1 with a sentence in @error.
 */
int advance_copy(int from, int directory, const struct snapshot_content *to,
		 char *error, size_t size);

/*
 * @level: the lowest feature level at which it can have been written
 * @lead: how far batches have taken its revision above the slot
 */
struct advance_store {
	uint8_t level;
	uint64_t lead;
};

/* Of the store in the snapshot @from. */
struct advance_store advance_store_of(int from);

#endif
