/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RAM_H
#define _PAXOSD_RAM_H

/* Every member holds the whole store, so its limit must fit in the RAM of each. */

#include <stdint.h>

struct control_ram;

/* Of this host, when it was last measured; 0: unknown. Any thread. */
uint32_t ram_mib(void);
/* Measure it again, and warn if it cannot hold a store of @limit bytes. */
void ram_judge(uint64_t limit);
/* This host's, and what the others' heartbeats say. Heart thread; @now is in ns. */
void ram_list(uint64_t now, struct control_ram *list);
/*
 * The limit that suits all members in @list, and a disk with @space free bytes. It is the
 * default while the RAM of any of them is unknown.
 */
uint64_t ram_limit(const struct control_ram *list, uint64_t space);

#endif
