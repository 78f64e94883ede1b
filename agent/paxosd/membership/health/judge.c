// SPDX-License-Identifier: GPL-2.0
#include <sys/param.h>
#include "membership/election/leadership.h"
#include "membership/health/judge.h"

#define STALLED_MAX_MS	5000	/* so that even among slow disks, a stall is named within 10 s */

/* The members of @set that exchange datagrams with member @id, as far as anybody says. */
static uint64_t judge_reach(const struct health_facts *facts, uint8_t id, uint64_t set)
{
	uint8_t other;

	for_each_member(other, set & facts->witnesses)
		if (!(facts->vitals[other].datagrams & bit(id)))
			set &= ~bit(other);
	return facts->witnesses & bit(id) ? set & facts->vitals[id].datagrams : set;
}

static int judge_votes(const struct health_facts *facts, uint64_t set)
{
	return __builtin_popcountll(set & facts->voters);
}

/* The leader may be among those that fail, so both quorums count. */
static int judge_spare(const struct health_facts *facts, uint64_t set)
{
	return judge_votes(facts, set) - (int)most(facts->q1, facts->q2);
}

/* How many voters member @id could do without, as the leader of @set. */
static int judge_margin(const struct health_facts *facts, uint8_t id, uint64_t set)
{
	uint8_t other;

	/* An election needs heartbeats, too. */
	for_each_member(other, set & facts->witnesses)
		if (!(facts->vitals[other].heartbeats & bit(id)))
			set &= ~bit(other);
	if (facts->witnesses & bit(id))
		set &= facts->vitals[id].heartbeats;
	return judge_spare(facts, judge_reach(facts, id, set));
}

uint64_t judge_fastest_disk(const struct health_facts *facts)
{
	uint64_t fastest = 0;
	uint8_t id;

	for_each_member(id, facts->heard & facts->voters)
		if (facts->vitals[id].disk && (!fastest || facts->vitals[id].disk < fastest))
			fastest = facts->vitals[id].disk;
	return fastest;
}

bool judge_stalled(const struct health_facts *facts, uint8_t id)
{
	const uint32_t ms = facts->vitals[id].stalled;

	return ms >= STALLED_MAX_MS ||
	       (ms >= STALLED_MS && ms >= SLOW_FACTOR * judge_fastest_disk(facts) / 1000);
}

static uint64_t judge_unable(const struct health_facts *facts, enum unable except)
{
	uint64_t unable = 0;
	uint8_t id;

	for_each_member(id, facts->heard) {
		const struct vitals *vitals = &facts->vitals[id];

		if ((vitals->unable && vitals->unable != except) || vitals->error ||
		    judge_stalled(facts, id))
			unable |= bit(id);
	}
	return unable;
}

uint64_t judge_able(const struct health_facts *facts)
{
	return facts->heard & ~facts->doubtful & ~judge_unable(facts, UNABLE_NO);
}

/*
 * If f + 1 voters could each lead without any f others, one of them is left after f failures.
 * With several links cut, the group may survive more than that says.
 */
int judge_survives(const struct health_facts *facts)
{
	const uint64_t able = judge_able(facts);
	int with_margin[PAXOS_NL_MEMBERS_MAX] = { 0 }, failures, leaders = 0;
	uint8_t id;

	for_each_member(id, able & facts->voters) {
		const int margin = judge_margin(facts, id, able);

		if (margin >= 0)
			with_margin[margin]++;
	}
	for (failures = judge_should_survive(facts); failures >= 0; failures--) {
		leaders += with_margin[failures];
		if (leaders > failures)
			break;
	}
	return failures;
}

/* The learners that will vote once they have caught up. */
static uint64_t judge_pending(const struct health_facts *facts)
{
	uint64_t pending = 0;
	uint8_t id;

	for_each_member(id, facts->members & ~facts->voters)
		if (facts->vitals[id].wants)
			pending |= bit(id);
	return pending;
}

/* A voter that is being replaced is a learner for a while, which must not lower the bar. */
int judge_should_survive(const struct health_facts *facts)
{
	const int pending = __builtin_popcountll(judge_pending(facts));
	const int minority = (judge_votes(facts, facts->voters) + pending - 1) / 2;

	return MIN(judge_spare(facts, facts->voters) + pending, minority);
}

uint64_t judge_awaited(const struct health_facts *facts)
{
	const bool matters = judge_should_survive(facts) > judge_spare(facts, facts->voters);

	return matters ? judge_pending(facts) : 0;
}

bool judge_stoppable(const struct health_facts *facts, uint8_t id)
{
	uint64_t rest = judge_able(facts) & ~facts->suspected & ~bit(id);
	uint8_t leader, other;

	if (id == facts->leader && !facts->elects)
		return false;
	/* Too early for an alarm, if all disks are slow; but not too early to wait. */
	for_each_member(other, facts->heard)
		if (facts->vitals[other].stalled >= STALLED_MS)
			rest &= ~bit(other);
	/* A member that is cut off already has nothing to lose. */
	if (facts->leader)
		rest = judge_reach(facts, facts->leader, rest);
	for_each_member(leader, rest & facts->voters)
		if (judge_margin(facts, leader, rest) >= 0 && judge_reach(facts, leader, rest) == rest)
			return true;
	return false;
}

/* Load balancers act on this, so a member that others hear gets the benefit of the doubt. */
bool judge_commits(const struct health_facts *facts)
{
	uint64_t running = facts->durable ? 0 : facts->members, reach;
	uint8_t id;

	if (!facts->leader || facts->vitals[facts->self].unable)
		return false;
	for_each_member(id, facts->witnesses)
		running |= facts->vitals[id].heartbeats;
	reach = judge_reach(facts, facts->leader, facts->members);
	return reach & bit(facts->self) &&
	       judge_votes(facts, reach & running & ~judge_unable(facts, UNABLE_STATE)) >= facts->q2;
}
