// SPDX-License-Identifier: GPL-2.0
#include <sys/param.h>
#include "sync/repair/bound.h"

#define for_each_id(id, set) \
	for ((id) = 1; (id) <= PAXOS_NL_MEMBERS_MAX; (id)++) \
		if ((set) >> ((id) - 1) & 1)

const char *bound_by_kernel(const struct group_state *state, struct wal_reach *reach)
{
	/* Only a leader's ballot is known to have finished phase 1: see rule 4. */
	if (state->state != PAXOS_NL_STATE_RUNNING || state->untold == ~0ULL || !state->leader ||
	    state->ballot < state->promised)
		return "its kernel has no leader";
	if (state->highest > state->commit)
		return "its kernel has open slots";
	*reach = (struct wal_reach){
		.lsn = state->lsn,
		.promised = state->ballot,
		.voted = state->ballot,
		.commit = state->commit,
		.highest = state->commit,
		.instance = state->instance,
		.incarnation = state->incarnation,
	};
	return NULL;
}

static const char *bound_begin(struct bound *bound, uint8_t self)
{
	const struct frame_reach *first = &bound->answers[__builtin_ffsll(bound->answered)];
	struct wal_reach reach = { 0 };
	const struct frame_reach *answer;
	unsigned int id, promises = 0;
	bool leads = false;

	if (!bound->answered || first->members & ~bound->answered & ~(1ULL << (self - 1)))
		return "not all other members answer";
	for_each_id(id, bound->answered) {
		answer = &bound->answers[id];
		if (answer->epoch != first->epoch)
			return "the membership is changing";
		reach.lsn = MAX(reach.lsn, answer->heard);
		reach.promised = MAX(reach.promised, answer->promised);
		reach.highest = MAX(reach.highest, answer->highest);
	}
	for_each_id(id, bound->answered & first->voters) {
		answer = &bound->answers[id];
		promises += answer->promised == reach.promised;
		leads |= answer->leads && answer->leads == reach.promised;
	}
	if (first->q1 < 2)
		return "it may have elected itself alone";
	if (!leads || promises < first->q1)
		return "the other members have not elected a leader by themselves";
	reach.voted = reach.promised;
	reach.commit = reach.highest;
	bound->reach = reach;
	bound->epoch = first->epoch;
	return NULL;
}

const char *bound_by_members(struct bound *bound, uint8_t self, struct wal_reach *reach)
{
	uint64_t commit = 0;
	const char *why;
	unsigned int id;

	for_each_id(id, bound->answered)
		if (bound->answers[id].epoch != bound->epoch)
			bound->epoch = 0;
	why = bound->epoch ? NULL : bound_begin(bound, self);
	if (why)
		return why;
	for_each_id(id, bound->answered)
		commit = MAX(commit, bound->answers[id].commit);
	if (commit < bound->reach.highest)
		return "the other members have open slots";
	bound->reach.lsn = MAX(bound->reach.lsn, reach->lsn);
	bound->reach.incarnation = reach->incarnation + SESSIONS_LOST;
	*reach = bound->reach;
	return NULL;
}
