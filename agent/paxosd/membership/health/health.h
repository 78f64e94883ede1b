/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_HEALTH_HEALTH_H
#define _PAXOSD_HEALTH_HEALTH_H

/* Gathers the facts for judge.h, and raises warnings for faults that last. The heart thread's. */

#include "member/control.h"
#include "membership/membership.h"

/* @heartbeat is a member's newest. */
void health_hear(const struct heartbeat *heartbeat, const struct group_state *state,
		 uint64_t suspected, uint64_t now);
/* Judge the group anew. */
void health_look(const struct group_state *state, uint64_t suspected, uint64_t now);
/* The same, if it is time. Then it returns this member's vitals for the heartbeats; else NULL. */
const struct vitals *health_beat(const struct group_state *state, uint64_t suspected, uint64_t now);
/* This member's vitals at the last look. */
const struct vitals *health_own(void);
/* The next heartbeat is the last one. */
void health_stop(void);
/* The last judgement. False: there is none. */
bool health_answer(struct control_health *answer);

#endif
