// SPDX-License-Identifier: GPL-2.0
#include <signal.h>
#include <string.h>
#include <sys/signalfd.h>
#include "file.h"
#include "process.h"

static uint64_t signal_bits(const sigset_t *set)
{
	uint64_t bits = 0;
	int signal;

	for (signal = 1; signal < 64; signal++)
		bits |= (uint64_t)(sigismember(set, signal) == 1) << signal;
	return bits & ~(1ULL << SIGKILL);
}

/* All threads share one mask, and no handler is ever called. */
void process_signal(struct process *process, int signal)
{
	if (!signal || process->ended || process->ignored >> signal & 1)
		return;
	if (signal == SIGSTOP || signal == SIGCONT) {
		process->stopped = signal == SIGSTOP;
		waiters_wake(&process->changed);
		return;
	}
	if (process->blocked >> signal & 1) {
		process->pending |= 1ULL << signal;
		waiters_wake(&process->changed);
		return;
	}
	if (signal == SIGCHLD)
		return;
	if (process->next_argv)
		process->dying = false;
	process->next_argv = NULL;
	process->killed |= !process->dying;
	process_doom(process, 128 + signal);
}

LIBC(int, sigprocmask, int how, const sigset_t *set, sigset_t *old)
{
	uint64_t *blocked = &this_process->blocked;
	int signal;

	if (old)
		sigemptyset(old);
	for (signal = 1; old && signal < 64; signal++)
		if (*blocked >> signal & 1)
			sigaddset(old, signal);
	if (set)
		*blocked = how == SIG_UNBLOCK ? *blocked & ~signal_bits(set) :
			   signal_bits(set) | (how == SIG_BLOCK ? *blocked : 0);
	while (this_process->pending & ~*blocked) {
		signal = __builtin_ctzll(this_process->pending & ~*blocked);
		this_process->pending &= ~(1ULL << signal);
		process_signal(this_process, signal);
		process_call();
	}
	return 0;
}

LIBC(int, pthread_sigmask, int how, const sigset_t *set, sigset_t *old)
{
	return __wrap_sigprocmask(how, set, old);
}

LIBC(sighandler_t, signal, int signal, sighandler_t handler)
{
	const uint64_t bit = signal < 64 ? 1ULL << signal : 0;
	const bool ignored = this_process->ignored & bit;

	this_process->ignored &= ~bit;
	this_process->ignored |= handler == SIG_IGN ? bit : 0;
	return ignored ? SIG_IGN : SIG_DFL;
}

LIBC(int, sigaction, int signal, const struct sigaction *action, struct sigaction *old)
{
	if (old)
		*old = (struct sigaction){ .sa_handler = SIG_DFL };
	if (action)
		__wrap_signal(signal, action->sa_handler);
	return 0;
}

LIBC(int, sigtimedwait, const sigset_t *set, siginfo_t *info, const struct timespec *patience)
{
	const uint64_t mask = signal_bits(set), deadline = host_timeout(nanoseconds(patience));
	int signal;

	process_call();
	while (!(this_process->pending & mask)) {
		if (deadline_passed(deadline))
			return libc_result(-EAGAIN);
		task_watch(&this_process->changed);
		process_block(deadline);
	}
	signal = __builtin_ctzll(this_process->pending & mask);
	this_process->pending &= ~(1ULL << signal);
	return signal;
}

struct signal_file {
	struct open_file file;
	struct process *process;
	uint64_t mask;
};

static short signal_poll(struct open_file *file, bool watch)
{
	const struct signal_file *signals = (void *)file;

	if (watch)
		task_watch(&signals->process->changed);
	return signals->process->pending & signals->mask ? POLLIN : 0;
}

static ssize_t signal_read(struct open_file *file, void *bytes, size_t size)
{
	const struct signal_file *signals = (void *)file;
	struct signalfd_siginfo info = { 0 };

	if (!signal_poll(file, false))
		return -EAGAIN;
	info.ssi_signo = __builtin_ctzll(signals->process->pending & signals->mask);
	signals->process->pending &= ~(1ULL << info.ssi_signo);
	memcpy(bytes, &info, sizeof(info));
	return sizeof(info);
}

LIBC(int, signalfd, int fd, const sigset_t *mask, int flags)
{
	static const struct file_ops ops = { .read = signal_read, .poll = signal_poll };
	struct signal_file *signals = fd < 0 ? file_new(&ops, sizeof(*signals)) : file_of(fd, &ops);

	if (!signals)
		return libc_result(-EBADF);
	signals->process = this_process;
	signals->mask = signal_bits(mask);
	return fd < 0 ? file_install(&signals->file, flags) : fd;
}

LIBC(int, kill, pid_t pid, int signal)
{
	const int group = pid ? -pid : this_process->group;
	struct process *process;
	bool found = false;

	for (process = this_host->processes; process; process = process->next)
		if (process->pid == pid || process->group == group) {
			found = true;
			process_signal(process, signal);
		}
	for (process = this_process->children; process; process = process->sibling)
		found |= process->pid == pid || process->group == group;
	process_call();
	return libc_result(found ? 0 : -ESRCH);
}

LIBC(int, raise, int signal)
{
	return __wrap_kill(this_process->pid, signal);
}
