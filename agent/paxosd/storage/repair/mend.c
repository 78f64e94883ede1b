// SPDX-License-Identifier: GPL-2.0
/* Finds out what a log has lost, and collects it. rewrite.c writes the new log. */

#include <endian.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>
#include "base/crc.h"
#include "base/wrong.h"
#include "storage/repair/mend.h"
#include "storage/repair/swap.h"

#define SPOOL "values"

struct mend *mend_new(const struct scan_source *source, const struct mend_limits *limits)
{
	struct mend *mend = calloc(1, sizeof(*mend));

	if (!mend)
		return NULL;
	mend->source = *source;
	mend->limits = *limits;
	mend->floor = 1;
	mend->staging = -1;
	wal_init(&mend->log, &source->log->identity, "", -1);
	wal_index_init(&mend->index);
	return mend;
}

void mend_free(struct mend *mend)
{
	if (!mend)
		return;
	sieve_close(&mend->survey);
	sieve_close(&mend->copy);
	wal_close(&mend->log);
	wal_index_free(&mend->index);
	if (mend->spool)
		fclose(mend->spool);
	if (mend->staging >= 0) {
		close(mend->staging);
		/* If it stays, the next start removes it. */
		swap_discard(mend->source.log->directory);
	}
	free(mend->lost);
	free(mend);
}

void mend_leap(struct mend *mend, uint64_t slot, const void *bytes, uint32_t length)
{
	if (slot <= mend->base.slot || length > sizeof(mend->base.bytes))
		return;
	mend->base.slot = slot;
	mend->base.length = length;
	memcpy(mend->base.bytes, bytes, length);
}

void mend_note_config(struct mend *mend, const struct record *record)
{
	if (record->slot < mend->config.slot)
		return;
	mend->config = *record;
	mend->config.value = memcpy(mend->config_bytes, record->value, record->length);
}

static int note_other(struct mend *mend, const struct record *record)
{
	const struct wal_checkpoint *checkpoint = record->value;
	const struct wal_recovery *recovery = record->value;

	if ((record->type == WAL_SESSION || record->type == WAL_CHECKPOINT) && record->incarnation)
		mend->first = (struct wal_first){ record->incarnation, record->kind,
						  record->origin };
	switch (record->type) {
	case WAL_SESSION:
		return 0;
	case WAL_CHECKPOINT:
		if (record->length < sizeof(*checkpoint))
			break;
		if (checkpoint->floor)
			mend_leap(mend, record->slot, checkpoint + 1,
				  record->length - sizeof(*checkpoint));
		mend->floor = MAX(mend->floor, le64toh(checkpoint->floor));
		return 0;
	case WAL_RECOVERY:
		if (record->length != sizeof(mend->recovery))
			break;
		/* An earlier one must not pass for the last, if that is lost. */
		if (!memcmp(recovery->cluster, mend->source.log->identity.cluster,
			    PAXOS_CLUSTER_SIZE))
			mend->recovery = *recovery;
		return 0;
	case PAXOS_NL_RECORD_TRIM:
		mend_leap(mend, record->slot, record->value, record->length);
		return 0;
	case PAXOS_NL_RECORD_CONFIG:
		mend_note_config(mend, record);
		return 0;
	}
	return mend_wrong(mend, "%s has an invalid record of type %u", mend->source.log->path,
			  record->type);
}

static void note_origin(struct mend *mend, const struct record *record)
{
	if (record->origin == mend->source.log->identity.member)
		mend->proposed = MAX(mend->proposed, record->incarnation);
}

static int note_lost(struct mend *mend, uint64_t first, uint64_t last)
{
	const size_t n = mend->n_lost;
	struct mend_range *lost = mend->lost;

	if (n && lost[n - 1].last + 1 == first) {
		lost[n - 1].last = last;
		return 0;
	}
	if (!(n & (n - 1)))
		lost = reallocarray(lost, n ? 2 * n : 1, sizeof(*lost));
	if (!lost)
		return mend_wrong(mend, "out of memory");
	mend->lost = lost;
	lost[mend->n_lost++] = (struct mend_range){ first, last };
	return 0;
}

/* Slots that are too high only make a reader begin earlier. */
static void map_segments(struct mend *mend, uint64_t last)
{
	const struct wal_reach *reach = &mend->survey.reach;
	const struct wal_part part = { .end = 2 * WAL_BLOCK, .highest = reach->highest,
				       .commit = reach->commit };

	while (mend->map && mend->mapped < last)
		wal_index_skip(mend->map, ++mend->mapped, &part);
}

static int walk(struct mend *mend)
{
	struct sieve *survey = &mend->survey;
	int result = 0;

	while (!result) {
		switch (sieve_next(survey)) {
		case SIEVE_VALUE:
			note_origin(mend, survey->record);
			break;
		case SIEVE_LOST:
			result = note_lost(mend, survey->lost, survey->next - 1);
			break;
		case SIEVE_OTHER:
			result = note_other(mend, survey->record);
			break;
		case SIEVE_END:
			map_segments(mend, survey->scan.last);
			return 0;
		case SIEVE_FAILED:
			return mend_wrong(mend, "%s", survey->scan.wal.error);
		}
		map_segments(mend, survey->scan.segment.sequence - 1);
	}
	return result;
}

int mend_survey(struct mend *mend)
{
	struct wal_index *index = mend->source.index;
	struct scan *scan = &mend->survey.scan;

	if (mend->survey.held)
		return scan_extend(scan) ? mend_wrong(mend, "%s", scan->wal.error) : walk(mend);
	if (sieve_open(&mend->survey, &mend->source, 0, 1))
		return mend_wrong(mend, "%s", scan->wal.error);
	if (index)
		mend->base.slot = wal_index_begins(index, mend->base.bytes, &mend->base.length);
	mend->mapped = scan->first - 1;
	if (walk(mend))
		return -1;
	if (!index && !scan->strangers && mend->floor < scan->first)
		scan_fault(scan, scan->first - 1, 0, "the file is missing");
	if (mend->map && mend->base.slot)
		wal_index_follows(mend->map, &mend->base);
	return 0;
}

int mend_bound(struct mend *mend, const struct wal_reach *reach)
{
	mend->bound = *reach;
	mend->bounded = true;
	sieve_bound(&mend->survey, reach);
	return walk(mend);
}

uint64_t mend_lost(const struct mend *mend, uint64_t slot, uint64_t *last)
{
	const struct sieve *survey = &mend->survey;
	const uint64_t doubt = survey->unclosed ? survey->reach.highest : survey->doubt;
	size_t low = 0, high = mend->n_lost, middle;

	slot = MAX(slot, MAX(mend->given, mend->base.slot) + 1);
	while (low < high) {
		middle = low + (high - low) / 2;
		if (mend->lost[middle].last < slot)
			low = middle + 1;
		else
			high = middle;
	}
	if (low < mend->n_lost) {
		*last = mend->lost[low].last;
		return MAX(slot, mend->lost[low].first);
	}
	for (slot = MAX(slot, survey->next); slot <= doubt && sieve_vote(survey, slot);)
		slot++;
	for (*last = slot; *last < doubt && !sieve_vote(survey, *last + 1);)
		++*last;
	return slot <= doubt ? slot : 0;
}

const char *mend_names(const struct mend *mend, char *text, size_t size)
{
	const size_t room = sizeof(", 18446744073709551615 to 18446744073709551615 and more");
	uint64_t first, last = 0, next;
	size_t n = 0;

	text[0] = '\0';
	while ((first = mend_lost(mend, last + 1, &last))) {
		if (n + room > size) {
			snprintf(text + n, size - n, " and more");
			break;
		}
		n += snprintf(text + n, size - n, "%s%" PRIu64, n ? ", " :
			      first < last || mend_lost(mend, last + 1, &next) ? "slots " : "slot ",
			      first);
		if (first < last)
			n += snprintf(text + n, size - n, " to %" PRIu64, last);
	}
	return text;
}

int mend_stage(struct mend *mend)
{
	const struct wal *old = mend->source.log;
	int fd = -1;

	if (mend->spool)
		return 0;
	mend->staging = swap_stage(old->directory);
	if (mend->staging >= 0)
		fd = openat(mend->staging, SPOOL, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd >= 0 && !unlinkat(mend->staging, SPOOL, 0))
		mend->spool = fdopen(fd, "w+");
	if (mend->spool)
		return 0;
	mend_wrong(mend, "%s/%s: cannot create: %s", old->path, SWAP_STAGING, strerror(errno));
	if (fd >= 0)
		close(fd);
	return -1;
}

int mend_give(struct mend *mend, const struct record *record)
{
	/* The file may be on the same bad disk. */
	const uint32_t crc = crc32c(crc32c(~0U, record, sizeof(*record)), record->value,
				    record->length);

	if (mend_stage(mend))
		return -1;
	if (!fwrite(record, sizeof(*record), 1, mend->spool) ||
	    fwrite(record->value, 1, record->length, mend->spool) != record->length ||
	    !fwrite(&crc, sizeof(crc), 1, mend->spool))
		return mend_wrong(mend, "%s/%s: cannot write: %s", mend->source.log->path,
				  SWAP_STAGING, strerror(errno));
	note_origin(mend, record);
	mend->given = record->slot;
	return 0;
}
