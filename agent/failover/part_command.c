// SPDX-License-Identifier: GPL-2.0
/*
 * Check =, Condition = and Follow =. A command and its output may contain a password. Only the
 * journal gets the output.
 */
#include <stdio.h>
#include <sys/stat.h>
#include "base/say.h"
#include "part.h"

static enum verdict check_program(struct part *part)
{
	const char *path = part->spec->name;
	struct stat status;

	if (!settings_is_program(path))
		return VERDICT_GOOD;
	if (stat(path, &status))
		return part_verdict(part, VERDICT_TROUBLE, "%s: %m", path);
	return part_verdict(part, status.st_uid || status.st_mode & (S_IWGRP | S_IWOTH) ?
			    VERDICT_TROUBLE : VERDICT_GOOD,
			    "%s must belong to root, and only root may write to it", path);
}

static int run_command(const struct part *part, struct job *job)
{
	static char variable[sizeof(part->spec->name) + 16];

	snprintf(variable, sizeof(variable), "PAXOS_SCRIPT=%s", part->spec->name);
	job->variable = variable;
	return JOB(job, "/bin/sh", "-c", "eval \"unset PAXOS_SCRIPT; $PAXOS_SCRIPT\"");
}

static enum verdict command_verdict(struct part *part, const struct job *job, int status,
				    const char *fails)
{
	strcpy(part->logged, status ? job->reason : "");
	if (status == JOB_KILLED)
		return part_verdict(part, VERDICT_UNCHECKED, "%s (%s)", fails, job->reason);
	return part_verdict(part, status ? VERDICT_UNCHECKED : VERDICT_GOOD,
			    "%s (exit status %d; see that host's journal)", fails, status);
}

static enum verdict check_look(struct part *part, struct job *job)
{
	int status;

	if (check_program(part))
		return VERDICT_TROUBLE;
	status = part->started ? run_command(part, job) : 0;
	if (status && strcmp(part->logged, job->reason))
		say_warning(PLACEMENT_CHECK ": %s", job->reason);
	return command_verdict(part, job, status, PLACEMENT_CHECK);
}

const struct part_ops check_ops = { .look = check_look };

/* It may fail for months, with other output each time. So only the first is logged. */
static enum verdict condition_look(struct part *part, struct job *job)
{
	const bool follow = part->spec->kind == PART_FOLLOW;
	const char *fails = follow ? PLACEMENT_FOLLOW : "the condition fails";
	enum verdict verdict;
	int status;

	if (check_program(part))
		return VERDICT_TROUBLE;
	status = run_command(part, job);
	if (status && !*part->logged)
		say_notice("%s: %s", fails, job->reason);
	verdict = command_verdict(part, job, status, fails);
	return follow ? part_verdict(part, verdict, PLACEMENT_FOLLOW) : verdict;
}

const struct part_ops condition_ops = { .look = condition_look };
