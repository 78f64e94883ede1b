/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_SEAL_H
#define _PAXOSD_SNAPSHOT_SEAL_H

/* What etcd's tools leave in a backup; see snapshot/etcd_seal.h. */

#include <stdbool.h>
#include <stdint.h>

/*
 * Check the seal, if there is one after the @size bytes of the snapshot in @fd.
 * Returns 0, or -1 after a complaint about @name.
 */
int seal_check(int fd, uint64_t size, const char *name);
/* Is it a snapshot of etcd itself? */
bool seal_is_bbolt(int fd);

#endif
