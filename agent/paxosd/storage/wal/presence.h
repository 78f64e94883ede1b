/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_WAL_PRESENCE_H
#define _PAXOSD_WAL_PRESENCE_H

#include "storage/wal/wal.h"

#define WAL_PRESENCE_STEP 256	/* closed segments checked by one call */

/**
 * struct wal_presence - state between calls of wal_present(); zero at first
 * @next: the closed segment to check next
 * @fault: what is wrong, as a phrase that follows the directory's path
 */
struct wal_presence {
	uint64_t next;
	char fault[WAL_NAME_SIZE + 64];
};

/*
 * Would an agent that started now find this log? Only the thread that writes the
 * log may ask. A fault is reported by every call until it is repaired.
 */
bool wal_present(const struct wal *wal, struct wal_presence *presence);

#endif
