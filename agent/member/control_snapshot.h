/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_CONTROL_SNAPSHOT_H
#define _PAXOS_MEMBER_CONTROL_SNAPSHOT_H

#include <stdatomic.h>
#include "control.h"

#define CONTROL_SNAPSHOT_MS 60000	/* the default limit, without progress */

/**
 * struct control_wait - how long to wait for the agent
 * @ms: the time limit
 * @idle: the limit starts over whenever the agent makes progress
 * @cancelled: another thread sets it to end the wait; may be NULL
 */
struct control_wait {
	uint32_t ms;
	bool idle;
	const atomic_bool *cancelled;
};

/*
 * Have the agent of @group take a snapshot, and wait for it. Returns 0, or -1 with a
 * sentence in @error. If answer->lost is set, it returns 0 without a snapshot.
 */
int control_take_snapshot(uint32_t group, const struct control_wait *wait,
			  struct control_snapshot *answer, char *error,
			  size_t size);
/* Open the file that @answer names. Returns it, or -1 with a sentence. */
int control_open_snapshot(const struct control_snapshot *answer, char *error,
			  size_t size);

#endif
