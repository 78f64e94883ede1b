// SPDX-License-Identifier: GPL-2.0
/* Unit tests of snapshot save: a backup that was reported is on the disk. */

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <cmocka.h>
#include "destination.h"
#include "print.h"
#include "test.h"

/* The @failing-th fsync() fails; @directories: how many were synced. */
static unsigned int failing, directories;

int __real_fsync(int fd);
int __wrap_fsync(int fd);
int __wrap_fsync(int fd)
{
	struct stat status;

	if (failing && !--failing) {
		errno = EIO;
		return -1;
	}
	directories += !fstat(fd, &status) && S_ISDIR(status.st_mode);
	return __real_fsync(fd);
}

static void a_backup_is_on_the_disk_with_its_name(void **state)
{
	static const struct command command = { .name = "snapshot save" };
	const struct arguments arguments = { .command = &command };
	char directory[] = "/tmp/paxosctl-test.XXXXXX", path[64], expected[128];
	const int from = open("/proc/self/exe", O_RDONLY);
	unsigned int i;

	(void)state;
	assert_non_null(mkdtemp(directory));
	snprintf(path, sizeof(path), "%s/backup", directory);
	snprintf(expected, sizeof(expected),
		 "paxosctl: snapshot save: %s: Input/output error\n", path);
	for (i = 1; i <= 2; i++) {
		failing = i;
		assert_int_equal(destination_write(&arguments, from, path),
				 EXIT_ERROR);
		assert_string_equal(complaint(), expected);
	}
	directories = 0;
	assert_int_equal(destination_write(&arguments, from, path), EXIT_FINE);
	assert_int_equal(directories, 1);
	close(from);
	unlink(path);
	/* Nothing else was left behind. */
	assert_int_equal(rmdir(directory), 0);
}

int test_snapshot(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_backup_is_on_the_disk_with_its_name),
	};

	return cmocka_run_group_tests_name("paxosctl: snapshot", tests, NULL,
					   NULL);
}
