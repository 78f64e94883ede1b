// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>
#include <unistd.h>
#include "agent.h"
#include "membership/admission/founding.h"
#include "membership/admission/generation.h"
#include "open.h"
#include "storage/evidence.h"
#include "storage/new_identity.h"
#include "storage/repair/swap.h"
#include "sync/log_space.h"

void open_wal(struct agent *agent)
{
	const struct config *config = &agent->config;
	struct wal_identity identity = {
		.group = config->group,
		.member = config->self,
		.durability = config->durability,
	};

	memcpy(identity.cluster, config->cluster, sizeof(identity.cluster));
	wal_init(&agent->wal, &identity, config->state_directory,
		 agent->state.directory);
	wal_index_init(&agent->index);
	agent->wal.index = &agent->index;
	agent->wal.size = log_space_segment(config->log_space);
}

void open_explain_no_log(const struct agent *agent)
{
	say_error("%s: no log here. Is its disk mounted? If member %u is new or its disk was lost, run: paxosd setup %s. Below feature level 5, a member that has voted must be replaced under a new id. Until this host restarts, paxosctl snapshot save --rescue FILE saves what its kernel holds",
		  agent->config.state_directory, agent->config.self, agent->path);
}

/* Open the state directory of the member that this host is now. */
static int open_state(struct agent *agent, char *error, size_t size)
{
	struct config *config = &agent->config;
	struct new_identity identity;

	for (;;) {
		if (state_open(&agent->state, config->state_directory, error,
			       size))
			return -1;
		if (new_identity_read(&agent->state, &identity, error, size))
			return -1;
		if (!identity.id)
			return 0;
		/* The former one's lock is kept until this process ends. */
		new_identity_apply(config, &identity);
		agent->wants = config_member(config, config->self)->role ==
			       PAXOS_NL_ROLE_VOTER;
		say_notice("this host is now member %u, in place of the one that lost its memory",
			   config->self);
	}
}

int open_directory(struct agent *agent)
{
	const char *directory = agent->config.state_directory;
	char error[WAL_ERROR_SIZE];

	if (access(directory, F_OK) && errno == ENOENT) {
		open_explain_no_log(agent);
		return agent_refuse(agent);
	}
	if (open_state(agent, error, sizeof(error))) {
		say_error("%s", error);
		return -1;
	}
	if (swap_resume(agent->state.directory)) {
		say_error("%s: cannot complete an interrupted repair: %s",
			  agent->config.state_directory, strerror(errno));
		return -1;
	}
	open_wal(agent);
	return 0;
}

static int open_segments(struct agent *agent)
{
	const char *directory = agent->config.state_directory;
	int result;

	result = wal_open(&agent->wal);
	generation_load(agent);
	if (result && agent_log_is_damaged(agent) &&
	    agent->config.durability == PAXOS_NL_DURABILITY_SYNC &&
	    wal_found(agent->state.directory))
		return OPEN_DAMAGED;
	if (result == -ENOENT)
		open_explain_no_log(agent);
	else if (result)
		say_about(LOG_ERR, agent_wal_fault(agent), "%s",
			  agent->wal.error);
	agent->refuses = result == -ENOENT || result == -ESTALE ||
			 agent->wal.damaged || agent->wal.foreign;
	if (result)
		return result;
	if (agent->state.fleeting &&
	    agent->config.durability == PAXOS_NL_DURABILITY_SYNC)
		say_warning("%s is on a file system in memory: its content does not survive a reboot",
			    directory);
	return 0;
}

int open_log(struct agent *agent)
{
	if (open_directory(agent))
		return -1;
	if (!state_has(&agent->state, EVIDENCE_REASON) || !state_has(&agent->state, EVIDENCE_STAGING))
		return open_segments(agent);
	say_error("%s: this member has begun to set its log aside: use another member",
		  agent->config.state_directory);
	return -1;
}

enum open_log open_log_to_run(struct agent *agent)
{
	const struct config *config = &agent->config;
	char error[WAL_ERROR_SIZE];
	int result;

	if (config->auto_replace && access(config->state_directory, F_OK) &&
	    state_prepare(config->state_directory, error, sizeof(error)))
		goto refused;
	if (open_directory(agent))
		return OPEN_FAILED;
	if (state_has(&agent->state, EVIDENCE_REASON))
		return OPEN_ABANDONED;
	if (!wal_found(agent->state.directory) &&
	    (config->auto_replace || founding_is_allowed(&agent->state))) {
		if (state_prepare(config->state_directory, error, sizeof(error)))
			goto refused;
		return OPEN_MISSING;
	}
	result = open_segments(agent);
	/* The repair fills it again. */
	if (result == OPEN_DAMAGED) {
		wal_index_free(&agent->index);
		wal_index_init(&agent->index);
	}
	return result < 0 ? OPEN_FAILED : result;
refused:
	say_error("%s", error);
	return OPEN_FAILED;
}

int open_kernel(struct agent *agent)
{
	struct netlink *const sockets[] = {
		&agent->attached, &agent->space, &agent->heart, &agent->learn, &agent->consumer,
	};
	unsigned int i;
	int error;

	for (i = 0; i < sizeof(sockets) / sizeof(sockets[0]); i++) {
		error = netlink_open(sockets[i]);
		if (error) {
			say_error("%s", sockets[i]->error);
			/* The module does not come by itself. */
			return error == -ENOENT ? agent_refuse(agent) : -1;
		}
	}
	snapshots_init(&agent->snapshots);
	return 0;
}
