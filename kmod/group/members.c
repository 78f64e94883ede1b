// SPDX-License-Identifier: GPL-2.0
#include "group.h"

/*
 * Was a member heard recently, from its kernel or its agent? A leader counts
 * kernels only: each of them answers it ten times a second, and only kernels
 * vote. If it counted agents, too, it could lose its quorum and yet report
 * enough voters as up.
 */
static bool is_up(const struct paxos_group *group, u8 id, u64 now, u64 *until)
{
	bool leads = group->core.role == PAXOS_LEADER;
	const struct paxos_probe_seen *probe = &group->transport.probes[id];
	u64 kernel = group->core.peers[id].heard;
	u64 agent = leads ? 0 : group->netlink.seen[id].heard;

	/* A leader that resigns must not revive a member by its last heartbeat. */
	if (group->netlink.seen[id].suspected && !(group->up & paxos_member_bit(id)))
		agent = 0;
	if (!leads && probe->runs)
		kernel = max(kernel, probe->heard);
	*until = max(kernel ? kernel + PAXOS_SILENCE_US : 0,
		     agent ? agent + PAXOS_AGENT_SILENCE_US : 0);
	return *until > now;
}

/* An authentic datagram from member @id came, or our agent reported it. */
void paxos_member_heard(struct paxos_group *group, u8 id, u64 now)
{
	u64 until;

	lockdep_assert_held(&group->lock);
	if (likely(group->up & paxos_member_bit(id)))
		return;
	if (id == group->core.settings.self ||
	    !paxos_config_has(&group->core.config, id) ||
	    !is_up(group, id, now, &until))
		return;
	group->up |= paxos_member_bit(id);
	paxos_group_watch(group, until);
	paxos_notify_member(group, PAXOS_NL_EVENT_MEMBER_UP, id);
	paxos_demux_watch(group);
}

/* Which members have fallen silent? */
void paxos_members_watch(struct paxos_group *group, u64 now)
{
	u64 rest, until;
	u8 id;

	lockdep_assert_held(&group->lock);
	for (rest = group->up; rest; rest &= rest - 1) {
		id = __ffs64(rest) + 1;
		if (is_up(group, id, now, &until)) {
			paxos_group_watch(group, until);
			continue;
		}
		group->up &= ~paxos_member_bit(id);
		paxos_notify_member(group, PAXOS_NL_EVENT_MEMBER_DOWN, id);
	}
}

/* The set of members that are up, including this one if it takes part. */
u64 paxos_members_up(const struct paxos_group *group, u64 now)
{
	const struct paxos_config *config = &group->core.config;
	u64 rest, until, up = 0;

	lockdep_assert_held(&group->lock);
	if (group->core.state == PAXOS_RUNNING)
		up = paxos_member_bit(group->core.settings.self);
	for (rest = config->voters | config->learners; rest; rest &= rest - 1)
		if (is_up(group, __ffs64(rest) + 1, now, &until))
			up |= rest & -rest;
	return up;
}

/* The farthest voter of the nearest quorum; 0: this member needs no other, or has none. */
static u8 quorum_edge(const struct paxos_group *group)
{
	const struct paxos_core *core = &group->core;
	u64 left = core->config.voters & group->up, rest;
	u8 count, id, nearest = 0;

	for (count = 1; count < core->config.q2 && left; count++) {
		nearest = __ffs64(left) + 1;
		for (rest = left; rest; rest &= rest - 1) {
			id = __ffs64(rest) + 1;
			if (core->peers[id].transit < core->peers[nearest].transit)
				nearest = id;
		}
		left &= ~paxos_member_bit(nearest);
	}
	return nearest;
}

/* See paxos_distance(). */
void paxos_members_distance(const struct paxos_group *group, u32 *us, u32 *bytes)
{
	const struct paxos_core *core = &group->core;
	u8 id;

	lockdep_assert_held(&group->lock);
	id = core->role == PAXOS_FOLLOWER && core->leader ? core->leader : quorum_edge(group);
	*us = core->peers[id].transit;
	*bytes = paxos_flow_capacity(group, id);
}
