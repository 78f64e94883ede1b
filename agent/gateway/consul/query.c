// SPDX-License-Identifier: GPL-2.0
#include <sys/param.h>
#include "access.h"
#include "answer.h"
#include "entry.h"
#include "feed.h"
#include "gateway/net/timer.h"
#include "gateway/store/group.h"
#include "history.h"
#include "options.h"
#include "query.h"
#include "stats.h"
#include "topic.h"
#include "turn.h"

#define PATIENCE   (10 * SECOND)	/* with the mirror */
#define CUT_OFF	   3000			/* ms, after which blocked queries ask a quorum again */
#define NEVER	   (INT64_MAX / 1000000)	/* ms, the most that clients can parse */
#define RESTARTS   3			/* of a read that compaction has overtaken */
#define SMALL	   2048			/* bytes of a value that is answered at once */

/**
 * struct query - a read, which is repeated until its index has passed @after
 * @read: of the keys; for the mirror, only its barrier
 * @highest: the last revision in which one of the @n @entries changed
 * @until: when it stops blocking; 0: it does not block
 * @least: the revision of a first page, which the answer must not be older than
 * @turn: the queries of a topic read one at a time if they wake, or if it has several pages.
 *	So they share the answer, and do not all hold a copy of the keys
 * @token, @policies: wake it if its rights may have changed
 * @stirred: the topic has changed since the read began; @changed: since the query did
 */
struct query {
	struct collection read;
	struct subscription subscription, token, policies;
	struct feed_wait wait;
	struct timer timer;
	struct turn turn;
	LIST_ENTRY(query) among_blocked;
	struct request *request;
	void (*answer)(struct request *request);
	draft_step answer_list, answer_keys;
	struct entry *entries;
	size_t n;
	uint64_t highest, after, until, least;
	unsigned int restarts;
	bool tree, stale, blocked, stirred, changed;
	char topic[];
};

static LIST_HEAD(blocked, query) blocked;
/* The last read of a prefix, if it has ended since a query last began to wait with a first page. */
static struct {
	char topic[LONG_KEY_SIZE];
	uint64_t revision, index;
} last_read;

static void query_read(struct query *query, enum read_purpose purpose);
static bool query_blocks(struct query *query, uint64_t index);

/* Milliseconds since this host knew a leader; 0: it does. */
static uint64_t last_contact(void)
{
	static uint64_t led_at;

	if (!store_group(consul->store)->leader)
		return led_at ? (timer_now() - led_at) / 1000 + 1 : NEVER;
	led_at = timer_now();
	return 0;
}

static void query_unblock(struct query *query)
{
	if (query->blocked) {
		LIST_REMOVE(query, among_blocked);
		stats.blocked--;
	}
	query->blocked = false;
	timer_cancel(&query->timer);
}

/* Its entries remain. */
static void query_stop(struct query *query)
{
	query_unblock(query);
	topic_unsubscribe(&query->subscription);
	topic_unsubscribe(&query->token);
	topic_unsubscribe(&query->policies);
	feed_cancel(&query->wait);
	turn_end(&query->turn);
}

static void query_end(struct request *request)
{
	request->ended = NULL;
	query_stop(request->query);
	collection_end(&request->query->read);
}

static void query_fail(struct query *query, int error)
{
	query_end(query->request);
	reply_error(query->request, error);
}

static void query_subscribe(struct query *query)
{
	if (query->until)
		topic_subscribe(&query->subscription, query->topic, query->tree);
}

/* Other rights may give another result at the same index, so they end the wait. False: answered. */
static bool query_authorize(struct query *query)
{
	struct request *request = query->request;
	struct rights *before;
	bool lasts;

	if (!*request->credential)
		return true;
	before = rights_get(request->rights);
	lasts = access_renew(request);
	if (query->until && strcmp(rights_digest(before), rights_digest(request->rights)))
		query->until = 1;
	rights_put(before);
	if (!lasts || (query->answer_keys && !query->tree &&
		       !rights_allow(request->rights, RESOURCE_KEY, request->rest, LEVEL_READ))) {
		query_end(request);
		return reply_refusal(request, 403, lasts ? RIGHTS_DENIED : ACCESS_NOT_FOUND);
	}
	if (query->until) {
		topic_subscribe(&query->token, request->credential, false);
		topic_subscribe(&query->policies, LAYOUT_POLICY, false);
	}
	return true;
}

/* The first read has asked a quorum, and this replica never goes back. */
static void query_resume(struct turn *turn)
{
	struct query *query = owner_of(turn, struct query, turn);

	if (!query_authorize(query))
		return;
	query->request->contact = query->stale ? last_contact() : 0;
	if (query->answer_keys && query->after < store_seen(consul->store) &&
	    answer_share(query->request, query->answer_keys, MAX(query->after + 1, query->least)))
		return;
	/* Another query has just found the index, so this one needs no keys to block. */
	if (!query->stirred && last_read.revision >= query->least &&
	    !strcmp(last_read.topic, query->topic) &&
	    query_blocks(query, history_index(last_read.index))) {
		turn_end(turn);
		return;
	}
	query_subscribe(query);
	query_read(query, READ_FOLLOW_UP);
}

static void query_reread(struct timer *timer)
{
	struct query *query = owner_of(timer, struct query, timer);

	if (query->answer_keys)
		turn_take(&query->turn, query->topic, query_resume);
	else
		query_resume(&query->turn);
}

/* Only a quorum can confirm that nothing has changed. */
static void query_confirm(struct timer *timer)
{
	struct query *query = owner_of(timer, struct query, timer);

	turn_end(&query->turn);
	query_subscribe(query);
	query_read(query, READ_LATEST);
}

static void query_woken(struct subscription *subscription, uint64_t revision)
{
	struct query *query = owner_of(subscription, struct query, subscription);

	(void)revision;
	if (query->blocked && !query->stirred)
		timer_set(&query->timer, 0, query_reread);
	query->stirred = true;
	query->changed = true;
}

static void query_recheck(struct timer *timer)
{
	struct query *query = owner_of(timer, struct query, timer);
	const uint64_t now = timer_now();

	if (!query_authorize(query))
		return;
	if (now < query->until)
		timer_set(timer, query->until - now, query_confirm);
	else
		query_confirm(timer);
}

/* A query that is about to read, or is reading, checks its rights anyway. */
static void query_doubt(struct query *query)
{
	if (query->blocked && !query->stirred && query->timer.fire && query->timer.due > timer_now())
		timer_set(&query->timer, 0, query_recheck);
}

static void query_token_changed(struct subscription *subscription, uint64_t revision)
{
	(void)revision;
	query_doubt(owner_of(subscription, struct query, token));
}

static void query_policy_changed(struct subscription *subscription, uint64_t revision)
{
	(void)revision;
	query_doubt(owner_of(subscription, struct query, policies));
}

static bool query_blocks(struct query *query, uint64_t index)
{
	uint64_t now;

	if (!query->until || index > query->after || consul->stops)
		return false;
	now = timer_now();
	/* An index that this store has not reached may be another cluster's, and hide changes. */
	if (now >= query->until || (query->changed && query->after > store_seen(consul->store)))
		return false;
	collection_end(&query->read);
	query->blocked = true;
	LIST_INSERT_HEAD(&blocked, query, among_blocked);
	stats.blocked++;
	if (query->stirred)
		timer_set(&query->timer, 0, query_reread);
	else
		timer_set(&query->timer, query->until - now, query_confirm);
	return true;
}

static void query_answer_keys(struct query *query)
{
	struct entry *entries = query->entries;
	size_t i, n = 0;

	for (i = 0; i < query->n; i++)
		if (rights_allow(query->request->rights, RESOURCE_KEY, entries[i].key, LEVEL_READ))
			entries[n++] = entries[i];
	if (!query->until && (!n || (n == 1 && entries->value.length <= SMALL)))
		draft_reply(&(struct draft){
			.step = query->answer_keys, .entries = entries, .n = n,
		}, query->request);
	else
		answer_entries(query->request, query->answer_keys, entries, n);
}

static void query_decide(struct query *query, uint64_t index)
{
	struct request *request = query->request;

	turn_end(&query->turn);
	index = history_index(index);
	if (!query_authorize(query) || query_blocks(query, index))
		return;
	if (request->gets)
		request->index = index;
	request->contact = query->stale ? last_contact() : 0;
	if (query->answer_keys) {
		query_stop(query);
		query_answer_keys(query);
		return;
	}
	query_end(request);
	if (query->answer_list)
		answer_list(request, query->answer_list, query->topic);
	else
		query->answer(request);
}

static void query_mirrored(struct feed_wait *wait)
{
	struct query *query = owner_of(wait, struct query, wait);
	uint64_t index = topic_index(query->topic, query->tree);

	if (query->n && !query->tree)
		index = 0;
	/* The mirror may know of a deletion that the entries do not show yet. */
	if (query->answer_keys)
		index = MAX(query->highest, MIN(index, query->read.revision));
	if (query->tree) {
		snprintf(last_read.topic, sizeof(last_read.topic), "%s", query->topic);
		last_read.revision = query->read.revision;
		last_read.index = index ?: 1;
	}
	query_decide(query, index ?: 1);
}

static void query_give_up(struct timer *timer)
{
	query_fail(owner_of(timer, struct query, timer), -ETIMEDOUT);
}

static void query_await(struct query *query, uint64_t revision)
{
	timer_set(&query->timer, PATIENCE, query_give_up);
	feed_await(&query->wait, revision, query_mirrored);
}

static void query_scanned(struct collection *all, int error, const struct paxos_pair *pairs,
			  size_t n)
{
	struct query *query = (struct query *)all;

	if (error == -ESTALE && query->restarts++ < RESTARTS) {
		collection_start(all, consul->store);
		return;
	}
	if (error == -EFBIG && all->one_page) {
		query->least = all->revision;
		*last_read.topic = '\0';
		turn_take(&query->turn, query->topic, query_resume);
		return;
	}
	query->entries = error ? NULL : entries_of(all, pairs, &n);
	if (!query->entries) {
		query_fail(query, error ?: -ENOMEM);
		return;
	}
	query->n = n;
	for (query->highest = 0; n--;)
		query->highest = MAX(query->highest, query->entries[n].mod);
	/* Only deletions need the topic. A query with old rights needs the revocations, too. */
	if (query->n && !query->tree &&
	    !((query->until || query_may_be_stale(query->request)) && *query->request->credential))
		query_decide(query, query->highest);
	else
		query_await(query, all->revision);
}

static void query_synced(struct store_call *ask, const struct paxos_result *result)
{
	struct query *query = (struct query *)ask;

	if (result->error)
		query_fail(query, result->error);
	else
		query_await(query, result->revision);
}

static void query_read(struct query *query, enum read_purpose purpose)
{
	query_unblock(query);
	query->stirred = false;
	query->read.one_page = query->tree && !query->turn.name;
	if (query->stale)
		purpose = READ_STALE;
	if (query->answer_keys) {
		query->read.scan.purpose = purpose;
		collection_start(&query->read, consul->store);
	} else if (purpose != READ_LATEST) {
		/* The mirror has all that these need. */
		query_await(query, 0);
	} else {
		store_revision(consul->store, &query->read.scan.ask, purpose, query_synced);
	}
}

bool query_may_be_stale(const struct request *request)
{
	int64_t ns;

	return request_option(request, "stale") || request_option(request, "cached") ||
	       (parse_duration(request_option(request, "max_stale") ?: "", &ns) && ns > 0);
}

bool query_mode(struct request *request, bool *stale)
{
	const char *most = request_option(request, "max_stale") ?: "";
	const bool cached = request_option(request, "cached");
	int64_t ns = 0;

	if (*most && !parse_duration(most, &ns))
		return reply_refusal(request, 400, "Invalid max_stale value \"%s\"", most);
	*stale = query_may_be_stale(request);
	if (*stale && request_option(request, "consistent"))
		return reply_refusal(request, 400,
				     "Cannot specify ?%s with ?consistent, conflicting semantics.",
				     cached ? "cached" : "stale");
	if (ns > 0 && last_contact() > (uint64_t)ns / 1000000)
		*stale = false;
	request->contact = *stale ? last_contact() : 0;
	return true;
}

/* Returns false if it has answered. */
static bool query_parse(struct query *query, struct request *request)
{
	const char *index = request_option(request, "index") ?: "";
	const char *wait = request_option(request, "wait") ?: "";
	int64_t ns = 0;
	uint64_t us;

	if (!query_mode(request, &query->stale))
		return false;
	if (*wait && !parse_duration(wait, &ns))
		return reply_refusal(request, 400, "Invalid wait time");
	if (*index && !parse_number(index, &query->after))
		return reply_refusal(request, 400, "Invalid index");
	us = ns > 0 ? MIN((uint64_t)ns / 1000, QUERY_WAIT_MOST) : QUERY_WAIT;
	/* Consul's jitter, which keeps clients from returning all at once. */
	if (query->after)
		query->until = timer_now() + us + random() % (us / 16 + 1);
	return true;
}

static struct query *query_new(struct request *request, const char *topic, bool tree)
{
	struct query *query = request_take(request, sizeof(*query) + strlen(topic) + 1);

	if (!query || (request->gets && !query_parse(query, request)))
		return NULL;
	strcpy(query->topic, topic);
	query->tree = tree;
	query->request = request;
	request->query = query;
	/* Other requests change something, and go on if their client leaves. */
	request->ended = request->gets ? query_end : NULL;
	query->subscription.woken = query_woken;
	query->token.woken = query_token_changed;
	query->policies.woken = query_policy_changed;
	query_subscribe(query);
	return query;
}

void query_mirror(struct request *request, const char *topic,
		  void (*answer)(struct request *request))
{
	struct query *query = query_new(request, topic, false);

	if (!query)
		return;
	query->answer = answer;
	query_read(query, READ_LATEST);
}

void query_list(struct request *request, const char *topic, draft_step step)
{
	struct query *query = query_new(request, topic, false);

	if (!query)
		return;
	query->answer_list = step;
	query_read(query, READ_LATEST);
}

void query_keys(struct request *request, enum query_reach reach, draft_step step)
{
	struct query *query = query_new(request, LONG_KEY(LAYOUT_VALUE, request->rest),
					reach != QUERY_KEY);

	if (!query)
		return;
	if (!entries_prepare(&query->read.scan, call_arena(request->call), request->rest,
			     query->tree)) {
		reply_error(request, -ENOMEM);
		return;
	}
	query->read.scan.flags |= reach == QUERY_NAMES ? PAXOS_F_KEYS : 0;
	query->read.done = query_scanned;
	query->answer_keys = step;
	query_read(query, READ_LATEST);
}

static void queries_probed(struct store_call *ask, const struct paxos_result *result)
{
	struct query *query;

	(void)ask;
	/* If it is only busy, more reads would make that worse. */
	if (!result->error || result->error == -EAGAIN || result->error == -ENOMEM)
		return;
	LIST_FOREACH(query, &blocked, among_blocked)
		if (!query->stale)
			timer_set(&query->timer, 0, query_confirm);
}

/*
 * A client that watches its lock must learn that this replica no longer follows. Knowing a
 * leader proves nothing: the disk may hang, or the store may have stopped.
 */
static void queries_look(struct timer *timer)
{
	static struct store_call probe;

	timer_set(timer, SECOND, queries_look);
	last_contact();	/* keeps its time current */
	if (!LIST_EMPTY(&blocked) && !probe.asked)
		store_check_quorum(consul->store, &probe, CUT_OFF, queries_probed);
}

void queries_start(void)
{
	static struct timer timer;

	queries_look(&timer);
}

void queries_leave(void)
{
	while (!LIST_EMPTY(&blocked))
		reply_text(LIST_FIRST(&blocked)->request, 500, "The gateway is stopping");
}
