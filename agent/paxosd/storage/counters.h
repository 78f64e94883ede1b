/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_STORAGE_COUNTERS_H
#define _PAXOSD_STORAGE_COUNTERS_H

#include <stdatomic.h>
#include <stdint.h>

#define METRICS_BOUNDS 10

/**
 * struct metrics_disk - what the disk thread has done; others read it
 * @batches: how many were written and synced within each bound; the last counts
 *           those above all bounds
 * @ns: time that they took
 * @bytes: their size
 * @scrubs, @scrubbed: the scrub thread's complete passes, and its bytes
 * @damaged, @repaired: places in the state directory
 */
struct metrics_disk {
	_Atomic uint64_t batches[METRICS_BOUNDS + 1];
	_Atomic uint64_t ns;
	_Atomic uint64_t bytes;
	_Atomic uint64_t scrubs;
	_Atomic uint64_t scrubbed;
	_Atomic uint64_t damaged;
	_Atomic uint64_t repaired;
};

#endif
