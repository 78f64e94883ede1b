// SPDX-License-Identifier: GPL-2.0
#include "gateway/aside.h"
#include "list.h"
#include "range.h"
#include "services.h"
#include "gateway/store/length.h"
#include "gateway/net/wire.h"
#include "txn.h"

/* etcdserverpb.KV */

/* A Range call whose response is not streamed. It takes so much @work. */
struct reading {
	struct range range;
	struct job job;
	struct api_range_response response;
	size_t work;
};

static void reading_sort(struct job *job)
{
	struct reading *reading = owner_of(job, struct reading, job);

	range_answer(&reading->range, &reading->response);
}

static void reading_send(struct job *job)
{
	struct reading *reading = owner_of(job, struct reading, job);
	const struct range *range = &reading->range;

	reading->response.header = range_header(range->gateway, range->request, range->revision);
	answer_send(range->call, &reading->response, reading->work);
}

static void answer_range(struct range *range, const struct paxos_result *answer)
{
	struct reading *reading = (struct reading *)range;
	const size_t work = answer_work(range->call, range->n, range->bytes);

	if (answer->error) {
		answer_fail(range->call, answer);
	} else if (pace_fits(work)) {
		pace_spend(work);
		reading_sort(&reading->job);
		reading_send(&reading->job);
	} else if (range_keep(range)) {
		reading->work = work;
		reading->job = (struct job){ .run = reading_sort, .done = reading_send };
		aside_run(range->gateway, &reading->job);
	} else {
		answer_fail(range->call, &(struct paxos_result){ .error = -EOVERFLOW, .text = "" });
	}
}

static void start_range(struct call *call, const struct api_range_request *request,
			enum read_purpose purpose)
{
	struct range *range;

	if (list_start(call, request, purpose))
		return;
	range = answer_take(call, sizeof(struct reading));
	if (!range)
		return;
	range_for(range, call);
	range->request = request;
	range->revision = request->revision > 0 ? request->revision : 0;
	range->purpose = purpose;
	range->done = answer_range;
	range_read(range);
}

/* A range of a past revision. Its header names the present one, so that is asked for first. */
struct past {
	struct store_call ask;
	struct call *call;
	struct api_range_request *request;
};

static void take_present(struct store_call *ask, const struct paxos_result *answer)
{
	struct past *past = (struct past *)ask;

	if (answer->error)
		answer_fail(past->call, answer);
	else
		start_range(past->call, past->request, READ_FOLLOW_UP);
}

void kv_range(struct call *call, const void *message)
{
	struct api_range_request *request = (void *)message;
	const struct gateway *gateway = call_gateway(call);
	struct past *past;

	if (!request->key.length) {
		call_fail(call, GRPC_INVALID_ARGUMENT, SAYS_EMPTY_KEY);
		return;
	}
	length_clip(gateway, &request->key, &request->range_end);
	if (request->revision <= 0) {
		start_range(call, request, read_for_client(request->serializable));
		return;
	}
	past = answer_take(call, sizeof(*past));
	if (!past)
		return;
	past->call = call;
	past->request = request;
	store_revision(gateway->store, &past->ask, read_for_client(request->serializable),
		       take_present);
}

static void count_writes(struct call *call, const struct api_txn_response *response)
{
	struct wire_counters *counters = &call_gateway(call)->wire->counters;
	const struct api_response_op *ops = response->responses.items;
	size_t i;

	for (i = 0; i < response->responses.n; i++) {
		counters->puts += !!ops[i].response_put;
		counters->deletes += !!ops[i].response_delete_range;
		if (ops[i].response_txn)
			count_writes(call, ops[i].response_txn);
	}
}

static void answer_txn(struct txn *txn, struct api_txn_response *response)
{
	count_writes(txn->call, response);
	answer_send(txn->call, response, txn->work);
}

void kv_txn(struct call *call, const void *request)
{
	if (txn_check(call, request))
		txn_start(call, request, answer_txn);
}

static void answer_put(struct txn *txn, struct api_txn_response *response)
{
	const struct api_response_op *only = response->responses.items;

	count_writes(txn->call, response);
	only->response_put->header = response->header;
	answer_send(txn->call, only->response_put, txn->work);
}

void kv_put(struct call *call, const void *request)
{
	const struct api_request_op op = { .request_put = (void *)request };

	txn_one(call, &op, answer_put);
}

static void answer_delete(struct txn *txn, struct api_txn_response *response)
{
	const struct api_response_op *only = response->responses.items;

	count_writes(txn->call, response);
	only->response_delete_range->header = response->header;
	answer_send(txn->call, only->response_delete_range, txn->work);
}

void kv_delete_range(struct call *call, const void *request)
{
	const struct api_request_op op = {
		.request_delete_range = (void *)request,
	};

	txn_one(call, &op, answer_delete);
}

struct compaction {
	struct store_call ask;
	struct call *call;
	uint64_t revision;
};

static void answer_compaction(struct store_call *ask,
			      const struct paxos_result *answer)
{
	struct call *call = ((struct compaction *)ask)->call;

	if (answer->error)
		answer_fail(call, answer);
	else
		answer_empty(call, answer->revision);
}

/* An entry that is refused would take a revision, too. */
static void take_barrier(struct store_call *ask, const struct paxos_result *answer)
{
	struct compaction *compaction = (struct compaction *)ask;
	struct call *call = compaction->call;

	if (answer->error) {
		answer_fail(call, answer);
	} else if (compaction->revision > answer->revision) {
		call_fail(call, GRPC_OUT_OF_RANGE, SAYS_FUTURE);
	} else {
		store_ask(call_gateway(call)->store, ask, &(struct paxos_request){
			.op = PAXOS_OP_COMPACT, .revision = compaction->revision,
		}, answer_compaction);
	}
}

void kv_compaction(struct call *call, const void *message)
{
	const struct api_compaction_request *request = message;
	struct compaction *compaction;

	/* Nothing is older than the first revision. */
	if (request->revision <= 0) {
		call_fail(call, GRPC_OUT_OF_RANGE, SAYS_COMPACTED);
		return;
	}
	compaction = answer_take(call, sizeof(*compaction));
	if (!compaction)
		return;
	compaction->call = call;
	compaction->revision = request->revision;
	store_revision(call_gateway(call)->store, &compaction->ask, READ_LATEST, take_barrier);
}
