// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include "agent.h"
#include "base/daemon.h"
#include "peer/server.h"
#include "standby.h"
#include "succession.h"

enum {
	IF_RUNNING	= 1 << 0,
	IF_STANDBY	= 1 << 1,
	IF_SYNC		= 1 << 2,
	IF_REALTIME	= 1 << 3,
	IF_METRICS	= 1 << 4,
};

void *serve_run(void *unused __attribute__((unused)))
{
	server_run((const struct peer_handler *[]){
		log_server_begin(), &relay_handler, &query_handler, NULL });
	return NULL;
}

static void *capacity_start(void *unused __attribute__((unused)))
{
	return capacity_run(agent.path);
}

static const struct {
	void *(*run)(void *unused);
	unsigned int conditions;
} table[THREADS] = {
	[THREAD_DISK]		= { disk_run, IF_RUNNING | IF_SYNC },
	[THREAD_TRANSFER]	= { log_client_run, IF_RUNNING | IF_SYNC },
	[THREAD_QUESTION]	= { kv_quorum_run, IF_RUNNING | IF_SYNC },
	[THREAD_HEART]		= { heart_run, IF_RUNNING },
	[THREAD_STANDBY]	= { standby_run, IF_STANDBY },
	[THREAD_REALTIME]	= { realtime_run, IF_RUNNING | IF_REALTIME },
	[THREAD_SNAPSHOT]	= { snapshot_run, IF_RUNNING },
	[THREAD_CAPACITY]	= { capacity_start, IF_RUNNING },
	[THREAD_SUCCESSION]	= { succession_run, IF_RUNNING },
	[THREAD_SERVE]		= { serve_run, 0 },
	[THREAD_RELAY]		= { relay_run, IF_RUNNING },
	[THREAD_LEASES]		= { leases_run, IF_RUNNING },
	[THREAD_SCRUB]		= { scrub_run, IF_RUNNING | IF_SYNC },
	[THREAD_PROBE]		= { probe_run, IF_RUNNING | IF_SYNC },
	[THREAD_METRICS]	= { metrics_run, IF_METRICS },
};

static bool started[THREADS];

int threads_start(void)
{
	const struct config *config = &process.config;
	const unsigned int met = (process.standby ? IF_STANDBY : IF_RUNNING) |
				 (config->durability == PAXOS_NL_DURABILITY_SYNC ? IF_SYNC : 0) |
				 (config->realtime ? IF_REALTIME : 0) |
				 (config->metrics[0] ? IF_METRICS : 0);
	unsigned int i;
	int error;

	daemon_say_apart("the agent");
	for (i = 0; i < THREADS; i++) {
		if (table[i].conditions & ~met)
			continue;
		error = pthread_create(&agent.threads[i], NULL, table[i].run, NULL);
		if (error)
			return agent_fail("cannot start a thread: %s", strerror(error));
		started[i] = true;
	}
	return 0;
}

void threads_stop(void)
{
	unsigned int i = THREADS;

	if (eventfd_write(process.stop, 1))
		abort();
	while (i--) {
		if (started[i])
			pthread_join(agent.threads[i], NULL);
		started[i] = false;
	}
}
