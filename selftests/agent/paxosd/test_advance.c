// SPDX-License-Identifier: GPL-2.0
/* What a restored cluster begins with: its first slot, its revision and its feature level. */

#include <endian.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>
#include <cmocka.h>
#include "disk.h"
#include "snapshot/configuration.h"
#include "sync/snapshot/advance.h"
#include "sync/snapshot/unused_store.h"

#define US	1000000ULL
#define TODAY	1800000000ULL
#define DAY	86400
#define LUA	100000000000000ULL	/* the first number that its JSON encoder rounds */

/* Each cluster uses @rate slots a second, and none may start above @most. */
static void restore_daily(uint64_t first, unsigned int years, uint64_t rate, uint64_t most)
{
	struct snapshot_about about = { .slot = first, .time = TODAY };
	uint64_t used = about.slot, slot;
	unsigned int day;

	for (day = 1; day < 365 * years; day++) {
		slot = advance_slot(&about, 0, 0, (TODAY + 1ULL * day * DAY) * US);
		assert_in_range(slot, used + 1, most);
		used = slot + rate * DAY;
		/* Every backup is restored three times. */
		if (day % 3)
			continue;
		about.slot = slot + 1;
		about.time = TODAY + 1ULL * day * DAY;
	}
}

static void daily_restores_repeat_nothing_and_fit_14_digits_for_decades(void **state)
{
	(void)state;
	restore_daily(1000, 29, 99000, LUA - 1);
	restore_daily(1000, 100, 99000, 1ULL << 53);
}

static void a_cluster_that_an_earlier_release_restored_goes_on_in_microseconds(void **state)
{
	(void)state;
	restore_daily(TODAY * US, 100, 900000, 1ULL << 53);
}

static void a_wrong_clock_still_leaves_a_gap(void **state)
{
	const uint64_t clocks[] = { 0, 60 * US, (TODAY - DAY) * US, UINT64_MAX };
	struct snapshot_about about = { .time = TODAY };
	unsigned int i;

	(void)state;
	for (i = 0; i < 4; i++) {
		about.slot = 1000;
		assert_in_range(advance_slot(&about, 0, 0, clocks[i]), LUA / 1000, LUA - 1);
		about.slot = TODAY * US;
		assert_in_range(advance_slot(&about, 0, 0, clocks[i]),
				about.slot + (1ULL << 40), 1ULL << 53);
	}
}

static void a_cluster_that_outran_the_clock_is_still_left_behind(void **state)
{
	const struct snapshot_about about = { .slot = LUA / 2, .time = TODAY };

	(void)state;
	assert_in_range(advance_slot(&about, 0, 0, (TODAY + DAY) * US), about.slot + LUA / 1000, LUA - 1);
}

static void batches_count_and_a_cluster_that_was_ahead_of_its_time_gets_a_gap(void **state)
{
	struct snapshot_about about = { .slot = 1000, .time = TODAY };
	const uint64_t today = advance_slot(&about, 0, 0, TODAY * US), gap = LUA / 1000;
	const uint64_t tomorrow = advance_slot(&about, 0, 0, (TODAY + DAY) * US);

	(void)state;
	assert_false(advance_is_ahead(today, TODAY * US));
	assert_true(advance_is_ahead(tomorrow, TODAY * US));
	assert_false(advance_is_ahead(tomorrow, 0));
	assert_int_equal(advance_slot(&about, today - 1000, 0, (TODAY + DAY) * US), tomorrow);
	assert_int_equal(advance_slot(&about, 0, tomorrow - 1, (TODAY + DAY) * US), tomorrow);
	/* The clock has caught up with the backup, but hardly with its cluster. */
	assert_in_range(advance_slot(&about, tomorrow - 2000, 0, (TODAY + DAY) * US),
			tomorrow + gap, LUA - 1);
	assert_in_range(advance_slot(&about, 2 * tomorrow, 0, (TODAY + DAY) * US),
			2 * tomorrow + gap, LUA - 1);
}

static void the_first_checkpoint_has_the_level_and_uses_up_no_id(void **state)
{
	static uint8_t bytes[WAL_CHECKPOINT_MAX];
	struct configuration first;
	union address address;
	size_t size = 0;
	uint8_t level;

	(void)state;
	assert_null(address_parse(&address, "10.77.0.2:7400"));
	for (level = 0; level <= configuration_level(); level++) {
		size = configuration_first_checkpoint(bytes, 7, level, 2, &address);
		assert_int_equal(configuration_checkpoint_level(bytes, size), level);
	}
	assert_int_equal(configuration_of_checkpoint(&first, bytes, size), 0);
	assert_int_equal(first.voters, 2);
	assert_int_equal(first.gone, 0);
	/* What cannot be read is not mistaken for level 0. */
	assert_int_equal(configuration_checkpoint_level(bytes, size - 1), -1);
}

/* The store's revision, once a snapshot at slot 100 and revision 90 + @lead is copied to @slot. */
static uint64_t revision_of_copy(uint64_t slot, uint64_t lead)
{
	/* kmod/kv/core/saved.h: what, version and magic, applied, compacted; then SAVED_LEAD. */
	uint64_t head[] = {
		0, htole64(0x534b585000000005 + !!lead), htole64(90 + lead), 0, [7] = htole64(lead),
	};
	static struct snapshot_content to = { .about = { .epoch = 1, .member = 1 } };
	char *path = disk_directory(DISK_MEMORY);
	const int directory = open(path, O_RDONLY | O_DIRECTORY);
	char name[SNAPSHOT_FILE_SIZE], error[WAL_ERROR_SIZE];
	struct snapshot_writer writer;
	struct snapshot_reader reader;
	int from;

	to.about.slot = 100;
	assert_false(snapshot_create(&writer, directory, &to.about, "", 0) ||
		     snapshot_section_begin(&writer, STORE_NAME) ||
		     snapshot_bytes(&writer, head, sizeof(head)) ||
		     snapshot_section_end(&writer) || snapshot_finish(&writer));
	snapshot_abandon(&writer);
	from = openat(directory, snapshot_file_name(name, 100), O_RDONLY);
	assert_int_equal(advance_store_of(from).lead, lead);
	assert_int_equal(advance_store_of(from).level, lead ? 7 : 5);
	to.about.slot = slot;
	assert_int_equal(advance_copy(from, directory, &to, error, sizeof(error)), 0);

	assert_int_equal(snapshot_open(&reader, directory, snapshot_file_name(name, slot)), 0);
	do {
		assert_true(snapshot_read(&reader) > 0);
	} while (reader.type != SNAPSHOT_DATA);
	memcpy(head, reader.bytes, sizeof(head));
	snapshot_close(&reader);
	close(from);
	close(directory);
	disk_remove(path);
	/* No watch resumes across the gap. */
	assert_int_equal(le64toh(head[3]), slot == 100 ? 0 : slot);
	assert_int_equal(le64toh(head[7]), slot == 100 ? lead : 0);
	return le64toh(head[2]);
}

/* A recovery copies a snapshot to its own slot, and replays the log on top of it. */
static void the_revision_moves_only_with_the_slot(void **state)
{
	(void)state;
	disk_reset(1);
	assert_int_equal(revision_of_copy(5000, 0), 5000);
	assert_int_equal(revision_of_copy(100, 0), 90);
	assert_int_equal(revision_of_copy(5000, 700), 5000);
	assert_int_equal(revision_of_copy(100, 700), 790);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(daily_restores_repeat_nothing_and_fit_14_digits_for_decades),
		cmocka_unit_test(a_cluster_that_an_earlier_release_restored_goes_on_in_microseconds),
		cmocka_unit_test(a_cluster_that_outran_the_clock_is_still_left_behind),
		cmocka_unit_test(batches_count_and_a_cluster_that_was_ahead_of_its_time_gets_a_gap),
		cmocka_unit_test(a_wrong_clock_still_leaves_a_gap),
		cmocka_unit_test(the_first_checkpoint_has_the_level_and_uses_up_no_id),
		cmocka_unit_test(the_revision_moves_only_with_the_slot),
	};

	return cmocka_run_group_tests_name("advance", tests, NULL, NULL);
}
