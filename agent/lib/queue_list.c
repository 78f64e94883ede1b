// SPDX-License-Identifier: LGPL-2.1-or-later
/* Which queues there are, and what they hold. */
#include <search.h>
#include <stdlib.h>
#include "queue.h"

struct claim {
	char id[NAME_SIZE];
	uint64_t position;
};

static uint32_t job_reach(const struct job *job)
{
	return job->call.op == PAXOS_OP_POP ? 0 : job->flags & PAXOS_F_LOCAL;
}

/* An item that was pushed for next week must not hide how long the others have waited. */
static bool is_ahead(const struct paxos_pair *delay)
{
	return place_read(delay, PUSHED) > queue_now() / 1000;
}

static int by_id(const void *a, const void *b)
{
	return strcmp(a, b);
}

static void forget_claims(struct paxos_call *call)
{
	struct job *job = (struct job *)call;

	tdestroy(job->claims, free);
	job->claims = NULL;
}

static void take_claim(struct job *job, const struct paxos_pair *pair, const char *id)
{
	struct claim *claim = malloc(sizeof(*claim));

	if (claim) {
		strcpy(claim->id, id);
		claim->position = pair->create;
		if (tsearch(claim, &job->claims, by_id))
			return;
	}
	free(claim);
	paxos_cancel(job->call.child);
	job_fail(job, -ENOMEM, NULL);
}

static void take_place(struct job *job, const struct paxos_pair *place, const char *id)
{
	struct claim *const *claim = tfind(id, &job->claims, by_id);
	const bool pops = job->call.op == PAXOS_OP_POP;
	uint64_t position = place->create;

	if (job->part == DEAD && !pops) {
		job->result.dead++;
		return;
	}
	job->result.count++;
	job->result.claimed += !!claim;
	job->result.delayed += job->part == DELAY;
	if (job->part == DELAY && is_ahead(place))
		position |= 1ULL << 63;
	if (claim && (*claim)->position < position)
		position = (*claim)->position;
	if ((claim && pops) || (job->oldest && position >= job->oldest))
		return;
	job->oldest = position;
	job->result.pushed = place_read(place, PUSHED);
	job_name(job, paxos_string(id));
}

/* The claims come first. A pop needs only the part that it takes from. */
static enum part next_part(const struct job *job)
{
	if (job->call.op == PAXOS_OP_POP)
		return job->part != CLAIM ? PARTS : job->terms & PAXOS_TERMS_DEAD ? DEAD : ORDER;
	return job->part == ORDER ? PARTS : (job->part + 1) % PARTS;
}

static void list_part(struct job *job, enum part part);

static void take(void *context, const struct paxos_result *result)
{
	struct job *job = context;
	char id[NAME_SIZE];

	if (result->partial) {
		if (queue_id(result->pairs, job->part, id))
			(job->part == CLAIM ? take_claim : take_place)(job, result->pairs, id);
	} else if (result->error == -ESTALE && client_now() < job->call.deadline) {
		job_list(job, job->listed);
	} else if (job_stepped(job, result)) {
		job->revision = result->revision;
		list_part(job, next_part(job));
	}
}

static void list_part(struct job *job, enum part part)
{
	job->part = part;
	if (part == PARTS)
		job->listed(job);
	else
		job_step(job, (struct paxos_request){
			.op = PAXOS_OP_LIST,
			.flags = PAXOS_F_PREFIX | (part == CLAIM ? job_reach(job) : PAXOS_F_LOCAL),
			.key = paxos_string(queue_parts[part]),
			.revision = job->revision,
		}, take);
}

/* Count the items and find the oldest, all in one revision. */
void job_list(struct job *job, void (*listed)(struct job *job))
{
	forget_claims(&job->call);
	job->call.dispose = forget_claims;
	job->listed = listed;
	job->oldest = 0;
	job->revision = 0;
	job->result = (struct paxos_result){ .count = 0 };
	list_part(job, CLAIM);
}

/* Finish with a pair for the job's id, if it has found one. */
static void finish_named(struct job *job)
{
	const struct paxos_pair pair = { .key = paxos_string(job->id), .value = paxos_string("") };
	struct paxos_result result = job->result;

	result.pairs = &pair;
	result.n_pairs = !!job->oldest;
	job_finish(job, &result);
}

static void take_if_older(struct job *job, const struct paxos_pair *place, struct paxos_bytes id)
{
	if (place_read(place, PUSHED) >= job->result.pushed)
		return;
	job->result.pushed = place_read(place, PUSHED);
	job_name(job, id);
}

static void take_first_timer(void *context, const struct paxos_result *result)
{
	struct paxos_bytes id;
	uint64_t due;

	if (!job_stepped(context, result))
		return;
	if (result->n_pairs && timer_read(result->pairs, &due, &id))
		take_if_older(context, result->pairs, id);
	finish_named(context);
}

static void take_first_place(void *context, const struct paxos_result *result)
{
	char id[NAME_SIZE];

	if (!job_stepped(context, result))
		return;
	if (result->n_pairs && queue_id(result->pairs, ORDER, id))
		take_if_older(context, result->pairs, paxos_string(id));
	job_step(context, (struct paxos_request){
		.op = PAXOS_OP_GET,
		.flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL,
		.key = paxos_string(TIMERS),
		.limit = 1,
	}, take_first_timer);
}

static void counted(void *context, const struct paxos_result *result)
{
	struct job *job = context;
	char id[NAME_SIZE];

	/* The module of 1.6 cannot count, and a scope may have only the parts that are listed. */
	if (result->error == -EOPNOTSUPP || result->error == -EPERM) {
		job_list(job, finish_named);
		return;
	}
	if (!job_stepped(job, result))
		return;
	job->result = *result;
	/* Only one of the two parts leaves a valid id. */
	if (result->n_pairs && (queue_id(result->pairs, ORDER, id) ||
				queue_id(result->pairs, DELAY, id))) {
		job->oldest = result->pairs->create;
		job->result.pushed = place_read(result->pairs, PUSHED);
		job_name(job, paxos_string(id));
	}
	if (job->oldest && job->result.delayed && is_ahead(result->pairs))
		job_step(job, (struct paxos_request){
			.op = PAXOS_OP_GET,
			.flags = PAXOS_F_PREFIX | PAXOS_F_OLDEST | PAXOS_F_LOCAL,
			.key = paxos_string(queue_parts[ORDER]),
		}, take_first_place);
	else
		finish_named(job);
}

void job_length(struct job *job)
{
	job_step(job, (struct paxos_request){
		.op = PAXOS_OP_GET, .flags = PAXOS_F_PREFIX | F_QUEUE | job_reach(job),
	}, counted);
}

static void seek(struct job *job, struct paxos_bytes from, struct paxos_bytes after);

static void take_key(void *context, const struct paxos_result *result)
{
	const size_t head = strlen(PAXOS_KEYS_QUEUE);
	const struct paxos_pair *pair = result->pairs;
	struct job *job = context;
	struct paxos_bytes name;

	if (!job_stepped(job, result))
		return;
	if (!result->n_pairs) {
		finish_named(job);
		return;
	}
	if (paxos_keys_owner(pair->key.at, pair->key.length, 0)) {
		name.at = (const char *)pair->key.at + head;
		name.length = (const char *)memchr(name.at, '/', pair->key.length - head) -
			      (const char *)name.at;
		if (name_valid(name)) {
			job->oldest = pair->create;
			job_name(job, name);
			finish_named(job);
			return;
		}
	}
	seek(job, pair->key, pair->key);
}

/* 0 is the character after /. */
static void seek(struct job *job, struct paxos_bytes from, struct paxos_bytes after)
{
	job_step(job, (struct paxos_request){
		.op = PAXOS_OP_GET,
		.flags = PAXOS_F_RANGE | PAXOS_F_KEYS | job_reach(job),
		.key = from,
		.end = paxos_string("queue0"),
		.after = after,
		.limit = 1,
	}, take_key);
}

void job_next_queue(struct job *job, struct paxos_bytes after)
{
	char from[sizeof(job->space)] = PAXOS_KEYS_QUEUE;

	if (after.length)
		*(char *)mempcpy(from + strlen(from), after.at, after.length) = '0';
	seek(job, paxos_string(from), paxos_string(""));
}
