// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>
#include "agent.h"
#include "common/say.h"
#include "kernel/configuration.h"
#include "kernel/group.h"
#include "membership/admission/claim.h"
#include "membership/admission/contacts.h"
#include "membership/admission/generation.h"
#include "storage/machine.h"

#define TEXT_SIZE	32
#define NEEDS		"needs-generation"

/* The number and its complement: with a wrong one, a host would take another's place. */
static int print(char text[TEXT_SIZE], uint32_t generation)
{
	return snprintf(text, TEXT_SIZE, "%" PRIu32 " %08" PRIx32 "\n", generation,
			~generation);
}

static int fail(const struct agent *agent, const char *name)
{
	say_error("%s/%s: %s", agent->config.state_directory, name, strerror(errno));
	return -1;
}

/* False: the file is damaged. */
static bool read_file(const struct agent *agent, uint32_t *generation)
{
	char text[TEXT_SIZE] = "", again[TEXT_SIZE];

	*generation = 0;
	if (state_read(&agent->state, "generation", text, sizeof(text) - 1) < 0)
		return errno == ENOENT;
	if (sscanf(text, "%8" SCNu32, generation) != 1)
		return false;
	print(again, *generation);
	return !strcmp(text, again);
}

static bool exists(const struct agent *agent, const char *name)
{
	return !faccessat(agent->state.directory, name, F_OK, 0) || errno != ENOENT;
}

/*
 * The log's incarnation does not replace the file: a repair may have raised it to that of
 * another generation's values.
 */
void generation_load(struct agent *agent)
{
	uint32_t generation;

	agent->generation_lost = !read_file(agent, &generation) ||
				 configuration_generation(agent->wal.incarnation + 1) > generation;
	agent->generation = agent->generation_lost ? 0 : generation;
	if (agent->generation)
		agent->wants = exists(agent, GENERATION_PROMOTE);
}

int generation_rewrite(struct agent *agent)
{
	char text[TEXT_SIZE];

	if (state_write(&agent->state, "generation", text, print(text, agent->generation)))
		return fail(agent, "generation");
	agent->generation_lost = false;
	return 0;
}

static int repair(struct agent *agent)
{
	atomic_fetch_add(&agent->disk.damaged, 1);
	if (generation_rewrite(agent))
		return -1;
	atomic_fetch_add(&agent->disk.repaired, 1);
	say_about(LOG_NOTICE, SAY(.event = SAY_REPAIRED),
		  "%s/generation was damaged or missing, and is repaired. Check the disk",
		  agent->config.state_directory);
	return 0;
}

int generation_find(struct agent *agent, bool intact)
{
	struct group_state state;

	if (!agent->generation_lost || group_get(&agent->attached, agent->config.group, &state))
		return 0;
	/* The repair of a log starts no group, and must leave the kernel's alone. */
	agent->generation = state.generation;
	if (!intact || state.state != PAXOS_NL_STATE_RUNNING ||
	    state.instance != agent->wal.instance)
		return 0;
	if (agent->generation)
		agent->wants = exists(agent, GENERATION_PROMOTE);
	return repair(agent);
}

void generation_scrub(struct agent *agent)
{
	uint32_t generation;

	if (!read_file(agent, &generation) || generation != agent->generation)
		repair(agent);
}

int generation_store(struct agent *agent, const struct claim *claim)
{
	const struct config *config = &agent->config;
	const struct config_member *self = config_member(config, config->self);

	/* Whoever adds a learner by hand also promotes it. */
	agent->wants = self->role == PAXOS_NL_ROLE_VOTER && exists(agent, GENERATION_PROMOTE);
	if (!agent->wants && state_remove(&agent->state, GENERATION_PROMOTE))
		return fail(agent, GENERATION_PROMOTE);
	if (contacts_save(agent))
		return fail(agent, CONTACTS_FILE);
	agent->generation = claim->generation;
	if (generation_rewrite(agent))
		return -1;
	say_notice("this host is generation %" PRIu32 " of member %u: it catches up%s",
		   agent->generation, config->self,
		   agent->wants ? ", and then votes" : " as a learner");
	return machine_record(agent) ? fail(agent, "machine") : 0;
}

int generation_drop(struct agent *agent, bool joins)
{
	if (joins ? state_write(&agent->state, NEEDS, "", 0) : state_remove(&agent->state, NEEDS))
		return fail(agent, NEEDS);
	return state_remove(&agent->state, "generation") ? fail(agent, "generation") : 0;
}

bool generation_needed(const struct agent *agent)
{
	return !agent->generation && exists(agent, NEEDS);
}

int generation_waive(struct agent *agent)
{
	return state_remove(&agent->state, NEEDS) ? fail(agent, NEEDS) : 0;
}

bool generation_ran(const struct agent *agent)
{
	return agent->wal.incarnation > configuration_incarnation(agent->generation);
}

uint64_t generation_incarnation(const struct agent *agent)
{
	return MAX(agent->wal.incarnation, configuration_incarnation(agent->generation)) + 1;
}

void generation_follow(struct agent *agent, const struct group_state *state)
{
	if (!configuration_has_generations(state->level) || atomic_load(&agent->state.lost))
		return;
	if (state->voters & 1ULL << (agent->config.self - 1) &&
	    state_remove(&agent->state, GENERATION_PROMOTE))
		fail(agent, GENERATION_PROMOTE);
	if (state->voters & 1ULL << (agent->config.self - 1) &&
	    state_remove(&agent->state, CONTACTS_FILE))
		fail(agent, CONTACTS_FILE);
	/* Nobody could give the only member a new generation after a move. */
	if (state->n_members > 1 ? machine_record(agent) :
				   state_remove(&agent->state, "machine"))
		fail(agent, "machine");
}
