// SPDX-License-Identifier: GPL-2.0
/* One batch of questions is under way at a time; those that come meanwhile form the next. */
#include <endian.h>
#include "gateway/gateway.h"
#include "gateway/privsep/broker.h"
#include "gateway/store/group.h"
#include "gateway/store/store.h"
#include "gateway/worker.h"
#include "lease_time.h"

/*
 * @first, @last: all unanswered questions, oldest first. The first @n of them are in
 * @questions, which the worker owns along with @leader and @answer.
 */
static struct {
	struct gateway *gateway;
	struct worker *worker;
	struct lease_time *first, *last;
	struct job job;
	uint8_t leader;
	unsigned int n;
	struct lease_question questions[LEASE_TIMES_MAX];
	struct broker_answer answer;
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
	broker_ask(&(struct broker_request){
		.op = BROKER_LEASE_TIMES, .number = batch.leader,
		.bytes = batch.questions, .length = batch.n * sizeof(*batch.questions),
	}, &batch.answer);
}

static void batch_start(void);

static void batch_done(struct job *job)
{
	unsigned int i;

	(void)job;
	/* A long queue must not wait for one timeout after another. */
	if (batch.answer.error)
		finish_all();
	for (i = 0; !batch.answer.error && i < batch.n; i++)
		finish_first(le64toh(batch.answer.times[i]));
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
		batch.questions[batch.n++] = (struct lease_question){
			.lease = htole64(time->lease),
			.renewed = htole64(time->renewed),
		};
	batch.leader = group->leader;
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
