/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ZOOKEEPER_SCAN_H
#define _PAXOS_MIGRATE_ZOOKEEPER_SCAN_H

/* The two passes over the source. */

#include "znode.h"

/*
 * @nodes: to be imported; @ephemeral: skipped. @unfit, @unfit_ephemeral: those of them that were
 * reported, because a gateway cannot have them
 */
struct survey {
	uint64_t nodes, ephemeral, unfit, unfit_ephemeral;
};

/* Read the tree into the spool, parents first. */
struct survey scan_read(void);
/* Compare the spool with the source. Returns how many nodes differ, and names the first ones. */
uint64_t scan_verify(void);
/* Is @path one of ZooKeeper's own nodes, which are in the spool but are not copied? */
bool scan_is_internal(struct bytes path);

#endif
