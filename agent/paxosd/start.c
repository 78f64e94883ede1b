// SPDX-License-Identifier: GPL-2.0
/*
 * Starts a member from its log and its kernel, or says why that cannot be.
 *
 * A session is recorded on the disk before START. So the kernel's group, which
 * has an instance number, is one of three: it is restoring, and may be started
 * from this log; it runs from this log, whose last session names it; or it runs
 * from something else, and must be left alone (law 3).
 */

#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <sodium.h>
#include <string.h>
#include <time.h>
#include "agent.h"
#include "common/say.h"
#include "kernel/group.h"
#include "kernel/members.h"
#include "membership/admission/contacts.h"
#include "membership/admission/founding.h"
#include "membership/admission/generation.h"
#include "membership/admission/heard.h"
#include "peer/route.h"
#include "storage/evidence.h"
#include "storage/wal/summary.h"
#include "sync/log_room.h"
#include "sync/log_space.h"

#define ROAM_NS		5000000000ULL	/* the kernel takes three seconds: kmod/net/home.c */
#define ROAM_LOOK_MS	100

/* The kernel cannot listen at the address of Self. It may come later. */
static int tell_elsewhere(const struct agent *agent)
{
	const struct config *config = &agent->config;
	char error[256];

	if (members_here(config, error, sizeof(error)) && !agent->wal.incarnation)
		say_error("cannot add group %u: %s, remove %s, whose log was never used, and run paxosd init",
			  config->group, error, config->state_directory);
	else
		say_error("cannot add group %u: %s", config->group,
			  *error ? error : agent->attached.error);
	return -1;
}

/*
 * The group exists. Returns 1 if it was an earlier generation's, and is deleted: the
 * others have gone on without it.
 */
static int check_generation(struct agent *agent)
{
	const uint32_t group = agent->config.group;
	struct group_state state;

	if (group_get(&agent->attached, group, &state) ||
	    (state.generation < agent->generation && group_del(&agent->attached, group))) {
		say_error("cannot take over group %u: %s", group, agent->attached.error);
		return -1;
	}
	if (state.generation <= agent->generation)
		return state.generation < agent->generation;
	say_error("group %u is generation %u in the kernel, and %s belongs to an earlier one: put the newer directory back",
		  group, state.generation, agent->config.state_directory);
	return agent_refuse(agent);
}

/* If the host has just lost the address of its group, the kernel is about to move. */
static void await_roaming(struct agent *agent)
{
	const struct config *config = &agent->config;
	const uint64_t end = agent_now() + ROAM_NS;
	const struct group_member *self;
	struct group_state state;

	while (agent_now() < end && !group_get(&agent->attached, config->group, &state)) {
		self = members_find(&state, config->self);
		if (!self || !self->address.any.sa_family || address_here(&self->address))
			return;
		poll(NULL, 0, ROAM_LOOK_MS);
	}
}

static bool has_log(const struct agent *agent)
{
	return wal_found(agent->state.directory) && !state_has(&agent->state, EVIDENCE_REASON);
}

/* The group that an agent has added while it waited for admission holds nothing. */
static bool delete_placeholder(struct agent *agent)
{
	const uint32_t group = agent->config.group;
	struct group_state state;

	return !group_get(&agent->attached, group, &state) &&
	       state.state == PAXOS_NL_STATE_RESTORING && !state.epoch && !state.generation &&
	       !group_attach(&agent->attached, group, &state) && !group_del(&agent->attached, group);
}

static int add_group(struct agent *agent, bool placeholder)
{
	struct netlink *netlink = &agent->attached;
	const struct config *config = &agent->config;
	char difference[256];
	int result;

	result = group_add(netlink, config, state_joined(&agent->state) || placeholder,
			   agent->generation);
	if (result == -EEXIST && delete_placeholder(agent))
		return add_group(agent, placeholder);
	if (!result) {
		say_notice("group %u added to the kernel", config->group);
		return 0;
	}
	if (result == -EADDRNOTAVAIL)
		return tell_elsewhere(agent);
	if (result != -EEXIST) {
		say_error("cannot add group %u: %s", config->group,
			  netlink->error);
		return result == -EOPNOTSUPP ? agent_refuse(agent) : -1;
	}
	await_roaming(agent);
	result = group_compare(netlink, agent->contacts ? &agent->filed : config, difference,
			       sizeof(difference));
	if (result < 0)
		say_error("group %u exists but cannot be read: %s",
			  config->group, netlink->error);
	if (!result) {
		result = check_generation(agent);
		return result > 0 ? add_group(agent, placeholder) : result;
	}
	if (result < 0)
		return result;
	say_error("group %u exists but differs from the configuration: %s. Correct the file, or delete that group: paxosctl group del %u",
		  config->group, difference, config->group);
	return agent_refuse(agent);
}

/* The group may have gone on from another address than that in the file. */
static void find_self(struct agent *agent)
{
	const uint8_t id = agent->config.self;
	struct config_member *self = NULL;
	struct group_state state;
	union address place;
	unsigned int i;

	for (i = 0; i < agent->config.n_members; i++)
		if (agent->config.members[i].id == id)
			self = &agent->config.members[i];
	if (!self || address_here(&self->address) ||
	    group_get(&agent->attached, agent->config.group, &state))
		return;
	for (i = 0; i < state.n_members; i++) {
		if (state.members[i].id != id ||
		    !state.members[i].address.any.sa_family)
			continue;
		members_agent(&agent->config, id, &state.members[i].address,
			      &place);
		self->address = state.members[i].address;
		self->heartbeat = place;
	}
}

/* ATTACH has made all members count as ready: see readiness.c. */
static void doubt_readiness(struct agent *agent)
{
	struct group_state state;

	if (agent->config.durability == PAXOS_NL_DURABILITY_SYNC &&
	    !group_get(&agent->attached, agent->config.group, &state) && state.knows_unready)
		group_unready(&agent->attached, agent->config.group, state.epoch, ~0ULL);
}

static int attach_group(struct agent *agent, struct group_state *state)
{
	struct netlink *netlink = &agent->attached;

	if (!group_attach(netlink, agent->config.group, state)) {
		doubt_readiness(agent);
		return 0;
	}
	say_error("cannot attach to group %u: %s", agent->config.group,
		  netlink->error);
	return -1;
}

/*
 * The group may have been added before the file was corrected, with a key that
 * nobody else has. Only an attached agent may change it.
 *
 * Law 3: while a join is unconfirmed, the kernel gets a random key, so that it hears nobody.
 */
int start_set_key(struct agent *agent, bool silent)
{
	struct config config = agent->config;
	int error;

	if (silent || (generation_needed(agent) && has_log(agent))) {
		randombytes_buf(config.key, sizeof(config.key));
		config.two_keys = false;
	}
	error = group_set(&agent->attached, &config);
	explicit_bzero(&config, sizeof(config));
	if (!error)
		return 0;
	say_error("cannot set the key and Memory of group %u from the file: %s",
		  agent->config.group, agent->attached.error);
	return -1;
}

/* The group may be older than the file, and the module older than Roaming. */
static int set_roaming(struct agent *agent)
{
	const struct config *config = &agent->config;
	struct netlink *netlink = &agent->attached;
	struct group_state state;
	unsigned int i;

	if (group_get(netlink, config->group, &state) ||
	    (state.knows_roaming && group_roaming(netlink, config))) {
		say_error("cannot set Roaming of group %u: %s", config->group,
			  netlink->error);
		return -1;
	}
	if (!state.knows_roaming && config->roaming == PAXOS_NL_ROAMING_NO)
		say_warning("Roaming = no has no effect until this host loads a module of version 1.4 or later");
	/* The kernel refuses those that are no longer members. */
	for (i = 0; state.knows_roaming && i < config->n_members; i++)
		group_hint(netlink, config->group, config->members[i].id,
			   &config->members[i].address);
	return 0;
}

struct restore {
	struct agent *agent;
	uint64_t records;
	int result;
};

static int restore_record(void *context, const struct record *record)
{
	struct restore *restore = context;
	struct agent *agent = restore->agent;

	if (record->type >= WAL_SESSION)
		return 0;
	restore->records++;
	restore->result = group_restore(&agent->attached, agent->config.group,
					record);
	return restore->result;
}

static int restore_records(struct agent *agent, uint64_t *records)
{
	struct restore restore = { .agent = agent };
	int result;

	group_restore_begin(&agent->attached, agent->config.group);
	result = wal_replay_recent(&agent->wal, log_space_old(agent),
				   restore_record, &restore);
	if (result && !restore.result) {
		say_about(LOG_ERR, agent_wal_fault(agent), "%s",
			  agent->wal.error);
		/* wal_open() has skipped that segment. The next start reads all, and repairs it. */
		if ((agent->wal.damaged || agent->wal.unreadable) &&
		    state_remove(&agent->state, WAL_SUMMARY))
			say_error("%s/%s: cannot remove: %s", agent->wal.path, WAL_SUMMARY,
				  strerror(errno));
		return -1;
	}
	if (!result)
		result = group_restore_end(&agent->attached);
	if (result) {
		say_error("the kernel refuses the log in %s: %s. Member %u does not vote. LogSize and Memory must not be less than when the log was written",
			  agent->wal.path, agent->attached.error,
			  agent->config.self);
		return -1;
	}
	*records = restore.records;
	return 0;
}

/*
 * Until the members change for the first time, only the file says who votes. With
 * other voters there, a quorum of this host's need not meet one that has decided
 * before, or one of the hosts that still have the former file (law 1).
 */
static int check_first(struct agent *agent)
{
	const struct wal_first first = founding_voters(&agent->config);
	const struct wal_first *was = &agent->wal.first;
	const uint32_t group = agent->config.group;
	struct group_state state;
	char names[256];

	if (!was->voters)
		agent->wal.first = first;
	if (was->voters == first.voters && was->q1 == first.q1 &&
	    was->q2 == first.q2)
		return 0;
	if (group_get(&agent->attached, group, &state)) {
		say_error("cannot read the state of group %u: %s", group,
			  agent->attached.error);
		return -1;
	}
	if (state.epoch != 1)
		return 0;
	say_error("group %u began with the voters %s, a PrepareQuorum of %u and an AcceptQuorum of %u, and the configuration has others: put them back. Members are added and removed with paxosctl member, not in the file",
		  group, members_names(was->voters, names), was->q1, was->q2);
	/* It would be in the way of the right file. */
	group_del(&agent->attached, group);
	return agent_refuse(agent);
}

/* The only voter waits for no witnesses, so give hosts that its log lacks time to be heard. */
static int check_alone(struct agent *agent)
{
	const struct config *config = &agent->config;
	struct group_state state;
	int error = group_get(&agent->attached, config->group, &state);

	if (!error && state.state == PAXOS_NL_STATE_RESTORING && state.epoch &&
	    state.voters == 1ULL << (config->self - 1)) {
		contacts_listen(agent, NULL);
		error = group_get(&agent->attached, config->group, &state);
	}
	if (error)
		say_error("cannot read the state of group %u: %s", config->group,
			  agent->attached.error);
	else if (agent_forked(agent, &state))
		heard_close(agent);
	else
		return 0;
	return -1;
}

static int confirm(struct agent *agent)
{
	log_room_fit(agent);
	if (!wal_confirm(&agent->wal, time(NULL)))
		return 0;
	say_about(LOG_ERR, agent_wal_fault(agent), "%s", agent->wal.error);
	return -1;
}

static void tell_lost(struct agent *agent)
{
	const struct config *config = &agent->config;

	agent->refuses = true;
	say_error("member %u has lost its votes, and cannot vote again: with Durability = memory they are lost when the host restarts or the group is deleted. Replace it under a new id: paxosctl member replace %u NEW ADDRESS, on another host. From feature level 5, run paxosd join here instead",
		  config->self, config->self);
}

static void tell_recovered(const struct wal *wal)
{
	const struct wal_recovery *recovery = &wal->recovery;
	const time_t when = le64toh(recovery->time);
	char former[WAL_CLUSTER_NAME_SIZE], date[32] = "";
	struct tm tm;

	if (!recovery->time)
		return;
	if (gmtime_r(&when, &tm))
		strftime(date, sizeof(date), "%F %T UTC", &tm);
	say_notice("this cluster began with a recovery, %s: cluster %s had lost its quorum, and what it decided after slot %" PRIu64
		   " is known here to slot %" PRIu64 " at most",
		   date, wal_cluster_name(former, recovery->former),
		   (uint64_t)le64toh(recovery->commit),
		   (uint64_t)le64toh(recovery->decided));
}

static int start_restored(struct agent *agent, const struct group_state *state)
{
	const struct config *config = &agent->config;
	struct wal *wal = &agent->wal;
	const uint64_t incarnation = generation_incarnation(agent);
	uint64_t records = 0;

	if (config->durability == PAXOS_NL_DURABILITY_MEMORY &&
	    generation_ran(agent) && wal->instance != state->instance) {
		/* Law 3; the status says so, too. */
		group_start(&agent->attached, config->group, 0, wal->end.lsn,
			    0);
		tell_lost(agent);
		/* Count a life of the agent, for its heartbeats that say so. */
		return confirm(agent) ? -1 : START_LOST;
	}
	if (agent_forgot_late(agent))
		return -1;
	if (restore_records(agent, &records) || check_first(agent) ||
	    check_alone(agent) || confirm(agent))
		return -1;
	heard_restore(agent);
	if (wal_session(wal, state->instance, incarnation)) {
		say_about(LOG_ERR, agent_wal_fault(agent), "%s", wal->error);
		return -1;
	}
	if (group_start(&agent->attached, config->group, incarnation,
			wal->end.lsn, wal->doubtful)) {
		say_error("cannot start group %u: %s", config->group,
			  agent->attached.error);
		return -1;
	}
	tell_recovered(wal);
	say_about(LOG_NOTICE, SAY(.event = SAY_READY),
		  "member %u of group %u runs: incarnation %" PRIu64
		  ", %" PRIu64 " records restored, the last is %" PRIu64,
		  config->self, config->group, incarnation, records,
		  wal->end.lsn);
	return 0;
}

void start_explain_foreign(const struct agent *agent)
{
	say_error("group %u runs in this kernel, but was not started from the log in %s: this agent leaves it alone. Is there another StateDirectory that it was started from? If not, its votes are in no log, and member %u must be replaced under a new id",
		  agent->config.group, agent->wal.path, agent->config.self);
}

/* Does the log belong to the group that runs in the kernel? */
static int check_running(struct agent *agent, const struct group_state *state)
{
	const struct config *config = &agent->config;
	const struct wal *wal = &agent->wal;

	if (!wal->incarnation || wal->instance != state->instance) {
		start_explain_foreign(agent);
		return agent_refuse(agent);
	}
	if (config->durability == PAXOS_NL_DURABILITY_SYNC &&
	    wal->end.lsn < state->durable) {
		say_about(LOG_ERR, SAY(.event = SAY_LOG_DAMAGED),
			  "the log in %s ends with record %" PRIu64
			  ", but records up to %" PRIu64
			  " were on the disk once: some are lost, and member %u must not vote. Put the lost files back, or replace the member under a new id",
			  wal->path, wal->end.lsn, state->durable,
			  config->self);
		agent->older_copy = true;
		return agent_refuse(agent);
	}
	return confirm(agent);
}

static int go_on(struct agent *agent, const struct group_state *state)
{
	const struct config *config = &agent->config;
	const struct wal *wal = &agent->wal;

	if (agent_forgot_late(agent) || check_running(agent, state) || check_alone(agent))
		return -1;
	say_about(LOG_NOTICE, SAY(.event = SAY_READY),
		  "member %u of group %u still runs: incarnation %" PRIu64
		  ", the last record on the disk is %" PRIu64,
		  config->self, config->group, wal->incarnation,
		  wal->end.lsn);
	return 0;
}

static int tell_stopped(struct agent *agent)
{
	say_error("the kernel has stopped group %u for good: see the kernel's log. To start it again from the disk: paxosctl group del %u, then start paxosd",
		  agent->config.group, agent->config.group);
	return agent_refuse(agent);
}

int start_group(struct agent *agent)
{
	struct group_state state;

	if (add_group(agent, false))
		return -1;
	find_self(agent);
	/* Ports come last: the kernel's message names another agent best. */
	if (attach_group(agent, &state) || start_set_key(agent, false) ||
	    set_roaming(agent) || heart_open(agent) || log_server_open(agent) ||
	    links_open(agent))
		return -1;
	route_mark(agent, &agent->attached);
	heard_load(agent);
	switch (state.state) {
	case PAXOS_NL_STATE_RESTORING:
		return start_restored(agent, &state);
	case PAXOS_NL_STATE_RUNNING:
		return go_on(agent, &state);
	}
	if (agent->config.durability == PAXOS_NL_DURABILITY_MEMORY) {
		tell_lost(agent);
		return confirm(agent) ? -1 : START_LOST;
	}
	if (!group_get(&agent->heart, agent->config.group, &state) &&
	    agent_forgot(agent, &state)) {
		heard_close(agent);
		return -1;
	}
	return tell_stopped(agent);
}

int start_mute(struct agent *agent, bool placeholder)
{
	struct group_state state;

	if (add_group(agent, placeholder))
		return -1;
	find_self(agent);
	return attach_group(agent, &state) || start_set_key(agent, false) || set_roaming(agent) ||
	       heart_open(agent) || log_server_open(agent) || links_open(agent) ? -1 : 0;
}

int start_examined(struct agent *agent, struct group_state *state)
{
	uint64_t records;

	if (add_group(agent, false) || attach_group(agent, state) || heart_open(agent))
		return -1;
	switch (state->state) {
	case PAXOS_NL_STATE_RESTORING:
		return restore_records(agent, &records) || check_first(agent) ||
		       confirm(agent) ? -1 : 0;
	case PAXOS_NL_STATE_RUNNING:
		return check_running(agent, state);
	}
	return tell_stopped(agent);
}
