// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include "blocked.h"
#include "gateway/gateway.h"
#include "gateway/worker.h"
#include "group.h"
#include "member/control.h"
#include "store.h"

#define PERIOD_US 1000000
#define ANSWER_MS 1000

/* The worker owns @answer while it has the @job. */
static struct {
	struct job job;
	struct gateway *gateway;
	struct worker *worker;
	sd_event_source *timer;
	uint32_t group;
	bool answer;
} blocked;

static void blocked_ask(struct job *job)
{
	struct control_health health;

	(void)job;
	blocked.answer = !control_ask(blocked.group, CONTROL_HEALTH, ANSWER_MS, &health,
				      sizeof(health), NULL, 0) && health.blocked;
}

static void blocked_take(struct job *job)
{
	(void)job;
	blocked.gateway->blocked = blocked.answer;
	sd_event_source_set_time_relative(blocked.timer, PERIOD_US);
	sd_event_source_set_enabled(blocked.timer, SD_EVENT_ONESHOT);
}

static int blocked_tick(sd_event_source *source, uint64_t usec, void *context)
{
	(void)source, (void)usec, (void)context;
	blocked.job = (struct job){ .run = blocked_ask, .done = blocked_take };
	return worker_add(blocked.worker, &blocked.job);
}

int blocked_start(struct gateway *gateway)
{
	blocked.gateway = gateway;
	blocked.group = store_group(gateway->store)->number;
	blocked.worker = worker_new(gateway->event, "health", 1);
	if (!blocked.worker)
		return -ENOMEM;
	return sd_event_add_time_relative(gateway->event, &blocked.timer, CLOCK_MONOTONIC, 0, 0,
					  blocked_tick, NULL);
}

void blocked_stop(void)
{
	worker_free(blocked.worker);
	blocked.worker = NULL;
	blocked.timer = sd_event_source_disable_unref(blocked.timer);
}
