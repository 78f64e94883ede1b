/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FENCE_PROGRAM_H
#define _PAXOS_FENCE_PROGRAM_H

/*
 * A FenceCommand that runs. It is called as fence-agents are: lines NAME=VALUE on
 * its standard input, and status 0 if the host is off. What it prints is logged.
 */

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include "resource/fence_host.h"

#define PROGRAM_SECONDS 60	/* after that it is killed */

/**
 * struct program - one run
 * @pid: 0: none runs
 * @process: a descriptor, readable when it has ended
 * @output: what it prints; -1: closed
 * @until: when it is killed, ms of CLOCK_MONOTONIC
 * @line: of its output, as far as it came
 */
struct program {
	pid_t pid;
	int process;
	int output;
	uint64_t until;
	char line[256];
	size_t length;
};

/* NULL, or what @option must be instead, because with it status 0 would prove nothing. */
const char *program_check_option(const char *option);
/*
 * The text for its standard input; the caller frees it. In @options, {id} and
 * {name} stand for those of @host. NULL: no memory.
 */
char *program_input(const struct fence_host *host, const char *const *options,
		    unsigned int n_options);

/* 0, or a negative errno. */
int program_start(struct program *program, const char *path,
		  const char *input);
/* Log what it printed. 1: it runs on; 0: the host is off; -1: it is not. */
int program_look(struct program *program);
/* Kill it, with all that it started. */
void program_kill(struct program *program);

#endif
