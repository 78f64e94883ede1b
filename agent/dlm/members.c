// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "member/group_state.h"
#include "members.h"

int members_get(struct netlink *netlink, uint32_t group,
		struct members *members)
{
	const struct group_member *member;
	struct group_state state;
	const int error = group_get(netlink, group, &state);

	memset(members, 0, sizeof(*members));
	members->group = group;
	members->instance = state.instance;
	members->self = state.self;
	for (member = state.members; member < state.members + state.n_members; member++) {
		const uint32_t heard = state.heard[member->id];

		members->addresses[member->id] = member->address;
		if (member->id != state.self && !member->up)
			members->silent[member->id] = heard && heard != UINT32_MAX ? heard : 1;
	}
	return error;
}
