// SPDX-License-Identifier: GPL-2.0
#include "base/clock.h"
#include "bulk.h"
#include "client.h"
#include "feed.h"
#include "gateway/refusal.h"
#include "pace.h"
#include "plan.h"
#include "result.h"
#include "target.h"
#include "window.h"

/*
 * A larger write takes several entries, so the next one would overtake it. Smaller ones
 * are overtaken only on a lossy or congested path, which breaks the chain.
 */
#define CHAINED_SIZE 24576
/* Ops of a multi. More would rarely fit with their checks, and take too long to plan. */
#define CHECKED_MOST 8192
/* A terse write gets its data back, which costs more than it saves if there is much. */
#define TERSE_SIZE 2048

/* @request has left the chain. If it was not @applied, it has not raised the count. */
static void chain_leave(struct request *request, bool applied)
{
	struct client *client = request->client;
	struct chain *chain = &client->chain;
	struct request *other;
	bool first = true;

	chain->turn += applied && request->write.raises;
	chain->broken |= !applied;
	if (applied && chain->shrunk)
		chain->shrunk--;
	if (--chain->length || !chain->broken)
		return;
	/* Start again with a short one, so that little is wasted if it breaks again. */
	chain->broken = false;
	chain->shrunk = CHAIN_MOST - 1;
	TAILQ_FOREACH(other, &client->queue.requests, link) {
		if (other->state != REQUEST_REFUSED)
			continue;
		other->state = REQUEST_WAITING;
		if (first)
			client->queue.next = other;
		first = false;
	}
}

/* The section IF has failed, and ELSE has read the session's key. */
static void write_refused(struct request *request, const struct paxos_result *answer)
{
	struct client *client = request->client;
	const struct turn wanted = session_turn(&client->session, request->write.turn);
	const struct turn found = answer->n_pairs ? turn_read(answer->pairs) : (struct turn){ 0 };

	/* If it was this write's turn, an ACL is not what it was a moment ago. */
	request->attempts += found.count == wanted.count;
	if (found.connection != wanted.connection) {
		client_drop(client, answer->n_pairs ? DROP_MOVED : DROP_EXPIRED);
	} else if (request->attempts > REQUEST_ATTEMPTS) {
		client_drop(client, DROP_STORE);
	} else {
		request->state = REQUEST_REFUSED;
		request->write.looked = false;
		stats.resent++;
	}
}

static void write_reform(struct request *request)
{
	request->write.form++;
	request->write.looked = false;
	request->state = REQUEST_REFUSED;
}

static void write_too_large(struct request *request, const struct paxos_result *answer)
{
	if (request->verb->opcode == ZK_MULTI && request->write.form != FORM_SUBTREE) {
		write_reform(request);
	} else {
		refusal_explain(answer->error == -E2BIG ? LIMIT_OPERATIONS : LIMIT_REQUEST_SIZE,
				answer->text);
		request_done(request, ZK_BAD_ARGUMENTS);
	}
}

static void write_answered(struct store_call *call, const struct paxos_result *answer)
{
	struct request *request = (struct request *)call;
	const bool terse = request->write.form == FORM_TERSE;
	const bool applied = answer->error ? terse && answer->error == -ENOKEY :
					     answer->succeeded || answer->failed;
	struct client *client = request->client;

	if (applied) {
		result_take(request, answer);
	} else if (!answer->error && terse) {
		write_reform(request);
		request->attempts++;
		stats.resent++;
	} else if (!answer->error) {
		write_refused(request, answer);
	} else if (answer->error == -ENOSPC) {
		stats.full++;
		request_done(request, ZK_SYSTEM_ERROR);
	} else if (answer->error == -E2BIG || answer->error == -EMSGSIZE) {
		write_too_large(request, answer);
	} else {
		client_fail(client, answer->error);
	}
	chain_leave(request, applied);
	window_leave(request, applied && answer->succeeded ? answer->revision : 0);
	client_pump(client);
}

static void write_submit(struct request *request)
{
	const struct request *next = TAILQ_NEXT(request, link);
	struct client *client = request->client;
	struct chain *chain = &client->chain;
	struct batch txn = { .borrows = true };

	/* Raising the count costs a version, so only clients that pipeline do it. */
	request->write.raises = request->size < CHAINED_SIZE &&
				(chain->length || (next && next->verb->class == VERB_WRITE));
	/* A put that fails would undo the count, too. */
	if (request->write.raises && request->write.form == FORM_TERSE)
		request->write.form = FORM_CHECKED;
	request->write.turn = chain->turn + chain->length;
	request->write.time = clock_ms(CLOCK_REALTIME);
	plan_write(&txn, request);
	if (!batch_send(&txn, client->gateway, &request->call, write_answered)) {
		client_drop(client, DROP_MEMORY);
		return;
	}
	request->state = REQUEST_RUNNING;
	chain->open = request->write.raises;
	chain->length++;
}

static void write_look(struct request *request, struct target *target);

static void write_looked(struct store_call *call, const struct paxos_result *answer)
{
	struct request *request = (struct request *)call;
	struct target *target = request->write.target;
	struct bytes *acl = &target->node.acl;
	void *copy;

	if (answer->error) {
		client_fail(request->client, answer->error);
		return;
	}
	target->node = look_result(answer);
	if (acl->length) {
		copy = request_memory(request, acl->length);
		if (!copy)
			return;
		acl->at = memcpy(copy, acl->at, acl->length);
	}
	write_look(request, target_next(target));
	client_pump(request->client);
}

/* Read the ACLs from @target on. setACL needs the node's lease, too. */
static void write_look(struct request *request, struct target *target)
{
	while (target && !target->governs)
		target = target_next(target);
	request->write.target = target;
	request->write.looked = !target;
	request->state = target ? REQUEST_LOOKING : REQUEST_WAITING;
	if (target)
		(request->verb->opcode == ZK_SET_ACL ? look_keys : look_acl)
			(request->client->gateway, &request->call, target->path, 0, write_looked);
}

static enum write_form write_first_form(const struct request *request)
{
	const struct op *op = request->ops;
	unsigned int n;

	if (request->verb->opcode == ZK_SET_DATA && request->size <= TERSE_SIZE && !op->refusal)
		return FORM_TERSE;
	for (n = 0; op && n < CHECKED_MOST; n++)
		op = op->next;
	return op ? FORM_SIBLINGS : FORM_CHECKED;
}

void write_start(struct request *request)
{
	const bool looks = feed_protected() || request->attempts ||
			   request->verb->opcode == ZK_SET_ACL;

	if (!request->write.prepared) {
		if (!targets_prepare(request))
			return;
		request->write.prepared = true;
		request->write.form = write_first_form(request);
	}
	/* Decide only once: a write that began to read when its turn came would lose that turn. */
	if (!request->write.looked && request->write.form > FORM_CHECKED)
		bulk_start(request);
	else if (!request->write.looked)
		write_look(request, looks ? target_first(request) : NULL);
	if (!request->write.looked ||
	    (request->size >= CHAINED_SIZE && pace_yields(request->client)))
		return;
	/* Reading may take long, so it must not occupy the window. */
	if (request->state == REQUEST_WAITING && window_enter(request))
		write_submit(request);
}
