/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_HEALTH_VITALS_H
#define _PAXOSD_HEALTH_VITALS_H

/* This member's own vitals. The heart thread's, except for vitals_set_writer(). */

#include "membership/membership.h"

/* A heartbeat has arrived on @link, perhaps late or twice. */
void vitals_count(enum link link, const struct heartbeat *heartbeat);
/* Percent of the heartbeats of @member that were lost lately, on the link in use. */
unsigned int vitals_loss(const struct group_member *member);
/* @who sends the most writes on this host, @rate a second. */
void vitals_set_writer(const char *who, uint32_t rate);
/* @heard: the members whose heartbeats arrive. Leaves the warning empty. */
void vitals_take(struct vitals *vitals, const struct group_state *state, uint64_t heard,
		 uint64_t now);

#endif
