/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_REPAIR_SIEVE_H
#define _PAXOSD_REPAIR_SIEVE_H

/*
 * Tells, slot by slot, which chosen values a damaged log still has for certain, and
 * which it has lost: rules 1 and 2 of "Damaged disks" in kmod/core/README.md.
 */

#include "storage/repair/scan.h"

enum sieve_event {
	SIEVE_VALUE,	/* &sieve.record is chosen in the next slot */
	SIEVE_LOST,	/* the slots from &sieve.lost up to &sieve.next are chosen, and lost */
	SIEVE_OTHER,	/* &sieve.record is neither a value, a commit nor a promise */
	SIEVE_END,
	SIEVE_FAILED,	/* see &sieve.scan.wal.error */
};

struct sieve_value;

/**
 * struct sieve - a walk over the chosen slots
 * @reach: of the log so far; a bound on what was lost only unless @unclosed
 * @holes: how many there were
 * @unclosed: no trailer has followed the last one
 * @adrift: no batch has ended since the last one
 * @trailed: there was a trailer
 * @doubt: up to this slot, one without a value may have lost it
 * @next: the slot to report next
 * @settled: slots up to here can be reported
 * @held: values from slot @next on, and up to @highest
 * @waits: the record in @scan has no room there yet
 * @taken: the value of @record, which is valid until the next call
 */
struct sieve {
	struct scan scan;
	struct wal_reach reach;
	uint64_t holes;
	bool unclosed;
	bool adrift;
	bool trailed;
	uint64_t doubt;
	uint64_t next;
	uint64_t settled;
	struct sieve_value **held;
	uint64_t highest;
	bool waits;
	struct sieve_value *taken;
	const struct record *record;
	uint64_t lost;
};

/* Report slots from @slot on, reading from segment @from on. 0 or -1; always close it. */
int sieve_open(struct sieve *sieve, const struct scan_source *source, uint64_t from,
	       uint64_t slot);
void sieve_close(struct sieve *sieve);
enum sieve_event sieve_next(struct sieve *sieve);
/* After SIEVE_END: anything up to @reach may be missing at the end of the log. */
void sieve_bound(struct sieve *sieve, const struct wal_reach *reach);
/* After SIEVE_END: the last value of an open slot, or NULL if it has none for certain. */
const struct record *sieve_vote(const struct sieve *sieve, uint64_t slot);

#endif
