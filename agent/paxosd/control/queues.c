// SPDX-License-Identifier: GPL-2.0
/*
 * Workers end the delays that are over when they have nothing else to do. The leader's agent does
 * it for those that are busy, have no room in their quota, or know no timers, such as modules.
 * Only one agent does, so that the other hosts' clocks do not matter.
 */

#include <string.h>
#include <sys/param.h>
#include "base/clock.h"
#include "control/queues.h"
#include "runtime/process.h"

#define VISIT_MS 300	/* the thread has other work, and the agent waits for it when it stops */

static pthread_mutex_t figures_lock = PTHREAD_MUTEX_INITIALIZER;
static struct queues_figures figures;
static bool known;

/* The round under way. @name: of the last queue that it has visited; @failed: to count one */
static struct {
	char name[PAXOS_NAME_MAX + 1];
	struct queues_figures figures;
	bool failed;
} tour;

static void tour_end(bool complete)
{
	pthread_mutex_lock(&figures_lock);
	figures = tour.figures;
	known = complete;
	pthread_mutex_unlock(&figures_lock);
	memset(&tour, 0, sizeof(tour));
}

void queues_clear(void)
{
	tour_end(false);
}

bool queues_figures(struct queues_figures *copy)
{
	bool result;

	pthread_mutex_lock(&figures_lock);
	*copy = figures;
	result = known;
	pthread_mutex_unlock(&figures_lock);
	return result;
}

static uint64_t age_of(uint64_t pushed)
{
	const uint64_t now = time(NULL);

	return pushed && now > pushed ? now - pushed : 0;
}

static int queue_measure(struct paxos_client *store)
{
	const struct config *config = &process.config;
	const struct paxos_result *queue = paxos_call(store, &(struct paxos_request){
		.op = PAXOS_OP_LENGTH, .flags = PAXOS_F_LOCAL, .key = paxos_string(tour.name),
	});
	struct queue_figures *sum;
	unsigned int i = 0;

	if (queue->error)
		return queue->error;
	while (*config->queues[i] && strcmp(config->queues[i], tour.name))
		i++;
	sum = &tour.figures.of[i];
	sum->items += queue->count;
	sum->claimed += queue->claimed;
	sum->delayed += queue->delayed;
	sum->dead += queue->dead;
	sum->age = MAX(sum->age, age_of(queue->pushed));
	return 0;
}

/* This frees more than it takes, once its history is compacted. So a full store need not stop it. */
static void queue_advance(struct paxos_client *store, bool compacts, uint64_t end)
{
	const struct paxos_request advance = { .op = PAXOS_OP_ADVANCE, .key = paxos_string(tour.name) };

	paxos_client_set_reserve(store, compacts ? PAXOS_KV_RESERVE_HALF : PAXOS_KV_RESERVE_NONE);
	while (paxos_call(store, &advance)->more && clock_ms(CLOCK_MONOTONIC) < end)
		;
	paxos_client_set_reserve(store, PAXOS_KV_RESERVE_NONE);
}

void queues_visit(struct paxos_client *store, bool leads, bool compacts)
{
	const uint64_t end = clock_ms(CLOCK_MONOTONIC) + VISIT_MS;
	const bool measures = *process.config.metrics;
	const struct paxos_result *next;

	while ((leads || measures) && clock_ms(CLOCK_MONOTONIC) < end) {
		next = paxos_call(store, &(struct paxos_request){
			.op = PAXOS_OP_NEXT_QUEUE, .flags = PAXOS_F_LOCAL, .key = paxos_string(tour.name),
		});
		if (!next->n_pairs) {
			tour_end(!next->error && !tour.failed);
			return;
		}
		strcpy(tour.name, next->pairs->key.at);
		if (leads)
			queue_advance(store, compacts, end);
		tour.failed |= measures && queue_measure(store);
	}
}
