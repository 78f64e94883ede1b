/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_MEMBER_H
#define _PAXOSD_MEMBER_H

/* Drives lifecycle.h: member.c gathers the facts and acts; advice.c words the result. */

#include "lifecycle.h"

/**
 * struct member - the main thread's
 * @step: the last decision
 * @claim, @survey: the last answers
 * @log_found: there was a log at the start, usable or not
 * @since: when @claim began to have its verdict
 * @waiting: when the first question was asked
 * @logged: when the wait was last logged
 * @resolved: when the names in the file were last looked up
 */
struct member {
	struct lifecycle_facts facts;
	struct lifecycle_step step;
	struct claim claim;
	struct founding_survey survey;
	bool log_found;
	uint64_t since;
	uint64_t waiting;
	uint64_t logged;
	uint64_t resolved;
};

/* `paxosd CONFIG`. Returns 0 after a signal, or -1 after saying why. It may execute @argv. */
int member_run(char **argv);

/* Why the state is set aside, as a line for its file. */
const char *advice_reason(const struct member *member);
/* Log why a generation is needed, unless that has been done. */
void advice_begin(const struct member *member);
/* Tell paxosctl, systemd and the journal what the member waits for. */
void advice_wait(struct member *member);
void advice_refuse(const struct member *member);

#endif
