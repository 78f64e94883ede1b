// SPDX-License-Identifier: GPL-2.0
#include "pace.h"

#define BUDGET 4000000
#define TASK   1000	/* the least work of one run */
#define TURNS  8	/* of a busy loop, after which the tasks get one */
/* After the store's requests are sent, which happens when the loop is idle. */
#define LAST   (SD_EVENT_PRIORITY_IDLE + 1)

/* @spent: in the turn @iteration. @waited: turns since the tasks last ran. */
static struct {
	TAILQ_HEAD(tasks, task) tasks;
	sd_event *event;
	sd_event_source *source;
	uint64_t iteration;
	size_t spent;
	unsigned int waited;
} pace = { .tasks = TAILQ_HEAD_INITIALIZER(pace.tasks) };

void pace_spend(size_t work)
{
	uint64_t iteration = 0;

	sd_event_get_iteration(pace.event, &iteration);
	if (iteration != pace.iteration)
		pace.spent = 0;
	pace.iteration = iteration;
	pace.spent += work;
}

bool pace_spent(void)
{
	pace_spend(0);
	return pace.spent >= BUDGET;
}

void pace_queue(struct task *task)
{
	if (task->queued)
		return;
	if (TAILQ_EMPTY(&pace.tasks))
		sd_event_source_set_enabled(pace.source, SD_EVENT_ON);
	TAILQ_INSERT_TAIL(&pace.tasks, task, link);
	task->queued = true;
}

void pace_cancel(struct task *task)
{
	if (task->queued)
		TAILQ_REMOVE(&pace.tasks, task, link);
	task->queued = false;
}

bool pace_idle(void)
{
	return TAILQ_EMPTY(&pace.tasks);
}

void pace_hurry(void)
{
	if (!pace_idle())
		sd_event_source_set_priority(pace.source, SD_EVENT_PRIORITY_IMPORTANT);
}

static int pace_run(sd_event_source *source, void *context)
{
	struct task *task;

	(void)context;
	pace.waited = 0;
	while ((task = TAILQ_FIRST(&pace.tasks)) && !pace_spent()) {
		pace_cancel(task);
		pace_spend(TASK);
		task->run(task);
	}
	if (!task)
		sd_event_source_set_enabled(source, SD_EVENT_OFF);
	return sd_event_source_set_priority(source, LAST);
}

/* Other requests, such as DNS queries, may keep the loop from ever being idle. */
static int pace_prepare(sd_event_source *source, void *context)
{
	(void)context;
	if (++pace.waited < TURNS)
		return 0;
	return sd_event_source_set_priority(source, SD_EVENT_PRIORITY_IMPORTANT);
}

int pace_start(sd_event *event)
{
	int result = sd_event_add_defer(event, &pace.source, pace_run, NULL);

	pace.event = event;
	if (result >= 0)
		result = sd_event_source_set_prepare(pace.source, pace_prepare);
	if (result >= 0)
		result = sd_event_source_set_priority(pace.source, LAST);
	return result;
}
