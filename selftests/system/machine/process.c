// SPDX-License-Identifier: GPL-2.0
/* The life of a process: start, exec and exit. */

#include <getopt.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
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

void process_doom(struct process *process, int status)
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
	int (*main)(int, char **) = process->image ? image_symbol(process->image, "main") :
						     program_find(process->argv)->main;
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
	process->image = image_take(basename(argv[0]));
	if (!process->image && !program_find(argv))
		fail("there is no program %s", argv[0]);
	streams_open(process);
	process_add_thread(process, process_main, process);
}

struct process *process_new(struct host *host)
{
	struct process *process = calloc(1, sizeof(*process));

	process->host = host;
	process->pid = ++host->last_pid;
	process->group = process->pid;
	process->next = host->processes;
	host->processes = process;
	return process;
}

struct process *process_start(struct host *host, const char *const *argv)
{
	struct host *caller = this_host;
	struct process *process;

	this_host = host;
	process = process_new(host);
	files_open_standard(process);
	process_load(process, words_copy(argv));
	this_host = caller;
	return process;
}

static void process_bury(struct process *process)
{
	struct process **link = &process->host->processes, *child;

	while (*link != process)
		link = &(*link)->next;
	*link = process->next;
	process->ended = true;
	waiters_wake(&process->changed);
	for (child = process->children; child; child = child->sibling)
		child->parent = NULL;
	if (process->parent && process->host->kernel) {
		process_signal(process->parent, SIGCHLD);
		waiters_wake(&process->parent->changed);
	}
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

	if (process->threads && process->forked)
		fail("a thread in the fork of %s is not simulated", process->argv[0]);
	task->process = process;
	process->threads++;
	return task;
}

void process_end_thread(void)
{
	struct process *process = this_process;
	struct image *image = process->image;
	char **argv;

	if (--process->threads)
		task_exit();
	files_close(process, process->next_argv);
	vfork_end(process);
	process->forked = false;
	argv = process->next_argv;
	process->next_argv = NULL;
	if (argv) {
		process->dying = false;
		process_load(process, argv);
	} else {
		files_close(process, false);
		process_bury(process);
	}
	/* Not before the next one is taken: the variables of a fork are still in their place. */
	image_release(image);
	task_exit();
}

/* A program is known by its argv[0]. */
LIBC(int, execve, const char *path, char *const *argv, char *const *environment)
{
	char **ours = this_process->environment;
	unsigned int i;

	process_call();
	if (!image_exists(basename(argv[0])) && !program_find(argv)) {
		journal("%s is not installed", argv[0]);
		return libc_result(-ENOENT);
	}
	if (environment != environ) {
		memset(ours, 0, sizeof(this_process->environment));
		for (i = 0; environment[i] && i < COUNT(this_process->environment) - 1; i++)
			ours[i] = strdup(environment[i]);
	}
	this_process->next_argv = words_copy((const char *const *)argv);
	__wrap__exit(0);
}

LIBC(int, execvpe, const char *path, char *const *argv, char *const *environment)
{
	return __wrap_execve(path, argv, environment);
}

LIBC(int, execv, const char *path, char *const *argv)
{
	return __wrap_execve(path, argv, environ);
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

LIBC(pid_t, getpid, void)
{
	return this_process->pid;
}
