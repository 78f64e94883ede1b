// SPDX-License-Identifier: GPL-2.0
/* What an interrupted process has left in the cache is synced before the next one relies on it. */
#include <errno.h>
#include "storage/state.h"
#include "wal_fixture.h"

static char error[WAL_ERROR_SIZE];

static int create_and_close(const char *path)
{
	struct state directory = { .directory = -1, .lock = -1 };
	const int result = state_prepare(path, error, sizeof(error)) ?:
			   state_open(&directory, path, error, sizeof(error));

	state_close(&directory);
	return result;
}

static void test_existing_directories_are_synced(void **state)
{
	const struct fixture *fixture = fixture_of(state);
	char parent[128], path[160], lock[192];

	snprintf(parent, sizeof(parent), "%s/paxos", fixture->path);
	snprintf(path, sizeof(path), "%s/1", parent);
	assert_int_equal(mkdir(parent, 0700), 0);
	assert_int_equal(mkdir(path, 0700), 0);
	assert_int_equal(create_and_close(path), 0);
	assert_true(disk_has_synced(parent));
	assert_true(disk_has_synced(fixture->path));
	snprintf(lock, sizeof(lock), "%s/lock", path);
	assert_int_equal(unlink(lock), 0);
	assert_int_equal(rmdir(path), 0);
	assert_int_equal(rmdir(parent), 0);
}

static void test_parents_may_be_read_only(void **state)
{
	const struct fixture *fixture = fixture_of(state);

	disk_fail(DISK_FSYNC, 1, EROFS);
	assert_int_equal(create_and_close(fixture->path), 0);
	disk_fail(DISK_FSYNC, 1, EIO);
	assert_int_equal(create_and_close(fixture->path), -1);
	assert_non_null(strstr(error, "Input/output error"));
}

/* A second process finds the log, and goes by it. */
static void test_names_that_were_seen_survive(void **state)
{
	struct fixture *fixture = fixture_of(state);
	struct state directory;
	unsigned int seed;

	for (seed = 1; seed <= 16; seed++) {
		disk_reset(seed);
		begin(fixture);
		disk_fail(DISK_FSYNC, 1, EINTR);
		assert_int_equal(wal_create(&fixture->wal), -1);
		wal_close(&fixture->wal);
		disk_kill();

		assert_int_equal(state_open(&directory, fixture->path, error, sizeof(error)), 0);
		begin(fixture);
		assert_int_equal(wal_create(&fixture->wal), 1);
		wal_close(&fixture->wal);
		state_close(&directory);

		disk_restart();
		expect(fixture, 0);
		drop(fixture, "0000000001.wal");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_existing_directories_are_synced, setup, teardown),
		cmocka_unit_test_setup_teardown(test_parents_may_be_read_only, setup, teardown),
		cmocka_unit_test_setup_teardown(test_names_that_were_seen_survive, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
