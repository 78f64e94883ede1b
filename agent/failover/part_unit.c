// SPDX-License-Identifier: GPL-2.0
/* Unit =, through systemctl, which works even after D-Bus has stopped. */
#include <stdio.h>
#include <stdlib.h>
#include "base/say.h"
#include "guard.h"
#include "part.h"
#include "session.h"

#define NOT_LOADED	5
#define KILL_MS		10000
#define DRAIN_MS	200

static const char *property(const struct job *job, const char *name, char value[32])
{
	const char *line = strstr(job->output, name);

	if (!line || sscanf(line + strlen(name), "=%31[a-z0-9-]", value) != 1)
		value[0] = '\0';
	return value;
}

static enum verdict unit_look(struct part *part, struct job *job)
{
	const unsigned int restarts = part->restarts;
	const char *name = part->spec->name;
	char state[32], text[32];

	if (JOB(job, "systemctl", "show", "--property=LoadState,ActiveState,NRestarts",
		strstr(name, ".mount") ? "--property=Before" : "--", name))
		return part_verdict(part, VERDICT_TROUBLE, "systemctl show %s: %s", name, job->reason);
	property(job, "ActiveState", state);
	part->restarts = strtoul(property(job, "NRestarts", text), NULL, 10);
	if (!part->started) {
		if (strcmp(property(job, "LoadState", text), "loaded"))
			return part_verdict(part, VERDICT_TROUBLE, "%s cannot be loaded (%s)", name, text);
		/* At shutdown, systemd would stop it only after this process. */
		if (strstr(job->output, "local-fs.target"))
			return part_verdict(part, VERDICT_TROUBLE, "%s needs the option _netdev", name);
		return part_verdict(part, strcmp(state, "active") ? VERDICT_GOOD : VERDICT_HERE,
				    "%s runs here, too: stop and disable it", name);
	}
	/* While the service is paused, the administrator may be working on the unit. */
	if (!strcmp(state, "failed"))
		return part_verdict(part, placement_hold(&session.view) ? VERDICT_TROUBLE : VERDICT_FAILED,
				    "%s has failed", name);
	if (part->restarts > restarts)
		return part_verdict(part, VERDICT_RESTARTED, "%s has failed and was restarted", name);
	if (strcmp(state, "active") && strcmp(state, "reloading"))
		return part_verdict(part, VERDICT_TROUBLE, "%s is %s", name, state);
	return VERDICT_GOOD;
}

static enum verdict unit_start(struct part *part, struct job *job)
{
	const char *name = part->spec->name;
	int status;

	/* Its start limit may remember the last time that the service ran here. */
	if (!part->pending)
		JOB(&(struct job){ .timeout = KILL_MS }, "systemctl", "reset-failed", name);
	else if (unit_look(part, &(struct job){ .timeout = KILL_MS }) == VERDICT_FAILED)
		return VERDICT_FAILED;
	part->restarts = 0;
	if (job->timeout > PENDING_MS)
		job->timeout = PENDING_MS;
	/* A second transaction would run the unit's one-shot dependencies again. */
	status = JOB(job, "systemctl", "start",
		     part->pending ? "--job-mode=ignore-requirements" : "--", name);
	if (status == JOB_KILLED)
		return part_verdict(part, VERDICT_UNCHECKED, "%s is slow to start (see StartTimeout)",
				    name);
	return part_verdict(part, status ? VERDICT_FAILED : VERDICT_GOOD, "%s did not start", name);
}

/* systemd keeps the cgroup of a stopped unit only while that has processes. */
static bool may_have_processes(const char *name)
{
	struct job job = { .timeout = KILL_MS };
	char text[32];

	return JOB(&job, "systemctl", "show", "--property=ControlGroup,TasksCurrent", "--", name) ||
	       (strstr(job.output, "ControlGroup=/") && strcmp(property(&job, "TasksCurrent", text), "0"));
}

/* KillMode and SendSIGKILL can make a stop succeed and leave processes. Those get @signal. */
static int stop_completely(const char *name, struct job *job, const char *signal)
{
	const uint64_t deadline = session_now() + job->timeout;
	const int status = JOB(job, "systemctl", "stop", name);

	if (status && status != NOT_LOADED)
		return status;
	for (bool signalled = false; may_have_processes(name); signalled = true) {
		const uint64_t next = session_now() + DRAIN_MS;

		if (!signalled) {
			say_notice("%s has left processes behind: ending them", name);
			JOB(job, "systemctl", "kill", signal, name);
		}
		if (session_now() >= deadline || (job->cancelled && job->cancelled()))
			return JOB_KILLED;
		while (session_now() < next)
			session_wait(next);
	}
	return 0;
}

static enum verdict unit_stop(struct part *part, struct job *job)
{
	const char *name = part->spec->name;
	int status;

	/* What survives the guard's kill will not end by waiting for StopTimeout. */
	if (guard_has_fired())
		job->timeout = KILL_MS;
	else
		job->cancelled = guard_has_fired;
	status = stop_completely(name, job, "--signal=TERM");
	if (status == JOB_KILLED) {
		if (!guard_has_fired())
			say_warning("%s did not stop within %g s: killing it", name,
				    job->timeout / 1000.0);
		job->timeout = KILL_MS;
		job->cancelled = NULL;
		JOB(job, "systemctl", "kill", "--signal=KILL", name);
		status = stop_completely(name, job, "--signal=KILL");
	}
	return part_verdict(part, status ? VERDICT_FAILED : VERDICT_GOOD, "%s cannot be stopped", name);
}

const struct part_ops unit_ops = { .start = unit_start, .look = unit_look, .stop = unit_stop };
