// SPDX-License-Identifier: GPL-2.0
/* A new cluster begins with a list of addresses. */
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <cmocka.h>
#include "member/config.h"
#include "disk.h"
#include "kernel/members.h"
#include "redirect.h"

static char *directory;
static char path[128];
static char error[512];

static int setup(void **state)
{
	(void)state;
	directory = disk_directory(DISK_MEMORY);
	snprintf(path, sizeof(path), "%s/conf", directory);
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	disk_remove(directory);
	return 0;
}

/* With standard output in the file @path. */
static int print(char *const addresses[])
{
	return redirect_config(path, addresses, error, sizeof(error));
}

static void test_members(void **state)
{
	char *const addresses[] = { "127.0.0.1:7500", NULL };
	static struct config config, another;
	char name[ADDRESS_NAME_SIZE];
	struct stat status;

	(void)state;
	assert_int_equal(print(addresses), 0);
	assert_int_equal(config_read(&config, path, error, sizeof(error)), 0);
	assert_string_equal(config.warning, "");
	assert_int_equal(config.n_members, 1);
	assert_int_equal(config.log_space, 2ULL * PAXOS_NL_BYTES_MAX);
	assert_int_equal(config.encryption, PAXOS_NL_ENCRYPTION_YES);
	assert_string_equal(address_name(&config.members[0].address, name), "127.0.0.1:7500");
	assert_int_equal(stat(path, &status), 0);
	assert_int_equal(status.st_mode & 0777, 0600);

	/* Another cluster never has this one's key or id. */
	assert_int_equal(print(addresses), 0);
	assert_int_equal(config_read(&another, path, error, sizeof(error)), 0);
	assert_memory_not_equal(config.key, another.key, sizeof(config.key));
	assert_memory_not_equal(config.cluster, another.cluster,
				sizeof(config.cluster));
}

/* The file was copied from another host, and Self is still that one's. */
static void test_which_member_this_is(void **state)
{
	static struct config config = { .self = 1, .n_members = 2 };

	(void)state;
	config.members[0].id = 1;
	config.members[1].id = 2;
	assert_null(address_parse(&config.members[0].address, "203.0.113.1:7400"));
	assert_null(address_parse(&config.members[1].address, "127.0.0.1:7400"));
	assert_int_equal(members_here(&config, error, sizeof(error)), 2);
	assert_string_equal(error, "Self = 1 is at 203.0.113.1:7400, and this host has the address of member 2: set Self = 2");
	config.self = 2;
	assert_int_equal(members_here(&config, error, sizeof(error)), 2);
	assert_string_equal(error, "");
	config.self = 1;
	config.n_members = 1;
	assert_int_equal(members_here(&config, error, sizeof(error)), 0);
	assert_string_equal(error, "Self = 1 is at 203.0.113.1:7400, which is not an address of this host (ip address)");
}

static void test_refusals(void **state)
{
	char *const names[] = { "127.0.0.1", "host2", NULL };
	char *const twice[] = { "127.0.0.1", "127.0.0.1", NULL };

	(void)state;
	assert_int_equal(print(names), -1);
	assert_non_null(strstr(error, "'host2' must be "));
	assert_int_equal(print(twice), -1);
	assert_string_equal(error, "'127.0.0.1' is listed twice");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_members, setup, teardown),
		cmocka_unit_test(test_which_member_this_is),
		cmocka_unit_test_setup_teardown(test_refusals, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
