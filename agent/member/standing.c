// SPDX-License-Identifier: GPL-2.0
#include "standing.h"

enum standing standing_of(const struct group_state *state)
{
	if (!state->epoch)
		return STANDING_JOINING;
	if (members_find(state, state->self) && state->wait != PAXOS_NL_WAIT_MEMBER)
		return state->wait == PAXOS_NL_WAIT_WITNESS ?
		       STANDING_STARTING : STANDING_MEMBER;
	/* A new host replays the configurations from before it was added. */
	return state->removed ? STANDING_REMOVED : STANDING_JOINING;
}

const char *standing_name(enum standing standing)
{
	static const char *const names[STANDINGS] = {
		[STANDING_MEMBER] = "member",
		[STANDING_STARTING] = "starting",
		[STANDING_JOINING] = "joining",
		[STANDING_REMOVED] = "removed",
	};

	return names[standing];
}

const char *standing_wait_name(unsigned int wait)
{
	static const char *const names[] = {
		[PAXOS_NL_WAIT_NONE] = "none",
		[PAXOS_NL_WAIT_AGENT] = "agent",
		[PAXOS_NL_WAIT_START] = "start",
		[PAXOS_NL_WAIT_LEADER] = "leader",
		[PAXOS_NL_WAIT_QUORUM] = "quorum",
		[PAXOS_NL_WAIT_PROMISES] = "promises",
		[PAXOS_NL_WAIT_DISK] = "disk",
		[PAXOS_NL_WAIT_BEHIND] = "behind",
		[PAXOS_NL_WAIT_MEMBER] = "member",
		[PAXOS_NL_WAIT_MEMORY] = "memory",
		[PAXOS_NL_WAIT_PATH] = "path",
		[PAXOS_NL_WAIT_WITNESS] = "witness",
		[PAXOS_NL_WAIT_FORGOT] = "forgot",
		[PAXOS_NL_WAIT_DOUBLE] = "double",
	};

	return wait < sizeof(names) / sizeof(*names) ? names[wait] : NULL;
}

unsigned int standing_needed(const struct group_state *state)
{
	/* Witnesses must be a Prepare quorum, even under a leader. */
	return state->leader && state->wait != PAXOS_NL_WAIT_WITNESS ?
	       state->q2 : state->q1;
}

bool standing_leader_is_down(const struct group_state *state)
{
	const struct group_member *leader = members_find(state, state->leader);

	return leader && leader->id != state->self && !leader->up;
}

bool standing_no_quorum(const struct group_state *state)
{
	const bool too_few = state->up < standing_needed(state);

	if (!standing_is_member(standing_of(state)))
		return false;
	switch (state->wait) {
	case PAXOS_NL_WAIT_QUORUM:
		return true;
	case PAXOS_NL_WAIT_WITNESS:
	case PAXOS_NL_WAIT_PROMISES:
	case PAXOS_NL_WAIT_LEADER:
		return too_few;
	case PAXOS_NL_WAIT_NONE:
		/* A follower needs to hear only its leader. */
		return too_few && state->agent && standing_leader_is_down(state);
	}
	return false;
}
