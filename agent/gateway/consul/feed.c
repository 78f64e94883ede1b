// SPDX-License-Identifier: GPL-2.0
#include "feed.h"
#include "gateway/net/timer.h"
#include "gateway/store/group.h"
#include "gateway/store/hub.h"
#include "mirror.h"
#include "options.h"
#include "scan.h"
#include "stats.h"
#include "topic.h"

/* @runs: the mirror follows the store. Otherwise it keeps what it had, for DNS. */
static struct {
	struct scan scan;
	struct watcher watcher;
	struct timer again;
	struct cluster_id cluster;
	struct kv_tree waits;
	uint64_t revision;
	bool runs;
} feed;

static void feed_load(struct timer *timer);

uint64_t feed_revision(void)
{
	return feed.revision;
}

bool feed_runs(void)
{
	return feed.runs;
}

static int wait_order(const struct kv_node *node, const void *revision)
{
	return kv_order_numbers(((const struct feed_wait *)node)->revision,
				*(const uint64_t *)revision);
}

void feed_await(struct feed_wait *wait, uint64_t revision, void (*reached)(struct feed_wait *))
{
	if (feed.runs && revision <= feed.revision) {
		reached(wait);
		return;
	}
	wait->revision = revision;
	wait->reached = reached;
	kv_tree_insert(&feed.waits, &wait->node, wait_order, &revision, NULL);
	if (feed.runs)
		hub_hurry(consul);
}

void feed_cancel(struct feed_wait *wait)
{
	if (wait->reached)
		kv_tree_remove(&feed.waits, &wait->node, NULL);
	wait->reached = NULL;
}

static void feed_moved(uint64_t revision)
{
	void (*reached)(struct feed_wait *wait);
	struct feed_wait *wait;

	feed.revision = revision;
	while ((wait = (void *)kv_tree_end(feed.waits.root, 0)) && wait->revision <= revision) {
		reached = wait->reached;
		feed_cancel(wait);
		reached(wait);
	}
	if (wait)
		hub_hurry(consul);
}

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

static void feed_lost(struct watcher *watcher)
{
	hub_leave(watcher);
	stats.reloads++;
	feed_start();
}

static void feed_changed(struct watcher *watcher, const struct change *changes, size_t n)
{
	bool follows = group_in_cluster(store_group(consul->store), &feed.cluster);
	size_t i;

	for (i = 0; follows && i < n; i++)
		follows = feed_take(&changes[i].kv);
	if (follows)
		feed_moved(hub_next(watcher) - 1);
	else
		feed_lost(watcher);
}

static void feed_began(struct watcher *watcher, uint64_t revision)
{
	(void)watcher, (void)revision;
	hub_hurry(consul);
}

static void feed_loaded(struct scan *scan, int error, const struct paxos_pair *pairs, size_t n)
{
	if (!error)
		feed.revision = scan->revision;
	feed.runs = !error && mirror_load(pairs, n, scan->revision);
	scan_end(scan);
	if (!feed.runs) {
		/* Without a quorum, this replica still serves DNS and stale reads. */
		scan->request.flags |= PAXOS_F_LOCAL;
		timer_set(&feed.again, SECOND / 5, feed_load);
		return;
	}
	topics_reset(scan->revision);
	feed.watcher = (struct watcher){
		.pull.key = { (const uint8_t *)"", 1 },
		.pull.end = { (const uint8_t *)"", 1 },
		.pull.next = scan->revision + 1,
		.began = feed_began,
		.changed = feed_changed,
		.lost = feed_lost,
		.curious = true,
	};
	hub_join(consul, &feed.watcher);
	feed_moved(scan->revision);
}

static void feed_load(struct timer *timer)
{
	(void)timer;
	feed.cluster = store_group_now(consul->store)->cluster;
	scan_start(&feed.scan);
}

void feed_start(void)
{
	/* Records are small, and the clients' values are not needed. */
	consul->small = true;
	feed.runs = false;
	feed.scan.request = space_request(consul, PAXOS_OP_GET);
	feed.scan.request.flags = PAXOS_F_RANGE;
	feed.scan.request.end = paxos_string(LAYOUT_VALUE);
	feed.scan.done = feed_loaded;
	feed_load(NULL);
}
