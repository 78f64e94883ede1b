// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include "feed.h"

/* A feed that is so far behind is better off if it starts again. In bytes. */
#define BACKLOG_MOST (128 << 20)
#define FEW	     4		/* changes, which are not worth a copy */
#define CHANGE_WORK  1000	/* instructions, at least */
#define WAIT_WORK    20000

/*
 * The changes from @at to @end, after which the feed has @revision. The revision of @at begins
 * with @first. They are in @bundle, if any, and take @size bytes.
 */
struct portion {
	STAILQ_ENTRY(portion) link;
	struct bundle *bundle;
	const struct change *first, *at, *end;
	uint64_t revision;
	size_t size;
};

static void feed_work(struct task *task);

/* @backlog: the portions that are yet to be taken, up to @last. They have @size bytes. */
static struct {
	struct gateway *gateway;
	const struct feed_reader *reader;
	struct watcher watcher;
	struct cluster_id cluster;
	struct kv_tree waits;
	STAILQ_HEAD(portions, portion) backlog;
	struct portion *last;
	size_t size;
	struct task task;
	uint64_t revision;
	bool runs, amid;
} feed = { .backlog = STAILQ_HEAD_INITIALIZER(feed.backlog), .task.run = feed_work };

bool feed_amid(void)
{
	return feed.amid;
}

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
	if (feed.runs && !feed.amid && revision <= feed.revision) {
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

static void feed_reach(uint64_t revision, bool news)
{
	feed.amid = false;
	feed.revision = revision;
	if (news && feed.reader->moved)
		feed.reader->moved(revision);
}

static void feed_move(uint64_t revision, bool news)
{
	feed_reach(revision, news);
	feed_work(&feed.task);
}

static void feed_pop(void)
{
	struct portion *portion = STAILQ_FIRST(&feed.backlog);

	STAILQ_REMOVE_HEAD(&feed.backlog, link);
	feed.size -= portion->size;
	bundle_put(portion->bundle);
	free(portion);
}

static void feed_stop(enum feed_loss loss)
{
	hub_leave(&feed.watcher);
	feed.runs = false;
	feed.amid = false;
	while (!STAILQ_EMPTY(&feed.backlog))
		feed_pop();
	feed.reader->lost(loss);
}

/* The next change. False: the feed has stopped, and its backlog is gone. */
static bool feed_take(struct portion *portion)
{
	const struct change *first = portion->first;

	feed.amid = true;
	pace_spend(CHANGE_WORK);
	if (!feed.reader->take(portion->at++, first)) {
		feed_stop(FEED_MISSED);
		return false;
	}
	if (portion->at == portion->end || portion->at->kv.mod != first->kv.mod) {
		portion->first = portion->at;
		feed.reader->ended(first, portion->at - first);
	}
	return true;
}

/* Returns false if there is nothing to do. */
static bool feed_step(void)
{
	struct feed_wait *wait = (void *)kv_tree_end(feed.waits.root, 0);
	struct portion *portion = STAILQ_FIRST(&feed.backlog);
	void (*reached)(struct feed_wait *wait);
	uint64_t revision;

	if (wait && !feed.amid && wait->revision <= feed.revision) {
		pace_spend(WAIT_WORK);
		reached = wait->reached;
		feed_cancel(wait);
		reached(wait);
	} else if (!portion) {
		return false;
	} else if (portion->at < portion->end) {
		feed_take(portion);
	} else {
		revision = portion->revision;
		feed_pop();
		feed_reach(revision, true);
	}
	return true;
}

static void feed_work(struct task *task)
{
	while (feed.runs && feed_step()) {
		if (pace_overrun()) {
			pace_queue(task);
			return;
		}
	}
	if (feed.runs && feed.waits.root)
		hub_hurry(feed.gateway);
}

static void feed_lost(struct watcher *watcher)
{
	(void)watcher;
	feed_stop(FEED_MISSED);
}

/* Add the changes from @revision on, which the hub is telling. False: there is no room. */
static bool feed_append(uint64_t revision, uint64_t last)
{
	struct portion *portion = feed.size < BACKLOG_MOST ? malloc(sizeof(*portion)) : NULL;
	struct bundle *bundle = portion ? hub_keep() : NULL;
	const struct change *at;

	if (!bundle) {
		free(portion);
		return false;
	}
	for (at = bundle->changes; at->kv.mod < revision; at++)
		;
	*portion = (struct portion){
		.bundle = bundle, .first = at, .at = at, .end = bundle->changes + bundle->n,
		.revision = last, .size = bundle->n * sizeof(*at) + arena_memory(bundle->arena),
	};
	STAILQ_INSERT_TAIL(&feed.backlog, portion, link);
	feed.last = portion;
	feed.size += portion->size;
	return true;
}

/* For a few changes, or if there is no memory to keep them. */
static void feed_take_at_once(const struct change *changes, size_t n, uint64_t revision)
{
	struct portion all = { .first = changes, .at = changes, .end = changes + n };

	while (all.at < all.end)
		if (!feed_take(&all))
			return;
	feed_move(revision, true);
}

static void feed_changed(struct watcher *watcher, const struct change *changes, size_t n)
{
	const bool behind = !STAILQ_EMPTY(&feed.backlog);
	const uint64_t revision = hub_next(watcher) - 1;

	if (feed_outdated())
		feed_stop(FEED_RESTORED);
	else if (!n && behind)
		feed.last->revision = revision;
	else if (!n)
		feed_move(revision, revision != feed.revision);
	else if ((behind || n > FEW) && feed_append(changes->kv.mod, revision))
		feed_work(&feed.task);
	else if (behind)
		feed_stop(FEED_MISSED);
	else
		feed_take_at_once(changes, n, revision);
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

void feed_without_store(void)
{
	feed.runs = true;
	feed_move(1, false);
}
