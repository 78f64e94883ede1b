/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FAILOVER_PART_H
#define _PAXOS_FAILOVER_PART_H

/* A volume, address, unit, check or condition of the service. */

#include "floating_probe.h"
#include "job.h"
#include "resource/placement.h"
#include "settings.h"

#define PENDING_MS	5000	/* systemd goes on with the start, and the next call joins it */

/* What an operation on a part found. The worst comes last. */
enum verdict {
	VERDICT_GOOD,
	VERDICT_HERE,		/* on a standby: it is active on this host */
	VERDICT_ELSEWHERE,	/* another host has it, or may have */
	VERDICT_UNCHECKED,	/* a check command has failed, or a unit is still starting */
	VERDICT_TROUBLE,
	VERDICT_RESTARTED,	/* by systemd, since the last look */
	VERDICT_FAILED,		/* it will not recover by itself */
};

/**
 * struct part - the state of one on this host
 * @started: it must be stopped before another host may start it
 * @pending: its start is under way
 * @stopping: since when the service is being stopped, or 0
 * @lock: keeps other services of this host from using the part, or -1
 * @hung: see struct job
 * @why: the reason for the last verdict, unless that was good; all users of all hosts see it
 * @claim: a standby's exclusive descriptor of the disk, or -1
 * @unclosed: the last attempt to close the volume failed
 * @unqueued: a disk that was told not to queue I/O, or 0
 * @warns: the last look was good, but @why has something to report that no move would repair
 * @logged: the output of a check that keeps failing, as last logged
 */
struct part {
	const struct part_spec *spec;
	bool started, pending;
	uint64_t stopping;
	int lock;
	pid_t hung;
	char why[PLACEMENT_TEXT];

	int claim;
	bool unclosed;
	dev_t unqueued;
	struct floating *floating;
	struct floating_probe probe;
	bool warns;
	unsigned int restarts;
	char logged[JOB_REASON];
};

/**
 * struct part_ops - what differs between kinds; only @look is required
 * @look: is it healthy, if it was started? Otherwise, could it be?
 * @stop: also after a failed start, or one by a process that was killed
 * @turn: called at least once a second, and must not wait
 *
 * The caller sets the time limit of @job, and when it is cancelled.
 */
struct part_ops {
	enum verdict (*start)(struct part *part, struct job *job);
	enum verdict (*look)(struct part *part, struct job *job);
	enum verdict (*stop)(struct part *part, struct job *job);
	void (*turn)(struct part *part);
};

extern const struct part_ops volume_ops, address_ops, unit_ops, check_ops, condition_ops;

/* Set @part->why, and return @verdict. */
__attribute__((format(printf, 3, 4)))
enum verdict part_verdict(struct part *part, enum verdict verdict, const char *format, ...);

/* parts.c: all parts, in order. *@why is "" if the verdict is good, unless a part warns. */
void parts_define(const struct settings *settings, bool started);
/* After VERDICT_UNCHECKED, call it again to go on. */
enum verdict parts_start(uint32_t timeout, bool (*cancelled)(void), const char **why);
enum verdict parts_look(uint32_t timeout, bool (*cancelled)(void), const char **why);
/* Run each Condition and Follow, which parts_look() skips. Returns why one fails, or NULL. */
const char *parts_qualify(uint32_t timeout, bool (*cancelled)(void));
enum verdict parts_stop(uint32_t timeout, const char **why);
void parts_turn(void);
/* After a failed stop: is a volume still open? Then the others wait until this host is fenced. */
bool parts_keep_a_volume(void);
/* Are there volumes, and all open? Then no other host can start the service. */
bool parts_hold_volumes(void);

#endif
