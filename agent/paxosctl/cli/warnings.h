/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_WARNINGS_H
#define _PAXOSCTL_WARNINGS_H

/* What a group's agent warns of. The thresholds and the words are the agent's. */

#include "member/control.h"

/* ms to wait for the agent. A display must not hang with it; a verdict waits. */
#define WARNINGS_GLANCE		250
#define WARNINGS_VERDICT	CONTROL_PATIENCE_MS

/**
 * struct warnings - the agent's answer
 * @known: there is one
 * @silent: an agent runs, but did not answer in time
 * @list: empty unless @known
 * @judged: there is @health, too; otherwise that has no members or causes
 */
struct warnings {
	bool known;
	bool silent;
	struct control_warnings list;
	bool judged;
	struct control_health health;
};

void warnings_get(uint32_t group, unsigned int ms, struct warnings *warnings);
/* The text of the most serious critical warning, or NULL. */
const char *warnings_critical(const struct warnings *warnings);
/* Nothing can be mended: a copy is meant to stay inert, and a revision cannot go back. */
bool warning_is_note(const struct control_warning *warning);
/* The text with which any member warns of two hosts with one id, or NULL. */
const char *warnings_second_host(const struct warnings *warnings);
/* The same for a next kernel that cannot load the modules. */
const char *warnings_next_kernel(const struct warnings *warnings);
/* Is there a fault, or less redundancy than there should be? */
bool warnings_degraded(const struct warnings *warnings);
/* One indented line each. */
void warnings_print(const struct warnings *warnings);
/* The same, after the faults on all hosts and before the notes. */
void warnings_print_causes(const struct warnings *warnings);
/* The keys "warnings", "survives", "should_survive" and "causes". */
void warnings_json(const struct warnings *warnings);

#endif
