// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Queues: first in, first out; each item is delivered at least once.
 *
 *	queue/NAME/order/ID	the item's place: in the order of create revisions
 *	queue/NAME/item/ID	what was pushed
 *	queue/NAME/claim/ID	who was given it, under a lease
 *
 * All three change in transactions. While there is a claim, nobody else gets the item.
 * An acknowledgement deletes all three, if it names the current claim. A claim ends
 * with its lease; then the item is the next one again.
 */
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <linux/paxos_keys.h>
#include "client.h"

#define CLAIM_MS	30000
#define WAIT_MAX_MS	60000
#define NAME_SIZE	(PAXOS_NAME_MAX + 1)
#define THEN		PAXOS_KV_SECTION_THEN

enum part { ORDER, ITEM, CLAIM, PARTS };

/**
 * struct job - a request about a queue
 * @space: queue/NAME/
 * @id: of the item; @keys: its three, within @space
 * @give_up: when a pop stops waiting
 * @revision: of the last listing; @claims: the ids that were claimed then (tsearch)
 * @oldest: create revision of the oldest free item, which is @id; 0: there is none
 * @result: so far
 */
struct job {
	struct paxos_call call;
	char space[sizeof(PAXOS_KEYS_QUEUE) + NAME_SIZE];
	char id[NAME_SIZE];
	char keys[PARTS][sizeof(PAXOS_KEYS_ORDER) + NAME_SIZE];
	uint64_t ttl, lease, give_up, revision, oldest;
	void *claims;
	struct paxos_result result;
};

static void name_item(struct job *job, struct paxos_bytes id)
{
	static const char *const parts[] = {
		PAXOS_KEYS_ORDER, PAXOS_KEYS_ITEM, PAXOS_KEYS_CLAIM,
	};
	enum part part;

	snprintf(job->id, sizeof(job->id), "%.*s", (int)id.length,
		 (const char *)id.at);
	for (part = 0; part < PARTS; part++)
		snprintf(job->keys[part], sizeof(job->keys[part]), "%s/%s",
			 parts[part], job->id);
}

static struct paxos_bytes key(const struct job *job, enum part part)
{
	return paxos_string(job->keys[part]);
}

static struct paxos_item exists(const struct job *job, enum part part, bool does)
{
	return paxos_if(PAXOS_KV_TARGET_VERSION, key(job, part),
			does ? PAXOS_KV_RELATION_GREATER : PAXOS_KV_RELATION_EQUAL, 0);
}

static void step(struct job *job, struct paxos_request request,
		 paxos_callback callback)
{
	request.space = paxos_string(job->space);
	request.timeout = request.timeout ?: job->call.timeout;
	job->call.child = (request.flags & F_OLDEST ? call_submit : paxos_submit)
				(job->call.client, &request, callback, job);
	if (!job->call.child)
		call_end_at(&job->call, 0, -ENOMEM, NULL);
}

#define TXN(list) (struct paxos_request){ \
	.op = PAXOS_OP_TXN, .items = list, .n_items = MNL_ARRAY_SIZE(list) }

static void finish(void *context, const struct paxos_result *result)
{
	struct job *job = context;
	struct paxos_result last = *result;

	job->call.child = NULL;
	call_finish(&job->call, &last);
}

/* The step has ended, and the job goes on unless it failed. */
static bool stepped(struct job *job, const struct paxos_result *result)
{
	job->call.child = NULL;
	if (result->error)
		finish(job, result);
	return !result->error;
}

static void fail(struct job *job, int error, const char *text)
{
	finish(job, &(struct paxos_result){ .error = error, .text = text });
}

static void push(struct job *job, struct paxos_bytes value)
{
	const struct paxos_item items[] = {
		exists(job, ORDER, false),
		paxos_put(THEN, key(job, ORDER), paxos_string(""), 0),
		paxos_put(THEN, key(job, ITEM), value, 0),
	};

	step(job, TXN(items), finish);
}

/* If the lease cannot be revoked, it runs out. */
static void revoked(void *context, const struct paxos_result *result)
{
	struct job *job = context;

	(void)result;
	finish(job, &job->result);
}

static void revoke_and_finish(struct job *job)
{
	job->call.child = paxos_submit(job->call.client, &(struct paxos_request){
		.op = PAXOS_OP_REVOKE,
		.lease = job->lease,
		.timeout = job->call.timeout,
	}, revoked, job);
	if (!job->call.child)
		finish(job, &job->result);
}

static void acknowledged(void *context, const struct paxos_result *result)
{
	struct job *job = context;

	if (!stepped(job, result))
		return;
	if (!result->succeeded) {
		fail(job, -EKEYEXPIRED,
		     "it was acknowledged, or took too long and is delivered again");
		return;
	}
	job->result.revision = result->revision;
	job->lease = result->n_pairs ? result->pairs->lease : 0;
	if (job->lease)
		revoke_and_finish(job);
	else
		finish(job, &job->result);
}

static void acknowledge(struct job *job, uint64_t token)
{
	const struct paxos_item items[] = {
		paxos_if(PAXOS_KV_TARGET_MOD, key(job, CLAIM),
			 PAXOS_KV_RELATION_EQUAL, token),
		paxos_do(THEN, PAXOS_KV_OPERATION_GET, key(job, CLAIM)),
		paxos_do(THEN, PAXOS_KV_OPERATION_DELETE, key(job, CLAIM)),
		paxos_do(THEN, PAXOS_KV_OPERATION_DELETE, key(job, ITEM)),
		paxos_do(THEN, PAXOS_KV_OPERATION_DELETE, key(job, ORDER)),
	};

	step(job, TXN(items), acknowledged);
}

static void list(struct job *job);
static void look(struct job *job);

/* Each attempt has the whole time-out, however long the pop has waited. */
static void start_over(void *context, const struct paxos_result *result)
{
	struct job *job = context;

	(void)result;
	job->call.deadline = client_now() + job->call.timeout;
	look(job);
}

static void list_again(void *context, const struct paxos_result *result)
{
	struct job *job = context;

	job->call.child = NULL;
	if (result->error == -ESTALE || stepped(job, result))
		start_over(job, result);
}

/* A fresh lease for each attempt, so that a claim lasts its whole time. */
static void drop_lease(void *context, const struct paxos_result *result)
{
	struct job *job = context;

	if (stepped(job, result))
		step(job, (struct paxos_request){
			.op = PAXOS_OP_REVOKE, .lease = job->lease,
		}, start_over);
}

static void claimed(void *context, const struct paxos_result *result)
{
	struct job *job = context;
	/* A place without an item would stay first for ever. */
	const struct paxos_item forget[] = {
		exists(job, ITEM, false),
		paxos_do(THEN, PAXOS_KV_OPERATION_DELETE, key(job, ORDER)),
	};
	struct paxos_result popped = *result;
	struct paxos_pair item;

	if (result->succeeded && result->more) {
		popped.error = -EAGAIN;
		popped.text = "the item could not be read: it will be delivered again";
	}
	if (popped.error) {
		/* The caller gets no item, so a claim must not outlive this call. */
		call_remember(&job->call, popped.error, popped.text);
		job->result.error = popped.error;
		job->result.text = job->call.text;
		revoke_and_finish(job);
	} else if (!result->n_pairs) {
		step(job, TXN(forget), drop_lease);
	} else if (!result->succeeded) {
		drop_lease(job, result);
	} else {
		item = *result->pairs;
		item.key = paxos_string(job->id);
		popped.pairs = &item;
		popped.lease = job->lease;
		finish(job, &popped);
	}
}

static void claim(void *context, const struct paxos_result *result)
{
	struct job *job = context;
	const struct paxos_item items[] = {
		exists(job, ORDER, true),
		exists(job, ITEM, true),
		exists(job, CLAIM, false),
		paxos_put(THEN, key(job, CLAIM), paxos_string(""), result->lease),
		paxos_do(THEN, PAXOS_KV_OPERATION_GET, key(job, ITEM)),
		paxos_do(PAXOS_KV_SECTION_ELSE, PAXOS_KV_OPERATION_GET, key(job, ITEM)),
	};

	job->lease = result->lease;
	if (stepped(job, result))
		step(job, TXN(items), claimed);
}

static void listed(struct job *job)
{
	const uint64_t now = client_now();

	if (job->call.op == PAXOS_OP_LENGTH)
		finish(job, &job->result);
	else if (job->oldest)
		step(job, (struct paxos_request){
			.op = PAXOS_OP_GRANT, .ttl = job->ttl,
		}, claim);
	else if (now < job->give_up)
		step(job, (struct paxos_request){
			.op = PAXOS_OP_WATCH,
			.flags = PAXOS_F_PREFIX,
			.revision = job->revision + 1,
			.timeout = job->give_up - now < WAIT_MAX_MS ?
					   job->give_up - now : WAIT_MAX_MS,
		}, list_again);
	else if (job->result.count)
		fail(job, -EBUSY, "every item in the queue is being worked on");
	else
		fail(job, -ENODATA, "the queue is empty");
}

/* Get the id after "order/" or "claim/". False: the key is not one of ours. */
static bool id_of(const struct paxos_pair *pair, char id[NAME_SIZE])
{
	const size_t skip = sizeof(PAXOS_KEYS_ORDER);
	const struct paxos_bytes name = {
		(const char *)pair->key.at + skip, pair->key.length - skip,
	};

	_Static_assert(sizeof(PAXOS_KEYS_ORDER) == sizeof(PAXOS_KEYS_CLAIM), "");
	if (!name_valid(name))
		return false;
	*(char *)mempcpy(id, name.at, name.length) = '\0';
	return true;
}

static int by_id(const void *a, const void *b)
{
	return strcmp(a, b);
}

static void take_place(void *context, const struct paxos_result *result)
{
	struct job *job = context;
	char id[NAME_SIZE];

	if (!result->partial) {
		job->call.child = NULL;
		if (result->error == -ESTALE && client_now() < job->call.deadline)
			list(job);
		else if (stepped(job, result))
			listed(job);
	} else if (id_of(result->pairs, id)) {
		job->result.count++;
		if (tfind(id, &job->claims, by_id)) {
			job->result.claimed++;
		} else if (!job->oldest || result->pairs->create < job->oldest) {
			job->oldest = result->pairs->create;
			name_item(job, paxos_string(id));
		}
	}
}

static void take_claim(void *context, const struct paxos_result *result)
{
	struct job *job = context;
	char id[NAME_SIZE], *kept;

	if (!result->partial) {
		job->revision = result->revision;
		if (stepped(job, result))
			step(job, (struct paxos_request){
				.op = PAXOS_OP_LIST,
				.flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL,
				.key = paxos_string(PAXOS_KEYS_ORDER "/"),
				.revision = job->revision,
			}, take_place);
	} else if (id_of(result->pairs, id)) {
		kept = strdup(id);
		if (kept && tsearch(kept, &job->claims, by_id))
			return;
		free(kept);
		paxos_cancel(job->call.child);
		fail(job, -ENOMEM, NULL);
	}
}

static void forget_claims(struct paxos_call *call)
{
	struct job *job = (struct job *)call;

	tdestroy(job->claims, free);
	job->claims = NULL;
}

/* Both lists are of one revision: first the claims, which are few. */
static void list(struct job *job)
{
	forget_claims(&job->call);
	job->oldest = 0;
	job->result.count = 0;
	job->result.claimed = 0;
	step(job, (struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX,
		.key = paxos_string(PAXOS_KEYS_CLAIM "/"),
	}, take_claim);
}

static void take_oldest(void *context, const struct paxos_result *result)
{
	struct job *job = context;
	char id[NAME_SIZE];

	/* Only a listing passes over the keys of others. */
	if (result->error == -EOPNOTSUPP || (result->n_pairs && !id_of(result->pairs, id))) {
		list(job);
		return;
	}
	if (!stepped(job, result))
		return;
	job->revision = result->revision;
	job->result.count = result->count;
	job->oldest = result->n_pairs ? result->pairs->create : 0;
	if (job->oldest)
		name_item(job, paxos_string(id));
	listed(job);
}

/* Find the oldest free item. */
static void look(struct job *job)
{
	const struct paxos_client *client = job->call.client;

	if (client->families[FAMILY_KV] && !client->large)
		list(job);
	else
		step(job, (struct paxos_request){
			.op = PAXOS_OP_GET,
			.flags = F_OLDEST | PAXOS_F_PREFIX | PAXOS_F_KEYS | PAXOS_F_TOTAL,
			.key = paxos_string(PAXOS_KEYS_ORDER "/"),
			.end = paxos_string(PAXOS_KEYS_CLAIM "/"),
		}, take_oldest);
}

struct paxos_call *queue_submit(struct paxos_client *client,
				const struct paxos_request *request,
				paxos_callback callback, void *context)
{
	const bool one = request->op == PAXOS_OP_PUSH || request->op == PAXOS_OP_ACK;
	struct job *job = (struct job *)call_new(client, sizeof(*job),
						 request->timeout, callback, context);

	if (!job)
		return NULL;
	*job = (struct job){ .call = job->call, .ttl = request->ttl ?: CLAIM_MS };
	job->call.op = request->op;
	job->call.dispose = forget_claims;
	if (!name_valid(request->key) || (one && !name_valid(request->id)))
		return call_end_at(&job->call, 0, -EINVAL,
				   "a name has 1 to 255 bytes, and no /");
	/* Without a claim, its mod revision is 0, too. */
	if (request->op == PAXOS_OP_ACK && !request->revision)
		return call_end_at(&job->call, 0, -EINVAL, "a token cannot be 0");
	snprintf(job->space, sizeof(job->space), PAXOS_KEYS_QUEUE "%.*s/",
		 (int)request->key.length, (const char *)request->key.at);
	if (__builtin_add_overflow(job->call.begun, request->number, &job->give_up))
		job->give_up = UINT64_MAX;
	if (one)
		name_item(job, request->id);
	if (request->op == PAXOS_OP_PUSH)
		push(job, request->value);
	else if (request->op == PAXOS_OP_ACK)
		acknowledge(job, request->revision);
	else if (request->op == PAXOS_OP_POP)
		look(job);
	else
		list(job);
	return &job->call;
}
