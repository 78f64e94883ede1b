// SPDX-License-Identifier: GPL-2.0
/* Heartbeats that leave: what they say, and where they go. */

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include "base/say.h"
#include "heartbeat/thread.h"
#include "membership/health/health.h"
#include "membership/ram.h"
#include "peer/route.h"

static bool send_second(struct heart *heart, uint8_t id, const void *bytes,
			size_t size)
{
	union address place;

	return links_agent(&process.config,
			   members_find(&heart->driver.state, id), &place) &&
	       !route_send(id, LINK_SECOND, &place, bytes, size);
}

static void send_one(struct heart *heart, const struct config_member *member,
		     struct heartbeat *heartbeat)
{
	struct challenge *challenge = &heart->senders[member->id].challenge;
	uint8_t bytes[HEARTBEAT_SIZE_MAX];
	char name[ADDRESS_NAME_SIZE];
	uint64_t count;
	bool sent;
	size_t size;

	heartbeat->to = member->id;
	heartbeat->challenge = challenge_own(challenge);
	if (!heartbeat->answer)
		heartbeat->echo = challenge->theirs;
	heartbeat->count = ++heart->sent[member->id];
	subsystem_announce(&replica.snapshots, heartbeat->count, heartbeat->host.subsystem);
	size = heartbeat_pack(bytes, heartbeat, &heart->filter);
	sent = send_second(heart, member->id, bytes, size);
	if (!route_send(member->id, LINK_FIRST, &member->heartbeat, bytes, size) || sent)
		return;
	/* If the other host has no agent, that is no fault of this one. */
	if (errno == ECONNREFUSED || errno == EAGAIN || errno == EINTR)
		return;
	if (heart_complain(&heart->unsent[member->id], &count))
		say_about(LOG_WARNING, SAY(.peer = member->id),
			  "cannot send heartbeats to member %u at %s: %s (%" PRIu64
			  " of them)",
			  member->id, address_name(&member->heartbeat, name),
			  strerror(errno), count);
}

/* Send a heartbeat of @kind to the members of @set. @echo: it answers this challenge. */
static void tell_with(struct heart *heart, uint64_t set, uint8_t kind, uint64_t echo)
{
	const struct config *config = &process.config;
	const struct group_state *state = &heart->driver.state;
	const struct group_member *self = members_find(state, config->self);
	const uint64_t now = agent_now();
	struct heartbeat heartbeat = {
		.from = config->self,
		.group = config->group,
		/* Then the heartbeats of an earlier generation count as replays. */
		.life = ((uint64_t)membership.generation << 32) + storage.wal.lives,
		.incarnation = state->incarnation,
		.commit = state->commit,
		.applied = state->applied,
		.stored = wal_index_chosen(&storage.index),
		.epoch = state->epoch,
		.writing = storage_writing(now),
		.late = heart->late / NS_PER_US,
		.echo = echo,
		.answer = echo,
		.saves = atomic_load(&replica.snapshots.saving),
		.host = {
			.levels = heart_levels(state),
			.level = state->level,
			.encryption = 1 + config->encryption,
			.kernel_encrypts = state->knows_encryption,
			.key = heart->keys.uses,
			.also = heart->keys.also,
			.ram = ram_mib(),
			.instance = self ? self->instance : 0,
		},
	};
	const struct vitals *vitals = set == ~0ULL ? health_beat(state, heart->suspected, now) :
						     health_own();
	unsigned int i;

	if (vitals)
		heartbeat.vitals = *vitals;
	memcpy(heartbeat.host.build, state->build, sizeof(state->build));
	heartbeat.readiness = readiness_own(state);

	/*
	 * While this host waits to be added, nobody knows it. A member that it hears does,
	 * and must learn if it sends plain traffic, or their kernels may never talk.
	 */
	if (!state->epoch)
		set &= encryption_at_odds();
	if (!set)
		return;
	/* Without its log it cannot vote: let the others count it as down. */
	if (atomic_load(&storage.state.lost))
		return;
	if (kind == ELECTION_BEAT && !echo)
		digests_announce(&replica.snapshots.digests, state->voters, now,
				 &heartbeat.digests);
	for (i = 0; i < heart->members.n; i++) {
		const struct config_member *member = &heart->members.list[i];
		const struct config_member host = {
			.id = member->id,
			.heartbeat = *sender_address(&heart->senders[member->id],
						     now),
		};

		if (member->id == config->self || !host.heartbeat.any.sa_family ||
		    !(set & 1ULL << (member->id - 1)))
			continue;
		heartbeat.to = member->id;
		heartbeat.durable = state->untold & 1ULL << (member->id - 1) ?
				    0 : state->durable;
		election_driver_fill(&heart->driver, kind, &heartbeat);
		if (membership.wants && readiness_suffices(state, &heartbeat) &&
		    !(state->voters & 1ULL << (config->self - 1)))
			heartbeat.word.flags |= HEARTBEAT_WANTS;
		heartbeat.host.sighting = sighting_make(heart, member->id);
		send_one(heart, &host, &heartbeat);
	}
}

void heart_tell(struct heart *heart, uint64_t set, uint8_t kind)
{
	tell_with(heart, set, kind, 0);
}

void heart_answer(struct heart *heart, uint8_t id, uint64_t challenge)
{
	tell_with(heart, 1ULL << (id - 1), ELECTION_BEAT, challenge);
}
