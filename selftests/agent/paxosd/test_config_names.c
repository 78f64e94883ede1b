// SPDX-License-Identifier: GPL-2.0
/* Host names, default ports, comments and sizes, as people write them. */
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
#include "disk.h"
#include "member/config.h"
#include "redirect.h"
#include "resolver.h"

static char *directory;
static char path[128], state_line[160], error[1024];
static struct config config;

static int setup(void **state)
{
	(void)state;
	directory = disk_directory(DISK_MEMORY);
	snprintf(path, sizeof(path), "%s/conf", directory);
	snprintf(state_line, sizeof(state_line), "StateDirectory = %s", directory);
	resolver_hosts = "one fd00::1 one 10.0.0.1 two.example 10.0.0.2 six fd00::6 "
			 "pool 10.0.0.7 pool 10.0.0.8 self 127.0.1.1 "
			 "both 127.0.1.1 both 10.0.0.9 both 10.0.0.9 blocked 0.0.0.0";
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	disk_remove(directory);
	return 0;
}

static int read_with(const char *line, const char *first, const char *second)
{
	FILE *file = fopen(path, "w");

	assert_non_null(file);
	fprintf(file, "[Group] ; the only one\nId = 1\nCluster = %032d\nSelf = 1\n"
		"Key = AAECAwQFBgcICQoLDA0ODw==\n%s\n"
		"[Member]\nId = 1\nAddress = %s\n[Member]\nId = 2\nAddress = %s\n",
		1, line, first, second);
	fclose(file);
	chmod(path, 0600);
	return config_read(&config, path, error, sizeof(error));
}

static void take_line(const char *line)
{
	if (read_with(line, "10.0.0.1", "10.0.0.2"))
		fail_msg("%s", error);
}

static void means(const char *first, const char *second, const char *expected)
{
	char a[ADDRESS_NAME_SIZE], b[ADDRESS_NAME_SIZE], found[200];

	if (read_with(state_line, first, second))
		fail_msg("%s", error);
	snprintf(found, sizeof(found), "%s %s",
		 address_name(&config.members[0].address, a),
		 address_name(&config.members[1].address, b));
	assert_string_equal(found, expected);
}

static void refused(const char *line, const char *second, const char *cause)
{
	assert_int_equal(read_with(line, "10.0.0.1", second), -1);
	if (!strstr(error, cause))
		fail_msg("%s", error);
}

static void test_port_is_optional(void **state)
{
	(void)state;
	means("10.0.0.1", "10.0.0.2:1", "10.0.0.1:7400 10.0.0.2:1");
	means("fd00::1", "[fd00::2]", "[fd00::1]:7400 [fd00::2]:7400");
	means("fe80::1%lo", "[fe80::2%lo]", "[fe80::1%lo]:7400 [fe80::2%lo]:7400");
}

static void test_names(void **state)
{
	(void)state;
	means("one", "two.example:7500", "10.0.0.1:7400 10.0.0.2:7500");
	means("one", "both", "10.0.0.1:7400 10.0.0.9:7400");
	means("one", "fd00::2", "[fd00::1]:7400 [fd00::2]:7400");
	means("one", "six", "[fd00::1]:7400 [fd00::6]:7400");
}

static void test_names_that_cannot_serve(void **state)
{
	(void)state;
	refused(state_line, "nobody", ":12: 'Address = nobody': Address must be a host name that resolves");
	assert_true(config.unresolved);
	refused(state_line, "pool", "has 10.0.0.7:7400 and 10.0.0.8:7400");
	refused(state_line, "self", "self resolves to 127.0.1.1:7400");
	refused(state_line, "blocked", "unicast");
	refused(state_line, "six", "all members must have IPv4 addresses, or all IPv6");
	refused(state_line, "one", "member 1 has that address");
	assert_true(config.unresolved);
}

/* DNS may be down after a power cut, and a dead host's name may have been deleted. */
static void test_starts_without_dns(void **state)
{
	(void)state;
	means("one", "two.example:7500", "10.0.0.1:7400 10.0.0.2:7500");
	assert_int_equal(config_names_save(&config), 0);
	resolver_hosts = "one 10.0.0.5";
	means("one", "two.example:7500", "10.0.0.5:7400 10.0.0.2:7500");
	assert_non_null(strstr(config.warning, "two.example:7500"));
	refused(state_line, "two", "a host name that resolves");
	/* Without DNS, some systems answer their own name with a loopback address. */
	resolver_hosts = "one 127.0.1.1";
	means("one", "two.example:7500", "10.0.0.1:7400 10.0.0.2:7500");
}

/* The first attempt leaves the right addresses, but only in the cache. */
static void test_saved_names_are_synced(void **state)
{
	(void)state;
	means("one", "two.example", "10.0.0.1:7400 10.0.0.2:7400");
	disk_reset(1);
	disk_fail(DISK_FSYNC, 1, EIO);
	assert_int_equal(config_names_save(&config), -1);
	assert_int_equal(config_names_save(&config), 0);
	assert_true(disk_has_synced(directory));
}

static void test_reload_and_boot_need_no_dns(void **state)
{
	static struct config again;

	(void)state;
	means("one", "two.example", "10.0.0.1:7400 10.0.0.2:7400");
	resolver_hosts = NULL;
	assert_int_equal(config_read_again(&again, &config, &config, path, error,
					   sizeof(error)), 0);
	assert_int_equal(config_read_offline(&again, path, error, sizeof(error)), 0);
	assert_string_equal(again.state_directory, directory);
}

static void test_config_keeps_names(void **state)
{
	char *const hosts[] = { "self", NULL };

	(void)state;
	assert_int_equal(redirect_config(path, hosts, error, sizeof(error)), 0);
	assert_int_equal(config_read(&config, path, error, sizeof(error)), 0);
	assert_string_equal(config.names[0], "self");
}

static void test_semicolon(void **state)
{
	char line[200], *old = line + strlen("StateDirectory = ");

	(void)state;
	take_line("StateDirectory = /srv/p ; ssd, mirrored\nInterval = 50ms; fast");
	assert_string_equal(config.state_directory, "/srv/p");
	assert_int_equal(config.interval, 50);
	take_line("StateDirectory = \"/srv/p ; q\" ; ssd");
	assert_string_equal(config.state_directory, "/srv/p ; q");
	take_line("StateDirectory = /srv/p;q");
	assert_string_equal(config.state_directory, "/srv/p;q");
	/* Released builds took the comment for a part of the name: the log is there. */
	snprintf(line, sizeof(line), "%s/p ; ssd", state_line);
	assert_int_equal(mkdir(old, 0700), 0);
	take_line(line);
	assert_string_equal(config.state_directory, old);
	rmdir(old);
}

static void test_one_path(void **state)
{
	(void)state;
	refused("StateDirectory = /srv/a, /srv/b", "10.0.0.2", "only one path");
	refused("Metrics = /srv/a.prom /srv/b.prom", "10.0.0.2", "only one path");
	take_line("StateDirectory = '/srv/a, /srv/b'");
	take_line("StateDirectory = /srv/my disk/a,b");
}

static void test_sizes(void **state)
{
	(void)state;
	take_line("LogSpace = 4GB\nMemory = 64 MiB\nSnapshotAfter = 1.5g\nTransferRate = 8MB/s");
	assert_int_equal(config.log_space, 4ULL << 30);
	assert_int_equal(config.bytes, 64 << 20);
	assert_int_equal(config.snapshot_after, 3ULL << 29);
	assert_int_equal(config.transfer_rate, 8 << 20);
	refused("LogSpace = 1.5T", "10.0.0.2", "from 16M to 1T");
	refused("LogSpace = 4Gbit", "10.0.0.2", "such as 4G");
	refused("LogSpace = 1.024G", "10.0.0.2", "such as 4G");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_port_is_optional),
		TEST(test_names),
		TEST(test_names_that_cannot_serve),
		TEST(test_starts_without_dns),
		TEST(test_saved_names_are_synced),
		TEST(test_reload_and_boot_need_no_dns),
		TEST(test_config_keeps_names),
		TEST(test_semicolon),
		TEST(test_one_path),
		TEST(test_sizes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
