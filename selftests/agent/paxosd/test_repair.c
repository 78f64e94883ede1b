// SPDX-License-Identifier: GPL-2.0
/*
 * Damaged logs, on real files: the rules of "Damaged disks" in kmod/core/README.md.
 * usage: test_repair [PATTERNS]
 */
#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <sys/stat.h>
#include "base/crc.h"
#include "history.h"
#include "sync/repair/bound.h"
#include "storage/repair/mend.h"
#include "sync/repair/serve.h"
#include "storage/repair/swap.h"
#include "../../seed.h"

#define MEMBERS		3
#define DECIDED		(SLOTS - 1)	/* by a quorum that is up, in the end */

/**
 * struct host - a member
 * @mend: its repair, until that is done
 * @map: of its damaged log
 * @up: its log is intact
 * @must: the safety argument does not exclude its repair
 */
struct host {
	struct history history;
	struct mend *mend;
	struct wal_index map;
	bool up;
	bool must;
};

static struct host hosts[MEMBERS];
static struct history *const one = &hosts[0].history;
static unsigned int patterns = 100;

static const struct mend_limits limits = { .slots = WINDOW, .bytes = 1 << 20, .segment = SEGMENT };

enum harm { WRONG_BYTE, ZEROED_SECTOR, ZEROED_BLOCKS, UNREADABLE, TRUNCATED, MISSING, HARMS };

static void note_hit(struct history *history, uint64_t sequence, uint64_t from, uint64_t to)
{
	struct batch *batch;
	bool header = from < WAL_BLOCK;

	/* A segment whose header and first batch are hit may be lost altogether. */
	for (batch = history->batches; batch < history->batches + history->n; batch++) {
		if (batch->sequence != sequence)
			continue;
		if (batch->begin == WAL_BLOCK && (header ? batch->hit || to > WAL_BLOCK :
							   batch->hit && from < batch->end))
			to = UINT64_MAX;
		batch->hit |= (from < batch->end && to > batch->begin) ||
			      (header && batch->begin == WAL_BLOCK);
	}
}

static void harm(struct history *history, enum harm harm, uint64_t sequence, uint64_t at)
{
	static const uint8_t zeros[3 * WAL_BLOCK];
	char name[WAL_NAME_SIZE];
	const int fd = openat(history->wal.directory, wal_segment_name(name, sequence), O_RDWR);
	const off_t size = fd < 0 ? 0 : lseek(fd, 0, SEEK_END);
	uint64_t length = 1;
	uint8_t byte;

	if (harm == ZEROED_SECTOR || harm == ZEROED_BLOCKS || harm == UNREADABLE) {
		length = harm == ZEROED_SECTOR ? 512 : WAL_BLOCK;
		at -= at % length;
		length *= harm == ZEROED_BLOCKS ? 1 + disk_random(3) : 1;
	}
	if (at >= (uint64_t)size) {
		length = 0;
	} else if (harm == WRONG_BYTE) {
		assert_int_equal(lseek(fd, at, SEEK_SET), at);
		assert_int_equal(read(fd, &byte, 1), 1);
		byte ^= 1 + disk_random(255);
		assert_int_equal(pwrite(fd, &byte, 1, at), 1);
	} else if (harm == UNREADABLE) {
		disk_spoil(fd, at);
	} else if (harm == TRUNCATED || harm == MISSING) {
		at = harm == MISSING ? 0 : at;
		length = size - at;
		assert_int_equal(harm == MISSING ? unlinkat(history->wal.directory, name, 0) :
						   ftruncate(fd, at), 0);
	} else {
		length = MIN(length, size - at);
		assert_int_equal(pwrite(fd, zeros, length, at), length);
	}
	if (length)
		note_hit(history, sequence, at, at + length);
	if (fd >= 0)
		close(fd);
}

/* At byte @at of a batch. */
static void harm_batch(struct history *history, enum harm how, unsigned int batch, uint64_t at)
{
	harm(history, how, history->batches[batch].sequence, history->batches[batch].begin + at);
}

static void harm_at_random(struct history *history)
{
	const unsigned int last = history->n - 1;
	const struct batch *batch = &history->batches[disk_random(12) ? disk_random(last) : last];
	const unsigned int draw = disk_random(HARMS + 2);
	/* Most of a block is padding. */
	const uint64_t at = disk_random(8) ?
		batch->begin + disk_random(disk_random(3) ? 300 : batch->end - batch->begin) :
		disk_random(sizeof(struct wal_segment));

	harm(history, draw < HARMS ? draw : WRONG_BYTE, batch->sequence, at);
}

static struct mend *survey(struct history *history, struct wal_index *index, struct wal_index *map)
{
	const struct scan_source source = { .log = &history->wal, .index = index };
	struct mend *mend = mend_new(&source, &limits);

	mend->map = map;
	mend->limits.runs = index;
	if (mend_survey(mend))
		fail_msg("%s", mend->error);
	return mend;
}

static void must(struct mend *mend, int result)
{
	if (result)
		fail_msg("%s", mend->error);
}

/* With the lowest ballot there is: that of another member may be. */
static void give(struct mend *mend)
{
	const struct record record = history_value(mend_wanted(mend), 0, 1);

	must(mend, mend_give(mend, &record));
}

static void rewrite(struct mend *mend)
{
	must(mend, mend_copy(mend) || mend_finish(mend) || mend_check(mend));
}

static void install(struct history *history, struct mend *mend)
{
	wal_close(&history->wal);
	assert_int_equal(swap_commit(history->wal.directory, false), 0);
	mend_free(mend);
}

/* Law 3, and no wrong value. It may begin as late as slot @base. */
static void expect_whole(struct history *history, uint64_t base)
{
	const struct meaning *was = &history->meaning, is = history_read(history);
	uint64_t slot;

	assert_true(is.promised >= was->promised);
	assert_true(is.incarnation >= was->incarnation);
	assert_true(is.lsn >= was->lsn);
	assert_true(is.commit >= was->commit);
	assert_true(is.base <= base);
	for (slot = is.base + 1; slot <= SLOTS; slot++) {
		assert_true(is.votes[slot].ballot >= (slot > was->base) * was->votes[slot].ballot);
		if (is.votes[slot].variant)
			assert_true(slot > is.commit && was->votes[slot].variant &&
				    is.votes[slot].ballot == was->votes[slot].ballot);
	}
}

static int take_served(void *context, const struct record *record)
{
	struct mend *mend = context;
	struct record copy = *record;

	assert_int_equal(history_variant(record), 0);
	copy.ballot = 1;
	if (mend && record->slot == mend_wanted(mend))
		must(mend, mend_give(mend, &copy));
	return 0;
}

/* One ASK, as the serve thread answers it. Returns the number of values. */
static uint32_t ask(struct host *host, uint64_t slot, struct mend *mend)
{
	static uint8_t payload[FRAME_PAYLOAD_MAX];
	struct wal_index *index = host->up ? &host->history.index : &host->map;
	const struct scan_source source = { .log = &host->history.wal,
					    .index = host->up ? index : NULL };
	struct frame frame = { .type = FRAME_VALUES, .payload = payload };
	struct serve_values *values = serve_open(&source, index, slot);
	struct frame_batch batch;

	frame_batch_begin(&batch, payload, slot);
	if (values)
		serve_fill(values, &batch, wal_index_chosen(index));
	serve_close(values);
	frame.length = frame_batch_end(&batch, SLOTS);
	frame_visit_values(&frame, take_served, mend);
	return batch.count;
}

static uint64_t highest_commit(void)
{
	return MAX(MAX(hosts[0].history.meaning.commit, hosts[1].history.meaning.commit),
		   hosts[2].history.meaning.commit);
}

static uint64_t highest_base(void)
{
	return MAX(MAX(hosts[0].history.meaning.base, hosts[1].history.meaning.base),
		   hosts[2].history.meaning.base);
}

/* The other two have elected a leader, and decided all slots. */
static void bound_by_others(struct host *host)
{
	const uint8_t self = host - hosts + 1;
	struct wal_reach reach = host->mend->survey.reach;
	struct bound bound = { .answered = 7 & ~(1 << (self - 1)) };
	unsigned int id;

	for (id = 1; id <= MEMBERS; id++)
		bound.answers[id] = (struct frame_reach){
			.promised = 999 << 8 | 1, .leads = 999 << 8 | 1, .commit = DECIDED + 1,
			.highest = DECIDED + 1, .heard = host->history.meaning.lsn, .epoch = 1,
			.members = 7, .voters = 7, .q1 = 2,
		};
	assert_null(bound_by_members(&bound, self, &reach));
	must(host->mend, mend_bound(host->mend, &reach));
}

/* What repair.c does in a round. Returns whether it has got further. */
static bool try_repair(struct host *host)
{
	struct host *a = &hosts[(host - hosts + 1) % MEMBERS];
	struct host *b = &hosts[(host - hosts + 2) % MEMBERS];
	struct mend *mend = host->mend;
	uint64_t slot, base;

	if (mend->survey.unclosed && a->up && b->up)
		bound_by_others(host);
	if (mend->survey.unclosed)
		return false;
	while ((slot = mend_wanted(mend))) {
		base = MAX(wal_index_first(a->up ? &a->history.index : &a->map),
			   wal_index_first(b->up ? &b->history.index : &b->map)) - 1;
		if (ask(a, slot, mend) || ask(b, slot, mend))
			continue;
		if (base >= slot)
			mend_leap(mend, base, &base, sizeof(base));
		else if (a->up && b->up &&
			 slot > MAX(a->history.meaning.commit, b->history.meaning.commit))
			give(mend);
		else
			return false;
	}
	rewrite(mend);
	install(&host->history, mend);
	host->mend = NULL;
	expect_whole(&host->history, highest_base());
	host->up = true;
	return true;
}

/* By whole batches: does rule 1 leave the member its last value of @slot? */
static bool keeps(const struct history *history, uint64_t slot, bool chosen)
{
	const struct vote *vote = &history->meaning.votes[slot];
	const struct batch *batch = &history->batches[vote->batch];
	bool unclosed = false, replaced = false;

	if (!vote->ballot || slot <= history->meaning.base || batch->hit)
		return false;
	for (; batch < history->batches + history->n; batch++) {
		replaced |= batch->replaces;
		if (unclosed && !batch->hit && (replaced || !batch->trailer))
			return false;
		unclosed = batch->hit;
		if (!unclosed && batch->commit >= slot)
			return true;
	}
	return !chosen && !unclosed;
}

static bool gives(const struct host *host, uint64_t slot)
{
	return host->must ? slot <= host->history.meaning.commit : keeps(&host->history, slot, true);
}

/* Judged from where the damage is, without the code under test. */
static bool must_recover(const struct host *host)
{
	const struct host *a = &hosts[(host - hosts + 1) % MEMBERS];
	const struct host *b = &hosts[(host - hosts + 2) % MEMBERS];
	const struct history *history = &host->history;
	const struct batch *last = &history->batches[history->n - 1];
	uint64_t slot;

	if (a->must && b->must)
		return true;
	if (last->hit || !last->trailer)
		return false;
	/* The record that says where a log begins may be lost, too. */
	for (slot = 1; slot <= history->meaning.highest; slot++)
		if (!keeps(history, slot, false) && !gives(a, slot) && !gives(b, slot))
			return false;
	return true;
}

static void draw_host(struct host *host, bool trims)
{
	struct history *history = &host->history;
	unsigned int n;

	history_begin(history, host - hosts + 1);
	history->trims = trims;
	history_run(history, 1 + disk_random(SLOTS / 2));
	history_restart(history);
	history_run(history, SLOTS * 3 / 4 + disk_random(3));
	wal_close(&history->wal);
	for (n = disk_random(5); n; n--)
		harm_at_random(history);
	wal_index_init(&host->map);
	host->up = !history_open(history);
	host->must = host->up;
	host->mend = host->up ? NULL : survey(history, NULL, &host->map);
	if (host->up)
		expect_whole(history, history->meaning.base);
	else
		assert_true(host->mend->survey.scan.faults);
}

struct tally {
	unsigned int damaged, repaired, demanded, all_hit;
};

static void play_pattern(uint32_t seed, struct tally *tally)
{
	unsigned int round, damaged = 0, up = 0;
	struct host *host;
	uint64_t slot;
	bool trims;

	disk_reset(seed);
	trims = !disk_random(4);
	for (host = hosts; host < hosts + MEMBERS; host++) {
		draw_host(host, trims && disk_random(3));
		damaged += !host->up;
		/* Whatever it may be asked for. */
		for (slot = 1; !host->up && slot <= highest_commit();)
			slot += ask(host, slot, NULL) ?: 1;
	}
	for (round = 0; round < MEMBERS * MEMBERS; round++) {
		host = &hosts[round % MEMBERS];
		if (!host->must && must_recover(host)) {
			host->must = true;
			tally->demanded++;
		}
		if (!host->up)
			tally->repaired += try_repair(host);
	}
	for (host = hosts; host < hosts + MEMBERS; host++) {
		assert_true(host->up || !host->must);
		up += host->up;
		mend_free(host->mend);
		wal_index_free(&host->map);
		history_end(&host->history);
	}
	tally->damaged += damaged;
	tally->all_hit += damaged == MEMBERS && up == MEMBERS;
}

static uint32_t playing;

static int tell_seed(void **state)
{
	(void)state;
	if (playing)
		print_error("the pattern of seed %u\n", playing);
	return 0;
}

static void damage_is_repaired_or_waited_for_and_never_served(void **state)
{
	const uint32_t first = test_seed(1);
	struct tally tally = { 0 };

	(void)state;
	for (playing = first; playing - first < patterns; playing++)
		play_pattern(playing, &tally);
	playing = 0;
	print_message("%u patterns: %u logs damaged, %u repaired, %u of them for certain; all three in %u patterns\n",
		      patterns, tally.damaged, tally.repaired, tally.demanded, tally.all_hit);
	assert_true(tally.all_hit >= patterns / 20 && tally.demanded >= tally.damaged / 2);
}

/* Batch 0 is the session; batch N accepts slot N, and commits the one before. */
static int setup(void **state)
{
	uint64_t slot;

	(void)state;
	disk_reset(1);
	history_begin(one, 1);
	for (slot = 1; slot <= 5; slot++) {
		history_commit(one);
		history_accept(one, slot, 0);
		history_write(one);
	}
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	history_end(one);
	return 0;
}

/* Survey the log, which must have lost these @slots. */
static struct mend *expect_lost(const char *slots, bool unclosed)
{
	struct mend *mend;
	char text[256];

	assert_int_equal(history_open(one), -1);
	mend = survey(one, NULL, NULL);
	assert_string_equal(mend_names(mend, text, sizeof(text)), slots);
	assert_int_equal(mend->survey.unclosed, unclosed);
	return mend;
}

static void repair_alone(struct mend *mend)
{
	while (mend_wanted(mend))
		give(mend);
	rewrite(mend);
	install(one, mend);
	expect_whole(one, 0);
}

/* As after a power failure under load. */
static void lose_durable(void)
{
	wal_close(&one->wal);
	assert_int_equal(unlinkat(one->wal.directory, "durable", 0), 0);
}

static void a_damaged_header_costs_no_value(void **state)
{
	(void)state;
	wal_close(&one->wal);
	harm(one, ZEROED_SECTOR, 2, 0);
	repair_alone(expect_lost("", false));
}

static void a_lost_vote_in_an_open_slot_is_not_taken_for_none(void **state)
{
	struct mend *mend;

	(void)state;
	history_promise(one);
	history_write(one);
	wal_close(&one->wal);
	harm_batch(one, UNREADABLE, 5, 0);
	mend = expect_lost("slot 5", false);
	assert_int_equal(mend_copy(mend), 0);
	assert_int_equal(mend_finish(mend), -1);
	mend_free(mend);
	repair_alone(expect_lost("slot 5", false));
	/* Not the promise: that ballot may still be in phase 1. */
	assert_int_equal(history_read(one).votes[5].ballot, one->meaning.votes[5].ballot);
}

/* The scan puts zeros in its place, so every checksum is right. */
static void an_unreadable_block_of_zeros_is_damage(void **state)
{
	static const uint8_t zeros[3 * WAL_BLOCK];
	struct record record = history_value(6, 0, one->meaning.promised);
	struct mend *mend;

	(void)state;
	record.value = zeros;
	record.length = sizeof(zeros);
	history_add(one, record);
	history_write(one);
	wal_close(&one->wal);
	harm_batch(one, UNREADABLE, one->n - 1, WAL_BLOCK);
	mend = expect_lost("", false);
	assert_int_equal(mend->survey.scan.faults, 1);
	rewrite(mend);
	install(one, mend);
	assert_int_equal(history_open(one), 0);
	assert_int_equal(one->wal.end.lsn, one->meaning.lsn);
}

static void a_lost_promise_is_kept(void **state)
{
	(void)state;
	history_promise(one);
	history_write(one);
	history_commit(one);
	history_write(one);
	wal_close(&one->wal);
	harm_batch(one, UNREADABLE, 6, 0);
	repair_alone(expect_lost("", false));
}

static void a_value_that_a_hole_may_have_replaced_is_lost(void **state)
{
	(void)state;
	history_accept(one, 6, 1);
	history_write(one);
	history_accept(one, 6, 0);
	history_write(one);
	history_commit(one);
	history_write(one);
	wal_close(&one->wal);
	harm_batch(one, UNREADABLE, 7, 0);
	repair_alone(expect_lost("slots 5 to 6", false));
}

/* A second repair asks the members in it. */
static void the_last_configuration_is_kept(void **state)
{
	struct mend *mend;

	(void)state;
	history_add(one, (struct record){ .type = PAXOS_NL_RECORD_CONFIG, .slot = 4,
					  .kind = PAXOS_NL_KIND_CONFIG, .length = 4,
					  .value = "them" });
	history_write(one);
	wal_close(&one->wal);
	harm_batch(one, WRONG_BYTE, 2, 180);
	repair_alone(expect_lost("slot 2", false));
	wal_close(&one->wal);
	mend = survey(one, NULL, NULL);
	assert_int_equal(mend->config.slot, 4);
	assert_memory_equal(mend->config.value, "them", 4);
	mend_free(mend);
}

static void a_lost_trim_chooses_no_value(void **state)
{
	(void)state;
	history_accept(one, 6, 1);
	history_write(one);
	history_skip(one, 6);
	history_write(one);
	history_promise(one);
	history_write(one);
	wal_close(&one->wal);
	harm_batch(one, UNREADABLE, 7, 0);
	mend_free(expect_lost("slots 5 to 6", false));
}

static void a_torn_write_after_older_damage_is_cut_off(void **state)
{
	(void)state;
	lose_durable();
	harm_batch(one, WRONG_BYTE, 2, 180);
	harm_batch(one, ZEROED_SECTOR, 5, 0);
	mend_free(expect_lost("slot 2", false));
}

static void a_last_batch_that_was_durable_is_not_torn(void **state)
{
	(void)state;
	wal_close(&one->wal);
	harm_batch(one, WRONG_BYTE, 2, 180);
	harm_batch(one, ZEROED_SECTOR, 5, 0);
	mend_free(expect_lost("slots 2, 5", false));
	harm_batch(one, TRUNCATED, 5, 0);
	mend_free(expect_lost("slots 2, 4", true));
}

static void a_later_trailer_shows_that_a_batch_is_not_torn(void **state)
{
	(void)state;
	lose_durable();
	harm_batch(one, ZEROED_SECTOR, 4, 0);
	harm_batch(one, ZEROED_SECTOR, 5, 0);
	mend_free(expect_lost("slot 4", false));
}

static void an_unreadable_block_at_the_end_may_hide_a_batch(void **state)
{
	(void)state;
	lose_durable();
	harm_batch(one, UNREADABLE, 5, 0);
	mend_free(expect_lost("slot 4", true));
}

static void the_log_grows_during_a_repair_and_keeps_its_lsn(void **state)
{
	struct mend *mend;

	(void)state;
	harm_batch(one, ZEROED_SECTOR, 3, 0);
	mend = survey(one, &one->index, NULL);
	assert_int_equal(mend_wanted(mend), 3);
	give(mend);
	history_run(one, 20);
	must(mend, mend_copy(mend) || mend_check(mend) || mend_copy(mend));
	history_run(one, 60);
	must(mend, mend_copy(mend) || mend_finish(mend));
	install(one, mend);
	expect_whole(one, 0);
	assert_int_equal(one->wal.end.lsn, one->meaning.lsn);
}

/*
 * The last segment is hit and bounded, but the agent has it open and writes @batches more, the
 * first with a vote. Returns whether the repair ends; if so, it must have kept everything.
 */
static bool ends_despite_later_writes(unsigned int batches)
{
	struct mend *mend = survey(one, &one->index, NULL);

	must(mend, mend_bound(mend, &one->wal.reach));
	while (mend_wanted(mend))
		give(mend);
	must(mend, mend_copy(mend));
	if (batches)
		history_accept(one, 6, 0);
	while (batches--) {
		history_promise(one);
		history_write(one);
	}
	if (mend_copy(mend) || mend_finish(mend)) {
		assert_non_null(strstr(mend->error, "damaged during the repair"));
		mend_free(mend);
		return false;
	}
	install(one, mend);
	expect_whole(one, 0);
	return true;
}

static bool repairs_despite_later_writes(enum harm how, uint64_t at, unsigned int batches)
{
	history_commit(one);
	history_write(one);
	harm(one, how, 2, at);
	return ends_despite_later_writes(batches);
}

static void a_vote_that_is_lost_after_the_bound_is_not_taken_for_none(void **state)
{
	unsigned int batches;

	/* The last counts reach the next segment, whose trailers are intact. */
	for (batches = 0; batches <= SEGMENT / WAL_BLOCK; batches++) {
		assert_int_equal(repairs_despite_later_writes(MISSING, 0, batches), !batches);
		teardown(state);
		setup(state);
		/* Without the header's salt, later batches cannot be verified. */
		assert_int_equal(repairs_despite_later_writes(TRUNCATED, 0, batches), !batches);
		teardown(state);
		setup(state);
		assert_true(repairs_despite_later_writes(TRUNCATED, 3 * WAL_BLOCK, batches));
		teardown(state);
		setup(state);
	}
}

/* As in an older file: the last batch claims to fill its segment. */
static void nor_is_one_that_a_longer_batch_hides(void **state)
{
	const size_t start = offsetof(struct wal_batch, length);
	const int fd = openat(one->wal.directory, "0000000002.wal", O_RDWR);
	struct wal_batch batch;
	uint64_t at;

	(void)state;
	history_commit(one);
	history_write(one);
	at = one->wal.last.offset;
	assert_int_equal(pread(fd, &batch, sizeof(batch), at), sizeof(batch));
	batch.length = htole32(SEGMENT - at - sizeof(batch));
	batch.crc = htole32(crc32c(one->wal.seed, (uint8_t *)&batch + start, sizeof(batch) - start));
	assert_int_equal(pwrite(fd, &batch, sizeof(batch), at), sizeof(batch));
	close(fd);
	assert_true(ends_despite_later_writes(SEGMENT / WAL_BLOCK));
}

/* The files stay for a moment after the index has dropped them. */
static void segments_that_are_trimmed_meanwhile_are_no_damage(void **state)
{
	const struct scan_source source = { .log = &one->wal, .index = &one->index };
	static struct wal_base base = { .slot = 1 };
	static struct scan scan;
	enum scan_event event;

	(void)state;
	history_run(one, 40);
	assert_int_equal(scan_open(&scan, &source, 2), 0);
	wal_index_drop(&one->index, 3, &base);
	do
		event = scan_next(&scan);
	while (event != SCAN_END && event != SCAN_FAILED);
	scan_close(&scan);
	assert_true(scan.trimmed && !scan.faults);
}

/* Without a resume, as for an older build, it is damaged until it is whole. */
static void a_repair_may_be_killed_at_any_step(void **state)
{
	unsigned int step;
	struct mend *mend;
	int result = -1;

	for (step = 1; result; step++) {
		history_run(one, 40);
		wal_close(&one->wal);
		harm_batch(one, WRONG_BYTE, 2, 180);
		mend = expect_lost("slot 2", false);
		give(mend);
		rewrite(mend);
		disk_cut(step);
		result = swap_commit(one->wal.directory, step % 2);
		disk_kill();
		if (!history_open(one))
			expect_whole(one, 0);
		assert_int_equal(swap_resume(one->wal.directory), 0);
		mend_free(mend);
		expect_whole(one, 0);
		teardown(state);
		setup(state);
	}
	assert_true(step > 8);
}

/* It leaves the old log as it was, or the new one. */
static void a_repair_may_lose_its_power_at_any_step(void **state)
{
	unsigned int step;
	struct mend *mend;
	int result = -1;
	bool undecided;

	for (step = 1; result; step++) {
		disk_reset(step);
		history_run(one, 40);
		wal_close(&one->wal);
		harm_batch(one, WRONG_BYTE, 2, 180);
		mend = expect_lost("slot 2", false);
		give(mend);
		rewrite(mend);
		disk_cut(step);
		result = swap_commit(one->wal.directory, false);
		disk_restart();
		undecided = !faccessat(one->wal.directory, SWAP_STAGING, F_OK, 0);
		assert_int_equal(swap_resume(one->wal.directory), 0);
		mend_free(mend);
		if (undecided)
			repair_alone(expect_lost("slot 2", false));
		expect_whole(one, 0);
		teardown(state);
		setup(state);
	}
}

/* The member votes from the new log at once, so the old one must never come back. */
static void a_finished_repair_outlives_a_power_cut(void **state)
{
	uint32_t seed;

	for (seed = 1; seed <= 8; seed++) {
		disk_reset(seed);
		history_run(one, 40);
		wal_close(&one->wal);
		harm_batch(one, WRONG_BYTE, 2, 180);
		repair_alone(expect_lost("slot 2", false));
		disk_restart();
		assert_int_equal(swap_resume(one->wal.directory), 0);
		expect_whole(one, 0);
		teardown(state);
		setup(state);
	}
}

static void a_repair_changes_no_file_of_the_old_log(void **state)
{
	static uint8_t before[2 * SEGMENT], after[sizeof(before)];
	const int directory = one->wal.directory;
	const char *name = "0000000002.wal";
	struct mend *mend;
	ssize_t size;
	int fd;

	(void)state;
	wal_close(&one->wal);
	harm_batch(one, WRONG_BYTE, 2, 180);
	fd = openat(directory, name, O_RDONLY);
	size = pread(fd, before, sizeof(before), 0);
	disk_watch(directory, "durable");
	mend = expect_lost("slot 2", false);
	give(mend);
	rewrite(mend);
	assert_int_equal(faccessat(directory, name, F_OK, 0), 0);
	install(one, mend);
	assert_int_equal(disk_touches, 0);
	assert_int_equal(pread(fd, after, sizeof(after), 0), size);
	assert_memory_equal(before, after, size);
	close(fd);
}

static void a_file_from_before_a_repair_brings_back_no_replaced_value(void **state)
{
	const int directory = one->wal.directory;

	(void)state;
	history_accept(one, 6, 1);
	history_write(one);
	history_restart(one);
	history_accept(one, 6, 0);
	history_commit(one);
	history_write(one);
	wal_close(&one->wal);
	assert_int_equal(linkat(directory, "0000000002.wal", directory, "old", 0), 0);
	harm(one, WRONG_BYTE, 1, 0);
	repair_alone(expect_lost("", false));
	history_restart(one);
	wal_close(&one->wal);
	assert_int_equal(renameat(directory, "old", directory, "0000000002.wal"), 0);
	harm(one, WRONG_BYTE, 3, 0);
	repair_alone(expect_lost("slots 5 to 6", false));
}

/* Its trailers are intact, so no hole is left open. */
static void an_old_file_in_place_of_the_open_segment_is_not_its_end(void **state)
{
	const int directory = one->wal.directory;
	struct mend *mend;
	unsigned int i;

	(void)state;
	history_commit(one);
	history_write(one);
	history_restart(one);
	for (i = 0; i < 8; i++) {
		history_promise(one);
		history_write(one);
	}
	assert_int_equal(linkat(directory, "0000000003.wal", directory, "old", 0), 0);
	harm(one, WRONG_BYTE, 1, 0);
	repair_alone(survey(one, &one->index, NULL));
	history_must(one, wal_confirm(&one->wal, 0));
	history_accept(one, 6, 0);
	history_write(one);
	assert_int_equal(renameat(directory, "old", directory, "0000000003.wal"), 0);
	mend = survey(one, &one->index, NULL);
	assert_true(mend->survey.scan.faults && !mend->survey.unclosed);
	must(mend, mend_copy(mend));
	assert_int_equal(mend_finish(mend), -1);
	assert_non_null(strstr(mend->error, "lacks the last records"));
	mend_free(mend);
}

#define SKIPPED (3 << 20)	/* an incarnation after earlier repairs */

/* All sessions are lost. Returns the repair, which lacks all values. */
static struct mend *lose_all_but_the_first_segment(void)
{
	wal_close(&one->wal);
	harm(one, MISSING, 2, 0);
	hosts[0].mend = expect_lost("", true);
	bound_by_others(&hosts[0]);
	return hosts[0].mend;
}

static uint64_t incarnation_after(struct mend *mend)
{
	while (mend_wanted(mend))
		give(mend);
	rewrite(mend);
	install(one, mend);
	history_must(one, history_open(one));
	return one->wal.incarnation;
}

/* The others would drop all its proposals as those of a former life. */
static void a_lost_incarnation_is_above_those_of_its_chosen_values(void **state)
{
	struct mend *mend = lose_all_but_the_first_segment();
	struct record record = history_value(1, 0, 1);

	(void)state;
	record.origin = 1;
	record.incarnation = SKIPPED;
	must(mend, mend_give(mend, &record));
	assert_true(incarnation_after(mend) > SKIPPED + 1000);
}

static void a_lost_incarnation_is_above_that_in_a_checkpoint(void **state)
{
	/* See kmod/core/wire.h: a count, and for each member an incarnation and its id. */
	const uint64_t checkpoint[5 + 2 * 19] = {
		[4] = htole64(2ULL << 40),
		[5] = htole64(SKIPPED), [5 + 18] = htole64(1),
		[24] = htole64(9 * SKIPPED), [24 + 18] = htole64(2),
	};
	struct mend *mend = lose_all_but_the_first_segment();

	(void)state;
	mend_leap(mend, 50, checkpoint, sizeof(checkpoint));
	assert_in_range(incarnation_after(mend), SKIPPED + 1000, 2 * SKIPPED);
}

static void a_salvage_keeps_what_follows_a_lost_slot(void **state)
{
	struct meaning meaning;
	struct mend *mend;

	(void)state;
	wal_close(&one->wal);
	harm_batch(one, WRONG_BYTE, 2, 180);
	mend = expect_lost("slot 2", false);
	mend->limits.salvages = true;
	rewrite(mend);
	install(one, mend);
	meaning = history_read(one);
	assert_int_equal(meaning.commit, 4);
	assert_int_equal(meaning.votes[2].variant, 2);
	assert_true(meaning.votes[5].ballot && !meaning.votes[3].variant);
}

/*
 * Slot 6 has a value that loses. The commit of its successor is then written to the wrong place:
 * to byte @at of the batch in between, which begins with a promise.
 */
static struct mend *misdirect_commit(uint64_t at)
{
	const int fd = openat(one->wal.directory, "0000000002.wal", O_RDWR);
	struct wal_record commit;

	history_accept(one, 6, 1);
	history_write(one);
	history_promise(one);
	history_promise(one);
	history_write(one);
	history_accept(one, 6, 0);
	history_write(one);
	history_commit(one);
	history_write(one);
	wal_close(&one->wal);
	assert_int_equal(pread(fd, &commit, sizeof(commit),
			       one->batches[9].begin + sizeof(struct wal_batch)), sizeof(commit));
	assert_int_equal(commit.type, PAXOS_NL_RECORD_COMMIT);
	assert_int_equal(pwrite(fd, &commit, sizeof(commit), one->batches[7].begin + at),
			 sizeof(commit));
	close(fd);
	return expect_lost("", false);
}

static void a_misdirected_commit_in_a_hole_chooses_no_value(void **state)
{
	(void)state;
	repair_alone(misdirect_commit(8));
}

static void a_misdirected_commit_in_place_of_a_record_chooses_no_value(void **state)
{
	(void)state;
	repair_alone(misdirect_commit(sizeof(struct wal_batch)));
}

static void expect_refused(const char *why)
{
	const struct scan_source source = { .log = &one->wal };
	struct mend *mend = mend_new(&source, &limits);

	wal_close(&one->wal);
	assert_int_equal(mend_survey(mend), -1);
	assert_non_null(strstr(mend->error, why));
	mend_free(mend);
}

static void add_stray_file(void)
{
	assert_int_equal(mknodat(one->wal.directory, "9999999999.wal", S_IFREG | 0600, 0), 0);
}

static void a_stray_file_does_not_make_a_survey_endless(void **state)
{
	(void)state;
	add_stray_file();
	expect_refused("from 0000000001.wal to 9999999999.wal");
}

static void a_stray_file_does_not_make_a_swap_endless(void **state)
{
	(void)state;
	add_stray_file();
	harm_batch(one, WRONG_BYTE, 2, 180);
	repair_alone(survey(one, &one->index, NULL));
}

/* No kernel accepts a slot that far above its commit, so the slots before are chosen. */
static void a_trailer_far_above_its_commit_is_surveyed_at_once(void **state)
{
	(void)state;
	one->wal.reach.highest = 1000000000000;
	history_promise(one);
	history_write(one);
	wal_close(&one->wal);
	harm_batch(one, UNREADABLE, 5, 0);
	mend_free(expect_lost("slots 5 to 999999934464, 999999934465 to 1000000000000", false));
}

static void a_far_commit_in_a_hole_at_the_end_is_surveyed_at_once(void **state)
{
	(void)state;
	history_promise(one);
	history_add(one, (struct record){ .type = PAXOS_NL_RECORD_COMMIT, .slot = 1000000000000 });
	history_write(one);
	wal_close(&one->wal);
	harm_batch(one, WRONG_BYTE, 6, 60);
	harm_batch(one, WRONG_BYTE, 6, WAL_BLOCK - 1);
	mend_free(expect_lost("slots 5 to 999999934464, 999999934465 to 1000000000000", true));
}

static void a_slot_without_a_successor_is_refused(void **state)
{
	(void)state;
	history_add(one, (struct record){ .type = PAXOS_NL_RECORD_COMMIT, .slot = UINT64_MAX });
	history_write(one);
	expect_refused("invalid slot");
	assert_int_equal(history_open(one), -1);
}

#define P (7 << 8 | 2)

/* Member 1 asks; member 2 leads. Returns what it waits for after @change, or "". */
#define WAITS(change) ({ \
	struct bound bound = { .answered = 6 }; \
	struct frame_reach *two = &bound.answers[2], *three = &bound.answers[3]; \
	*two = (struct frame_reach){ P, P, 9, 9, 50, 1, 7, 7, 2 }; \
	*three = (struct frame_reach){ P, 0, 8, 8, 60, 1, 7, 7, 2 }; \
	reach = (struct wal_reach){ .lsn = 40, .incarnation = 3 }; \
	change; \
	bound_by_members(&bound, 1, &reach) ?: ""; \
})

static void a_lost_end_needs_all_others_and_their_own_leader(void **state)
{
	struct wal_reach reach;

	(void)state;
	assert_string_equal(WAITS((void)0), "");
	assert_true(reach.promised == P && reach.voted == P && reach.lsn == 60);
	assert_true(reach.commit == 9 && reach.highest == 9 && reach.incarnation > 1000);
	assert_non_null(strstr(WAITS(two->members = 15), "not all"));
	assert_non_null(strstr(WAITS(bound.answered = 0), "not all"));
	assert_non_null(strstr(WAITS(three->epoch = 2), "membership"));
	assert_non_null(strstr(WAITS(two->leads = 0), "not elected"));
	assert_non_null(strstr(WAITS(three->promised = P - 1), "not elected"));
	assert_non_null(strstr(WAITS(three->promised = P + 1), "not elected"));
	assert_non_null(strstr(WAITS(two->voters = 3), "not elected"));
	assert_non_null(strstr(WAITS(two->q1 = 1), "alone"));
	assert_non_null(strstr(WAITS(three->highest = 10), "open slots"));
}

static void a_kernel_bounds_it_only_with_a_leader_and_no_open_slot(void **state)
{
	static struct group_state kernel = {
		.state = PAXOS_NL_STATE_RUNNING, .leader = 2, .ballot = P, .promised = P,
		.commit = 9, .highest = 10, .lsn = 70,
	};
	struct wal_reach reach;

	(void)state;
	assert_non_null(bound_by_kernel(&kernel, &reach));
	kernel.commit = 10;
	assert_null(bound_by_kernel(&kernel, &reach));
	assert_true(reach.voted == P && reach.commit == 10 && reach.lsn == 70);
	kernel.promised = P + 1;
	assert_non_null(bound_by_kernel(&kernel, &reach));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		TEST(a_damaged_header_costs_no_value),
		TEST(a_lost_vote_in_an_open_slot_is_not_taken_for_none),
		TEST(an_unreadable_block_of_zeros_is_damage),
		TEST(a_lost_promise_is_kept),
		TEST(a_value_that_a_hole_may_have_replaced_is_lost),
		TEST(the_last_configuration_is_kept),
		TEST(a_lost_trim_chooses_no_value),
		TEST(a_torn_write_after_older_damage_is_cut_off),
		TEST(a_last_batch_that_was_durable_is_not_torn),
		TEST(a_later_trailer_shows_that_a_batch_is_not_torn),
		TEST(an_unreadable_block_at_the_end_may_hide_a_batch),
		TEST(the_log_grows_during_a_repair_and_keeps_its_lsn),
		TEST(a_vote_that_is_lost_after_the_bound_is_not_taken_for_none),
		TEST(nor_is_one_that_a_longer_batch_hides),
		TEST(segments_that_are_trimmed_meanwhile_are_no_damage),
		TEST(a_repair_may_be_killed_at_any_step),
		TEST(a_repair_may_lose_its_power_at_any_step),
		TEST(a_finished_repair_outlives_a_power_cut),
		TEST(a_repair_changes_no_file_of_the_old_log),
		TEST(a_file_from_before_a_repair_brings_back_no_replaced_value),
		TEST(an_old_file_in_place_of_the_open_segment_is_not_its_end),
		TEST(a_lost_incarnation_is_above_those_of_its_chosen_values),
		TEST(a_lost_incarnation_is_above_that_in_a_checkpoint),
		TEST(a_salvage_keeps_what_follows_a_lost_slot),
		TEST(a_misdirected_commit_in_a_hole_chooses_no_value),
		TEST(a_misdirected_commit_in_place_of_a_record_chooses_no_value),
		TEST(a_stray_file_does_not_make_a_survey_endless),
		TEST(a_stray_file_does_not_make_a_swap_endless),
		TEST(a_trailer_far_above_its_commit_is_surveyed_at_once),
		TEST(a_far_commit_in_a_hole_at_the_end_is_surveyed_at_once),
		TEST(a_slot_without_a_successor_is_refused),
		cmocka_unit_test(a_lost_end_needs_all_others_and_their_own_leader),
		cmocka_unit_test(a_kernel_bounds_it_only_with_a_leader_and_no_open_slot),
		cmocka_unit_test_teardown(damage_is_repaired_or_waited_for_and_never_served,
					  tell_seed),
	};

	if (argc > 1)
		patterns = atoi(argv[1]);
	disk_forgets_nothing = true;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
