/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_CHILD_H
#define _PAXOSCTL_CHILD_H

/* Runs a command for as long as this process allows it. */

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>
#include "cgroup.h"
#include "descendants.h"

/**
 * struct child - a command, and all that it starts
 * @group: the guard: the command's parent, and leader of its process group;
 *	0: it has ended
 * @signals: signals that child_pause() handles
 * @guard: socket to the guard, which reports the command's state and takes
 *	orders
 * @limit: a timer; the guard kills the command when it expires
 * @alarm: a timer that resumes this process at the same time, if it is stopped
 * @cgroup: where the command runs
 * @strangers: children of this process that are not the command's
 * @explain: when to say what is still running; 0: never
 * @status: of the command, once it has @ended
 * @killed: all of it was killed, or is being killed
 * @terminal: of the session; -1: none
 * @wants: it has stopped because it needs the terminal
 * @lent: it has got the terminal
 */
struct child {
	pid_t group;
	sigset_t signals;
	int guard;
	int limit;
	timer_t alarm;
	struct cgroup *cgroup;
	struct pids strangers;
	uint64_t explain;
	int status;
	bool ended;
	bool killed;
	int terminal;
	bool wants;
	bool lent;
};

/*
 * Add SIGHUP to @signals, unless nohup(1) made this process ignore it. For
 * other signals that means nothing: a script's shell makes commands that it
 * starts with & ignore SIGINT.
 */
void heed_hangup(sigset_t *signals);

/*
 * child_block - leave the signals of a terminal to child_pause()
 *
 * None of them stops this process.
 */
void child_block(struct child *child);
/*
 * child_start - run the command @words until it, or this process, ends
 *
 * SIGCHLD must be blocked: it comes when the command's state changes. Returns
 * 0, or -1 with errno. @until: as for child_limit(). @cgroup need not exist,
 * and is removed if the command is killed.
 */
int child_start(struct child *child, char **words, uint64_t until,
		struct cgroup *cgroup);
/*
 * child_limit - have the command killed at @until, as now_ms(); 0: never
 *
 * That happens even if this process is stopped then, or stuck in a system call.
 */
void child_limit(const struct child *child, uint64_t until);
/*
 * child_ended - has the command ended? Then *status is as from waitpid()
 *
 * If not, it gets the terminal if it needs it and this process can give it.
 * Ctrl-Z does not stop it.
 */
bool child_ended(struct child *child, int *status);
/*
 * child_finished - as child_ended(), but have all its descendants ended, too?
 *
 * If they had to be killed, *status is SIGKILL. A long wait for them is
 * explained on standard error.
 */
bool child_finished(struct child *child, int *status);
/*
 * child_pause - wait for @ms, until @fd (-1: none) is readable, or for a signal
 *
 * Signals that would end this process go to the command's group and, once the command
 * has ended, to the groups that it left running. Returns the one that did, or 0.
 */
int child_pause(const struct child *child, int fd, int ms);
/* The two halves of child_pause(), for an owner that decides which signals go to the command. */
int child_await(const struct child *child, int fd, int ms);
void child_signal(const struct child *child, int signal);
/* Kill the command and all that it started, in any group or session, and wait for that. */
void child_kill(struct child *child);
/* Call this after it has ended or was killed. What it left running stays. */
void child_release(struct child *child);

#endif
