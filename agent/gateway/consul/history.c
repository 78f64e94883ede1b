// SPDX-License-Identifier: GPL-2.0
#include <linux/paxos_keys.h>
#include "feed.h"
#include "gateway/net/timer.h"
#include "gateway/store/consistency.h"
#include "history.h"
#include "options.h"
#include "topic.h"

/* The answer to @local comes even without a quorum, but only @latest is certain. */
static struct {
	struct store_call local, latest;
	struct timer again, grace;
	uint64_t start;
	bool settled;
	void (*when_settled)(void);
} history;

bool history_inherited(uint64_t revision)
{
	return revision < history.start;
}

uint64_t history_index(uint64_t revision)
{
	return revision && history_inherited(revision) ? history.start : revision;
}

bool history_settled(void)
{
	return history.settled;
}

static void history_settle(struct timer *timer)
{
	(void)timer;
	history.settled = true;
	history.when_settled();
}

static void history_retry(struct timer *timer)
{
	(void)timer;
	history_load(history.when_settled);
}

static void history_take(struct store_call *ask, const struct paxos_result *result)
{
	if (result->error && ask == &history.latest)
		timer_set(&history.again, SECOND / 5, history_retry);
	if (result->error || !result->n_pairs || result->pairs->mod == history.start)
		return;
	history.start = result->pairs->mod;
	history.settled = false;
	timer_set(&history.grace, options.node_timeout * 1000ULL, history_settle);
	if (feed_runs())
		topics_reset(feed_revision());
}

static void history_ask(struct store_call *ask, enum read_purpose purpose)
{
	struct paxos_request get = { .flags = PAXOS_F_SMALL, .key = paxos_string(PAXOS_KEYS_START) };

	if (!ask->asked)
		store_read(consul->store, ask, purpose, &get, history_take);
}

void history_load(void (*when_settled)(void))
{
	history.when_settled = when_settled;
	history_ask(&history.local, READ_REPLICA);
	history_ask(&history.latest, READ_LATEST);
}
