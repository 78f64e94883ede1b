// SPDX-License-Identifier: GPL-2.0
/* Heartbeats that come: which are believed, and who is told. */

#include <inttypes.h>
#include "base/say.h"
#include "heartbeat/thread.h"
#include "membership/health/health.h"
#include "membership/health/vitals.h"
#include "peer/route.h"
#include "runtime/warnings.h"
#include "snapshot/configuration.h"

#define SAY_AGAIN_NS	60000000000ULL	/* until the same warning */

bool heart_complain(struct complaint *complaint, uint64_t *count)
{
	const uint64_t now = agent_now();

	complaint->count++;
	if (complaint->last && now - complaint->last < SAY_AGAIN_NS)
		return false;
	*count = complaint->count;
	complaint->last = now;
	complaint->count = 0;
	return true;
}

uint8_t heart_levels(const struct group_state *state)
{
	const uint8_t own = configuration_level() + 1;
	const uint8_t kernel = state->levels ? state->levels : 1;

	return kernel < own ? kernel : own;
}

/*
 * The group may have agreed on a feature level that this build does not know. Then
 * it cannot read the log any further.
 */
static bool too_old(struct heart *heart, const struct heartbeat *heartbeat)
{
	const struct group_state *state = &heart->driver.state;
	const uint8_t levels = heart_levels(state);

	/*
	 * The kernel names its level only in this member's own entry. A joining
	 * host has none while it replays the epochs before it was added.
	 */
	if (!members_find(state, process.config.self) ||
	    heartbeat->host.level < levels)
		return false;
	process.refuses = true;
	agent_fail_as(SAY(.event = SAY_TOO_OLD, .peer = heartbeat->from),
		      "this build of paxos is too old for group %u: its members have agreed on feature level %u, and this host knows levels up to %u. Install the build that the others have (member %u: %s), and start paxosd again",
		      process.config.group, heartbeat->host.level, levels - 1,
		      heartbeat->from, heartbeat->host.build);
	return true;
}

static void note(struct heart *heart, const struct heartbeat *heartbeat)
{
	const uint8_t id = heartbeat->from;

	transport.said[id] = *heartbeat;
	subsystem_hear(&replica.snapshots, heartbeat->host.subsystem);
	heart->heard[id] = agent_now();
	if (heartbeat->saves)
		atomic_store(&replica.snapshots.other_saves, heart->heard[id]);
	digests_hear(&replica.snapshots.digests, id, &heartbeat->digests, heart->heard[id]);
	atomic_store(&transport.stored[id], heartbeat->stored + 1);
	if (heartbeat->life >> 32 == atomic_load(&membership.heard_of[id]) &&
	    heartbeat->durable > atomic_load(&membership.heard[id]))
		atomic_store(&membership.heard[id], heartbeat->durable);
	if (challenge_in_turn(&heart->senders[id].challenge, heartbeat))
		detector_heard(&membership.detector, id, heartbeat->life,
			       heart->heard[id] / NS_PER_US);
	heart->news = true;
	health_hear(heartbeat, &heart->driver.state, heart->suspected, heart->heard[id]);
	if (heartbeat->word.flags & HEARTBEAT_WANTS &&
	    readiness_suffices(&heart->driver.state, heartbeat))
		replacement_wants(&heart->replacement.replacement, id,
				  heart->heard[id]);
	election_driver_hear(&heart->driver, heartbeat);
}

static void drop(struct heart *heart, enum heartbeat_drop reason,
		 const union address *address)
{
	char name[ADDRESS_NAME_SIZE];
	uint64_t count;

	if (heart_complain(&heart->drops[reason], &count))
		say_warning("a datagram from %s is not a heartbeat for this member: %s (%" PRIu64
			    " of these)",
			    address_name(address, name),
			    heartbeat_drop_name(reason), count);
}

/* It counts as down, and so keeps the level where it is. The kernel does not serve it either. */
static void refuse_outdated(struct heart *heart, uint8_t id)
{
	uint64_t count;

	if (heart_complain(&heart->outdated[id], &count))
		say_about(LOG_WARNING, SAY(.peer = id),
			  "member %u is not served, because its agent or its loaded module is older than 1.6: upgrade that host, and reboot it. See upgrade.md",
			  id);
}

/* Another host than member @id has sent a heartbeat from @address. */
static void hear_other(struct heart *heart, uint8_t id,
		       const union address *address)
{
	const struct group_state *state = &heart->driver.state;
	const struct group_member *member = members_find(state, id);
	char name[ADDRESS_NAME_SIZE], real[ADDRESS_NAME_SIZE];
	union address used = heart->senders[id].expected;
	const bool twin = address_same(address, &used) && !heart->senders[id].other_barred;

	if ((!twin && state->heard[id] >= GROUP_SILENT_MS) ||
	    !sender_lasts(&heart->senders[id], agent_now()))
		return;
	heart->copy_heard = agent_now();
	if (twin) {
		warning_caution(WARNING_SECOND_HOST,
				"two hosts with the address %s claim to be member %u. Switch the copy off",
				address_name(address, name), id);
		return;
	}
	if (member && member->link == LINK_SECOND)
		links_agent(&process.config, member, &used);
	warning_caution(WARNING_SECOND_HOST,
			"a second host at %s claims to be member %u, and is ignored while %s answers. If it is a copy, stop it; if the member has moved, run paxosctl group del %u on the old host",
			address_name(address, name), id, address_name(&used, real),
			process.config.group);
}

/* An authentic heartbeat came from @address. */
static void hear_from(struct heart *heart, struct heartbeat *heartbeat,
		      const union address *address)
{
	const struct group_state *state = &heart->driver.state;
	const uint8_t id = heartbeat->from;
	const bool answers = state->heard[id] < GROUP_SILENT_MS;
	struct sender *sender = &heart->senders[id];
	const uint64_t now = agent_now();

	switch (sender_judge(sender, members_find(state, id), heartbeat, address,
			     now)) {
	case SENDER_REPLAY:	/* networks repeat and reorder datagrams */
		sender_reconsider(sender, heartbeat, now);
		return;
	case SENDER_OTHER:
		hear_other(heart, id, address);
		return;
	case SENDER_UNPROVEN:
		if (!answers)
			return;
		__attribute__((fallthrough));
	case SENDER_NEW:
		/* Believe nothing that could stop a member. */
		heartbeat->durable = 0;
		heartbeat->checksum = 0;
		heartbeat->mark = 0;
		heartbeat->host.level = 0;
		heartbeat->digests.name[0] = '\0';
		break;
	case SENDER_MEMBER:
		sighting_hear(heart, &heartbeat->host.sighting);
		break;
	}
	if (challenge_learn(&sender->challenge, heartbeat))
		heart_answer(heart, id, heartbeat->challenge);
	if (heartbeat->life >> 32 >= atomic_load(&membership.heard_of[id]) &&
	    !too_old(heart, heartbeat))
		note(heart, heartbeat);
}

/* @heartbeat may be a recording: have its source send one that cannot be. */
static void challenge_source(struct heart *heart, enum link link,
			     const struct heartbeat *heartbeat, const union address *address)
{
	struct sender *sender = &heart->senders[heartbeat->from];
	const enum challenge_path path = link == LINK_SECOND ? CHALLENGE_SECOND_LINK :
		address_same(address, &sender->expected) ? CHALLENGE_FIRST_LINK :
							   CHALLENGE_ELSEWHERE;
	const struct heartbeat bare = {
		.from = heart->filter.self,
		.to = heartbeat->from,
		.group = heartbeat->group,
		.challenge = challenge_raise(&sender->challenge, heartbeat, path,
					     agent_now()),
	};
	uint8_t bytes[HEARTBEAT_SIZE_MAX];
	size_t size;

	if (!bare.challenge)
		return;
	/* A member that refuses plain traffic must be heard, so that status can say so. */
	size = heartbeat->encrypted ? heartbeat_encrypt(bytes, &bare, heart->filter.cipher) :
				      heartbeat_pack(bytes, &bare, &heart->filter);
	/* If it is lost, the next heartbeat causes another. */
	route_send(bare.to, link, address, bytes, size);
}

/* The same on @link. The kernel knows at the end of which links the member is. */
static void hear_on(struct heart *heart, enum link link,
		    struct heartbeat *heartbeat, const union address *address)
{
	const uint8_t id = heartbeat->from;
	const struct group_member *member = members_find(&heart->driver.state, id);
	const bool barred = member && member->links_barred & 1 << link;
	struct sender *sender = &heart->senders[id];
	union address second;

	if (link == LINK_SECOND &&
	    (!links_agent(&process.config, member, &second) ||
	     !address_same(address, &second)))
		return;
	if (!heartbeat->count) {
		if (heartbeat->challenge)
			heart_answer(heart, id, heartbeat->challenge);
		else if (sender_judge_waiting(sender, address, agent_now()))
			hear_other(heart, id, address);
		return;
	}
	if (heartbeat_is_outdated(heartbeat)) {
		refuse_outdated(heart, id);
		return;
	}
	/* Even one that echoes an outdated challenge was not lost. */
	if (heartbeat->life == transport.said[id].life)
		vitals_count(link, heartbeat);
	if (!challenge_is_met(&sender->challenge, heartbeat)) {
		challenge_source(heart, link, heartbeat, address);
		return;
	}
	if (link == LINK_SECOND)
		heart->has_second |= 1ULL << (id - 1);
	links_hear(&transport.links, id, link, agent_now());
	if (!barred)
		hear_from(heart, heartbeat,
			  link == LINK_FIRST ? address : &sender->expected);
	else if (sender_judge_barred(sender, member, heartbeat, address, agent_now()))
		hear_other(heart, id, address);
	/* A member that has lost its memory answers on no link. */
	else if (link == LINK_FIRST && !member->links_up)
		hear_from(heart, heartbeat, address);
}

void heart_receive(struct heart *heart, enum link link)
{
	const int fd = link == LINK_FIRST ? transport.heart_socket :
					    transport.links.heart_socket;
	struct heartbeat heartbeat;
	union address address;
	unsigned int i;
	int reason;

	for (i = 0; i < ROUTE_RECEIVE_MAX; i++) {
		reason = route_receive(fd, &heart->filter, &heartbeat, &address);
		if (reason < 0)
			return;
		/* These are authentic, and even a recording proves that its epoch has existed. */
		if ((reason == HEARTBEAT_FINE || reason == HEARTBEAT_MEMBER) &&
		    heartbeat.to == heart->filter.self && heartbeat.epoch > membership.epoch_heard)
			membership.epoch_heard = heartbeat.epoch;
		if (reason == HEARTBEAT_PLAIN) {
			transport.encryption.refused++;
			transport.encryption.last[heartbeat.from] = agent_now();
		}
		if (reason == HEARTBEAT_FINE)
			hear_on(heart, link, &heartbeat, &address);
		else
			drop(heart, reason, &address);
	}
}
