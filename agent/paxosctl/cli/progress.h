/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_PROGRESS_H
#define _PAXOSCTL_PROGRESS_H

/* How far a group's agent is with long work, in its own words, and with repairs. */

#include "warnings.h"

/* @known, @knows_*: the agent has answered, which older ones do not. */
struct progress {
	bool known;
	struct control_progress list;
	bool knows_damage;
	struct control_damage damage;
	bool knows_encryption;
	struct control_encryption encryption;
	bool knows_lifecycle;
	struct control_lifecycle lifecycle;
};

/* Asks only an agent that has told its @warnings, so as not to wait twice. */
void progress_get(uint32_t group, const struct warnings *warnings,
		  struct progress *progress);
/* One indented line each. */
void progress_print(const struct progress *progress);
/* One indented line, unless the member runs. */
void progress_print_lifecycle(const struct progress *progress);
/* The keys "lifecycle", "damage" and "progress". */
void progress_json(const struct progress *progress);

#endif
