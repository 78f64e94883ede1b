/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SYNC_LOG_LOST_H
#define _PAXOSD_SYNC_LOG_LOST_H

#include "storage/wal/presence.h"

#define LOG_CHECK_MS	1000	/* between two checks that the log is there */

/*
 * While the log is gone, pull nothing, so that no vote leaves this host (law 2).
 * The agent keeps running in order to report that. Returns false if it is told to
 * end meanwhile.
 */
bool log_await(struct wal_presence *presence);
/* For the disk thread: writing the log has failed, as storage.wal.error says. */
void disk_write_failed(void);

#endif
