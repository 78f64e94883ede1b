// SPDX-License-Identifier: GPL-2.0
#include "internal.h"

/*
 * A busy member hands its proposals over in batches, which then share datagrams, disk writes
 * and wake-ups on every host. ../net/README.md has the rule. No law depends on it.
 */
#define PACE_BUSY	16	/* proposals under way */
#define PACE_HEAVY	64U	/* proposals under way, from which the wait no longer grows */
#define PACE_FULL	128	/* proposals that make a batch */
#define PACE_MAX_US	4000U

/* The round trip to the leader, or from the leader to the nearest voter. */
static u32 pace_transit(const struct paxos_core *core)
{
	u32 least = ~0U;
	u64 rest;
	u8 id;

	if (core->role != PAXOS_LEADER)
		return core->peers[core->leader].transit;
	paxos_for_each_member(id, rest, core->batching & core->config.voters)
		least = min(least, core->peers[id].transit);
	return least;
}

/* A share of the time that hosts spend on a proposal. Batches do not shorten the path. */
static u32 pace_interval(const struct paxos_core *core, u32 load)
{
	u32 work = core->pace.latency - min(core->pace.latency, pace_transit(core));

	return min(work * min(load, PACE_HEAVY) / (2 * PACE_HEAVY), PACE_MAX_US);
}

/* Until when to wait for a proposal that was announced. A busy or slow host takes longer. */
static u64 pace_expected(const struct paxos_core *core)
{
	const u32 patience = max(pace_interval(core, PACE_HEAVY / 2), PAXOS_LINGER_US);

	return min(core->pace.announced_at + patience, core->pace.first + PACE_MAX_US);
}

/* Until when the proposals from core->pump_seq on should wait. */
static u64 pace_due(const struct paxos_core *core, u32 load)
{
	const struct paxos_pace *pace = &core->pace;

	if (max(load, pace->load) < PACE_BUSY)
		return 0;
	/* A write is about to begin anyway. */
	if (core->role == PAXOS_LEADER && core->urgent)
		return 0;
	if (load >= pace->load)
		return pace->last + pace_interval(core, load);
	/* Callers that have just been answered are likely to propose again. */
	if (pace->first < pace->last + 2 * pace->latency)
		return pace->first + pace_interval(core, pace->load);
	return 0;
}

/* No proposal that was made so far waits for others. */
void paxos_pace_release(struct paxos_core *core)
{
	struct paxos_pace *pace = &core->pace;

	pace->first = 0;
	pace->load = core->next_seq - core->oldest_seq;
	pace->released = core->next_seq;
	pace->last = core->now;
	if (pace->timed < core->oldest_seq) {
		pace->timed = core->next_seq - 1;
		pace->since = core->now;
	}
}

/* Should the proposal at core->pump_seq wait for others? Then paxos_core_send() becomes due. */
bool paxos_pace_holds(struct paxos_core *core)
{
	const u32 load = core->next_seq - core->oldest_seq;
	struct paxos_pace *pace = &core->pace;
	u64 due;

	if (core->pump_seq < pace->released)
		return false;
	pace->first = pace->first ?: core->now;
	due = pace_due(core, load);
	if (core->next_seq <= pace->announced)
		due = max(due, pace_expected(core));
	if (due > core->now && core->next_seq - core->pump_seq < PACE_FULL) {
		core->linger = min(core->linger, due);
		return true;
	}
	paxos_pace_release(core);
	return false;
}

/* The proposal core->pace.timed is chosen. */
void paxos_pace_chosen(struct paxos_core *core)
{
	struct paxos_pace *pace = &core->pace;
	u32 sample = min_t(u32, core->now - pace->since, PAXOS_RTO_INITIAL_US);

	pace->latency = (pace->latency + sample) / 2;
}
