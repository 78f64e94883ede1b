// SPDX-License-Identifier: GPL-2.0
#include "base/metrics.h"
#include "base/say.h"
#include "gateway/refusal.h"
#include "stats.h"

#define QUIET_US 60000000
#define STORE_FULL "the store is full: delete nodes, or raise its limit with paxosctl kv limit"

struct stats stats;

/* In microseconds. */
static const uint64_t bounds[STATS_BUCKETS] = {
	100, 250, 500, 1000, 2500, 5000, 10000, 25000, 100000, 250000, 1000000, 5000000,
};

/* Those without a text are routine. */
static const struct {
	const char *label, *text;
} drops[DROPS] = {
	[DROP_MALFORMED] = { "malformed", "it sent a malformed request" },
	[DROP_OVERSIZED] = { "oversized",
		"it sent a request above MaxRequestSize (by default, of 1 MiB or more), TLS, or another protocol" },
	[DROP_SASL] = { "sasl", "its SASL login has failed" },
	[DROP_AHEAD] = { "ahead",
		"it has seen a later zxid than this group has: restart the client" },
	[DROP_EXPIRED] = { "expired", NULL },
	[DROP_MOVED] = { "moved", NULL },
	[DROP_SLOW] = { "slow", "it does not read its events, or too many of them wait for ACL checks" },
	[DROP_WATCHES] = { "watches", "there are too many watches" },
	[DROP_SURPLUS] = { "surplus", "there are too many connections" },
	[DROP_MEMORY] = { "memory", "requests and answers take too much memory" },
	[DROP_STORE] = { "unavailable", "the store is unavailable: see paxosctl status" },
	[DROP_UNKNOWN] = { "unknown_outcome",
		"the outcome of its request is unknown: see paxosctl status" },
	[DROP_FULL] = { "full", STORE_FULL },
	[DROP_COMPACTED] = { "compacted",
		"the store's history was compacted while it was needed: see paxosctl kv history" },
	[DROP_IMPORTING] = { "importing",
		"an import is under way; if it was interrupted, run paxos-zookeeper-import again" },
	[DROP_RULE] = { "rule", NULL },
};

void stats_answer(struct answers *answers, const struct request *request, uint64_t now)
{
	const uint64_t latency = now - request->arrived;
	const unsigned int verb = request->verb - verbs;
	unsigned int bucket = 0;

	answers->verb = request->verb;
	if (request->xid >= 0)
		answers->xid = request->xid;
	answers->time = now;
	answers->last = latency;
	answers->total += latency;
	if (!answers->count++ || latency < answers->shortest)
		answers->shortest = latency;
	if (latency > answers->longest)
		answers->longest = latency;
	while (bucket < STATS_BUCKETS && latency > bounds[bucket])
		bucket++;
	stats.buckets[bucket]++;
	if (!stats.answered++ || latency < stats.shortest)
		stats.shortest = latency;
	if (latency > stats.longest)
		stats.longest = latency;
	stats.latency += latency;
	stats.requests[verb]++;
	stats.errors[verb] += !!request->error;
}

static bool stats_may_say(uint64_t *quiet_until, uint64_t now)
{
	if (now < *quiet_until)
		return false;
	*quiet_until = now + QUIET_US;
	return true;
}

/* LIMITS: the cause is no limit. */
static enum limit stats_limit(enum drop why)
{
	return why == DROP_OVERSIZED ? LIMIT_REQUEST_SIZE :
	       why == DROP_SLOW ? LIMIT_UNREAD :
	       why == DROP_WATCHES ? LIMIT_WATCHES :
	       why == DROP_SURPLUS ? LIMIT_CONNECTIONS :
	       why == DROP_MEMORY ? LIMIT_REQUEST_MEMORY : LIMITS;
}

void stats_drop(enum drop why, const char *text, const union address *address, uint64_t now)
{
	static uint64_t quiet_until[DROPS];
	char name[ADDRESS_NAME_SIZE];

	text = text ?: drops[why].text;
	stats.drops[why]++;
	if (stats_limit(why) != LIMITS)
		refusal_note(stats_limit(why));
	if (text && stats_may_say(&quiet_until[why], now))
		say_warning("disconnecting %s: %s",
			    address->any.sa_family ? address_name(address, name) : "a local client",
			    text);
}

static uint64_t stats_read(const uint64_t *counter)
{
	return __atomic_load_n(counter, __ATOMIC_RELAXED);
}

static void stats_by_verb(struct metrics_page *page, const char *name, const char *help,
			  const uint64_t *counters)
{
	unsigned int i;

	metrics_family(page, name, "counter", help);
	for (i = 0; i < VERBS; i++) {
		metrics_label(page, "request", "%s", verbs[i].name);
		metrics_integer(page, stats_read(&counters[i]));
	}
}

static void stats_latency(struct metrics_page *page)
{
	uint64_t count = 0;
	unsigned int i;

	metrics_family(page, "request_duration_seconds", "histogram",
		       "From decoding a request to queueing its answer.");
	for (i = 0; i < STATS_BUCKETS; i++) {
		count += stats_read(&stats.buckets[i]);
		metrics_bucket(page, bounds[i] / 1e6, count);
	}
	metrics_totals(page, stats_read(&stats.latency) / 1e6,
		       count + stats_read(&stats.buckets[STATS_BUCKETS]));
}

void stats_metrics(struct metrics_page *page, const struct wire_counters *counters)
{
	static const struct {
		const char *name, *type, *help;
		const uint64_t *counter;
	} singles[] = {
		{ "outstanding_requests", "gauge", "Requests that are not answered yet.",
		  &stats.outstanding },
		{ "sessions_created_total", "counter", "Sessions that were created here.",
		  &stats.opened },
		{ "sessions_rejected_total", "counter",
		  "Clients that were told that their session has expired.", &stats.expired },
		{ "watches", "gauge", "Watches that are set here.", &stats.watches },
		{ "events_total", "counter", "Watch events that were sent.", &stats.events },
		{ "writes_resent_total", "counter",
		  "Writes that were sent again because they came out of turn, or an ACL or the session changed.",
		  &stats.resent },
		{ "writes_no_space_total", "counter", "Writes that found the store full.",
		  &stats.full },
		{ "nodes_reaped_total", "counter",
		  "Containers and TTL nodes that this gateway has deleted.", &stats.reaped },
	};
	const uint64_t nodes = stats_read(&stats.nodes);
	unsigned int i;

	(void)counters;
	stats_by_verb(page, "requests_total", "Requests that were answered.", stats.requests);
	stats_by_verb(page, "request_errors_total",
		      "Requests that were answered with an error, such as NoNode.", stats.errors);
	stats_latency(page);
	for (i = 0; i < sizeof(singles) / sizeof(singles[0]); i++)
		metrics_single(page, singles[i].name, singles[i].type, singles[i].help,
			       stats_read(singles[i].counter));
	if (nodes)
		metrics_single(page, "nodes", "gauge", "Nodes in the tree.", nodes);
	metrics_family(page, "disconnects_total", "counter",
		       "Connections that the gateway has ended, by cause.");
	for (i = 0; i < DROPS; i++) {
		metrics_label(page, "cause", "%s", drops[i].label);
		metrics_integer(page, stats_read(&stats.drops[i]));
	}
}
