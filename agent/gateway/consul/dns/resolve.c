// SPDX-License-Identifier: GPL-2.0
/* A query goes to the zone, here or through dns_remote(), and then perhaps to the recursors. */
#include <string.h>
#include "../dns.h"
#include "forward.h"
#include "gateway/net/pace.h"
#include "gateway/refusal.h"
#include "message.h"

#define PENDING_MOST 1024

/* @target: the offset in the response of the name that is looked up. */
struct errand {
	struct waiter waiter;
	struct pending *pending;
	uint16_t target;
};

/* @response: what is sent if nothing better comes. @open: the errands that have not ended. */
struct pending {
	struct dns_query query;
	struct question question;
	const struct transport *transport;
	void *client;
	struct buffer response;
	bool recursion;
	unsigned int open;
	struct errand errands[MESSAGE_TARGETS_MOST];
	uint8_t bytes[];
};

void (*dns_remote)(struct dns_query *query);
static unsigned int n_pending;

static void seal(uint8_t *response, unsigned int rcode, bool recursion)
{
	if (recursion)
		LDNS_RA_SET(response);
	dns_count(response, rcode);
}

static size_t servfail(uint8_t *response, const struct question *question)
{
	LDNS_AA_CLR(response);
	LDNS_TC_CLR(response);
	LDNS_RCODE_SET(response, LDNS_RCODE_SERVFAIL);
	return message_cut(response, question);
}

static void release(struct pending *pending)
{
	struct buffer *response = &pending->response;

	if (--pending->open)
		return;
	seal(response->bytes, LDNS_RCODE_WIRE(response->bytes), pending->recursion);
	pending->transport->reply(pending->client, response->bytes, response->length);
	buffer_free(response);
	free(pending);
	n_pending--;
}

/* Take another server's response, with the client's ID and its spelling of the question. */
static void adopt(struct pending *pending, const uint8_t *bytes, size_t length)
{
	const struct question *question = &pending->question;
	const bool fits = length <= question->limit;
	struct buffer new = { 0 };

	if (length < question->end)
		return;
	buffer_add(&new, bytes, length);
	if (new.failed)
		return;
	memcpy(new.bytes, pending->bytes, sizeof(uint16_t));
	memcpy(new.bytes + LDNS_HEADER_SIZE, pending->bytes + LDNS_HEADER_SIZE,
	       question->end - LDNS_HEADER_SIZE);
	if (!fits) {
		LDNS_TC_SET(new.bytes);
		new.length = message_cut(new.bytes, question);
	}
	buffer_free(&pending->response);
	pending->response = new;
}

static void errand_done(struct waiter *waiter, const uint8_t *response, size_t length)
{
	struct errand *errand = owner_of(waiter, struct errand, waiter);
	struct pending *pending = errand->pending;

	if (errand->target == LDNS_HEADER_SIZE)
		adopt(pending, response, length);
	else if (length)
		message_append(&pending->response, &pending->question, errand->target, response,
			       length);
	release(pending);
}

/* The names in @response that the recursors are needed for. The question's stands alone. */
static unsigned int unknown_names(const uint8_t *response, size_t length,
				  const struct question *question, uint16_t *targets)
{
	if (question->scope == SCOPE_DOMAIN)
		return message_targets(response, length, question, targets);
	targets[0] = LDNS_HEADER_SIZE;
	return question->scope != SCOPE_NONE && LDNS_RCODE_WIRE(response);
}

static void recurse(struct pending *pending)
{
	struct buffer *response = &pending->response;
	struct question asked = pending->question;
	uint16_t targets[MESSAGE_TARGETS_MOST];
	unsigned int i, n = 0;

	if (pending->recursion)
		n = unknown_names(response->bytes, response->length, &asked, targets);
	if (asked.scope == SCOPE_DOMAIN) {
		asked.type = asked.type == LDNS_RR_TYPE_AAAA ? asked.type : LDNS_RR_TYPE_A;
		asked.flags = LDNS_RD_MASK << 8;
		asked.dnssec = false;
	} else if (n) {
		response->length = servfail(response->bytes, &asked);
	}
	for (i = 0; i < n; i++) {
		struct errand *errand = &pending->errands[i];

		*errand = (struct errand){ { .done = errand_done }, pending, targets[i] };
		pending->open += forward_ask(&errand->waiter, response->bytes + targets[i], &asked);
	}
	release(pending);
}

void dns_answered(struct dns_query *query, const uint8_t *response, size_t length)
{
	struct pending *pending = owner_of(query, struct pending, query);

	if (message_answers(response, length, query->bytes) && LDNS_QDCOUNT(response)) {
		adopt(pending, response, length);
		LDNS_RA_CLR(pending->response.bytes);
	}
	recurse(pending);
}

static struct pending *pending_new(const struct transport *transport, void *client,
				   const uint8_t *query, size_t length, const uint8_t *response,
				   size_t size)
{
	struct pending *pending;

	if (n_pending == PENDING_MOST) {
		refusal_explain(LIMIT_IN_FLIGHT, "too many DNS queries wait for other servers");
		return NULL;
	}
	pending = calloc(1, sizeof(*pending) + length);
	if (!pending)
		return NULL;
	buffer_add(&pending->response, response, size);
	pending->client = pending->response.failed ? NULL : transport->hold(client);
	if (!pending->client) {
		buffer_free(&pending->response);
		free(pending);
		return NULL;
	}
	memcpy(pending->bytes, query, length);
	pending->query = (struct dns_query){ pending->bytes, length, transport->tcp };
	pending->transport = transport;
	pending->open = 1;
	n_pending++;
	return pending;
}

size_t dns_resolve(const struct transport *transport, void *client, const union address *peer,
		   const uint8_t *query, size_t length, uint8_t response[DNS_RESPONSE_MOST])
{
	struct question question = { .tcp = transport->tcp };
	const bool recursion = forward_offered(peer);
	uint16_t targets[MESSAGE_TARGETS_MOST];
	struct pending *pending;
	size_t size;
	bool remote;

	if (!recursion && !dns_remote)
		return dns_respond(query, length, transport->tcp, response);
	size = dns_draft(query, length, &question, response);
	if (!size)
		return 0;
	remote = dns_remote && (question.scope == SCOPE_DOMAIN || question.scope == SCOPE_REVERSE);
	if (!remote && !(recursion && unknown_names(response, size, &question, targets))) {
		seal(response, question.rcode, recursion);
		return size;
	}
	pending = pending_new(transport, client, query, length, response, size);
	if (!pending) {
		size = servfail(response, &question);
		seal(response, LDNS_RCODE_SERVFAIL, recursion);
		return size;
	}
	pending->question = question;
	pending->recursion = recursion;
	if (remote)
		dns_remote(&pending->query);
	else
		recurse(pending);
	return 0;
}
