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

void open_wal_in(int directory)
{
	const struct config *config = &process.config;
	struct wal_identity identity = {
		.group = config->group,
		.member = config->self,
		.durability = config->durability,
	};

	memcpy(identity.cluster, config->cluster, sizeof(identity.cluster));
	wal_init(&storage.wal, &identity, config->state_directory, directory);
	storage.wal.size = log_space_segment(config->log_space);
}

void open_wal(void)
{
	open_wal_in(storage.state.directory);
	wal_index_init(&storage.index);
	storage.wal.index = &storage.index;
}

void open_explain_no_log(void)
{
	say_error("%s: no log here. Mount its disk or, if member %u is new or its disk was lost, run: paxosd setup %s (until this host restarts, paxosctl snapshot save --rescue FILE saves what its kernel holds)",
		  process.config.state_directory, process.config.self, agent.path);
}

/* Open the state directory of the member that this host is now. */
static int open_state(char *error, size_t size)
{
	struct config *config = &process.config;
	struct new_identity identity;

	for (;;) {
		if (state_open(&storage.state, config->state_directory, error, size))
			return -1;
		if (new_identity_read(&storage.state, &identity, error, size))
			return -1;
		if (!identity.id)
			return 0;
		/* The former one's lock is kept until this process ends. */
		new_identity_apply(config, &identity);
		membership.wants = config_member(config, config->self)->role ==
			       PAXOS_NL_ROLE_VOTER;
		say_notice("this host is now member %u, in place of the one that lost its memory",
			   config->self);
	}
}

int open_directory(void)
{
	const char *directory = process.config.state_directory;
	char error[WAL_ERROR_SIZE];

	if (access(directory, F_OK) && errno == ENOENT) {
		open_explain_no_log();
		return agent_refuse();
	}
	if (open_state(error, sizeof(error)))
		return say_failed("%s", error);
	if (state_check_staging(directory, error, sizeof(error))) {
		say_error("%s", error);
		return agent_refuse();
	}
	if (swap_resume(storage.state.directory))
		return say_failed("%s: cannot complete an interrupted repair: %s",
				  process.config.state_directory, strerror(errno));
	open_wal();
	return 0;
}

static int open_segments(void)
{
	const char *directory = process.config.state_directory;
	int result;

	result = wal_open(&storage.wal);
	generation_load();
	if (result && agent_log_is_damaged() &&
	    process.config.durability == PAXOS_NL_DURABILITY_SYNC &&
	    wal_found(storage.state.directory))
		return OPEN_DAMAGED;
	if (result == -ENOENT)
		open_explain_no_log();
	else if (result)
		say_about(LOG_ERR, agent_wal_fault(), "%s", storage.wal.error);
	process.refuses = result == -ENOENT || result == -ESTALE ||
			 storage.wal.damaged || storage.wal.foreign;
	if (result)
		return result;
	if (storage.state.fleeting &&
	    process.config.durability == PAXOS_NL_DURABILITY_SYNC)
		say_warning("%s is on a file system in memory: its content does not survive a reboot",
			    directory);
	return 0;
}

int open_log(void)
{
	if (open_directory())
		return -1;
	storage.wal.whole = true;
	if (!state_has(&storage.state, EVIDENCE_REASON) || !state_has(&storage.state, EVIDENCE_STAGING))
		return open_segments();
	return say_failed("%s: this member has begun to set its log aside: use another member",
			  process.config.state_directory);
}

static bool kernel_has_started(void)
{
	struct group_state state;

	return !group_look(process.config.group, &state) && state.state != PAXOS_NL_STATE_RESTORING;
}

enum open_log open_log_to_run(void)
{
	const struct config *config = &process.config;
	char error[WAL_ERROR_SIZE];
	int result;

	/* The directory of a started group may be about to be moved back. */
	if (config->auto_replace && access(config->state_directory, F_OK) && !kernel_has_started() &&
	    state_prepare(config->state_directory, error, sizeof(error)))
		goto refused;
	if (open_directory())
		return OPEN_FAILED;
	if (state_has(&storage.state, EVIDENCE_REASON))
		return OPEN_ABANDONED;
	if (!wal_found(storage.state.directory) &&
	    (config->auto_replace || founding_is_allowed(&storage.state))) {
		if (state_prepare(config->state_directory, error, sizeof(error)))
			goto refused;
		return OPEN_MISSING;
	}
	result = open_segments();
	/* The repair fills it again. */
	if (result == OPEN_DAMAGED) {
		wal_index_free(&storage.index);
		wal_index_init(&storage.index);
	}
	return result < 0 ? OPEN_FAILED : result;
refused:
	say_error("%s", error);
	return OPEN_FAILED;
}

int open_kernel(void)
{
	struct netlink *const sockets[] = {
		&netlinks.attached, &netlinks.space, &netlinks.heart, &netlinks.learn, &netlinks.consumer,
		&netlinks.events,
	};
	unsigned int i;
	int error;

	for (i = 0; i < sizeof(sockets) / sizeof(sockets[0]); i++) {
		error = netlink_open(sockets[i]);
		if (error) {
			say_error("%s", sockets[i]->error);
			/* The module does not come by itself. */
			return error == -ENOENT ? agent_refuse() : -1;
		}
	}
	if (group_module_is_outdated(&netlinks.learn, process.config.group)) {
		say_error("the loaded module paxos is older than 1.6. If other members are running, install version 1.6 here again, and upgrade all hosts to that first; if all are stopped, reboot or reload the modules (see upgrade.md)");
		return agent_refuse();
	}
	snapshots_init(&replica.snapshots);
	return 0;
}
