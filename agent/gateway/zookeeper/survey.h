/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_SURVEY_H
#define _PAXOS_ZOOKEEPER_SURVEY_H

/*
 * The figures of mntr that the feed cannot keep, because it does not see what a change replaces.
 * Once somebody wants them, all keys are read again after changes, for 1 % of the time, or up to
 * 10 % if the tree is large.
 */

#include <stdbool.h>
#include <stdint.h>

struct gateway;

/* @bytes: of all paths and data */
struct survey_result {
	uint64_t ephemerals, sessions, bytes;
};

/*
 * Start, unless that has been done. True: the first result is worth waiting for. Within about a
 * second that is no longer so, and the feed's clients are pumped.
 */
bool survey_pending(struct gateway *gateway);
/* The latest, or NULL. */
const struct survey_result *survey_result(void);

#endif
