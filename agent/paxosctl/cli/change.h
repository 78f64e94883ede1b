/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_CHANGE_H
#define _PAXOSCTL_CHANGE_H

/* A change of the group's configuration: asked for, chosen, and in force. */

#include "command.h"
#include "kernel.h"

/* One call of this tool: which group, and how long to wait. */
struct asking {
	const struct arguments *arguments;
	struct kernel *kernel;
	uint32_t group;
	uint32_t timeout;	/* ms, of each change */
};

/* The result of a change. */
struct change {
	uint8_t outcome;
	struct maybe slot, elapsed, epoch;
};

/* Opens asking->kernel, for the caller to close. Returns 0, or -1 after a complaint. */
int change_begin(struct asking *asking, const struct arguments *arguments);
/*
 * Wait until this kernel knows a leader in the epoch of the change, itself or
 * another one: the next change would be refused earlier.
 */
void change_settle(const struct asking *asking, uint64_t epoch);
void change_nap(void);
/* The keys that all changes have in common. */
void change_json(const struct change *change);
/* The kernel refused a change. Say why; returns the exit status. */
int change_refused(const struct asking *asking);
/* It ended, and is not in force. Say so; returns the exit status. */
int change_missed(const struct asking *asking, const struct change *change);

#endif
