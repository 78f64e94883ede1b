// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <sys/param.h>
#include "base/say.h"
#include "gateway/gateway.h"
#include "gateway/net/wire.h"
#include "gateway/refusal.h"
#include "scan.h"
#include "usage.h"

#define TICK_US	  1000000
#define PERIOD_US 30000000
#define KEY_COST  256	/* what a key and its version count, besides their bytes */

/**
 * struct usage - the one measurement
 * @scan: its call also asks for the store's state
 * @sum: of the scan that is running, since @began
 * @used: the result of the last one, if it is @known. That @took so long, and @ended then
 * @revision: the store's when it began; @least: the store's smallest size since
 */
static struct usage {
	struct scan scan;
	struct gateway *gateway;
	uint64_t sum, used;
	uint64_t began, took, ended;
	uint64_t revision, least;
	bool known;
} usage;

static uint64_t usage_now(void)
{
	uint64_t now;

	sd_event_now(usage.gateway->event, CLOCK_MONOTONIC, &now);
	return now;
}

static void usage_judge(uint64_t used)
{
	struct gateway *gateway = usage.gateway;
	const uint64_t quota = gateway->settings.quota;
	const bool over = quota && used > quota;

	if (over && !gateway->over_quota)
		say_warning("the keys below %s exceed the Quota of %" PRIu64 " bytes: writes that add data are refused",
			    gateway->settings.prefix, quota);
	else if (!over && gateway->over_quota)
		say_notice("the keys below %s are within the Quota again", gateway->settings.prefix);
	gateway->over_quota = over;
}

static void usage_add(struct store_call *ask, const struct paxos_result *page)
{
	struct wire_counters *counters = &usage.gateway->wire->counters;
	size_t i;

	(void)ask;
	if (page->error) {
		usage.known = false;
		return;
	}
	for (i = 0; i < page->n_pairs; i++)
		usage.sum += KEY_COST + usage.scan.space.length + page->pairs[i].key.length +
			     page->pairs[i].value.length;
	if (page->more && page->n_pairs) {
		/* A fast writer could stay ahead of this scan until the store is full. */
		if (usage.sum > usage.gateway->settings.quota)
			usage_judge(usage.sum);
		/* Not at one revision: that might be compacted, and the sum need not be exact. */
		scan_resume(&usage.scan, 0, page->pairs[page->n_pairs - 1].key);
		return;
	}
	usage.used = usage.sum;
	usage.known = true;
	usage.ended = usage_now();
	usage.took = usage.ended - usage.began;
	usage_judge(usage.used);
	__atomic_store_n(&counters->store_used, usage.used, __ATOMIC_RELAXED);
	__atomic_store_n(&counters->store_measured, 1, __ATOMIC_RELEASE);
}

/* @growth: of the whole store, whoever has caused it. The warning needs a figure early. */
static bool usage_outdated(uint64_t growth)
{
	const uint64_t quota = usage.gateway->settings.quota, age = usage_now() - usage.ended;

	if (usage.gateway->over_quota)
		return age >= 10 * usage.took;
	return age >= MAX(PERIOD_US, 100 * usage.took) ||
	       (quota && growth > MAX((quota - usage.used) / 4, quota / 64));
}

/* In a small store, the headroom begins before the agent's warning does. */
static void usage_measure_room(uint64_t size, uint64_t limit)
{
	const uint64_t headroom = usage.gateway->headroom;
	static struct gauge gauge;

	if (headroom)
		refusal_gauge(&gauge, LIMIT_STORE_SIZE)->used =
			limit > headroom ? (double)size / (limit - headroom) : 1;
}

static void usage_consider(struct store_call *ask, const struct paxos_result *answer)
{
	const uint64_t size = answer->info.automatic ? answer->info.live : answer->info.used;

	(void)ask;
	if (answer->error)
		return;
	usage_measure_room(size, answer->info.limit);
	usage.least = MIN(usage.least, size);
	if (usage.known &&
	    (answer->revision == usage.revision || !usage_outdated(size - usage.least)))
		return;
	usage.revision = answer->revision;
	usage.least = size;
	usage.sum = 0;
	usage.began = usage_now();
	scan_start(&usage.scan, usage.gateway->store, usage_add);
}

static void usage_look(void)
{
	if (!usage.scan.ask.asked)
		store_ask_op(usage.gateway->store, &usage.scan.ask, PAXOS_OP_INFO, usage_consider);
}

/* So that paxosd can warn. Repeated, because the kernel forgets it when the member rejoins. */
static void usage_announce(const struct gateway *gateway)
{
	store_tell(gateway->store, &(struct paxos_request){
		.op = PAXOS_OP_QUOTA, .flags = PAXOS_F_PREFIX,
		.key = paxos_string(gateway->settings.prefix), .number = gateway->settings.quota,
		.ttl = usage.used,
	});
}

static int usage_tick(sd_event_source *source, uint64_t usec, void *context)
{
	const struct gateway *gateway = context;

	(void)usec;
	if (gateway->settings.quota)
		usage_announce(gateway);
	if (gateway->settings.quota ||
	    __atomic_load_n(&gateway->wire->counters.scraped, __ATOMIC_RELAXED))
		usage_look();
	sd_event_source_set_time_relative(source, TICK_US);
	return sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
}

int usage_start(struct gateway *gateway)
{
	static const struct bytes all = { .at = (const uint8_t *)"", .length = 1 };

	usage = (struct usage){ .gateway = gateway, .scan.purpose = READ_REPLICA };
	scan_set_range(&usage.scan, gateway, &all, &all);
	gateway->wire->counters.store_quota = gateway->settings.quota;
	gateway->has_grown = usage_look;
	/* The loop owns the timer. */
	return sd_event_add_time_relative(gateway->event, NULL, CLOCK_MONOTONIC, 0, 1000,
					  usage_tick, gateway);
}
