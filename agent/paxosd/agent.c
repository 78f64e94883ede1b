// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/param.h>
#include <sys/signalfd.h>
#include <unistd.h>
#include "agent.h"
#include "base/daemon.h"
#include "base/memory.h"
#include "base/mutex.h"
#include "base/say.h"
#include "kernel/grants.h"
#include "kernel/group.h"
#include "membership/admission/heard.h"
#include "reload.h"
#include "runtime/systemd.h"
#include "succession.h"

#define HAND_OVER_MS 2000
#define RESUME_MS 1000

struct agent agent;

int agent_open(void)
{
	mutex_init_inheriting(&process.key_lock);
	/* The process that reads our messages may end. */
	signal(SIGPIPE, SIG_IGN);
	reload_open();
	agent.signals = daemon_signals(SIGHUP);
	agent.leave = eventfd(0, EFD_CLOEXEC);
	membership.left = eventfd(0, EFD_CLOEXEC);
	agent.reload = eventfd(0, EFD_CLOEXEC);
	agent.reloaded = eventfd(0, EFD_CLOEXEC);
	process.stop = eventfd(0, EFD_CLOEXEC);
	process.failed = eventfd(0, EFD_CLOEXEC);
	if (agent.signals >= 0 && agent.leave >= 0 && membership.left >= 0 &&
	    agent.reload >= 0 && agent.reloaded >= 0 && process.stop >= 0 &&
	    process.failed >= 0 && !quiet_open() && !repair_open())
		return 0;
	return say_failed("cannot create file descriptors: %s", strerror(errno));
}

/* Wait for a signal that ends the agent, or for a thread that fails. True: for a repair. */
static bool wait_for_end(void)
{
	struct signalfd_siginfo signal;
	struct pollfd events[] = {
		{ .fd = agent.signals, .events = POLLIN },
		{ .fd = process.failed, .events = POLLIN },
		{ .fd = replica.repair.ready, .events = POLLIN },
		{ .fd = agent.reload_socket, .events = POLLIN },
	};

	for (;;) {
		while (poll(events, 4, agent.held.pending ? RESUME_MS : grants_patience()) <= 0) {
			grants_renew();
			reload_resume();
		}
		if (!events[0].revents && !events[1].revents) {
			if (events[2].revents)
				return true;
			reload_serve();
			continue;
		}
		if (events[1].revents ||
		    read(agent.signals, &signal, sizeof(signal)) < 0)
			return false;
		if (signal.ssi_signo != SIGHUP)
			break;
		reload_signalled();
	}
	say_about(LOG_NOTICE, SAY(.event = SAY_STOPPING),
		  "%s: the agent exits; group %u stays in the kernel, silent until an agent attaches",
		  signal.ssi_signo == SIGINT ? "SIGINT" : "SIGTERM",
		  process.config.group);
	return false;
}

/*
 * A leader hands the lead over before it falls silent, while the disk thread
 * goes on. That may take HAND_OVER_MS, and ends at a second signal to end.
 */
static void hand_over(void)
{
	const uint64_t one = 1;
	sigset_t ends;
	struct pollfd events[] = {
		{ .fd = membership.left, .events = POLLIN },
		{ .fd = agent.signals, .events = POLLIN },
		{ .fd = process.failed, .events = POLLIN },
	};

	/* SIGHUP stays blocked, and unread. */
	sigemptyset(&ends);
	sigaddset(&ends, SIGINT);
	sigaddset(&ends, SIGTERM);
	if (signalfd(agent.signals, &ends, 0) < 0 ||
	    write(agent.leave, &one, sizeof(one)) < 0)
		abort();
	poll(events, 3, HAND_OVER_MS);
}

bool agent_forgot_late(void)
{
	const unsigned int self = process.config.self;
	const uint64_t lost = atomic_load(&membership.heard[self]);

	if (!lost)
		return false;
	process.refuses = true;
	if (lost == HEARD_FORKED) {
		agent_fail_as(SAY(.event = SAY_FORGOT, .peer = self),
			      "member %u is the only voter of its log, but other hosts of its cluster are at a later epoch, so this log would be a second history. If those hosts are copies, switch them off and run paxosctl resume -c %s; otherwise save what this host has acknowledged before it reboots (paxosctl snapshot save --rescue FILE), and run paxosctl rejoin -c %s",
			      self, agent.path, agent.path);
		return true;
	}
	agent_fail_as(SAY(.event = SAY_FORGOT, .peer = self),
		      "another host knows of record %" PRIu64
		      ", which this disk lacks: either the disk of member %u went back in time and it has voted since, or that host is a copy that has run ahead. If a copy was running, switch it off and run paxosctl resume -c %s on every host; otherwise acknowledged values may be lost: see OLDER COPIES in paxosd(8), and run paxosctl rejoin -c %s",
		      lost, self, agent.path, agent.path);
	return true;
}

/*
 * No epoch can follow without the only voter. Others may be one ahead if it has accepted the
 * change and then restarted; beyond that, it has lost votes.
 */
bool agent_forked(const struct group_state *state)
{
	const unsigned int self = process.config.self;

	if (!state->epoch || state->voters != 1ULL << (self - 1) ||
	    MAX(membership.epoch_heard, state->epoch_heard) <=
		    state->epoch + (state->highest > state->commit))
		return false;
	atomic_store(&membership.heard[self], HEARD_FORKED);
	/* A leader would answer reads without its agent. */
	group_resign(&netlinks.heart, process.config.group);
	return agent_forgot_late();
}

bool agent_forgot(const struct group_state *state)
{
	const unsigned int self = process.config.self;
	const struct wal *wal = &storage.wal;
	/* It may have learned since. */
	const uint64_t ended = wal->doubtful ? wal->doubtful - 1 : wal->end.lsn;
	/* Everybody is untold until it may vote. */
	const bool vouched = state->untold && state->untold != ~0ULL;

	if (state->superseded) {
		process.refuses = true;
		agent.displaced = process.config.durability == PAXOS_NL_DURABILITY_SYNC;
		agent_fail("a later generation has taken the place of this host as member %u. To bring this host back instead, switch the other one off and, unless AutoReplace does it, run paxosctl rejoin -c %s",
			   self, agent.path);
		return true;
	}
	/* The verdict is not about files that were put back since. */
	if (!state->forgot || wal->instance != state->instance)
		return false;
	/* Then neither a restart nor the newer files make it whole again. */
	if (state->forgot != PAXOS_NL_DOUBLE &&
	    (vouched || state->forgot <= ended)) {
		atomic_store(&membership.heard[self], state->forgot);
		return agent_forgot_late();
	}
	process.refuses = true;
	agent.older_copy = state->forgot != PAXOS_NL_DOUBLE;
	agent.displaced = state->forgot == PAXOS_NL_DOUBLE;
	if (state->forgot == PAXOS_NL_DOUBLE)
		agent_fail_as(SAY(.event = SAY_DOUBLE, .peer = self),
			      "another host takes part as member %u of group %u, or this machine was reverted to a snapshot, so it has stopped voting. Switch the copy off and, unless AutoReplace brings the original back, run paxosctl rejoin -c %s there, or paxosctl resume on every host if there is no quorum",
			      self, process.config.group, agent.path);
	else
		agent_fail_as(SAY(.event = SAY_FORGOT, .peer = self),
			      "the disk of member %u went back in time: others know that it held records up to %" PRIu64
			      ", and %s ended with %" PRIu64
			      ". If a copy of another host was running, switch it off and run paxosctl resume -c %s on every host; otherwise, unless AutoReplace brings it back, put the newer files back or run paxosctl rejoin -c %s (see OLDER COPIES in paxosd(8))",
			      self, state->forgot, wal->path, ended, agent.path, agent.path);
	return true;
}

void agent_take_snapshots(void)
{
	atomic_store(&replica.snapshots.after, process.config.snapshot_after);
	atomic_store(&replica.snapshots.kept, process.config.snapshots_kept);
}

int agent_run(void)
{
	unsigned int i;
	bool repaired;

	for (i = 0; i < process.config.n_members; i++)
		transport.members |= 1ULL << (process.config.members[i].id - 1);
	atomic_store(&process.transfer_rate, process.config.transfer_rate);
	atomic_store(&process.interval, process.config.interval);
	agent_take_snapshots();
	gap_open();
	/*
	 * No vote leaves before the disk thread has written it, and the heart thread
	 * must not wait for a page from a disk.
	 */
	memory_stay();
	/* The reason for which the agent exits should be its last message. */
	say_hush_if(&process.has_failed);
	threads_start();
	grants_resolve(&process.config, agent.path);
	grants_apply();
	reload_warn_fixed();
	if (!atomic_load(&process.has_failed))
		systemd_ready(&process.config);
	repaired = wait_for_end();
	if (!repaired && !((agent.older_copy || agent.displaced) && process.config.auto_replace) &&
	    succeeded_stage() != SUCCEEDED_CLOSING)
		systemd_stopping();
	if (!atomic_load(&process.has_failed))
		hand_over();
	threads_stop();
	say_hush_if(NULL);
	if (process.config.durability == PAXOS_NL_DURABILITY_SYNC || membership.heard[process.config.self])
		heard_close();
	return atomic_load(&process.has_failed) ? -1 : repaired ? AGENT_REPAIRED : 0;
}
