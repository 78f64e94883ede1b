// SPDX-License-Identifier: GPL-2.0
#include <sys/param.h>
#include "client.h"
#include "feed.h"
#include "survey.h"

#define TICK_US	 1000000
#define PAUSE_US 30000000	/* so that one stalled scan does not hold up the next for long */
#define WANTED_US 600000000	/* scans go on for so long after a question */

/**
 * struct survey - the one measurement
 * @sum: of the scan that @began at the feed's @revision
 * @result: of the last complete one, if it is @known
 * @due: no scan begins earlier
 * @asked: when the result was last wanted
 */
static struct survey {
	struct scan scan;
	struct survey_result sum, result;
	uint64_t began, revision, due, asked;
	bool started, pending, known;
} survey;

static void survey_release(void)
{
	if (!survey.pending)
		return;
	survey.pending = false;
	feed_pump();
}

static void survey_add(const struct paxos_pair *pair)
{
	struct node node = { 0 };
	uint8_t room[PATH_MOST];

	survey.sum.sessions += bytes_begin(from_store(pair->key), BYTES(LAYOUT_SESSION));
	if (layout_part(pair->key) != PART_DATA)
		return;
	layout_read(&node, pair);
	survey.sum.ephemerals += !!pair->lease;
	survey.sum.bytes += layout_path(room, pair->key).length + node.data.length;
}

static void survey_take(struct store_call *ask, const struct paxos_result *page)
{
	const uint64_t now = gateway_now(), took = now - survey.began;
	size_t i;

	(void)ask;
	for (i = 0; i < page->n_pairs; i++)
		survey_add(&page->pairs[i]);
	if (!page->error && page->more && page->n_pairs) {
		/* Each page is of the latest revision, so that compaction cannot overtake it. */
		scan_resume(&survey.scan, 0, page->pairs[page->n_pairs - 1].key);
		return;
	}
	survey.result = survey.sum;
	survey.known = !page->error;
	if (survey.known)
		survey.due = now + MAX(10 * took, MIN(100 * took, PAUSE_US));
	survey_release();
}

static void survey_begin(struct gateway *gateway)
{
	static const struct bytes all = { .at = (const uint8_t *)"", .length = 1 };

	survey.sum = (struct survey_result){ 0 };
	survey.began = gateway_now();
	survey.revision = feed_revision();
	survey.scan = (struct scan){ .purpose = READ_REPLICA };
	scan_set_range(&survey.scan, gateway, &all, &all);
	scan_start(&survey.scan, gateway->store, survey_take);
}

static int survey_tick(sd_event_source *source, uint64_t usec, void *gateway)
{
	survey_release();
	if (!survey.scan.ask.asked && usec >= survey.due && usec < survey.asked + WANTED_US &&
	    (!survey.known || survey.revision != feed_revision()))
		survey_begin(gateway);
	sd_event_source_set_time_relative(source, TICK_US);
	return sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
}

bool survey_pending(struct gateway *gateway)
{
	survey.asked = gateway_now();
	/* The loop owns the timer. */
	if (!survey.started && sd_event_add_time_relative(gateway->event, NULL, CLOCK_MONOTONIC,
							  TICK_US, 0, survey_tick, gateway) >= 0) {
		survey.started = true;
		survey.pending = true;
		survey_begin(gateway);
	}
	return survey.pending;
}

const struct survey_result *survey_result(void)
{
	return survey.known ? &survey.result : NULL;
}
