// SPDX-License-Identifier: GPL-2.0
/* libblkid would read a descriptor of the real machine. The shared disk has no signature. */

#include "process.h"

#define NOTHING_FOUND 1
#define RETURNS(name, result) LIBC(long, name, void) { return result; }

RETURNS(blkid_new_probe, 1)
RETURNS(blkid_free_probe, 0)
RETURNS(blkid_probe_set_device, 0)
RETURNS(blkid_probe_set_sectorsize, 0)
RETURNS(blkid_probe_enable_partitions, 0)
RETURNS(blkid_probe_enable_superblocks, 0)
RETURNS(blkid_do_safeprobe, NOTHING_FOUND)
RETURNS(blkid_probe_lookup_value, -1)
