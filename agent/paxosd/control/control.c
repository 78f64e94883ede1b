// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "agent.h"
#include "base/progress.h"
#include "base/warnings.h"
#include "membership/ram.h"
#include "peer/keys.h"
#include "standby.h"

_Static_assert(sizeof(((struct control_snapshot *)NULL)->error) ==
	       SNAPSHOT_ERROR_SIZE, "copied");

#define CLIENT_NS	1000000000ULL	/* that a client may take */

int control_listen(uint32_t group, const char *what)
{
	struct sockaddr_un address;
	const socklen_t size = control_address(&address, group, what);
	const int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC |
			      SOCK_NONBLOCK, 0);

	if (fd >= 0 &&
	    (bind(fd, (struct sockaddr *)&address, size) || listen(fd, 8))) {
		const int error = errno;

		close(fd);
		errno = error;
		return -1;
	}
	return fd;
}

int control_open(struct control *control, uint32_t group)
{
	control->client = -1;
	control->listener = control_listen(group, CONTROL_AGENT);
	return control->listener < 0 ? -1 : 0;
}

static void end_client(struct control *control)
{
	if (control->client >= 0)
		close(control->client);
	control->client = -1;
}

void control_close(struct control *control)
{
	end_client(control);
	if (control->listener >= 0)
		close(control->listener);
	control->listener = -1;
}

int control_wait(struct control *control, uint64_t now)
{
	if (control->client >= 0 && now - control->since > CLIENT_NS)
		end_client(control);
	return control->client >= 0 ? control->client : control->listener;
}

static void copy_peer(struct control_peer *to, const struct agent *agent,
		      uint8_t id, uint64_t now)
{
	const struct detector *detector = &agent->detector;
	const struct detector_peer *peer = &detector->peers[id];
	const struct heartbeat *said = &agent->said[id];
	const uint64_t since = peer->life ? peer->heard : peer->since;
	const uint32_t gaps = peer->n < CONTROL_GAPS ? peer->n : CONTROL_GAPS;
	uint32_t i;

	*to = (struct control_peer) {
		.id = id,
		.suspected = detector_suspects(detector, id, now),
		.heard = !!peer->life,
		.timeout = detector_timeout(detector, id),
		.n = peer->n,
		.silence = now > since ? now - since : 0,
		.arrivals = peer->arrivals,
		.mistakes = peer->mistakes,
		.failures = peer->failures,
		.late = peer->late,
		.phi = detector_phi(detector, id, now),
		.threshold = peer->threshold,
		.mean = peer->mean,
		.deviation = peer->deviation,
		.applied = said->applied,
		.epoch = said->epoch,
		.agent_late = said->late,
	};
	for (i = 0; i < gaps; i++)
		to->gaps[i] = peer->gaps[(peer->next + DETECTOR_WINDOW - gaps +
					  i) % DETECTOR_WINDOW];
}

static void answer(struct agent *agent, uint64_t now)
{
	static struct control_detector packet;	/* too large for a stack */
	const uint64_t members = atomic_load(&agent->members);
	const struct detector *detector = &agent->detector;
	uint8_t id;

	packet.version = CONTROL_VERSION;
	packet.n = 0;
	packet.health = detector->health;
	packet.late = detector->late;
	packet.kernel_silence = heart_kernel_silence(&agent->config) / 1000;
	packet.penalty = agent->penalty;
	packet.settings = detector->settings;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (id != agent->config.self && members >> (id - 1) & 1)
			copy_peer(&packet.peers[packet.n++], agent, id,
				  now / 1000);
	/* A client that cannot take it at once does not get it. */
	send(agent->control.client, &packet,
	     offsetof(struct control_detector, peers) +
	     packet.n * sizeof(packet.peers[0]), MSG_DONTWAIT | MSG_NOSIGNAL);
}

bool control_trusts(int client)
{
	struct ucred peer;
	socklen_t length = sizeof(peer);

	return !getsockopt(client, SOL_SOCKET, SO_PEERCRED, &peer, &length) &&
	       (!peer.uid || peer.uid == geteuid());
}

static void answer_snapshot(struct agent *agent, bool take)
{
	static struct control_snapshot packet;	/* too large for a stack */
	struct snapshots *snapshots = &agent->snapshots;
	const int client = agent->control.client;

	memset(&packet, 0, sizeof(packet));
	packet.version = CONTROL_VERSION;
	snprintf(packet.directory, sizeof(packet.directory), "%s",
		 agent->config.state_directory);
	pthread_mutex_lock(&snapshots->lock);
	if (take && agent->config.durability == PAXOS_NL_DURABILITY_MEMORY)
		snprintf(packet.error, sizeof(packet.error),
			 "there are no snapshots with Durability = memory");
	else if (take && control_trusts(client))
		snapshots->asked++;
	else
		packet.refused = take;
	packet.lost = atomic_load(&agent->state.lost);
	packet.asked = snapshots->asked;
	packet.done = snapshots->done;
	/* Read after done, so that a finished snapshot comes with its slot. */
	packet.slot = atomic_load(&snapshots->slot);
	packet.kept = atomic_load(&snapshots->kept);
	if (!packet.error[0])
		memcpy(packet.error, snapshots->error, sizeof(packet.error));
	pthread_mutex_unlock(&snapshots->lock);
	if (packet.asked != packet.done)
		quiet_tell(agent, false);
	send(client, &packet, sizeof(packet), MSG_DONTWAIT | MSG_NOSIGNAL);
}

static void answer_keys(struct agent *agent)
{
	const uint64_t members = atomic_load(&agent->members);
	const struct keys here = keys_of(&agent->config);
	struct control_group_keys packet = { .version = CONTROL_VERSION };
	struct control_group_key *member;
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		const struct heartbeat *said = &agent->said[id];
		const bool self = id == agent->config.self;

		if (!self && !(members >> (id - 1) & 1))
			continue;
		member = &packet.members[packet.n++];
		member->id = id;
		member->heard = self || heartbeat_host_known(said);
		member->uses = self ? here.uses : said->host.key;
		member->also = self ? here.also : said->host.also;
	}
	send(agent->control.client, &packet, sizeof(packet),
	     MSG_DONTWAIT | MSG_NOSIGNAL);
}

static void answer_warnings(struct agent *agent)
{
	static struct control_warnings packet;	/* too large for a stack */

	warnings_list(&packet);
	send(agent->control.client, &packet, sizeof(packet),
	     MSG_DONTWAIT | MSG_NOSIGNAL);
}

static void answer_ram(struct agent *agent, uint64_t now)
{
	struct control_ram packet;

	ram_list(agent, now, &packet);
	send(agent->control.client, &packet, sizeof(packet),
	     MSG_DONTWAIT | MSG_NOSIGNAL);
}

static void answer_progress(struct agent *agent)
{
	struct control_progress packet;

	progress_list(&packet);
	send(agent->control.client, &packet, sizeof(packet),
	     MSG_DONTWAIT | MSG_NOSIGNAL);
}

static void answer_damage(struct agent *agent)
{
	const struct control_damage packet = {
		.version = CONTROL_VERSION,
		.found = atomic_load(&agent->disk.damaged),
		.repaired = atomic_load(&agent->disk.repaired),
	};

	send(agent->control.client, &packet, sizeof(packet),
	     MSG_DONTWAIT | MSG_NOSIGNAL);
}

static void answer_encryption(struct agent *agent)
{
	struct control_encryption packet;

	encryption_list(agent, &packet);
	send(agent->control.client, &packet, sizeof(packet), MSG_DONTWAIT | MSG_NOSIGNAL);
}

static void answer_lifecycle(struct agent *agent)
{
	struct control_lifecycle packet;

	standby_report(&packet);
	send(agent->control.client, &packet, sizeof(packet), MSG_DONTWAIT | MSG_NOSIGNAL);
}

static void answer_trust(struct agent *agent)
{
	struct digests *digests = &agent->snapshots.digests;
	const struct control_trust packet = {
		.version = CONTROL_VERSION,
		.refused = !control_trusts(agent->control.client),
		.disputed = atomic_load(&digests->disputed),
	};

	if (packet.disputed && !packet.refused) {
		atomic_store(&digests->trust, true);
		quiet_wake(agent, QUIET_SNAPSHOT);
	}
	send(agent->control.client, &packet, sizeof(packet),
	     MSG_DONTWAIT | MSG_NOSIGNAL);
}

void control_serve(struct agent *agent, uint64_t now)
{
	struct control *control = &agent->control;
	struct control_request request;

	if (control->client < 0) {
		control->client = accept4(control->listener, NULL, NULL,
					  SOCK_CLOEXEC | SOCK_NONBLOCK);
		control->since = now;
		return;
	}
	if (recv(control->client, &request, sizeof(request), MSG_DONTWAIT) ==
		    sizeof(request) &&
	    request.version == CONTROL_VERSION &&
	    (!agent->standby || request.what == CONTROL_WARNINGS ||
	     request.what == CONTROL_DAMAGE || request.what == CONTROL_ENCRYPTION ||
	     request.what == CONTROL_LIFECYCLE)) {
		if (request.what == CONTROL_LIFECYCLE)
			answer_lifecycle(agent);
		if (request.what == CONTROL_ENCRYPTION)
			answer_encryption(agent);
		if (request.what == CONTROL_DAMAGE)
			answer_damage(agent);
		if (request.what == CONTROL_DETECTOR)
			answer(agent, now);
		if (request.what == CONTROL_GROUP_KEYS)
			answer_keys(agent);
		if (request.what == CONTROL_WARNINGS)
			answer_warnings(agent);
		if (request.what == CONTROL_RAM)
			answer_ram(agent, now);
		if (request.what == CONTROL_TRUST)
			answer_trust(agent);
		if (request.what == CONTROL_PROGRESS)
			answer_progress(agent);
		if (request.what == CONTROL_SNAPSHOT ||
		    request.what == CONTROL_SNAPSHOT_TAKE)
			answer_snapshot(agent,
					request.what == CONTROL_SNAPSHOT_TAKE);
	}
	end_client(control);
}
