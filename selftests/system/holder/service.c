// SPDX-License-Identifier: GPL-2.0
/* Services are defined and installed, and must run again once the faults have stopped. */

#include <string.h>
#include <sys/param.h>
#include "machine/tree.h"
#include "machine/network.h"
#include "service.h"
#include "wire.h"

/* Between the last sign of trouble and the count of a failure. */
#define AFTERMATH (30 * SECOND)
#define CHECKS	  "/etc/paxos/checks/"

struct service services[SERVICES_MAX];
unsigned int n_services;

static struct service *service_of(const struct process *process)
{
	return PARENT(((const struct unit *)process->cgroup)->file, struct service, daemon);
}

static bool is_healthy(const struct service *service, unsigned int host)
{
	enum ailment ailment;

	for (ailment = 0; ailment < AILMENTS; ailment++)
		if (service->ailments[host][ailment])
			return false;
	return !service->troubled[host] || service->troubled[host] + AFTERMATH < world_now;
}

static void daemon_says(struct process *process, const char *line)
{
	const struct service *service = service_of(process);
	struct node *node = process->owner;

	line = strstr(line, "paxos-failover: ") ?: line;
	journal("%s: %s", service->name, line);
	if (node->journal)
		(void)ON_HOST(NULL, fprintf(node->journal, "%s\n", line));
	paths_hear(line);
	if (strstr(line, " on this host: ") && strstr(line, ": failure ") && is_healthy(service, NUMBER(node)))
		fail("the healthy %s is said to fail on host%u: %s", service->name, NUMBER(node), line);
}

/* It exits with 1 if it is told to stop, and cannot stop the service. */
static void daemon_exits(struct node *node, int status)
{
	if (status > 1 && status != 128 + SIGKILL && status != 128 + SIGTERM)
		fail("paxos-failover exits with %d on host%u", status, NUMBER(node));
}

struct service *service_new(const char *name)
{
	struct service *service = &services[n_services++];

	*service = (struct service){ .n_apps = APPS_MAX, .lease = 5, .kill_after = 4, .lines = "" };
	snprintf(service->name, sizeof(service->name), "%s", name);
	snprintf(service->path, NAME_SIZE, "/etc/paxos/%s.failover", name);
	snprintf(service->marker, NAME_SIZE, "/run/paxos-failover/%s.active", name);
	snprintf(service->daemon_name, NAME_SIZE, "paxos-failover@%s.service", name);
	snprintf(service->start, sizeof(service->start), "paxos-failover /etc/paxos/%s.failover", name);
	snprintf(service->stop_post, sizeof(service->stop_post),
		 "paxos-failover --stop /etc/paxos/%s.failover", name);
	/* As in agent/failover/paxos-failover@.service. */
	service->daemon = (struct unit_file){
		.name = service->daemon_name,
		.start = service->start,
		.stop_post = service->stop_post,
		.after = AGENT_UNIT " paxos-dlm.service",
		.notify = true,
		.kill_mode = KILL_MIXED,
		.restart = SECOND,
		.start_timeout = 90 * SECOND,
		.stop_timeout = 30 * SECOND,
		.watchdog = 30 * SECOND,
		.heard = daemon_says,
		.exited = daemon_exits,
	};
	unit_define(&service->daemon);
	apps_define(service);
	copies_watch();
	return service;
}

static char *put_command(char *end, const struct service *service, const char *key, const char *name)
{
	return end + sprintf(end, service->shared ? "%s = " CHECKS "%s-%d\n" : "%s = %s %d\n", key, name,
			     (int)(service - services));
}

static void service_text(struct service *service, char text[TEXT_SIZE])
{
	char *end = stpcpy(text, service->parts);
	unsigned int i;

	if (service->address) {
		end += sprintf(end, "Address = %s/%d\n", service->address, NETWORK_PREFIX);
		wire_watch(service->address, service->lease * SECOND);
	}
	for (i = 0; i < service->n_apps; i++)
		end += sprintf(end, "Unit = %s\n", service->apps[i].name);
	if (service->checked && service->n_apps)
		end = put_command(end, service, "Check", "probe");
	if (service->condition)
		end = put_command(end, service, service->condition, "fit");
	sprintf(end, "Lease = %us\nKillAfter = %us\n%s", service->lease, service->kill_after, service->lines);
	service->longest = MAX(service->longest, service->lease * SECOND / 5 * 4 + service->kill_after * SECOND);
}

static void service_edit(struct service *service, struct node *node, const char *path)
{
	char text[TEXT_SIZE], *end;

	service_text(service, text);
	tree_write(node->host, path, text);
	while ((end = strchr(text, '\n')))
		*end = ';';
	narrate("host%u# edit %s: %s", NUMBER(node), path, text);
}

void service_write(struct service *service, struct node *node)
{
	service_edit(service, node, service->path);
}

const struct process *service_share(struct service *service, struct step *step, struct node *node)
{
	char draft[NAME_SIZE];

	snprintf(draft, sizeof(draft), "/srv/%s", service->name);
	service_edit(service, node, draft);
	return run(step, node, "paxosctl failover add --file %s %s", draft, service->name);
}

void service_publish(struct service *service, struct step *step)
{
	struct patience patience = { 0 };
	const struct process *add;

	while (!strstr((add = service_share(service, step, cluster_other(step, NULL)))->out.text, " is defined "))
		if (!patience_left(&patience))
			fail("%s cannot be defined: %s", service->name, last_line(add));
}

static void shared_says(struct process *process, const char *line)
{
	const struct node *node = process->owner;

	journal("%s", line);
	if (node->journal)
		(void)ON_HOST(NULL, fprintf(node->journal, "%s\n", line));
}

void service_install(struct service *service, struct node *node)
{
	/* As in agent/failover/paxos-failover.service. */
	static const struct unit_file shared = {
		.name = SHARED_UNIT,
		.start = "paxos-failover --shared",
		.after = "paxos-dlm.service",
		.restart = SECOND,
		.stop_timeout = 90 * SECOND,
		.heard = shared_says,
		.exited = daemon_exits,
	};
	char path[NAME_SIZE];

	if (!service->shared) {
		service_write(service, node);
		unit_enable(node, service->daemon_name);
		return;
	}
	for (unsigned int i = 0; i < 2; i++) {
		snprintf(path, sizeof(path), CHECKS "%s-%d", i ? "fit" : "probe", (int)(service - services));
		tree_write(node->host, path, "");
	}
	unit_define(&shared);
	unit_enable(node, SHARED_UNIT);
}

bool service_runs_on(const struct service *service, struct node *node)
{
	unsigned int i;

	for (i = 0; i < service->n_apps; i++)
		if (!unit_is_active(node, service->apps[i].name))
			return false;
	return true;
}

struct node *service_host(const struct service *service)
{
	const struct host *sender = service->address ? wire_sender(service->address) : NULL;
	struct node *node;

	for_each_member(node)
		if (apps_count(service, node))
			return node;
	for_each_member(node)
		if (node->host == sender)
			return node;
	return NULL;
}

struct process *service_guard(const struct process *daemon)
{
	struct process *child = daemon->children;

	while (child && (child->ended || !child->forked))
		child = child->sibling;
	return child;
}

static void app_draw(struct app *app, struct step *step)
{
	app->start_takes = pick_time(step, 12 * SECOND);
	app->stop_takes = pick(step, 2) ? pick(step, 12 * SECOND) : pick_time(step, SECOND);
	app->child_takes = pick(step, 3) ? 0 : 1 + pick(step, 6 * SECOND);
	app->unit.kill_mode = pick(step, KILL_PROCESS + 1);
	app->unit.restart = pick(step, 2) ? 100 * MILLISECOND : 0;
}

unsigned int service_pick_units(struct step *step, const struct service *service)
{
	return service->address && !pick(step, 3) ? 0 : 1 + pick(step, APPS_MAX);
}

static bool services_draw(struct step *step)
{
	static const char *const names[] = { "web", "job" };
	static const char *const addresses[] = { "10.77.200.1", "10.77.200.2" };
	static const char *const lines[] = { "", "", "StopTimeout = 10s\n", "StartTimeout = 40s\n" };
	const unsigned int n = pick(step, 4) ? 1 + !pick(step, 4) : 0;
	struct service *service;
	struct app *app;

	while (n_services < n) {
		service = service_new(names[n_services]);
		service->defined = true;
		service->address = pick(step, 3) ? addresses[n_services - 1] : NULL;
		service->n_apps = service_pick_units(step, service);
		service->checked = pick(step, 2);
		service->condition = pick(step, 4) ? NULL : "Condition";
		service->shared = !pick(step, 3);
		service->lines = lines[pick(step, COUNT(lines))];
		service->lease = pick(step, 3) ? 5 : 2;
		service->kill_after = pick(step, 3) ? 4 : 2;
		for_each_app(app, service)
			app_draw(app, step);
		/* Together they may need more than the 15 s of a first try. */
		if (service->apps[0].start_takes + service->apps[1].start_takes > 10 * SECOND)
			service->lines = "StartTimeout = 40s\n";
	}
	return n;
}

/* As soon as the first members serve. */
static void publish_first(void *context)
{
	struct service *service = context;
	struct step step = { 0 };

	while (!nodes_count(VOTER))
		task_sleep(SECOND);
	service_publish(service, &step);
	service->busy = false;
}

static void services_install(struct node *node)
{
	static bool begun;
	struct service *service;

	for_each_service(service) {
		if (service->defined || service->shared)
			service_install(service, node);
		if (service->shared && !begun) {
			service->busy = true;
			task_start(NULL, publish_first, service);
		}
	}
	begun = true;
}

static void services_disable(struct node *node)
{
	const struct service *service;

	if (unit_is_enabled(node, SHARED_UNIT))
		unit_disable(node, SHARED_UNIT);
	for_each_service(service)
		unit_disable(node, service->daemon_name);
}

static bool has_member(unsigned int id)
{
	const struct node *node;

	for_each_member(node)
		if (node->id == id)
			return true;
	return false;
}

/* A revert may have undone an edit. */
static void service_make_equal(const char *name)
{
	struct service *service;
	struct node *node;

	for_each_service(service)
		for_each_member(node)
			if (service->defined && !service->busy && !strcmp(service->name, name)) {
				service_write(service, node);
				service_hang_up(service, node);
			}
}

/* Only what a message asks for, and the undoing of the administrator's own, lost commands. */
static void services_advise(struct node *node, const char *status)
{
	const char *text = strstr(status, "service "), *host = text ? strstr(text, " host ") : NULL;
	char name[NAME_SIZE];
	unsigned int id;

	if (!text || sscanf(text, "service %79s", name) != 1)
		return;
	if (strstr(text, "until paxosctl failover start")) {
		run(NULL, node, "paxosctl failover start %s", name);
	} else if (strstr(text, "move it, or stop and start it")) {
		run(NULL, node, "paxosctl failover move %s", name);
	} else if (strstr(text, "retry --stopped") && sscanf(host, " host %u", &id) == 1 && !has_member(id)) {
		run(NULL, node, "paxosctl failover retry --stopped %s", name);
	} else if (strstr(text, "it is drained") && sscanf(strstr(text, ": host "), ": host %u", &id) == 1) {
		run(NULL, node, "paxosctl failover drain --off %u", id);
	} else if (strstr(text, "make their files equal, reload, and move it")) {
		service_make_equal(name);
		run(NULL, node, "paxosctl failover move %s", name);
	}
}

static bool services_expect(const char *warning)
{
	return nodes_count(VOTER) == 1 && !strncmp(warning, "service ", strlen("service ")) &&
	       strstr(warning, " has no fit standby") && !strchr(warning, ':');
}

static bool service_runs(const struct service *service)
{
	struct node *node = service_host(service);

	return !service->defined ||
	       (node && service_runs_on(service, node) &&
		(!service->address || wire_answerer(service->address) == node->host));
}

/* A restore undoes commands, and one with an unknown outcome may take effect late. */
static void service_repeat_commands(struct service *service, struct node *node)
{
	char text[TEXT_SIZE];

	if (service->busy)
		return;
	service_text(service, text);
	if (service->shared && strcmp(look(node, "paxosctl failover show %s", service->name)->out.text, text)) {
		service_share(service, NULL, node);
		run(NULL, node, "paxosctl failover stop %s", service->name);
	}
	if (strstr(look(node, "paxosctl -j failover list %s", service->name)->out.text, "\"mode\":\"stopped\""))
		run(NULL, node, "paxosctl failover start %s", service->name);
}

static void services_check(void)
{
	struct patience patience = { 0 };
	struct service *service;
	struct node *node;

	for_each_service(service)
		while (!service_runs(service)) {
			if (!patience_left(&patience))
				fail("%s does not run again, or its client cannot reach it", service->name);
			for_each_member(node)
				if (!node->off) {
					services_advise(node, look(node, "paxosctl status --check")->out.text);
					service_repeat_commands(service, node);
				}
		}
}

static const struct path paths[] = {
	{ "a service's owner loses its lease", "must stop: this host has lost its lease" },
	{ "the guard kills the units", "KillAfter has passed" },
	{ "a stop times out", " did not stop within " },
	{ "a stop fails", " cannot be stopped" },
	{ "a unit leaves processes behind", "has left processes behind" },
	{ "a killed paxos-failover is cleaned up after", "has left the service running" },
	{ "a service fails on a host", ": failure 1 on " },
	{ "a host tries again after three failures", ": failure 3 on " },
	{ "a service leaves a host whose condition fails", "must stop: the condition fails" },
	{ "a service returns to its preferred host", "the preferred host is ready" },
	{ "a paused host's units run beside their successors" },
	{ 0 }
};

HOLDER(.actions = service_actions, .paths = paths, .draw = services_draw, .install = services_install,
       .disable = services_disable, .advise = services_advise, .expects = services_expect,
       .check = services_check)
