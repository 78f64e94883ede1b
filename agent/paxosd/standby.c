// SPDX-License-Identifier: GPL-2.0
#include <signal.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/param.h>
#include <sys/signalfd.h>
#include <unistd.h>
#include "agent.h"
#include "peer/keys.h"
#include "peer/route.h"
#include "runtime/systemd.h"
#include "runtime/wait.h"
#include "standby.h"
#include "storage/evidence.h"

#define LOOK_MS	1000	/* for a client of the control socket that says nothing */
#define TELL_NS	500000000

static atomic_bool signalled;
/* Whom to tell that this host waits. It is a copy, because the main thread adds contacts. */
static struct config told;

/*
 * Another host may be running as this member, and get all that is sent to their address. So say
 * that this one waits in a way that needs no answer: a heartbeat with no count and no challenge.
 */
static void standby_tell(void)
{
	struct heartbeat bare = { .from = told.self, .group = told.group };
	struct heartbeat_filter filter = { 0 };
	uint8_t bytes[HEARTBEAT_SIZE_MAX];
	unsigned int i;

	for (i = 0; i < told.n_members; i++) {
		bare.to = told.members[i].id;
		if (bare.to == told.self)
			continue;
		keys_filter(&told, &filter);
		route_send(bare.to, LINK_FIRST, &told.members[i].heartbeat, bytes,
			   heartbeat_pack(bytes, &bare, &filter));
	}
}

bool standby_is_signalled(void)
{
	return atomic_load(&signalled);
}

void *standby_run(void *unused __attribute__((unused)))
{
	struct pollfd events[] = {
		{ .fd = process.failed, .events = POLLIN },
		{ .fd = agent.signals, .events = POLLIN },
		{ .events = POLLIN },
	};
	struct systemd_watchdog watchdog = { 0 };
	struct signalfd_siginfo signal;
	uint64_t ms, due = 0;

	pthread_setname_np(pthread_self(), "standby");
	systemd_watch(&watchdog, agent_now());
	while (!events[0].revents && !signalled) {
		if (agent_now() >= due) {
			due = agent_now() + TELL_NS;
			standby_tell();
		}
		ms = systemd_beat(&watchdog, agent_now()) / 1000000 + 1;
		events[2].fd = control_wait(agent_now());
		if (agent_wait(events, 3, MIN(ms, LOOK_MS)))
			break;
		/* SIGHUP is ignored: the file is read again before the member runs. */
		if (events[1].revents && read(agent.signals, &signal, sizeof(signal)) > 0)
			signalled = signal.ssi_signo != SIGHUP;
		if (events[2].revents)
			control_serve(agent_now());
	}
	/* The metrics thread may be waiting for an answer on it. */
	control_close();
	if (eventfd_write(process.stop, 1))
		abort();
	return NULL;
}

int standby_enter(void)
{
	eventfd_t count;

	if (process.standby)
		return 0;
	if (transport.heart_socket < 0 && start_mute(!agent_log_is_damaged()))
		return -1;
	if (agent.older_copy || agent.displaced || state_has(&storage.state, EVIDENCE_REASON))
		told = process.config;
	process.standby = true;
	/* It has only failed to start the group. */
	process.refuses = false;
	if (atomic_exchange(&process.has_failed, false) && eventfd_read(process.failed, &count))
		abort();
	/* The log may not say who the members are, so serve whoever has the key. */
	transport.members = ~0ULL;
	process.transfer_rate = process.config.transfer_rate;
	return threads_start();
}

void standby_leave(void)
{
	if (process.standby)
		threads_stop();
}
