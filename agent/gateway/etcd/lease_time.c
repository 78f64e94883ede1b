// SPDX-License-Identifier: GPL-2.0
/* One batch of questions is under way at a time; those that come meanwhile form the next. */
#include <endian.h>
#include "common/control.h"
#include "common/lease_times.h"
#include "gateway/gateway.h"
#include "gateway/store/group.h"
#include "gateway/store/store.h"
#include "gateway/worker.h"
#include "lease_time.h"

/*
 * @first, @last: all unanswered questions, oldest first. The first @n of them are in
 * @request, which the worker owns along with @answers and @failed.
 */
static struct {
	struct gateway *gateway;
	struct worker *worker;
	struct lease_time *first, *last;
	struct job job;
	uint32_t group;
	unsigned int n;
	struct control_leases request;
	__le64 answers[LEASE_TIMES_MAX];
	bool failed;
} batch;

static void finish_first(uint64_t answer)
{
	struct lease_time *time = batch.first;

	batch.first = time->next;
	time->ended = answer == LEASE_ENDED;
	if (answer < LEASE_ENDED)
		time->remaining = answer;
	time->done(time);
}

static void finish_all(void)
{
	while (batch.first)
		finish_first(LEASE_UNKNOWN);
}

static void batch_run(struct job *job)
{
	(void)job;
	batch.failed = control_ask_leases(batch.group, &batch.request, batch.n,
					  batch.answers);
}

static void batch_start(void);

static void batch_done(struct job *job)
{
	unsigned int i;

	(void)job;
	/* A long queue must not wait for one timeout after another. */
	if (batch.failed)
		finish_all();
	for (i = 0; !batch.failed && i < batch.n; i++)
		finish_first(le64toh(batch.answers[i]));
	batch.n = 0;
	if (batch.first)
		batch_start();
}

static void batch_start(void)
{
	const struct group *group = store_group(batch.gateway->store);
	const bool follows = group->leader && group->leader != group->self;
	const struct lease_time *time;

	if (follows && !batch.worker)
		batch.worker = worker_new(batch.gateway->event, "leases", 1);
	if (!follows || !batch.worker) {
		finish_all();
		return;
	}
	for (time = batch.first; time && batch.n < LEASE_TIMES_MAX; time = time->next)
		batch.request.questions[batch.n++] = (struct lease_question){
			.lease = htole64(time->lease),
			.renewed = htole64(time->renewed),
		};
	batch.group = group->number;
	batch.request.version = CONTROL_VERSION;
	batch.request.leader = group->leader;
	batch.job.run = batch_run;
	batch.job.done = batch_done;
	worker_add(batch.worker, &batch.job);
}

void lease_time_ask(struct gateway *gateway, struct lease_time *time)
{
	batch.gateway = gateway;
	time->next = NULL;
	if (batch.first)
		batch.last->next = time;
	else
		batch.first = time;
	batch.last = time;
	if (!batch.n)
		batch_start();
}
