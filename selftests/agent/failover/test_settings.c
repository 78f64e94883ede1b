// SPDX-License-Identifier: GPL-2.0
/* The file that defines a service. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <cmocka.h>
#include "failover/settings.h"

static struct settings settings;
static char error[1024];
static bool lenient;

static int read_as(const char *text, mode_t mode)
{
	char path[] = "/tmp/failover-XXXXXX";
	const int fd = mkstemp(path);
	int result;

	assert_int_equal(write(fd, text, strlen(text)), strlen(text));
	fchmod(fd, mode);
	close(fd);
	free(settings.text);
	result = settings_read(&settings, path, lenient, error, sizeof(error));
	unlink(path);
	return result;
}

static uint32_t digest_of(const char *text)
{
	if (read_as(text, 0644))
		fail_msg("%s", error);
	return settings_digest(&settings);
}

static void volumes_come_first_however_the_file_was_saved(void **state)
{
	static const char *const names[] = {
		"a", "b", "srv-my\\x2ddata.mount", "php8.2-fpm.service", "2001:db8::a",
		"/bin/a; b # c",
	};

	(void)state;
	digest_of("\xef\xbb\xbfunit=srv-my\\x2ddata.mount, php8.2-fpm \r\n"
		  "Volume =\ta\t/dev/sda # first\r\n"
		  "Address = 2001:DB8:0::A/64\r\n"
		  "Volume = \"b /dev/sdb\"\r\n"
		  "Check = \"/bin/a; b # c\"\r\n"
		  "on_stop_failure = Reset");
	/* The second pass reads the copy that a later stop would use. */
	for (int pass = 0; pass < 2; pass++, digest_of(settings.text)) {
		assert_int_equal(settings.n_parts, 6);
		assert_int_equal(settings.n_volumes, 2);
		for (int i = 0; i < 6; i++)
			assert_string_equal(settings.parts[i].name, names[i]);
		assert_string_equal(settings.parts[0].device, "/dev/sda");
		assert_true(settings.policy.reset);
	}
}

static void a_mistake_is_named_with_its_line(void **state)
{
	static const char *const lines[] = {
		"Volume = b", "Volume = /dev/sdb", "Volume = -b /dev/sdb", "Volume = b /dev/sdb ext4",
		"Volume = a /dev/sdb", "Volume = b /dev/sda", "Address = 192.0.2.300/24", "Unit =",
		"Unit = --all", "Unit = web*", "Unit = /srv/data", "Unit = getty@", "Unit = a a.service",
		"Check =", "Lease = 500ms", "Tolerance = soon", "OnStopFailure = fence", "Units = a",
		"Unit = a.target", "[Service]", "KillAfter = 0",
	};
	char text[256];

	(void)state;
	for (size_t i = 0; i < sizeof(lines) / sizeof(*lines); i++) {
		snprintf(text, sizeof(text), "Volume = a /dev/sda\n%s\n", lines[i]);
		if (!read_as(text, 0644) || !strstr(error, ":2: "))
			fail_msg("%s: %s", lines[i], error);
	}
	assert_int_equal(read_as("Check = true", 0644), -1);
	assert_int_equal(read_as("Unit = a", 0666), -1);
}

static void no_line_is_cut_short(void **state)
{
	static const char *const refused[] = {
		"Check = /bin/true; test -e /missing", "Check = /bin/true ; false",
		"Check = \"/bin/true\" ; false", "Check = grep -q 'a #b' /c",
		"Check = \"grep -q \"#\" c\"", "Check = \"true",
		"Check = \"echo \"ok\"; false\"", "Check = \"echo \\\"ok\\\" && false\"",
		"Check = /bin/echo a\\ #b && false",
		"Volume = data /dev/disk/by-label/disk#2", "Volume = data /dev/disk#",
		"Unit = db; web", "Address = 192.0.2.1/24; 192.0.2.2/24", "Lease = 2s; Tolerance = 3s",
	};
	static const char *const taken[][2] = {
		{ "Check = true; test $# = 0 # why; not", "true; test $# = 0" },
		{ "Check = /bin/echo 'a' \"it's\" #it's so", "/bin/echo 'a' \"it's\"" },
		{ "Check = '/bin/true; false' # it's so", "/bin/true; false" },
		{ "Check = \"/my check\" \"a\"", "\"/my check\" \"a\"" },
		{ "Unit = db ; web", "db.service" },
	};
	char text[256];

	(void)state;
	for (size_t i = 0; i < sizeof(refused) / sizeof(*refused); i++) {
		snprintf(text, sizeof(text), "Unit = a\n%s\n", refused[i]);
		if (!read_as(text, 0644) || !strstr(error, ":2: ") || !strstr(error, " quote"))
			fail_msg("%s: %s", refused[i], error);
	}
	for (size_t i = 0; i < sizeof(taken) / sizeof(*taken); i++) {
		snprintf(text, sizeof(text), "Unit = a\n%s\n", taken[i][0]);
		digest_of(text);
		assert_string_equal(settings.parts[1].name, taken[i][1]);
	}
	digest_of("Volume = \"data /dev/disk#2\" # the second\nLease = 2s#short");
	assert_string_equal(settings.parts[0].device, "/dev/disk#2");
	lenient = true;
	digest_of("Unit = db; web\nCheck = /bin/true; false");
	lenient = false;
	assert_int_equal(settings.n_parts, 2);
}

static void the_number_of_parts_is_limited(void **state)
{
	char text[1024] = "";

	(void)state;
	for (int i = 0; i <= PARTS_MAX; i++) {
		sprintf(text + strlen(text), "Unit = u%d\n", i);
		assert_int_equal(read_as(text, 0644), i < PARTS_MAX ? 0 : -1);
	}
}

static void only_the_names_of_parts_must_agree(void **state)
{
	const uint32_t one = digest_of("Volume = a /dev/sda\nAddress = 192.0.2.1/24 eth0");

	(void)state;
	assert_int_equal(one, digest_of("Volume = a /dev/sdb\nAddress = 192.0.2.1/24\nCheck = :"));
	assert_int_not_equal(one, digest_of("Volume = a /dev/sda\nAddress = 192.0.2.2/24 eth0"));
}

static void only_units_without_a_volume_have_a_stop_time(void **state)
{
	(void)state;
	digest_of("Address = 192.0.2.1/24\nCheck = :\nKillAfter = 8s");
	assert_int_equal(settings_stop_time(&settings), 0);
	digest_of("Unit = a\nVolume = a /dev/sda");
	assert_int_equal(settings_stop_time(&settings), 0);
	digest_of("Address = 192.0.2.1/24\nUnit = a");
	assert_int_equal(settings_stop_time(&settings), 5000);
	digest_of("Unit = a\nKillAfter = 8s");
	assert_int_equal(settings_stop_time(&settings), 10000);
}

static int read_shared(const char *text)
{
	int ends[2];

	assert_int_equal(pipe(ends), 0);
	assert_int_equal(write(ends[1], text, strlen(text)), strlen(text));
	close(ends[1]);
	free(settings.text);
	return settings_read_shared(&settings, "web", ends[0], error, sizeof(error));
}

static void a_shared_definition_has_no_commands(void **state)
{
	static const char *const keys[] = { "Check", "Condition", "Follow" };
	static const char *const refused[] = {
		"true", SETTINGS_CHECKS, SETTINGS_CHECKS "a b", SETTINGS_CHECKS "..", SETTINGS_CHECKS "a/../../b",
		SETTINGS_CHECKS "$(id)", "'" SETTINGS_CHECKS "a;id'", "'" SETTINGS_CHECKS "*'", "/etc/paxos/checks.d/a",
	};
	char text[256];

	(void)state;
	for (size_t i = 0; i < sizeof(keys) / sizeof(*keys); i++) {
		for (size_t j = 0; j < sizeof(refused) / sizeof(*refused); j++) {
			snprintf(text, sizeof(text), "Unit = a\n%s = %s\n", keys[i], refused[j]);
			if (!read_shared(text) || !strstr(error, "web:2: ") || !strstr(error, "no commands"))
				fail_msg("%s: %s", text, error);
		}
		snprintf(text, sizeof(text), "Unit = a\n%s = " SETTINGS_CHECKS "is-up.sh\n", keys[i]);
		assert_int_equal(read_shared(text), 0);
	}
	assert_int_equal(read_shared("Unit = a\nGroup = 2"), -1);
	assert_int_equal(read_as("Unit = a\nHosts = b", 0644), -1);
}

static void hosts_are_named_with_or_without_their_domain(void **state)
{
	(void)state;
	assert_int_equal(read_shared("Unit = a\nHosts = web1, DB.example.org 12"), 0);
	assert_true(settings_name_host(&settings, "web1.example.org", 1));
	assert_true(settings_name_host(&settings, "db", 1));
	assert_true(settings_name_host(&settings, "other", 12));
	assert_false(settings_name_host(&settings, "web10", 1));
	assert_false(settings_name_host(&settings, "web", 2));
	assert_false(settings_name_host(&settings, "db.example.com", 1));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(volumes_come_first_however_the_file_was_saved),
		cmocka_unit_test(a_mistake_is_named_with_its_line),
		cmocka_unit_test(no_line_is_cut_short),
		cmocka_unit_test(the_number_of_parts_is_limited),
		cmocka_unit_test(a_shared_definition_has_no_commands),
		cmocka_unit_test(hosts_are_named_with_or_without_their_domain),
		cmocka_unit_test(only_the_names_of_parts_must_agree),
		cmocka_unit_test(only_units_without_a_volume_have_a_stop_time),
	};

	return cmocka_run_group_tests_name("failover: settings", tests, NULL, NULL);
}
