/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_REPAIR_REPAIR_H
#define _PAXOSD_REPAIR_REPAIR_H

/*
 * Finds and repairs damage in the state directory. A repair writes a new log beside the
 * old one, and ends by running the agent again on that: no thread sees its log change.
 */

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

struct mend;
struct mend_limits;

/**
 * struct repair - what the repair shares with other threads
 * @serves: in standby: the damaged log has been read, and others may ask for it
 * @mapped: an attempt has begun to fill the agent's index for that
 * @cramped: an attempt has run out of disk space
 * @suspect: an eventfd: a thread has met damage
 * @ready: an eventfd that tells main that @mend lacks only the newest records
 * @mend: the new log; the scrub thread's while that runs
 * @places: how many damaged places the log is known to have; likewise
 */
struct repair {
	atomic_bool serves;
	bool mapped;
	bool cramped;
	int suspect;
	int ready;
	struct mend *mend;
	uint64_t places;
};

enum repair_end {
	REPAIR_INTACT,
	REPAIR_READY,	/* in &repair.mend */
	REPAIR_AGAIN,	/* it has waited for long, or the log has moved on */
	REPAIR_STOPPED,
	REPAIR_FAILED,	/* it has said why */
	REPAIR_NO_ROOM,
	REPAIR_HOPELESS,
	REPAIR_FOREIGN,	/* the kernel runs from another log */
};

/* 0, or -1 with errno. */
int repair_open(void);
/* Have the scrub look now. Any thread. */
void repair_suspect(void);
void repair_limits(struct mend_limits *limits);
/* One attempt. */
enum repair_end repair_log(void);
/* With no other thread left: put the new log in place. 0, or -1 after saying why. */
int repair_conclude(void);
/* Before execv(): keep the count of repairs for repair_open(). 0, or -1 with errno. */
int repair_pass_on(void);

/* scrub.c */
void *scrub_run(void *unused);

#endif
