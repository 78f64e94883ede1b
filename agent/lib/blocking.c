// SPDX-License-Identifier: LGPL-2.1-or-later
/* Calls that wait for their result, and results that outlive their callback. */
#include <stdlib.h>
#include "client.h"

static size_t pair_bytes(const struct paxos_pair *pair)
{
	return pair ? pair->key.length + pair->value.length + 2 : 0;
}

static void copy_bytes(struct paxos_bytes *bytes, char **at)
{
	if (bytes->length)
		memcpy(*at, bytes->at, bytes->length);
	bytes->at = *at;
	*at += bytes->length;
	*(*at)++ = '\0';
}

static void copy_pair(struct paxos_pair *to, const struct paxos_pair *from, char **at)
{
	*to = *from;
	copy_bytes(&to->key, at);
	copy_bytes(&to->value, at);
}

/* One allocation: the result, its pairs, the pairs before them, and all bytes. */
struct paxos_result *paxos_result_copy(const struct paxos_result *result)
{
	const struct paxos_pair *from = result->pairs;
	size_t bytes = strlen(result->text) + 1, n = result->n_pairs, i;
	struct paxos_pair *to, *spare;
	struct paxos_result *copy;
	char *at;

	for (i = 0; i < result->n_pairs; i++) {
		bytes += pair_bytes(&from[i]) + pair_bytes(from[i].before);
		n += !!from[i].before;
	}
	copy = malloc(sizeof(*copy) + n * sizeof(*to) + bytes);
	if (!copy)
		return NULL;
	*copy = *result;
	to = (struct paxos_pair *)(copy + 1);
	copy->pairs = to;
	spare = to + result->n_pairs;
	at = (char *)(to + n);
	for (i = 0; i < result->n_pairs; i++) {
		copy_pair(&to[i], &from[i], &at);
		if (!from[i].before)
			continue;
		copy_pair(spare, from[i].before, &at);
		to[i].before = spare++;
	}
	copy->text = strcpy(at, result->text);
	return copy;
}

const struct paxos_result *blocking_failure(struct paxos_client *client, int error)
{
	client->failure = (struct paxos_result){
		.error = error,
		.text = strerror(-error),
		.fence.descriptor = -1,
	};
	return &client->failure;
}

/* @result: NULL until the call has ended */
struct waiter {
	struct paxos_client *client;
	struct paxos_call *call;
	bool (*visit)(void *context, const struct paxos_result *result);
	void *context;
	const struct paxos_result *result;
};

/* Make a copy of @result the client's. */
static const struct paxos_result *keep(struct paxos_client *client,
				       const struct paxos_result *result)
{
	struct paxos_result *copy = paxos_result_copy(result);

	free(client->result);
	client->result = copy;
	if (copy)
		return copy;
	/* A change has happened even so, and must not be reported as a failure. */
	client->failure = *result;
	client->failure.text = result->error ? strerror(-result->error) : "";
	client->failure.more |= result->n_pairs > 0;
	client->failure.n_pairs = 0;
	return &client->failure;
}

static void take(void *context, const struct paxos_result *result)
{
	struct waiter *waiter = context;

	if (!result->partial) {
		waiter->result = keep(waiter->client, result);
	} else if (!waiter->visit(waiter->context, result)) {
		paxos_cancel(waiter->call);
		waiter->result = blocking_failure(waiter->client, -ECANCELED);
	}
}

const struct paxos_result *
paxos_call_each(struct paxos_client *client, const struct paxos_request *request,
		bool (*visit)(void *context, const struct paxos_result *result),
		void *context)
{
	struct waiter waiter = { client, NULL, visit, context, NULL };
	int error;

	if (client->dispatching)
		return blocking_failure(client, -EDEADLK);
	waiter.call = paxos_submit(client, request, take, &waiter);
	if (!waiter.call)
		return blocking_failure(client, -ENOMEM);
	/* A signal does not end the wait, which would make the outcome unknown. */
	do
		error = paxos_client_dispatch(client, -1);
	while (!waiter.result && (!error || error == -EINTR));
	if (waiter.result)
		return waiter.result;
	paxos_cancel(waiter.call);
	return blocking_failure(client, PAXOS_UNKNOWN);
}

/* The pairs of all partial results; each one's bytes are an allocation of their own. */
struct collection {
	struct paxos_pair *pairs;
	size_t n, room;
};

static bool collect(void *context, const struct paxos_result *result)
{
	struct collection *all = context;
	struct paxos_pair *pairs;
	size_t i;
	char *at;

	for (i = 0; i < result->n_pairs; i++) {
		if (all->n == all->room) {
			all->room = 2 * all->room + 16;
			pairs = reallocarray(all->pairs, all->room, sizeof(*pairs));
			if (!pairs)
				return false;
			all->pairs = pairs;
		}
		at = malloc(pair_bytes(&result->pairs[i]));
		if (!at)
			return false;
		copy_pair(&all->pairs[all->n++], &result->pairs[i], &at);
	}
	return true;
}

const struct paxos_result *paxos_call(struct paxos_client *client,
				      const struct paxos_request *request)
{
	struct collection all = { NULL, 0, 0 };
	const struct paxos_result *result;
	struct paxos_result whole;

	/* It would never end. */
	if (request->flags & PAXOS_F_FOLLOW)
		return blocking_failure(client, -EINVAL);
	result = paxos_call_each(client, request, collect, &all);
	if (result->error == -ECANCELED) {
		result = blocking_failure(client, -ENOMEM);
	} else if (all.n && !result->error) {
		whole = *result;
		whole.pairs = all.pairs;
		whole.n_pairs = all.n;
		result = keep(client, &whole);
		if (!result->n_pairs)
			result = blocking_failure(client, -ENOMEM);
	}
	while (all.n--)
		free((void *)all.pairs[all.n].key.at);
	free(all.pairs);
	return result;
}
