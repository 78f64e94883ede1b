/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_PROGRESS_H
#define _PAXOSCTL_PROGRESS_H

/* How far a group's agent is with long work. The words are the agent's. */

#include "warnings.h"

/* @known: the agent has answered, which older ones do not. */
struct progress {
	bool known;
	struct control_progress list;
};

/* Asks only an agent that has told its @warnings, so as not to wait twice. */
void progress_get(uint32_t group, const struct warnings *warnings,
		  struct progress *progress);
/* One indented line each. */
void progress_print(const struct progress *progress);
/* The key "progress". */
void progress_json(const struct progress *progress);

#endif
