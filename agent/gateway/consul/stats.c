// SPDX-License-Identifier: GPL-2.0
#include "base/metrics.h"
#include "mirror.h"
#include "stats.h"

struct stats stats;

static struct kind {
	const char *prefix, *name;
	atomic_uint_least64_t count;
} kinds[] = {
	{ LAYOUT_NODE, "node", 0 }, { LAYOUT_SERVICE, "service", 0 }, { LAYOUT_CHECK, "check", 0 },
	{ LAYOUT_SESSION, "session", 0 }, { LAYOUT_LOCK, "lock", 0 },
	{ LAYOUT_TOKEN, "token", 0 }, { LAYOUT_POLICY, "policy", 0 }, { NULL, NULL, 0 },
};

static void stats_changed(const struct record *was, const struct record *is, uint64_t revision)
{
	struct kind *kind;

	(void)revision;
	for (kind = kinds; kind->prefix; kind++)
		if (layout_after((is ?: was)->key, kind->prefix))
			kind->count += !was - !is;
}

uint64_t stats_records(const char *prefix)
{
	const struct kind *kind = kinds;

	while (kind->prefix && strcmp(kind->prefix, prefix))
		kind++;
	return kind->count;
}

void stats_start(void)
{
	static struct observer observer = { .changed = stats_changed };

	mirror_observe(&observer);
}

void stats_metrics(struct metrics_page *page, const struct wire_counters *counters)
{
	const struct kind *kind;
	unsigned int digit;

	(void)counters;
	metrics_family(page, "requests_total", "counter", "HTTP requests, by class of status.");
	for (digit = 2; digit <= 5; digit++) {
		metrics_label(page, "code", "%uxx", digit);
		metrics_integer(page, stats.answers[digit]);
	}
	metrics_family(page, "records", "gauge", "What the whole cluster has, by kind.");
	for (kind = kinds; kind->prefix; kind++) {
		metrics_label(page, "kind", "%s", kind->name);
		metrics_integer(page, kind->count);
	}
	metrics_single(page, "blocking_queries", "gauge", "Queries that wait for a change.",
		       stats.blocked);
	metrics_single(page, "answers_built_total", "counter",
		       "Lists and large values that were built, each once for all who waited.",
		       stats.built);
	metrics_single(page, "node_alive", "gauge",
		       "1 if this node is registered and its last renewal succeeded.", stats.alive);
	metrics_single(page, "catalog_reloads_total", "counter",
		       "Times the catalog was read again after a compaction or restore.",
		       stats.reloads);
}
