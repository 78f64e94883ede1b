// SPDX-License-Identifier: GPL-2.0
#include "candidate.h"
#include "services.h"
#include "txn.h"

/* v3lockpb.Lock */

static void answer_lock(struct candidate *candidate)
{
	const struct api_lock_response response = {
		.header = answer_header(candidate->gateway, candidate->revision),
		.key = candidate->key,
	};

	call_reply(candidate->call, &response);
}

void lock_lock(struct call *call, const void *message)
{
	const struct api_lock_request *request = message;
	static const struct bytes nothing;

	candidate_start(call, &request->name, request->lease, &nothing,
			answer_lock);
}

void lock_unlock(struct call *call, const void *message)
{
	const struct api_unlock_request *request = message;
	struct api_delete_range_request *gone = answer_take(call, sizeof(*gone));

	if (!gone)
		return;
	gone->key = request->key;
	txn_one(call, &(struct api_request_op){ .request_delete_range = gone },
		txn_answer_empty);
}
