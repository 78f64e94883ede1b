/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_HEARTBEAT_THREAD_H
#define _PAXOSD_HEARTBEAT_THREAD_H

/* What the heart thread's files share: thread.c runs it, send.c sends, receive.c receives. */

#include "agent.h"
#include "kernel/group.h"
#include "kernel/members.h"
#include "membership/admission/replacement_driver.h"
#include "membership/election/election_driver.h"
#include "membership/level.h"
#include "peer/keys.h"
#include "peer/sender.h"
#include "runtime/pollset.h"
#include "sync/quiet.h"

#define NS_PER_US	1000ULL
#define NS_PER_MS	1000000ULL

/* A warning that may come often is printed once a minute, with a count. */
struct complaint {
	uint64_t last;
	uint64_t count;
};

/**
 * struct heart - the thread's own
 * @filter: which heartbeats to accept
 * @heard: when each member was last heard
 * @sent: number of heartbeats to each member
 * @next: when the next heartbeat is due
 * @late: by how many ns the last one was late
 * @reported: when the kernel was last told
 * @news: something was heard since
 * @turned: members whose suspicion began or ended since then, by 1 << (id - 1)
 * @suspected: members that are suspected, by 1 << (id - 1)
 * @keys: the keys of @filter
 * @driver: this member's part in elections
 * @replacement: its part in promoting new generations
 * @level: raises the feature level
 * @members: who the members are
 * @quiet: for replica.quiet
 * @senders: which host each of them is
 * @has_second: members that were ever heard on link 2, by 1 << (id - 1)
 * @pollset: what the thread waits for
 * @copy_heard: when a second host was last heard; 0: there is none
 */
struct heart {
	struct heartbeat_filter filter;
	uint64_t heard[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t sent[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t next;
	uint64_t late;
	uint64_t reported;
	bool news;
	uint64_t turned;
	uint64_t suspected;
	struct keys keys;
	struct members members;
	struct quiet quiet;
	struct sender senders[PAXOS_NL_MEMBERS_MAX + 1];
	int timer;
	struct pollset pollset;
	struct election_driver driver;
	struct replacement_driver replacement;
	struct level_driver level;
	struct complaint drops[HEARTBEAT_DROPS];
	uint64_t has_second;
	uint64_t copy_heard;
	struct complaint unsent[PAXOS_NL_MEMBERS_MAX + 1];
	struct complaint outdated[PAXOS_NL_MEMBERS_MAX + 1];
};

/* receive.c: is it time to print it? Then *count says how often it came. */
bool heart_complain(struct complaint *complaint, uint64_t *count);
/* receive.c: 1 + the highest feature level that both kernel and agent know. */
uint8_t heart_levels(const struct group_state *state);
/* receive.c: take the heartbeats that have come on @link. */
void heart_receive(struct heart *heart, enum link link);
/* send.c: send a heartbeat of @kind to the members of @set. */
void heart_tell(struct heart *heart, uint64_t set, uint8_t kind);
/* send.c: send member @id a heartbeat out of turn, which echoes @challenge. */
void heart_answer(struct heart *heart, uint8_t id, uint64_t challenge);
/* readiness.c: this member's enum heartbeat_readiness. Read the log's commit before this. */
uint8_t readiness_own(const struct group_state *state);
/* readiness.c: does the sender of @said count as a copy of the consumers' state? */
bool readiness_suffices(const struct group_state *state, const struct heartbeat *said);
/* readiness.c: tell the kernel which members do not, and warn of such voters. */
void readiness_report(struct heart *heart, const struct group_state *state);
/* sighting.c: what to tell member @to in its next heartbeat. */
struct heartbeat_sighting sighting_make(const struct heart *heart, uint8_t to);
/* sighting.c: pass on to the kernel what another member has told. */
void sighting_hear(struct heart *heart,
		   const struct heartbeat_sighting *sighting);

#endif
