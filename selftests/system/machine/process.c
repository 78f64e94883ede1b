// SPDX-License-Identifier: GPL-2.0
/* The life of a process: start, exec, signals and exit. */

#include <getopt.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include "file.h"
#include "image.h"
#include "process.h"

#define CALLS_PER_SLICE 100

FILE *__wrap_stdin, *__wrap_stdout, *__wrap_stderr;
char *__wrap_program_invocation_short_name;

void process_enter(struct process *process)
{
	if (!process)
		return;
	__wrap_stdin = process->streams[0];
	__wrap_stdout = process->streams[1];
	__wrap_stderr = process->streams[2];
	__wrap_program_invocation_short_name = process->argv[0];
}

static char **words_copy(const char *const *words)
{
	size_t n = 0;
	char **copy;

	while (words[n])
		n++;
	copy = calloc(n + 1, sizeof(*copy));
	while (n--)
		copy[n] = strdup(words[n]);
	return copy;
}

/* All threads but this one end when they next run. */
static void process_doom(struct process *process, int status)
{
	struct task *task;

	if (process->dying)
		return;
	process->dying = true;
	process->status = status;
	for (task = process->host->tasks; task; task = task->next)
		if (task->process == process)
			task_wake(task);
}

LIBC(__attribute__((noreturn)) void, _exit, int status)
{
	process_doom(this_process, status);
	process_end_thread();
}

LIBC(__attribute__((noreturn)) void, exit, int status)
{
	fflush(this_process->streams[1]);
	__wrap__exit(status);
}

LIBC(void, abort, void)
{
	fail("%s aborted", this_process->argv[0]);
}

static void process_main(void *context)
{
	struct process *process = context;
	int (*main)(int, char **) = image_symbol(process->image, "main");
	int argc = 0;

	while (process->argv[argc])
		argc++;
	if (process->dying)
		process_end_thread();
	optind = 0;
	__wrap_exit(main(argc, process->argv));
}

static void process_load(struct process *process, char **argv)
{
	process->argv = argv;
	process->image = image_take(argv[0]);
	if (!process->image)
		fail("there is no program %s", argv[0]);
	streams_open(process);
	process_add_thread(process, process_main, process);
}

struct process *process_start(struct host *host, const char *const *argv)
{
	struct process *process = calloc(1, sizeof(*process));

	process->host = host;
	process->pid = ++host->last_pid;
	process->next = host->processes;
	host->processes = process;
	files_open_standard(process);
	process_load(process, words_copy(argv));
	return process;
}

static void process_bury(struct process *process)
{
	struct process **link = &process->host->processes;

	while (*link != process)
		link = &(*link)->next;
	*link = process->next;
	process->ended = true;
	waiters_wake(&process->changed);
}

void processes_drop(struct host *host)
{
	struct process *process;

	while ((process = host->processes)) {
		files_abandon(process);
		image_release(process->image);
		process->status = 128 + SIGPWR;
		process_bury(process);
	}
}

struct task *process_add_thread(struct process *process, void (*run)(void *), void *context)
{
	struct task *task = task_start(process->host, run, context);

	task->process = process;
	process->threads++;
	return task;
}

void process_end_thread(void)
{
	struct process *process = this_process;
	char **argv;

	if (--process->threads)
		task_exit();
	files_close(process, process->next_argv);
	image_release(process->image);
	argv = process->next_argv;
	process->next_argv = NULL;
	if (argv) {
		process->dying = false;
		process_load(process, argv);
	} else {
		files_close(process, false);
		process_bury(process);
	}
	task_exit();
}

/* A program is known by its argv[0]. */
LIBC(int, execv, const char *path, char *const *argv)
{
	this_process->next_argv = words_copy((const char *const *)argv);
	__wrap__exit(0);
}

LIBC(int, execvp, const char *path, char *const *argv)
{
	return __wrap_execv(path, argv);
}

void process_block(uint64_t deadline)
{
	if (!this_process->dying)
		task_block(deadline);
	while (this_process->stopped && !this_process->dying) {
		task_watch(&this_process->changed);
		task_block(FOREVER);
	}
	if (this_process->dying)
		process_end_thread();
}

void process_sleep(uint64_t duration)
{
	const uint64_t deadline = world_now + duration;

	while (world_now < deadline)
		process_block(deadline);
}

void process_call(void)
{
	if (this_process->stops_in && !--this_process->stops_in)
		this_process->stopped = true;
	if (this_process->dying || this_process->stopped || ++this_task->calls > CALLS_PER_SLICE ||
	    one_in(32))
		process_block(world_now + host_latency(this_host));
}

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
	if (process->ended || process->ignored >> signal & 1)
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
	if (process->next_argv)
		process->dying = false;
	process->next_argv = NULL;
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
	return 0;
}

LIBC(int, pthread_sigmask, int how, const sigset_t *set, sigset_t *old)
{
	return __wrap_sigprocmask(how, set, old);
}

LIBC(sighandler_t, signal, int signal, sighandler_t handler)
{
	this_process->ignored &= ~(1ULL << signal);
	this_process->ignored |= (uint64_t)(handler == SIG_IGN) << signal;
	return SIG_DFL;
}

LIBC(int, sigaction, int signal, const struct sigaction *action, struct sigaction *old)
{
	if (old)
		*old = (struct sigaction){ .sa_handler = SIG_DFL };
	if (action)
		__wrap_signal(signal, action->sa_handler);
	return 0;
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

LIBC(pid_t, getpid, void)
{
	return this_process->pid;
}

LIBC(char *, getenv, const char *name)
{
	const size_t length = strlen(name);
	char **entry;

	for (entry = this_process->environment; *entry; entry++)
		if (!strncmp(*entry, name, length) && (*entry)[length] == '=')
			return *entry + length + 1;
	return NULL;
}

LIBC(char *, secure_getenv, const char *name)
{
	return __wrap_getenv(name);
}

LIBC(int, setenv, const char *name, const char *value, int overwrite)
{
	const char *old = __wrap_getenv(name);
	char **entry = this_process->environment;

	while (*entry && (!old || *entry + strlen(name) + 1 != old))
		entry++;
	if (entry == this_process->environment + COUNT(this_process->environment) - 1)
		return libc_result(-ENOMEM);
	return (old && !overwrite) || asprintf(entry, "%s=%s", name, value) > 0 ? 0 : -1;
}

/* The administrator of life/ starts and stops the agents. */
LIBC(int, sd_booted, void)
{
	return 0;
}

LIBC(int, system, const char *command)
{
	fail("%s: a shell is not simulated", command);
}

LIBC(int, sd_notify, int unset, const char *state)
{
	if (strstr(state, "READY=1")) {
		this_process->ready = true;
		waiters_wake(&this_process->changed);
	}
	return 1;
}

LIBC(int, sd_notifyf, int unset, const char *format, ...)
{
	return __wrap_sd_notify(unset, format);
}
