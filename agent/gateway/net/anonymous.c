// SPDX-License-Identifier: GPL-2.0
#include "anonymous.h"
#include "base/say.h"
#include "carrier.h"
#include "gateway/arena.h"
#include "gateway/gateway.h"
#include "gateway/refusal.h"
#include "tls.h"

#define LOG_US 60000000

void anonymous_begin(struct connection *connection)
{
	connection->anonymous = true;
	TAILQ_INSERT_TAIL(&connection->wire->anonymous, connection, among_anonymous);
	connection->wire->n_anonymous++;
}

void anonymous_identify(struct connection *connection, const char *token)
{
	const struct gate *gate = connection->wire->gate;

	if (connection->anonymous && !connection->monitor && gate && gate->knows(token) &&
	    !(connection->audience == AUDIENCE_ANYONE && gate->knows(NULL)))
		anonymous_end(connection);
}

void anonymous_weigh(struct connection *connection)
{
	if (connection->anonymous && connection->session)
		connection->heavy = connection->protocol->exceeds(connection->session,
								  ANONYMOUS_MEMORY);
}

void anonymous_end(struct connection *connection)
{
	if (!connection->anonymous)
		return;
	connection->anonymous = false;
	TAILQ_REMOVE(&connection->wire->anonymous, connection, among_anonymous);
	connection->wire->n_anonymous--;
}

static void evict(struct connection *connection, enum limit limit, const char *why)
{
	static uint64_t quiet_until;
	struct wire *wire = connection->wire;
	uint64_t now;

	sd_event_now(wire->gateway->event, CLOCK_MONOTONIC, &now);
	if (now >= quiet_until) {
		quiet_until = now + LOG_US;
		say_warning("%s: closing connections that have not authenticated", why);
	}
	wire->counters.evicted++;
	refusal_note(limit);
	if (connection->tls)
		tls_abandon(connection, why);
	connection_end(connection);
}

bool anonymous_evict(struct wire *wire, const struct origin *origin)
{
	struct connection *oldest = TAILQ_FIRST(&wire->anonymous);

	while (oldest && origin && oldest->origin != origin)
		oldest = TAILQ_NEXT(oldest, among_anonymous);
	if (!oldest)
		return false;
	evict(oldest, LIMIT_CONNECTIONS, "there are too many connections");
	return true;
}

bool anonymous_free_memory(struct wire *wire)
{
	const unsigned int before = wire->n_anonymous;
	struct connection *connection, *next;
	bool requests, responses;

	for (connection = TAILQ_FIRST(&wire->anonymous); connection; connection = next) {
		requests = arena_budget_short();
		responses = wire->waiting > WIRE_FULL;
		if (!requests && !responses)
			break;
		next = TAILQ_NEXT(connection, among_anonymous);
		if (requests && connection->heavy)
			evict(connection, LIMIT_REQUEST_MEMORY, "requests take too much memory");
		else if (responses && connection->kept + connection->counted > ANONYMOUS_MEMORY)
			evict(connection, LIMIT_UNREAD, "unread responses take too much memory");
	}
	return wire->n_anonymous < before;
}
