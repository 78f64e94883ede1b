/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_MEMORY_H
#define _SYSTEM_MEMORY_H

/*
 * Who owns a block of the heap: this_host, as it was at the allocation, for the rest of that boot.
 * This is recorded only for hosts that are @revertible.
 */

#include "host.h"

/* Pass on @block, whose size is @size. Returns where it is now. */
void *memory_move(void *block, size_t size, struct host *host);
bool memory_belongs(const void *block, const struct host *host);
/* Call @visit for each block of @host. It must not allocate for a host, or free. */
void memory_visit(const struct host *host, void (*visit)(void *block));

/*
 * A pinned block keeps its place, even if it is freed. Returns its size, or 0 if the last pin was
 * for the same @reason.
 */
size_t memory_pin(void *block, uint64_t reason);
void memory_unpin(void *block);
/* The pinned @block is allocated again, and belongs to @host. */
void memory_revive(void *block, const struct host *host);

/* Like memcpy(), but it copies red zones, too, and writes only what differs. */
void memory_copy(void *to, const void *from, size_t size);

#endif
