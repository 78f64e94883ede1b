// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * A delayed item has a place that no claim looks at, and a timer whose key sorts by the time at
 * which it is due. Neither has a lease. Whoever finds timers due moves their items to the end
 * of the queue: a pop that has nothing else to take, or the leader's agent.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include "queue.h"

#define TIME_DIGITS	15
#define TIME_MAX	999999999999999ULL
#define BATCH		64	/* timers in one transaction */
#define BATCH_ITEMS	9	/* for each, in two nests */

uint64_t queue_now(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return now.tv_sec * 1000ULL + now.tv_nsec / 1000000;
}

struct paxos_bytes job_timer(struct job *job, uint64_t due)
{
	snprintf(job->timer, sizeof(job->timer), TIMERS "%0*" PRIu64 "/%s", TIME_DIGITS,
		 due < TIME_MAX ? due : (uint64_t)TIME_MAX, job->id);
	return paxos_string(job->timer);
}

void job_delay(struct job *job, struct paxos_item items[2])
{
	/* The clock is rounded down, and a delay is a minimum. */
	const uint64_t due = queue_now() + 1 + job->terms;

	job->place[DUE] = htole64(due);
	items[0] = paxos_put(THEN, job_key(job, DELAY),
			     (struct paxos_bytes){ job->place, sizeof(job->place) }, 0);
	items[1] = paxos_put(THEN, job_timer(job, due), job_place(job), 0);
}

bool timer_read(const struct paxos_pair *timer, uint64_t *due, struct paxos_bytes *id)
{
	const size_t head = strlen(TIMERS) + TIME_DIGITS + 1;
	const char *key = timer->key.at;

	if (timer->key.length <= head || !__paxos_keys_match(TIMERS "D/", key, head))
		return false;
	*due = strtoull(key + strlen(TIMERS), NULL, 10);
	*id = (struct paxos_bytes){ key + head, timer->key.length - head };
	return name_valid(*id);
}

/*
 * The compares make it safe for several to do this at once, and from a stale replica. A new timer
 * may have the key of the one that was read.
 */
static void timer_fire(const struct paxos_pair *timer, const char *order, const char *delay,
		       struct paxos_item items[BATCH_ITEMS])
{
	items[0] = (struct paxos_item){
		.section = THEN, .what = PAXOS_KV_OPERATION_NEST, .number = 1,
	};
	items[1] = paxos_if(PAXOS_KV_TARGET_MOD, paxos_string(delay), PAXOS_KV_RELATION_EQUAL,
			    timer->mod);
	items[1].section = THEN;
	items[2] = paxos_do(THEN, PAXOS_KV_OPERATION_DELETE, paxos_string(delay));
	items[3] = paxos_put(THEN, paxos_string(order), timer->value, 0);
	items[4] = (struct paxos_item){ .section = THEN, .what = PAXOS_KV_OPERATION_END };
	items[5] = items[0];
	items[6] = items[1];
	items[6].key = timer->key;
	items[7] = paxos_do(THEN, PAXOS_KV_OPERATION_DELETE, timer->key);
	items[8] = items[4];
}

static void take_timers(void *context, const struct paxos_result *result)
{
	struct job *job = context;
	const uint64_t now = queue_now();
	struct paxos_bytes id;
	size_t n = 0;
	uint64_t due;
	struct {
		struct paxos_item items[BATCH * BATCH_ITEMS];
		char keys[BATCH][2][sizeof(job->keys[0])];
	} *batch = NULL;

	job->call.child = NULL;
	for (size_t i = 0; i < result->n_pairs; i++) {
		if (!timer_read(&result->pairs[i], &due, &id))
			continue;
		if (due > now + job->early) {
			job->next_due = due - now;
			break;
		}
		batch = batch ?: malloc(sizeof(*batch));
		if (!batch) {
			job_fail(job, -ENOMEM, NULL);
			return;
		}
		job_name(job, id);
		timer_fire(&result->pairs[i], strcpy(batch->keys[n][0], job->keys[ORDER]),
			   strcpy(batch->keys[n][1], job->keys[DELAY]), &batch->items[n * BATCH_ITEMS]);
		job->next_due = 0;
		n++;
	}
	job->fired = n;
	if (!batch) {
		job->advanced(job, &(struct paxos_result){
			.error = result->error, .text = result->text,
		});
		return;
	}
	job_step(job, (struct paxos_request){
		.op = PAXOS_OP_TXN, .items = batch->items, .n_items = n * BATCH_ITEMS,
	}, job->advanced);
	free(batch);
}

void job_advance(struct job *job, paxos_callback advanced)
{
	job->advanced = advanced;
	job->next_due = UINT64_MAX;
	job_step(job, (struct paxos_request){
		.op = PAXOS_OP_GET,
		.flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL,
		.key = paxos_string(TIMERS),
		.limit = BATCH,
	}, take_timers);
}

void job_advanced(void *context, const struct paxos_result *result)
{
	struct job *job = context;

	if (!job_stepped(job, result))
		return;
	for (size_t i = 0; i < 2 * job->fired; i += 2)
		job->result.count += result->held[i / 8] >> i % 8 & 1;
	job->result.more = !job->next_due;
	job_finish(job, &job->result);
}
