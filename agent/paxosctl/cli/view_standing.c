// SPDX-License-Identifier: GPL-2.0
/* How to say that this host takes no part in the group. */
#include "view.h"

static void say_starting(const struct group_state *state, char *reason)
{
	if (standing_no_quorum(state))
		snprintf(reason, VIEW_REASON_SIZE,
			 "no quorum: %u of %u, %u needed; this member has started and is waiting for the others",
			 state->up, view_voters(state),
			 standing_needed(state));
	else
		snprintf(reason, VIEW_REASON_SIZE,
			 "this member has started and is waiting for the others to answer; %u of %u are up",
			 state->up, view_voters(state));
}

static void say_joining(const struct group_state *state, char *reason)
{
	const struct group_member *self = members_find(state, state->self);
	char name[ADDRESS_NAME_SIZE];

	if (state->epoch || state->commit)
		snprintf(reason, VIEW_REASON_SIZE,
			 "this host is joining the group, and is catching up with its log");
	else
		snprintf(reason, VIEW_REASON_SIZE,
			 "waiting to be added to the group: run paxosctl member add %u %s on a member's host",
			 state->self,
			 self && self->address.any.sa_family ? address_name(&self->address, name) :
							       "ADDRESS");
}

void view_say_standing(const struct group_state *state,
		       char reason[VIEW_REASON_SIZE])
{
	switch (standing_of(state)) {
	case STANDING_STARTING:
		say_starting(state, reason);
		break;
	case STANDING_JOINING:
		say_joining(state, reason);
		break;
	case STANDING_REMOVED:
		snprintf(reason, VIEW_REASON_SIZE, "%s", state->superseded ?
			 "a later generation has taken this host's place: to bring this host back instead, switch the other one off and, unless AutoReplace does it, run paxosctl rejoin" :
			 "this host was removed from the group: run paxosctl leave");
		break;
	default:
		break;
	}
}
