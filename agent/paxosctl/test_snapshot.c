// SPDX-License-Identifier: GPL-2.0
/* Unit tests of snapshot save: a backup that was reported is on the disk. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <cmocka.h>
#include "print.h"
#include "snapshot.h"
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
	uint64_t size;
	unsigned int i;

	(void)state;
	assert_non_null(mkdtemp(directory));
	snprintf(path, sizeof(path), "%s/backup", directory);
	snprintf(expected, sizeof(expected),
		 "paxosctl: snapshot save: %s: Input/output error\n", path);
	for (i = 1; i <= 2; i++) {
		failing = i;
		assert_int_equal(snapshot_copy(&arguments, "/proc/self/exe",
					       path, &size), EXIT_ERROR);
		assert_string_equal(complaint(), expected);
	}
	directories = 0;
	assert_int_equal(snapshot_copy(&arguments, "/proc/self/exe", path,
				       &size), EXIT_FINE);
	assert_int_equal(directories, 1);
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
