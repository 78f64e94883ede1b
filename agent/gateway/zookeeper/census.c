// SPDX-License-Identifier: GPL-2.0
#include "census.h"
#include "feed.h"
#include "stats.h"

/* @count: those that the scan has found so far, and the changes since its revision */
static struct {
	struct scan scan;
	struct store_call zxid;
	enum { CENSUS_NONE, CENSUS_COUNTS, CENSUS_DONE } state;
	int64_t count;
} census;

void census_add(int nodes)
{
	census.count += nodes;
	/* The first session will find the built-in nodes. */
	if (census.state == CENSUS_DONE)
		stats.nodes = census.count ?: LAYOUT_BUILTINS;
}

void census_forget(void)
{
	scan_stop(&census.scan);
	census.state = CENSUS_NONE;
	stats.nodes = 0;
}

static void census_done(int error)
{
	census.state = error ? CENSUS_NONE : CENSUS_DONE;
	census_add(0);
	feed_pump();
}

static void census_take(struct store_call *ask, const struct paxos_result *page)
{
	size_t i;

	(void)ask;
	for (i = 0; i < page->n_pairs; i++)
		census.count += layout_part(page->pairs[i].key) == PART_DATA;
	if (!scan_next(&census.scan, page))
		census_done(page->error);
}

/* Sessions read that key, too, but srvr may come before the first one. */
static void census_take_zxid(struct store_call *ask, const struct paxos_result *answer)
{
	(void)ask;
	if (!answer->error && answer->n_pairs)
		layout_set_zxid(answer->pairs->version);
}

void census_start(struct gateway *gateway, uint64_t revision)
{
	struct paxos_request get;

	if (census.state != CENSUS_NONE)
		return;
	census.count = 0;
	/* The store is empty, and a scan of revision 0 would read a later one. */
	if (!revision) {
		census_done(0);
		return;
	}
	census.state = CENSUS_COUNTS;
	get = space_read(gateway);
	get.key = paxos_string(LAYOUT_ZXID);
	if (!census.zxid.asked)
		store_read(gateway->store, &census.zxid, READ_FOLLOW_UP, &get, census_take_zxid);
	census.scan = (struct scan){ .purpose = READ_FOLLOW_UP, .revision = revision };
	scan_set(&census.scan, gateway, PAXOS_F_PREFIX | PAXOS_F_KEYS, paxos_string(LAYOUT_TREE),
		 paxos_string(""));
	scan_start(&census.scan, gateway->store, census_take);
}
