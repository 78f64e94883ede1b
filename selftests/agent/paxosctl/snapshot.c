// SPDX-License-Identifier: GPL-2.0
/* Unit tests of snapshot save and backup: a backup that was reported is on the disk. */

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <isa-l/crc.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#include <cmocka.h>
#include "paxosctl/backup/archive.h"
#include "paxosctl/backup/destination.h"
#include "paxosctl/cli/print.h"
#include "test.h"

/* The @failing-th fsync() fails; @directories: how many were synced. */
static unsigned int failing, directories;
/* The disk changes this byte of a file that is synced; 0: none. */
static off_t spoiled;

int __real_fsync(int fd);
int __wrap_fsync(int fd);
int __wrap_fsync(int fd)
{
	struct stat status;

	if (failing && !--failing) {
		errno = EIO;
		return -1;
	}
	if (spoiled)
		assert_int_equal(pwrite(fd, "\xa5", 1, spoiled), 1);
	directories += !fstat(fd, &status) && S_ISDIR(status.st_mode);
	return __real_fsync(fd);
}

static void a_backup_is_on_the_disk_with_its_name(void **state)
{
	static const struct command command = { .name = "snapshot save" };
	const struct arguments arguments = { .command = &command };
	char directory[] = "/tmp/paxosctl-test.XXXXXX", path[64], expected[128];
	const int fd = open("/proc/self/exe", O_RDONLY);
	const struct taken from = { .fd = fd, .size = lseek(fd, 0, SEEK_END) };
	unsigned int i;

	(void)state;
	assert_non_null(mkdtemp(directory));
	snprintf(path, sizeof(path), "%s/backup", directory);
	snprintf(expected, sizeof(expected),
		 "paxosctl: snapshot save: %s: Input/output error\n", path);
	for (i = 1; i <= 2; i++) {
		failing = i;
		assert_int_equal(destination_write(&arguments, &from, path),
				 EXIT_ERROR);
		assert_string_equal(complaint(), expected);
	}
	directories = 0;
	assert_int_equal(destination_write(&arguments, &from, path), EXIT_FINE);
	assert_int_equal(directories, 1);
	close(fd);
	unlink(path);
	/* Nothing else was left behind. */
	assert_int_equal(rmdir(directory), 0);
}

static void assert_latest(const struct archive *archive, const char *name)
{
	char target[ARCHIVE_NAME_SIZE] = "";

	assert_true(readlinkat(archive->directory, "latest", target, sizeof(target) - 1) > 0);
	assert_string_equal(target, name);
	assert_int_equal(faccessat(archive->directory, name, F_OK, 0), 0);
	assert_int_equal(faccessat(archive->directory, ".new", F_OK, AT_SYMLINK_NOFOLLOW), -1);
}

static void only_what_reads_back_whole_gets_a_name(void **state)
{
	static const char first[] = "19700102T000000Z-00000abc.snapshot.gz",
			  foreign[] = "19700101T000000Z-00000abc.snapshot.gz.keep";
	static const struct command command = { .name = "backup" };
	static unsigned char body[3 << 20];
	const struct arguments arguments = { .command = &command };
	struct archive archive = {
		.arguments = &arguments, .path = "/tmp/paxosctl-test.XXXXXX", .retention.share = 100,
	};
	struct taken taken = {
		.fd = memfd_create("snapshot", 0), .size = sizeof(body) + sizeof(taken.end),
		.cluster = 0xabc, .end.type = 5,
	};
	char clean[64];

	(void)state;
	/* It does not compress, and takes several buffers. */
	for (size_t i = 0; i < sizeof(body); i++)
		body[i] = random();
	taken.end.total = htole32(crc32_iscsi(body, sizeof(body), ~0U));
	assert_int_equal(write(taken.fd, body, sizeof(body)), sizeof(body));
	assert_int_equal(chmod(mkdtemp(archive.path), 0755), 0);
	assert_int_equal(archive_open(&archive, 0), EXIT_FINE);
	close(openat(archive.directory, foreign, O_CREAT | O_WRONLY, 0600));
	assert_int_equal(archive_add(&archive, &taken, 86400), EXIT_FINE);
	assert_latest(&archive, first);

	for (off_t at = 1; at < (off_t)archive.size; at += (archive.size - 2) / 2) {
		spoiled = at;
		assert_int_equal(archive_add(&archive, &taken, 86400), EXIT_ERROR);
		assert_non_null(strstr(complaint(), "does not match its checksum"));
	}
	spoiled = 0;
	failing = 1;
	assert_int_equal(archive_add(&archive, &taken, 86400), EXIT_ERROR);
	assert_non_null(strstr(complaint(), "Input/output error"));
	/* The agent's file is damaged. */
	taken.end.total ^= 1;
	assert_int_equal(archive_add(&archive, &taken, 86400), EXIT_ERROR);
	assert_latest(&archive, first);

	taken.end.total ^= 1;
	for (int i = 0; i < 3; i++)
		assert_int_equal(archive_add(&archive, &taken, 86400), EXIT_FINE);
	assert_latest(&archive, "19700102T000003Z-00000abc.snapshot.gz");
	assert_int_equal(faccessat(archive.directory, first, F_OK, 0), -1);
	assert_int_equal(faccessat(archive.directory, foreign, F_OK, 0), 0);
	archive_close(&archive);
	close(taken.fd);
	snprintf(clean, sizeof(clean), "rm -r %.32s", archive.path);
	assert_int_equal(system(clean), 0);
}

int test_snapshot(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_backup_is_on_the_disk_with_its_name),
		TEST(only_what_reads_back_whole_gets_a_name),
	};

	return cmocka_run_group_tests_name("paxosctl: snapshot", tests, NULL,
					   NULL);
}
