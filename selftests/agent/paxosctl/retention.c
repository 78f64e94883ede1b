// SPDX-License-Identifier: GPL-2.0
/* Unit tests of which backups stay. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
#include <cmocka.h>
#include "paxosctl/backup/retention.h"
#include "test.h"

#define HOUR	3600L
#define DAY	(24 * HOUR)
#define START	(2900 * 7 * DAY)
#define AMPLE	(1ULL << 50)

static struct archived files[256];
static uint64_t room;
static size_t n;

/* One run, with the defaults. Returns whether the room was enough. */
static bool take(time_t time, uint32_t cluster, uint64_t size)
{
	size_t at = n++, kept = 0;
	bool fits;

	assert_in_range(n, 1, 255);
	for (; at && files[at - 1].time > time; at--)
		files[at] = files[at - 1];
	files[at] = (struct archived){ time, cluster, size, false };
	fits = retention_choose(&(struct retention){ 24, 7, 4, 25 }, files, n, at, room);
	assert_true(files[at].keep);
	for (size_t i = 0; i < n; i++)
		if (files[i].keep)
			files[kept++] = files[i];
	n = kept;
	return fits;
}

/* Take one every hour from @from on. Returns the time of the last. */
static time_t hourly(time_t from, unsigned int count, uint32_t cluster, uint64_t size)
{
	for (unsigned int i = 0; i < count; i++)
		take(from + i * HOUR, cluster, size);
	return from + (count - 1) * HOUR;
}

static time_t begin(unsigned int days, uint64_t bytes)
{
	n = 0;
	room = bytes;
	return hourly(START, days * 24, 1, 1000);
}

static size_t between(time_t from, time_t to)
{
	size_t count = 0;

	for (size_t i = 0; i < n; i++)
		count += files[i].time >= from && files[i].time <= to;
	return count;
}

static void a_year_leaves_hours_days_and_weeks(void **state)
{
	const time_t last = begin(364, AMPLE);

	(void)state;
	assert_int_equal(between(last - DAY + 1, last), 24);
	assert_int_equal(between(last - 7 * DAY, last - DAY), 6);
	assert_int_equal(between(last - 28 * DAY, last - 7 * DAY), 3);
	assert_int_equal(n, 33);
}

static void a_burst_replaces_only_its_own_files(void **state)
{
	const time_t last = begin(30, AMPLE);
	const size_t before = n;

	(void)state;
	for (int i = 1; i < 1000; i++)
		take(last + i, 1, 1000);
	assert_int_equal(between(0, last), before);
	assert_int_equal(n, before + 2);
}

static void the_last_before_a_restore_or_a_loss_stays(void **state)
{
	const time_t last = begin(30, AMPLE);

	(void)state;
	take(last + 10, 1, 1000);
	take(last + 20, 1, 100);
	take(last + 30, 1, 100);
	for (int i = 100; i < 1000; i++)
		take(last + i, i, 100);
	hourly(last + HOUR, 100 * 24, 2, 100);
	assert_int_equal(between(last + 10, last + 10), 1);
	assert_int_equal(between(last + 30, last + 30), 1);
}

static void a_store_that_keeps_changing_its_size_fills_nothing(void **state)
{
	const time_t last = begin(1, AMPLE);

	(void)state;
	for (int i = 1; i < 364 * 24; i++) {
		take(last + i * HOUR, i / 5, i % 2 ? 100 : 1000);
		assert_in_range(n, 24, 43);
	}
}

static void a_wrong_clock_costs_no_history(void **state)
{
	time_t last = begin(30, AMPLE);
	const size_t before = n;

	(void)state;
	hourly(HOUR, 100, 1, 1000);
	assert_int_equal(between(START, last), before);
	/* Like any run, it ends one hour, day and week. */
	take(last + 3650 * DAY, 1, 1000);
	assert_in_range(between(START, last), before - 3, before);
	hourly(last + 3651 * DAY, 100, 1, 1000);
	last = hourly(last + HOUR, 48, 1, 1000);
	assert_int_equal(between(last - DAY + 1, last), 24);
}

static void little_room_thins_them_but_two_stay(void **state)
{
	const time_t last = begin(30, 40000);

	(void)state;
	assert_false(take(last + HOUR, 1, 1000));
	assert_in_range(n, 8, 10);
	assert_true(between(0, last - 14 * DAY));
	room = 0;
	assert_false(take(last + 2 * HOUR, 1, 1000));
	assert_int_equal(between(last + HOUR, last + DAY), 2);
	assert_int_equal(n, 2);
}

int test_retention(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_year_leaves_hours_days_and_weeks),
		TEST(a_burst_replaces_only_its_own_files),
		TEST(the_last_before_a_restore_or_a_loss_stays),
		TEST(a_store_that_keeps_changing_its_size_fills_nothing),
		TEST(a_wrong_clock_costs_no_history),
		TEST(little_room_thins_them_but_two_stay),
	};

	return cmocka_run_group_tests_name("paxosctl: retention", tests, NULL, NULL);
}
