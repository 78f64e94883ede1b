/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FAILOVER_JOB_H
#define _PAXOS_FAILOVER_JOB_H

/* Runs a command while the session goes on. Whatever may hang runs this way. */

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#define JOB_KILLED	(-1)
#define JOB_REASON	256

/**
 * struct job - the caller sets the first five fields
 * @timeout: in ms; then its process group is killed
 * @cancelled: if not NULL, it is also killed once this returns true
 * @hung: if not NULL, remembers a process that outlives SIGKILL; no other starts meanwhile
 * @logged: log its output
 * @variable: NULL, or NAME=VALUE for its environment, which other users cannot see
 * @output: the end of what it wrote
 * @reason: the last line of that, printable; or how it ended
 */
struct job {
	uint32_t timeout;
	bool (*cancelled)(void);
	pid_t *hung;
	bool logged;
	const char *variable;

	char output[4096];
	char reason[JOB_REASON];
};

/* Returns the exit status, or JOB_KILLED. */
int job_run(struct job *job, const char *const words[]);
#define JOB(job, ...) job_run(job, (const char *const[]){ __VA_ARGS__, NULL })

#endif
