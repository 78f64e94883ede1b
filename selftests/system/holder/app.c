// SPDX-License-Identifier: GPL-2.0
/* The programs of a service's units, and its check. */

#include <stdlib.h>
#include <string.h>
#include "service.h"

#define LOOK (100 * MILLISECOND)

void apps_define(struct service *service)
{
	struct app *app;

	for_each_app(app, service) {
		snprintf(app->name, NAME_SIZE, "%.15s-%d.service", service->name, (int)(app - service->apps) + 1);
		snprintf(app->command, NAME_SIZE, "app %d %d", (int)(service - services),
			 (int)(app - service->apps));
		/* paxosd-generator adds the condition and the order. */
		app->unit = (struct unit_file){
			.name = app->name,
			.start = app->command,
			.after = app > service->apps ? app[-1].name : NULL,
			.condition = service->marker,
			.notify = true,
			.stop_timeout = 90 * SECOND,
		};
		unit_define(&app->unit);
	}
}

unsigned int apps_count(const struct service *service, struct node *node)
{
	const struct process *process;
	const struct unit *unit;
	const struct app *app;
	unsigned int n = 0;

	for (process = node->host->processes; process; process = process->next) {
		unit = process->cgroup;
		for_each_app(app, service)
			n += unit && unit->file == &app->unit && !process->dying;
	}
	return n;
}

void apps_ail(struct service *service, struct node *node, enum ailment ailment, int change)
{
	struct process *process;

	if (!change)
		return;
	service->ailments[NUMBER(node)][ailment] += change;
	service->troubled[NUMBER(node)] = world_now;
	for (process = node->host->processes; process; process = process->next)
		waiters_wake(&process->changed);
}

static bool ails(const struct service *service, enum ailment ailment)
{
	return service->ailments[this_host->number][ailment];
}

static bool is_terminated(void)
{
	return this_process->pending >> SIGTERM & 1;
}

/* Until a signal, a change of the ailments, or @deadline. */
static void app_block(struct service *service, uint64_t deadline)
{
	task_watch(&this_process->changed);
	task_block(deadline);
	while (this_process->dying && ails(service, SURVIVES_KILL))
		task_sleep(LOOK);
	process_call();
}

/* A stop that hangs does so until the process is killed, or the fault ends. */
static int app_stop(struct service *service, uint64_t duration)
{
	const uint64_t deadline = host_timeout(duration);

	while (!deadline_passed(deadline))
		app_block(service, deadline);
	while (ails(service, STOP_HANGS) || ails(service, SURVIVES_KILL))
		app_block(service, FOREVER);
	return 0;
}

static int app_serve(struct service *service, const struct app *app)
{
	const uint64_t ready = host_timeout(app->start_takes);

	while (!is_terminated() && (!deadline_passed(ready) || ails(service, START_HANGS)))
		app_block(service, deadline_passed(ready) ? FOREVER : ready);
	if (ails(service, START_FAILS))
		return 1;
	if (!is_terminated())
		__wrap_sd_notify(0, "READY=1");
	while (!is_terminated()) {
		if (ails(service, KEEPS_CRASHING)) {
			process_sleep(SECOND / 2);
			return 1;
		}
		app_block(service, FOREVER);
	}
	return app_stop(service, app->stop_takes);
}

PROGRAM(app_main, "app")
{
	struct service *service = &services[atoi(argv[1])];
	const struct app *app = &service->apps[atoi(argv[2])];

	copies_check(service);
	this_process->blocked = 1ULL << SIGTERM;
	if (!app->child_takes || __wrap_fork())
		return app_serve(service, app);
	while (!is_terminated())
		app_block(service, FOREVER);
	return app_stop(service, app->child_takes);
}

/* Check = probe NUMBER, or Condition = fit NUMBER. The names of programs end in the same way. */
SCRIPT(probe, "eval \"unset PAXOS_SCRIPT;")
{
	const char *command = __wrap_getenv("PAXOS_SCRIPT");
	struct service *service = &services[atoi(strchr(command, '\0') - 1)];

	process_sleep(draw(50 * MILLISECOND));
	if (strstr(command, "fit"))
		return ails(service, CONDITION_FAILS);
	while (ails(service, CHECK_HANGS))
		process_sleep(LOOK);
	if (!ails(service, CHECK_FAILS) && unit_is_active(this_process->owner, service->apps->name))
		return 0;
	process_print(2, "connection refused\n");
	return 7;
}
