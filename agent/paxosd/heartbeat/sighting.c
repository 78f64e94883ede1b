// SPDX-License-Identifier: GPL-2.0
/*
 * Two members that get new addresses at the same time both send to the old ones.
 * A third member finds both, and introduces them: each heartbeat says where its
 * sender hears one of the others, in turn. This is only a hint. The kernel uses
 * the address after the member has answered there (kmod/net/roam.c).
 *
 * A hint with the member's present address keeps it there, and a copy out. That is
 * given only if the member has answered there before, so that its instance is
 * known: behind NAT it may need another address here than elsewhere.
 *
 * With two links, a sighting names the address on the link in use: a copy may be at
 * the end of the other one.
 *
 * Sightings also reveal that members have chosen different hosts for one id. Then
 * quorums no longer overlap (law 1), and neither host has all of the member's
 * votes (law 3). So both are stopped, like two hosts with one address.
 */

#include <string.h>
#include "heartbeat/thread.h"

struct heartbeat_sighting sighting_make(const struct heart *heart, uint8_t to)
{
	const struct group_state *state = &heart->driver.state;
	struct heartbeat_sighting sighting = { 0 };
	const struct group_member *member;
	const union address *address;

	if (!state->n_members)
		return sighting;
	member = &state->members[heart->sent[to] % state->n_members];
	/* To an agent without link 2, a second address would look like a move. */
	if (member->link == LINK_SECOND && !(heart->has_second & 1ULL << (to - 1)))
		return sighting;
	address = member->link == LINK_SECOND ? &member->second : &member->address;
	if (member->id == to || !address->any.sa_family ||
	    state->heard[member->id] >= GROUP_SILENT_MS)
		return sighting;
	sighting.id = member->id;
	sighting.port = htons(address_port(address));
	if (address->any.sa_family == AF_INET)
		memcpy(sighting.address, &address->in.sin_addr, 4);
	else
		memcpy(sighting.address, &address->in6.sin6_addr, 16);
	return sighting;
}

void sighting_hear(struct heart *heart,
		   const struct heartbeat_sighting *sighting)
{
	const struct group_state *state = &heart->driver.state;
	const struct group_member *member = members_find(state, sighting->id);
	/* Family and scope are this host's. */
	union address address = transport.heart_place;

	if (!member)
		return;
	address_set_port(&address, ntohs(sighting->port));
	if (address.any.sa_family == AF_INET)
		memcpy(&address.in.sin_addr, sighting->address, 4);
	else
		memcpy(&address.in6.sin6_addr, sighting->address, 16);
	/* If a request fails, another sighting follows. */
	if (state->heard[member->id] < GROUP_SILENT_MS) {
		if (member->instance &&
		    sender_is_split(&heart->senders[member->id], &address, agent_now()))
			group_heard(&netlinks.heart, process.config.group, member->id,
				    member->generation, PAXOS_NL_DOUBLE);
		return;
	}
	if (member->instance || (!address_same(&address, &member->address) &&
				 !address_same(&address, &member->second)))
		group_hint(&netlinks.heart, process.config.group, member->id, &address);
}
