// SPDX-License-Identifier: GPL-2.0
/* Unit tests of fence: the times, what hosts say of themselves, what is shown. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "paxosctl/cli/print.h"
#include "paxosctl/failover/fence.h"
#include "test.h"

static const struct fence_host host = {
	.id = 3,
	.life = 0x123456789abcdef0,
	.lease_ms = 9000,
	.watchdog_ms = 8000,
	.program = true,
	.disks = 2,
	.name = "three.example",
	.mode = FENCE_FREEZES,
};

/* Whatever the lease is, nobody takes over before the host has stopped. */
static void each_time_leaves_room_for_the_next(void **state)
{
	struct fence_times times;
	uint32_t lease, watchdog;

	(void)state;
	for (lease = FENCE_LEASE_MIN; lease <= FENCE_LEASE_MAX; lease += 77) {
		watchdog = (lease / 3 + 999) / 1000 * 1000;
		fence_times(&times, lease, watchdog);
		assert_true(times.keep * 2 < times.stop);
		assert_true(times.stop < times.restart);
		assert_true(times.restart < times.reset);
		/* on a clock that is a tenth slow, against one that is a tenth fast */
		assert_true(times.reset / 0.9 <= times.lease / 1.1 + 0.001);
		assert_true(times.young >= lease / 4);
		/* a blip of a third of the lease, and an election */
		assert_true(times.keep + lease / 3 + 1300 < times.restart);
		assert_true(watchdog + times.young <= times.reset);
		assert_true(fence_fits(lease, watchdog, watchdog));
	}
	fence_times(&times, 9000, 3000);
	assert_int_equal(times.restart, 7200);
}

static void a_watchdog_must_be_neither_late_nor_early(void **state)
{
	(void)state;
	assert_true(fence_fits(9000, 5000, 5000));
	assert_false(fence_fits(9000, 6000, 6000));
	assert_true(fence_fits(9000, 2000, 4000));
	assert_false(fence_fits(9000, 1000, 4000));
	assert_false(fence_fits(14000, 2400, 6600));
	assert_true(fence_fits(15000, 2400, 6600));
	assert_false(fence_fits(9000, 60000, 60000));
}

static void a_host_is_read_as_it_was_written(void **state)
{
	static const char *const wrong[] = {
		"", "id=3", "id=0 life=1 lease=1 watchdog=0 program=0 disks=0 name=x",
		"id=65 life=1 lease=1 watchdog=0 program=0 disks=0 name=x",
		"id=3 life=0 lease=1 watchdog=0 program=0 disks=0 name=x",
		"id=3 life=1 lease=1 watchdog=0 program=0 disks=0 name=\033[2J",
	};
	char text[FENCE_VALUE_MAX];
	struct fence_host read;
	size_t length, i;

	(void)state;
	length = fence_host_write(&host, text);
	assert_true(fence_host_parse(&read, text, length));
	assert_memory_equal(&read, &host, sizeof(host));
	for (i = 0; i < sizeof(wrong) / sizeof(*wrong); i++)
		assert_false(fence_host_parse(&read, wrong[i],
					      strlen(wrong[i])));
	/* as older builds write it */
	assert_true(fence_host_parse(&read, text, length - strlen(" mode=1")));
	assert_string_equal(read.name, host.name);
	assert_int_equal(read.mode, FENCE_RESETS);
	memset(text, 'x', sizeof(text));
	assert_false(fence_host_parse(&read, text, sizeof(text)));
}

static void shows_times_and_hosts(void **state)
{
	static struct fence_view view = {
		.group = 1,
		.lease = 17,
		.ttl = 9000,
		.age = 1200,
		.remaining = 6000,
		.armed = true,
		.watchdog = 8000,
		.n = 1,
	};
	const char *text;

	(void)state;
	view.hosts[0].lease = 12;
	view.hosts[0].state = FENCING_DUE;
	view.hosts[0].host = host;
	fence_print(&view);
	assert_string_equal(output(),
		"group 1: this host has a lease of 9 s, renewed 1.2 s ago, and is armed\n"
		"  it is renewed every 2.25 s; if that fails, then after the last renewal\n"
		"     5.4 s  kernel subsystems are told to stop writing\n"
		"     7.2 s  the kernel restarts this host\n"
		"   7.362 s  the watchdog has reset it, if the kernel could not\n"
		"       9 s  others may take over\n"
		"\n"
		"HOST  NAME           STATE         LEASE  WATCHDOG  PROGRAM  DISKS  NO QUORUM\n"
		"   3  three.example  to be fenced    9 s       8 s  yes          2  freeze\n");
	view.period = 1125;
	view.waits = true;
	view.maintenance = true;
	view.remaining = 0;
	fence_print(&view);
	text = output();
	assert_non_null(strstr(text, "every 1.125 s; if that fails, this host waits"));
	assert_non_null(strstr(text, "maintenance mode"));
	assert_null(strstr(text, "restarts"));
	print_json = true;
	fence_print(&view);
	text = output();
	assert_non_null(strstr(text, "\"restart_ms\":7200"));
	assert_non_null(strstr(text, "\"state\":\"to be fenced\""));
	view.lease = 0;
	fence_print(&view);
	assert_non_null(strstr(output(), "\"lease\":null"));
}

int test_fence(void)
{
	const struct CMUnitTest tests[] = {
		TEST(each_time_leaves_room_for_the_next),
		TEST(a_watchdog_must_be_neither_late_nor_early),
		TEST(a_host_is_read_as_it_was_written),
		TEST(shows_times_and_hosts),
	};

	return cmocka_run_group_tests_name("paxosctl: fence", tests, NULL,
					   NULL);
}
