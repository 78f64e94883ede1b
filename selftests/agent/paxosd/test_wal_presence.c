// SPDX-License-Identifier: GPL-2.0
/* An open log notices when the next start would not find it. */

#include "wal_fixture.h"
#include "storage/wal/presence.h"

static struct wal_presence presence;

static struct fixture *with_segments(void **state, unsigned int count)
{
	struct fixture *fixture = fixture_of(state);

	memset(&presence, 0, sizeof(presence));
	create(fixture);
	live(fixture);
	while (fixture->wal.end.sequence < count) {
		assert_true(wal_present(&fixture->wal, &presence));
		commit(fixture, 1, 100);
	}
	return fixture;
}

/* Twice: a fault must not be passed over by the next call. */
static void is_lost(struct fixture *fixture, const char *what)
{
	assert_false(wal_present(&fixture->wal, &presence));
	assert_false(wal_present(&fixture->wal, &presence));
	if (!strstr(presence.fault, what))
		fail_msg("not '%s' but: %s", what, presence.fault);
}

static void move(struct fixture *fixture, const char *from, const char *to)
{
	assert_int_equal(renameat(fixture->directory, from, fixture->directory,
				  to), 0);
}

static void each_segment_is_missed_until_it_is_back(void **state)
{
	struct fixture *fixture = with_segments(state, 4);
	char name[WAL_NAME_SIZE];
	unsigned int i;

	for (i = 1; i <= 4; i++) {
		move(fixture, wal_segment_name(name, i), "aside");
		is_lost(fixture, name);
		move(fixture, "aside", name);
		assert_true(wal_present(&fixture->wal, &presence));
	}
}

static void a_copy_is_not_the_segment_in_use(void **state)
{
	struct fixture *fixture = with_segments(state, 2);
	struct image image = take(fixture, "0000000002.wal");

	drop(fixture, image.name);
	put(fixture, &image);
	is_lost(fixture, "replaced");
	free(image.bytes);
}

static void a_truncated_segment_is_noticed(void **state)
{
	struct fixture *fixture = with_segments(state, 3);

	close(openat(fixture->directory, "0000000002.wal", O_WRONLY | O_TRUNC));
	is_lost(fixture, "2.wal (truncated)");
	assert_int_equal(ftruncate(fixture->wal.fd, 0), 0);
	commit(fixture, 1, 100);
	is_lost(fixture, "3.wal (truncated)");
}

static void a_directory_of_the_same_name_is_another(void **state)
{
	struct fixture *fixture = with_segments(state, 2);
	char aside[PATH_MAX];

	snprintf(aside, sizeof(aside), "%s.aside", fixture->path);
	assert_int_equal(rename(fixture->path, aside), 0);
	is_lost(fixture, "deleted or moved");
	assert_int_equal(mkdir(fixture->path, 0700), 0);
	is_lost(fixture, "replaced");
	assert_int_equal(rename(aside, fixture->path), 0);
	assert_true(wal_present(&fixture->wal, &presence));
}

static void a_long_log_is_checked_in_steps(void **state)
{
	struct fixture *fixture = with_segments(state, WAL_PRESENCE_STEP + 2);
	char name[WAL_NAME_SIZE];

	memset(&presence, 0, sizeof(presence));
	drop(fixture, wal_segment_name(name, WAL_PRESENCE_STEP + 1));
	assert_true(wal_present(&fixture->wal, &presence));
	is_lost(fixture, name);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(each_segment_is_missed_until_it_is_back),
		TEST(a_copy_is_not_the_segment_in_use),
		TEST(a_truncated_segment_is_noticed),
		TEST(a_directory_of_the_same_name_is_another),
		TEST(a_long_log_is_checked_in_steps),
	};

	return cmocka_run_group_tests_name("wal presence", tests, NULL, NULL);
}
