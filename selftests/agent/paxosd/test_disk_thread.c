// SPDX-License-Identifier: GPL-2.0
/* Law 2: what the disk thread reports as durable. The kernel is a script. */
#include <errno.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include "forget.h"
#include "kernel/group.h"
#include "sync/log_space.h"
#include "wal_fixture.h"

static int ends[2];		/* the first is always readable */
/*
 * Each step sends a record. Then 'b': the batch ends; 'o': the socket overflows;
 * 'f': the batch ends, and the disk fails the call in @failing.
 */
static const char *script;
static enum disk_call failing;
static unsigned int sent, synced;
static uint64_t reported;

typeof(netlink_fd) __wrap_netlink_fd;
int __wrap_netlink_fd(const struct netlink *netlink)
{
	(void)netlink;
	return ends[0];
}

typeof(netlink_port) __wrap_netlink_port;
uint32_t __wrap_netlink_port(const struct netlink *netlink)
{
	(void)netlink;
	return 1;
}

typeof(group_disk_error) __wrap_group_disk_error;
int __wrap_group_disk_error(struct netlink *netlink, uint32_t group, uint32_t port, int error)
{
	(void)netlink, (void)group, (void)port;
	assert_int_equal(error, EIO);
	return 0;
}

typeof(log_space_keep) __wrap_log_space_keep;
int __wrap_log_space_keep(struct log_space *space)
{
	(void)space;
	return 0;
}

typeof(log_space_begin) __wrap_log_space_begin;
int __wrap_log_space_begin(void)
{
	return 0;
}

typeof(group_records) __wrap_group_records;
int __wrap_group_records(struct netlink *netlink, wal_visit visit, void *context)
{
	const char step = *script;
	struct record record;

	(void)netlink;
	if (!step) {
		assert_int_equal(eventfd_write(process.stop, 1), 0);
		return -EAGAIN;
	}
	script++;
	record = records_make(++sent, 20);
	assert_int_equal(visit(context, &record), 0);
	if (step == 'f')
		disk_fail(failing, 1, EIO);
	if (step == 'b')
		synced = sent;
	return step == 'o' ? -ENOBUFS : 0;
}

typeof(group_pull) __wrap_group_pull;
int __wrap_group_pull(struct netlink *netlink, uint32_t group, uint32_t bytes, uint64_t lsn)
{
	(void)netlink, (void)group, (void)bytes;
	assert_int_equal(lsn, records_lsn(synced));
	reported = lsn;
	return 0;
}

/* Run the thread until the script ends or the agent fails. Then cut the power. */
static void play(struct fixture *fixture, const char *steps)
{
	forget_agent();
	process.config.self = 1;
	process.stop = eventfd(0, EFD_CLOEXEC);
	process.failed = eventfd(0, EFD_CLOEXEC);
	storage.state.directory = fixture->directory;
	assert_int_equal(socketpair(AF_UNIX, SOCK_DGRAM, 0, ends), 0);
	assert_int_equal(write(ends[1], "", 1), 1);
	create(fixture);
	wal_init(&storage.wal, &records_identity, fixture->path, fixture->directory);
	storage.wal.size = 16 * WAL_BLOCK;
	/* No zeroing thread: it would compete for the call that fails. */
	storage.wal.plain = true;
	assert_false(wal_open(&storage.wal) || wal_confirm(&storage.wal, 0));
	script = steps;
	sent = 0;
	synced = 0;
	disk_run(NULL);
	disk_restart();
	wal_close(&storage.wal);
	close(ends[0]);
	close(ends[1]);
	close(process.stop);
	close(process.failed);
	live(fixture);
	assert_int_equal(reported, records_lsn(synced));
	assert_true(fixture->wal.end.lsn >= reported);
}

static void only_committed_records_are_reported(void **state)
{
	play(*state, "bboobo");
	assert_int_equal(synced, 5);
	assert_false(process.has_failed);
}

static void expect_end(struct fixture *fixture, enum disk_call call)
{
	failing = call;
	play(fixture, "bbfb");
	assert_true(process.has_failed);
	assert_string_equal(script, "b");
}

static void a_failed_write_ends_the_agent(void **state)
{
	expect_end(*state, DISK_PWRITE);
}

static void a_failed_sync_ends_the_agent(void **state)
{
	expect_end(*state, DISK_FDATASYNC);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(only_committed_records_are_reported),
		TEST(a_failed_write_ends_the_agent),
		TEST(a_failed_sync_ends_the_agent),
	};

	return cmocka_run_group_tests_name("disk_thread", tests, NULL, NULL);
}
