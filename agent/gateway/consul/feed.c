// SPDX-License-Identifier: GPL-2.0
#include "feed.h"
#include "gateway/net/timer.h"
#include "gateway/store/scan.h"
#include "history.h"
#include "mirror.h"
#include "options.h"
#include "reap.h"
#include "stats.h"
#include "topic.h"

static struct {
	struct collection records;
	struct loading loading;
	struct task task;
	struct timer again;
	struct cluster_id cluster;
} load;

static void feed_load(struct timer *timer);

static bool feed_take(const struct change *change, const struct change *first)
{
	const struct paxos_pair *pair = &change->kv;
	const struct bytes key = from_store(pair->key);
	char topic[LONG_KEY_SIZE];

	(void)first;
	if (key.length < strlen(LAYOUT_VALUE) || memcmp(key.at, LAYOUT_VALUE, strlen(LAYOUT_VALUE)))
		return mirror_apply(pair);
	/* A holder never changes without its value. */
	if (!key.at[key.length - 1])
		return true;
	if (pair->version) {
		topic_wake(key, pair->mod);
	} else {
		snprintf(topic, sizeof(topic), "%.*s", (int)key.length, key.at);
		topic_touch(topic, pair->mod);
	}
	return true;
}

static void feed_ended(const struct change *changes, size_t n)
{
	(void)changes, (void)n;
	mirror_settle();
}

static void feed_lost(enum feed_loss loss)
{
	(void)loss;
	stats.reloads++;
	feed_start();
}

static void feed_load_again(void)
{
	collection_end(&load.records);
	/* Without a quorum, this replica still serves DNS and stale reads. */
	load.records.scan.purpose = READ_REPLICA;
	timer_set(&load.again, SECOND / 5, feed_load);
}

static void feed_fill(struct task *task)
{
	static const struct feed_reader reader = {
		.take = feed_take, .ended = feed_ended, .lost = feed_lost,
	};
	const int left = mirror_load(&load.loading);

	if (left < 0) {
		feed_load_again();
	} else if (left) {
		pace_queue(task);
	} else {
		collection_end(&load.records);
		topics_reset(load.loading.revision);
		feed_from(consul, &reader, &load.cluster, load.loading.revision);
	}
}

static void feed_loaded(struct collection *all, int error, const struct paxos_pair *pairs, size_t n)
{
	if (error) {
		feed_load_again();
		return;
	}
	load.loading = (struct loading){ .pairs = pairs, .n = n, .revision = all->revision };
	load.task.run = feed_fill;
	feed_fill(&load.task);
}

static void feed_load(struct timer *timer)
{
	(void)timer;
	load.cluster = store_group_now(consul->store)->cluster;
	collection_start(&load.records, consul->store);
}

void feed_start(void)
{
	scan_set(&load.records.scan, consul, PAXOS_F_RANGE, paxos_string(""),
		 paxos_string(LAYOUT_VALUE));
	load.records.scan.purpose = READ_LATEST;
	load.records.done = feed_loaded;
	history_load(reap_sessions);
	feed_load(NULL);
}
