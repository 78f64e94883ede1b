/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_STORAGE_STORAGE_H
#define _PAXOSD_STORAGE_STORAGE_H

#include "kernel/netlinks.h"
#include "storage/counters.h"
#include "storage/probe.h"
#include "storage/state.h"
#include "storage/wal/index.h"
#include "storage/wal/wal.h"

/**
 * struct storage - the state directory and its log
 * @state: main's
 * @wal: main's, and the disk thread's while that runs
 * @index: of @wal, with a lock of its own
 * @writing_since: when the current write to the disk began, 0: there is none
 * @disk: what the disk thread has done
 * @fatal_error: the errno that has ended that thread, or 0
 * @probe: how well the disk works
 */
struct storage {
	struct state state;
	struct wal wal;
	struct wal_index index;
	_Atomic uint64_t writing_since;
	struct metrics_disk disk;
	atomic_int fatal_error;
	struct disk_probe probe;
};

extern struct storage storage;

/* What the sentence in storage.wal.error is about. */
struct say_about agent_wal_fault(void);

static inline bool agent_log_is_damaged(void)
{
	return storage.wal.damaged || storage.wal.unreadable;
}

/* ms that the current write to the log, or the probe's, has taken so far. Any thread. */
uint32_t storage_writing(uint64_t now);

/* Slots up to this one are older than what a kernel holds. Any thread. */
uint64_t storage_old_slots(void);

#endif
