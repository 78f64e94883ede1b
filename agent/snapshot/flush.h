/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_SNAPSHOT_FLUSH_H
#define _PAXOS_SNAPSHOT_FLUSH_H

/*
 * A large snapshot shares its disk with the log. If gigabytes of it were synced
 * at once, votes would wait for them; if it filled the disk, they would end.
 */

#include <stdbool.h>
#include <stdint.h>

#define FLUSH_STEP		(8 << 20)	/* between two syncs; less on a slow disk */
#define FLUSH_LOG_RESERVE	(64 << 20)

/* Bytes that are free on the file system of @fd; very many if it does not tell. */
uint64_t flush_room(int fd);
/* Would the log have room left after @more bytes of the file @fd? */
bool flush_has_room(int fd, uint64_t more);
/*
 * Call this after appending @length bytes, up to @end. Returns 0, or -1 and errno;
 * the file is then useless.
 */
int flush_behind(int fd, uint64_t end, uint64_t length);

#endif
