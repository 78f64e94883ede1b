// SPDX-License-Identifier: GPL-2.0
#include "census.h"
#include "feed.h"
#include "look.h"

/* @count: those that the scan has found so far, and the changes since its revision */
static struct {
	struct scan scan;
	enum { CENSUS_NONE, CENSUS_COUNTS, CENSUS_DONE } state;
	int64_t count;
	uint64_t shown;
} census;

uint64_t census_nodes(void)
{
	return __atomic_load_n(&census.shown, __ATOMIC_RELAXED);
}

void census_add(int nodes)
{
	census.count += nodes;
	/* The first session will find the built-in nodes. */
	if (census.state == CENSUS_DONE)
		census.shown = census.count ?: LAYOUT_BUILTINS;
}

void census_forget(void)
{
	scan_end(&census.scan);
	census.state = CENSUS_NONE;
	census.shown = 0;
}

static bool census_visit(struct scan *scan, const struct paxos_pair *pair)
{
	(void)scan;
	census.count += layout_part(pair->key) == PART_DATA;
	return true;
}

static void census_done(struct scan *scan, int error)
{
	scan_end(scan);
	census.state = error ? CENSUS_NONE : CENSUS_DONE;
	census_add(0);
	feed_pump();
}

void census_start(struct gateway *gateway, uint64_t revision)
{
	if (census.state != CENSUS_NONE)
		return;
	census.count = 0;
	census.scan = (struct scan){
		.gateway = gateway, .revision = revision,
		.visit = census_visit, .done = census_done,
	};
	/* The store is empty, and a scan of revision 0 would read a later one. */
	if (!revision)
		census_done(&census.scan, 0);
	else if (scan_start(&census.scan, paxos_string(LAYOUT_TREE)))
		census.state = CENSUS_COUNTS;
}
