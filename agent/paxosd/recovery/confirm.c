// SPDX-License-Identifier: GPL-2.0
/*
 * Law 3: a host that joined without getting a generation may have the id of one that has
 * voted. So its kernel does not get the key until the host has a generation, or the others
 * say that it needs none: see set_group().
 */

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>
#include "agent.h"
#include "challenge.h"
#include "common/say.h"
#include "keys.h"
#include "recovery/claim.h"
#include "recovery/configuration.h"
#include "recovery/generation.h"
#include "route.h"
#include "systemd.h"

#define AGAIN_MS	500
#define TELL_NS		60000000000ULL

/* A recording from before level 5 must not count. */
static struct challenge challenge;

/* An agent tells its level only to members that it has heard. */
static void answer(struct agent *agent, const struct heartbeat_filter *filter,
		   const struct heartbeat *heard, const union address *address)
{
	static uint64_t sent;
	const struct heartbeat heartbeat = {
		.from = filter->self,
		.to = heard->from,
		.group = filter->group,
		.life = agent->wal.lives,
		.count = ++sent,
		.challenge = challenge_own(&challenge),
		.echo = heard->challenge,
		.answer = heard->challenge,
		.word.flags = HEARTBEAT_PROVES,
	};
	uint8_t bytes[HEARTBEAT_SIZE_MAX];

	route_send(agent, heard->from, LINK_FIRST, address, bytes,
		   heartbeat_pack(bytes, &heartbeat, filter, heartbeat.echo));
}

/* Does a heartbeat say that the group has no generations? Then it may do without TCP. */
static bool hears_low_level(struct agent *agent, const struct heartbeat_filter *filter)
{
	struct heartbeat heartbeat;
	union address address;
	unsigned int i;
	int reason;

	for (i = 0; i < ROUTE_RECEIVE_MAX; i++) {
		reason = route_receive(agent->heart_socket, filter, &heartbeat, &address);
		if (reason < 0)
			break;
		if (reason != HEARTBEAT_FINE || heartbeat.word.flags & HEARTBEAT_LOST)
			continue;
		/* A build without challenges has no generations, and may never tell a level. */
		if (heartbeat.epoch && !(heartbeat.word.flags & HEARTBEAT_PROVES))
			return true;
		if (!heartbeat.count || !heartbeat_host_known(&heartbeat) ||
		    !challenge_is_met(&challenge, &heartbeat, &address, agent_now()))
			answer(agent, filter, &heartbeat, &address);
		/* A sender that has a generation may be replaying the epochs of a lower level. */
		else if (heartbeat.epoch && !(heartbeat.life >> 32) &&
			 !configuration_has_generations(heartbeat.host.level))
			return true;
	}
	return false;
}

static bool is_settled(const struct claim *claim)
{
	return claim->verdict == CLAIM_TOO_OLD || claim->verdict >= CLAIM_UNUSED;
}

/* Answer paxosctl for a while. True: a signal to end came; SIGHUP is ignored. */
static bool rest(struct agent *agent)
{
	const uint64_t end = agent_now() + AGAIN_MS * 1000000ULL;
	struct pollfd events[] = {
		{ .fd = agent->signals, .events = POLLIN },
		{ .events = POLLIN },
	};
	struct signalfd_siginfo signal;
	uint64_t now;

	while ((now = agent_now()) < end) {
		events[1].fd = control_wait(&agent->control, now);
		if (poll(events, 2, (end - now) / 1000000 + 1) <= 0)
			continue;
		if (events[0].revents && read(agent->signals, &signal, sizeof(signal)) > 0 &&
		    signal.ssi_signo != SIGHUP)
			return true;
		if (events[1].revents)
			control_serve(agent, agent_now());
	}
	return false;
}

/* Returns false if a signal to end came. */
static bool await_answer(struct agent *agent, struct claim *claim)
{
	static const char waits[] = "has joined, and waits for an answer from its group";
	const struct config *config = &agent->config;
	struct heartbeat_filter filter = {
		.group = config->group,
		.self = config->self,
		.members = ~0ULL,
	};
	uint64_t tell = 0;

	keys_filter(config, &filter);
	while (!is_settled(claim)) {
		if (agent_now() >= tell) {
			say_warning("member %u takes no part until its group says whether this id has voted (%s). %s",
				    config->self, claim->reason, claim_remedy(claim));
			tell = agent_now() + TELL_NS;
		}
		systemd_waits(waits);
		if (rest(agent))
			return false;
		if (claim->verdict <= CLAIM_STRANGER && hears_low_level(agent, &filter))
			claim->verdict = CLAIM_TOO_OLD;
		else if (!claim_await(agent, claim, waits, CLAIM_GLANCES))
			return false;
	}
	return true;
}

static int settle(struct agent *agent, const struct claim *claim)
{
	if (claim->verdict == CLAIM_GRANTED)
		return generation_store(agent, claim);
	if (claim->verdict < CLAIM_TAKEN)
		return generation_waive(agent);
	claim_explain(agent, claim);
	return agent_refuse(agent);
}

/*
 * Unless the group is known to have generations, this is probably a new host, and scripts
 * wait for it to run before they add it. Without a disk, a log can be started only once.
 */
static int stand_by(struct agent *agent, const struct claim *claim)
{
	if (claim->verdict <= CLAIM_STRANGER &&
	    (agent->config.durability == PAXOS_NL_DURABILITY_SYNC || !generation_ran(agent)))
		return start_group(agent);
	/* For paxosctl status, and for heartbeats: these need a life of the agent. */
	if (start_mute(agent))
		return -1;
	if (!wal_confirm(&agent->wal, time(NULL)))
		return 0;
	say_about(LOG_ERR, agent_wal_fault(agent), "%s", agent->wal.error);
	return -1;
}

/* Returns 1 if a signal to end came. */
static int await_with_metrics(struct agent *agent, struct claim *claim)
{
	pthread_t thread;
	bool answered;
	int error;

	if (!agent->config.metrics[0])
		return !await_answer(agent, claim);
	error = pthread_create(&thread, NULL, metrics_run, agent);
	if (error) {
		say_error("cannot start a thread: %s", strerror(error));
		return -1;
	}
	answered = await_answer(agent, claim);
	/* The thread may be waiting for an answer on it. */
	control_close(&agent->control);
	if (eventfd_write(agent->stop, 1))
		abort();
	pthread_join(thread, NULL);
	return !answered;
}

int confirm_join(struct agent *agent, char **argv)
{
	struct claim claim;
	int result;

	if (!claim_await(agent, &claim, NULL, CLAIM_GLANCES))
		return 1;
	if (is_settled(&claim))
		return settle(agent, &claim);
	agent->repair.mute = true;
	if (stand_by(agent, &claim))
		return -1;
	/* Other agents must not wait for this one. */
	shutdown(agent->serve_socket, SHUT_RDWR);
	result = await_with_metrics(agent, &claim);
	if (result)
		return result;
	if (settle(agent, &claim))
		return -1;
	/* This closes everything, the netlink sockets and the locks, too. */
	execv("/proc/self/exe", argv);
	say_error("cannot run paxosd again: %s. Start it by hand", strerror(errno));
	return -1;
}
