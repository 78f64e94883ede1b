// SPDX-License-Identifier: GPL-2.0
#include "feed.h"
#include "gateway/net/timer.h"
#include "gateway/store/scan.h"
#include "mirror.h"
#include "options.h"
#include "stats.h"
#include "topic.h"

static struct {
	struct collection records;
	struct timer again;
	struct cluster_id cluster;
} load;

static void feed_load(struct timer *timer);

static bool feed_take(const struct paxos_pair *pair)
{
	const struct bytes key = from_store(pair->key);
	char topic[KEY_SIZE];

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

static bool feed_take_all(const struct change *changes, size_t n)
{
	size_t i = 0;

	while (i < n && feed_take(&changes[i].kv))
		i++;
	return i == n;
}

static void feed_lost(enum feed_loss loss)
{
	(void)loss;
	stats.reloads++;
	feed_start();
}

static void feed_loaded(struct collection *all, int error, const struct paxos_pair *pairs, size_t n)
{
	static const struct feed_reader reader = { .take = feed_take_all, .lost = feed_lost };
	const bool loaded = !error && mirror_load(pairs, n, all->revision);

	collection_end(all);
	if (!loaded) {
		/* Without a quorum, this replica still serves DNS and stale reads. */
		all->scan.purpose = READ_REPLICA;
		timer_set(&load.again, SECOND / 5, feed_load);
		return;
	}
	topics_reset(all->revision);
	feed_from(consul, &reader, &load.cluster, all->revision);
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
	feed_load(NULL);
}
