// SPDX-License-Identifier: GPL-2.0
/* Each step finds out whether it is still due, so a repetition continues an interrupted run. */

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include "agent.h"
#include "base/json.h"
#include "control/failover.h"
#include "kernel/group.h"
#include "kernel/members.h"
#include "membership/admission/claim.h"
#include "membership/execute.h"
#include "membership/fencing.h"
#include "membership/succession/succeeded.h"
#include "offline/leave.h"
#include "offline/unit.h"
#include "runtime/wait.h"
#include "storage/evidence.h"
#include "storage/former.h"
#include "storage/removal.h"

#define PATIENCE_NS	30000000000ULL
#define EXIT_NS		5000000000ULL	/* for an agent whose group is gone */
#define CHANGE_MS	5000
#define AGAIN_MS	200
#define REASON		"This host has left its group.\n"

/* Without a group or a module, @state is all zeros. */
static int leave_look(struct group_state *state)
{
	const struct config *config = &process.config;
	struct netlink *netlink = &netlinks.attached;
	const int error = (netlink->socket ? 0 : netlink_open(netlink)) ?:
			  group_get(netlink, config->group, state);

	if (error == -ENOENT) {
		netlink_close(netlink);
		*state = (struct group_state){ 0 };
	} else if (error) {
		say_error("cannot read the state of group %u: %s", config->group, netlink->error);
		return -1;
	} else if (memcmp(state->cluster, config->cluster, sizeof(state->cluster))) {
		return say_failed("group %u on this host has another Cluster than %s: use its current file",
				  config->group, agent.path);
	}
	return 0;
}

static bool leave_is_member(const struct group_state *state)
{
	return state->state == PAXOS_NL_STATE_RUNNING && state->epoch &&
	       members_find(state, state->self) && !state->removed;
}

static int leave_check(const struct group_state *state)
{
	const uint32_t group = process.config.group;
	const char *service;

	if (state->self && fencing_is_armed(&netlinks.attached, group))
		say_error("this host is armed, and would be reset: first unmount its shared filesystems and close its volumes");
	else if (!leave_is_member(state))
		return 0;
	else if (state->voters == 1ULL << (state->self - 1))
		say_error("member %u is the last voter of group %u, so it cannot leave: first let another host join",
			  state->self, group);
	else if (state->leader && (service = failover_held(&netlinks.attached, group, state->self)))
		say_error("this host runs the service %s: first hand it over with systemctl disable --now paxos-failover@%s",
			  service, service);
	else
		return 0;
	return -1;
}

static void leave_show(const struct group_state *state, uint8_t self)
{
	const uint64_t rest = state->voters & ~(1ULL << (self - 1));
	const int quorum = MAX(state->q1, state->q2), majority = __builtin_popcountll(rest) / 2 + 1;
	/* The kernel keeps quorums that are not majorities. */
	const bool custom = state->q1 != state->q2 || quorum != __builtin_popcountll(state->voters) / 2 + 1;
	int up = 0, survives;
	char names[256];

	for (unsigned int i = 0; i < state->n_members; i++)
		up += state->members[i].up && rest >> (state->members[i].id - 1) & 1;
	survives = MAX(up - (custom ? quorum : majority), 0);
	printf("Member %u will leave group %u. Its agent will stop, and its state be set aside in %s.\n",
	       self, process.config.group, process.config.state_directory);
	if (leave_is_member(state) && up < (custom ? quorum : majority))
		printf("Of the remaining voters, %s, too few are up: this will be refused.\n",
		       members_names(rest, names));
	else if (leave_is_member(state))
		printf("Remaining voters: %s. With %d of them up, the group survives %d failure%s.\n",
		       members_names(rest, names), up, survives, survives == 1 ? "" : "s");
}

/*
 * Returns 0 once the others have a leader without this member; until then they may need its vote.
 * Only a running member asks for its removal: the id in the file may be another host's by now.
 */
static int leave_withdraw(struct group_state *state, uint8_t self, bool has_log)
{
	struct relay_request request = {
		.command = RELAY_MEMBER, .member = self, .role = PAXOS_NL_ROLE_NONE,
		.timeout = htole32(CHANGE_MS),
	};
	const uint64_t end = agent_now() + PATIENCE_NS;
	struct relay_answer answer = { 0 }, leader;
	bool found;

	for (; agent_now() < end; agent_sleep(AGAIN_MS)) {
		if (leave_look(state) || leave_check(state))
			return -1;
		found = claim_find_leader(state, 0, &leader);
		/* A leader of version 1.6 names only its voters. */
		if (found && (leader.error ||
			      (members_lost_self(state) && !(le64toh(leader.voters) >> (self - 1) & 1))))
			return 0;
		if (!has_log && !leave_is_member(state)) {
			say_notice("this host has no log, so it removes no member. If paxosctl member list on another host still shows this one, remove it there");
			return 0;
		}
		if (found && state->state != PAXOS_NL_STATE_RUNNING)
			return say_failed("member %u is still in the group, but does not run on this host. Start its agent, and repeat this command",
					  self);
		request.leader = state->leader;
		if (leave_is_member(state) && (found || state->leader == self))
			relay_ask(&process.config, &request, &answer);
		if (le16toh(answer.error) == EHOSTDOWN)
			break;
	}
	if (leave_is_member(state) && *answer.text)
		return say_failed("member %u has not left: %s. Check paxosctl status on another host, and repeat this command",
				  self, answer.text);
	return say_failed("member %u has not left: no leader confirms its removal. Compare %s with paxosctl status on another host, correct its addresses, and repeat this command",
			  self, agent.path);
}

/* EVIDENCE_REASON keeps an agent from trusting the part of a log that an interruption leaves. */
static int leave_clean_up(struct group_state *group, char name[FORMER_NAME_SIZE])
{
	const char *directory = process.config.state_directory;
	struct state *state = &storage.state;
	char error[WAL_ERROR_SIZE];
	uint64_t end;
	bool locked;

	if (state->directory >= 0 && evidence_begin(state, REASON))
		goto unwritten;
	if (unit_disable())
		return -1;
	/* Without systemd, it is the deletion that ends the agent, which may just be starting. */
	for (end = agent_now() + EXIT_NS;; agent_sleep(AGAIN_MS)) {
		state_close(state);
		locked = !state_open(state, directory, error, sizeof(error));
		if (leave_look(group))
			return -1;
		if (group->self && group_del(&netlinks.attached, process.config.group))
			return say_failed("cannot delete group %u: %s",
					  process.config.group, netlinks.attached.error);
		if (locked)
			break;
		if (agent_now() > end)
			return say_failed("%s. Stop the agent, and repeat this command", error);
	}
	if (!evidence_begin(state, REASON) && !former_set_aside(state, EVIDENCE_REASON, name) &&
	    !evidence_cancel(state))
		return 0;
unwritten:
	return say_failed("%s: cannot set the state aside: %s", directory, strerror(errno));
}

int leave(const struct request *request)
{
	const struct config *config = &process.config;
	char error[WAL_ERROR_SIZE], name[FORMER_NAME_SIZE];
	struct state *state = &storage.state;
	struct group_state group;
	bool begun, has_log, ended;

	if (leave_look(&group) || leave_check(&group))
		return -1;
	/* After AutoReplace below feature level 5, the file has a former id. */
	process.config.self = group.self ?: config->self;
	if (!request->json)
		leave_show(&group, config->self);
	if (request_consent(request))
		return -1;
	state->directory = open(config->state_directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	begun = state->directory >= 0 && state_has(state, EVIDENCE_REASON);
	has_log = state->directory >= 0 && !begun && wal_found(state->directory);
	/* A wrong StateDirectory must not have its files moved. */
	if (!begun && !has_log && state_prepare(config->state_directory, error, sizeof(error)))
		return say_failed("%s", error);
	/* A cluster that has been succeeded has no leader to ask. */
	ended = state->directory >= 0 && !succeeded_load() && succeeded_stage() == SUCCEEDED_STOPPED;
	if ((!ended && leave_withdraw(&group, config->self, has_log)) || removal_record(config) ||
	    leave_clean_up(&group, name))
		return -1;
	if (request->json) {
		json_put_group(config->group);
		json_number("member", config->self);
		json_put_string("former", name);
		json_end();
		return 0;
	}
	puts("This host has left. Delete it from the other hosts' files, and from any inventory.");
	if (*name)
		printf("Its state is in %s/%s; delete that when you no longer need it.\n",
		       config->state_directory, name);
	return 0;
}
