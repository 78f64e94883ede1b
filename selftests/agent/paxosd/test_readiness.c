// SPDX-License-Identifier: GPL-2.0
/* Which members count for a promotion or a removal. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "heartbeat/thread.h"

static const struct group_state kernel = { .commit = 20, .voters = 1 };

/* Member 2 has a log from slot @first to slot @stored, and a usable snapshot at @saved. */
static bool counts(uint64_t saved, uint64_t first, uint64_t stored)
{
	struct heartbeat beat = { .from = 2, .stored = stored };

	snapshots_init(&replica.snapshots);
	wal_index_init(&storage.index);
	storage.index.first = first;
	atomic_store(&replica.snapshots.slot, saved);
	beat.readiness = readiness_own(&kernel);
	return readiness_suffices(&kernel, &beat);
}

static void a_trimmed_log_needs_a_snapshot_that_reaches_it(void **state)
{
	(void)state;
	assert_true(counts(0, 1, 20));
	assert_true(counts(9, 10, 20));
	assert_false(counts(8, 10, 20));
	assert_false(counts(0, 10, 20));
}

static void a_learner_with_an_empty_log_does_not_count(void **state)
{
	(void)state;
	assert_false(counts(0, 1, 0));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_trimmed_log_needs_a_snapshot_that_reaches_it),
		cmocka_unit_test(a_learner_with_an_empty_log_does_not_count),
	};

	process.config.durability = PAXOS_NL_DURABILITY_SYNC;
	return cmocka_run_group_tests_name("readiness", tests, NULL, NULL);
}
