/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_RETENTION_H
#define _PAXOSCTL_RETENTION_H

/* Which backups stay. No I/O. */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <time.h>

/* The backups to keep: the first of so many hours, days and weeks, in @share % of the room. */
struct retention {
	unsigned int hours, days, weeks, share;
};

struct archived {
	time_t time;
	uint32_t cluster;
	uint64_t size;
	bool keep;
};

/*
 * Set @keep in the @n @files, which are sorted by time. The one at @latest was just taken.
 * @room: the bytes that backups could use. Returns false if that is too little for @retention.
 */
bool retention_choose(const struct retention *retention, struct archived *files, size_t n,
		      size_t latest, uint64_t room);

#endif
