// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
#include "agent.h"
#include "base/ioprio.h"
#include "base/systemd.h"
#include "common/daemon.h"
#include "common/memory.h"
#include "common/mutex.h"
#include "common/say.h"
#include "kernel/grants.h"
#include "kernel/group.h"
#include "membership/admission/heard.h"
#include "reload.h"

#define HAND_OVER_MS 2000
#define NICE 10

uint64_t agent_now(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000000000ULL + now.tv_nsec;
}

struct say_about agent_wal_fault(const struct agent *agent)
{
	return SAY(.event = agent->wal.damaged ? SAY_LOG_DAMAGED :
		   agent->wal.failed ? SAY_DISK_FAILED : SAY_PLAIN);
}

void agent_fail_as(struct agent *agent, struct say_about about,
		   const char *format, ...)
{
	const uint64_t one = 1;
	char text[WAL_ERROR_SIZE];
	va_list args;

	if (atomic_exchange(&agent->has_failed, true))
		return;
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	say_about(LOG_ERR, about, "%s", text);
	if (write(agent->failed, &one, sizeof(one)) < 0)
		abort();
}

void agent_lower_priority(const char *name)
{
	const pid_t thread = syscall(SYS_gettid);

	/* A failure costs the other threads some time, and nothing else. */
	if (setpriority(PRIO_PROCESS, thread, NICE) ||
	    syscall(SYS_ioprio_set, IOPRIO_WHO_PROCESS, thread,
		    IOPRIO_PRIO_VALUE(IOPRIO_CLASS_BE, IOPRIO_NR_LEVELS - 1)) ||
	    pthread_setname_np(pthread_self(), name))
		errno = 0;
}

int agent_open(struct agent *agent)
{
	mutex_init_inheriting(&agent->key_lock);
	/* The process that reads our messages may end. */
	signal(SIGPIPE, SIG_IGN);
	reload_open(agent);
	agent->signals = daemon_signals(SIGHUP);
	agent->leave = eventfd(0, EFD_CLOEXEC);
	agent->left = eventfd(0, EFD_CLOEXEC);
	agent->reload = eventfd(0, EFD_CLOEXEC);
	agent->reloaded = eventfd(0, EFD_CLOEXEC);
	agent->stop = eventfd(0, EFD_CLOEXEC);
	agent->failed = eventfd(0, EFD_CLOEXEC);
	if (agent->signals >= 0 && agent->leave >= 0 && agent->left >= 0 &&
	    agent->reload >= 0 && agent->reloaded >= 0 && agent->stop >= 0 &&
	    agent->failed >= 0 && !quiet_open(agent) && !repair_open(agent))
		return 0;
	say_error("cannot create file descriptors: %s", strerror(errno));
	return -1;
}

/* Wait for a signal that ends the agent, or for a thread that fails. True: for a repair. */
static bool wait_for_end(struct agent *agent)
{
	struct signalfd_siginfo signal;
	struct pollfd events[] = {
		{ .fd = agent->signals, .events = POLLIN },
		{ .fd = agent->failed, .events = POLLIN },
		{ .fd = agent->repair.ready, .events = POLLIN },
		{ .fd = agent->reload_socket, .events = POLLIN },
	};

	for (;;) {
		while (poll(events, 4, grants_patience()) <= 0)
			grants_renew();
		if (!events[0].revents && !events[1].revents) {
			if (events[2].revents)
				return true;
			reload_serve(agent);
			continue;
		}
		if (events[1].revents ||
		    read(agent->signals, &signal, sizeof(signal)) < 0)
			return false;
		if (signal.ssi_signo != SIGHUP)
			break;
		reload_signalled(agent);
	}
	say_about(LOG_NOTICE, SAY(.event = SAY_STOPPING),
		  "%s: the agent exits; group %u stays in the kernel, silent until an agent attaches",
		  signal.ssi_signo == SIGINT ? "SIGINT" : "SIGTERM",
		  agent->config.group);
	return false;
}

/*
 * A leader hands the lead over before it falls silent, while the disk thread
 * goes on. That may take HAND_OVER_MS, and ends at a second signal to end.
 */
static void hand_over(struct agent *agent)
{
	const uint64_t one = 1;
	sigset_t ends;
	struct pollfd events[] = {
		{ .fd = agent->left, .events = POLLIN },
		{ .fd = agent->signals, .events = POLLIN },
		{ .fd = agent->failed, .events = POLLIN },
	};

	/* SIGHUP stays blocked, and unread. */
	sigemptyset(&ends);
	sigaddset(&ends, SIGINT);
	sigaddset(&ends, SIGTERM);
	if (signalfd(agent->signals, &ends, 0) < 0 ||
	    write(agent->leave, &one, sizeof(one)) < 0)
		abort();
	poll(events, 3, HAND_OVER_MS);
}

bool agent_forgot_late(struct agent *agent)
{
	const unsigned int self = agent->config.self;
	const uint64_t lost = atomic_load(&agent->heard[self]);

	if (!lost)
		return false;
	agent->refuses = true;
	if (lost == HEARD_FORKED) {
		agent_fail_as(agent, SAY(.event = SAY_FORGOT, .peer = self),
			      "member %u is the only voter of its log, but other hosts of its cluster are at a later epoch: this log is new or an older copy, and would be a second history. The cluster lacks whatever this host has acknowledged from it; until it reboots, paxosctl snapshot save --rescue FILE saves that. Empty %s and run paxosd setup, or below feature level 5, join under a new id",
			      self, agent->config.state_directory);
		return true;
	}
	agent_fail_as(agent, SAY(.event = SAY_FORGOT, .peer = self),
		      "the disk of member %u went back in time: it once held records up to %" PRIu64
		      ", started with fewer, and has voted since. Acknowledged values may be lost: see OLDER COPIES in paxosd(8). Replace the member under a new id: paxosctl member replace %u NEW ADDRESS on another host. From feature level 5, empty its state directory and run paxosd setup instead",
		      self, lost, self);
	return true;
}

/*
 * No epoch can follow without the only voter. Others may be one ahead if it has accepted the
 * change and then restarted; beyond that, it has lost votes.
 */
bool agent_forked(struct agent *agent, const struct group_state *state)
{
	const unsigned int self = agent->config.self;

	if (!state->epoch || state->voters != 1ULL << (self - 1) ||
	    MAX(agent->epoch_heard, state->epoch_heard) <=
		    state->epoch + (state->highest > state->commit))
		return false;
	atomic_store(&agent->heard[self], HEARD_FORKED);
	/* A leader would answer reads without its agent. */
	group_resign(&agent->heart, agent->config.group);
	return agent_forgot_late(agent);
}

bool agent_forgot(struct agent *agent, const struct group_state *state)
{
	const unsigned int self = agent->config.self;
	const struct wal *wal = &agent->wal;
	/* It may have learned since. */
	const uint64_t ended = wal->doubtful ? wal->doubtful - 1 : wal->end.lsn;
	/* Everybody is untold until it may vote; older modules say 0. */
	const bool vouched = state->untold && state->untold != ~0ULL;

	if (state->superseded) {
		agent->refuses = true;
		agent_fail(agent,
			   "a later generation has taken the place of this host as member %u. To bring this host back instead, stop the other one, empty %s, and run paxosd setup",
			   self, agent->config.state_directory);
		return true;
	}
	/* The verdict is not about files that were put back since. */
	if (!state->forgot || wal->instance != state->instance)
		return false;
	/* Then neither a restart nor the newer files make it whole again. */
	if (state->forgot != PAXOS_NL_DOUBLE &&
	    (vouched || state->forgot <= ended)) {
		atomic_store(&agent->heard[self], state->forgot);
		return agent_forgot_late(agent);
	}
	agent->refuses = true;
	agent->older_copy = state->forgot != PAXOS_NL_DOUBLE;
	if (state->forgot == PAXOS_NL_DOUBLE)
		agent_fail_as(agent, SAY(.event = SAY_DOUBLE, .peer = self),
			      "another host takes part as member %u of group %u, so this one must not vote again: stop both, and replace the member under a new id: paxosctl member replace %u NEW ADDRESS, on another host",
			      self, agent->config.group, self);
	else
		agent_fail_as(agent, SAY(.event = SAY_FORGOT, .peer = self),
			      "the disk of member %u went back in time: others know that it held records up to %" PRIu64
			      ", and %s ended with %" PRIu64
			      ". It has lost votes and must not vote again. Put the newer files back, or replace the member under a new id: paxosctl member replace %u NEW ADDRESS, on another host. From feature level 5, it returns by itself with AutoReplace, or after you empty the directory and run paxosd setup. If the others have no quorum, keep the files, and run paxosctl recover on a member that has not stopped",
			      self, state->forgot, wal->path,
			      ended, self);
	return true;
}

void agent_take_snapshots(struct agent *agent)
{
	atomic_store(&agent->snapshots.after, agent->config.snapshot_after);
	atomic_store(&agent->snapshots.kept, agent->config.snapshots_kept);
}

int agent_run(struct agent *agent)
{
	unsigned int i;
	bool repaired;

	for (i = 0; i < agent->config.n_members; i++)
		agent->members |= 1ULL << (agent->config.members[i].id - 1);
	atomic_store(&agent->transfer_rate, agent->config.transfer_rate);
	atomic_store(&agent->interval, agent->config.interval);
	agent_take_snapshots(agent);
	gap_open(agent);
	/*
	 * No vote leaves before the disk thread has written it, and the heart thread
	 * must not wait for a page from a disk.
	 */
	memory_stay();
	threads_start(agent);
	grants_resolve(&agent->config, agent->path);
	grants_apply();
	if (!atomic_load(&agent->has_failed))
		systemd_ready(&agent->config);
	repaired = wait_for_end(agent);
	if (!repaired && !(agent->older_copy && agent->config.auto_replace))
		systemd_stopping();
	if (!atomic_load(&agent->has_failed))
		hand_over(agent);
	threads_stop(agent);
	if (agent->config.durability == PAXOS_NL_DURABILITY_SYNC || agent->heard[agent->config.self])
		heard_close(agent);
	return atomic_load(&agent->has_failed) ? -1 : repaired ? AGENT_REPAIRED : 0;
}
