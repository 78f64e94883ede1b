// SPDX-License-Identifier: GPL-2.0
/* All log disks stall together, as on one array. With a healthy network, nobody loses anything. */

#include <sys/param.h>
#include "life/checks.h"
#include "machine/disk.h"
#include "machine/lun.h"
#include "service.h"
#include "volume.h"
#include "wire.h"

#define LOOK		(100 * MILLISECOND)
/* The writer pauses for up to 200 ms. */
#define WRITES_EVERY	SECOND
/* What has expired in the stall would end by then. */
#define AFTERMATH	(6 * SECOND)

/* Who had what before the stall. @locks: a client on each member. */
struct holdings {
	struct process *locks[HOSTS_MAX], *apps[SERVICES_MAX];
	struct node *owners[SERVICES_MAX], *writer;
};

/* Returns for how long. */
static uint64_t disks_stall(struct step *step)
{
	const uint64_t duration = pick(step, 4) ? SECOND + pick(step, 20 * SECOND) :
						  60 * SECOND + pick(step, 30 * SECOND);
	struct node *node;

	narrate("all log disks stall for %.3f s", (double)duration / SECOND);
	for_each_node(node) {
		node->held = MAX(node->held, world_now + duration);
		node->host->disk->frozen_until = MAX(node->host->disk->frozen_until, world_now + duration);
	}
	return duration;
}

bool fault_stall(struct step *step)
{
	task_sleep(disks_stall(step));
	return true;
}

/* A slow disk may still be finishing its last request, and a lock does not wait for that. */
static struct process *lock_take(struct node *node)
{
	struct process *client = command_start(node, "client hold");
	struct patience patience = { 0 };

	while (!client->out.length) {
		if (!patience_left(&patience))
			fail("host%u does not get a lock of its own: %s", NUMBER(node), last_line(client));
		if (client->ended && !client->out.length)
			client = command_start(node, "client hold");
	}
	return client;
}

/* A preferred host takes a service back in its own time. */
static void preference_drop(struct step *step, struct service *service)
{
	if (!service->defined || !service->prefers)
		return;
	insist(NULL, node_pick(step, VOTER, NULL), "paxosctl failover prefer %s none", service->name);
	service->prefers = false;
	task_sleep(AFTERMATH);
}

static void holdings_note(struct holdings *holdings)
{
	const struct service *service;
	struct node *node;

	for_each_member(node)
		holdings->locks[node - nodes] = lock_take(node);
	if (lun.exists) {
		resets_await_calm();
		holdings->writer = volume_await_writer(NULL);
	}
	check_fine();
	for_each_service(service) {
		node = service->defined ? service_host(service) : NULL;
		holdings->owners[service - services] = node;
		holdings->apps[service - services] = node ? unit_main(node, service->apps->name) : NULL;
	}
}

/* The writes that have waited can outrun a small LogSize. A host that lags renews no client's lease. */
static bool has_lagged(const struct node *node, uint64_t resumed)
{
	return settings.sizes[0] && node->behind_at >= resumed;
}

static void holdings_check(const struct holdings *holdings, uint64_t resumed)
{
	const struct service *service;
	struct node *node;

	for_each_member(node)
		if (holdings->locks[node - nodes]->ended && !has_lagged(node, resumed))
			fail("a stall of all log disks costs host%u its lock: %s", NUMBER(node),
			     last_line(holdings->locks[node - nodes]));
	if (holdings->writer && (last_write.node != holdings->writer || last_write.when + WRITES_EVERY < world_now))
		fail("a stall of all log disks costs host%u the volume", NUMBER(holdings->writer));
	for_each_service(service) {
		node = holdings->owners[service - services];
		if (!node || has_lagged(node, resumed))
			continue;
		if (service->address && wire_sender(service->address) != node->host)
			fail("a stall of all log disks costs host%u the address of %s", NUMBER(node), service->name);
		if (!service_runs_on(service, node) ||
		    unit_main(node, service->apps->name) != holdings->apps[service - services])
			fail("a stall of all log disks stops %s on host%u", service->name, NUMBER(node));
	}
}

bool check_stall(struct step *step)
{
	struct holdings holdings = { 0 };
	const struct node *node;
	struct service *service;
	uint64_t end;

	for_each_service(service)
		preference_drop(step, service);
	holdings_note(&holdings);
	task_sleep(SECOND + pick(step, 2 * SECOND));
	resets_forbidden = "in a stall of all log disks";
	end = world_now + disks_stall(step);
	for (; world_now < end + AFTERMATH; task_sleep(LOOK))
		holdings_check(&holdings, end);
	resets_forbidden = NULL;
	for_each_member(node)
		process_signal(holdings.locks[node - nodes], SIGKILL);
	return true;
}
