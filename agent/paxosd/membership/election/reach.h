/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_ELECTION_REACH_H
#define _PAXOSD_ELECTION_REACH_H

/*
 * Which members each voter could serve as the leader. Part of the state machine of
 * election.h.
 *
 * Two members reach each other if each one's kernel hears the other's. Heartbeats
 * alone cannot show that: they use another port, so a firewall, a bond or ECMP may
 * treat them differently. Kernels probe each other even in an idle group, and
 * agents report the result.
 *
 * Every @id is this member, or one whose agent is heard.
 */

#include "membership/election/election.h"

/* The members whose kernels member @id hears, including itself. */
uint64_t reach_kernels(const struct election *election, uint8_t id);
/* The other members that report that they do not hear the kernel of member @id. */
uint64_t reach_deaf(const struct election *election, uint8_t id);
/* The members that member @id reaches, including itself. */
uint64_t reach_of(const struct election *election, uint8_t id);
/* Does member @a reach all that @b does? */
bool reach_covers(const struct election *election, uint8_t a, uint8_t b);
/* Does member @id exchange heartbeats with all voters that this member does? */
bool reach_covers_agents(const struct election *election, uint8_t id);
/* The voters whose agents and this one are known not to hear each other. */
uint64_t reach_lost_agents(const struct election *election);
/* Would member @id serve all that this member does, and more? */
bool reach_is_wider(const struct election *election, uint8_t id);
/* Does member @id reach enough agents and kernels to be elected? */
bool reach_can_win(const struct election *election, uint8_t id);
/* Does this member reach an Accept quorum? */
bool reach_can_commit(const struct election *election);
/* Do all members reach each other? Then there is nothing to compare. */
bool reach_is_full(const struct election *election);

#endif
