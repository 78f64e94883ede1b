// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include "gateway/etcd/grpc/json.h"
#include "pages.h"
#include "probe.h"
#include "prometheus.h"

#define TEXT	   "text/plain; charset=utf-8"
#define PROMETHEUS "text/plain; version=0.0.4; charset=utf-8"

/* One request. @checks: a bit for each of checks[] that it wants. */
struct visit {
	struct probe probe;
	struct http1 *http1;
	unsigned int checks;
};

/* Each returns why it has failed, or "". */
static const char *check_alive(const struct probe *probe)
{
	return probe->state.why;
}

static const char *check_corruption(const struct probe *probe)
{
	/* This member's log differs from the others'. */
	return probe->state.error == -EBADMSG ? probe->state.why : "";
}

static const char *check_local(const struct probe *probe)
{
	return probe->local.why;
}

static const char *check_quorum(const struct probe *probe)
{
	return probe->deaf && !probe->quorum.error ? STORE_DEAF : probe->quorum.why;
}

static const char *check_voter(const struct probe *probe)
{
	return probe->group->learners[probe->group->self] ?
		       "not supported for learner" : "";
}

/*
 * /livez does no real read: after the gateway's start that waits for a quorum, and a
 * restart would not help.
 */
static const struct check {
	const char *page, *name;
	unsigned int needs;
	const char *(*run)(const struct probe *probe);
} checks[] = {
	{ "/livez", "serializable_read", 0, check_alive },
	{ "/readyz", "data_corruption", 0, check_corruption },
	{ "/readyz", "serializable_read", PROBE_LOCAL, check_local },
	{ "/readyz", "linearizable_read", PROBE_QUORUM, check_quorum },
	{ "/readyz", "non_learner", 0, check_voter },
};

#define N_CHECKS (sizeof(checks) / sizeof(checks[0]))

/* Is @word one of the query's parameters, or the name of one? */
static bool query_has(const struct http1 *http1, const char *word)
{
	const char *at = (const char *)buffer_at(&http1->target);
	const char *const end = at + http1->target.length, *next;
	const size_t wanted = strlen(word);
	size_t length;

	for (at = memchr(at, '?', end - at); at; at = next) {
		at++;
		next = memchr(at, '&', end - at);
		length = (next ?: end) - at;
		if (length >= wanted && !strncasecmp(at, word, wanted) &&
		    (length == wanted || at[wanted] == '='))
			return true;
	}
	return false;
}

/* Is @path that of @check alone, as "/readyz/non_learner"? */
static bool is_path_of(const struct check *check, struct bytes path)
{
	char own[64];

	snprintf(own, sizeof(own), "%s/%s", check->page, check->name);
	return bytes_are(path, own);
}

static bool is_wanted(const struct check *check, const struct http1 *http1)
{
	const struct bytes path = http1_path(http1);
	char exclude[64];

	snprintf(exclude, sizeof(exclude), "exclude=%s", check->name);
	return is_path_of(check, path) ||
	       (bytes_are(path, check->page) && !query_has(http1, exclude));
}

bool pages_have(const struct http1 *http1)
{
	const struct bytes path = http1_path(http1);
	unsigned int i;

	for (i = 0; i < N_CHECKS; i++)
		if (bytes_are(path, checks[i].page) || is_path_of(&checks[i], path))
			return true;
	return bytes_are(path, "/health") || bytes_are(path, "/metrics");
}

/* Ends @visit, and frees @body. */
static void send_page(struct visit *visit, bool good, const char *type,
		      struct buffer *body)
{
	struct http1 *http1 = visit->http1;

	if (body->failed) {
		call_fail(http1->call, GRPC_UNAVAILABLE, "out of memory");
	} else {
		http1_answer_as(http1, good ? 200 : 503, type,
				(const char *)buffer_at(body), body->length);
		call_end(http1->call);
	}
	buffer_free(body);
}

static void answer_checks(struct probe *probe)
{
	struct visit *visit = (struct visit *)probe;
	char line[64 + sizeof(probe->state.why)];
	struct buffer body = { 0 };
	bool good = true;
	const char *why;
	unsigned int i;

	for (i = 0; i < N_CHECKS; i++) {
		if (!(visit->checks & 1 << i))
			continue;
		why = checks[i].run(probe);
		snprintf(line, sizeof(line), *why ? "[-]%s failed: %s\n" : "[+]%s ok%s\n",
			 checks[i].name, why);
		buffer_text(&body, line);
		good &= !*why;
	}
	if (good && !query_has(visit->http1, "verbose"))
		buffer_empty(&body);
	buffer_text(&body, good ? "ok\n" : "\n");
	send_page(visit, good, TEXT, &body);
}

static void answer_health(struct probe *probe)
{
	struct visit *visit = (struct visit *)probe;
	const char *why = probe->quorum.error ? probe->quorum.why :
			  probe->local.error  ? probe->local.why : probe->state.why;
	char reason[16 + sizeof(probe->state.why)] = "";
	struct buffer body = { 0 };

	if (probe->alarm && !query_has(visit->http1, "exclude=NOSPACE"))
		strcpy(reason, "ALARM NOSPACE");
	else if (probe->quorum.error && !probe->group->leader)
		strcpy(reason, "RAFT NO LEADER");
	else if (*why)
		snprintf(reason, sizeof(reason), "RANGE ERROR:%s", why);
	else if (probe->deaf)
		strcpy(reason, "WATCH ERROR:" STORE_DEAF);
	json_into(&body);
	json_put_object(NULL);
	json_put_string("health", *reason ? "false" : "true");
	json_put_string("reason", reason);
	json_end();
	if (!*reason)
		json_chomp();
	send_page(visit, !*reason, HTTP1_JSON, &body);
}

static void answer_metrics(struct probe *probe)
{
	struct buffer body = { 0 };
	char *text = NULL;
	size_t length = 0;
	FILE *out = open_memstream(&text, &length);

	if (out)
		prometheus_fill(out, probe, probe_leader_changes(probe->gateway));
	if (!out || fclose(out) || !text)
		body.failed = true;
	else
		buffer_add(&body, text, length);
	free(text);
	send_page((struct visit *)probe, true, PROMETHEUS, &body);
}

static void take(struct call *call, const void *request)
{
	struct visit *visit = arena_take(call_arena(call), sizeof(*visit));
	struct http1 *http1 = (struct http1 *)request;
	void (*answer)(struct probe *probe) = answer_checks;
	unsigned int i, needs = 0;

	if (!visit) {
		call_fail(call, GRPC_UNAVAILABLE, "out of memory");
		return;
	}
	*call_context(call) = visit;
	visit->http1 = http1;
	for (i = 0; i < N_CHECKS; i++)
		if (is_wanted(&checks[i], http1)) {
			visit->checks |= 1 << i;
			needs |= checks[i].needs;
		}
	if (bytes_are(http1_path(http1), "/health")) {
		needs = query_has(http1, "serializable=true") ? PROBE_LOCAL : PROBE_QUORUM;
		answer = answer_health;
	} else if (bytes_are(http1_path(http1), "/metrics")) {
		needs = PROBE_LOCAL | PROBE_COUNT;
		answer = answer_metrics;
	}
	probe_start(&visit->probe, call_gateway(call), needs, answer);
}

static void gone(struct call *call)
{
	struct visit *visit = *call_context(call);

	probe_stop(&visit->probe);
}

const struct method pages_method = {
	.path = "/pages", .page = true, .take = take, .gone = gone,
};
