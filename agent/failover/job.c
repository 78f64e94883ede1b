// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>
#include "base/child.h"
#include "base/say.h"
#include "job.h"
#include "session.h"

#define NOT_RUN	127

/* Reads about one pipeful, so that a command that never stops writing still times out. */
static void collect(struct job *job, int fd)
{
	const size_t half = sizeof(job->output) / 2;
	ssize_t n = 1;

	for (int i = 0; i < 64 && n > 0; i++) {
		size_t length = strlen(job->output);

		if (length > half) {
			memmove(job->output, job->output + length - half, half + 1);
			length = half;
		}
		n = read(fd, job->output + length, half - 1);
		job->output[length + (n > 0 ? n : 0)] = '\0';
	}
}

static void take_lines(struct job *job)
{
	size_t length;

	for (const char *line = job->output; *line; line += length + !!line[length]) {
		length = strcspn(line, "\n");
		if (!length)
			continue;
		snprintf(job->reason, sizeof(job->reason), "%.*s", (int)length, line);
		for (char *at = job->reason; *at; at++)
			if (*at < ' ' || *at > '~')
				*at = '?';
		if (job->logged)
			say_notice("%s", job->reason);
	}
}

static int await(struct job *job, pid_t child, int output)
{
	const uint64_t deadline = session_now() + job->timeout;
	int status;
	pid_t ended;

	/* This reaps the processes of earlier jobs, too. */
	while ((ended = waitpid(-1, &status, WNOHANG)) != child) {
		if (ended > 0)
			continue;
		if (session_now() >= deadline || (job->cancelled && job->cancelled())) {
			kill(-child, SIGKILL);
			return JOB_KILLED;
		}
		session_wait(deadline);
		collect(job, output);
	}
	collect(job, output);
	return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

static int spawn(struct job *job, const char *const words[])
{
	int ends[2] = { -1, -1 }, status = NOT_RUN;
	const pid_t child = pipe2(ends, O_CLOEXEC) ? -1 : child_spawn(&(struct child_setup){
		.flags = CHILD_FORK | CHILD_GROUP | CHILD_UNBLOCKED | CHILD_DEFAULTS,
		.fds = { CHILD_NULL, ends[1], ends[1] },
		.variables = { "NOTIFY_SOCKET", job->variable },
	}, words);

	if (child < 0) {
		snprintf(job->output, sizeof(job->output), "cannot run %s: %m", words[0]);
	} else {
		fcntl(ends[0], F_SETFL, O_NONBLOCK);
		/* Our write end stays open, or the end of the output would wake us for ever. */
		session_heed(ends[0]);
		status = await(job, child, ends[0]);
	}
	if (job->hung)
		*job->hung = status == JOB_KILLED ? child : 0;
	close(ends[0]);
	close(ends[1]);
	return status;
}

int job_run(struct job *job, const char *const words[])
{
	const bool hangs = job->hung && *job->hung && !waitpid(*job->hung, NULL, WNOHANG);
	int status;

	job->output[0] = '\0';
	status = hangs ? JOB_KILLED : spawn(job, words);
	snprintf(job->reason, sizeof(job->reason), "exit status %d", status);
	take_lines(job);
	if (status == JOB_KILLED)
		snprintf(job->reason, sizeof(job->reason), "no result within %g s",
			 job->timeout / 1000.0);
	return status;
}
