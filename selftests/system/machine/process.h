/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_PROCESS_H
#define _SYSTEM_PROCESS_H

#include <errno.h>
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
 * @next_argv: what it executes when its threads have ended
 * @dying: none of its code runs any more
 * @stopped: by SIGSTOP
 * @stops_in: it is stopped at so many calls from now; 0: never
 * @typed: what is left to read from its terminal; NULL: its standard input is empty
 * @status: once it has @ended: its exit status, or 128 plus the signal
 * @ready: it has told systemd so
 * @changed: woken when it is @ready or has @ended, or has a new signal or input
 * @heard: gets each line of its standard error
 * @owner: for whoever started it
 */
struct process {
	struct process *next;
	struct host *host;
	int pid;
	char **argv, **next_argv, *environment[8];
	struct image *image;
	struct descriptor {
		struct open_file *file;
		bool close_on_exec;
	} files[FILES_MAX];
	FILE *streams[3];
	struct output out, err;
	unsigned int threads, stops_in;
	uint64_t blocked, ignored, pending;
	bool dying, stopped, ended, ready;
	const char *typed;
	int status;
	struct waiters changed;
	void (*heard)(struct process *process, const char *line);
	void *owner;
};

#define this_process (this_task->process)

/* It is never freed, so its status and output stay. */
struct process *process_start(struct host *host, const char *const *argv);
void process_signal(struct process *process, int signal);

/* For the rest of the machine. */
void process_enter(struct process *process);
void processes_drop(struct host *host);
struct task *process_add_thread(struct process *process, void (*run)(void *), void *context);
__attribute__((noreturn)) void process_end_thread(void);
/* A system call begins, and another task may run first. */
void process_call(void);
/* Like task_block() and task_sleep(), but the thread ends if its process is dying. */
void process_block(uint64_t deadline);
void process_sleep(uint64_t duration);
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
