// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that fills the spare with zeros. Here it runs when the test says so,
 * or else as late as it can: when it is joined.
 */
#include <errno.h>
#include "wal_fixture.h"

#define SIZE	(16 * WAL_BLOCK)

int __wrap_pthread_create(pthread_t *thread, const pthread_attr_t *attributes,
			  void *(*run)(void *), void *context);
int __wrap_pthread_join(pthread_t thread, void **result);
int __wrap_sem_wait(sem_t *semaphore);

static void *(*waiting)(void *);
static struct wal_filler *filler;
static unsigned int started;
static int refusal;

int __wrap_pthread_create(pthread_t *thread, const pthread_attr_t *attributes,
			  void *(*run)(void *), void *context)
{
	(void)thread;
	(void)attributes;
	assert_null(waiting);
	started++;
	waiting = refusal ? NULL : run;
	filler = context;
	return refusal;
}

static bool waits;

/* Where it would wait, it returns to the test. */
int __wrap_sem_wait(sem_t *semaphore)
{
	(void)semaphore;
	waits = true;
	atomic_store(&filler->stop, true);
	return 0;
}

/* As far as it may. If it was told to stop, it had not seen that yet. */
static void thread_runs(void)
{
	if (!waiting)
		return;
	waits = false;
	atomic_store(&filler->stop, false);
	waiting(filler);
	if (waits)
		atomic_store(&filler->ended, false);
	else
		waiting = NULL;
}

int __wrap_pthread_join(pthread_t thread, void **result)
{
	(void)thread;
	(void)result;
	thread_runs();
	waiting = NULL;
	return 0;
}

/* A life whose segment is filled with zeros, and whose spare is not. */
static struct fixture *prepared(void **state, enum disk_kind kind)
{
	struct fixture *fixture = fixture_of(state);

	disk_kind = kind;
	started = 0;
	refusal = 0;
	create(fixture);
	live(fixture);
	fixture->wal.size = SIZE;
	commit(fixture, 1, 10);
	while (wal_zero(&fixture->wal))
		;
	must(fixture, wal_prepare(&fixture->wal));
	return fixture;
}

static void turn(struct fixture *fixture)
{
	const uint64_t sequence = fixture->wal.end.sequence;

	while (fixture->wal.end.sequence == sequence)
		commit(fixture, 1, 10);
}

static void expect_all(struct fixture *fixture)
{
	wal_close(&fixture->wal);
	expect(fixture, fixture->written);
}

static void test_no_batch_waits_for_it(void **state)
{
	struct fixture *fixture = prepared(state, DISK_DIRECT);

	must(fixture, wal_fill(&fixture->wal, true));
	assert_false(wal_zero_is_due(&fixture->wal));
	assert_int_equal(wal_zero(&fixture->wal), 0);
	commit(fixture, 1, 10);
	must(fixture, wal_fill(&fixture->wal, true));
	assert_non_null(waiting);
	thread_runs();
	must(fixture, wal_fill(&fixture->wal, true));
	assert_int_equal(fixture->wal.zeroed, SIZE);
	assert_int_equal(started, 1);
	turn(fixture);
	assert_false(wal_zero_is_due(&fixture->wal));
	expect_all(fixture);
}

/* Returns how many bytes the thread fills after so many batches. */
static uint64_t fills_after(struct fixture *fixture, unsigned int batches)
{
	const uint64_t before = fixture->wal.filler.done;

	while (batches--) {
		commit(fixture, 1, 10);
		must(fixture, wal_fill(&fixture->wal, false));
	}
	thread_runs();
	return fixture->wal.filler.done - before;
}

static void test_under_load_it_takes_one_small_step_for_a_batch(void **state)
{
	struct fixture *fixture = prepared(state, DISK_DIRECT);
	const uint64_t step = fills_after(fixture, 1);

	assert_in_range(step, 2 * WAL_BLOCK, SIZE / 4);
	must(fixture, wal_fill(&fixture->wal, false));
	assert_int_equal(fills_after(fixture, 0), 0);
	/* It does not make up for steps that it has missed. */
	assert_int_equal(fills_after(fixture, 2), step);
	/* A batch ends the freedom that it has while the log is idle. */
	must(fixture, wal_fill(&fixture->wal, true));
	assert_int_equal(fills_after(fixture, 1), step);
	expect_all(fixture);
}

static void test_three_members_take_turns_and_are_ready_in_time(void **state)
{
	struct fixture *fixture = prepared(state, DISK_DIRECT);
	struct wal *wal = &fixture->wal;
	uint32_t batches = 0, bit;
	uint8_t member;

	for (member = 1; member <= 3; member++) {
		for (bit = 1; waiting || wal->zeroed < SIZE; bit <<= 1) {
			assert_true(wal->end.offset < SIZE);
			commit(fixture, 1, 10);
			wal->identity.member = member;
			must(fixture, wal_fill(wal, false));
			wal->identity.member = records_identity.member;
			if (!waiting)
				continue;
			thread_runs();
			/* The first turn begins before the log has left its header. */
			assert_false(batches & bit & ~0xcU);
			batches |= bit;
		}
		turn(fixture);
		must(fixture, wal_prepare(wal));
	}
}

static void test_it_has_ended_before_its_file_is_used(void **state)
{
	struct fixture *fixture = prepared(state, DISK_DIRECT);

	must(fixture, wal_fill(&fixture->wal, true));
	turn(fixture);
	thread_runs();
	expect_all(fixture);
}

static void test_it_has_ended_when_the_log_is_closed(void **state)
{
	struct fixture *fixture = prepared(state, DISK_AS_IT_IS);

	must(fixture, wal_fill(&fixture->wal, true));
	wal_close(&fixture->wal);
	assert_null(waiting);
}

static void test_it_has_ended_when_the_spare_is_given_back(void **state)
{
	struct fixture *fixture = prepared(state, DISK_AS_IT_IS);

	must(fixture, wal_fill(&fixture->wal, true));
	wal_release(&fixture->wal);
	assert_null(waiting);
}

static void test_refused_direct_writes_are_no_failure(void **state)
{
	struct fixture *fixture = prepared(state, DISK_LARGE_SECTORS);

	must(fixture, wal_fill(&fixture->wal, true));
	thread_runs();
	must(fixture, wal_fill(&fixture->wal, true));
	assert_int_equal(fixture->wal.zeroed, SIZE);
}

static void test_a_failure_costs_that_file_and_is_told_once(void **state)
{
	struct fixture *fixture = prepared(state, DISK_DIRECT);

	must(fixture, wal_fill(&fixture->wal, true));
	disk_fail(DISK_FDATASYNC, 1, EIO);
	thread_runs();
	assert_int_equal(wal_fill(&fixture->wal, true), -1);
	assert_non_null(strstr(fixture->wal.error, "cannot fill spare"));
	assert_int_equal(fixture->wal.spare, -1);
	must(fixture, wal_prepare(&fixture->wal));
	must(fixture, wal_fill(&fixture->wal, true));
	assert_int_equal(started, 1);
	turn(fixture);
	expect_all(fixture);
}

static void test_so_does_one_just_before_the_file_is_needed(void **state)
{
	struct fixture *fixture = prepared(state, DISK_DIRECT);

	must(fixture, wal_fill(&fixture->wal, true));
	disk_fail(DISK_FDATASYNC, 1, EIO);
	turn(fixture);
	assert_int_equal(wal_fill(&fixture->wal, true), -1);
	assert_non_null(strstr(fixture->wal.error, strerror(EIO)));
	expect_all(fixture);
}

static void test_without_a_thread_the_owner_fills_the_spare(void **state)
{
	struct fixture *fixture = prepared(state, DISK_DIRECT);

	refusal = EAGAIN;
	must(fixture, wal_fill(&fixture->wal, true));
	must(fixture, wal_fill(&fixture->wal, true));
	assert_int_equal(started, 1);
	while (wal_zero(&fixture->wal))
		;
	assert_int_equal(fixture->wal.zeroed, SIZE);
	turn(fixture);
	refusal = 0;
	must(fixture, wal_prepare(&fixture->wal));
	must(fixture, wal_fill(&fixture->wal, true));
	assert_non_null(waiting);
	expect_all(fixture);
}

/* At each call of the thread and of the change of segments that follows. */
static void test_the_power_goes_at_every_call(void **state)
{
	struct fixture *fixture = prepared(state, DISK_DIRECT);
	unsigned int nth;

	for (nth = 1; nth <= 24; nth++) {
		must(fixture, wal_prepare(&fixture->wal));
		must(fixture, wal_fill(&fixture->wal, true));
		disk_cut(nth);
		while (!add(fixture, fixture->written + 1, 10) &&
		       !wal_commit(&fixture->wal))
			fixture->written++;
		wal_close(&fixture->wal);
		disk_restart();
		live(fixture);
		if (fixture->wal.end.lsn != records_lsn(fixture->written))
			fixture->written++;
		commit(fixture, 1, 10);
	}
	expect_all(fixture);
}

#define TEST(name) cmocka_unit_test_setup_teardown(test_##name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(no_batch_waits_for_it),
		TEST(under_load_it_takes_one_small_step_for_a_batch),
		TEST(three_members_take_turns_and_are_ready_in_time),
		TEST(it_has_ended_before_its_file_is_used),
		TEST(it_has_ended_when_the_log_is_closed),
		TEST(it_has_ended_when_the_spare_is_given_back),
		TEST(refused_direct_writes_are_no_failure),
		TEST(a_failure_costs_that_file_and_is_told_once),
		TEST(so_does_one_just_before_the_file_is_needed),
		TEST(without_a_thread_the_owner_fills_the_spare),
		TEST(the_power_goes_at_every_call),
	};

	return cmocka_run_group_tests_name("wal_fill", tests, NULL, NULL);
}
