// SPDX-License-Identifier: GPL-2.0
/* Is the group that the kernel has already the one that the file describes? */

#include <string.h>
#include "base/wrong.h"
#include "kernel/members.h"

struct comparison {
	const struct config *config;
	struct group_state state;
	char *difference;
	size_t size;
};

#define differs(comparison, ...) wrong_first((comparison)->difference, (comparison)->size, __VA_ARGS__)

static void compare_number(struct comparison *comparison, const char *name,
			   uint64_t kernel, uint64_t file)
{
	if (kernel != file)
		differs(comparison,
			"%s is %llu in the kernel and %llu in the file", name,
			(unsigned long long)kernel, (unsigned long long)file);
}

/* What the file does not set cannot differ. */
static void compare_default(struct comparison *comparison, const char *name,
			    uint64_t kernel, uint64_t file)
{
	if (file)
		compare_number(comparison, name, kernel, file);
}

/*
 * Other members are where the kernel finds them. If this host no longer has its address in
 * the file, the kernel has gone on from another.
 */
static void compare_self(struct comparison *comparison)
{
	const uint8_t self = comparison->config->self;
	const union address *filed = &config_member(comparison->config, self)->address;
	const struct group_member *member = members_find(&comparison->state, self);
	char there[ADDRESS_NAME_SIZE], here[ADDRESS_NAME_SIZE];

	if (member && !address_same(&member->address, filed) && address_here(filed))
		differs(comparison, "it listens on %s, but in the file member %u has %s",
			address_name(&member->address, there), self, address_name(filed, here));
}

static void compare_members(struct comparison *comparison)
{
	static const char *const roles[] = { "voter", "learner" };
	const struct group_state *state = &comparison->state;
	const struct config *config = comparison->config;
	const struct config_member *filed;
	const struct group_member *member;
	unsigned int voters = 0;

	for (member = state->members; member < state->members + state->n_members; member++) {
		filed = config_member(config, member->id);
		if (!filed)
			differs(comparison, "member %u is not in the file", member->id);
		else if (member->role != filed->role)
			differs(comparison, "member %u is a %s in the kernel and a %s in the file",
				member->id, roles[member->role & 1], roles[filed->role]);
	}
	for (filed = config->members; filed < config->members + config->n_members; filed++) {
		voters += filed->role == PAXOS_NL_ROLE_VOTER;
		if (!members_find(state, filed->id))
			differs(comparison, "it has no member %u", filed->id);
	}
	compare_number(comparison, "PrepareQuorum", state->q1, config->q1 ?: voters / 2 + 1);
	compare_number(comparison, "AcceptQuorum", state->q2, config->q2 ?: voters / 2 + 1);
}

int group_compare(struct netlink *netlink, const struct config *config, bool founder,
		  char *difference, size_t size)
{
	struct comparison comparison = { .config = config, .difference = difference, .size = size };
	const struct group_state *state = &comparison.state;
	const int error = group_get(netlink, config->group, &comparison.state);

	difference[0] = '\0';
	if (error)
		return error;
	if (memcmp(state->cluster, config->cluster, sizeof(state->cluster)))
		differs(&comparison, "it belongs to another Cluster");
	compare_number(&comparison, "Self", state->self, config->self);
	if (state->durability != config->durability)
		differs(&comparison, "its Durability differs from the file's");
	compare_self(&comparison);
	/* The file is only the first configuration; later ones were chosen. */
	if (founder && state->epoch == 1)
		compare_members(&comparison);
	compare_default(&comparison, "Window", state->window, config->window);
	compare_default(&comparison, "LogSize", state->log_size, config->log_size);
	/* The kernel hides the key, and Memory can change: see group_set(). */
	return difference[0] != '\0';
}
