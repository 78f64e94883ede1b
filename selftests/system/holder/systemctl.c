// SPDX-License-Identifier: GPL-2.0
/* systemctl, as far as the product uses it. */

#include <string.h>
#include "life/systemd.h"

#define NOT_LOADED 5

static bool has_option(char **argv, const char *option)
{
	while (*argv && !strstr(*argv, option))
		argv++;
	return *argv;
}

static int show(const struct unit *unit, char **argv)
{
	static const char *const states[] = { "inactive", "failed", "activating", "active", "deactivating" };
	const unsigned int tasks = unit ? unit_signal(unit, 0) : 0;

	if (!has_option(argv, "ControlGroup"))
		process_print(1, "NRestarts=%u\nLoadState=%s\nActiveState=%s\n", unit ? unit->restarts : 0,
			      unit ? "loaded" : "not-found", states[unit ? unit->state : UNIT_INACTIVE]);
	else if (tasks)
		process_print(1, "ControlGroup=/system.slice/%s\nTasksCurrent=%u\n", unit->file->name, tasks);
	else
		process_print(1, "ControlGroup=\nTasksCurrent=[not set]\n");
	return 0;
}

static int request(struct unit *unit, bool start, bool block)
{
	const struct unit_job *job = unit_request(unit, start);

	while (job && block && !job->done) {
		units_watch(unit->node);
		process_block(FOREVER);
	}
	if (job && !job->failed)
		return 0;
	process_print(2, "Job for %s %s.\n", unit->file->name, job ? "failed" : "is destructive");
	return 1;
}

/* systemd lets a start finish first. */
static int try_reload(struct unit *unit)
{
	while (unit->state == UNIT_ACTIVATING && unit_main(unit->node, unit->file->name)) {
		units_watch(unit->node);
		process_block(FOREVER);
	}
	if (unit->state == UNIT_ACTIVE)
		process_signal(unit->main, SIGHUP);
	return 0;
}

static int act(struct unit *unit, char **argv)
{
	const char *verb = argv[1];

	if (!strcmp(verb, "show"))
		return show(unit, argv);
	if (!unit)
		return NOT_LOADED;
	if (!strcmp(verb, "start") || !strcmp(verb, "stop"))
		return request(unit, !strcmp(verb, "start"), !has_option(argv, "--no-block"));
	if (!strcmp(verb, "try-reload-or-restart"))
		return try_reload(unit);
	if (!strcmp(verb, "kill"))
		return !unit_signal(unit, has_option(argv, "--signal=KILL") ? SIGKILL : SIGTERM);
	if (strcmp(verb, "reset-failed"))
		fail("systemctl %s is not simulated", verb);
	unit->restarts = 0;
	if (unit->state == UNIT_FAILED)
		unit->state = UNIT_INACTIVE;
	return 0;
}

PROGRAM(systemctl, "systemctl")
{
	struct node *node = &nodes[this_host->number - 1];
	int status = 0, i;

	process_sleep(2 * MILLISECOND + draw(20 * MILLISECOND));
	if (!strcmp(argv[1], "is-system-running")) {
		status = units_are_shutting_down(node);
		process_print(1, status ? "stopping\n" : "running\n");
	}
	for (i = 2; i < argc; i++)
		if (argv[i][0] != '-')
			status = act(unit_find(node, argv[i]), argv) ?: status;
	return status;
}
