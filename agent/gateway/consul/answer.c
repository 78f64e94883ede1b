// SPDX-License-Identifier: GPL-2.0
#include <sys/param.h>
#include "access.h"
#include "answer.h"
#include "encoder.h"
#include "feed.h"
#include "gateway/refusal.h"
#include "options.h"
#include "print.h"
#include "stats.h"
#include "topic.h"
#include "turn.h"

#define PIECE	  (64 << 10)	/* sent to one client at a time */
#define BYTE_WORK 4		/* to copy and encrypt */
/* The index of a list that is not begun: it will show the mirror as it is then. */
#define FUTURE	  UINT64_MAX

/* A request that gets @answer; @sent bytes of it, if it has @begun. */
struct delivery {
	TAILQ_ENTRY(delivery) link;
	struct request *request;
	struct answer *answer;
	size_t sent;
	bool begun;
};

/**
 * struct answer - lives until all its @users have it
 * @node: among the latest answers to each question, if it is @listed
 * @question: the step and the path as a string, then whatever else decides the body
 * @draft: its request is the first of @waiting, which stays even if its client leaves
 * @turn: answers for one path are built one at a time, so that those that wait gather users
 * @wait: for the end of the revision that the mirror is in the middle of
 * @listeners: the users whose clients have not left, until it is @built
 * @counted: bytes of the body, among those that wait for clients
 */
struct answer {
	struct kv_node node;
	struct buffer question;
	struct draft draft;
	struct encoder encoder;
	struct snapshot snapshot;
	struct turn turn;
	struct task task;
	struct feed_wait wait;
	TAILQ_HEAD(deliveries, delivery) waiting;
	const char *topic;
	uint64_t index;
	size_t users, listeners, counted;
	bool listed, built;
};

static struct kv_tree latest;

static bool changes_body(const char *parameter)
{
	static const char *const others[] = {
		"index", "wait", "stale", "max_stale", "cached", "consistent", "token", "dc", "",
	};
	unsigned int i;

	for (i = 0; i < sizeof(others) / sizeof(*others); i++)
		if (!strcmp(parameter, others[i]))
			return false;
	return true;
}

static void question_add(struct buffer *question, const char *text)
{
	buffer_add(question, text, strlen(text) + 1);
}

static struct buffer question_of(const struct request *request, draft_step step)
{
	const struct parameter *given;
	struct buffer question = { 0 };

	print_number(&question, "/", (uintptr_t)step);
	buffer_text(&question, "/");
	question_add(&question, request->rest);
	question_add(&question, rights_digest(request->rights));
	question_add(&question, request->gzip ? "gzip" : "");
	for (given = request->parameters; given; given = given->next) {
		if (!changes_body(given->name))
			continue;
		question_add(&question, given->name);
		question_add(&question, given->value);
	}
	return question;
}

static int answer_order(const struct kv_node *node, const void *question)
{
	const struct buffer *a = &((const struct answer *)node)->question, *b = question;

	return kv_order_numbers(a->length, b->length) ?: memcmp(a->bytes, b->bytes, a->length);
}

static struct answer *answer_find(const struct buffer *question)
{
	return question->failed ? NULL : (void *)kv_tree_find(&latest, answer_order, question);
}

static void answer_unlist(struct answer *answer)
{
	if (answer && answer->listed) {
		kv_tree_remove(&latest, &answer->node, NULL);
		answer->listed = false;
	}
}

static void answer_put(struct answer *answer)
{
	if (--answer->users)
		return;
	answer_unlist(answer);
	consul->wire->waiting -= answer->counted;
	encoder_free(&answer->encoder);
	buffer_free(&answer->question);
	free(answer);
}

/* Returns whether more is left to send. */
static bool delivery_send(struct delivery *delivery)
{
	const struct answer *answer = delivery->answer;
	const struct buffer *body = &answer->encoder.body;
	const size_t length = MIN(body->length - delivery->sent, PIECE);
	struct request *request = delivery->request;
	struct connection *connection = request->http1->connection;

	if (!connection_fits(connection, length)) {
		refusal_note(LIMIT_UNREAD);
		connection_break(connection);
		return false;
	}
	if (!delivery->begun) {
		request->index = answer->index;
		reply_head(request, answer->draft.code, answer->draft.type, body->length,
			   answer->encoder.gzip);
	}
	delivery->begun = true;
	buffer_add(&connection->out, buffer_at(body) + delivery->sent, length);
	connection_dirty(connection);
	pace_spend(BYTE_WORK * length);
	delivery->sent += length;
	return delivery->sent < body->length;
}

/* While the client does not read, this stops. The request's task is queued when it does. */
static void delivery_run(struct task *task)
{
	struct request *request = owner_of(task, struct request, task);
	struct answer *answer = request->delivery->answer;

	if (answer->draft.fault.code) {
		request->index = 0;
		reply_fault(request, &answer->draft.fault);
	} else if (!request->delivery->begun && !access_lasts(request)) {
		request->index = 0;
		reply_text(request, 403, ACCESS_NOT_FOUND);
	} else if (call_full(request->call)) {
		return;
	} else if (request->http1 && delivery_send(request->delivery)) {
		pace_queue(task);
		return;
	} else {
		reply_end(request);
	}
	answer_put(answer);
}

static void delivery_left(struct request *request)
{
	struct answer *answer = request->delivery->answer;

	if (answer->built)
		delivery_run(&request->task);
	else
		answer->listeners--;
}

/* False: it has replied with an error. */
static bool answer_attach(struct answer *answer, struct request *request)
{
	struct delivery *delivery = request_take(request, sizeof(*delivery));

	if (!delivery)
		return false;
	*delivery = (struct delivery){ .request = request, .answer = answer };
	request->delivery = delivery;
	request->left = delivery_left;
	request->task.run = delivery_run;
	answer->users++;
	answer->listeners += !!request->http1;
	if (answer->built)
		pace_queue(&request->task);
	else
		TAILQ_INSERT_TAIL(&answer->waiting, delivery, link);
	return true;
}

static void answer_finish(struct answer *answer)
{
	struct draft *draft = &answer->draft;
	struct delivery *delivery;

	answer->built = true;
	if (draft->fault.code)
		answer_unlist(answer);
	else
		stats.built++;
	turn_end(&answer->turn);
	mirror_release(&answer->snapshot);
	buffer_free(&draft->text);
	json_decref(draft->json);
	request_release(draft->request);
	TAILQ_FOREACH(delivery, &answer->waiting, link) {
		pace_queue(&delivery->request->task);
	}
}

/* Returns whether more is left to build. */
static bool answer_advance(struct answer *answer)
{
	const struct buffer *body = &answer->encoder.body;
	struct draft *draft = &answer->draft;
	bool more;

	mirror_view(&answer->snapshot);
	more = draft_advance(draft);
	mirror_view(NULL);
	answer->encoder.pretty &= !strcmp(draft->type, HTTP1_JSON);
	encoder_add(&answer->encoder, &draft->text, !more);
	consul->wire->waiting += body->length - answer->counted;
	answer->counted = body->length;
	if (!answer->listeners)
		return fault_set(&draft->fault, 500, "All its clients have left");
	if (body->failed || consul->wire->waiting > WIRE_MOST - PIECE) {
		refusal_note(LIMIT_UNREAD);
		fault_set(&draft->fault, 429, "Too many unread answers, or too large a result");
	}
	return more && !draft->fault.code;
}

static void answer_settled(struct feed_wait *wait)
{
	struct task *task = &owner_of(wait, struct answer, wait)->task;

	task->run(task);
}

static void answer_build(struct task *task)
{
	struct answer *answer = owner_of(task, struct answer, task);

	if (answer->index == FUTURE && mirror_before()) {
		feed_await(&answer->wait, 0, answer_settled);
		return;
	}
	if (!answer->draft.steps) {
		mirror_hold(&answer->snapshot);
		if (answer->index == FUTURE)
			answer->index = answer->topic ? topic_index(answer->topic, false) : 0;
	}
	if (answer_advance(answer))
		pace_queue(task);
	else
		answer_finish(answer);
}

static void answer_begin(struct turn *turn)
{
	pace_queue(&owner_of(turn, struct answer, turn)->task);
}

/* NULL: it has replied with an error. */
static struct answer *answer_new(struct request *request, draft_step step, uint64_t index)
{
	struct buffer question = question_of(request, step);
	struct answer *answer = question.failed ? NULL : calloc(1, sizeof(*answer));

	if (answer)
		TAILQ_INIT(&answer->waiting);
	else
		reply_error(request, -ENOMEM);
	if (!answer || !answer_attach(answer, request)) {
		buffer_free(&question);
		free(answer);
		return NULL;
	}
	answer->question = question;
	answer->draft.step = step;
	answer->draft.request = request;
	answer->encoder.pretty = request_option(request, "pretty");
	answer->encoder.gzip = request->gzip;
	answer->task.run = answer_build;
	answer->index = index;
	answer->listed = request->gets;
	if (answer->listed) {
		answer_unlist(answer_find(&question));
		kv_tree_insert(&latest, &answer->node, answer_order, &question, NULL);
	}
	turn_take(&answer->turn, (const char *)question.bytes, answer_begin);
	return answer;
}

/*
 * A result has not changed between its index and the revision that was read. So an answer with
 * the same index, or a higher one, is as current as one's own read.
 */
bool answer_share(struct request *request, draft_step step, uint64_t index)
{
	struct buffer question = question_of(request, step);
	struct answer *answer = answer_find(&question);

	buffer_free(&question);
	if (!answer || answer->index < index)
		return false;
	/* The mirror may lack a revocation that is older than this answer. */
	if (*request->credential && answer->index != FUTURE && answer->index > feed_revision())
		return false;
	request_release(request);
	answer_attach(answer, request);
	return true;
}

void answer_list(struct request *request, draft_step step, const char *topic)
{
	struct answer *answer;

	if (answer_share(request, step, topic ? topic_index(topic, false) : FUTURE))
		return;
	answer = answer_new(request, step, FUTURE);
	if (answer)
		answer->topic = topic;
}

void answer_entries(struct request *request, draft_step step, const struct entry *entries,
		    size_t n)
{
	struct answer *answer;

	if (request->gets && answer_share(request, step, request->index))
		return;
	answer = answer_new(request, step, request->index);
	if (answer) {
		answer->draft.entries = entries;
		answer->draft.n = n;
	}
}
