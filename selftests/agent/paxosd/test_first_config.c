// SPDX-License-Identifier: GPL-2.0
/* A new cluster begins with a list of addresses. */
#include <errno.h>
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
#include "offline/first_config.h"
#include "kernel/members.h"
#include "snapshot/configuration.h"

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

/* Without encryption, the file may go to a host with 1e1d7c9, which refuses unknown keys. */
static void assert_released_keys(void)
{
	FILE *file = fopen(path, "r");
	char line[200], key[40] = " ";

	while (fgets(line, sizeof(line), file))
		if (sscanf(line, "%30[A-Za-z]", key + 1) == 1)
			assert_non_null(strstr(" Id Cluster Key Self AutoReplace LogSpace Address ",
					       strcat(key, " ")));
	fclose(file);
}

static void test_members(void **state)
{
	char *const addresses[] = { "127.0.0.2", "127.0.0.1:7500", NULL };
	static struct config config, another;
	char name[ADDRESS_NAME_SIZE];
	struct stat status;

	(void)state;
	assert_int_equal(first_config_write(path, addresses, false, error,
					    sizeof(error)), 0);
	assert_int_equal(config_read(&config, path, error, sizeof(error)), 0);
	assert_string_equal(config.warning, "");
	assert_int_equal(config.n_members, 2);
	assert_int_equal(config.log_space, 2ULL * PAXOS_NL_BYTES_MAX);
	assert_released_keys();
	assert_true(config.encryption_auto);
	assert_string_equal(address_name(&config.members[0].address, name),
			    "127.0.0.2:7400");
	assert_string_equal(address_name(&config.members[1].address, name),
			    "127.0.0.1:7500");
	assert_int_equal(stat(path, &status), 0);
	assert_int_equal(status.st_mode & 0777, 0600);

	/* Another cluster never has this one's key or id. */
	unlink(path);
	assert_int_equal(first_config_write(path, addresses, true, error,
					    sizeof(error)), 0);
	assert_int_equal(config_read(&another, path, error, sizeof(error)), 0);
	assert_int_equal(another.encryption, PAXOS_NL_ENCRYPTION_YES);
	assert_memory_not_equal(config.key, another.key, sizeof(config.key));
	assert_memory_not_equal(config.cluster, another.cluster,
				sizeof(config.cluster));
}

static void test_self(void **state)
{
	char *const addresses[] = { "203.0.113.1", "127.0.0.1", NULL };
	char *const elsewhere[] = { "203.0.113.1", "203.0.113.2", NULL };

	(void)state;
	assert_int_equal(first_config_write(path, elsewhere, false, error,
					    sizeof(error)), -1);
	assert_string_equal(error, "none of these addresses belongs to this host");
	/* What paxosd.conf(5) forbids leaves no file. */
	assert_int_equal(first_config_write(path, addresses, false, error,
					    sizeof(error)), -1);
	assert_non_null(strstr(error, "loopback"));
	assert_int_equal(access(path, F_OK), -1);
}

/* The group's key is nowhere else: what was reported must survive a power cut. */
static void test_is_on_the_disk(void **state)
{
	char *const one[] = { "127.0.0.1", NULL };
	unsigned int i;

	(void)state;
	for (i = 1; i <= 2; i++) {
		disk_reset(i);
		disk_fail(DISK_FSYNC, i, EIO);
		assert_int_equal(first_config_write(path, one, false, error,
						    sizeof(error)), -1);
		assert_non_null(strstr(error, "cannot write: Input/output error"));
		assert_int_equal(access(path, F_OK), -1);
	}
	disk_reset(1);
	assert_int_equal(first_config_write(path, one, false, error, sizeof(error)), 0);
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
	char *const one[] = { "127.0.0.1", NULL };
	char should[256];

	(void)state;
	assert_int_equal(first_config_write(path, names, false, error,
					    sizeof(error)), -1);
	assert_non_null(strstr(error, "'host2' must be "));
	assert_int_equal(first_config_write(path, one, false, error, sizeof(error)), 0);
	assert_int_equal(first_config_write(path, one, false, error, sizeof(error)), -1);
	snprintf(should, sizeof(should), "%s exists already; without addresses, paxosd init uses it",
		 path);
	assert_string_equal(error, should);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_members, setup, teardown),
		cmocka_unit_test_setup_teardown(test_self, setup, teardown),
		cmocka_unit_test_setup_teardown(test_is_on_the_disk, setup, teardown),
		cmocka_unit_test(test_which_member_this_is),
		cmocka_unit_test_setup_teardown(test_refusals, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
