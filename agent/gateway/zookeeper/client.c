// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include "client.h"
#include "dump.h"
#include "feed.h"
#include "gateway/net/probation.h"
#include "login.h"
#include "options.h"
#include "pace.h"
#include "words.h"

uint64_t client_now(const struct client *client)
{
	uint64_t now;

	sd_event_now(client->gateway->event, CLOCK_MONOTONIC, &now);
	return now;
}

struct buffer *client_out(struct client *client)
{
	client->sent++;
	stats.sent++;
	connection_dirty(client->connection);
	return &client->connection->out;
}

bool client_full(struct client *client)
{
	const size_t out = client->connection->out.length;

	client->full = out > WIRE_STREAM_FULL ||
		       (out && client->connection->wire->waiting > WIRE_FULL);
	return client->full;
}

void client_close(struct client *client)
{
	client->state = CLIENT_CLOSED;
	connection_dirty(client->connection);
	/* It may never read the rest. */
	if (!client->connection->deadline)
		probation_begin(client->connection);
}

void client_drop(struct client *client, enum drop why)
{
	if (client->state != CLIENT_CLOSED)
		stats_drop(why, NULL, &client->identity.address, client_now(client));
	client->state = CLIENT_CLOSED;
	connection_break(client->connection);
}

void client_fail(struct client *client, int error)
{
	client_drop(client, error == PAXOS_UNKNOWN ? DROP_UNKNOWN :
			    error == -EKEYEXPIRED ? DROP_EXPIRED :
			    error == -ESTALE ? DROP_COMPACTED :
			    error == -ENOSPC ? DROP_FULL :
			    error == -ENOMEM ? DROP_MEMORY : DROP_STORE);
}

void clients_drop(struct gateway *gateway, enum drop why)
{
	struct connection *connection;

	for (connection = gateway->wire->connections; connection; connection = connection->next)
		if (connection->protocol == &zookeeper && connection->session)
			client_drop(connection->session, why);
}

/* Find the first frame in @in. False: it is not complete, or the connection has ended. */
static bool client_frame(struct client *client, struct bytes *frame)
{
	struct jute in = { .rest = bytes_of(&client->in) };
	const uint32_t length = jute_int(&in);

	if (length > options.request_size)
		client_drop(client, DROP_OVERSIZED);
	if (in.failed || length > options.request_size || in.rest.length < length)
		return false;
	*frame = (struct bytes){ in.rest.at, length };
	return true;
}

static void client_consume(struct client *client, struct bytes frame)
{
	buffer_drop(&client->in, sizeof(uint32_t) + frame.length);
	client->received++;
	stats.received++;
}

/* Returns whether it needs more input. */
static bool client_greet(struct client *client)
{
	struct bytes frame;

	if (client->in.length < WORD)
		return true;
	if (words_know(buffer_at(&client->in))) {
		if (words_answer(client, buffer_at(&client->in)))
			client_close(client);
		return false;
	}
	if (!client_frame(client, &frame))
		return true;
	if (connection_surplus(client->connection)) {
		client_drop(client, DROP_SURPLUS);
	} else if (feed_reached(client, 0, false)) {
		probation_end(client->connection);
		client->state = CLIENT_OPENING;
		session_open(client, frame);
		client_consume(client, frame);
	}
	return false;
}

static bool client_decode(struct client *client)
{
	struct bytes frame;
	bool any = false;

	while (client->state == CLIENT_OPEN && queue_has_room(client) &&
	       client_frame(client, &frame)) {
		queue_add(client, frame);
		client_consume(client, frame);
		any = true;
	}
	if (any)
		session_touch(client);
	return any;
}

void client_pump(struct client *client)
{
	bool reads = false;

	if (client->state == CLIENT_NEW)
		reads = client_greet(client);
	if (client->state == CLIENT_OPEN) {
		client_decode(client);
		do
			queue_run(client);
		while (client_decode(client));
		reads = queue_has_room(client);
	}
	if (client->in.failed ||
	    !arena_budget_charge(&client->charged, client->in.length ? client->in.size : 0))
		client_drop(client, DROP_MEMORY);
	connection_pause(client->connection, !reads);
}

static void *client_start(struct connection *connection)
{
	struct client *client = calloc(1, sizeof(*client));

	if (!client)
		return NULL;
	client->connection = connection;
	client->gateway = connection->wire->gateway;
	client->began = client_now(client);
	TAILQ_INIT(&client->queue.requests);
	probation_begin(connection);
	if (!identity_begin(&client->identity, connection))
		client_drop(client, DROP_MEMORY);
	return client;
}

static bool client_take(void *context, const uint8_t *bytes, size_t length)
{
	struct client *client = context;

	if (client->state != CLIENT_CLOSED) {
		buffer_add(&client->in, bytes, length);
		client_pump(client);
	}
	return true;
}

static bool client_fill(void *context)
{
	struct client *client = context;

	if (client->full && !client->connection->out.length) {
		client->full = false;
		connection_roomy(client->connection);
	}
	return client->state != CLIENT_CLOSED;
}

static void client_room(void *context)
{
	client_pump(context);
}

static bool client_exceeds(void *context, size_t size)
{
	const struct client *client = context;

	return client->charged > size;
}

/* An open one closes when the requests that have begun are answered. */
static void client_leave(void *context)
{
	struct client *client = context;

	if (client->state == CLIENT_OPEN)
		connection_roomy(client->connection);
	else
		client_close(client);
}

void client_release(struct client *client)
{
	/* Freeing a watch takes far less than setting it. */
	while (!watches_end(client, 128))
		if (!client->gateway->wire->leaving && !pace_admits(client, 16))
			return;
	pace_forget(client);
	free(client);
}

static void client_end(void *context)
{
	struct client *client = context;

	client->state = CLIENT_CLOSED;
	feed_forget(client);
	dump_forget(client);
	login_end(client);
	queue_end(client);
	events_end(client);
	session_end(client);
	identity_end(&client->identity);
	arena_budget_charge(&client->charged, 0);
	buffer_free(&client->in);
	buffer_free(&client->tally.next);
	client->connection = NULL;
	client_release(client);
}

const struct protocol zookeeper = {
	.start = client_start,
	.take = client_take,
	.fill = client_fill,
	.room = client_room,
	.exceeds = client_exceeds,
	.leave = client_leave,
	.end = client_end,
};
