// SPDX-License-Identifier: GPL-2.0
/* Which members are behind or cut off, and which one leads. */
#include "fake.h"

bool member_hears(u8 member, u8 other)
{
	return member == other ||
	       (fake.states[member] != MEMBER_CUT && fake.states[other] != MEMBER_CUT);
}

unsigned int member_up(u8 member)
{
	unsigned int other, up = 0;

	for (other = 1; other <= fake.members; other++)
		up += member_hears(member, other);
	return up;
}

u8 member_leader(u8 member)
{
	return member_hears(member, fake.leader) ? fake.leader : 0;
}

struct kv_store *member_store(const struct request *request)
{
	struct copy *copy = request->replica->copies[request->port->member];

	return copy ? &copy->store : &request->replica->store;
}

bool member_catch_up(const struct request *request)
{
	const u8 member = request->port->member;
	struct copy *copy = request->replica->copies[member];

	if (!member_leader(member) || fake.states[member] == MEMBER_STALLED)
		return false;
	if (copy)
		copy_catch_up(copy);
	return true;
}

static bool member_can_lead(u8 member)
{
	return member && member_up(member) > fake.members / 2;
}

static void members_elect(void)
{
	unsigned int i;

	if (member_can_lead(fake.leader))
		return;
	fake.leader = 0;
	for (i = fake.members; i; i--)
		if (member_can_lead(i))
			fake.leader = i;
	if (!fake.leader)
		return;
	fake.ballot = (fake.ballot | 0xff) + 1 + fake.leader;
	for (i = 0; i < fake.groups; i++)
		replica_restart_leases(&fake.replicas[i]);
}

void member_become(u8 member, enum member_state state)
{
	struct replica *replica;

	fake.states[member] = state;
	members_elect();
	for (replica = fake.replicas; replica < fake.replicas + fake.groups; replica++) {
		if (state == MEMBER_CURRENT) {
			copy_free(replica->copies[member]);
			replica->copies[member] = NULL;
		} else if (!replica->copies[member]) {
			replica->copies[member] = copy_new(replica);
		}
		waiters_tell(replica);
		watches_tell(replica);
	}
}
