/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_SCENARIO_SERVICE_H
#define _SYSTEM_SCENARIO_SERVICE_H

/* For the scenarios of one service. */

#include <fnmatch.h>
#include "holder/service.h"
#include "scenario.h"

static struct service *app;

#define FAILOVER(words) ON(3, "paxosctl failover " words)
#define RUNS(host) service_runs_on(app, NODE(host))
#define DAEMON(host) unit_main(NODE(host), app->daemon_name)
#define AIL(host, ailment) apps_ail(app, NODE(host), ailment, 1)
#define HEAL(host, ailment) apps_ail(app, NODE(host), ailment, -1)
/* Like UNTIL(), but within so many seconds. */
#define WITHIN(seconds, condition) do {				\
	const uint64_t limit = world_now + (seconds) * SECOND;	\
								\
	UNTIL(condition);					\
	CHECK(world_now < limit);				\
} while (0)

/* Does the row of @host continue with the glob @pattern, after its name? */
static inline bool listed(unsigned int host, const char *pattern)
{
	char *rows = strdupa(look(NODE(3), "paxosctl failover list app")->out.text), whole[200];

	snprintf(whole, sizeof(whole), "app +( )%u +( )host%u+( )%s*", host, host, pattern);
	while (rows)
		if (!fnmatch(whole, strsep(&rows, "\n"), FNM_EXTMATCH))
			return true;
	return false;
}

static inline bool warns(const char *pattern)
{
	char whole[200];

	snprintf(whole, sizeof(whole), "*%s*", pattern);
	return !fnmatch(whole, look(NODE(3), "paxosctl status --check")->out.text, 0);
}

static inline void settles_on(unsigned int host)
{
	UNTIL(RUNS(host) && listed(host, "running") && listed(3 - host, "standby"));
}

static inline void define(void)
{
	found(3, "");
	lead(3);
	app = service_new("app");
}

/* Host 1 runs it, and host 2 stands by. Host 3 is the administrator's. */
static inline void start(void)
{
	service_install(app, NODE(1));
	UNTIL(RUNS(1));
	service_install(app, NODE(2));
	settles_on(1);
}

#endif
