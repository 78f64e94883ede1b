/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_UNUSED_STORE_H
#define _PAXOSD_SNAPSHOT_UNUSED_STORE_H

/*
 * A group that never used the store does not load it. It must still be able to
 * begin using it after its log was trimmed, and "never used" must not be
 * confused with "lost". So, as long as the agent can prove that no entry of the
 * store was ever chosen, it writes the section of an empty store into its
 * snapshots itself.
 */

#include <stdbool.h>
#include <stdint.h>

struct snapshot;
struct snapshot_content;
struct snapshot_writer;

/* Is section @i of @content that of an unused store? */
bool unused_store_is(const struct snapshot_content *content, unsigned int i);
/* Do the newest snapshot and the log on the disk prove that it is unused? */
bool unused_store_so_far(const struct snapshot *snapshot);
/* The same up to @slot, which is chosen but may not be on the disk yet. */
bool unused_store_up_to(struct snapshot *snapshot, uint64_t slot);
/* Add its section. Returns 0, or -1 with writer->error. */
int unused_store_save(struct snapshot_writer *writer);

#endif
