// SPDX-License-Identifier: GPL-2.0
#include "gateway/gateway.h"
#include "gateway/refusal.h"
#include "probation.h"
#include "tls.h"

static void expel(struct connection *connection, const char *why)
{
	if (connection->tls)
		tls_abandon(connection, why);
	probation_end(connection);
	connection_break(connection);
}

static int expire(sd_event_source *source, uint64_t due, void *context)
{
	struct wire *wire = context;
	struct connection *oldest;

	while ((oldest = TAILQ_FIRST(&wire->probation)) && oldest->deadline <= due)
		expel(oldest, "it timed out");
	if (oldest) {
		sd_event_source_set_time(source, oldest->deadline);
		sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
	}
	return 0;
}

void probation_begin(struct connection *connection)
{
	struct wire *wire = connection->wire;
	sd_event *event = wire->gateway->event;

	if (wire->n_probation == PROBATION_CONNECTIONS) {
		refusal_note(LIMIT_HANDSHAKES);
		expel(TAILQ_FIRST(&wire->probation), "too many connections are waiting");
	}
	sd_event_now(event, CLOCK_MONOTONIC, &connection->deadline);
	connection->deadline += PROBATION_US;
	TAILQ_INSERT_TAIL(&wire->probation, connection, on_probation);
	if (wire->n_probation++)
		return;
	wire->probation_clock = sd_event_source_disable_unref(wire->probation_clock);
	if (sd_event_add_time(event, &wire->probation_clock, CLOCK_MONOTONIC,
			      connection->deadline, 0, expire, wire) < 0)
		expel(connection, "out of memory");
}

void probation_received(struct connection *connection, size_t length)
{
	if (!connection->deadline)
		return;
	connection->received += length;
	if (connection->received > PROBATION_BYTES) {
		refusal_note(LIMIT_HANDSHAKES);
		expel(connection, "it sent more than 64 KiB");
	}
}

void probation_end(struct connection *connection)
{
	if (!connection->deadline)
		return;
	connection->deadline = 0;
	TAILQ_REMOVE(&connection->wire->probation, connection, on_probation);
	connection->wire->n_probation--;
}
