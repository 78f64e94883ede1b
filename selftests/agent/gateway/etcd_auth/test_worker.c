// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <semaphore.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>
#include "gateway/worker.h"

#define LIMIT 3

static struct job jobs[LIMIT + 1];
static bool ran[LIMIT + 1];
static unsigned int finished;
static sem_t go;

static void run(struct job *job)
{
	sem_wait(&go);
	ran[job - jobs] = true;
}

static void done(struct job *job)
{
	assert_int_equal(job - jobs, finished++);
}

static void test_order_limit_and_cancel(void **state)
{
	struct worker *worker;
	sd_event *event;
	unsigned int i;

	(void)state;
	sem_init(&go, 0, 0);
	assert_true(sd_event_new(&event) >= 0);
	worker = worker_new(event, "test", LIMIT);
	for (i = 0; i <= LIMIT; i++) {
		jobs[i].run = run;
		jobs[i].done = done;
		assert_int_equal(worker_add(worker, &jobs[i]), i < LIMIT ? 0 : -EBUSY);
	}
	worker_cancel(&jobs[1]);
	for (i = 0; i <= LIMIT; i++)
		sem_post(&go);
	while (finished < LIMIT)
		sd_event_run(event, UINT64_MAX);
	assert_true(ran[0] && !ran[1] && ran[2]);

	assert_int_equal(worker_add(worker, &jobs[LIMIT]), 0);
	worker_free(worker);
	assert_int_equal(finished, LIMIT + 1);
	sd_event_unref(event);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_order_limit_and_cancel) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
