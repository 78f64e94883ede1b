/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_STORAGE_PROBE_H
#define _PAXOSD_STORAGE_PROBE_H

#include <stdatomic.h>
#include <stdint.h>

#define DISK_SLOW_US	50000	/* a faster disk is never called slow */

/**
 * struct disk_probe - written by the probe thread
 * @latency: us that a sync has taken at least, in the last few seconds; 0: not known
 * @since: when the current test write began; 0: there is none
 * @error: errno of the last one, or 0
 */
struct disk_probe {
	_Atomic uint32_t latency;
	_Atomic uint64_t since;
	atomic_int error;
};

void *probe_run(void *unused);

#endif
