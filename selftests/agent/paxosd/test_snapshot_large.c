// SPDX-License-Identifier: GPL-2.0
/*
 * What only matters when a snapshot is large. The test plays the kernel, which
 * takes 10 ms for each part, and says how much room the disk has.
 */
#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include <cmocka.h>
#include "agent.h"
#include "disk.h"
#include "runtime/progress.h"
#include "snapshot/flush.h"
#include "base/clock.h"
#include "storage/snapshot/source.h"
#include "sync/snapshot/pace.h"
#include "sync/snapshot/pull.h"
#include "storage/snapshot/verified.h"
#include "runtime/warnings.h"

#define MIB	(1ULL << 20)
#define GIB	(1ULL << 30)
#define SLOT	7

typeof(consumer_pull) __wrap_consumer_pull;
typeof(agent_now) __wrap_agent_now;
typeof(say_about) __wrap_say_about;
typeof(fstatvfs) __wrap_fstatvfs;
typeof(clock_gettime) __wrap_clock_gettime;

static struct snapshot_content content;	/* too large for a stack */
static struct snapshot_writer writer;
static uint64_t now, left, room;
static unsigned int said, sync_seconds;
static char error[WAL_ERROR_SIZE];
static int directory;
static char *path;

int __wrap_consumer_pull(struct netlink *netlink, uint32_t group, uint32_t agent,
			 uint32_t id, uint8_t *bytes, uint32_t *length)
{
	(void)netlink;
	(void)group;
	(void)agent;
	(void)id;
	*length = left ? SNAPSHOT_BYTES_MAX : 0;
	memset(bytes, 1, *length);
	left -= *length;
	now += 10000000;
	return 0;
}

uint64_t __wrap_agent_now(void)
{
	return now;
}

int __wrap_clock_gettime(clockid_t clock, struct timespec *at)
{
	static time_t seconds;

	(void)clock;
	*at = (struct timespec){ .tv_sec = seconds += sync_seconds };
	return 0;
}

void __wrap_say_about(int level, struct say_about about, const char *format, ...)
{
	(void)level;
	(void)about;
	(void)format;
	said++;
}

int __wrap_fstatvfs(int fd, struct statvfs *disk)
{
	const uint64_t free = room - lseek(fd, 0, SEEK_END);

	*disk = (struct statvfs){ .f_frsize = 1, .f_blocks = room,
				  .f_bfree = free, .f_bavail = free };
	return 0;
}

static int setup(void **state)
{
	(void)state;
	disk_reset(1);
	now = 1;
	room = GIB;
	said = 0;
	process.stop = eventfd(0, EFD_CLOEXEC);
	path = disk_directory(DISK_MEMORY);
	directory = open(path, O_RDONLY | O_DIRECTORY);
	return directory < 0;
}

static int teardown(void **state)
{
	(void)state;
	snapshot_abandon(&writer);
	disk_reset(1);
	close(process.stop);
	close(directory);
	disk_remove(path);
	return 0;
}

static int pull(uint64_t size)
{
	static const struct consumers consumers = { .n = 1, .list[0].name = "kv" };
	const struct snapshot_about about = { .slot = SLOT };
	const struct snapshot_pull from = { 0 };

	left = size;
	return snapshot_create(&writer, directory, &about, "", 0) ?:
	       snapshot_pull(&from, &consumers, &writer);
}

static void it_is_synced_in_steps(void **state)
{
	(void)state;
	disk_fail(DISK_FDATASYNC, 7, EIO);
	assert_int_equal(pull(4 * FLUSH_STEP), -1);
	assert_in_range(writer.at, 3 * FLUSH_STEP, 3 * FLUSH_STEP + MIB);
	assert_non_null(strstr(writer.error, strerror(EIO)));
	snapshot_abandon(&writer);
	sync_seconds = 1;
	disk_fail(DISK_FDATASYNC, 7, EIO);
	assert_int_equal(pull(FLUSH_STEP), -1);
	assert_in_range(writer.at, 3 * MIB, 4 * MIB);
	sync_seconds = 0;
}

static void it_leaves_room_for_the_log_and_logs_its_progress(void **state)
{
	(void)state;
	room = 140 * MIB;
	assert_int_equal(pull(100 * MIB), -1);
	assert_non_null(strstr(writer.error, strerror(ENOSPC)));
	assert_in_range(room - writer.at, 3 * WAL_SEGMENT_SIZE, 5 * WAL_SEGMENT_SIZE);
	assert_int_equal(said, now / 10000000000ULL);
	assert_int_not_equal(said, 0);
}

static void an_agent_that_ends_does_not_finish_it(void **state)
{
	(void)state;
	assert_int_equal(eventfd_write(process.stop, 1), 0);
	assert_int_equal(pull(MIB), -1);
	assert_int_not_equal(left, 0);
}

static int verify(void)
{
	return verified_get(directory, SLOT, &content, error, sizeof(error));
}

static void it_is_verified_again_only_if_there_is_a_reason(void **state)
{
	char name[SNAPSHOT_FILE_SIZE];
	int fd;

	(void)state;
	assert_int_equal(pull(MIB) ?: snapshot_finish(&writer) ?: verify(), 0);
	disk_fail(DISK_PREAD, 1, EIO);
	memset(&content, 0, sizeof(content));
	assert_int_equal(verify(), 0);
	assert_int_equal(content.sections[0].length, MIB);
	verified_forget();
	assert_int_equal(verify(), -1);
	disk_reset(1);
	assert_int_equal(verify(), 0);
	fd = openat(directory, snapshot_file_name(name, SLOT), O_WRONLY);
	assert_int_equal(ftruncate(fd, MIB), 0);
	close(fd);
	assert_int_equal(verify(), -1);
}

static void one_from_a_device_is_not_copied_into_memory(void **state)
{
	struct stat copy, there;
	int fd;

	(void)state;
	writer.fd = -1;
	setenv("TMPDIR", path, 1);
	fd = source_open("/dev/zero");
	unsetenv("TMPDIR");
	assert_int_equal(fstat(fd, &copy) ?: fstat(directory, &there), 0);
	assert_int_equal(copy.st_dev, there.st_dev);
	assert_int_equal(copy.st_nlink, 0);
	close(fd);
}

static void progress_is_told_beyond_32_bits(void **state)
{
	struct control_progress list;

	(void)state;
	now = 1;
	progress_step(WORK_COPY_SNAPSHOT, 6 * GIB, 8 * GIB);
	progress_step(WORK_WRITE_SNAPSHOT, 5 * GIB, 4 * GIB);
	progress_list(&list);
	assert_int_equal(list.n, 2);
	assert_string_equal(list.works[0].text,
			    "copying a snapshot: 6144.0 of 8192.0 MiB (75 %)");
	assert_string_equal(list.works[1].text,
			    "writing a snapshot: 5120.0 MiB so far");
	progress_end(WORK_COPY_SNAPSHOT);
	progress_end(WORK_WRITE_SNAPSHOT);
	progress_list(&list);
	assert_int_equal(list.n, 0);
}

static void a_disk_without_room_for_the_next_one_is_warned_of(void **state)
{
	(void)state;
	wal_index_init(&storage.index);
	atomic_store(&replica.snapshots.size, 8 * GIB);
	pace_check_room(19 * GIB);
	assert_int_equal(warning_state(WARNING_SNAPSHOT_SPACE).level, WARNING_EARLY);
	pace_check_room(21 * GIB);
	assert_int_equal(warning_state(WARNING_SNAPSHOT_SPACE).level, WARNING_NONE);
}

#define TEST(function) \
	cmocka_unit_test_setup_teardown(function, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(it_is_synced_in_steps),
		TEST(it_leaves_room_for_the_log_and_logs_its_progress),
		TEST(an_agent_that_ends_does_not_finish_it),
		TEST(it_is_verified_again_only_if_there_is_a_reason),
		TEST(one_from_a_device_is_not_copied_into_memory),
		cmocka_unit_test(progress_is_told_beyond_32_bits),
		cmocka_unit_test(a_disk_without_room_for_the_next_one_is_warned_of),
	};

	return cmocka_run_group_tests_name("large snapshots", tests, NULL, NULL);
}
