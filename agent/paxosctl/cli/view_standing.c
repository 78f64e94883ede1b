// SPDX-License-Identifier: GPL-2.0
/* Whether this host takes part in the group, and how to say that it does not. */
#include "view.h"

static const struct member_view *find_member(const struct group_view *view,
					     uint8_t id)
{
	unsigned int i;

	for (i = 0; i < view->n_members; i++)
		if (view->members[i].id == id)
			return &view->members[i];
	return NULL;
}

bool view_leader_is_down(const struct group_view *view)
{
	const struct member_view *leader = find_member(view, view->leader);

	return leader && leader->id != view->self && leader->up.known &&
	       !leader->up.value;
}

static struct standing_facts facts_of(const struct group_view *view)
{
	const unsigned int majority = view_voters(view) / 2 + 1;

	return (struct standing_facts){
		.wait = view->wait,
		.up = view->up.value,
		.q1 = view->q1.value ?: majority,
		.q2 = view->q2.value ?: majority,
		.unconfigured = view->epoch.known && !view->epoch.value,
		.listed = find_member(view, view->self),
		.removed = view->removed.value,
		.agent = view->agent.value,
		.leader = view->leader,
		.leader_down = view_leader_is_down(view),
	};
}

enum standing view_standing(const struct group_view *view)
{
	const struct standing_facts facts = facts_of(view);

	return standing_of(&facts);
}

unsigned int view_needed(const struct group_view *view)
{
	const struct standing_facts facts = facts_of(view);

	return standing_needed(&facts);
}

bool view_no_quorum(const struct group_view *view)
{
	const struct standing_facts facts = facts_of(view);

	return standing_no_quorum(&facts);
}

static void say_starting(const struct group_view *view, char *reason)
{
	if (view_no_quorum(view))
		snprintf(reason, VIEW_REASON_SIZE,
			 "no quorum: %u of %u, %u needed; this member has started and is waiting for the others",
			 (unsigned int)view->up.value, view_voters(view),
			 view_needed(view));
	else
		snprintf(reason, VIEW_REASON_SIZE,
			 "this member has started and is waiting for the others to answer; %u of %u are up",
			 (unsigned int)view->up.value, view_voters(view));
}

static void say_joining(const struct group_view *view, char *reason)
{
	const struct member_view *self = find_member(view, view->self);

	if (view->epoch.value || view->commit.value)
		snprintf(reason, VIEW_REASON_SIZE,
			 "this host is joining the group, and is catching up with its log");
	else
		snprintf(reason, VIEW_REASON_SIZE,
			 "waiting to be added to the group: run paxosctl member add %u %s on a member's host",
			 view->self,
			 self && *self->address ? self->address : "ADDRESS");
}

void view_say_standing(const struct group_view *view,
		       char reason[VIEW_REASON_SIZE])
{
	switch (view_standing(view)) {
	case STANDING_STARTING:
		say_starting(view, reason);
		break;
	case STANDING_JOINING:
		say_joining(view, reason);
		break;
	case STANDING_REMOVED:
		snprintf(reason, VIEW_REASON_SIZE, "%s", view->state == PAXOS_NL_STATE_STOPPED &&
			 view->wait == PAXOS_NL_WAIT_MEMBER ?
			 "a later generation has taken this host's place: to bring this host back instead, switch the other one off and, unless AutoReplace does it, run paxosctl rejoin" :
			 "this host was removed from the group: run paxosctl leave");
		break;
	default:
		break;
	}
}
