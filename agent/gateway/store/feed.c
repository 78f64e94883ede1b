// SPDX-License-Identifier: GPL-2.0
#include "feed.h"

static struct {
	struct gateway *gateway;
	const struct feed_reader *reader;
	struct watcher watcher;
	struct cluster_id cluster;
	struct kv_tree waits;
	uint64_t revision;
	bool runs;
} feed;

bool feed_runs(void)
{
	return feed.runs;
}

uint64_t feed_revision(void)
{
	return feed.revision;
}

bool feed_outdated(void)
{
	return !group_in_cluster(store_group(feed.gateway->store), &feed.cluster);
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
		hub_hurry(feed.gateway);
}

void feed_cancel(struct feed_wait *wait)
{
	if (wait->reached)
		kv_tree_remove(&feed.waits, &wait->node, NULL);
	wait->reached = NULL;
}

static void feed_move(uint64_t revision, bool news)
{
	void (*reached)(struct feed_wait *wait);
	struct feed_wait *wait;

	feed.revision = revision;
	if (news && feed.reader->moved)
		feed.reader->moved(revision);
	while ((wait = (void *)kv_tree_end(feed.waits.root, 0)) && wait->revision <= revision) {
		reached = wait->reached;
		feed_cancel(wait);
		reached(wait);
	}
	if (wait)
		hub_hurry(feed.gateway);
}

static void feed_stop(enum feed_loss loss)
{
	hub_leave(&feed.watcher);
	feed.runs = false;
	feed.reader->lost(loss);
}

static void feed_lost(struct watcher *watcher)
{
	(void)watcher;
	feed_stop(FEED_MISSED);
}

static void feed_changed(struct watcher *watcher, const struct change *changes, size_t n)
{
	const uint64_t revision = hub_next(watcher) - 1;

	if (feed_outdated())
		feed_stop(FEED_RESTORED);
	else if (feed.reader->take(changes, n))
		feed_move(revision, n || revision != feed.revision);
	else
		feed_stop(FEED_MISSED);
}

static void feed_began(struct watcher *watcher, uint64_t revision)
{
	(void)watcher;
	if (feed.runs) {
		hub_hurry(feed.gateway);
		return;
	}
	feed.cluster = store_group(feed.gateway->store)->cluster;
	feed.runs = true;
	feed_move(revision, true);
}

static void feed_join(struct gateway *gateway, const struct feed_reader *reader, uint64_t next)
{
	static const struct bytes all = { (const uint8_t *)"", 1 };

	/* Fetching large values would take longer than writing them, and compaction would win. */
	gateway->small = true;
	feed.gateway = gateway;
	feed.reader = reader;
	feed.watcher = (struct watcher){
		.pull = { .key = all, .end = all, .next = next },
		.began = feed_began,
		.changed = feed_changed,
		.lost = feed_lost,
		.curious = true,
	};
	hub_join(gateway, &feed.watcher);
}

void feed_from_now(struct gateway *gateway, const struct feed_reader *reader)
{
	feed.runs = false;
	feed_join(gateway, reader, 0);
}

void feed_from(struct gateway *gateway, const struct feed_reader *reader,
	       const struct cluster_id *cluster, uint64_t revision)
{
	feed.cluster = *cluster;
	feed.runs = true;
	feed_join(gateway, reader, revision + 1);
	feed_move(revision, true);
}
