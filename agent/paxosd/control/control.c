// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "control/control.h"
#include "membership/election/election_driver.h"
#include "membership/health/health.h"
#include "membership/ram.h"
#include "peer/keys.h"
#include "runtime/progress.h"
#include "runtime/warnings.h"
#include "sync/replica.h"

_Static_assert(sizeof(((struct control_snapshot *)NULL)->error) ==
	       SNAPSHOT_ERROR_SIZE, "copied");

#define CLIENT_NS	1000000000ULL	/* that a client may take */

/*
 * The heart or standby thread's. It serves one client at a time, for a second at most, and
 * never waits for one.
 */
static struct {
	int listener;
	int client;
	uint64_t since;
} control = { .listener = -1, .client = -1 };

/* Nobody else takes it while the heart thread runs. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct control_lifecycle shown = { .version = CONTROL_VERSION };

void control_show(const char *state, const char *text)
{
	pthread_mutex_lock(&lock);
	snprintf(shown.state, sizeof(shown.state), "%s", state);
	if (text)
		snprintf(shown.text, sizeof(shown.text), "%s", text);
	pthread_mutex_unlock(&lock);
}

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

int control_open(uint32_t group)
{
	control.client = -1;
	control.listener = control_listen(group, CONTROL_AGENT);
	return control.listener < 0 ? -1 : 0;
}

static void end_client(void)
{
	if (control.client >= 0)
		close(control.client);
	control.client = -1;
}

void control_close(void)
{
	end_client();
	if (control.listener >= 0)
		close(control.listener);
	control.listener = -1;
}

int control_wait(uint64_t now)
{
	if (control.client >= 0 && now - control.since > CLIENT_NS)
		end_client();
	return control.client >= 0 ? control.client : control.listener;
}

/* A client that cannot take it at once does not get it. */
static void reply(const void *packet, size_t size)
{
	send(control.client, packet, size, MSG_DONTWAIT | MSG_NOSIGNAL);
}

static void copy_peer(struct control_peer *to, uint8_t id, uint64_t now)
{
	const struct detector *detector = &membership.detector;
	const struct detector_peer *peer = &detector->peers[id];
	const struct heartbeat *said = &transport.said[id];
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

static void answer_detector(uint64_t now)
{
	static struct control_detector packet;	/* too large for a stack */
	const uint64_t members = atomic_load(&transport.members);
	const struct detector *detector = &membership.detector;
	uint8_t id;

	packet.version = CONTROL_VERSION;
	packet.n = 0;
	packet.health = detector->health;
	packet.late = detector->late;
	packet.kernel_silence = election_driver_silence(&process.config) / 1000;
	packet.penalty = membership.penalty;
	packet.settings = detector->settings;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (id != process.config.self && members >> (id - 1) & 1)
			copy_peer(&packet.peers[packet.n++], id, now / 1000);
	reply(&packet, offsetof(struct control_detector, peers) +
		       packet.n * sizeof(packet.peers[0]));
}

bool control_trusts(int client)
{
	struct ucred peer;
	socklen_t length = sizeof(peer);

	return !getsockopt(client, SOL_SOCKET, SO_PEERCRED, &peer, &length) &&
	       (!peer.uid || peer.uid == geteuid());
}

static void answer_snapshot(bool take)
{
	static struct control_snapshot packet;	/* too large for a stack */
	struct snapshots *snapshots = &replica.snapshots;

	memset(&packet, 0, sizeof(packet));
	packet.version = CONTROL_VERSION;
	snprintf(packet.directory, sizeof(packet.directory), "%s",
		 process.config.state_directory);
	pthread_mutex_lock(&snapshots->lock);
	if (take && process.config.durability == PAXOS_NL_DURABILITY_MEMORY)
		snprintf(packet.error, sizeof(packet.error),
			 "there are no snapshots with Durability = memory");
	else if (take && control_trusts(control.client))
		snapshots->asked++;
	else
		packet.refused = take;
	packet.lost = atomic_load(&storage.state.lost);
	packet.asked = snapshots->asked;
	packet.done = snapshots->done;
	/* Read after done, so that a finished snapshot comes with its slot. */
	packet.slot = atomic_load(&snapshots->slot);
	packet.kept = atomic_load(&snapshots->kept);
	if (!packet.error[0])
		memcpy(packet.error, snapshots->error, sizeof(packet.error));
	pthread_mutex_unlock(&snapshots->lock);
	if (packet.asked != packet.done)
		quiet_tell(false);
	reply(&packet, sizeof(packet));
}

static void answer_keys(void)
{
	const uint64_t members = atomic_load(&transport.members);
	const struct keys here = keys_of(&process.config);
	struct control_group_keys packet = { .version = CONTROL_VERSION };
	struct control_group_key *member;
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		const struct heartbeat *said = &transport.said[id];
		const bool self = id == process.config.self;

		if (!self && !(members >> (id - 1) & 1))
			continue;
		member = &packet.members[packet.n++];
		member->id = id;
		member->heard = self || said->from;
		member->uses = self ? here.uses : said->host.key;
		member->also = self ? here.also : said->host.also;
	}
	reply(&packet, sizeof(packet));
}

static void answer_warnings(void)
{
	static struct control_warnings packet;	/* too large for a stack */

	warnings_list(&packet);
	reply(&packet, sizeof(packet));
}

static void answer_health(void)
{
	static struct control_health packet;	/* too large for a stack */

	if (health_answer(&packet))
		reply(&packet, sizeof(packet));
}

static void answer_ram(uint64_t now)
{
	struct control_ram packet;

	ram_list(now, &packet);
	reply(&packet, sizeof(packet));
}

static void answer_progress(void)
{
	struct control_progress packet;

	progress_list(&packet);
	reply(&packet, sizeof(packet));
}

static void answer_damage(void)
{
	const struct control_damage packet = {
		.version = CONTROL_VERSION,
		.found = atomic_load(&storage.disk.damaged),
		.repaired = atomic_load(&storage.disk.repaired),
	};

	reply(&packet, sizeof(packet));
}

static void answer_encryption(void)
{
	struct control_encryption packet;

	encryption_list(&packet);
	reply(&packet, sizeof(packet));
}

static void answer_lifecycle(void)
{
	struct control_lifecycle packet;

	pthread_mutex_lock(&lock);
	packet = shown;
	pthread_mutex_unlock(&lock);
	reply(&packet, sizeof(packet));
}

static void answer_trust(void)
{
	struct digests *digests = &replica.snapshots.digests;
	const struct control_trust packet = {
		.version = CONTROL_VERSION,
		.refused = !control_trusts(control.client),
		.disputed = atomic_load(&digests->disputed),
	};

	if (packet.disputed && !packet.refused) {
		atomic_store(&digests->trust, true);
		quiet_wake(QUIET_SNAPSHOT);
	}
	reply(&packet, sizeof(packet));
}

void control_serve(uint64_t now)
{
	struct control_request request;

	if (control.client < 0) {
		control.client = accept4(control.listener, NULL, NULL,
					  SOCK_CLOEXEC | SOCK_NONBLOCK);
		control.since = now;
		return;
	}
	if (recv(control.client, &request, sizeof(request), MSG_DONTWAIT) ==
		    sizeof(request) &&
	    request.version == CONTROL_VERSION &&
	    (!process.standby || request.what == CONTROL_WARNINGS ||
	     request.what == CONTROL_DAMAGE || request.what == CONTROL_ENCRYPTION ||
	     request.what == CONTROL_LIFECYCLE)) {
		if (request.what == CONTROL_LIFECYCLE)
			answer_lifecycle();
		if (request.what == CONTROL_ENCRYPTION)
			answer_encryption();
		if (request.what == CONTROL_DAMAGE)
			answer_damage();
		if (request.what == CONTROL_DETECTOR)
			answer_detector(now);
		if (request.what == CONTROL_GROUP_KEYS)
			answer_keys();
		if (request.what == CONTROL_WARNINGS)
			answer_warnings();
		if (request.what == CONTROL_HEALTH)
			answer_health();
		if (request.what == CONTROL_RAM)
			answer_ram(now);
		if (request.what == CONTROL_TRUST)
			answer_trust();
		if (request.what == CONTROL_PROGRESS)
			answer_progress();
		if (request.what == CONTROL_SNAPSHOT ||
		    request.what == CONTROL_SNAPSHOT_TAKE)
			answer_snapshot(request.what == CONTROL_SNAPSHOT_TAKE);
	}
	end_client();
}
