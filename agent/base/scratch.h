/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_SCRATCH_H
#define _PAXOS_BASE_SCRATCH_H

/*
 * Open a file without a name that can hold a snapshot: in $TMPDIR, or in /var/tmp.
 * It is in memory only if that fails, or if /var/tmp may be too full; a rescue must
 * work on a host whose disks do not. Child processes inherit it. -1 and errno.
 */
int scratch_open(void);

#endif
