// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Large values. An answer has only their sizes, so it is parked while they are fetched,
 * part by part, with calls of their own. Answers take turns, and only the current one has
 * memory for its values. A listing is not read any further meanwhile.
 */
#include <stdlib.h>
#include "client.h"

/* Of the values that are fetched for one result. A pair and the one before it fit. */
#define RESULT_MAX	(4 << 20)

static const struct nlmsghdr *parked_answer(const struct parked *parked)
{
	return (const void *)(parked + 1);
}

bool fetch_park(struct paxos_call *call, const struct nlmsghdr *answer)
{
	struct parked *parked = malloc(sizeof(*parked) + answer->nlmsg_len);

	if (!parked)
		return false;
	memcpy(parked + 1, answer, answer->nlmsg_len);
	if (!call_parked(call)) {
		TAILQ_INSERT_TAIL(&call->client->fetch.calls, call, line);
		call->parked = client_now();
	}
	STAILQ_INSERT_TAIL(&call->backlog, parked, next);
	/* A dump of one key is as good as over, and the checks of locks need its lane. */
	if (!call_dumps(call) || answer->nlmsg_type < NLMSG_MIN_TYPE)
		lane_leave(call);
	else if (call->state == CALL_SENT && call->flags & PAXOS_F_PREFIX)
		lane_hold(call->client, call->lane, true);
	return true;
}

/* Move the backlog of @call to @backlog. If it was its turn, that is over. */
static void unpark(struct paxos_call *call, struct backlog *backlog)
{
	struct paxos_client *client = call->client;
	struct fetch *fetch = &client->fetch;

	if (call == TAILQ_FIRST(&fetch->calls)) {
		paxos_cancel(fetch->step);
		free(fetch->pairs);
		fetch->step = NULL;
		fetch->pairs = NULL;
	}
	TAILQ_REMOVE(&fetch->calls, call, line);
	call->deadline += client_now() - call->parked;
	STAILQ_INIT(backlog);
	STAILQ_CONCAT(backlog, &call->backlog);
	if (call->state != CALL_SENT)
		return;
	lane_hold(client, call->lane, false);
	client_wake(call, client_now() + call->timeout + GRACE_MS);
}

static struct parked *backlog_pop(struct backlog *backlog)
{
	struct parked *first = STAILQ_FIRST(backlog);

	if (first)
		STAILQ_REMOVE_HEAD(backlog, next);
	return first;
}

void fetch_drop(struct paxos_call *call)
{
	struct backlog backlog;
	struct parked *parked;

	unpark(call, &backlog);
	while ((parked = backlog_pop(&backlog)))
		free(parked);
	if (!TAILQ_EMPTY(&call->client->fetch.calls))
		client_stir(call->client);
}

void fetch_fail(struct paxos_call *call, struct paxos_result *result, size_t i,
		int error, const char *text)
{
	/* It has taken effect. */
	if (call->op == PAXOS_OP_TXN) {
		result->n_pairs = i;
		result->more = true;
		return;
	}
	*result = (struct paxos_result){ .error = error, .text = text };
	/* A watch from "now" would start later, and miss these events. */
	if (call->op == PAXOS_OP_WATCH && !(call->traits & PAST))
		call->traits |= ONCE;
}

/* The first call gets its result, and then the rest of its backlog, which may park it again. */
static void fetch_end(struct paxos_client *client)
{
	struct fetch *fetch = &client->fetch;
	struct paxos_call *call = TAILQ_FIRST(&fetch->calls);
	struct paxos_result result = fetch->result;
	struct paxos_pair *pairs = fetch->pairs;
	struct backlog backlog;
	struct parked *parked;

	fetch->pairs = NULL;
	unpark(call, &backlog);
	parked = backlog_pop(&backlog);
	call_take(call, parked_answer(parked), &result);
	free(parked);
	free(pairs);
	/* Only a dump has more, and it lives until its last message. */
	while ((parked = backlog_pop(&backlog))) {
		call_answered(call, parked_answer(parked));
		free(parked);
	}
}

static size_t missing(const struct paxos_pair *pair)
{
	return pair && !pair->value.at ? pair->value.length : 0;
}

/* Cut @result down to RESULT_MAX. Returns how many bytes it lacks then. */
static size_t trim(const struct paxos_call *call, struct paxos_result *result)
{
	struct paxos_pair *pair = call->client->pairs;
	size_t bytes = 0, more, i;

	for (i = 0; i < result->n_pairs; i++, pair++) {
		more = missing(pair) + missing(pair->before);
		if (i && bytes + more > RESULT_MAX)
			break;
		bytes += more;
		if (!missing(pair))
			PAIR_SUB(pair) = 0;
	}
	if (i == result->n_pairs)
		return bytes;
	result->n_pairs = i;
	if (call->op == PAXOS_OP_WATCH) {
		result->revision = pair->mod;
		result->sub = PAIR_SUB(pair);
	} else {
		result->more = true;
	}
	return bytes;
}

/* The pair that @fetch->at names; NULL: there is no pair before. */
static struct paxos_pair *current(const struct fetch *fetch)
{
	struct paxos_pair *pair = &fetch->pairs[fetch->at / 2];

	return fetch->at % 2 ? (struct paxos_pair *)pair->before : pair;
}

static void take_piece(void *context, const struct paxos_result *piece);

/* Ask for the next part. False: the result is ready. */
static bool ask(struct paxos_client *client)
{
	struct fetch *fetch = &client->fetch;
	struct paxos_call *call = TAILQ_FIRST(&fetch->calls);

	while (fetch->at < 2 * fetch->result.n_pairs && !missing(current(fetch)))
		fetch->at++;
	if (fetch->at >= 2 * fetch->result.n_pairs || !call->callback)
		return false;
	fetch->step = call_submit(client, &(struct paxos_request){
		.op = OP_VALUE,
		.timeout = PAXOS_TIMEOUT,
		.revision = current(fetch)->mod,
		.sub = PAIR_SUB(current(fetch)),
		.number = fetch->offset,
	}, take_piece, client);
	if (!fetch->step)
		fetch_fail(call, &fetch->result, fetch->at / 2, -ENOMEM, "");
	/* The kernel answers at once, so one dispatch gets many parts. */
	paxos_client_flush(client);
	return fetch->step;
}

static void take_piece(void *context, const struct paxos_result *piece)
{
	struct paxos_client *client = context;
	struct fetch *fetch = &client->fetch;
	struct paxos_pair *pair = current(fetch);
	size_t length = piece->error ? 0 : piece->pairs->value.length;

	/* A get may have asked for only the front of the value. */
	if (length > pair->value.length - fetch->offset)
		length = pair->value.length - fetch->offset;
	fetch->step = NULL;
	if (piece->error == -ESTALE && fetch->at % 2) {
		fetch->pairs[fetch->at / 2].before = NULL;
		fetch->offset = 0;
	} else if (!length) {
		fetch_fail(TAILQ_FIRST(&fetch->calls), &fetch->result, fetch->at / 2,
			   piece->error ?: -EPROTO, piece->text);
	} else {
		memcpy(fetch->to + fetch->offset, piece->pairs->value.at, length);
		fetch->offset += length;
		if (fetch->offset == pair->value.length) {
			pair->value.at = fetch->to;
			PAIR_SUB(pair) = 0;
			fetch->to += fetch->offset;
			fetch->offset = 0;
		}
	}
	if (ask(client))
		return;
	fetch_end(client);
	fetch_next(client);
}

/* Make room for the values of the first answer of @call. False: there is none. */
static bool begin(struct fetch *fetch, struct paxos_call *call)
{
	struct paxos_result *result = &fetch->result;
	struct paxos_pair *pairs;
	size_t bytes, n, i;

	*result = (struct paxos_result){ .text = "" };
	decode(call, parked_answer(STAILQ_FIRST(&call->backlog)), result);
	if (result->error)
		return false;
	bytes = trim(call, result);
	n = result->n_pairs;
	pairs = malloc(2 * n * sizeof(*pairs) + bytes);
	if (!pairs) {
		fetch_fail(call, result, 0, -ENOMEM, "");
		return false;
	}
	for (i = 0; i < n; i++) {
		pairs[i] = result->pairs[i];
		if (!pairs[i].before)
			continue;
		pairs[n + i] = *pairs[i].before;
		pairs[i].before = &pairs[n + i];
	}
	result->pairs = pairs;
	fetch->pairs = pairs;
	fetch->to = (char *)(pairs + 2 * n);
	fetch->at = 0;
	fetch->offset = 0;
	return true;
}

void fetch_next(struct paxos_client *client)
{
	struct fetch *fetch = &client->fetch;
	struct paxos_call *call;

	while (!fetch->step && (call = TAILQ_FIRST(&fetch->calls)))
		if (!begin(fetch, call) || !ask(client))
			fetch_end(client);
}
