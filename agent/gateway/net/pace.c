// SPDX-License-Identifier: GPL-2.0
#include "pace.h"

#define BUDGET	4000000
#define OVERRUN (4 * BUDGET)
#define PIECE	(8 * BUDGET)	/* the most work that is done in one go */
#define TASK	1000		/* the least work of one run */
#define TURNS	8		/* of a busy loop, after which the tasks get one */
/* After the store's requests are sent, which happens when the loop is idle. */
#define LAST	(SD_EVENT_PRIORITY_IDLE + 1)

/* @spent: in this turn. @waited: turns since the tasks last ran. */
static struct {
	TAILQ_HEAD(tasks, task) tasks, apart;
	sd_event_source *source;
	size_t spent;
	unsigned int waited;
} pace = {
	.tasks = TAILQ_HEAD_INITIALIZER(pace.tasks), .apart = TAILQ_HEAD_INITIALIZER(pace.apart),
};

void pace_begin_turn(void)
{
	pace.spent = 0;
}

void pace_spend(size_t work)
{
	pace.spent += work;
}

bool pace_spent(void)
{
	return pace.spent >= BUDGET;
}

bool pace_overrun(void)
{
	return pace.spent >= OVERRUN;
}

bool pace_fits(size_t work)
{
	return work <= PIECE;
}

static struct tasks *task_queue(const struct task *task)
{
	return task->apart ? &pace.apart : &pace.tasks;
}

static void task_add(struct task *task, bool apart)
{
	if (task->queued)
		return;
	if (pace_idle())
		sd_event_source_set_enabled(pace.source, SD_EVENT_ON);
	task->apart = apart;
	task->queued = true;
	TAILQ_INSERT_TAIL(task_queue(task), task, link);
}

void pace_queue(struct task *task)
{
	task_add(task, false);
}

void pace_queue_apart(struct task *task)
{
	task_add(task, true);
}

void pace_cancel(struct task *task)
{
	if (task->queued)
		TAILQ_REMOVE(task_queue(task), task, link);
	task->queued = false;
}

bool pace_idle(void)
{
	return TAILQ_EMPTY(&pace.tasks) && TAILQ_EMPTY(&pace.apart);
}

void pace_hurry(void)
{
	if (!pace_idle())
		sd_event_source_set_priority(pace.source, SD_EVENT_PRIORITY_IMPORTANT);
}

/* At least one, because writing to clients or the other queue may have used up the budget. */
static void tasks_run(struct tasks *tasks)
{
	struct task *task;

	while ((task = TAILQ_FIRST(tasks))) {
		pace_cancel(task);
		pace_spend(TASK);
		task->run(task);
		if (pace_spent())
			break;
	}
}

static int pace_run(sd_event_source *source, void *context)
{
	(void)context;
	pace.waited = 0;
	tasks_run(&pace.tasks);
	tasks_run(&pace.apart);
	if (pace_idle())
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

	if (result >= 0)
		result = sd_event_source_set_prepare(pace.source, pace_prepare);
	if (result >= 0)
		result = sd_event_source_set_priority(pace.source, LAST);
	if (result >= 0)
		result = sd_event_source_set_enabled(pace.source, SD_EVENT_OFF);
	return result;
}

void pace_stop(void)
{
	pace.source = sd_event_source_disable_unref(pace.source);
}
