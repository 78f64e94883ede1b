// SPDX-License-Identifier: GPL-2.0
/* Unit tests: how large a value and the store's limit may be. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <cmocka.h>
#include "member/control.h"
#include "paxosctl/store/kv.h"
#include "test.h"

#define MIB (1ULL << 20)

static const struct command command = { .name = "kv" };
static const struct arguments arguments = { .command = &command };
static struct control_ram said;

typeof(control_ask) __wrap_control_ask;

/* In place of the agent. */
int __wrap_control_ask(uint32_t group, uint32_t what, unsigned int ms, void *answer, size_t size,
		       char *error, size_t room)
{
	(void)group;
	(void)ms;
	snprintf(error, room, "it hung up");
	if (what != CONTROL_RAM || !said.n)
		return -EPROTO;
	assert_int_equal(size, sizeof(said));
	memcpy(answer, &said, size);
	return 0;
}

static int raised(uint64_t from, uint64_t to)
{
	return limit_check(&arguments, 1, to * MIB, from * MIB);
}

static void a_member_with_too_little_ram_is_named(void **state)
{
	(void)state;
	said = (struct control_ram){ .n = 2, .members = { { 2, true, 65536 }, { 5, true, 100 } } };
	assert_int_equal(raised(64, 65), EXIT_ERROR);
	assert_non_null(strstr(complaint(), "member 5 has 100 MiB of RAM"));
	assert_int_equal(raised(1, 64), EXIT_FINE);
	assert_int_equal(raised(8192, 4096), EXIT_FINE);
	said.members[1].mib = 16384;
	assert_int_equal(raised(64, 4736), EXIT_FINE);
	assert_string_equal(complaint(), "");
	assert_int_equal(raised(64, 4737), EXIT_ERROR);
	assert_non_null(strstr(complaint(), "enough for a limit of 4736M"));
	said.members[1] = (struct control_member_ram){ 5, false, 1024 };
	assert_int_equal(raised(64, 214), EXIT_ERROR);
	assert_non_null(strstr(complaint(),
			       "member 5 last reported 1024 MiB of RAM, enough for a limit of 213M"));
}

static void unknown_ram_is_said_and_refuses_nothing(void **state)
{
	const char *text;

	(void)state;
	said = (struct control_ram){ .n = 2, .members = { { 2, true, 0 }, { 3, false, 0 } } };
	assert_int_equal(raised(64, 8192), EXIT_FINE);
	text = complaint();
	assert_non_null(strstr(text, "member 2 is unknown: it does not say"));
	assert_non_null(strstr(text, "member 3 is unknown: it is not responding"));
	said.n = 0;
	assert_int_equal(raised(64, 8192), EXIT_FINE);
	assert_non_null(strstr(complaint(), "RAM is unknown: it hung up"));
}

static void a_file_is_read_up_to_the_largest_value(void **state)
{
	FILE *file = tmpfile();
	struct paxos_bytes value;
	char path[32];

	(void)state;
	snprintf(path, sizeof(path), "/dev/fd/%d", fileno(file));
	assert_int_equal(ftruncate(fileno(file), PAXOS_KV_VALUE_MAX), 0);
	assert_int_equal(value_read(&arguments, path, &value), EXIT_FINE);
	assert_int_equal(value.length, PAXOS_KV_VALUE_MAX);
	assert_int_equal(value_read(&arguments, "/dev/zero", &value), EXIT_ERROR);
	assert_non_null(strstr(complaint(), "/dev/zero has more than 1572864 bytes"));
	assert_int_equal(value_read(&arguments, "/", &value), EXIT_ERROR);
	assert_non_null(strstr(complaint(), "Is a directory"));
	values_free();
	fclose(file);
}

int test_sizes(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_member_with_too_little_ram_is_named),
		TEST(unknown_ram_is_said_and_refuses_nothing),
		TEST(a_file_is_read_up_to_the_largest_value),
	};

	return cmocka_run_group_tests_name("paxosctl: sizes", tests, NULL, NULL);
}
