// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include "txn.h"

#define ROUNDS 100	/* so often may others change a key that it depends on */

static void begin(struct txn *txn);

static void txn_refuse(struct txn *txn, const struct paxos_result *answer)
{
	if (answer->error == -ENOKEY)
		call_fail(txn->call, GRPC_INVALID_ARGUMENT, SAYS_KEY_NOT_FOUND);
	else
		answer_fail(txn->call, answer);
}

void txn_fail(struct txn *txn, int error)
{
	const struct paxos_result failed = {
		.error = txn->chosen ? PAXOS_UNKNOWN : error,
		.text = "",
	};

	txn_refuse(txn, &failed);
}

void *txn_take(struct txn *txn, size_t size)
{
	void *memory = arena_take(call_arena(txn->call), size);

	if (!memory)
		txn_fail(txn, -EMSGSIZE);
	return memory;
}

static void begin_again(struct txn *txn)
{
	if (++txn->rounds < ROUNDS)
		begin(txn);
	else
		txn_fail(txn, -ETIMEDOUT);
}

/* Something could not be read. */
static void fail_read(struct txn *txn)
{
	const int error = txn->failed;

	txn->failed = 0;
	/* If the client itself named what was compacted, it is told so then. */
	if (!txn->chosen && error == -ESTALE)
		begin_again(txn);
	else
		txn_fail(txn, error);
}

static void txn_fill(struct job *job)
{
	txn_answer(owner_of(job, struct txn, job));
}

static void txn_filled(struct job *job)
{
	struct txn *txn = owner_of(job, struct txn, job);

	txn->response.header = answer_header(call_gateway(txn->call),
					     txn->header.revision);
	txn->done(txn, &txn->response);
}

static void finish(struct txn *txn)
{
	if (txn->failed) {
		fail_read(txn);
	} else if (!txn_prepare_answer(txn)) {
		txn_fail(txn, -EMSGSIZE);
	} else if (pace_fits(txn->work)) {
		pace_spend(txn->work);
		txn_fill(&txn->job);
		txn_filled(&txn->job);
	} else {
		txn->job = (struct job){ .run = txn_fill, .done = txn_filled };
		aside_run(call_gateway(txn->call), &txn->job);
	}
}

void txn_looked(struct txn *txn, int error)
{
	if (error)
		txn->failed = error;
	if (!--txn->pending)
		finish(txn);
}

static void look(struct txn *txn)
{
	const int looks = txn_look(txn);

	if (looks < 0)
		txn_fail(txn, -EMSGSIZE);
	else if (!looks)
		finish(txn);
}

static bool writes(const struct txn *txn)
{
	size_t i = 0;

	while (i < txn->n_steps && txn->steps[i].op->request_range)
		i++;
	return i < txn->n_steps;
}

/* Might the store take it if it were guarded? */
static bool too_much(const struct txn *txn, int error)
{
	return (error == -EPROTONOSUPPORT || error == -EOPNOTSUPP ||
		error == -E2BIG || error == -EMSGSIZE) &&
	       !txn->guarded && txn_depends(txn->request);
}

static void take_entry(struct store_call *ask, const struct paxos_result *answer)
{
	struct txn *txn = (struct txn *)ask;

	if (too_much(txn, answer->error)) {
		if (txn_gather(txn))
			begin(txn);
		return;
	}
	if (answer->error) {
		txn_refuse(txn, answer);
		return;
	}
	txn->outcome = answer;
	txn->deleted = answer->count;
	txn->header.revision = answer->revision;
	txn->past = txn->header.revision - 1;
	if (txn->guarded && !answer->succeeded) {
		begin_again(txn);
		return;
	}
	txn->chosen = true;
	txn->nests = 0;
	if (!txn->guarded && !txn_plan(txn))
		return;
	txn->chosen = writes(txn);
	look(txn);
}

static void propose(struct txn *txn)
{
	static const struct paxos_result too_many = { .error = -E2BIG, .text = "" };
	const int error = txn_write(txn, take_entry);

	if (error == -E2BIG)
		take_entry(&txn->ask, &too_many);
	else if (error)
		txn_fail(txn, error);
}

/* All that has to be read first was. */
static void go_on(struct txn *txn)
{
	if (!txn_plan(txn))
		return;
	if (txn->reading)
		look(txn);
	else
		propose(txn);
}

static void take_read(struct range *range, const struct paxos_result *answer)
{
	struct txn_read *read = (struct txn_read *)range;
	struct txn *txn = read->txn;

	read->error = answer->error;
	if (answer->error && !read->request.revision)
		txn->failed = answer->error;
	if (--txn->pending)
		return;
	if (txn->failed)
		fail_read(txn);
	else
		go_on(txn);
}

static void ask_reads(struct txn *txn)
{
	struct txn_read *read;
	size_t i;

	for (i = 0; i < txn->n_reads; i++) {
		read = &txn->reads[i];
		read->txn = txn;
		read->used = false;
		read->range = (struct range){
			.request = &read->request,
			.revision = read->request.revision ?: (int64_t)txn->past,
			.purpose = READ_FOLLOW_UP,
			.keep = true,
			.done = take_read,
		};
		range_for(&read->range, txn->call);
		read->error = read->range.revision > txn->past ? -ERANGE : 0;
		/* A store without any entry has no keys, and no revision to name. */
		if (read->error || !txn->past)
			continue;
		txn->pending++;
		range_read(&read->range);
	}
	if (!txn->pending)
		go_on(txn);
}

/* This revision has all that was chosen before the question. */
static void take_revision(struct store_call *ask,
			  const struct paxos_result *answer)
{
	struct txn *txn = (struct txn *)ask;

	if (answer_failed(txn->call, answer))
		return;
	txn->past = answer->revision;
	txn->header.revision = txn->past;
	ask_reads(txn);
}

static void begin(struct txn *txn)
{
	if (txn->guarded)
		store_revision(call_gateway(txn->call)->store, &txn->ask, READ_LATEST,
			       take_revision);
	else
		propose(txn);
}

void txn_start(struct call *call, const struct api_txn_request *request,
	       txn_done done)
{
	struct txn *txn = answer_take(call, sizeof(*txn));

	if (!txn)
		return;
	txn->call = call;
	txn->request = request;
	txn->done = done;
	txn->reading = txn_only_reads(request);
	/* Too many steps must be refused before the entry, not after it. */
	if (!txn->reading && txn_most_steps(request) <= txn_steps_limit(call))
		propose(txn);
	else if (txn_gather(txn))
		begin(txn);
}

void txn_one(struct call *call, const struct api_request_op *op, txn_done done)
{
	struct one {
		struct api_txn_request request;
		struct api_request_op op;
	} *one = answer_take(call, sizeof(*one));

	if (!one)
		return;
	one->op = *op;
	one->request.success = (struct list){ .items = &one->op, .n = 1 };
	if (txn_check(call, &one->request))
		txn_start(call, &one->request, done);
}

void txn_answer_empty(struct txn *txn, struct api_txn_response *response)
{
	call_reply(txn->call, &(struct api_empty_response){ .header = response->header });
}
