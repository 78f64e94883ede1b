/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_HEALTH_JUDGE_H
#define _PAXOSD_HEALTH_JUDGE_H

/*
 * The health of the group, from what each member says about itself. Every agent has the same
 * facts, as far as heartbeats reach it, so every host names the same causes. No sockets, no clocks.
 */

#include "member/control.h"
#include "peer/heartbeat.h"

#define STALLED_MS	2000
#define SLOW_FACTOR	8	/* compared with the fastest disk */

/**
 * struct health_facts - sets are by 1 << (id - 1)
 * @q1, @q2: the quorums
 * @durable: members need their agents to vote
 * @elects: a leader that fails is replaced without an administrator
 * @heard: members whose @vitals are current, including this one. The others' are their last words
 * @witnesses: those of them that say whom they hear, and have the same members
 * @outdated: those of them in another epoch
 * @doubtful: members that must not be counted on, whatever they have said
 * @suspected: by the detector. While they are still @heard, that may be a mistake: it raises no
 *	alarm, but no other member is stopped on the strength of their votes
 */
struct health_facts {
	uint8_t self, leader, q1, q2;
	bool durable, elects;
	uint64_t members, voters, heard, witnesses, outdated, doubtful, suspected;
	struct vitals vitals[PAXOS_NL_MEMBERS_MAX + 1];
};

/* In the order in which they are named. An earlier one often brings later ones about. */
enum fault {
	FAULT_DISK_STALLED,
	FAULT_MEMBER_DOWN,
	FAULT_LINK_CUT,
	FAULT_DISK_SLOW,
	FAULT_LINK_LOSS,
	FAULT_VOTER_UNABLE,
	FAULT_NEXT_KERNEL,
	FAULTS
};

/* judge.c. The members that could vote now; and as in struct control_health and control_vitals. */
uint64_t judge_able(const struct health_facts *facts);
int judge_survives(const struct health_facts *facts);
int judge_should_survive(const struct health_facts *facts);
bool judge_stoppable(const struct health_facts *facts, uint8_t id);
bool judge_commits(const struct health_facts *facts);
/* judge.c. The learners whose votes the group needs for its full redundancy. */
uint64_t judge_awaited(const struct health_facts *facts);
/* judge.c. In us, the sync of the fastest voter, or 0; and whether a write of @id is overdue. */
uint64_t judge_fastest_disk(const struct health_facts *facts);
bool judge_stalled(const struct health_facts *facts, uint8_t id);

/* causes.c. Is there such a fault? Then @text has where, the figure, and what to do. */
bool causes_find(const struct health_facts *facts, enum fault fault,
		 char text[CONTROL_WARNING_SIZE]);
/* causes.c. Add those that are no faults: other hosts' warnings, a slow link, a busy writer. */
void causes_add_notes(const struct health_facts *facts, struct control_health *health);

#endif
