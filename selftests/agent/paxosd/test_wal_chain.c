// SPDX-License-Identifier: GPL-2.0
/* A log whose checksums are all correct is still refused if its parts do not fit together. */
#include "wal_fixture.h"

static struct fixture *with_one_record(void **state)
{
	struct fixture *fixture = fixture_of(state);

	create(fixture);
	live(fixture);
	commit(fixture, 1, 20);
	return fixture;
}

/* Write a batch as if a different one preceded it, as after a write that the disk has lost. */
static void continue_another_history(struct fixture *fixture)
{
	fixture->wal.end.crc ^= 1;
	commit(fixture, 1, 20);
	wal_close(&fixture->wal);
}

static void test_a_batch_of_another_history_is_refused(void **state)
{
	struct fixture *fixture = with_one_record(state);

	continue_another_history(fixture);
	refuse(fixture, "the records do not continue the ones before");
}

static void test_a_segment_of_another_history_is_refused(void **state)
{
	struct fixture *fixture = with_one_record(state);

	wal_close(&fixture->wal);
	live(fixture);	/* each life begins a segment */
	continue_another_history(fixture);
	refuse(fixture, "the next segment does not continue this one");
}

static void test_a_repeated_incarnation_is_refused(void **state)
{
	struct fixture *fixture = with_one_record(state);

	must(fixture, wal_session(&fixture->wal, 1000, 5));
	fixture->wal.incarnation = 0;
	must(fixture, wal_session(&fixture->wal, 1001, 5));
	wal_close(&fixture->wal);
	refuse(fixture, "an invalid record");
}

/* Skipping it could break a promise that a newer agent has made. */
static void test_a_record_of_a_newer_agent_is_refused(void **state)
{
	struct fixture *fixture = with_one_record(state);
	const struct record record = { .type = UINT8_MAX };

	must(fixture, wal_add(&fixture->wal, &record));
	must(fixture, wal_commit(&fixture->wal));
	wal_close(&fixture->wal);
	refuse(fixture, "an invalid record");
}

/* The agent could not read its own log afterwards. */
static void test_a_record_of_a_newer_kernel_is_not_written(void **state)
{
	struct fixture *fixture = with_one_record(state);
	struct record record = records_make(2, 20);

	record.type = PAXOS_NL_RECORD_TRIM + 1;
	assert_int_equal(wal_add(&fixture->wal, &record), -1);
	assert_non_null(strstr(fixture->wal.error, "which this agent does not know"));
	commit(fixture, 1, 20);
	wal_close(&fixture->wal);
	expect(fixture, 2);
}

#define TEST(name) cmocka_unit_test_setup_teardown(test_##name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_batch_of_another_history_is_refused),
		TEST(a_segment_of_another_history_is_refused),
		TEST(a_repeated_incarnation_is_refused),
		TEST(a_record_of_a_newer_agent_is_refused),
		TEST(a_record_of_a_newer_kernel_is_not_written),
	};

	return cmocka_run_group_tests_name("wal_chain", tests, NULL, NULL);
}
