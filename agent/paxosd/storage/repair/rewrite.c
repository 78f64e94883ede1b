// SPDX-License-Identifier: GPL-2.0
/*
 * Writes the repaired log, in the ordinary format: a session, the base, one value for
 * each chosen slot, the open slots, and the promise. Its records are numbered anew. Only
 * the last lsn means something to the kernel and the witnesses, and that one stays.
 */

#include <endian.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include "base/crc.h"
#include "base/wrong.h"
#include "snapshot/configuration.h"
#include "snapshot/flush.h"
#include "storage/repair/mend.h"
#include "storage/repair/swap.h"
#include "storage/wal/summary.h"
#include "storage/wal/trim.h"
#include "sync/repair/bound.h"

#define BATCH_BYTES	(256 << 10)
#define RESERVE		4	/* segments, for the log that is in use */

static int failed(struct mend *mend)
{
	return mend_wrong(mend, "%s", mend->log.error);
}

bool mend_has_room(const struct mend *mend)
{
	return flush_room(mend->source.log->directory) >= (1 + RESERVE) * mend->limits.segment;
}

static int write_batch(struct mend *mend)
{
	struct wal_base *checkpoint = &mend->checkpoint;
	struct wal *log = &mend->log;

	if (!wal_turns(log))
		return wal_commit(log) ? failed(mend) : 0;
	if (mend->source.index && !mend_has_room(mend))
		return mend_wrong(mend, "%s has no room for a copy of the log",
				  mend->source.log->path);
	/* Later checksums are not those of a log with no-ops in it. */
	if (checkpoint->slot > mend->base.slot && !mend->altered &&
	    wal_checkpoint(log, checkpoint->slot, checkpoint->bytes, checkpoint->length))
		return failed(mend);
	checkpoint->slot = 0;
	return wal_commit(log) ? failed(mend) : 0;
}

/* Add a record of the kernel's, with at least the next lsn. */
static int add(struct mend *mend, struct record record, uint64_t lsn)
{
	struct wal *log = &mend->log;

	if (log->filled >= BATCH_BYTES && write_batch(mend))
		return -1;
	record.lsn = MAX(lsn, log->reach.lsn + 1);
	return wal_add(log, &record) ? failed(mend) : 0;
}

static int add_commit(struct mend *mend)
{
	if (mend->commit == mend->slot)
		return 0;
	mend->commit = mend->slot;
	mend->bytes = 0;
	return add(mend, (struct record){ .type = PAXOS_NL_RECORD_COMMIT, .slot = mend->slot }, 0);
}

/*
 * A checkpoint may be ahead of the log, and is true only once the copy has reached
 * it. If a recovery comes first, or a hole that may have held one, it is void.
 */
static void reach_checkpoint(struct mend *mend)
{
	if (mend->ahead_holes != mend->copy.holes)
		mend->ahead.slot = 0;
	if (!mend->ahead.slot || mend->ahead.slot > mend->slot)
		return;
	mend->checkpoint = mend->ahead;
	mend->ahead.slot = 0;
}

/* Commits are rare, so that the new log needs no more lsns than the old one had. */
static int add_chosen(struct mend *mend, const struct record *record)
{
	if (add(mend, *record, 0))
		return -1;
	mend->slot = record->slot;
	reach_checkpoint(mend);
	mend->bytes += sizeof(*record) + record->length;
	if (mend->slot - mend->commit < mend->limits.slots / 2 &&
	    mend->bytes < mend->limits.bytes / 4)
		return 0;
	return add_commit(mend);
}

/* Read the value that was given for @slot. @bytes has room for any. */
static bool unspool(struct mend *mend, uint64_t slot, struct record *record, uint8_t *bytes)
{
	uint32_t crc;

	do {
		if (!fread(record, sizeof(*record), 1, mend->spool) ||
		    record->length > PAXOS_NL_VALUE_MAX ||
		    fread(bytes, 1, record->length, mend->spool) != record->length ||
		    !fread(&crc, sizeof(crc), 1, mend->spool) ||
		    crc != crc32c(crc32c(~0U, record, sizeof(*record)), bytes, record->length))
			return false;
	} while (record->slot < slot);
	record->value = bytes;
	return record->slot == slot;
}

static int add_lost(struct mend *mend, uint64_t slot, bool chosen)
{
	uint8_t bytes[PAXOS_NL_VALUE_MAX];
	struct record record;

	if (mend->limits.salvages) {
		record = (struct record){ .type = PAXOS_NL_RECORD_ACCEPT, .slot = slot,
					  .ballot = 1 << 8 | mend->log.identity.member };
		mend->altered = true;
	} else if (!unspool(mend, slot, &record, bytes)) {
		return mend_wrong(mend, "%s: slot %" PRIu64 " was damaged during the repair",
				  mend->source.log->path, slot);
	}
	/* Rule 4. */
	record.ballot = MAX(record.ballot, mend->survey.reach.voted);
	return chosen ? add_chosen(mend, &record) : add(mend, record, 0);
}

static int open_log(struct mend *mend, struct wal *log, struct wal_index *index)
{
	const struct wal *old = mend->source.log;
	char path[PATH_MAX + sizeof(SWAP_STAGING) + 1];

	snprintf(path, sizeof(path), "%s/%s", old->path, SWAP_STAGING);
	wal_init(log, &old->identity, path, mend->staging);
	log->size = mend->limits.segment;
	log->index = index;
	return wal_open(log);
}

static int create_log(struct mend *mend)
{
	struct wal *log = &mend->log;
	struct wal_durable durable;

	if (open_log(mend, log, NULL) != -ENOENT || wal_create(log))
		return -1;
	wal_close(log);
	wal_read_durable(&mend->survey.scan.wal, &durable);
	return open_log(mend, log, &mend->index) || wal_confirm(log, le64toh(durable.lives));
}

/* The lost sessions may include the leap that an earlier repair made. */
static uint64_t last_incarnation(const struct mend *mend)
{
	const uint64_t known = mend->survey.reach.incarnation;
	uint64_t trimmed;

	if (!mend->bounded || mend->limits.runs)
		return known;
	trimmed = configuration_checkpoint_life(mend->base.bytes, mend->base.length,
						mend->source.log->identity.member);
	return MAX(known, MAX(trimmed, mend->proposed) + SESSIONS_LOST);
}

static int begin(struct mend *mend)
{
	const struct wal_reach *reach = &mend->survey.reach;
	const struct scan *surveyed = &mend->survey.scan;
	const struct wal_base *base = &mend->base;
	const struct record recovery = { .type = WAL_RECOVERY, .length = sizeof(mend->recovery),
					 .value = &mend->recovery };
	struct scan_source source = mend->source;
	struct wal *log = &mend->log;

	if (mend_stage(mend))
		return -1;
	if (fseek(mend->spool, 0, SEEK_SET))
		return mend_wrong(mend, "%s/%s: cannot write: %s", source.log->path, SWAP_STAGING,
				  strerror(errno));
	source.found = NULL;
	if (sieve_open(&mend->copy, &source, 0, base->slot + 1))
		return mend_wrong(mend, "%s", mend->copy.scan.wal.error);
	/* The bound belongs where the survey ended. */
	mend->copy.scan.last = surveyed->last;
	mend->copy.scan.end = surveyed->end;
	if (create_log(mend))
		return failed(mend);
	log->reach.promised = reach->promised;
	log->reach.rewritten = MAX(reach->lsn, reach->rewritten + 1);
	log->reach.doubtful = reach->doubtful;
	log->doubtful = reach->doubtful;
	log->first = mend->first;
	log->recovery = mend->recovery;
	if ((mend->recovery.time && wal_add(log, &recovery)) ||
	    (reach->incarnation && wal_session(log, reach->instance, last_incarnation(mend))))
		return failed(mend);
	mend->slot = base->slot;
	mend->commit = base->slot;
	if (!base->slot)
		return 0;
	return add(mend, (struct record){ .type = PAXOS_NL_RECORD_TRIM, .slot = base->slot,
					  .length = base->length, .value = base->bytes }, 0);
}

static int copy_other(struct mend *mend, const struct record *record)
{
	const struct wal_checkpoint *checkpoint = record->value;

	if (record->type == PAXOS_NL_RECORD_TRIM && record->slot > mend->base.slot)
		return mend_wrong(mend, "the member has skipped slots during the repair");
	if (record->type == PAXOS_NL_RECORD_CONFIG)
		mend_note_config(mend, record);
	if (record->type == WAL_RECOVERY)
		mend->ahead.slot = 0;
	if (record->type != WAL_CHECKPOINT || record->length < sizeof(*checkpoint) ||
	    checkpoint->floor || mend->ahead.slot)
		return 0;
	mend->ahead.slot = record->slot;
	mend->ahead.length = record->length - sizeof(*checkpoint);
	memcpy(mend->ahead.bytes, checkpoint + 1, mend->ahead.length);
	mend->ahead_holes = mend->copy.holes;
	reach_checkpoint(mend);
	return 0;
}

static int copy(struct mend *mend)
{
	struct sieve *sieve = &mend->copy;
	uint64_t slot;
	int result = 0;

	while (!result) {
		switch (sieve_next(sieve)) {
		case SIEVE_VALUE:
			result = add_chosen(mend, sieve->record);
			break;
		case SIEVE_LOST:
			for (slot = sieve->lost; slot < sieve->next && !result; slot++)
				result = add_lost(mend, slot, true);
			break;
		case SIEVE_OTHER:
			result = copy_other(mend, sieve->record);
			break;
		case SIEVE_END:
			return 0;
		case SIEVE_FAILED:
			return mend_wrong(mend, "%s", sieve->scan.wal.error);
		}
	}
	return result;
}

int mend_copy(struct mend *mend)
{
	if (mend->copy.held)
		return scan_extend(&mend->copy.scan) ?
		       mend_wrong(mend, "%s", mend->copy.scan.wal.error) : copy(mend);
	if (begin(mend) || copy(mend))
		return -1;
	if (mend->bounded)
		sieve_bound(&mend->copy, &mend->bound);
	return copy(mend);
}

int mend_check(struct mend *mend)
{
	struct wal again;
	int result;

	if (mend->log.filled && write_batch(mend))
		return -1;
	result = open_log(mend, &again, NULL);
	if (result || again.end.lsn != mend->log.end.lsn)
		result = mend_wrong(mend, "the repaired log cannot be read back: %s", again.error);
	wal_close(&again);
	return result;
}

static int add_open(struct mend *mend)
{
	const struct sieve *sieve = &mend->copy;
	const struct record *vote;
	uint64_t slot;

	for (slot = sieve->next; slot <= sieve->reach.highest; slot++) {
		vote = sieve_vote(sieve, slot);
		if (vote ? add(mend, *vote, 0) :
			   slot <= sieve->doubt && add_lost(mend, slot, false))
			return -1;
	}
	return 0;
}

/* Rule 5. */
static int add_promise(struct mend *mend)
{
	const struct wal_reach *reach = &mend->copy.reach;
	const bool exceeds = mend->log.reach.lsn >= reach->lsn;
	const struct record promise = {
		.type = PAXOS_NL_RECORD_PROMISE,
		.ballot = MAX(reach->promised, mend->log.reach.promised),
		/* Witnesses are to judge the log by what it had, not by its new records. */
		.slot = reach->doubtful ?: exceeds ? reach->lsn + 1 : 0,
	};

	if (!reach->lsn && !mend->log.reach.lsn)
		return 0;
	if (exceeds && mend->limits.runs)
		return mend_wrong(mend, "the repaired log has more records than the kernel expects: restart the host");
	return add(mend, promise, reach->lsn);
}

int mend_finish(struct mend *mend)
{
	const uint64_t slots = mend->limits.slots;

	if (mend->copy.unclosed && !mend->limits.salvages)
		return mend_wrong(mend, "%s: the end of the log was damaged during the repair",
				  mend->source.log->path);
	/* An older file may have taken the place of the one that the agent writes to. */
	if (mend->source.index && mend->copy.reach.lsn < mend->source.log->end.lsn)
		return mend_wrong(mend, "%s lacks the last records that were written",
				  mend->source.log->path);
	/* From this record, a later repair or a salvage knows the members. */
	if (add_commit(mend) ||
	    (mend->config.slot > mend->base.slot && add(mend, mend->config, 0)) ||
	    add_open(mend) || add_promise(mend) || (mend->log.filled && write_batch(mend)))
		return -1;
	/* It only saves the next start some time. */
	wal_summary_keep(&mend->log, mend->commit > slots ? mend->commit - slots : 0);
	wal_close(&mend->log);
	return mend->log.failed ? mend_wrong(mend, "%s: cannot sync", mend->log.path) : 0;
}
