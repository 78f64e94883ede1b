// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>
#include "base/say.h"
#include "kernel/members.h"

void members_open(struct members *members, const struct config *config)
{
	unsigned int i;

	memset(members, 0, sizeof(*members));
	members->n = config->n_members;
	for (i = 0; i < config->n_members; i++) {
		members->list[i] = config->members[i];
		members->set |= 1ULL << (config->members[i].id - 1);
	}
}

uint8_t members_here(const struct config *config, char *error, size_t size)
{
	const struct config_member *self = config_member(config, config->self);
	char name[ADDRESS_NAME_SIZE];
	uint8_t here = 0;
	unsigned int i;

	error[0] = '\0';
	if (address_here(&self->address))
		return self->id;
	for (i = 0; i < config->n_members && !here; i++)
		if (address_here(&config->members[i].address))
			here = config->members[i].id;
	address_name(&self->address, name);
	if (here)
		snprintf(error, size, "Self = %u is at %s, and this host has the address of member %u: set Self = %u",
			 self->id, name, here, here);
	else
		snprintf(error, size, "Self = %u is at %s, which is not an address of this host (ip address)",
			 self->id, name);
	return here;
}

const char *members_names(uint64_t set, char text[256])
{
	size_t n = 0;
	uint8_t id;

	text[0] = '\0';
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (set >> (id - 1) & 1)
			n += snprintf(text + n, 256 - n, "%s%u", n ? " " : "",
				      id);
	return text;
}

/* A host that returns under a removed id replays that removal. */
bool members_lost_self(const struct group_state *state)
{
	return state->removed && state->epoch >= state->generation;
}

bool members_same_host(const union address *a, const union address *b)
{
	union address same_port = *a;

	address_set_port(&same_port, address_port(b));
	return address_same(&same_port, b);
}

int members_distance(const struct config *config)
{
	const struct config_member *self = config_member(config, config->self);

	return address_port(&self->heartbeat) - address_port(&self->address);
}

void members_agent(const struct config *config, uint8_t id,
		   const union address *kernel, union address *agent)
{
	const struct config_member *known = config_member(config, id);

	if (known && address_same(&known->address, kernel)) {
		*agent = known->heartbeat;
		return;
	}
	*agent = *kernel;
	address_set_port(agent, address_port(kernel) + members_distance(config));
}

/* The kernel has the addresses a moment after the epoch. */
static bool is_followed(const struct members *members,
			const struct group_state *state)
{
	unsigned int i;

	if (state->epoch != members->epoch || state->n_members != members->n)
		return false;
	for (i = 0; i < state->n_members; i++)
		if (members->list[i].id != state->members[i].id ||
		    !address_same(&members->list[i].address,
				  &state->members[i].address))
			return false;
	return true;
}

/* Log which members a new configuration has added or removed. */
static void tell_members(const struct members *members,
			 const struct members *next, uint8_t self)
{
	uint64_t bit;
	uint8_t id;

	/*
	 * The file's members are older, and may never have been a
	 * configuration.
	 */
	if (!members->epoch)
		return;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		bit = 1ULL << (id - 1);
		if (next->set & ~members->set & bit)
			say_about(LOG_NOTICE,
				  SAY(.event = SAY_MEMBER_ADDED, .peer = id),
				  "member %u was added: epoch %u", id,
				  next->epoch);
		else if (members->set & ~next->set & bit)
			say_about(LOG_NOTICE,
				  SAY(.event = SAY_MEMBER_REMOVED, .peer = id),
				  id == self ?
				  "member %u was removed, epoch %u. That is this host: run paxosctl leave here" :
				  "member %u was removed: epoch %u", id,
				  next->epoch);
	}
}

bool members_follow(struct members *members, const struct config *config,
		    const struct group_state *state)
{
	struct config_member *member;
	struct members next;
	unsigned int i;

	if (!state->epoch || is_followed(members, state))
		return false;
	next = (struct members){ .epoch = state->epoch, .n = state->n_members };
	for (i = 0; i < state->n_members; i++) {
		member = &next.list[i];
		member->id = state->members[i].id;
		member->address = state->members[i].address;
		members_agent(config, member->id, &member->address,
			      &member->heartbeat);
		next.set |= 1ULL << (member->id - 1);
	}
	tell_members(members, &next, config->self);
	*members = next;
	return true;
}
