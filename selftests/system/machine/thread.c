// SPDX-License-Identifier: GPL-2.0
/* POSIX threads. Locks keep their state in the memory of libc's types, which starts as zeros. */

#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include <string.h>
#include "file.h"
#include "process.h"

struct thread {
	void *(*run)(void *context);
	void *context, *result;
	bool ended;
	struct waiters joiners;
};

/* A mutex, a condition or a semaphore. */
struct gate {
	struct waiters waiters;
	struct task *owner;
	unsigned int count;
};

_Static_assert(sizeof(struct gate) <= sizeof(sem_t), "the smallest of the three");

static void thread_main(void *context)
{
	struct thread *thread = context;

	if (!this_process->dying)
		thread->result = thread->run(thread->context);
	thread->ended = true;
	waiters_wake(&thread->joiners);
	process_end_thread();
}

LIBC(int, pthread_create, pthread_t *id, const pthread_attr_t *attributes,
     void *(*run)(void *), void *context)
{
	struct thread *thread = calloc(1, sizeof(*thread));

	thread->run = run;
	thread->context = context;
	process_add_thread(this_process, thread_main, thread)->thread = thread;
	*id = (pthread_t)thread;
	process_call();
	return 0;
}

LIBC(int, pthread_clockjoin_np, pthread_t id, void **result, clockid_t clock, const struct timespec *until)
{
	const uint64_t deadline = until ? host_deadline(nanoseconds(until)) : FOREVER;
	struct thread *thread = (void *)id;

	while (!thread->ended) {
		if (deadline_passed(deadline))
			return ETIMEDOUT;
		task_watch(&thread->joiners);
		process_block(deadline);
	}
	if (result)
		*result = thread->result;
	free(thread);
	return 0;
}

LIBC(int, pthread_join, pthread_t id, void **result)
{
	return __wrap_pthread_clockjoin_np(id, result, CLOCK_MONOTONIC, NULL);
}

LIBC(pthread_t, pthread_self, void)
{
	return (pthread_t)this_task->thread;
}

static int gate_init(void *gate)
{
	memset(gate, 0, sizeof(struct gate));
	return 0;
}

LIBC(int, pthread_mutex_init, pthread_mutex_t *mutex, const pthread_mutexattr_t *attributes)
{
	return gate_init(mutex);
}

LIBC(int, pthread_mutex_trylock, pthread_mutex_t *mutex)
{
	struct gate *gate = (void *)mutex;

	if (gate->owner)
		return EBUSY;
	gate->owner = this_task;
	return 0;
}

LIBC(int, pthread_mutex_lock, pthread_mutex_t *mutex)
{
	struct gate *gate = (void *)mutex;

	process_call();
	if (gate->owner == this_task)
		fail("%s locks a mutex twice", this_process->argv[0]);
	while (__wrap_pthread_mutex_trylock(mutex)) {
		task_watch(&gate->waiters);
		process_block(FOREVER);
	}
	return 0;
}

LIBC(int, pthread_mutex_unlock, pthread_mutex_t *mutex)
{
	struct gate *gate = (void *)mutex;

	if (gate->owner != this_task)
		fail("%s unlocks a mutex that it does not hold", this_process->argv[0]);
	gate->owner = NULL;
	waiters_wake(&gate->waiters);
	return 0;
}

LIBC(int, pthread_cond_init, pthread_cond_t *condition, const pthread_condattr_t *attributes)
{
	return gate_init(condition);
}

LIBC(int, pthread_cond_broadcast, pthread_cond_t *condition)
{
	waiters_wake(&((struct gate *)condition)->waiters);
	return 0;
}

/* The programs time their conditions by CLOCK_MONOTONIC. */
LIBC(int, pthread_cond_timedwait, pthread_cond_t *condition, pthread_mutex_t *mutex,
     const struct timespec *until)
{
	const uint64_t deadline = until ? host_deadline(nanoseconds(until)) : FOREVER;
	bool late;

	__wrap_pthread_mutex_unlock(mutex);
	task_watch(&((struct gate *)condition)->waiters);
	process_block(deadline);
	late = deadline_passed(deadline);
	__wrap_pthread_mutex_lock(mutex);
	return late ? ETIMEDOUT : 0;
}

LIBC(int, pthread_cond_clockwait, pthread_cond_t *condition, pthread_mutex_t *mutex, clockid_t clock,
     const struct timespec *until)
{
	return __wrap_pthread_cond_timedwait(condition, mutex, until);
}

LIBC(int, pthread_cond_wait, pthread_cond_t *condition, pthread_mutex_t *mutex)
{
	return __wrap_pthread_cond_timedwait(condition, mutex, NULL);
}

LIBC(int, sem_init, sem_t *semaphore, int shared, unsigned int count)
{
	*(struct gate *)semaphore = (struct gate){ .count = count };
	return 0;
}

LIBC(int, sem_post, sem_t *semaphore)
{
	struct gate *gate = (void *)semaphore;

	gate->count++;
	waiters_wake(&gate->waiters);
	return 0;
}

LIBC(int, sem_wait, sem_t *semaphore)
{
	struct gate *gate = (void *)semaphore;

	while (!gate->count) {
		task_watch(&gate->waiters);
		process_block(FOREVER);
	}
	gate->count--;
	return 0;
}
