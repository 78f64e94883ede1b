/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_SNAPSHOT_BARRIER_H
#define _PAXOSCTL_SNAPSHOT_BARRIER_H

#include "paxosctl/log/propose.h"

/**
 * snapshot_barrier - wait until this host knows every write that was acknowledged so far
 * @timeout: ms to wait for a quorum
 * @catch_up: ms that a follower with a quorum may take, if that is longer
 * @outcome: chosen, with the slot that a backup must reach; or the reason why not
 */
void snapshot_barrier(struct kernel *kernel, uint32_t group, uint32_t timeout,
		      uint32_t catch_up, struct outcome *outcome);

#endif
