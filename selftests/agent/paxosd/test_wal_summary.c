// SPDX-License-Identifier: GPL-2.0
/*
 * A start reads the recent part of the log, and knows as much as if it had read
 * all of it. test_trim.c cuts the power meanwhile.
 */
#include <endian.h>
#include "storage/repair/mend.h"
#include "storage/repair/scan.h"
#include "storage/repair/swap.h"
#include "storage/wal/chosen.h"
#include "storage/wal/segment.h"
#include "storage/wal/summary.h"
#include "storage/wal/trim.h"
#include "wal_fixture.h"

#define PROMISE	(99 << 8)
#define RECENT	10	/* slots; a segment holds 4 */

typeof(segment_load) __real_segment_load, __wrap_segment_load;

static struct wal_index index_;		/* too large for a stack */
static uint64_t slots, lsn;
static unsigned int loads;
static struct fixture *loses_summary;	/* at the next load of a segment */

int __wrap_segment_load(struct wal *wal, struct segment *segment,
			uint64_t sequence)
{
	loads++;
	if (loses_summary)
		drop(loses_summary, WAL_SUMMARY);
	loses_summary = NULL;
	return __real_segment_load(wal, segment, sequence);
}

static int reopen(struct fixture *fixture)
{
	wal_close(&fixture->wal);
	wal_index_free(&index_);
	wal_index_init(&index_);
	begin(fixture);
	fixture->wal.index = &index_;
	loads = 0;
	return wal_open(&fixture->wal) ?: wal_confirm(&fixture->wal, 0);
}

static void record(struct fixture *fixture, uint8_t type, uint64_t slot,
		   uint64_t ballot, const char *value)
{
	const struct record added = {
		.type = type, .lsn = ++lsn, .slot = slot, .ballot = ballot,
		.value = value, .length = strlen(value),
	};

	must(fixture, wal_add(&fixture->wal, &added));
}

static void decide(struct fixture *fixture, unsigned int count, const char *value)
{
	struct wal *wal = &fixture->wal;

	while (count--) {
		record(fixture, PAXOS_NL_RECORD_ACCEPT, ++slots, 257, value);
		record(fixture, PAXOS_NL_RECORD_COMMIT, slots, 0, "");
		if (wal_turns(wal))
			must(fixture, wal_checkpoint(wal, slots, &slots, sizeof(slots)));
		must(fixture, wal_commit(wal));
	}
}

static void age(struct fixture *fixture, unsigned int count)
{
	decide(fixture, count, "plain");
	assert_int_equal(wal_summary_keep(&fixture->wal, slots - RECENT), 0);
}

static int setup_log(void **state)
{
	if (setup(state))
		return -1;
	slots = 0;
	wal_index_init(&index_);
	create(*state);
	return reopen(*state) ?: wal_session(&fixture_of(state)->wal, 9, 1);
}

static int teardown_log(void **state)
{
	wal_index_free(&index_);
	return teardown(state);
}

/* What a kernel would have after the replay. */
struct kernel {
	uint64_t base;
	uint64_t commit;
	uint64_t promised;
};

static int restore(void *context, const struct record *restored)
{
	struct kernel *kernel = context;

	if (restored->type == PAXOS_NL_RECORD_TRIM)
		kernel->base = restored->slot;
	if (restored->type == PAXOS_NL_RECORD_COMMIT)
		kernel->commit = restored->slot;
	if (restored->ballot > kernel->promised)
		kernel->promised = restored->ballot;
	return 0;
}

static void expect_values(struct fixture *fixture, uint64_t first)
{
	const struct record *value;
	struct wal_chosen chosen;
	int result;

	assert_int_equal(wal_index_first(&index_), first);
	assert_int_equal(wal_chosen_open(&chosen, &index_, fixture->path,
					 fixture->directory), 0);
	for (wal_chosen_seek(&chosen, first); !wal_chosen_done(&chosen);) {
		result = wal_chosen_peek(&chosen, &value);
		assert_in_range(result, 0, 1);
		if (!result)
			continue;
		assert_int_equal(value->slot, first++);
		wal_chosen_take(&chosen);
	}
	assert_int_equal(first, slots + 1);
	wal_chosen_close(&chosen);
}

static void a_start_reads_as_little_of_an_old_log_as_of_a_young_one(void **state)
{
	struct fixture *fixture = *state;
	struct kernel kernel;
	unsigned int count;

	record(fixture, PAXOS_NL_RECORD_PROMISE, 0, PROMISE, "");
	for (count = 40; count <= 640; count *= 4) {
		age(fixture, count);
		must(fixture, reopen(fixture));
		memset(&kernel, 0, sizeof(kernel));
		must(fixture, wal_replay_recent(&fixture->wal, slots - RECENT,
						restore, &kernel));
		assert_in_range(loads, 1, 12);
		assert_in_range(kernel.base, 1, slots - RECENT);
		assert_int_equal(kernel.commit, slots);
		assert_int_equal(kernel.promised, PROMISE);
		assert_int_equal(fixture->wal.incarnation, 1);
		expect_values(fixture, 1);
	}
}

static void an_old_entry_of_the_store_is_not_forgotten(void **state)
{
	struct fixture *fixture = *state;
	unsigned int life;

	age(fixture, 40);
	must(fixture, reopen(fixture));
	assert_false(atomic_load(&index_.store_used));
	decide(fixture, 1, "PXKV and the rest of a header");
	for (life = 0; life < 2; life++) {
		age(fixture, 40);
		must(fixture, reopen(fixture));
		assert_true(atomic_load(&index_.store_used));
	}
}

static void what_was_not_read_can_be_trimmed_and_stays_so(void **state)
{
	struct fixture *fixture = *state;
	struct wal_cut cut;

	age(fixture, 100);
	must(fixture, reopen(fixture));
	assert_true(wal_may_cut(&fixture->wal, 50, 0, &cut));
	assert_memory_equal(cut.bytes, &cut.slot, sizeof(cut.slot));
	must(fixture, wal_trim(&fixture->wal, &cut));
	must(fixture, reopen(fixture));
	expect_values(fixture, cut.slot + 1);
	/* Now the record of that trim is in a segment that is not read. */
	age(fixture, 100);
	must(fixture, reopen(fixture));
	assert_int_equal(fixture->wal.floor, cut.floor);
	assert_int_equal(fixture->wal.base.slot, cut.slot);
	expect_values(fixture, cut.slot + 1);
}

static void slots_that_the_kernel_skipped_are_not_offered(void **state)
{
	struct fixture *fixture = *state;

	age(fixture, 20);
	slots = 1000;
	record(fixture, PAXOS_NL_RECORD_TRIM, slots, 0, "a checkpoint");
	age(fixture, 40);
	must(fixture, reopen(fixture));
	expect_values(fixture, 1001);
}

static void a_recovery_is_remembered(void **state)
{
	struct fixture *fixture = *state;
	struct wal_recovery recovery = { .time = htole64(4711) };

	memcpy(recovery.cluster, records_identity.cluster, PAXOS_CLUSTER_SIZE);
	must(fixture, wal_recover(&fixture->wal, &recovery, NULL, 0));
	age(fixture, 40);
	must(fixture, reopen(fixture));
	assert_memory_equal(&fixture->wal.recovery, &recovery, sizeof(recovery));
}

static const char former[] = "of the former cluster";

/*
 * The power fails after a checkpoint of a slot that the disk lacks, and a recovery
 * puts another value there. Returns the index of that checkpoint's part.
 */
static size_t recover_behind_checkpoint(struct fixture *fixture)
{
	struct wal_recovery recovery = { .time = htole64(4711) };
	struct record config = { .type = PAXOS_NL_RECORD_ACCEPT, .ballot = 513, .value = "" };
	struct wal *wal = &fixture->wal;

	decide(fixture, 12, "plain");
	do {
		must(fixture, wal_commit(wal));
		record(fixture, PAXOS_NL_RECORD_ACCEPT, ++slots, 257, "plain");
		record(fixture, PAXOS_NL_RECORD_COMMIT, slots, 0, "");
	} while (!wal_turns(wal));
	must(fixture, wal_checkpoint(wal, slots + 1, former, sizeof(former)) || wal_commit(wal));
	recovery.commit = htole64(slots);
	config.slot = ++slots;
	recovery.decided = htole64(slots);
	memcpy(recovery.cluster, records_identity.cluster, PAXOS_CLUSTER_SIZE);
	must(fixture, wal_recover(wal, &recovery, &config, 1));
	lsn = wal->lsn;
	decide(fixture, 1, "plain");
	return index_.n_parts - 2;
}

/* No trim and no start may use it. */
static void expect_void(struct wal_index *index)
{
	struct wal_cut cut;

	for (uint64_t limit = 1; limit <= slots; limit++) {
		if (wal_index_plan(index, limit, UINT64_MAX, &cut))
			assert_int_not_equal(cut.length, sizeof(former));
		if (wal_index_recent(index, limit, &cut))
			assert_int_not_equal(cut.length, sizeof(former));
	}
}

static void a_recovery_voids_a_checkpoint_that_is_ahead(void **state)
{
	struct fixture *fixture = *state;
	const size_t at = recover_behind_checkpoint(fixture);
	const uint64_t ahead = slots - 1;
	struct wal_cut cut;

	expect_void(&index_);
	must(fixture, reopen(fixture));
	expect_void(&index_);
	/* The earlier ones are still true. */
	assert_true(wal_may_cut(&fixture->wal, ahead, 0, &cut));
	/* An earlier release has kept it in its summary. */
	index_.parts[at].slot = ahead;
	index_.parts[at].length = sizeof(former);
	free(index_.parts[at].bytes);
	index_.parts[at].bytes = (uint8_t *)strdup(former);
	age(fixture, 40);
	must(fixture, reopen(fixture));
	assert_true(loads < fixture->wal.end.sequence - at - 2);
	expect_void(&index_);
	assert_true(wal_may_cut(&fixture->wal, UINT64_MAX, 0, &cut));
	assert_true(cut.slot > ahead + 30);
}

/* Each batch of the copy begins a segment, and may get a checkpoint. */
static void repair(struct fixture *fixture)
{
	const struct mend_limits limits = {
		.slots = 16, .bytes = 1 << 20, .segment = 2 * WAL_BLOCK,
	};
	const struct scan_source source = { .log = &fixture->wal };
	struct mend *mend = mend_new(&source, &limits);

	if (mend_survey(mend) || mend_copy(mend) || mend_finish(mend))
		fail_msg("%s", mend->error);
	wal_close(&fixture->wal);
	assert_int_equal(swap_commit(fixture->directory, false), 0);
	mend_free(mend);
	must(fixture, reopen(fixture));
	assert_int_equal(wal_index_chosen(&index_), slots);
}

static void a_repair_does_not_copy_such_a_checkpoint(void **state)
{
	recover_behind_checkpoint(*state);
	repair(*state);
	expect_void(&index_);
}

static void nor_if_the_record_of_the_recovery_is_damaged(void **state)
{
	struct fixture *fixture = *state;
	char name[WAL_NAME_SIZE];
	struct image image;

	recover_behind_checkpoint(fixture);
	wal_close(&fixture->wal);
	image = take(fixture, wal_segment_name(name, fixture->wal.end.sequence));
	image.bytes[WAL_BLOCK + sizeof(struct wal_batch) + sizeof(struct wal_record)] ^= 1;
	put(fixture, &image);
	free(image.bytes);
	repair(fixture);
	assert_int_equal(fixture->wal.recovery.time, 0);
	expect_void(&index_);
}

/* The disk lags by more than a segment throughout. */
static void a_repair_keeps_the_recovery_and_the_true_checkpoints(void **state)
{
	struct fixture *fixture = *state;
	struct wal *wal = &fixture->wal;
	char value[4000] = {};

	recover_behind_checkpoint(fixture);
	memset(value, 'x', sizeof(value) - 1);
	while (slots < 500) {
		record(fixture, PAXOS_NL_RECORD_ACCEPT, ++slots, 513, value);
		record(fixture, PAXOS_NL_RECORD_COMMIT, slots, 0, "");
		if (wal_turns(wal))
			must(fixture, wal_checkpoint(wal, slots + 9, &slots, sizeof(slots)));
		must(fixture, wal_commit(wal));
	}
	repair(fixture);
	assert_int_equal(faccessat(fixture->directory, WAL_SUMMARY, F_OK, 0), 0);
	assert_int_equal(le64toh(wal->recovery.time), 4711);
	for (size_t i = 1; i < index_.n_parts; i++)
		assert_int_equal(index_.parts[i].length, sizeof(slots));
}

static void a_summary_that_is_damaged_or_cut_short_is_ignored(void **state)
{
	struct fixture *fixture = *state;
	struct image image;
	size_t size, i;

	age(fixture, 24);
	image = take(fixture, WAL_SUMMARY);
	for (size = image.size, i = 0; i < 2 * size; i++) {
		image.size = i % 2 ? size : i / 2;
		image.bytes[i / 2] ^= 1;
		put(fixture, &image);
		image.bytes[i / 2] ^= 1;
		must(fixture, reopen(fixture));
		assert_int_equal(loads, fixture->wal.end.sequence);
	}
	free(image.bytes);
}

static void the_summary_of_another_log_is_ignored(void **state)
{
	struct image image;

	age(*state, 40);
	image = take(*state, WAL_SUMMARY);
	teardown_log(state);
	assert_int_equal(setup_log(state), 0);
	decide(*state, 40, "others");
	put(*state, &image);
	free(image.bytes);
	must(*state, reopen(*state));
	assert_int_equal(loads, fixture_of(state)->wal.end.sequence);
}

static void a_missing_segment_is_still_damage(void **state)
{
	age(*state, 40);
	drop(*state, "0000000004.wal");
	assert_int_equal(reopen(*state), -1);
	assert_non_null(strstr(fixture_of(state)->wal.error, "4.wal: damaged"));
}

/* As paxosd verify and a repair count them. */
static uint64_t faults(struct fixture *fixture)
{
	const struct scan_source source = { .log = &fixture->wal };
	enum scan_event event;
	struct scan scan;
	uint64_t found;

	assert_int_equal(scan_open(&scan, &source, 0), 0);
	while ((event = scan_next(&scan)) != SCAN_END)
		assert_int_not_equal(event, SCAN_FAILED);
	found = scan.faults;
	scan_close(&scan);
	return found;
}

static void a_log_that_is_shorter_than_its_summary_is_damaged(void **state)
{
	struct fixture *fixture = *state;
	char name[WAL_NAME_SIZE];
	struct image image;

	decide(fixture, 40, "plain");
	image = take(fixture, wal_segment_name(name, fixture->wal.end.sequence));
	age(fixture, 1);
	assert_int_equal(faults(fixture), 0);
	put(fixture, &image);
	free(image.bytes);
	drop(fixture, "durable");
	assert_int_equal(reopen(fixture), -1);
	assert_true(fixture->wal.damaged);
	assert_int_not_equal(faults(fixture), 0);
	/* As paxosd recover opens it. */
	wal_close(&fixture->wal);
	wal_index_free(&index_);
	wal_index_init(&index_);
	begin(fixture);
	fixture->wal.index = &index_;
	fixture->wal.whole = true;
	assert_int_equal(wal_open(&fixture->wal), -1);
	assert_true(fixture->wal.damaged);
	/* As paxosd verify opens it. */
	wal_close(&fixture->wal);
	begin(fixture);
	assert_null(fixture->wal.index);
	assert_int_equal(wal_open(&fixture->wal), -1);
	assert_true(fixture->wal.damaged);
	/* A start relies on the copy that it has read, even if it cannot read another. */
	loses_summary = fixture;
	assert_int_equal(reopen(fixture), -1);
	assert_true(fixture->wal.damaged);
	assert_null(loses_summary);
}

#define TEST(function) \
	cmocka_unit_test_setup_teardown(function, setup_log, teardown_log)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_start_reads_as_little_of_an_old_log_as_of_a_young_one),
		TEST(an_old_entry_of_the_store_is_not_forgotten),
		TEST(what_was_not_read_can_be_trimmed_and_stays_so),
		TEST(slots_that_the_kernel_skipped_are_not_offered),
		TEST(a_recovery_is_remembered),
		TEST(a_recovery_voids_a_checkpoint_that_is_ahead),
		TEST(a_repair_does_not_copy_such_a_checkpoint),
		TEST(nor_if_the_record_of_the_recovery_is_damaged),
		TEST(a_repair_keeps_the_recovery_and_the_true_checkpoints),
		TEST(a_summary_that_is_damaged_or_cut_short_is_ignored),
		TEST(the_summary_of_another_log_is_ignored),
		TEST(a_missing_segment_is_still_damage),
		TEST(a_log_that_is_shorter_than_its_summary_is_damaged),
	};

	return cmocka_run_group_tests_name("summary", tests, NULL, NULL);
}
