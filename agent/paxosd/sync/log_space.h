/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_WAL_LOG_SPACE_H
#define _PAXOSD_WAL_LOG_SPACE_H

/* Keeps the log within LogSpace. The disk thread's. */

#include <stdbool.h>
#include <stdint.h>

/* From this part of LogSpace on, what all members have is deleted. */
#define LOG_SPACE_SOFT(bound)	((bound) / 4 * 3)
#define LOG_SPACE_SEGMENTS 16 /* so many fit into LogSpace, at least */

/**
 * struct log_space - the disk thread's view of the log's size
 * @sequence: of the last segment when it was last looked at
 * @looked: when that was
 * @since: when it was first looked at
 * @bound: LogSpace; more if the log needs it, less on a small disk; 0: no limit
 * @raised: it was logged that the log takes more than LogSpace for that reason
 * @lowered: it was logged that the disk has no room for LogSpace
 * @starved: the disk is all but full
 * @early: just started: do not report members that were not heard yet
 * @full: since when there is no room for the next segment, 0: there is
 * @more: the last look deleted only a part of what can go
 * @forced: something was deleted that a member may lack
 * @held: the member that keeps the log from being trimmed, 0: none
 * @goes: slots up to here will be deleted when the log is full
 * @told: @goes of the last warning
 * @lost: members that were reported to lack what was deleted, by 1 << (id - 1)
 */
struct log_space {
	uint64_t sequence;
	uint64_t looked;
	uint64_t since;
	uint64_t bound;
	bool raised;
	bool lowered;
	bool starved;
	bool early;
	uint64_t full;
	bool more;
	bool forced;
	uint8_t held;
	uint64_t goes;
	uint64_t told;
	uint64_t lost;
};

/* The size of a segment if the log may take @bound bytes; 0: no limit. */
uint64_t log_space_segment(uint64_t bound);
/* Add a checkpoint to the batch that is being filled, if it needs one. */
int log_space_begin(void);
/*
 * Between two batches, delete what may go, and warn of what will. Returns 0, or
 * -1 after agent_fail().
 */
int log_space_keep(struct log_space *space);
/*
 * The log is full, but can perhaps be trimmed soon: once there is a newer
 * snapshot, or once it is known that nobody needs one. Nothing is written until
 * then, unless the snapshot is large: that wait would cost the host its lease.
 * On a full disk it always waits, because the trim needs the last free blocks.
 */
bool log_space_waits(const struct log_space *space);
/* Waiting did not help, or nothing can go: the log grows beyond LogSpace. */
bool log_space_exceeds(const struct log_space *space);
/* ms until there is something to look at, -1: not before the next batch. */
int log_space_wait(const struct log_space *space);

#endif
