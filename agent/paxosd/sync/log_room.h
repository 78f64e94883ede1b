/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_WAL_LOG_ROOM_H
#define _PAXOSD_WAL_LOG_ROOM_H

/* Fits the log to a disk that is too small for LogSpace. Only the log's owner calls these. */

#include <stdint.h>

/* LogSpace, or less if the disk has no room for it. */
uint64_t log_room_limit(void);
/* How far that limit may be raised. */
uint64_t log_room_most(void);
/* Before the first write: choose segments that fit, even on a disk that the log has filled. */
void log_room_fit(void);
/* Between two batches: go back to larger segments once there is room. */
void log_room_grow(void);

#endif
