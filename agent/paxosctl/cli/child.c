// SPDX-License-Identifier: GPL-2.0
/*
 * A command and all that it starts: they end when their owner says so, or when
 * the owner itself is killed, or when their time is up.
 *
 * The owner's child is the guard, and the guard's child is the command. Both
 * adopt orphans, so either can kill everything if the other dies. If both die,
 * the kernel kills the command's process group, and cgroup.c the rest.
 *
 * The command's process group is in the background of the terminal, so signals
 * from the keyboard come to this process. It passes on those that end the
 * command, and drops those that would stop it. A command that needs the
 * terminal itself stops, and then gets the terminal.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "child.h"
#include "command.h"
#include "print.h"

static const int passed_on[] = {
	SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2,
};

static const int dropped[] = { SIGCHLD, SIGTSTP, SIGTTIN, SIGTTOU, SIGPIPE };

#define COUNT(array) (sizeof(array) / sizeof(*(array)))
#define LEAVE 0		/* no signal: the guard exits, and all else stays */
#define LOOK_MS 100
#define EXPLAIN_MS 1000	/* a longer wait for descendants is explained */

/**
 * struct guard - the state of the guard
 * @end: its socket to the owner
 * @command: 0 when it has ended
 * @ending: the last signal that was passed on to end the command; 0: none
 * @reached: process groups that got @ending
 * @tripwire: see set_tripwire()
 */
struct guard {
	int end;
	pid_t owner, command;
	int ending;
	struct pids reached;
	int tripwire[2];
};

void heed_hangup(sigset_t *signals)
{
	struct sigaction action;

	if (sigaction(SIGHUP, NULL, &action) || action.sa_handler != SIG_IGN)
		sigaddset(signals, SIGHUP);
}

void child_block(struct child *child)
{
	size_t i;

	sigemptyset(&child->signals);
	for (i = 0; i < COUNT(passed_on); i++)
		if (passed_on[i] != SIGHUP)
			sigaddset(&child->signals, passed_on[i]);
	heed_hangup(&child->signals);
	for (i = 0; i < COUNT(dropped); i++)
		sigaddset(&child->signals, dropped[i]);
	sigprocmask(SIG_BLOCK, &child->signals, NULL);
}

/* The command dies with the guard, because nobody else would end it. */
static pid_t start(char **words, const struct cgroup *cgroup)
{
	const pid_t parent = getpid();
	sigset_t none;
	pid_t child;

	child = cgroup_fork(cgroup);
	if (child)
		return child;
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() == parent)
		execvp(words[0], words);
	complain("cannot run '%s': %s", words[0], strerror(errno));
	_exit(127);
}

/*
 * A process that loses its parent becomes the guard's child, and is killed in
 * the next round. So nothing escapes by leaving the group or the session.
 */
static void end_descendants(const struct cgroup *cgroup)
{
	cgroup_kill(cgroup);
	do {
		while (waitpid(-1, NULL, WNOHANG) > 0)
			;
		if (!descendants_kill(0))
			return;	/* the tripwire gets what can be reached */
	} while (waitpid(-1, NULL, 0) > 0);
}

/*
 * Have the kernel kill this process group when this process ends, however it
 * does: closing either end of the pipe signals the owner of the other.
 */
static bool set_tripwire(int ends[2])
{
	if (pipe2(ends, O_CLOEXEC))
		return false;
	for (int i = 0; i < 2; i++)
		if (fcntl(ends[i], F_SETOWN, -getpid()) ||
		    fcntl(ends[i], F_SETSIG, SIGKILL) ||
		    fcntl(ends[i], F_SETFL, O_ASYNC))
			return false;
	return true;
}

/*
 * Report the command's end to the owner, and stops in its process group.
 * False: no descendant is left.
 */
static bool report(struct guard *guard)
{
	bool news = false;
	int status;
	pid_t child;

	while ((child = waitpid(-1, &status, WNOHANG | WUNTRACED)) > 0) {
		if (child != guard->command &&
		    !(WIFSTOPPED(status) && getpgid(child) == getpgrp()))
			continue;
		if (!WIFSTOPPED(status))
			guard->command = 0;
		send(guard->end, &status, sizeof(status), MSG_NOSIGNAL);
		news = true;
	}
	if (news && !child)
		kill(guard->owner, SIGCHLD);
	return !child;
}

/* Report exit status 1 as if from the command: its owner need not wait. */
static void give_up(int end)
{
	const int status = W_EXITCODE(1, 0);

	complain("cannot run a command: %s", strerror(errno));
	send(end, &status, sizeof(status), MSG_NOSIGNAL);
	_exit(0);
}

/* Signal the process groups of our children, except those in @reached. */
static void signal_orphans(int signal, struct pids *reached)
{
	struct pids orphans = { 0 };

	descendants_list(0, &orphans);
	for (size_t i = 0; i < orphans.count; i++) {
		const pid_t group = getpgid(orphans.at[i]);

		if (group <= 1 || group == getpgrp() || pids_have(reached, group))
			continue;
		pids_add(reached, group);
		kill(-group, signal);
	}
	pids_clear(&orphans);
}

/*
 * Signal the group, and the command if it left that, as timeout(1) does. Other
 * groups are the command's business for as long as it runs.
 */
static void pass_on(struct guard *guard, int signal)
{
	struct pids reached = { 0 };

	kill(0, signal);
	if (!guard->command)
		signal_orphans(signal, &reached);
	else if (getpgid(guard->command) != getpgrp())
		kill(guard->command, signal);
	if (signal == SIGUSR1 || signal == SIGUSR2) {
		pids_clear(&reached);
		return;
	}
	pids_clear(&guard->reached);
	guard->reached = reached;
	guard->ending = signal;
}

/*
 * The guard stands between the command and its owner. It adopts what the
 * command leaves behind, so that it can end all of it, even if the owner is
 * gone. It leads the process group, so that the group's id cannot be reused.
 * It exits with 0 unless it had to kill.
 */
static void run_guard(const struct child *child, int end, pid_t owner,
		      char **words)
{
	struct guard guard = { .end = end, .owner = owner };
	struct pollfd polled[] = {
		{ .fd = end, .events = POLLIN },
		{ .events = POLLIN },
		{ .fd = child->limit, .events = POLLIN },
	};
	struct signalfd_siginfo info;
	sigset_t signals;
	char order;

	sigfillset(&signals);
	sigprocmask(SIG_SETMASK, &signals, NULL);
	sigemptyset(&signals);
	sigaddset(&signals, SIGCHLD);
	polled[1].fd = signalfd(-1, &signals, SFD_CLOEXEC);
	/* If it is stopped when its owner dies, it must wake up. */
	if (polled[1].fd < 0 || setpgid(0, 0) ||
	    prctl(PR_SET_CHILD_SUBREAPER, 1) ||
	    prctl(PR_SET_PDEATHSIG, SIGCONT) || !set_tripwire(guard.tripwire))
		give_up(end);
	guard.command = start(words, child->cgroup);
	if (guard.command < 0)
		give_up(end);
	for (;;) {
		/* Nothing announces an orphan, so look for those that missed the signal. */
		poll(polled, COUNT(polled),
		     guard.ending && !guard.command ? LOOK_MS : -1);
		if (polled[1].revents &&
		    read(polled[1].fd, &info, sizeof(info)) > 0 && !report(&guard))
			_exit(0);
		if (guard.ending && !guard.command)
			signal_orphans(guard.ending, &guard.reached);
		if (!polled[0].revents && !polled[2].revents)
			continue;
		if (polled[2].revents || recv(end, &order, 1, 0) != 1) {
			end_descendants(child->cgroup);
			_exit(1);
		}
		if (order == LEAVE)
			break;
		pass_on(&guard, order);
	}
	fcntl(guard.tripwire[0], F_SETFL, 0);
	fcntl(guard.tripwire[1], F_SETFL, 0);
	_exit(0);
}

/* Send the guard a signal to pass on, or LEAVE. False: it has ended. */
static bool tell_guard(const struct child *child, char order)
{
	if (!child->group || send(child->guard, &order, 1, MSG_NOSIGNAL) != 1)
		return false;
	/* the command may have stopped its group */
	kill(child->group, SIGCONT);
	return true;
}

void child_limit(const struct child *child, uint64_t until)
{
	const struct itimerspec at = {
		.it_value = { until / 1000, until % 1000 * 1000000 },
	};

	timerfd_settime(child->limit, TFD_TIMER_ABSTIME, &at, NULL);
	timer_settime(child->alarm, TIMER_ABSTIME, &at, NULL);
}

/* A shell may have left children to this process, as for 2> >(logger). */
static void note_strangers(struct child *child)
{
	pid_t pid;

	while ((pid = waitpid(-1, NULL, WNOHANG)) > 0)
		;
	if (!pid)
		descendants_list(0, &child->strangers);
}

int child_start(struct child *child, char **words, uint64_t until,
		struct cgroup *cgroup)
{
	struct sigevent resume = {
		.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGCONT,
	};
	const pid_t owner = getpid();
	int ends[2];

	*child = (struct child){ .signals = child->signals, .cgroup = cgroup };
	/* if an inherited SIG_IGN stayed, waitpid() would find no child */
	signal(SIGCHLD, SIG_DFL);
	child->limit = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC);
	if (child->limit < 0)
		return -1;
	if (timer_create(CLOCK_BOOTTIME, &resume, &child->alarm))
		goto close_limit;
	child_limit(child, until);
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends))
		goto delete_alarm;
	note_strangers(child);
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	child->group = fork();
	if (!child->group) {
		close(ends[1]);
		run_guard(child, ends[0], owner, words);
	}
	close(ends[0]);
	child->guard = ends[1];
	if (child->group < 0)
		goto close_guard;
	setpgid(child->group, child->group);
	child->terminal = open("/dev/tty", O_RDWR | O_CLOEXEC);
	return 0;

close_guard:
	prctl(PR_SET_CHILD_SUBREAPER, 0);
	pids_clear(&child->strangers);
	close(child->guard);
delete_alarm:
	timer_delete(child->alarm);
close_limit:
	close(child->limit);
	return -1;
}

static void lend_terminal(struct child *child)
{
	if (tcgetpgrp(child->terminal) != getpgrp() ||
	    tcsetpgrp(child->terminal, child->group))
		return;
	child->wants = false;
	child->lent = true;
	kill(-child->group, SIGCONT);
}

/* A background process is stopped for this, unless SIGTTOU is blocked. */
static void take_terminal(struct child *child)
{
	sigset_t stop, before;

	if (!child->lent)
		return;
	child->lent = false;
	sigemptyset(&stop);
	sigaddset(&stop, SIGTTOU);
	sigprocmask(SIG_BLOCK, &stop, &before);
	tcsetpgrp(child->terminal, getpgrp());
	sigprocmask(SIG_SETMASK, &before, NULL);
}

static void note_end(struct child *child, int status)
{
	child->ended = true;
	child->status = status;
	child->explain = now_ms() + EXPLAIN_MS;
	/* Ctrl-C must come here, to reach what has left the group. */
	take_terminal(child);
}

static void read_reports(struct child *child)
{
	ssize_t length;
	int status;

	while ((length = recv(child->guard, &status, sizeof(status), MSG_DONTWAIT))) {
		/* ECONNRESET: the guard left an order unread. Its reports follow. */
		if (length < 0 && errno == ECONNRESET)
			continue;
		if (length < 0)
			return;
		if (!WIFSTOPPED(status))
			note_end(child, status);
		else if (WSTOPSIG(status) == SIGTSTP && child->group)
			kill(-child->group, SIGCONT);
		else if (WSTOPSIG(status) == SIGTTIN || WSTOPSIG(status) == SIGTTOU)
			child->wants = true;
	}
}

bool child_ended(struct child *child, int *status)
{
	int verdict = 0;

	if (child->group && waitpid(child->group, &verdict, WNOHANG) > 0)
		child->group = 0;
	read_reports(child);
	/* its time was up, or somebody killed the guard */
	if (verdict) {
		child->killed = true;
		note_end(child, SIGKILL);
	}
	if (child->wants && child->group)
		lend_terminal(child);
	if (child->ended)
		*status = child->status;
	return child->ended;
}

/* Kill the orphans of a dead guard. Returns one that may still run, or 0. */
static pid_t kill_orphans(const struct child *child)
{
	struct pids children = { 0 };
	pid_t left = 0;

	cgroup_kill(child->cgroup);
	descendants_list(0, &children);
	for (size_t i = 0; i < children.count; i++) {
		const pid_t orphan = children.at[i];

		if (pids_have(&child->strangers, orphan))
			continue;
		kill(orphan, SIGKILL);
		descendants_kill(orphan);
		/* Even if it has ended, it may have left orphans of its own. */
		if (!waitpid(orphan, NULL, WNOHANG) || !left)
			left = orphan;
	}
	pids_clear(&children);
	return left;
}

/* Say once what we wait for: @pid, or else a child of the guard. */
static void explain_wait(struct child *child, pid_t pid)
{
	struct pids left = { 0 };
	char *name;

	if (!child->explain || now_ms() < child->explain)
		return;
	if (!pid && descendants_list(child->group, &left) && left.count)
		pid = left.at[0];
	pids_clear(&left);
	if (!pid)
		return;
	child->explain = 0;
	name = descendants_name(pid);
	if (child->killed)
		complain("cannot kill process %d (%s) of the command; waiting for it to end",
			 pid, name);
	else
		complain("waiting for process %d (%s), which the command left running. Start it with systemd-run if it should outlive the command",
			 pid, name);
	free(name);
}

bool child_finished(struct child *child, int *status)
{
	pid_t orphan = 0;

	child_ended(child, status);
	if (!child->group && child->killed)
		orphan = kill_orphans(child);
	if (!child->group && !orphan)
		return true;
	explain_wait(child, orphan);
	return false;
}

int child_await(const struct child *child, int fd, int ms)
{
	struct pollfd polled[] = {
		{ signalfd(-1, &child->signals, SFD_CLOEXEC), POLLIN, 0 },
		{ fd, POLLIN, 0 },
	};
	int signal;
	size_t i;

	poll(polled, COUNT(polled), ms);
	if (polled[0].fd >= 0)
		close(polled[0].fd);
	signal = sigtimedwait(&child->signals, NULL, &(struct timespec){ 0 });
	for (i = 0; i < COUNT(passed_on); i++)
		if (signal == passed_on[i])
			return signal;
	return 0;
}

void child_signal(const struct child *child, int signal)
{
	tell_guard(child, signal);
}

int child_pause(const struct child *child, int fd, int ms)
{
	const int signal = child_await(child, fd, ms);

	if (signal)
		child_signal(child, signal);
	return signal;
}

void child_kill(struct child *child)
{
	const struct timespec look = { .tv_nsec = LOOK_MS * 1000000 };
	sigset_t change;
	int status;

	child->killed = true;
	child->explain = now_ms() + EXPLAIN_MS;
	shutdown(child->guard, SHUT_WR);
	if (child->group)
		kill(child->group, SIGCONT);
	sigemptyset(&change);
	sigaddset(&change, SIGCHLD);
	while (!child_finished(child, &status))
		sigtimedwait(&change, NULL, &look);
}

void child_release(struct child *child)
{
	take_terminal(child);
	if (child->terminal >= 0)
		close(child->terminal);
	prctl(PR_SET_CHILD_SUBREAPER, 0);
	(void)tell_guard(child, LEAVE);
	if (child->group)
		waitpid(child->group, NULL, 0);
	/* Somebody else may have used cgroup.kill, too. */
	if (child->killed || child->status == SIGKILL)
		cgroup_remove(child->cgroup);
	pids_clear(&child->strangers);
	close(child->guard);
	timer_delete(child->alarm);
	close(child->limit);
}
