// SPDX-License-Identifier: GPL-2.0
#include "client.h"
#include "pace.h"

#define PLACES	   32	/* each has one read in flight */
#define SMALL_MOST 8192	/* bytes; such a request does not wait for others */
#define TOUCH_US   250000

static struct {
	TAILQ_HEAD(restore_line, client) line;
	unsigned int running;
	uint64_t touched;
} restores = { .line = TAILQ_HEAD_INITIALIZER(restores.line) };

/* Go to the next path, if there is one. */
static void restore_advance(struct request *request)
{
	const int lists = request->verb->opcode == ZK_SET_WATCHES2 ? 5 : 3;
	struct restore *restore = &request->restore;

	for (; !restore->left && restore->lists < lists; restore->lists++)
		restore->left = jute_count(&restore->rest);
}

void restore_decode(struct request *request, struct jute *in)
{
	request->since = layout_revision(jute_long(in));
	request->restore.rest = *in;
	request->restore.large = in->rest.length > SMALL_MOST;
	restore_advance(request);
}

bool restore_slice(struct request *request)
{
	struct restore *restore = &request->restore;
	struct op **last = &request->ops, *op;
	unsigned int n;

	for (n = 0; n < RESTORE_SLICE && restore->left; n++) {
		/* Those of the previous slice are used again. */
		op = *last ?: request_memory(request, sizeof(*op));
		if (!op)
			return false;
		*op = (struct op){
			.next = op->next,
			.opcode = ZK_SET_WATCHES,
			.number = restore->lists - 1,
			.path = jute_string(&restore->rest),
		};
		*last = op;
		last = &op->next;
		restore->left--;
		restore_advance(request);
	}
	*last = NULL;
	if (restore->rest.failed)
		client_drop(request->client, DROP_MALFORMED);
	return !restore->rest.failed;
}

bool restore_enter(struct client *client)
{
	if (client->restores == RESTORE_NONE && restores.running < PLACES) {
		client->restores = RESTORE_RUNS;
		restores.running++;
	} else if (client->restores == RESTORE_NONE) {
		client->restores = RESTORE_WAITS;
		TAILQ_INSERT_TAIL(&restores.line, client, restoring);
	}
	return client->restores == RESTORE_RUNS;
}

/* Those in line are not idle, but their pings may be behind more requests than are read. */
static void restore_touch(uint64_t now)
{
	struct client *client;

	if (now - restores.touched < TOUCH_US)
		return;
	restores.touched = now;
	TAILQ_FOREACH(client, &restores.line, restoring)
		if (client->state == CLIENT_OPEN)
			session_touch(client);
}

void restore_leave(struct client *client)
{
	const enum restore_place place = client->restores;
	struct client *next = TAILQ_FIRST(&restores.line);

	client->restores = RESTORE_NONE;
	if (place == RESTORE_WAITS)
		TAILQ_REMOVE(&restores.line, client, restoring);
	if (place != RESTORE_RUNS)
		return;
	if (!next) {
		restores.running--;
		return;
	}
	restore_touch(client_now(client));
	TAILQ_REMOVE(&restores.line, next, restoring);
	next->restores = RESTORE_RUNS;
	if (!pace_later(next))
		client_drop(next, DROP_MEMORY);
}
