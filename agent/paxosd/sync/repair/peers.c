// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include "base/wrong.h"
#include "kernel/members.h"
#include "membership/admission/heard.h"
#include "peer/keys.h"
#include "peer/route.h"
#include "snapshot/configuration.h"
#include "storage/machine.h"
#include "sync/repair/peers.h"

#define PATIENCE_MS	10000
#define CONNECT_MS	2000
#define NEAR_SLOTS	1024	/* cheaper to receive than a new connection */
#define BEATS_MAX	4096	/* read in one round */

static uint64_t bit(unsigned int id)
{
	return 1ULL << (id - 1);
}

int peers_open(struct peers *peers)
{
	const struct config *config = &process.config;

	memset(peers, 0, sizeof(*peers));
	peers->client = (struct log_client){
		.party = { .group = config->group, .self = config->self, .members = ~0ULL },
		.learn = { .netlink = &peers->netlink, .group = config->group },
		.fd = -1,
		.error = peers->error,
		.buffer = malloc(FRAME_ROOM + FRAME_SIZE_MAX),
	};
	if (!peers->client.buffer)
		return wrong(peers->error, sizeof(peers->error), "out of memory");
	if (netlink_open(&peers->netlink))
		return wrong(peers->error, sizeof(peers->error), "%s", peers->netlink.error);
	return 0;
}

void peers_close(struct peers *peers)
{
	netlink_close(&peers->netlink);
	free(peers->client.buffer);
}

void peers_find(struct peers *peers, const struct group_state *state, const struct mend *mend)
{
	const struct config *config = &process.config;
	union address kernels[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t logged = 0;
	unsigned int i;

	peers->placed = 0;
	for (i = 0; i < state->n_members; i++)
		peers->placed |= bit(state->members[i].id);
	if (state->state != PAXOS_NL_STATE_RUNNING)
		logged = configuration_addresses(kernels, mend->config.value, mend->config.length,
						 false) ?:
			 configuration_addresses(kernels, mend->base.bytes, mend->base.length, true);
	for (i = 1; i <= PAXOS_NL_MEMBERS_MAX; i++)
		if (logged & bit(i) && kernels[i].any.sa_family)
			members_agent(config, i, &kernels[i], &peers->logged[i]);
	peers->placed &= ~bit(config->self);
	peers->members = (logged ?: peers->placed) & ~bit(config->self);
}

static bool greet_at(struct peers *peers, uint8_t id, const union address *address)
{
	struct log_client *client = &peers->client;

	client->learn.from = id;
	client->address = address;
	client->patience = CONNECT_MS;
	if (connection_open(client) || connection_greet(client)) {
		connection_close(client);
		return false;
	}
	client->patience = PATIENCE_MS;
	peers->found[id] = address;
	return true;
}

/* The file may know of a member that the intact records do not, or the other way round. */
static bool greet(struct peers *peers, uint8_t id)
{
	const union address *logged = &peers->logged[id], *heard = &peers->heard[id];
	const uint64_t pinned = process.config.roaming == PAXOS_NL_ROAMING_NO ?
				peers->placed | peers->members : 0;

	if (peers->found[id] && greet_at(peers, id, peers->found[id]))
		return true;
	peers->found[id] = NULL;
	return (peers->placed & bit(id) && greet_at(peers, id, NULL)) ||
	       (peers->members & bit(id) && logged->any.sa_family && greet_at(peers, id, logged)) ||
	       (peers->named & ~pinned & bit(id) && heard->any.sa_family && greet_at(peers, id, heard));
}

static enum end ask(struct log_client *client, uint8_t type, uint64_t slot, struct frame *answer)
{
	return connection_send(client, type, frame_put_slot(frame_payload(client->buffer), slot)) ?:
	       connection_receive(client, answer);
}

static void take_base(struct peers *peers, uint64_t wanted)
{
	struct wal_base *trimmed = &peers->trimmed;
	const uint8_t *bytes;
	struct frame frame;
	uint32_t length;
	uint64_t slot;

	if (ask(&peers->client, FRAME_BEGIN, 1, &frame) || frame.type != FRAME_SNAPSHOT ||
	    frame_get_snapshot(&frame, &slot, &bytes, &length) || slot < wanted ||
	    (trimmed->slot && trimmed->slot <= slot))
		return;
	trimmed->slot = slot;
	trimmed->length = length;
	memcpy(trimmed->bytes, bytes, length);
}

static int take_value(void *mend, const struct record *record)
{
	return record->slot == mend_wanted(mend) ? mend_give(mend, record) : 0;
}

/* Returns 0, or -1 if the values cannot be kept. */
static int fetch(struct peers *peers, struct mend *mend)
{
	struct log_client *client = &peers->client;
	uint64_t next = mend_wanted(mend), first, goal, wanted;
	struct frame frame;
	uint32_t count;
	enum end end;

	end = ask(client, FRAME_ASK, next, &frame);
	while (!end && frame.type == FRAME_VALUES) {
		if (frame_get_values(&frame, &first, &goal, &count) || first != next)
			return 0;
		if (frame_visit_values(&frame, take_value, mend))
			return -1;
		next += count;
		wanted = mend_wanted(mend);
		if (!wanted || wanted > next + NEAR_SLOTS)
			return 0;
		end = connection_receive(client, &frame);
	}
	if (!end && frame.type == FRAME_TRIMMED)
		take_base(peers, mend_wanted(mend));
	else if (!end && frame.type == FRAME_END)
		peers->answered |= bit(client->learn.from);
	return 0;
}

int peers_fetch(struct peers *peers, struct mend *mend)
{
	const uint64_t wanted = mend_wanted(mend);
	unsigned int i, id;
	int result;

	peers->answered = 0;
	peers->trimmed.slot = 0;
	for (i = 0; i < PAXOS_NL_MEMBERS_MAX; i++) {
		id = (peers->start + i) % PAXOS_NL_MEMBERS_MAX + 1;
		if (!greet(peers, id))
			continue;
		result = fetch(peers, mend);
		connection_close(&peers->client);
		if (result || mend_wanted(mend) != wanted) {
			peers->start = id - 1;
			return result ?: 1;
		}
	}
	if (!peers->answered && !peers->trimmed.slot && process.standby)
		peers_discover(peers);
	return 0;
}

/*
 * The lost end may have added a member, or moved one. A recorded heartbeat does no harm:
 * the member must still answer over TCP.
 */
static void listen_for_members(struct peers *peers)
{
	struct heartbeat_filter filter =
		heartbeat_any_member(process.config.group, process.config.self);
	struct heartbeat heartbeat;
	union address from;
	int i, reason = 0;

	keys_filter(&process.config, &filter);
	for (i = 0; i < BEATS_MAX && reason >= 0; i++) {
		reason = route_receive(transport.heart_socket, &filter, &heartbeat, &from);
		if (reason == HEARTBEAT_FINE || reason == HEARTBEAT_PLAIN)
			peers->heard[heartbeat.from] = from;
	}
}

bool peers_discover(struct peers *peers)
{
	unsigned int id;

	/* A log that never had another member may be a second history: see agent_forked(). */
	if (!peers->members && !machine_is_recorded() && !heard_any_other())
		return false;
	listen_for_members(peers);
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (peers->heard[id].any.sa_family)
			peers->named |= bit(id);
	return peers->named;
}

const char *peers_bound(struct peers *peers, struct wal_reach *reach)
{
	struct bound *bound = &peers->bound;
	struct frame frame;
	unsigned int id;

	/* Otherwise the heart thread reads that socket. */
	if (process.standby)
		listen_for_members(peers);
	bound->answered = 0;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		if (!greet(peers, id))
			continue;
		if (!ask(&peers->client, FRAME_HOW_FAR, 1, &frame) &&
		    !frame_get_reach(&frame, &bound->answers[id])) {
			bound->answered |= bit(id);
			peers->named |= bound->answers[id].members;
		}
		connection_close(&peers->client);
	}
	if (!bound->answered && process.standby)
		peers_discover(peers);
	return bound_by_members(bound, peers->client.party.self, reach);
}
