/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_SNAPSHOT_H
#define _PAXOSCTL_SNAPSHOT_H

#include "paxosctl/cli/command.h"
#include "taken.h"

/*
 * Take a snapshot that has every acknowledged write, or none. Returns an exit status; after
 * EXIT_FINE, the caller closes taken->fd.
 */
int snapshot_take_complete(const struct arguments *arguments, uint32_t group,
			   struct taken *taken, uint64_t *slot);
void snapshot_print(uint32_t group, uint64_t slot, uint64_t size, const char *path, bool stale);

#endif
