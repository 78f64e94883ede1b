// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include "base/wrong.h"
#include "storage/repair/sieve.h"

/* No kernel accepts a slot that is further above its commit. */
#define AHEAD PAXOS_NL_LOG_SIZE_MAX

/* @holes: how many preceded it. */
struct sieve_value {
	struct record record;
	uint64_t holes;
	uint8_t bytes[];
};

int sieve_open(struct sieve *sieve, const struct scan_source *source, uint64_t from,
	       uint64_t slot)
{
	memset(sieve, 0, sizeof(*sieve));
	sieve->next = slot;
	if (scan_open(&sieve->scan, source, from))
		return -1;
	sieve->unclosed = sieve->scan.first > 1;
	sieve->held = calloc(AHEAD, sizeof(*sieve->held));
	return sieve->held ? 0 : wal_wrong(&sieve->scan.wal, "out of memory");
}

static void drop(struct sieve *sieve, uint64_t slot)
{
	free(sieve->held[slot % AHEAD]);
	sieve->held[slot % AHEAD] = NULL;
}

static void drop_up_to(struct sieve *sieve, uint64_t last)
{
	uint64_t slot;

	for (slot = sieve->next; slot <= MIN(last, sieve->highest); slot++)
		drop(sieve, slot);
}

void sieve_close(struct sieve *sieve)
{
	if (sieve->held)
		drop_up_to(sieve, sieve->highest);
	free(sieve->held);
	free(sieve->taken);
	sieve->held = NULL;
	sieve->taken = NULL;
	scan_close(&sieve->scan);
}

static int hold(struct sieve *sieve, const struct record *record)
{
	struct sieve_value *value = malloc(sizeof(*value) + record->length);

	if (!value)
		return wal_wrong(&sieve->scan.wal, "out of memory");
	value->record = *record;
	value->record.value = memcpy(value->bytes, record->value, record->length);
	value->holes = sieve->holes;
	drop(sieve, record->slot);
	sieve->held[record->slot % AHEAD] = value;
	sieve->highest = MAX(sieve->highest, record->slot);
	return 0;
}

const struct record *sieve_vote(const struct sieve *sieve, uint64_t slot)
{
	const struct sieve_value *value = sieve->held[slot % AHEAD];

	if (!value || value->record.slot != slot ||
	    (sieve->unclosed && value->holes != sieve->holes))
		return NULL;
	return &value->record;
}

/* Keep the values from before the last hole that nothing in a hole has replaced. */
static void close_holes(struct sieve *sieve, const struct wal_reach *reach)
{
	/* Someone has put back a file from before a repair: its lsns do not compare. */
	const bool mixed = sieve->trailed && reach->rewritten != sieve->reach.rewritten;
	const struct sieve_value *value;
	uint64_t slot;

	for (slot = sieve->next; slot <= sieve->highest; slot++) {
		value = sieve->held[slot % AHEAD];
		if (value && value->holes != sieve->holes &&
		    (mixed || value->record.lsn < reach->repeated))
			drop(sieve, slot);
	}
	sieve->doubt = MAX(sieve->reach.highest, reach->highest);
	sieve->unclosed = false;
}

static uint64_t implied_commit(const struct sieve *sieve)
{
	return MAX(sieve->reach.highest, AHEAD) - AHEAD;
}

static void take_trailer(struct sieve *sieve, const struct wal_reach *reach)
{
	if (sieve->unclosed)
		close_holes(sieve, reach);
	wal_reach_merge(&sieve->reach, reach);
	sieve->reach.commit = MAX(sieve->reach.commit, implied_commit(sieve));
	sieve->trailed = true;
	sieve->adrift = false;
	sieve->settled = sieve->reach.commit;
}

static void take_hole(struct sieve *sieve)
{
	sieve->holes++;
	sieve->adrift = true;
	sieve->unclosed = true;
}

void sieve_bound(struct sieve *sieve, const struct wal_reach *reach)
{
	struct wal_reach bound = *reach;

	bound.repeated = UINT64_MAX;
	bound.rewritten = sieve->reach.rewritten;
	take_hole(sieve);
	take_trailer(sieve, &bound);
	sieve->scan.unclosed = false;
	/* A batch of an older file may reach further, over what is yet to be written. */
	sieve->scan.at = MIN(sieve->scan.at, sieve->scan.limit);
}

/* Returns whether the caller is to get it. */
static bool take_record(struct sieve *sieve, const struct record *record)
{
	const uint64_t commit = sieve->reach.commit;

	wal_reach_note(&sieve->reach, record);
	/* It may belong to a later batch, and follow values that are yet to come. */
	if (sieve->adrift)
		sieve->reach.commit = MAX(commit, implied_commit(sieve));
	switch (record->type) {
	case PAXOS_NL_RECORD_ACCEPT:
		sieve->waits = record->slot >= sieve->next;
		if (sieve->waits && record->slot - sieve->next >= AHEAD) {
			sieve->settled = record->slot - AHEAD;
			sieve->reach.commit = MAX(sieve->reach.commit, sieve->settled);
		}
		return false;
	case PAXOS_NL_RECORD_COMMIT:
		/* Else the trailer of this batch may still vouch for some values. */
		if (!sieve->unclosed)
			sieve->settled = sieve->reach.commit;
		return false;
	case PAXOS_NL_RECORD_TRIM:
		drop_up_to(sieve, record->slot);
		return true;
	}
	return record->type != PAXOS_NL_RECORD_PROMISE;
}

static enum sieve_event report(struct sieve *sieve)
{
	sieve->record = sieve_vote(sieve, sieve->next);
	if (sieve->record) {
		sieve->taken = sieve->held[sieve->next % AHEAD];
		sieve->held[sieve->next++ % AHEAD] = NULL;
		return SIEVE_VALUE;
	}
	sieve->lost = sieve->next;
	while (sieve->next <= MIN(sieve->settled, sieve->highest) &&
	       !sieve_vote(sieve, sieve->next))
		drop(sieve, sieve->next++);
	if (sieve->next > sieve->highest)
		sieve->next = sieve->settled + 1;
	return SIEVE_LOST;
}

enum sieve_event sieve_next(struct sieve *sieve)
{
	struct scan *scan = &sieve->scan;

	free(sieve->taken);
	sieve->taken = NULL;
	while (sieve->next > sieve->settled) {
		if (sieve->waits && hold(sieve, &scan->record))
			return SIEVE_FAILED;
		sieve->waits = false;
		switch (scan_next(scan)) {
		case SCAN_RECORD:
			sieve->record = &scan->record;
			if (take_record(sieve, &scan->record))
				return SIEVE_OTHER;
			break;
		case SCAN_TRAILER:
			take_trailer(sieve, &scan->reach);
			break;
		case SCAN_HOLE:
			take_hole(sieve);
			break;
		case SCAN_BATCH:
			sieve->adrift = false;
			sieve->settled = sieve->reach.commit;
			break;
		case SCAN_END:
			sieve->settled = sieve->reach.commit;
			if (sieve->next > sieve->settled)
				return SIEVE_END;
			break;
		case SCAN_FAILED:
			return SIEVE_FAILED;
		}
		/* No slot could follow it. */
		if (MAX(sieve->reach.highest, sieve->reach.commit) == UINT64_MAX) {
			wal_wrong(&scan->wal, "%s has an invalid slot", scan->wal.path);
			return SIEVE_FAILED;
		}
	}
	return report(sieve);
}
