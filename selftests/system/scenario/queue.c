// SPDX-License-Identifier: GPL-2.0
/* paxosctl queue work, and delays. Host 1 leads. PAXOS_FULL=1 gives the first two their full size. */

#include <inttypes.h>
#include <stdlib.h>
#include "scenario.h"

#define ITEMS_MAX	20000
#define WORKERS		6
#define JOB		"/etc/paxos/job"
#define METRICS		"/etc/paxos/paxosd.prom"

/* What the job does: it @takes so long, and fails if it began before @down_until. */
static uint64_t takes = 100 * MILLISECOND, down_until;
static bool ignores_sigterm;
static unsigned int begun, ended, done;
static struct {
	bool running;
	unsigned int done, deliveries;
	uint64_t last;
} items[ITEMS_MAX];

PROGRAM(job_main, "job")
{
	const unsigned int id = atoi(__wrap_getenv("PAXOS_ITEM"));
	const bool fails = world_now < down_until;

	CHECK(!items[id].running && !items[id].done);
	items[id].running = true;
	items[id].deliveries = atoi(__wrap_getenv("PAXOS_DELIVERIES"));
	items[id].last = world_now;
	this_process->ignored |= (uint64_t)ignores_sigterm << SIGTERM;
	begun++;
	process_sleep(takes);
	ended++;
	items[id].running = false;
	items[id].done += !fails;
	done += !fails;
	return fails;
}

static struct process *worker_start(unsigned int host, const char *options)
{
	char command[200];

	tree_write(&hosts[host], JOB, "");
	snprintf(command, sizeof(command), "paxosctl queue work %smail -- " JOB, options);
	return command_start(NODE(host), command);
}

static void worker_stop(struct process *worker)
{
	process_signal(worker, SIGTERM);
	CHECK(process_wait(worker, PATIENCE) && !worker->status);
}

static void workers_restart(struct process *workers[WORKERS])
{
	for (unsigned int i = 0; i < WORKERS; i++) {
		if (workers[i])
			worker_stop(workers[i]);
		workers[i] = worker_start(1 + i % 3, "");
	}
}

static uint64_t counted(unsigned int host, const char *name)
{
	const char *at = strstr(look(NODE(host), "paxosctl -j queue list mail")->out.text ?: "", name);

	return at ? strtoull(strchr(at, ':') + 1, NULL, 10) : UINT64_MAX;
}

SCENARIO(a_queue_outlasts_an_outage_of_its_job_and_a_rolling_restart)
{
	const unsigned int count = getenv("PAXOS_FULL") ? ITEMS_MAX : 24;
	const uint64_t outage = (getenv("PAXOS_FULL") ? 600 : 25) * SECOND;
	struct process *workers[WORKERS] = { NULL };

	found(3, "");
	ON(2, "client push mail %u 0", count);
	down_until = world_now + outage;
	workers_restart(workers);
	UNTIL(begun > ended);
	workers_restart(workers);
	task_sleep(down_until - world_now);
	CHECK(!done && counted(1, "dead") == 0 && counted(1, "items") == count);
	UNTIL(done && begun > ended);
	workers_restart(workers);
	while (done < count && world_now < down_until + 2 * outage)
		task_sleep(SECOND);
	for (unsigned int i = 0; i < WORKERS; i++)
		worker_stop(workers[i]);
	narrate("%u items took %u runs of the job", done, begun);
	CHECK(done == count && begun == ended);
	CHECK(!look(NODE(1), "paxosctl kv get --prefix queue/")->out.length);
}

/* No worker runs, so it is the agents that end these delays. */
SCENARIO(delays_take_no_leases_and_outlast_changes_of_leader)
{
	const unsigned int count = getenv("PAXOS_FULL") ? 100000 : 600;
	const uint64_t delay = (getenv("PAXOS_FULL") ? 120 : 20) * SECOND;
	uint64_t first, last;

	found(3, "");
	ON(1, "paxosctl kv limit 256M");
	first = world_now;
	ON(2, "client push mail %u %" PRIu64, count, (uint64_t)(delay / MILLISECOND));
	last = world_now;
	CHECK(!look(NODE(1), "paxosctl kv lease list")->out.length);
	for (unsigned int i = 1; world_now < first + delay - 5 * SECOND; i++) {
		lead(1 + i % 3);
		CHECK(counted(1 + i % 3, "delayed") == count);
		task_sleep(3 * SECOND);
	}
	UNTIL(counted(1, "delayed") < count);
	CHECK(world_now >= first + delay && world_now < first + delay + 5 * SECOND);
	UNTIL(counted(1, "delayed") == 0);
	narrate("pushing took %.1f s, and the last item was %.1f s late", (double)(last - first) / SECOND,
		(double)(world_now - last - delay) / SECOND);
	CHECK(counted(1, "items") == count);
}

SCENARIO(delays_end_in_a_full_store)
{
	found(3, "");
	ON(2, "client push mail 200 3000");
	ON(1, "paxosctl kv limit 64K");
	REFUSED(1, "", 1, "paxosctl kv put a 1");
	UNTIL(counted(1, "delayed") == 0);
	CHECK(counted(1, "items") == 200);
}

SCENARIO(a_second_signal_gives_the_item_back_and_costs_no_attempt)
{
	struct process *worker;

	found(3, "");
	takes = 3600 * SECOND;
	ON(1, "client push mail 2 0");
	for (unsigned int round = 1; round <= 2; round++) {
		worker = worker_start(2, "--attempts 1 --ttl 3s ");
		UNTIL(begun == round);
		process_signal(worker, SIGTERM);
		CHECK(!process_wait(worker, 12 * SECOND));
		worker_stop(worker);
		CHECK(items[0].deliveries == 1 && counted(1, "claimed") == 0 && counted(1, "dead") == 0);
		items[0].running = false;
	}
}

SCENARIO(a_job_that_ignores_its_time_limit_is_killed)
{
	found(3, "");
	takes = 20 * SECOND;
	ignores_sigterm = true;
	ON(1, "client push mail 1 0");
	worker_start(2, "--attempts 1 --ttl 3s --time-limit 5s ");
	UNTIL(counted(1, "dead") == 1);
	CHECK(world_now - items[0].last >= 14 * SECOND);
	REFUSED(0, "exceeded the time limit, and ended with status 137", 1, "paxosctl queue show mail");
	task_sleep(takes);
	CHECK(begun == 1 && !ended);
}

/* Seven attempts take 63 s. If each delay were 20 s short, they would take about 20. */
SCENARIO(a_clock_that_is_ahead_shortens_the_retries_only_once)
{
	uint64_t pushed;

	found(3, "");
	down_until = FOREVER;
	hosts[1].clock_offset = 20 * SECOND;
	ON(2, "client push mail 1 0");
	pushed = world_now;
	worker_start(2, "--attempts 7 ");
	UNTIL(counted(2, "dead") == 1);
	CHECK(items[0].deliveries == 7 && items[0].last - pushed >= (63 - 20 - 2) * SECOND);
}

static bool exports(unsigned int host, const char *sample)
{
	char *page = tree_read(&hosts[host], METRICS);
	const bool found = page && strstr(page, sample);

	CHECK(!page || !strstr(page, "secret"));
	free(page);
	return found;
}

SCENARIO(metrics_name_only_the_chosen_queues)
{
	found(3, "Metrics = " METRICS "\nMetricsQueues = idle,mail\n");
	ON(1, "client push mail 1 600000");
	hosts[3].clock_offset = -1000 * (int64_t)SECOND;
	ON(3, "paxosctl queue push --id 1 mail old");
	ON(1, "client push secret1 3 0");
	ON(1, "client push secret2 4 0");
	ON(1, "paxosctl queue pop --ttl 1s secret1");
	task_sleep(2 * SECOND);
	ON(1, "paxosctl queue pop --ttl 600s --attempts 1 secret1");
	UNTIL(exports(2, "paxos_queue_dead_letters{group=\"1\",queue=\"\"} 1\n"));
	CHECK(exports(2, "paxos_queue_items{group=\"1\",queue=\"\"} 6\n"));
	CHECK(exports(2, "paxos_queue_claimed_items{group=\"1\",queue=\"\"} 1\n"));
	CHECK(exports(2, "paxos_queue_items{group=\"1\",queue=\"idle\"} 0\n"));
	CHECK(exports(2, "paxos_queue_items{group=\"1\",queue=\"mail\"} 2\n"));
	CHECK(exports(2, "paxos_queue_delayed_items{group=\"1\",queue=\"mail\"} 1\n"));
	CHECK(exports(2, "paxos_queue_age_seconds{group=\"1\",queue=\"mail\"} 10"));
}
