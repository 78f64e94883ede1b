// SPDX-License-Identifier: GPL-2.0
#include "client.h"
#include "feed.h"
#include "login.h"
#include "pace.h"
#include "window.h"

/* Beyond either of these, the connection is not read. */
#define QUEUE_LENGTH 256
#define QUEUE_SIZE   (1 << 20)
/* In instructions: for a request, and for a byte of it. */
#define REQUEST_WORK 4000
#define BYTE_WORK    30

bool queue_has_room(const struct client *client)
{
	return client->queue.length < QUEUE_LENGTH && client->queue.size < QUEUE_SIZE &&
	       !client->session.closes;
}

void queue_add(struct client *client, struct bytes frame)
{
	struct request *request = request_new(client, frame);
	struct queue *queue = &client->queue;

	pace_spend(REQUEST_WORK + BYTE_WORK * frame.length);
	if (!request)
		return;
	TAILQ_INSERT_TAIL(&queue->requests, request, link);
	if (!queue->next)
		queue->next = request;
	queue->length++;
	queue->size += request->size;
	client->connection->wire->calls++;
	stats.outstanding++;
	stats.syncs += request->verb->opcode == ZK_SYNC;
	client->session.closes = request->verb->opcode == ZK_CLOSE_SESSION;
}

static void queue_remove(struct client *client, struct request *request)
{
	TAILQ_REMOVE(&client->queue.requests, request, link);
	client->queue.length--;
	client->queue.size -= request->size;
	client->connection->wire->calls--;
	stats.outstanding--;
	stats.syncs -= request->verb->opcode == ZK_SYNC;
	if (request->restore.large)
		restore_leave(client);
	request_free(request);
}

void queue_end(struct client *client)
{
	struct request *request;

	window_forget(client);
	while ((request = TAILQ_FIRST(&client->queue.requests))) {
		window_leave(request, 0);
		queue_remove(client, request);
	}
}

void queue_saw(struct queue *queue, uint64_t revision, bool silent)
{
	if (revision <= queue->seen)
		return;
	queue->seen = revision;
	queue->silent = silent;
}

static void queue_answer(struct client *client, struct request *request)
{
	const int32_t opcode = request->verb->opcode;
	struct queue *queue = &client->queue;
	struct buffer *out = client_out(client);

	if (request->verb->finish)
		request->verb->finish(request);
	queue_saw(queue, request->revision, request->silent);
	if (request->revision > queue->zxid)
		queue->zxid = request->revision;
	jute_put_reply(out, request->xid,
		       opcode == ZK_AUTH || opcode == ZK_SASL ? 0 : layout_zxid(queue->zxid),
		       request->error, request->body.length);
	buffer_add(out, buffer_at(&request->body), request->body.length);
	stats_answer(&client->answers, request, client_now(client));
	if (request->last)
		client_close(client);
	queue_remove(client, request);
}

/* A slice of setWatches takes effect like an answer, and the request waits to start again. */
static void queue_end_slice(struct queue *queue, struct request *request)
{
	request->verb->finish(request);
	queue_saw(queue, request->revision, request->silent);
	request->attempts = 0;
	request->state = REQUEST_WAITING;
	queue->next = request;
}

/* A client that hears nothing gives up, and would have to begin again elsewhere. */
static void queue_answer_pings(struct client *client, struct request *first)
{
	struct request *request, *next;

	for (request = first; request; request = next) {
		next = TAILQ_NEXT(request, link);
		if (request->verb->opcode != ZK_PING || request->xid != ZK_XID_PING)
			continue;
		if (client->queue.next == request)
			client->queue.next = next;
		queue_answer(client, request);
	}
}

/*
 * An answer follows the events up to its revision, and precedes all later ones. While a
 * request runs its revision is not known, so all events wait.
 */
void queue_send(struct client *client)
{
	struct request *first;

	events_check(client);
	while (client->state == CLIENT_OPEN && !client_full(client)) {
		first = TAILQ_FIRST(&client->queue.requests);
		if (!session_covered(client)) {
			/* A client that waits for this gateway is not idle. */
			if (first)
				session_touch(client);
			break;
		}
		if (first && first->restore.large)
			queue_answer_pings(client, first);
		if (!first || first->state != REQUEST_DONE) {
			if (!first || first->state != REQUEST_RUNNING)
				events_send(client, UINT64_MAX);
			break;
		}
		if (!events_send(client, first->revision) ||
		    (!LIST_EMPTY(&client->watches.all) &&
		     !feed_reached(client, first->revision, first->silent)))
			break;
		if (first->restore.left)
			queue_end_slice(&client->queue, first);
		else
			queue_answer(client, first);
	}
}

/* A small request that comes alone, such as a ping, never waits for other clients. */
static bool queue_keeps_pace(struct client *client, const struct request *request)
{
	const unsigned int work = request->restore.left ? RESTORE_SLICE : 1 + request->size / 256;

	return (work == 1 && client->queue.length == 1) ||
	       ((!request->restore.large || restore_enter(client)) && pace_admits(client, work));
}

static bool queue_may_start(struct client *client, struct request *request)
{
	const struct request *first = TAILQ_FIRST(&client->queue.requests);
	const struct queue *queue = &client->queue;

	if (request->state != REQUEST_WAITING || client->connection->wire->leaving ||
	    client_full(client))
		return false;
	if (request->verb->class == VERB_WRITE)
		return first->verb->class == VERB_WRITE && chain_takes(&client->chain);
	return request == first &&
	       (request->verb->class != VERB_READ ||
		(feed_reached(client, queue->seen, queue->silent) && feed_rests(client))) &&
	       queue_keeps_pace(client, request);
}

/* Returns whether any of them is done already. */
static bool queue_start(struct client *client)
{
	struct queue *queue = &client->queue;
	struct request *request;
	bool any = false;

	while (client->state == CLIENT_OPEN && (request = queue->next)) {
		/* Writes that start again may have finished ones between them. */
		if (request->state != REQUEST_DONE) {
			if (!queue_may_start(client, request) || !login_admits(request))
				break;
			if (feed_outdated())
				client_drop(client, DROP_EXPIRED);
			else
				request->verb->start(request);
			if (request->state == REQUEST_WAITING || request->state == REQUEST_LOOKING)
				break;
		}
		any |= request->state == REQUEST_DONE;
		queue->next = TAILQ_NEXT(request, link);
	}
	return any;
}

void queue_run(struct client *client)
{
	const struct request *first;

	do
		queue_send(client);
	while (queue_start(client));
	/* One that does not read must not keep others waiting. */
	if (client->full)
		restore_leave(client);
	first = TAILQ_FIRST(&client->queue.requests);
	if (client->state == CLIENT_OPEN && client->connection->wire->leaving &&
	    first == client->queue.next)
		client_close(client);
}
