/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_SERVICE_H
#define _SYSTEM_SERVICE_H

/* The services that paxos-failover runs on the members. */

#include "life/systemd.h"

#define SERVICES_MAX	2
#define APPS_MAX	2
#define NAME_SIZE	80
#define TEXT_SIZE	600
#define SHARED_UNIT	"paxos-failover.service"

/* What can be wrong with a service on one host. */
enum ailment {
	START_FAILS,
	START_HANGS,
	STOP_HANGS,
	SURVIVES_KILL,
	CHECK_FAILS,
	CHECK_HANGS,
	KEEPS_CRASHING,
	CONDITION_FAILS,
	AILMENTS
};

/**
 * struct app - the program of one unit
 * @start_takes: until it is ready
 * @stop_takes: after SIGTERM
 * @child_takes: if not 0, it has a child, which takes so long after a SIGTERM of its own
 */
struct app {
	struct unit_file unit;
	char name[NAME_SIZE], command[NAME_SIZE];
	uint64_t start_takes, stop_takes, child_takes;
};

/**
 * struct service - its file lists @parts, @address, @n_apps units, and @lines
 * @address: NULL: it has none, and at least one unit
 * @daemon: paxos-failover@NAME.service
 * @checked: it has a Check
 * @condition: NULL, "Condition" or "Follow"
 * @shared: its definition is in the store
 * @lease: and @kill_after, are in seconds
 * @longest: the most that its units may outlast a renewal, with any file so far
 * @defined: the members have its file
 * @busy: a runbook has it
 * @ailments: by the host's number: how many faults cause each
 * @troubled: by the host's number: when a unit last crashed there, or an ailment began or ended
 * @prefers: it may have a preferred host
 */
struct service {
	char name[16], path[NAME_SIZE], marker[NAME_SIZE];
	char daemon_name[NAME_SIZE], start[2 * NAME_SIZE], stop_post[2 * NAME_SIZE];
	struct unit_file daemon;
	struct app apps[APPS_MAX];
	unsigned int n_apps, lease, kill_after;
	char parts[200];
	const char *address, *lines, *condition;
	uint64_t longest;
	bool checked, shared, defined, busy, prefers;
	unsigned int ailments[HOSTS_MAX + 1][AILMENTS];
	uint64_t troubled[HOSTS_MAX + 1];
};

extern struct service services[SERVICES_MAX];
extern unsigned int n_services;

#define for_each_service(service) for (service = services; service < services + n_services; service++)
#define for_each_app(app, service) for (app = (service)->apps; app < (service)->apps + APPS_MAX; app++)

/* service.c. It has two quick units and the default times. No host has its file yet. */
struct service *service_new(const char *name);
void service_write(struct service *service, struct node *node);
/* paxosctl failover add, on @node. Returns the command, which has ended. */
const struct process *service_share(struct service *service, struct step *step, struct node *node);
/* The same, on any member, until the store has the definition. */
void service_publish(struct service *service, struct step *step);
/* Write the file, and enable the daemon; or let the host take part in shared services. */
void service_install(struct service *service, struct node *node);
unsigned int service_pick_units(struct step *step, const struct service *service);
/* Are all of its units active there? */
bool service_runs_on(const struct service *service, struct node *node);
/* A host that has a process of its units, or else sends from its address; or NULL. */
struct node *service_host(const struct service *service);
/* Its child that has executed no program, or NULL. */
struct process *service_guard(const struct process *daemon);

/* app.c */
void apps_define(struct service *service);
/* The living processes of its units. */
unsigned int apps_count(const struct service *service, struct node *node);
/* @change is 1, -1 or 0. */
void apps_ail(struct service *service, struct node *node, enum ailment ailment, int change);

/* copies.c: the judge. It looks whenever a process of a unit starts, and between. */
void copies_watch(void);
void copies_check(const struct service *service);

/* service_steps.c */
extern const struct action service_actions[];
/* systemctl reload */
void service_hang_up(struct service *service, struct node *node);

#endif
