// SPDX-License-Identifier: GPL-2.0
/* Each unit has a task on its host, which carries out its jobs. */

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include "machine/tree.h"
#include "systemd.h"

#define UNITS_MAX	16
#define EXIT_REFUSES	3

static const struct unit_file *files[UNITS_MAX];
static unsigned int n_files;

static struct manager {
	struct unit units[UNITS_MAX];
	bool shutting_down;
	struct waiters changed;
} managers[HOSTS_MAX];

#define MANAGER(node) (&managers[(node) - nodes])
#define for_each_unit(unit, node) \
	for (unit = MANAGER(node)->units; unit < MANAGER(node)->units + n_files; unit++)

void unit_define(const struct unit_file *file)
{
	unsigned int i;
	struct node *node;

	for (i = 0; i < n_files; i++)
		if (files[i] == file)
			return;
	if (n_files == UNITS_MAX)
		fail("there are more than %d units", UNITS_MAX);
	for_each_node(node)
		MANAGER(node)->units[n_files] = (struct unit){ file, node };
	files[n_files++] = file;
}

struct unit *unit_find(struct node *node, const char *name)
{
	struct unit *unit;

	for_each_unit(unit, node)
		if (node->host->kernel && !strcmp(unit->file->name, name))
			return unit;
	return NULL;
}

void *units_state(const struct node *node, size_t *size)
{
	*size = sizeof(struct manager);
	return MANAGER(node);
}

void units_watch(struct node *node)
{
	task_watch(&MANAGER(node)->changed);
	task_watch(&node->host->power_fails);
}

bool units_are_shutting_down(const struct node *node)
{
	return MANAGER(node)->shutting_down;
}

unsigned int unit_signal(const struct unit *unit, int signal)
{
	struct process *process;
	unsigned int n = 0;

	for (process = unit->node->host->processes; process; process = process->next)
		if (process->cgroup == unit) {
			process_signal(process, signal);
			n++;
		}
	return n;
}

static void job_finish(struct unit *unit, bool failed)
{
	if (unit->job) {
		unit->job->done = true;
		unit->job->failed = failed;
	}
	unit->job = NULL;
	waiters_wake(&MANAGER(unit->node)->changed);
}

static bool is_after(const struct unit *unit, const char *name)
{
	return unit->file->after && strstr(unit->file->after, name);
}

/* A job waits for the starts of the units before it, and the stops of any that it is ordered with. */
static bool job_is_due(const struct unit *unit, bool start)
{
	struct process *agent = unit->node->agent;
	const struct unit *other;

	if (!unit->job || unit->job->start != start)
		return false;
	if (start && is_after(unit, AGENT_UNIT) && agent && !agent->ready && !agent->ended) {
		task_watch(&agent->changed);
		return false;
	}
	for_each_unit(other, unit->node)
		if (other->job && ((start && is_after(unit, other->file->name)) ||
				   (!other->job->start && is_after(other, unit->file->name))))
			return false;
	return true;
}

static void unit_allow(struct unit *unit, uint64_t time)
{
	unit->deadline = time ? host_monotonic() + time : FOREVER;
}

/* Wait for any change. Returns false once the deadline has passed. */
static bool unit_wait(struct unit *unit)
{
	struct process *process;

	if (host_monotonic() >= unit->deadline)
		return false;
	for (process = this_host->processes; process; process = process->next)
		if (process->cgroup == unit)
			task_watch(&process->changed);
	units_watch(unit->node);
	task_block(host_deadline(unit->deadline));
	return true;
}

static uint64_t notified_time(const char *state, const char *name)
{
	const char *at = strstr(state, name);

	return at ? strtoull(at + strlen(name), NULL, 10) * MICROSECOND : 0;
}

static void unit_notified(struct process *process, const char *state)
{
	const uint64_t more = notified_time(state, "EXTEND_TIMEOUT_USEC=");
	const uint64_t watchdog = notified_time(state, "WATCHDOG_USEC=");
	struct unit *unit = process->cgroup;

	unit->watchdog = watchdog ?: unit->watchdog;
	if (unit->state != UNIT_ACTIVE && more)
		unit->deadline = MAX(unit->deadline, host_monotonic() + more);
	if (unit->state == UNIT_ACTIVE && (watchdog || strstr(state, "WATCHDOG=1")))
		unit_allow(unit, unit->watchdog);
	if (watchdog)
		waiters_wake(&process->changed);
}

static struct process *unit_execute(struct unit *unit, const char *command)
{
	struct process *process = command_launch(this_host, command);

	process->owner = unit->node;
	process->cgroup = unit;
	process->notified = unit_notified;
	process->heard = unit->file->heard ?: process->heard;
	return process;
}

static bool main_runs(const struct unit *unit)
{
	return unit->main && !unit->main->ended;
}

/* Returns false if the processes that get @signal outlast the time-out. */
static bool unit_end_by(struct unit *unit, int signal)
{
	const enum kill_mode mode = unit->file->kill_mode;
	const bool all = mode == KILL_CONTROL_GROUP || (mode == KILL_MIXED && signal == SIGKILL);

	if (all) {
		unit_signal(unit, signal);
		unit_signal(unit, SIGCONT);
	} else if (unit->main) {
		process_signal(unit->main, signal);
		process_signal(unit->main, SIGCONT);
	}
	unit_allow(unit, unit->file->stop_timeout);
	while (all ? unit_signal(unit, 0) : main_runs(unit))
		if (!unit_wait(unit))
			return false;
	return true;
}

static void unit_end_processes(struct unit *unit)
{
	if (!unit_end_by(unit, SIGTERM)) {
		journal("systemd: the stop of %s has timed out", unit->file->name);
		unit->failed = true;
	}
	unit->failed |= !unit_end_by(unit, SIGKILL);
}

static bool is_clean(const struct process *process)
{
	return !process->status || (process->killed && process->status == 128 + SIGTERM);
}

/* Returns the status of its main process. */
static int unit_deactivate(struct unit *unit)
{
	const struct process *main = unit->main;

	unit->state = UNIT_DEACTIVATING;
	unit_end_processes(unit);
	unit->failed |= !is_clean(main);
	if (main->ended && unit->file->exited)
		unit->file->exited(unit->node, main->status);
	if (unit->file->stop_post) {
		unit->main = unit_execute(unit, unit->file->stop_post);
		unit_allow(unit, unit->file->stop_timeout);
		while (main_runs(unit) && unit_wait(unit))
			;
		unit->failed |= main_runs(unit) || unit->main->status;
		unit->stop_killed = !main_runs(unit) && unit->main->status == 128 + SIGKILL;
		unit_end_processes(unit);
	}
	unit->main = NULL;
	return main->status;
}

static bool unit_remains(const struct unit *unit)
{
	return unit->file->remain && !unit->main->status;
}

/* Until its main process ends, a time-out passes, or it must stop. */
static void unit_activate(struct unit *unit)
{
	const struct unit_file *file = unit->file;

	unit->state = UNIT_ACTIVATING;
	unit->failed = false;
	unit->stop_killed = false;
	unit->watchdog = file->watchdog;
	unit->main = unit_execute(unit, file->start);
	if (file->watchdog && asprintf(unit->main->environment, "WATCHDOG_USEC=%llu",
				       file->watchdog / MICROSECOND) < 0)
		fail("no memory");
	unit_allow(unit, file->start_timeout);
	while ((main_runs(unit) || unit_remains(unit)) && !job_is_due(unit, false) && !unit->failed) {
		if (unit->state == UNIT_ACTIVATING && (unit->main->ready || !file->notify)) {
			unit->state = UNIT_ACTIVE;
			unit_allow(unit, unit->watchdog);
		}
		if (unit->state == UNIT_ACTIVE && unit->job && unit->job->start)
			job_finish(unit, false);
		unit->failed = !unit_wait(unit);
	}
	if (unit->failed && unit->state == UNIT_ACTIVE) {
		journal("systemd: the watchdog of %s has timed out", file->name);
		process_signal(unit->main, SIGKILL);
	}
}

/* Returns true if it is to be restarted now. */
static bool unit_live(struct unit *unit)
{
	const struct unit_job *start = unit->job;
	int status;

	unit_activate(unit);
	status = unit_deactivate(unit);
	journal("systemd: %s has %s, with status %d", unit->file->name,
		unit->failed ? "failed" : "ended", status);
	if (start && unit->job == start)
		job_finish(unit, true);
	if (!unit->failed || !unit->file->restart || status == EXIT_REFUSES)
		return false;
	unit->state = UNIT_ACTIVATING;
	unit_allow(unit, unit->file->restart);
	while (!unit->job || unit->job->start)
		if (!unit_wait(unit)) {
			unit->restarts++;
			return true;
		}
	return false;
}

static bool condition_holds(const struct unit *unit)
{
	char *directory = strdupa(unit->file->condition ?: "/etc"), *name = strrchr(directory, '/');

	*name++ = '\0';
	return tree_has(this_host, *directory ? directory : "/", name);
}

static void unit_run(void *context)
{
	struct unit *unit = context;

	for (;;) {
		unit_allow(unit, 0);
		if (job_is_due(unit, false)) {
			job_finish(unit, false);
		} else if (!job_is_due(unit, true)) {
			unit_wait(unit);
		} else if (!condition_holds(unit)) {
			job_finish(unit, false);
		} else {
			unit->restarts = 0;
			while (unit_live(unit) && condition_holds(unit))
				;
			unit->state = unit->failed ? UNIT_FAILED : UNIT_INACTIVE;
			waiters_wake(&MANAGER(unit->node)->changed);
		}
	}
}

struct unit_job *unit_request(struct unit *unit, bool start)
{
	if (start && units_are_shutting_down(unit->node))
		return NULL;
	if (unit->job && unit->job->start == start)
		return unit->job;
	job_finish(unit, true);
	unit->job = ON_HOST(unit->node->host, calloc(1, sizeof(*unit->job)));
	unit->job->start = start;
	unit->task = unit->task ?: task_start(unit->node->host, unit_run, unit);
	return unit->job;
}

void unit_start(struct node *node, const char *name)
{
	struct unit *unit = unit_find(node, name);

	if (unit)
		unit_request(unit, true);
}

/* Returns false if that boot of @node has ended. */
static bool units_await(struct node *node, unsigned int boot)
{
	if (!node->host->kernel || node->host->boots != boot)
		return false;
	units_watch(node);
	task_block(FOREVER);
	return node->host->kernel && node->host->boots == boot;
}

void unit_stop(struct node *node, const char *name)
{
	const unsigned int boot = node->host->boots;
	struct unit *unit = unit_find(node, name);
	const struct unit_job *job = unit ? unit_request(unit, false) : NULL;

	while (job && !job->done && units_await(node, boot))
		;
}

bool unit_is_enabled(const struct node *node, const char *name)
{
	return tree_has(node->host, ENABLED_UNITS, name);
}

void unit_enable(struct node *node, const char *name)
{
	char path[200];

	narrate("host%u# systemctl enable --now %s", NUMBER(node), name);
	snprintf(path, sizeof(path), ENABLED_UNITS "/%s", name);
	tree_write(node->host, path, "");
	unit_start(node, name);
}

void unit_disable(struct node *node, const char *name)
{
	char path[200];

	narrate("host%u# systemctl disable --now %s", NUMBER(node), name);
	snprintf(path, sizeof(path), ENABLED_UNITS "/%s", name);
	tree_remove(node->host, path);
	unit_stop(node, name);
}

bool unit_is_active(struct node *node, const char *name)
{
	const struct unit *unit = unit_find(node, name);

	return unit && unit->state == UNIT_ACTIVE;
}

struct process *unit_main(struct node *node, const char *name)
{
	const struct unit *unit = unit_find(node, name);

	return unit && main_runs(unit) ? unit->main : NULL;
}

void units_boot(struct node *node)
{
	struct unit *unit;

	MANAGER(node)->shutting_down = false;
	for_each_unit(unit, node) {
		*unit = (struct unit){ unit->file, node };
		if (unit_is_enabled(node, unit->file->name))
			unit_request(unit, true);
	}
}

void units_shut_down(struct node *node, const char *after)
{
	const unsigned int boot = node->host->boots;
	struct unit *unit;

	MANAGER(node)->shutting_down = true;
	for_each_unit(unit, node)
		if (node->host->kernel && unit->task)
			unit_request(unit, false);
	for_each_unit(unit, node)
		while (unit->job && (!after || is_after(unit, after)))
			if (!units_await(node, boot))
				return;
}
