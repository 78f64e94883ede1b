// SPDX-License-Identifier: GPL-2.0
/* Passes a caller's request to a member, and the answer back as it arrives. */
#include <strings.h>
#include <sys/param.h>
#include "gateway/consul/access.h"
#include "gateway/consul/fleet.h"
#include "gateway/consul/print.h"
#include "gateway/consul/query.h"
#include "gateway/consul/stats.h"
#include "gateway/dialect.h"
#include "gateway/refusal.h"
#include "remote.h"

/* Each takes a connection of a member. */
#define FORWARDS_MOST 1024
#define SAME_PATH     8		/* of the places beyond those */
#define PATIENCE      (30 * SECOND)
#define PATIENCE_KEEP (3 * SECOND)
#define PATIENCE_LONG (QUERY_WAIT_MOST * 9 / 8)

/* @spare: it blocks in one of the places beyond FORWARDS_MOST. */
struct forward {
	struct remote remote;
	struct request *request;
	uint64_t since;
	bool spare;

	TAILQ_ENTRY(forward) link;
};

static TAILQ_HEAD(forwards, forward) forwards = TAILQ_HEAD_INITIALIZER(forwards);
static unsigned int n_forwards;

static void forward_count(int more)
{
	static struct gauge gauge;

	n_forwards += more;
	refusal_gauge(&gauge, LIMIT_JOBS)->used = (double)n_forwards / FORWARDS_MOST;
}

static void forward_ended(struct request *request)
{
	struct forward *forward = request->context;

	remote_cancel(&forward->remote);
	TAILQ_REMOVE(&forwards, forward, link);
	forward_count(-1);
}

static void forward_done(struct remote *remote, const char *failure)
{
	struct request *request = owner_of(remote, struct forward, remote)->request;

	if (!remote->begun)
		return reply_text(request, 500, "%s", failure);
	if (request->http1 && failure)
		connection_break(request->http1->connection);
	else if (request->http1 && remote->length < 0)
		http1_end_parts(request->http1);
	reply_end(request);
}

static bool line_is(const char *line, const char *name)
{
	return !strncasecmp(line, name, strlen(name));
}

static void forward_head(struct remote *remote, struct http1 *http1)
{
	struct buffer fields = { 0 };
	char type[128] = REPLY_TEXT, *rest, *line;

	buffer_add(&remote->head, "", 1);
	rest = remote->head.failed ? NULL : (char *)buffer_at(&remote->head);
	strsep(&rest, "\n");
	while ((line = strsep(&rest, "\n")) && strchr(line, ':')) {
		if (line_is(line, "Content-Type:")) {
			sscanf(line, "%*[^:]: %127[^\r]", type);
		} else if (!line_is(line, "Content-Length:") && !line_is(line, "Connection:") &&
			   !line_is(line, "Transfer-Encoding:")) {
			buffer_text(&fields, line);
			buffer_text(&fields, "\n");
		}
	}
	buffer_add(&fields, "", 1);
	if (fields.failed || remote->head.failed)
		connection_break(http1->connection);
	else
		http1_answer_head(http1, remote->status, type, (const char *)buffer_at(&fields),
				  remote->length);
	stats.answers[remote->status / 100]++;
	buffer_free(&fields);
}

static void forward_part(struct remote *remote, struct bytes part)
{
	struct request *request = owner_of(remote, struct forward, remote)->request;
	struct http1 *http1 = request->http1;

	if (!http1)
		return;
	if (!part.at) {
		forward_head(remote, http1);
	} else if (remote->length >= 0) {
		buffer_add(&http1->connection->out, part.at, part.length);
		connection_dirty(http1->connection);
	} else if (part.length) {
		http1_part(http1, part);
	}
	if (remote->link)
		link_pause(remote->link, call_full(request->call));
}

static void forward_room(struct request *request)
{
	struct forward *forward = request->context;

	if (forward->remote.link)
		link_pause(forward->remote.link, false);
}

/* As on a member, a write goes on when its caller leaves. */
static void forward_left(struct request *request)
{
	if (request->gets)
		reply_end(request);
	else
		forward_room(request);
}

/* The first of two equal parameters counts. To the member, _agent would mean its own node. */
static void forward_write(struct forward *forward, struct bytes body, uint64_t wait)
{
	const struct request *request = forward->request;
	const struct http1 *http1 = request->http1;
	const size_t path = http1_path(http1).length;
	const size_t query = MIN(path + 1, http1->target.length);
	struct buffer target = { 0 };

	buffer_add(&target, buffer_at(&http1->target), query);
	if (wait) {
		print_number(&target, "wait=", wait);
		buffer_text(&target, "us&");
	}
	if (!strcmp(request_option(request, "near") ?: "", "_agent")) {
		buffer_text(&target, "near=");
		buffer_text(&target, options.node);
		buffer_text(&target, "&");
	}
	buffer_add(&target, buffer_at(&http1->target) + query, http1->target.length - query);
	buffer_free(&forward->remote.text);
	remote_write(&forward->remote, http1->parser.method,
		     (struct bytes){ buffer_at(&target), target.length },
		     access_token(request) ?: options.default_token,
		     request->gzip ? "Accept-Encoding: gzip\r\n" : "", body);
	forward->remote.text.failed |= target.failed;
	buffer_free(&target);
}

/* Callers have time-outs a little above the time that they ask to wait. */
static void forward_rewrite(struct remote *remote)
{
	struct forward *forward = owner_of(remote, struct forward, remote);
	const char *given = request_option(forward->request, "wait") ?: "";
	const uint64_t waited = timer_now() - forward->since;
	uint64_t wait;
	int64_t ns = 0;

	if (*given && !parse_duration(given, &ns))
		return;
	wait = ns > 0 ? MIN((uint64_t)ns / 1000, QUERY_WAIT_MOST) : QUERY_WAIT;
	forward_write(forward, remote_text(""), wait > waited ? wait - waited : 1);
}

static bool is_blocking(const struct request *request)
{
	return request->gets && request_option(request, "index");
}

static bool is_renewal(const struct request *request)
{
	return layout_after(request->rest, "/v1/session/renew/");
}

/*
 * A caller that leaks queries or reads no answers must not cost others their locks. The holder of a
 * lock renews its session, and watches the key with ?consistent.
 */
static unsigned int forward_limit(const struct request *request)
{
	if (is_renewal(request))
		return FORWARDS_MOST + FORWARDS_MOST / 4;
	if (!is_blocking(request) || request_option(request, "consistent"))
		return FORWARDS_MOST + FORWARDS_MOST / 8;
	return FORWARDS_MOST;
}

/* A leak may consist of just such requests, but it usually repeats one of them. */
static bool forward_fits(const struct request *request)
{
	const struct forward *other;
	unsigned int same = 0;

	if (n_forwards < FORWARDS_MOST)
		return true;
	if (is_blocking(request))
		TAILQ_FOREACH(other, &forwards, link)
			same += other->spare && !strcmp(other->request->rest, request->rest);
	return same < SAME_PATH && n_forwards < forward_limit(request);
}

static void forward_send(struct request *request, struct bytes body)
{
	struct forward *forward;

	if (!forward_fits(request)) {
		refusal_explain(LIMIT_JOBS, "too many requests are waiting for the members");
		return reply_text(request, 429, "This client already forwards %u requests", n_forwards);
	}
	if (!arena_budget_charge(&request->charged, body.length))
		return reply_error(request, -ENOMEM);
	forward = request_take(request, sizeof(*forward));
	if (!forward)
		return;
	forward->request = request;
	forward->since = timer_now();
	forward->spare = n_forwards >= FORWARDS_MOST && is_blocking(request);
	forward->remote = (struct remote){
		.done = forward_done, .part = forward_part,
		.patience = is_blocking(request) || !strcmp(request->rest, "/v1/snapshot") ?
			    PATIENCE_LONG : is_renewal(request) ? PATIENCE_KEEP : PATIENCE,
		.repeatable = request->gets || is_renewal(request),
		.rewrite = is_blocking(request) ? forward_rewrite : NULL,
	};
	request->context = forward;
	request->ended = forward_ended;
	request->left = forward_left;
	request->room = forward_room;
	TAILQ_INSERT_TAIL(&forwards, forward, link);
	forward_count(1);
	forward_write(forward, body, 0);
	if (is_blocking(request))
		forward->remote.rank = RANK_BLOCKING;
	else if (is_renewal(request) && forward->remote.text.length <= BRIEF_MOST)
		forward->remote.rank = RANK_BRIEF;
	remote_send(&forward->remote);
}

/* A session belongs to this node unless it names another. */
static void forward_session(struct request *request)
{
	struct buffer body = { 0 };
	json_t *node;

	request->serve = forward_session;
	if (request->body.length && !request_object(request))
		return;
	request->json = request->json ?: json_object();
	node = body_field(request->json, "Node");
	if (!node && json_object_set_new(request->json, "Node", json_string(options.node)))
		return reply_error(request, -ENOMEM);
	print_json(&body, json_incref(request->json));
	if (!request->http1 || body.failed)
		reply_error(request, -ENOMEM);
	else
		forward_send(request, (struct bytes){ buffer_at(&body), body.length });
	buffer_free(&body);
}

static bool is_local(const char *path)
{
	const char *rest = layout_after(path, "/v1/agent/");

	return rest && strcmp(rest, "members") && !layout_after(rest, "force-leave/");
}

void forward_request(struct request *request)
{
	const enum http_method method = request->http1->verb;

	call_vouch(request->call);
	if (method == HTTP_HEAD || method == HTTP_OTHER)
		reply_text(request, 405, "method %s not allowed", request->http1->parser.method);
	else if (layout_after(request->rest, FLEET_COMMIT))
		reply_text(request, 403, FLEET_DENIED);
	else if (is_local(request->rest))
		rights_fetch(request);
	else if (method == HTTP_PUT && !strcmp(request->rest, "/v1/session/create"))
		forward_session(request);
	else
		forward_send(request, request->body);
}

void forward_leave(void)
{
	struct forward *forward, *next;

	for (forward = TAILQ_FIRST(&forwards); forward; forward = next) {
		next = TAILQ_NEXT(forward, link);
		if (is_blocking(forward->request) && !forward->remote.begun)
			reply_text(forward->request, 500, "%s", dialect.stopped);
	}
}
