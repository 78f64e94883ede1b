// SPDX-License-Identifier: GPL-2.0
#include "candidate.h"
#include "gateway/refusal.h"
#include "services.h"
#include "txn.h"

/* v3electionpb.Election. observe.c has the call that goes on. */

#define SAYS_NOT_LEADER "election: not leader"
#define SAYS_NO_KEY	"\"leader\" field must be provided"

static void answer_campaign(struct candidate *candidate)
{
	struct api_leader_key leader = {
		.name = candidate->name,
		.key = candidate->key,
		.rev = candidate->created,
		.lease = candidate->lease,
	};
	const struct api_campaign_response response = {
		.header = answer_header(candidate->gateway, candidate->revision),
		.leader = &leader,
	};

	call_reply(candidate->call, &response);
}

void election_campaign(struct call *call, const void *message)
{
	const struct api_campaign_request *request = message;

	candidate_start(call, &request->name, request->lease, &request->value,
			answer_campaign);
}

/* Do @op if the leader's key is still the one that it was elected with. */
static void if_leader(struct call *call, const struct api_leader_key *leader,
		      const struct api_request_op *op, txn_done done)
{
	struct guarded {
		struct api_txn_request request;
		struct api_compare compare;
		struct api_request_op op;
	} *guarded = answer_take(call, sizeof(*guarded));

	if (!guarded)
		return;
	guarded->op = *op;
	guarded->compare.target = API_ON_CREATE;
	guarded->compare.key = leader->key;
	guarded->compare.create_revision = leader->rev;
	guarded->request.compare = (struct list){ &guarded->compare, 1 };
	guarded->request.success = (struct list){ &guarded->op, 1 };
	if (txn_check(call, &guarded->request))
		txn_start(call, &guarded->request, done);
}

static void answer_proclaim(struct txn *txn, struct api_txn_response *response)
{
	if (response->succeeded)
		txn_answer_empty(txn, response);
	else
		call_fail(txn->call, GRPC_UNKNOWN, SAYS_NOT_LEADER);
}

void election_proclaim(struct call *call, const void *message)
{
	const struct api_proclaim_request *request = message;
	struct api_put_request *put;

	if (!request->leader) {
		call_fail(call, GRPC_UNKNOWN, SAYS_NO_KEY);
		return;
	}
	put = answer_take(call, sizeof(*put));
	if (!put)
		return;
	put->key = request->leader->key;
	put->value = request->value;
	put->lease = request->leader->lease;
	if_leader(call, request->leader,
		  &(struct api_request_op){ .request_put = put },
		  answer_proclaim);
}

void election_resign(struct call *call, const void *message)
{
	const struct api_resign_request *request = message;
	struct api_delete_range_request *gone;

	if (!request->leader) {
		call_fail(call, GRPC_UNKNOWN, SAYS_NO_KEY);
		return;
	}
	gone = answer_take(call, sizeof(*gone));
	if (!gone)
		return;
	gone->key = request->leader->key;
	if_leader(call, request->leader,
		  &(struct api_request_op){ .request_delete_range = gone },
		  txn_answer_empty);
}

static void answer_leader(struct range *range, const struct paxos_result *answer)
{
	struct api_range_response found = { .count = 0 };
	struct api_leader_response response;

	if (answer_failed(range->call, answer))
		return;
	range_answer(range, &found);
	if (!found.kvs.n) {
		call_fail(range->call, GRPC_UNKNOWN, "election: no leader");
		return;
	}
	response.header = answer_header(range->gateway, range->revision);
	response.kv = found.kvs.items;
	call_reply(range->call, &response);
}

void election_leader(struct call *call, const void *message)
{
	const struct api_leader_request *request = message;
	struct api_range_request *first = answer_take(call, sizeof(*first));
	struct range *range = first ? answer_take(call, sizeof(*range)) : NULL;

	if (!range)
		return;
	if (!answer_key_fits(call, request->name.length + 1))
		return;
	if (!candidate_range(call_arena(call), &request->name, first)) {
		refusal_note(LIMIT_REQUEST_MEMORY);
		call_fail(call, GRPC_INVALID_ARGUMENT, SAYS_TOO_LARGE);
		return;
	}
	first->sort_target = API_BY_CREATE;
	first->limit = 1;
	range_for(range, call);
	range->request = first;
	range->purpose = READ_LATEST;
	range->done = answer_leader;
	range_read(range);
}
