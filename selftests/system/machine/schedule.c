// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include "fiber.h"
#include "host.h"
#include "process.h"

/* More events in one virtual second than any load here causes. */
#define EVENTS_PER_SECOND_MAX 3000000

uint64_t world_now;
struct host *volatile this_host;
struct task *this_task;

/* Alarms that are due together ring in the order in which they were set. */
static struct due {
	uint64_t when, order;
	struct alarm *alarm;
} *heap;
static size_t n_due, heap_room;
static uint64_t last_order, machine_random;
static struct task *pool, *youngest;

/* SplitMix64 */
uint64_t draw_from(uint64_t *state, uint64_t bound)
{
	uint64_t z = *state += 0x9e3779b97f4a7c15;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
	z = (z ^ z >> 27) * 0x94d049bb133111eb;
	return (z ^ z >> 31) % bound;
}

void draw_seed(uint64_t seed)
{
	machine_random = seed;
}

uint64_t draw(uint64_t bound)
{
	return draw_from(&machine_random, bound);
}

void draw_bytes_from(uint64_t *state, void *bytes, size_t size)
{
	uint64_t word;
	size_t done, n;

	for (done = 0; done < size; done += n) {
		word = draw_from(state, UINT64_MAX);
		n = size - done < sizeof(word) ? size - done : sizeof(word);
		memcpy((char *)bytes + done, &word, n);
	}
}

void draw_bytes(void *bytes, size_t size)
{
	draw_bytes_from(&machine_random, bytes, size);
}

static bool due_before(const struct due *a, const struct due *b)
{
	return a->when < b->when || (a->when == b->when && a->order < b->order);
}

static void heap_put(size_t at, struct due due)
{
	heap[at] = due;
	due.alarm->position = at;
}

/* Put @due into the hole @at, or wherever it belongs from there. */
static void heap_settle(size_t at, struct due due)
{
	size_t child;

	for (; at > 1 && due_before(&due, &heap[at / 2]); at /= 2)
		heap_put(at, heap[at / 2]);
	for (; (child = 2 * at) <= n_due; at = child) {
		child += child < n_due && due_before(&heap[child + 1], &heap[child]);
		if (!due_before(&heap[child], &due))
			break;
		heap_put(at, heap[child]);
	}
	heap_put(at, due);
}

static uint64_t alarm_schedule(struct alarm *alarm)
{
	const uint64_t when = clock_when(alarm->host, alarm->deadline);

	alarm->when = when > world_now ? when : world_now;
	return alarm->when;
}

void alarm_set(struct alarm *alarm, uint64_t deadline)
{
	if (n_due + 2 > heap_room) {
		heap_room = 2 * n_due + 256;
		heap = ON_HOST(NULL, reallocarray(heap, heap_room, sizeof(*heap)));
	}
	alarm->deadline = deadline;
	heap_settle(alarm->position ?: ++n_due, (struct due){ alarm_schedule(alarm), ++last_order, alarm });
}

bool alarm_cancel(struct alarm *alarm)
{
	const size_t at = alarm->position;

	if (!at)
		return false;
	alarm->position = 0;
	if (at < n_due--)
		heap_settle(at, heap[n_due + 1]);
	return true;
}

void alarms_drop(const struct host *host)
{
	const size_t n = n_due;
	size_t i;

	n_due = 0;
	for (i = 1; i <= n; i++)
		if (heap[i].alarm->host == host)
			heap[i].alarm->position = 0;
		else
			heap_settle(++n_due, heap[i]);
}

void alarms_visit(const struct host *host, void (*visit)(struct alarm *alarm))
{
	size_t i;

	for (i = 1; i <= n_due; i++)
		if (heap[i].alarm->host == host)
			visit(heap[i].alarm);
}

void alarms_retime(const struct host *host)
{
	const size_t n = n_due;

	for (n_due = 0; n_due < n;) {
		if (heap[++n_due].alarm->host == host)
			heap[n_due].when = alarm_schedule(heap[n_due].alarm);
		heap_settle(n_due, heap[n_due]);
	}
}

uint64_t alarms_run(const bool *done)
{
	uint64_t hash = 0, second = 0, events = 0;
	struct alarm *alarm;

	while (!*done) {
		if (!machine_await(n_due ? heap[1].when : FOREVER))
			continue;
		alarm = heap[1].alarm;
		if (alarm->host && alarm->host->paused_until > world_now) {
			alarm_set(alarm, alarm->host->paused_until);
			continue;
		}
		alarm_cancel(alarm);
		this_host = alarm->host;
		if (second != world_now / SECOND) {
			second = world_now / SECOND;
			events = 0;
		}
		if (++events > EVENTS_PER_SECOND_MAX)
			fail("something spins");
		hash = hash * 1099511628211 + (world_now ^ machine_random);
		alarm->ring(alarm);
	}
	this_host = NULL;
	return hash;
}

static void task_unwatch(struct task *task)
{
	struct watcher *waiter;

	while (task->n_waits) {
		waiter = &task->waits[--task->n_waits];
		if (!waiter->link)
			continue;
		*waiter->link = waiter->next;
		if (waiter->next)
			waiter->next->link = waiter->link;
	}
}

void task_drop(struct task *task)
{
	struct task **link;

	alarm_cancel(&task->wake);
	task_unwatch(task);
	if (task->wake.host) {
		for (link = &task->wake.host->tasks; *link != task;)
			link = &(*link)->next;
		*link = task->next;
	}
	/* A snapshot must find no red zones on its stack. */
	if (task->kept) {
		fiber_prepare(task->fiber, NULL);
		return;
	}
	task->next = pool;
	pool = task;
}

static void task_continue(struct alarm *alarm)
{
	struct task *task = PARENT(alarm, struct task, wake);

	this_task = task;
	task->calls = 0;
	task_unwatch(task);
	process_enter(task->process);
	fiber_enter(task->fiber);
	this_task = NULL;
	if (!task->run)
		task_drop(task);
}

static void task_main(void)
{
	this_task->run(this_task->context);
	this_task->run = NULL;
}

static struct task *task_new(void)
{
	struct task *task = ON_HOST(NULL, calloc(1, sizeof(*task)));

	task->older = youngest;
	youngest = task;
	return task;
}

struct task *task_start(struct host *host, void (*run)(void *), void *context)
{
	struct task *task = pool ?: task_new();

	pool = task->next;
	task->fiber = fiber_prepare(task->fiber, task_main);
	task->wake = (struct alarm){ .ring = task_continue, .host = host };
	task->process = NULL;
	task->thread = NULL;
	task->run = run;
	task->context = context;
	if (host) {
		task->next = host->tasks;
		host->tasks = task;
	}
	task_wake(task);
	return task;
}

void task_exit(void)
{
	this_task->run = NULL;
	fiber_leave();
	abort();
}

void task_wake(struct task *task)
{
	const uint64_t when = world_now + host_latency(task->wake.host);

	if (task != this_task && (!task->wake.position || task->wake.when > when))
		alarm_set(&task->wake, when);
}

void tasks_disturb(const struct host *host)
{
	struct task *task;

	for (task = youngest; task; task = task->older)
		if (task->n_waits && (!task->wake.host || task->wake.host == host)) {
			task_unwatch(task);
			task_wake(task);
		}
}

void task_watch(struct waiters *waiters)
{
	struct watcher *waiter;

	if (this_task->n_waits == TASK_WAITS_MAX)
		fail("a task waits for more than %d things", TASK_WAITS_MAX);
	waiter = &this_task->waits[this_task->n_waits++];
	*waiter = (struct watcher){ waiters->first, &waiters->first, this_task };
	if (waiter->next)
		waiter->next->link = &waiter->next;
	waiters->first = waiter;
}

void task_block(uint64_t deadline)
{
	if (!this_task)
		fail("sleeping in an interrupt");
	if (deadline != FOREVER)
		alarm_set(&this_task->wake, deadline);
	fiber_leave();
}

void task_sleep(uint64_t duration)
{
	const uint64_t deadline = world_now + duration;

	do
		task_block(deadline);
	while (world_now < deadline);
}

void waiters_wake(struct waiters *waiters)
{
	struct watcher *waiter;

	while ((waiter = waiters->first)) {
		waiters->first = waiter->next;
		waiter->link = NULL;
		task_wake(waiter->task);
	}
}
