/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_OPEN_H
#define _PAXOSD_OPEN_H

/* Opens a member's state directory, log and netlink sockets. Negative results have been logged. */

enum open_log {
	OPEN_FAILED = -1,
	OPEN_INTACT,
	OPEN_DAMAGED,		/* a repair may help */
	OPEN_MISSING,
	OPEN_ABANDONED,		/* see storage/evidence.h */
};

/* Initialize storage.wal, without reading anything. */
void open_wal_in(int directory);
/* The same in the state directory, and with the index. */
void open_wal(void);
/* Lock the directory, and call open_wal(). */
int open_directory(void);
/* Read the whole log, too. Returns OPEN_INTACT, OPEN_DAMAGED or the error of wal_open(). */
int open_log(void);
/* For an agent, which skips old segments, and may be allowed to get a new log. */
enum open_log open_log_to_run(void);
int open_kernel(void);
void open_explain_no_log(void);

#endif
