/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_SCHEDULE_H
#define _SYSTEM_SCHEDULE_H

/*
 * Virtual time, random numbers and tasks. One real thread runs everything, so the seed
 * alone decides what happens. A task runs until it blocks.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define MICROSECOND	1000ULL
#define MILLISECOND	(1000 * MICROSECOND)
#define SECOND		(1000 * MILLISECOND)
#define FOREVER		UINT64_MAX

#define COUNT(array)	(sizeof(array) / sizeof((array)[0]))
#define PARENT(pointer, type, member) ((type *)((char *)(pointer) - offsetof(type, member)))
#define PRINTF(n)	__attribute__((format(printf, n, n + 1)))

struct host;
struct process;

/* Nanoseconds since the life began. */
extern uint64_t world_now;
/* Whose code is running. NULL: the administrator's, and no task's. */
extern struct host *volatile this_host;	/* the compiler does not expect malloc() to read it */
extern struct task *this_task;

/* Evaluate @value as @host, which then owns what that allocates. NULL: as the outside world. */
#define ON_HOST(host_, value) ({			\
	struct host *caller_ = this_host;		\
	typeof(value) value_;				\
							\
	this_host = (host_);				\
	value_ = (value);				\
	this_host = caller_;				\
	value_;						\
})

/* An event. It waits while its @host is paused, and is lost with that host's power. */
struct alarm {
	void (*ring)(struct alarm *alarm);
	struct host *host;
	size_t position;	/* in the heap; 0: not set */
	uint64_t deadline;	/* see clock.h */
	uint64_t when;		/* the same as world_now */
};

void alarm_set(struct alarm *alarm, uint64_t deadline);
bool alarm_cancel(struct alarm *alarm);
void alarms_drop(const struct host *host);
void alarms_visit(const struct host *host, void (*visit)(struct alarm *alarm));
/* The clocks of @host have changed. */
void alarms_retime(const struct host *host);
/* Ring alarms until *@done. Returns a hash of all that rang, and when. */
uint64_t alarms_run(const bool *done);

/* Numbers below @bound. The machine draws from one stream; others keep a @state. */
uint64_t draw_from(uint64_t *state, uint64_t bound);
void draw_seed(uint64_t seed);
uint64_t draw(uint64_t bound);
void draw_bytes_from(uint64_t *state, void *bytes, size_t size);
void draw_bytes(void *bytes, size_t size);

static inline bool one_in(uint64_t n)
{
	return n && !draw(n);
}

/* Tasks that wait for something. All zeros is an empty one. */
struct waiters {
	struct watcher *first;
};

struct watcher {
	struct watcher *next, **link;
	struct task *task;
};

#define TASK_WAITS_MAX 96

/**
 * struct task - a thread of a program, a worker of a kernel, or a step of the administrator
 * @wake: continues it
 * @next: of its host, or in the pool
 * @process: NULL unless it is a program's
 * @thread: for pthread_self()
 * @calls: system calls since it last blocked
 * @kept: a snapshot has it, so it is never used again
 * @older: the one that was allocated before it
 */
struct task {
	struct alarm wake;
	struct task *next;
	struct process *process;
	struct thread *thread;
	void (*run)(void *context);
	void *context;
	unsigned int calls, n_waits;
	struct watcher waits[TASK_WAITS_MAX];
	struct fiber *fiber;
	bool kept;
	struct task *older;
};

struct task *task_start(struct host *host, void (*run)(void *), void *context);
__attribute__((noreturn)) void task_exit(void);
/* Discard a task that is not running. */
void task_drop(struct task *task);
void task_wake(struct task *task);
/* Wake the tasks of @host and of the administrator, so that none is linked to any waiters. */
void tasks_disturb(const struct host *host);
/* The next task_block() also ends when @waiters are woken. */
void task_watch(struct waiters *waiters);
/* May return early, so check the condition in a loop. */
void task_block(uint64_t deadline);
void task_sleep(uint64_t duration);
void waiters_wake(struct waiters *waiters);

/* The life has failed. */
PRINTF(1) __attribute__((noreturn)) void fail(const char *format, ...);
/* A line of the life's journal, under the name of this_host. */
PRINTF(1) void journal(const char *format, ...);
/* Count a rare path: see life/paths.c. */
void reached(const char *path);

#endif
