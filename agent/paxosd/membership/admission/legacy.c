// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "base/say.h"
#include "kernel/group.h"
#include "membership/admission/legacy.h"
#include "membership/membership.h"
#include "peer/challenge.h"
#include "peer/keys.h"
#include "peer/route.h"
#include "runtime/wait.h"
#include "snapshot/configuration.h"

#define NS_PER_MS 1000000ULL

/* A recording from before level 5 must not count. */
static struct challenge challenge;

/* An agent tells its level only to members that it has heard. */
static void answer(const struct heartbeat_filter *filter,
		   const struct heartbeat *heard, const union address *address)
{
	static uint64_t sent;
	const struct heartbeat heartbeat = {
		.from = filter->self,
		.to = heard->from,
		.group = filter->group,
		.life = storage.wal.lives,
		.count = ++sent,
		.challenge = challenge_own(&challenge),
		.echo = heard->challenge,
		.answer = heard->challenge,
		.word.flags = HEARTBEAT_PROVES,
	};
	uint8_t bytes[HEARTBEAT_SIZE_MAX];

	route_send(heard->from, LINK_FIRST, address, bytes,
		   heartbeat_pack(bytes, &heartbeat, filter, heartbeat.echo));
}

bool legacy_is_heard(void)
{
	struct heartbeat_filter filter = {
		.group = process.config.group,
		.self = process.config.self,
		.members = ~0ULL,
	};
	struct heartbeat heartbeat;
	union address address;
	unsigned int i;
	int reason;

	keys_filter(&process.config, &filter);
	for (i = 0; i < ROUTE_RECEIVE_MAX; i++) {
		reason = route_receive(transport.heart_socket, &filter, &heartbeat, &address);
		if (reason < 0)
			break;
		if (reason != HEARTBEAT_FINE || heartbeat.word.flags & HEARTBEAT_LOST)
			continue;
		/* A build without challenges has no generations, and may never tell a level. */
		if (heartbeat.epoch && !(heartbeat.word.flags & HEARTBEAT_PROVES))
			return true;
		if (!heartbeat.count || !heartbeat_host_known(&heartbeat) ||
		    !challenge_is_met(&challenge, &heartbeat, &address, agent_now()))
			answer(&filter, &heartbeat, &address);
		/* A sender that has a generation may be replaying the epochs of a lower level. */
		else if (heartbeat.epoch && !(heartbeat.life >> 32) &&
			 !configuration_has_generations(heartbeat.host.level))
			return true;
	}
	return false;
}

/* @count: of the heartbeats sent. @challenge: what the leader must echo. */
struct plea {
	struct heartbeat_filter filter;
	struct challenge challenge;
	uint64_t count;
};

/* It names no receiver: the file's members may have been replaced. @echo: 0, or a challenge. */
static size_t pack(struct plea *plea, uint64_t echo, uint8_t bytes[HEARTBEAT_SIZE_MAX])
{
	const struct heartbeat heartbeat = {
		.from = process.config.self,
		.group = process.config.group,
		.life = storage.wal.lives,
		.count = ++plea->count,
		.challenge = challenge_own(&plea->challenge),
		.echo = echo,
		.answer = echo,
		.word.flags = HEARTBEAT_LOST | HEARTBEAT_PROVES,
	};

	return heartbeat_pack(bytes, &heartbeat, &plea->filter, echo);
}

static void announce(struct plea *plea)
{
	const struct config *config = &process.config;
	const struct config_member *member;
	uint8_t bytes[HEARTBEAT_SIZE_MAX];
	struct group_state state;
	unsigned int i;
	size_t size;

	if (!group_get(&netlinks.attached, config->group, &state))
		route_follow(&state);
	size = pack(plea, 0, bytes);
	for (i = 0; i < config->n_members; i++) {
		member = &config->members[i];
		if (member->id == config->self)
			continue;
		/* The answer will show whether it has arrived. */
		route_send(member->id, LINK_FIRST, &member->heartbeat, bytes, size);
	}
}

/* The member that the file names at @address, if it is not @id; else 0. */
static uint8_t was(const struct config *config, uint8_t id,
		   const union address *address)
{
	unsigned int i;

	for (i = 0; i < config->n_members; i++)
		if (address_same(&config->members[i].heartbeat, address))
			return config->members[i].id == id ?
			       0 : config->members[i].id;
	return 0;
}

/*
 * Has a leader given an id to this agent, in this life of it? That is 0 if the group has
 * generations: then none will.
 */
static bool hear(struct plea *plea, struct new_identity *identity)
{
	uint8_t bytes[HEARTBEAT_SIZE_MAX];
	struct heartbeat heartbeat;
	union address address;
	unsigned int i;
	int reason;

	for (i = 0; i < ROUTE_RECEIVE_MAX; i++) {
		reason = route_receive(transport.heart_socket, &plea->filter, &heartbeat, &address);
		if (reason < 0)
			return false;
		if (reason != HEARTBEAT_FINE)
			continue;
		if (!heartbeat.count && heartbeat.challenge)
			route_send(heartbeat.from, LINK_FIRST, &address, bytes,
				   pack(plea, heartbeat.challenge, bytes));
		/* The level never falls, so even a recording is right about this. */
		if (configuration_has_generations(heartbeat.host.level)) {
			identity->id = 0;
			return true;
		}
		if (!heartbeat.successor ||
		    heartbeat.successor > PAXOS_NL_MEMBERS_MAX ||
		    heartbeat.incarnation != storage.wal.lives ||
		    !challenge_is_met(&plea->challenge, &heartbeat, &address, agent_now()))
			continue;
		*identity = (struct new_identity) {
			.id = heartbeat.successor,
			.leader = heartbeat.from,
			.was = was(&process.config, heartbeat.from, &address),
		};
		return true;
	}
	return false;
}

bool legacy_await_id(struct new_identity *identity)
{
	const struct config *config = &process.config;
	struct plea plea = {
		.filter = { .group = config->group, .self = config->self, .members = ~0ULL },
	};
	struct pollfd event = { .fd = transport.heart_socket, .events = POLLIN };
	uint64_t due = agent_now(), now;

	keys_filter(config, &plea.filter);
	for (;;) {
		now = agent_now();
		if (now >= due) {
			announce(&plea);
			due = now + config->interval * NS_PER_MS;
		}
		if (agent_wait(&event, 1, (due - now) / NS_PER_MS + 1))
			return false;
		if (hear(&plea, identity))
			return true;
	}
}

static int make_state(const struct new_identity *identity)
{
	struct config config = process.config;
	struct wal_identity own = storage.wal.identity;
	char error[WAL_ERROR_SIZE];
	struct state state;
	struct wal wal;
	int result;

	new_identity_apply(&config, identity);
	own.member = identity->id;
	result = state_create(&state, config.state_directory, error,
			      sizeof(error));
	wal_init(&wal, &own, config.state_directory, state.directory);
	if (!result && !state_joined(&state))
		result = state_join(&state, error, sizeof(error));
	if (result) {
		say_error("%s", error);
	} else if (wal_create(&wal) < 0) {
		say_error("%s", wal.error);
		result = -1;
	}
	wal_close(&wal);
	state_close(&state);
	return result;
}

/*
 * The kernel's group is deleted before the new id is recorded. So nothing has
 * to be cleaned up, wherever this is interrupted.
 */
int legacy_take_id(const struct new_identity *identity)
{
	const struct config *config = &process.config;
	char error[WAL_ERROR_SIZE];

	if (make_state(identity))
		return -1;
	if (group_del(&netlinks.attached, config->group)) {
		say_error("cannot delete group %u in the kernel: %s",
			  config->group, netlinks.attached.error);
		return -1;
	}
	if (new_identity_write(&storage.state, identity, error, sizeof(error))) {
		say_error("%s/%s", config->state_directory, error);
		return -1;
	}
	say_notice(
		"member %u has lost its memory, and is member %u from now on",
		config->self, identity->id);
	return 0;
}
