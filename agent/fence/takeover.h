/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FENCE_TAKEOVER_H
#define _PAXOS_FENCE_TAKEOVER_H

/*
 * Two clusters that reach one disk. The keys of a confirmed successor contain its mark
 * (resource/inert.h). It removes all other keys from each disk once, and unmarked ones whenever
 * they appear. Apart from that, a cluster leaves a disk alone that has a key with another mark.
 *
 * A key that is merely unknown proves nothing: it may be from an earlier boot of this cluster.
 */

#include "fence/disk.h"

/* The life of a host in the cluster with @mark, given the number of its boot. */
uint64_t takeover_life(uint64_t boot, uint16_t mark);
/* Before disk_read(), whose keys must be no older: has this cluster taken it over? Or an error. */
int takeover_read(struct disk *disk, struct disk_round *round);
/* After disk_read(): update @disk->taken and @disk->ousted. False: leave the disk alone. */
bool takeover_look(struct disk *disk, struct disk_round *round, int taken);
/* Once this host is registered: remove the old hosts' keys. True: there are none left. */
bool takeover_step(struct disk *disk, struct disk_round *round);
/* Tell the other hosts that another cluster has @device; or, with NULL, has none. */
void takeover_publish(struct disk_round *round, const char *device);

#endif
