// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Small transactions that are queued at the same time share a message: PAXOS_KV_CMD_TXNS. Nothing
 * waits for that. Each gets an answer of its own, so only a failure needs to know of the batch.
 * It has certainly done nothing then, and the transaction is sent again alone.
 */
#include <stdlib.h>
#include "client.h"

#define LOOKS_MAX	256	/* at calls in the queue, for one batch */
#define REFUSED_MS	100	/* without batches: the reason may well last */
#define UNKNOWN_MS	10000	/* the same if the module or the feature level lacks them */

/* A batch has the shortest time-out of its calls, so they must be nearly the same. */
static bool joins(const struct paxos_call *first, const struct paxos_call *call, uint64_t now)
{
	const uint64_t slack = (first->deadline - now) / 128;

	return call->traits & BATCHES && call->main.long_keys == first->main.long_keys &&
	       call->deadline >= first->deadline - slack && call->deadline <= first->deadline + slack;
}

size_t batch_gather(struct lane *lane, struct paxos_call *calls[], size_t room, uint64_t now)
{
	struct paxos_call *first = TAILQ_FIRST(&lane->queue), *call;
	struct paxos_client *client = first->client;
	size_t n = 0, looks = 0, used = lane->used, length = BATCH_HEAD, stored = 0;

	calls[0] = first;
	if (!(first->traits & BATCHES) || now < client->unbatched || now >= first->deadline)
		return 1;
	for (call = first; call && n < PAXOS_KV_TXNS_MAX && looks++ < LOOKS_MAX;
	     call = TAILQ_NEXT(call, line)) {
		if (!(call->traits & CHANGES))
			continue;
		length += encode_batched(call);
		stored += call->stored;
		if (!joins(first, call, now) || stored > PAXOS_KV_TXNS_SIZE || length > room ||
		    !lane_fits(lane, used, call->cost))
			break;
		used += call->cost;
		calls[n++] = call;
	}
	if (n > 1 && !client->batches)
		client->batches = malloc(DATAGRAM_SIZE);
	return n > 1 && client->batches ? n : 1;
}

bool batch_refused(const struct paxos_call *call, const struct nlmsghdr *answer)
{
	return call->batched && answer->nlmsg_type == NLMSG_ERROR;
}

bool batch_retry(struct paxos_call *call, const struct nlmsghdr *answer,
		 const struct paxos_result *result)
{
	const bool whole = batch_refused(call, answer);
	const uint64_t now = client_now();

	/* Under such a load, the batch is needed most. */
	if (whole ? result->error == -EAGAIN || result->error == PAXOS_UNKNOWN :
		    result->error != -ENOLINK || now >= call->deadline)
		return false;
	if (whole)
		call->client->unbatched = now + (result->error == -EOPNOTSUPP ? UNKNOWN_MS : REFUSED_MS);
	call->traits &= ~BATCHES;
	call_attempt(call);
	return true;
}
