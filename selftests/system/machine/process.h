/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_PROCESS_H
#define _SYSTEM_PROCESS_H

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/types.h>
#include "host.h"

#define FILES_MAX 256

/*
 * The machine's version of a function of libc. The linker sends the programs' calls to it:
 * see rules.mk.
 */
#define LIBC(type, name, ...) \
	type __wrap_##name(__VA_ARGS__); \
	type __wrap_##name(__VA_ARGS__)

/* What it prints to one descriptor. */
struct output {
	char *text;
	size_t length, shown;
};

/**
 * struct process - a program that runs, or has run, as root
 * @group: its process group
 * @parent: NULL if that has ended, or is the administrator
 * @children: those that it has not waited for, linked by @sibling
 * @image: NULL for a PROGRAM()
 * @next_argv: what it executes when its threads have ended
 * @forked: it has not executed a program since
 * @dying: none of its code runs any more
 * @stopped: by SIGSTOP
 * @stops_in: it is stopped at so many calls from now; 0: never
 * @typed: what is left to read from its terminal; NULL: its standard input is empty
 * @status: once it has @ended: its exit status, or 128 plus the signal
 * @killed: that was a signal
 * @ready: it has told systemd so
 * @changed: woken when it is @ready or has @ended, or has a new signal or input
 * @heard: gets each line of its standard error
 * @notified: gets what it tells systemd
 * @owner: for whoever started it; its children inherit this and @cgroup
 * @vfork: the parent's thread that waits until it has executed a program, or has ended
 */
struct process {
	struct process *next;
	struct host *host;
	int pid, group;
	struct process *parent, *children, *sibling;
	char **argv, **next_argv, *environment[12];
	struct image *image;
	struct descriptor {
		struct open_file *file;
		bool close_on_exec;
	} files[FILES_MAX];
	FILE *streams[3];
	struct output out, err;
	unsigned int threads, stops_in;
	uint64_t blocked, ignored, pending;
	bool forked, dying, stopped, ended, killed, ready;
	const char *typed;
	int status;
	struct waiters changed;
	void (*heard)(struct process *process, const char *line);
	void (*notified)(struct process *process, const char *state);
	void *owner, *cgroup;
	struct vfork *vfork;
};

/*
 * A program of the outside world, such as systemctl. With SCRIPT(), it is a script for sh -c,
 * which begins with @text. Its static variables are the world's, not the process's.
 */
struct program {
	const char *name, *script;
	int (*main)(int argc, char **argv);
	struct program *next;
};

void program_add(struct program *program);

#define PROGRAM_OR_SCRIPT(function, name, script)				\
	static int function(int argc, char **argv);				\
	__attribute__((constructor)) static void add_##function(void)		\
	{									\
		static struct program program = { name, script, function };	\
										\
		program_add(&program);						\
	}									\
	static int function(int argc, char **argv)
#define PROGRAM(function, name)	PROGRAM_OR_SCRIPT(function, name, NULL)
#define SCRIPT(function, text)	PROGRAM_OR_SCRIPT(function, "sh", text)

#define this_process (this_task->process)

/* It is never freed, so its status and output stay. */
struct process *process_start(struct host *host, const char *const *argv);
void process_signal(struct process *process, int signal);

/* For a PROGRAM(). */
PRINTF(2) void process_print(int fd, const char *format, ...);
char *__wrap_getenv(const char *name);
pid_t __wrap_fork(void);
int __wrap_execv(const char *path, char *const *argv);
__attribute__((noreturn)) void __wrap__exit(int status);
int __wrap_sd_notify(int unset, const char *state);

/* For the rest of the machine. */
struct process *process_new(struct host *host);
/* Its threads end when they next run. */
void process_doom(struct process *process, int status);
void process_enter(struct process *process);
void processes_drop(struct host *host);
struct task *process_add_thread(struct process *process, void (*run)(void *), void *context);
__attribute__((noreturn)) void process_end_thread(void);
/* A system call begins, and another task may run first. */
void process_call(void);
/* Like task_block() and task_sleep(), but the thread ends if its process is dying. */
void process_block(uint64_t deadline);
void process_sleep(uint64_t duration);
/* child.c */
void vfork_end(struct process *process);
int pidfd_install(int pid);
/* program.c. The last name of argv[0] tells the program. NULL: it is none of the outside world. */
const struct program *program_find(char *const *argv);
/* stdio.c */
void streams_open(struct process *process);

/* A negative errno as libc returns it. */
static inline long libc_result(long result)
{
	if (result >= 0)
		return result;
	errno = -result;
	return -1;
}

#endif
