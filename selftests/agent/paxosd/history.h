/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_AGENT_HISTORY_H
#define _SELFTESTS_AGENT_HISTORY_H

/*
 * A member's log as a kernel might have it written, drawn from disk_random(), and what
 * that log means. Slots are skipped and filled, values lose and are replaced, agents
 * restart, and some logs are trimmed or skip slots.
 */

#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>
#include "disk.h"
#include "records.h"
#include "storage/wal/trim.h"

#define SLOTS		100
#define BATCHES		256
#define WINDOW		16	/* LogSize */
#define SEGMENT		(12 * WAL_BLOCK)

/* @variant: 0 for the chosen value. @ballot 0: there is no value. */
struct vote {
	uint64_t ballot;
	unsigned int variant;
	unsigned int batch;
};

/* What a log comes to. */
struct meaning {
	uint64_t lsn, promised, base, commit, highest, incarnation;
	struct vote votes[SLOTS + 1];
};

/* @replaces: it has a value for an earlier slot, or a Trim. @hit: by damage. */
struct batch {
	uint64_t sequence, begin, end, commit;
	bool replaces, trailer, hit;
};

struct history {
	char *path;
	struct wal wal;
	struct wal_index index;
	struct meaning meaning;
	struct batch batches[BATCHES];
	unsigned int n;
	bool trims;
};

static inline struct record history_value(uint64_t slot, unsigned int variant, uint64_t ballot)
{
	const unsigned int number = slot * 2 + variant;
	struct record record = records_make(number, number % 13 ? 1 + number * 37 % 300 :
						    number * 997 % 9000 + 1);

	record.slot = slot;
	record.ballot = ballot;
	return record;
}

/* Which of its slot's values @record is; fails if neither. */
static inline unsigned int history_variant(const struct record *record)
{
	const unsigned int variant = record->seq / 7 % 2;
	const struct record expected = history_value(record->slot, variant, 0);

	assert_int_equal(record->seq, expected.seq);
	assert_int_equal(record->origin, expected.origin);
	assert_int_equal(record->length, expected.length);
	assert_memory_equal(record->value, expected.value, record->length);
	return variant;
}

static inline void history_must(struct history *history, int result)
{
	if (result)
		fail_msg("%s", history->wal.error);
}

/* Like wal_open(). */
static inline int history_open(struct history *history)
{
	const struct wal_identity identity = history->wal.identity;

	wal_close(&history->wal);
	wal_index_free(&history->index);
	wal_index_init(&history->index);
	wal_init(&history->wal, &identity, history->path, history->wal.directory);
	history->wal.size = SEGMENT;
	history->wal.index = &history->index;
	return wal_open(&history->wal);
}

static inline void history_add(struct history *history, struct record record)
{
	history->meaning.lsn += 1 + disk_random(2);
	record.lsn = history->meaning.lsn;
	history_must(history, wal_add(&history->wal, &record));
}

static inline void history_accept(struct history *history, uint64_t slot, unsigned int variant)
{
	struct meaning *meaning = &history->meaning;

	history->batches[history->n].replaces |= slot <= meaning->highest;
	meaning->highest = MAX(meaning->highest, slot);
	meaning->votes[slot] = (struct vote){ meaning->promised, variant, history->n };
	history_add(history, history_value(slot, variant, meaning->promised));
}

static inline void history_promise(struct history *history)
{
	history->meaning.promised += 1 << 8;
	history_add(history, (struct record){ .type = PAXOS_NL_RECORD_PROMISE,
					      .ballot = history->meaning.promised });
}

static inline void history_commit(struct history *history)
{
	struct meaning *meaning = &history->meaning;
	const uint64_t before = meaning->commit;

	while (meaning->commit < SLOTS && meaning->votes[meaning->commit + 1].ballot &&
	       !meaning->votes[meaning->commit + 1].variant)
		meaning->commit++;
	if (meaning->commit > before)
		history_add(history, (struct record){ .type = PAXOS_NL_RECORD_COMMIT,
						      .slot = meaning->commit });
}

/* Note the batch that was just written. */
static inline void history_note(struct history *history)
{
	const struct wal *wal = &history->wal;
	struct batch *batch = &history->batches[history->n++];

	assert_true(history->n < BATCHES);
	batch->sequence = wal->end.sequence;
	batch->begin = wal->last.offset;
	batch->end = wal->end.offset;
	batch->commit = history->meaning.commit;
	batch->trailer = wal_trailer_at(wal->batch + WAL_BLOCK - batch->begin, batch->end,
					wal->seed);
}

/* A checkpoint is the number of its slot. */
static inline void history_write(struct history *history)
{
	const uint64_t slot = history->meaning.commit;
	struct wal *wal = &history->wal;

	if (!wal->filled)
		return;
	if (slot && wal_turns(wal))
		history_must(history, wal_checkpoint(wal, slot, &slot, sizeof(slot)));
	history_must(history, wal_commit(wal));
	history_note(history);
}

static inline void history_restart(struct history *history)
{
	history_must(history, history_open(history) || wal_confirm(&history->wal, 0));
	history_must(history, wal_session(&history->wal, 1000, ++history->meaning.incarnation));
	history_note(history);
}

/* The kernel continues after a snapshot. The values that it leaves need not be chosen. */
static inline void history_skip(struct history *history, uint64_t slot)
{
	struct meaning *meaning = &history->meaning;

	meaning->base = slot;
	meaning->commit = slot;
	meaning->highest = MAX(meaning->highest, slot);
	history->batches[history->n].replaces = true;
	history_add(history, (struct record){ .type = PAXOS_NL_RECORD_TRIM, .slot = slot,
					      .length = sizeof(slot), .value = &slot });
}

static inline void history_trim(struct history *history)
{
	struct wal_cut cut;

	if (!wal_index_plan(&history->index, history->meaning.commit / 2, UINT64_MAX, &cut) ||
	    cut.floor <= history->wal.lowest)
		return;
	history->meaning.base = MAX(history->meaning.base, cut.slot);
	history_must(history, wal_trim(&history->wal, &cut));
	history_note(history);
}

static inline void history_step(struct history *history)
{
	const struct meaning *meaning = &history->meaning;
	const uint64_t first = meaning->commit + 1, next = meaning->highest + 1;
	const unsigned int draw = disk_random(40);

	if (draw == 0)
		history_promise(history);
	else if (draw == 1 && history->trims && first + 3 < SLOTS)
		history_skip(history, first + disk_random(3));
	else if (first < next && (draw < 12 || next + 1 >= MIN(first + WINDOW / 2, SLOTS)))
		history_accept(history, first, 0);
	else if (next < SLOTS)
		history_accept(history, next + (draw == 12), draw == 13 || draw == 14);
	if (disk_random(4))
		history_commit(history);
}

/* Go on until @slot is chosen. */
static inline void history_run(struct history *history, uint64_t slot)
{
	unsigned int n;

	while (history->meaning.commit < slot) {
		for (n = 1 + disk_random(4); n; n--)
			history_step(history);
		history_write(history);
		if (history->trims && !disk_random(16))
			history_trim(history);
	}
}

static inline void history_begin(struct history *history, uint8_t member)
{
	struct wal_identity identity = records_identity;

	memset(history, 0, sizeof(*history));
	identity.member = member;
	history->path = disk_directory(DISK_MEMORY);
	wal_init(&history->wal, &identity, history->path,
		 open(history->path, O_RDONLY | O_DIRECTORY));
	wal_index_init(&history->index);
	history_must(history, wal_create(&history->wal));
	history->meaning.promised = member;
	history_restart(history);
	history_promise(history);
}

static inline int history_remove(const char *path, const struct stat *status, int type,
				 struct FTW *place)
{
	(void)status;
	(void)type;
	(void)place;
	return remove(path);
}

static inline void history_end(struct history *history)
{
	wal_close(&history->wal);
	wal_index_free(&history->index);
	close(history->wal.directory);
	assert_int_equal(nftw(history->path, history_remove, 8, FTW_DEPTH | FTW_PHYS), 0);
	free(history->path);
}

/* A wal_visit that is as strict as paxos_core_restore(). */
static inline int history_restore(void *context, const struct record *record)
{
	struct meaning *meaning = context;

	if (record->type >= WAL_SESSION)
		return 0;
	assert_true(record->lsn > meaning->lsn || record->type == PAXOS_NL_RECORD_TRIM);
	meaning->lsn = record->lsn;
	meaning->promised = MAX(meaning->promised, record->ballot);
	if (record->type == PAXOS_NL_RECORD_ACCEPT) {
		assert_in_range(record->slot, meaning->commit + 1, meaning->commit + WINDOW);
		assert_true(record->ballot >= MAX(meaning->votes[record->slot].ballot, 1));
		meaning->votes[record->slot].ballot = record->ballot;
		meaning->votes[record->slot].variant = record->length ? history_variant(record) : 2;
	}
	if (record->type == PAXOS_NL_RECORD_TRIM) {
		assert_memory_equal(record->value, &record->slot, sizeof(record->slot));
		assert_true(record->slot >= meaning->commit);
		meaning->base = record->slot;
		meaning->commit = record->slot;
	}
	while (record->type == PAXOS_NL_RECORD_COMMIT && meaning->commit < record->slot)
		assert_true(meaning->votes[++meaning->commit].ballot);
	return 0;
}

/* What the files mean now. They must be intact. */
static inline struct meaning history_read(struct history *history)
{
	struct meaning meaning = { 0 };

	history_must(history, history_open(history));
	history_must(history, wal_replay(&history->wal, history_restore, &meaning));
	meaning.lsn = history->wal.end.lsn;
	meaning.incarnation = history->wal.incarnation;
	return meaning;
}

#endif
