/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_MEMBERS_H
#define _PAXOSD_MEMBERS_H

/* Who the members are, and where their agents are heard. */

#include "kernel/group.h"

/**
 * struct members - first the file's, then the chosen ones
 * @epoch: of the configuration, 0: it is the file's
 * @set: of the members, by 1 << (id - 1)
 */
struct members {
	uint32_t epoch;
	uint64_t set;
	unsigned int n;
	struct config_member list[PAXOS_NL_MEMBERS_MAX];
};

/*
 * The member whose address this host has, or 0. @error: what is wrong with Self, or "".
 */
uint8_t members_here(const struct config *config, char *error, size_t size);
/* Such as "1 3 4", of a set by 1 << (id - 1). */
const char *members_names(uint64_t set, char text[256]);
void members_open(struct members *members, const struct config *config);
/*
 * Take the members from @state. The kernel knows their addresses; the file only
 * tells where agents use other ports. Returns whether anything changed.
 */
bool members_follow(struct members *members, const struct config *config,
		    const struct group_state *state);
/*
 * Find the agent of member @id, whose kernel is at @kernel: where the file
 * says, if that has the same address for the kernel; else as many ports away
 * from the kernel as on this host.
 */
void members_agent(const struct config *config, uint8_t id,
		   const union address *kernel, union address *agent);
/* Do the addresses differ in their ports at most? */
bool members_same_host(const union address *a, const union address *b);
/* How far this host's agent is from its kernel, in ports. */
int members_distance(const struct config *config);
/* Has this host been removed? */
bool members_lost_self(const struct group_state *state);

#endif
