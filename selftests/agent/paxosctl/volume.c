// SPDX-License-Identifier: GPL-2.0
/* Unit tests of volume: what the store and dmsetup say, and what is shown of it. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <sys/sysmacros.h>
#include <cmocka.h>
#include "paxosctl/failover/volume.h"
#include "resource/mapper.h"
#include "test.h"

#define LONGEST	"0123456789012345678901234567890123456789012345678901234567890123"

static const struct command command = { .name = "volume open" };
static const struct arguments arguments = { .command = &command };

static struct fence_view view = {
	.n = 2,
	.hosts = {
		{ 11, FENCING_ARMED, { .id = 1, .name = "one" } },
		{ 22, FENCING_DUE, { .id = 2, .name = "two" } },
	},
};

static void take(struct volumes *volumes, const char *name, const char *value)
{
	const size_t before = volumes->n;
	char key[256];

	snprintf(key, sizeof(key), PAXOS_KEYS_VOLUME "%s", name);
	volume_take(&(struct paxos_pair){
		.key = paxos_string(key),
		.value = paxos_string(value),
		.create = 1,
		.mod = 100 + before,
	}, volumes);
	if (volumes->n > before)
		volume_find_host(&volumes->list[before], &view);
}

static struct volumes some(void)
{
	struct volumes volumes = { 0 };

	take(&volumes, "data", "lease=11 host=one since=86400");
	take(&volumes, "mail", "lease=22 host=two since=90061");
	take(&volumes, "\x1b[H", "lease=33 host=\x1b[2J\xff");
	return volumes;
}

static void the_list_shows_holders_as_text(void **state)
{
	struct volumes volumes = some();

	(void)state;
	setenv("TZ", "UTC", 1);
	tzset();
	volumes_print(&volumes, &view);
	assert_string_equal(output(),
		"VOLUME  STATE         HOST  NAME         SINCE                TOKEN\n"
		"data    held             1  one          1970-01-02 00:00:00    100\n"
		"mail    to be fenced     2  two          1970-01-02 01:01:01    101\n"
		"\\x1b[H  held             -  \\x1b[2J\\xff  -                      102\n");
	print_json = true;
	volumes_print(&volumes, &view);
	assert_string_equal(output(),
		"{\"volume\":\"data\",\"state\":\"held\",\"host\":1,\"name\":\"one\",\"since\":86400,\"token\":100}\n"
		"{\"volume\":\"mail\",\"state\":\"to be fenced\",\"host\":2,\"name\":\"two\",\"since\":90061,\"token\":101}\n"
		"{\"volume\":\"\\u001B[H\",\"state\":\"held\",\"host\":null,\"name_base64\":\"G1sySv8=\",\"since\":null,\"token\":102}\n");
	free(volumes.list);
}

static void malformed_locks_are_skipped(void **state)
{
	struct volumes volumes = { 0 };

	(void)state;
	take(&volumes, "", "lease=11 host=one since=1");
	take(&volumes, LONGEST "4", "lease=11 host=one since=1");
	take(&volumes, "data", "");
	take(&volumes, "data", "host=one");
	assert_int_equal(volumes.n, 0);
	take(&volumes, LONGEST, "lease=5 host=" LONGEST LONGEST " since=1");
	assert_string_equal(volumes.list->name, LONGEST);
	assert_string_equal(volumes.list->holder, LONGEST);
	free(volumes.list);
}

static void a_refusal_names_the_holder_and_why_it_stays(void **state)
{
	struct volumes volumes = some();

	(void)state;
	assert_int_equal(volume_refuse(&arguments, &volumes.list[0], false), EXIT_ERROR);
	assert_string_equal(complaint(),
			    "paxosctl: volume open: data is held by host 1 (one)\n");
	volume_refuse(&arguments, &volumes.list[1], false);
	assert_non_null(strstr(complaint(), "host 2 (two), which has lost its lease"));
	volume_refuse(&arguments, &volumes.list[1], true);
	assert_non_null(strstr(complaint(), "host 2 (two), and maintenance mode"));
	volume_refuse(&arguments, &volumes.list[2], false);
	assert_non_null(strstr(complaint(), "held by host \\x1b[2J\\xff\n"));
	free(volumes.list);
}

static void a_name_is_safe_as_a_file_and_as_an_argument(void **state)
{
	static const char *const refused[] = {
		"", ".", "..", "-f", "a b", "a/b", "a\n", "control", LONGEST "4",
	};
	size_t i;

	(void)state;
	assert_int_equal(volume_check_name(&arguments, "Pg_15.data-1"), EXIT_FINE);
	assert_int_equal(volume_check_name(&arguments, LONGEST), EXIT_FINE);
	for (i = 0; i < sizeof(refused) / sizeof(*refused); i++)
		assert_int_equal(volume_check_name(&arguments, refused[i]), EXIT_ERROR);
}

static void only_the_volumes_own_table_is_taken_for_it(void **state)
{
	struct mapping mapping;

	(void)state;
	assert_true(mapper_parse_table("0 2048 paxos 7 data 259:3 0",
				       "data", &mapping));
	assert_int_equal(mapping.group, 7);
	assert_int_equal(mapping.disk, makedev(259, 3));
	assert_false(mapper_parse_table("0 2048 paxos 7 data2 8:0 0", "data", &mapping));
	assert_false(mapper_parse_table("0 2048 linear 8:0 0", "data", &mapping));
	assert_false(mapper_parse_table("0 8 paxos 7 data 8:0 0\n8 8 linear 8:16 0",
					"data", &mapping));
	assert_false(mapper_parse_table("", "data", &mapping));
}

static void the_kernels_error_is_found_in_the_output_of_dmsetup(void **state)
{
#define FAILED(reason) \
	"device-mapper: reload ioctl on data (253:0) failed: " reason "\nCommand failed."
	(void)state;
	assert_int_equal(mapper_parse_error(FAILED("Device or resource busy")), -EBUSY);
	assert_int_equal(mapper_parse_error(FAILED("Required key not available")), -ENOKEY);
	assert_int_equal(mapper_parse_error(FAILED("No such device or address")), -ENXIO);
	assert_int_equal(mapper_parse_error(FAILED("No such device")), -ENODEV);
	assert_int_equal(mapper_parse_error("/dev/mapper/control: open failed: No such file or directory"),
			 MAPPER_FAILED);
}

int test_volume(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_list_shows_holders_as_text),
		TEST(malformed_locks_are_skipped),
		TEST(a_refusal_names_the_holder_and_why_it_stays),
		TEST(a_name_is_safe_as_a_file_and_as_an_argument),
		TEST(only_the_volumes_own_table_is_taken_for_it),
		TEST(the_kernels_error_is_found_in_the_output_of_dmsetup),
	};

	return cmocka_run_group_tests_name("paxosctl: volume", tests, NULL, NULL);
}
