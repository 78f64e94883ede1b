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

struct agent;
struct mend;
struct mend_limits;

/**
 * struct repair - what the repair shares with other threads
 * @mute: the log could not be opened, and the agent does nothing but repair it; or it
 *	waits in confirm_join()
 * @waits: it needs other members for that
 * @suspect: an eventfd: a thread has met damage
 * @ready: an eventfd that tells main that @mend lacks only the newest records
 * @mend: the new log; the scrub thread's while that runs
 * @places: how many damaged places the log is known to have; likewise
 */
struct repair {
	bool mute;
	atomic_bool waits;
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
	REPAIR_HOPELESS,
};

/* 0, or -1 with errno. */
int repair_open(struct agent *agent);
/* Have the scrub look now. Any thread. */
void repair_suspect(struct agent *agent);
void repair_limits(const struct agent *agent, struct mend_limits *limits);
/* One attempt. @surveyed, if set, is called once the old log can be served. */
enum repair_end repair_log(struct agent *agent, int (*surveyed)(struct agent *agent));
/* With no other thread left: put the new log in place, if any, and run @argv. Returns -1. */
int repair_conclude(struct agent *agent, char **argv);

/* mute.c: wal_open() has found damage. Returns 0 after a signal, or -1. */
int repair_mute(struct agent *agent, char **argv);
/* scrub.c */
void *scrub_run(void *agent);

#endif
