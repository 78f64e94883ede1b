// SPDX-License-Identifier: GPL-2.0
/* A service has one running copy. Any living process of its units counts. */

#include "service.h"

#define LOOK		(50 * MILLISECOND)
/* For a host that resumes: its guard runs systemctl, which has systemd send the signal. */
#define KILL_TAKES	(SECOND / 4)

/* Law 8's exception, as under Limits in failover.md. */
static bool is_excused(const struct service *service, const struct host *host)
{
	if (world_now < host->paused_until)
		return true;
	if (world_now > host->paused_until + KILL_TAKES &&
	    !clock_lost(host, service->longest + KILL_TAKES))
		return false;
	reached("a paused host's units run beside their successors");
	return true;
}

void copies_check(const struct service *service)
{
	struct node *node, *running[HOSTS_MAX];
	const struct node *first = NULL;
	unsigned int n = 0;

	for_each_node(node)
		if (apps_count(service, node))
			running[n++] = node;
	if (n < 2)
		return;
	while (n--) {
		if (is_excused(service, running[n]->host))
			continue;
		if (first)
			fail("%s runs on host%u and on host%u", service->name, NUMBER(running[n]), NUMBER(first));
		first = running[n];
	}
}

static void copies_look(struct alarm *alarm)
{
	const struct service *service;

	for_each_service(service)
		copies_check(service);
	alarm_set(alarm, world_now + LOOK);
}

void copies_watch(void)
{
	static struct alarm alarm = { .ring = copies_look };

	alarm_set(&alarm, world_now + LOOK);
}
