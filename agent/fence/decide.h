/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FENCE_DECIDE_H
#define _PAXOS_FENCE_DECIDE_H

/* What to do next about another host that was armed. No I/O. */

#include "resource/fence_host.h"

/* The FenceCommand against that host. */
enum fence_program {
	PROGRAM_NONE,		/* nobody runs it */
	PROGRAM_CLAIMED,	/* this host may run it */
	PROGRAM_RUNS,		/* here or on another host */
	PROGRAM_OFF,		/* it has confirmed that the host is off */
};

/**
 * struct fence_look - what is known
 * @host: as it said of itself
 * @ended: its lease has ended
 * @returned: the host has started anew since
 * @suspended: the group is in maintenance mode
 * @program: how far the FenceCommand is
 * @has_program: there is one here
 * @failed: it has failed here at least once
 * @preempted: every Disk refuses the host
 */
struct fence_look {
	const struct fence_host *host;
	bool ended;
	bool returned;
	bool suspended;
	enum fence_program program;
	bool has_program;
	bool failed;
	bool preempted;
};

enum fence_step {
	FENCE_LIVES,		/* nothing to do, as far as anybody knows */
	FENCE_HOLD,		/* nothing is done in maintenance mode */
	FENCE_CLAIM,		/* become the one that runs the FenceCommand */
	FENCE_RUN,
	FENCE_AWAIT_PROGRAM,
	FENCE_AWAIT_DISKS,
	FENCE_PERSON,		/* this host cannot tell whether it is off */
	FENCE_VOID,		/* it cannot write any more */
};

enum fence_step fence_decide(const struct fence_look *look);

#endif
