// SPDX-License-Identifier: GPL-2.0
/* What is counted on for each watchdog driver. The drivers are imitated from their sources. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <cmocka.h>
#include <linux/watchdog.h>
#include "fence/watchdog.h"

/* @least: the shortest time-out that it takes; 0: it cannot be set */
static struct fake {
	const char *identity;
	int least, timeout, pretimeout;
	unsigned int options;
	const char *action;
} fake;

int __wrap_ioctl(int fd, unsigned long request, void *argument);
FILE *__wrap_fopen(const char *path, const char *mode);

static int fail_with(int error)
{
	errno = error;
	return -1;
}

int __wrap_ioctl(int fd, unsigned long request, void *argument)
{
	struct watchdog_info *about = argument;
	int *seconds = argument;

	(void)fd;
	switch (request) {
	case WDIOC_GETSUPPORT:
		*about = (struct watchdog_info){ .options = fake.options };
		memcpy(about->identity, fake.identity, strlen(fake.identity));
		return 0;
	case WDIOC_SETPRETIMEOUT:
		fake.pretimeout = *seconds;
		return 0;
	case WDIOC_SETTIMEOUT:
		if (!fake.least || *seconds < fake.least)
			return fail_with(fake.least ? EINVAL : EOPNOTSUPP);
		fake.timeout = *seconds;
		return 0;
	case WDIOC_GETTIMEOUT:
		*seconds = fake.timeout;
		return fake.timeout ? 0 : fail_with(EOPNOTSUPP);
	}
	return fail_with(ENOTTY);
}

FILE *__wrap_fopen(const char *path, const char *mode)
{
	assert_string_equal(path, "/sys/module/ipmi_watchdog/parameters/action");
	return fmemopen((char *)fake.action, strlen(fake.action), mode);
}

static void each_driver_has_its_bounds(void **state)
{
	static const struct {
		struct fake fake;
		uint32_t earliest, latest;
	} cases[] = {
		{ { "Software Watchdog", .least = 1, .timeout = 60 }, 3000, 3000 },
		{ { "IPMI", .least = 1, .action = "power_cycle\n" }, 3000, 3000 },
		{ { "HPE iLO2+ HW Watchdog Timer", .least = 1, .pretimeout = 9 }, 3000, 3000 },
		/* versions 2 and 1 */
		{ { "iTCO_wdt", .least = 3, .timeout = 30 }, 2400, 6600 },
		{ { "iTCO_wdt", .least = 5, .timeout = 30 }, 4400, 10600 },
		{ { "wdat_wdt", .least = 1, .timeout = 30 }, 2000, 4000 },
		{ { "fixed", .timeout = 60 }, 60000, 120000 },
	};
	struct watchdog watchdog;
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		fake = cases[i].fake;
		watchdog_set(0, 9000, &watchdog);
		assert_null(watchdog.flaw);
		assert_int_equal(watchdog.earliest, cases[i].earliest);
		assert_int_equal(watchdog.latest, cases[i].latest);
		assert_int_equal(fake.pretimeout, 0);
	}
}

static void some_guarantee_no_reset(void **state)
{
	static const struct {
		struct fake fake;
		const char *flaw;
	} cases[] = {
		{ { "iamt_wdt", .least = 1, .options = WDIOF_ALARMONLY }, "only raises an alarm" },
		{ { "IPMI", .least = 1, .action = "none\n" }, "is loaded with action=none" },
		{ { .identity = "mute" }, "does not report its time-out" },
	};
	struct watchdog watchdog;
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		fake = cases[i].fake;
		watchdog_set(0, 9000, &watchdog);
		assert_non_null(watchdog.flaw);
		assert_string_equal(watchdog.flaw, cases[i].flaw);
	}
}

/* It becomes part of a file's name. */
static void an_identity_is_made_plain(void **state)
{
	struct watchdog watchdog;

	(void)state;
	fake = (struct fake){ "../a b 7890123456789012345678901", .least = 1 };
	watchdog_set(0, 9000, &watchdog);
	assert_string_equal(watchdog.driver, "___a_b_7890123456789012345678901");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_driver_has_its_bounds),
		cmocka_unit_test(some_guarantee_no_reset),
		cmocka_unit_test(an_identity_is_made_plain),
	};

	return cmocka_run_group_tests_name("watchdog", tests, NULL, NULL);
}
