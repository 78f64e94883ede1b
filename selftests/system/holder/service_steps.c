// SPDX-License-Identifier: GPL-2.0
/* The faults of services, and the runbooks of failover.md. */

#include <string.h>
#include "machine/tree.h"
#include "service.h"

static struct service *service_pick(struct step *step)
{
	return &services[pick(step, n_services)];
}

/* Mostly the owner. */
static struct node *host_pick(struct step *step, const struct service *service)
{
	struct node *any = node_pick(step, VOTER, NULL);

	return pick(step, 4) ? service_host(service) ?: any : any;
}

static struct node *console_pick(struct step *step)
{
	return cluster_other(step, NULL);
}

static uint64_t pick_duration(struct step *step)
{
	return pick(step, 3) ? pick(step, 20 * SECOND) : pick_time(step, 64 * SECOND);
}

/* One at a time, and not the one that cleans up: see Limits in failover.md. */
static struct process *daemon_pick(const struct service *service, struct node *node)
{
	struct process *daemon = unit_main(node, service->daemon_name);

	return daemon && !daemon->stopped && strcmp(daemon->argv[1], "--stop") ? daemon : NULL;
}

static bool fault_daemon_killed(struct step *step)
{
	struct service *service = service_pick(step);
	struct node *node = host_pick(step, service);
	struct process *process = daemon_pick(service, node);
	const bool guard = !pick(step, 4);

	process = process && guard ? service_guard(process) : process;
	if (!process)
		return false;
	narrate("host%u# kill -9 %s of %s", NUMBER(node), guard ? "the guard" : "paxos-failover", service->name);
	process_signal(process, SIGKILL);
	return true;
}

static bool fault_daemon_stopped(struct step *step)
{
	const uint64_t duration = pick_duration(step);
	struct service *service = service_pick(step);
	struct node *node = host_pick(step, service);
	struct process *daemon = daemon_pick(service, node);

	if (!daemon)
		return false;
	narrate("host%u: paxos-failover of %s hangs for %.3f s", NUMBER(node), service->name,
		(double)duration / SECOND);
	process_signal(daemon, SIGSTOP);
	task_sleep(duration);
	process_signal(daemon, SIGCONT);
	return true;
}

static bool fault_crash(struct step *step)
{
	struct service *service = service_pick(step);
	const struct app *app = &service->apps[pick(step, service->n_apps ?: 1)];
	struct node *node = service_host(service);
	struct process *process = node ? unit_main(node, app->name) : NULL;

	if (!process)
		return false;
	narrate("%s crashes on host%u", app->name, NUMBER(node));
	service->troubled[NUMBER(node)] = world_now;
	process_signal(process, SIGKILL);
	return true;
}

/* A fault of the start strikes a standby, and it and those of the stop often meet a move. */
static bool fault_ailment(struct step *step)
{
	static const char *const names[] = {
		[START_FAILS] = "fails to start",
		[START_HANGS] = "hangs in its start",
		[STOP_HANGS] = "hangs in its stop",
		[SURVIVES_KILL] = "survives SIGKILL",
		[CHECK_FAILS] = "fails its check",
		[CHECK_HANGS] = "does not answer its check",
		[KEEPS_CRASHING] = "keeps crashing",
		[CONDITION_FAILS] = "fails its condition",
	};
	const enum ailment ailment = pick(step, AILMENTS);
	const bool everywhere = !pick(step, 3), moves = pick(step, 3) && ailment <= SURVIVES_KILL;
	/* Long enough for three failures on each host. */
	const uint64_t duration = 2 * pick_duration(step) + (everywhere ? 25 * SECOND : 0);
	struct service *service = service_pick(step);
	struct node *one = ailment <= START_HANGS ? node_pick(step, VOTER, NULL) : host_pick(step, service);
	struct process *move = NULL;
	char command[NAME_SIZE];
	struct node *node;

	narrate("%s %s on host%u%s for %.3f s", service->name, names[ailment], NUMBER(one),
		everywhere ? " and all others" : "", (double)duration / SECOND);
	for_each_node(node)
		apps_ail(service, node, ailment, everywhere || node == one);
	if (moves && one->host->kernel) {
		snprintf(command, sizeof(command), "paxosctl failover move %.15s", service->name);
		narrate("host%u# %s &", NUMBER(one), command);
		move = command_start(one, command);
	}
	task_sleep(duration);
	for_each_node(node)
		apps_ail(service, node, ailment, -(everywhere || node == one));
	if (move)
		process_signal(move, SIGKILL);
	return true;
}

static bool runbook_move_service(struct step *step)
{
	const struct service *service = service_pick(step);
	const struct node *to = node_pick(step, VOTER, NULL);

	if (pick(step, 2))
		return !run(step, console_pick(step), "paxosctl failover move %s", service->name)->status;
	return !run(step, console_pick(step), "paxosctl failover move %s host%u", service->name,
		    NUMBER(to))->status;
}

static bool runbook_prefer(struct step *step)
{
	struct service *service = service_pick(step);
	const struct node *to = node_pick(step, VOTER, NULL);

	service->prefers = true;
	if (run(step, console_pick(step), "paxosctl failover prefer %s host%u", service->name, NUMBER(to))->status)
		return false;
	task_sleep(pick_duration(step));
	if (pick(step, 4))
		run(step, console_pick(step), "paxosctl failover prefer %s none", service->name);
	return true;
}

static bool runbook_drain(struct step *step)
{
	struct node *node = host_pick(step, service_pick(step));
	struct patience patience = { 0 };

	if (node->role != VOTER || !node_is_idle(node))
		return false;
	node->busy = true;
	if (!run(step, node, "paxosctl failover drain %u", node->id)->status && pick(step, 2))
		node_reboot(node);
	while (run(step, node, "paxosctl failover drain --off %u", node->id)->status)
		if (!patience_left(&patience))
			fail("host%u stays drained", NUMBER(node));
	node->busy = false;
	return true;
}

static bool runbook_retry(struct step *step)
{
	return !run(step, console_pick(step), "paxosctl failover retry %s", service_pick(step)->name)->status;
}

static struct service *service_take(struct step *step)
{
	struct service *service = service_pick(step);

	if (service->busy)
		return NULL;
	service->busy = true;
	return service;
}

static bool runbook_hold(struct step *step)
{
	struct service *service = service_take(step);

	if (!service)
		return false;
	run(step, console_pick(step), "paxosctl failover %s %s", pick(step, 2) ? "stop" : "pause", service->name);
	task_sleep(pick_duration(step));
	run(step, console_pick(step), "paxosctl failover start %s", service->name);
	service->busy = false;
	return true;
}

static void daemon_restart(const struct service *service, struct node *node)
{
	const char *enabled = service->shared ? SHARED_UNIT : service->daemon_name;

	if (!unit_is_enabled(node, enabled) || (service->shared && !unit_is_active(node, service->daemon_name)))
		return;
	narrate("host%u# systemctl restart %s", NUMBER(node), service->daemon_name);
	unit_stop(node, service->daemon_name);
	if (unit_is_enabled(node, enabled))
		unit_start(node, service->daemon_name);
}

static bool runbook_restart_daemon(struct step *step)
{
	struct service *service = service_take(step);

	if (!service)
		return false;
	daemon_restart(service, host_pick(step, service));
	service->busy = false;
	return true;
}

void service_hang_up(struct service *service, struct node *node)
{
	struct process *daemon;

	narrate("host%u# systemctl reload %s", NUMBER(node), service->daemon_name);
	while ((daemon = unit_main(node, service->daemon_name)) && !daemon->ready)
		task_sleep(10 * MILLISECOND);
	if (daemon && unit_is_active(node, service->daemon_name))
		process_signal(daemon, SIGHUP);
}

/* "Change all hosts and then move it." Where it cannot move, it is restarted. */
static bool runbook_change(struct step *step)
{
	struct service *service = service_take(step);
	struct node *node;

	if (!service)
		return false;
	service->n_apps = service_pick_units(step, service);
	service->checked = pick(step, 2);
	service->lease = 2 + pick(step, 6);
	service->kill_after = 2 + pick(step, 6);
	if (service->shared)
		service_publish(service, step);
	for_each_member(node) {
		if (!service->shared) {
			service_write(service, node);
			service_hang_up(service, node);
		}
		task_sleep(pick_time(step, 4 * SECOND));
	}
	if (run(step, console_pick(step), "paxosctl failover move %s", service->name)->status) {
		for_each_member(node)
			daemon_restart(service, node);
	}
	service->busy = false;
	return true;
}

static void service_retire(struct step *step, struct service *service)
{
	struct node *owner = service_host(service), *node;
	struct patience patience = { 0 };
	const struct process *forget;

	service->defined = false;
	for_each_member(node)
		if (node != owner && !service->shared)
			unit_disable(node, service->daemon_name);
	if (owner && !service->shared)
		unit_disable(owner, service->daemon_name);
	for_each_member(node)
		tree_remove(node->host, service->path);
	while ((forget = run(step, console_pick(step), "paxosctl failover %s %s",
			     service->shared ? "remove" : "forget", service->name))->status &&
	       !strstr(forget->err.text, "no service is called")) {
		if (!patience_left(&patience))
			fail("%s cannot be forgotten: %s", service->name, last_line(forget));
		if (strstr(forget->err.text, "retry --stopped") && !service_host(service))
			run(step, console_pick(step), "paxosctl failover retry --stopped %s", service->name);
	}
}

static bool runbook_retire(struct step *step)
{
	struct service *service = service_take(step);
	struct node *node;

	if (!service)
		return false;
	service_retire(step, service);
	task_sleep(pick_time(step, 8 * SECOND));
	service->defined = true;
	for_each_member(node)
		if (node->installed)
			service_install(service, node);
	if (service->shared)
		service_publish(service, step);
	service->busy = false;
	return true;
}

const struct action service_actions[] = {
	{ "fault: paxos-failover is killed", FAULT, 4, fault_daemon_killed },
	{ "fault: paxos-failover hangs", FAULT, 4, fault_daemon_stopped },
	{ "fault: a service's unit crashes", FAULT, 3, fault_crash },
	{ "fault: a service's units misbehave", FAULT, 7, fault_ailment },
	{ "runbook: move a service", OPERATION, 4, runbook_move_service },
	{ "runbook: a service prefers a host", OPERATION, 2, runbook_prefer },
	{ "runbook: drain a host's services", OPERATION, 3, runbook_drain },
	{ "runbook: stop or pause a service", OPERATION, 2, runbook_hold },
	{ "runbook: retry a service", OPERATION, 1, runbook_retry },
	{ "runbook: restart paxos-failover", OPERATION, 2, runbook_restart_daemon },
	{ "runbook: change a service", OPERATION, 2, runbook_change },
	{ "runbook: retire a service, and add it", OPERATION, 2, runbook_retire },
	{ 0 }
};
