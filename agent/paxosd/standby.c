// SPDX-License-Identifier: GPL-2.0
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/param.h>
#include <sys/signalfd.h>
#include <unistd.h>
#include "agent.h"
#include "base/systemd.h"
#include "standby.h"

#define LOOK_MS	1000	/* for a client of the control socket that says nothing */

static atomic_bool signalled;

/* Nobody else takes it while the heart thread runs. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct control_lifecycle shown = { .version = CONTROL_VERSION };

void standby_show(enum lifecycle_state state, const char *text)
{
	pthread_mutex_lock(&lock);
	snprintf(shown.state, sizeof(shown.state), "%s", lifecycle_name(state));
	if (text)
		snprintf(shown.text, sizeof(shown.text), "%s", text);
	pthread_mutex_unlock(&lock);
}

void standby_report(struct control_lifecycle *report)
{
	pthread_mutex_lock(&lock);
	*report = shown;
	pthread_mutex_unlock(&lock);
}

bool standby_is_signalled(void)
{
	return atomic_load(&signalled);
}

void *standby_run(void *context)
{
	struct agent *agent = context;
	struct pollfd events[] = {
		{ .fd = agent->stop, .events = POLLIN },
		{ .fd = agent->failed, .events = POLLIN },
		{ .fd = agent->signals, .events = POLLIN },
		{ .events = POLLIN },
	};
	struct systemd_watchdog watchdog = { 0 };
	struct signalfd_siginfo signal;
	uint64_t ms;

	pthread_setname_np(pthread_self(), "standby");
	systemd_watch(&watchdog, agent_now());
	while (!events[0].revents && !events[1].revents && !signalled) {
		ms = systemd_beat(&watchdog, agent_now()) / 1000000 + 1;
		events[3].fd = control_wait(&agent->control, agent_now());
		if (poll(events, 4, MIN(ms, LOOK_MS)) <= 0)
			continue;
		/* SIGHUP is ignored: the file is read again before the member runs. */
		if (events[2].revents && read(agent->signals, &signal, sizeof(signal)) > 0)
			signalled = signal.ssi_signo != SIGHUP;
		if (events[3].revents)
			control_serve(agent, agent_now());
	}
	/* The metrics thread may be waiting for an answer on it. */
	control_close(&agent->control);
	if (eventfd_write(agent->stop, 1))
		abort();
	return NULL;
}

int standby_enter(struct agent *agent)
{
	eventfd_t count;

	if (agent->standby)
		return 0;
	if (agent->heart_socket < 0 && start_mute(agent, !agent_log_is_damaged(agent)))
		return -1;
	agent->standby = true;
	/* It has only failed to start the group. */
	agent->refuses = false;
	if (atomic_exchange(&agent->has_failed, false) && eventfd_read(agent->failed, &count))
		abort();
	/* The log may not say who the members are, so serve whoever has the key. */
	agent->members = ~0ULL;
	agent->transfer_rate = agent->config.transfer_rate;
	return threads_start(agent);
}

void standby_leave(struct agent *agent)
{
	if (agent->standby)
		threads_stop(agent);
}
