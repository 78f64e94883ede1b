// SPDX-License-Identifier: GPL-2.0
/*
 * LogSpace bounds what the log keeps, and never stops a member: whatever it was
 * set to, and wherever the former life of the agent ended, the next one writes,
 * trims, and comes back within it. The kernel is played here: it tells of its
 * checkpoint, and takes what is said of the space.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include "forget.h"
#include "sync/catchup/hold.h"
#include "disk.h"
#include "kernel/group.h"
#include "records.h"
#include "sync/snapshot/pace.h"
#include "sync/log_room.h"
#include "sync/log_space.h"
#include "storage/wal/trim.h"
#include "runtime/warnings.h"

#define BOUND	(LOG_SPACE_SEGMENTS * SIZE)
#define SIZE	(16 * WAL_BLOCK)	/* of a segment */
#define LENGTH	6000
#define AWAY	9		/* a member */
/* What a start may take beyond the bound: see paxosd.conf(5). */
#define START	(2 * SIZE)

int __wrap_group_checkpoint(struct netlink *netlink, uint32_t group,
			    uint64_t *slot, uint8_t bytes[], uint32_t *length);
int __wrap_group_space(struct netlink *netlink, uint32_t group,
		       const struct group_space *space);
uint32_t __wrap_netlink_port(const struct netlink *netlink);
uint64_t __wrap_agent_now(void);
int __wrap_fstatvfs(int fd, struct statvfs *disk);

struct fixture {
	char *path;
	uint64_t slot;		/* accepted */
	uint64_t lsn;
	uint64_t most;		/* bytes that the log took */
};

static uint64_t kernel_commit, now;
static uint64_t disk_size;	/* for the log and the next snapshot; 0: any */
static bool no_checkpoints;	/* as released builds write without LogSpace */

/* As the kernel says it: slots up to its commit. */
int __wrap_group_checkpoint(struct netlink *netlink, uint32_t group,
			    uint64_t *slot, uint8_t bytes[], uint32_t *length)
{
	(void)netlink;
	(void)group;
	*slot = no_checkpoints ? 0 : kernel_commit;
	*length = 100;
	memset(bytes, 1, *length);
	return 0;
}

int __wrap_group_space(struct netlink *netlink, uint32_t group,
		       const struct group_space *space)
{
	(void)netlink;
	(void)group;
	(void)space;
	return 0;
}

uint32_t __wrap_netlink_port(const struct netlink *netlink)
{
	(void)netlink;
	return 1;
}

uint64_t __wrap_agent_now(void)
{
	return now;
}

int __wrap_fstatvfs(int fd, struct statvfs *disk)
{
	const uint64_t used = wal_used(&storage.wal);

	(void)fd;
	*disk = (struct statvfs){ .f_frsize = 1, .f_blocks = disk_size };
	disk->f_bfree = used < disk_size ? disk_size - used : 0;
	disk->f_bavail = disk->f_bfree;
	return 0;
}

static int setup(void **state)
{
	struct fixture *fixture = calloc(1, sizeof(*fixture));

	disk_reset(1);
	now = 1000000000000ULL;
	kernel_commit = 0;
	disk_size = 0;
	fixture->path = disk_directory(DISK_MEMORY);
	forget_agent();
	process.failed = eventfd(0, EFD_CLOEXEC);
	storage.state.directory = open(fixture->path, O_RDONLY | O_DIRECTORY);
	wal_init(&storage.wal, &records_identity, fixture->path, storage.state.directory);
	assert_int_equal(wal_create(&storage.wal), 0);
	wal_close(&storage.wal);
	*state = fixture;
	return 0;
}

static int teardown(void **state)
{
	struct fixture *fixture = *state;

	disk_remove(fixture->path);
	close(storage.state.directory);
	close(process.failed);
	free(fixture);
	return 0;
}

static void must(int result)
{
	if (result)
		fail_msg("%s", storage.wal.error);
}

/* What the snapshot thread finds: a consumer's newest is at @slot, or none. */
static void consumers(bool stands, uint64_t slot)
{
	atomic_store(&replica.snapshots.slot, slot);
	atomic_store(&replica.snapshots.stands, stands);
	atomic_store(&replica.snapshots.known, true);
}

/* A life begins, with LogSpace = @bound; @anew: so does the kernel's. */
static void begin(struct fixture *fixture, uint64_t bound, bool anew)
{
	wal_index_init(&storage.index);
	wal_init(&storage.wal, &records_identity, fixture->path, storage.state.directory);
	storage.wal.index = &storage.index;
	storage.wal.size = SIZE;
	process.config.log_space = bound;
	process.config.self = records_identity.member;
	must(wal_open(&storage.wal));
	must(wal_confirm(&storage.wal, 0));
	if (anew)
		must(wal_session(&storage.wal, 9, storage.wal.incarnation + 1));
	snapshots_init(&replica.snapshots);
	fixture->most = 0;
}

static void end(void)
{
	wal_close(&storage.wal);
	wal_index_free(&storage.index);
	disk_kill();
}

static void put(struct fixture *fixture, uint8_t type, uint64_t slot,
		uint32_t length)
{
	static const uint8_t value[PAXOS_NL_VALUE_MAX];
	const struct record record = {
		.type = type,
		.lsn = ++fixture->lsn,
		.slot = slot,
		.ballot = type == PAXOS_NL_RECORD_ACCEPT ? 257 : 0,
		.value = value,
		.length = length,
	};

	must(wal_add(&storage.wal, &record));
}

/*
 * As the disk thread does it: @count slots more, each chosen a batch after it
 * was accepted, or with !@chosen none. Waits pass by themselves; how long, in ms.
 */
static unsigned int write_slots(struct fixture *fixture,
				struct log_space *space, unsigned int count,
				bool chosen)
{
	unsigned int waited = 0;

	while (count--) {
		must(log_space_keep(space));
		while (log_space_waits(space)) {
			now += 50000000;
			waited += 50;
			if (waited > 60000)
				fail_msg("the member is silent for good");
			must(log_space_keep(space));
		}
		must(wal_prepare(&storage.wal));
		put(fixture, PAXOS_NL_RECORD_ACCEPT, ++fixture->slot, LENGTH);
		if (chosen && fixture->slot > 1) {
			kernel_commit = fixture->slot - 1;
			put(fixture, PAXOS_NL_RECORD_COMMIT, kernel_commit, 0);
		}
		must(log_space_begin());
		must(wal_commit(&storage.wal));
		now += 1000000;
		if (wal_used(&storage.wal) > fixture->most)
			fixture->most = wal_used(&storage.wal);
	}
	return waited;
}

/* A log that takes @bytes, made without LogSpace: nothing ever went from it. */
static void fill(struct fixture *fixture, uint64_t bytes)
{
	struct log_space space = { 0 };

	begin(fixture, 0, true);
	while (wal_used(&storage.wal) < bytes)
		write_slots(fixture, &space, 1, true);
	end();
}

static void comes_back(struct fixture *fixture, bool anew, uint64_t before)
{
	struct log_space space = { 0 };

	begin(fixture, BOUND, anew);
	/* There may be something to write before it is known who needs the log. */
	write_slots(fixture, &space, 1, true);
	consumers(false, 0);
	write_slots(fixture, &space, 100, true);
	if (fixture->most > before + START)
		fail_msg("%u KiB at most, with %u KiB at the start",
			 (unsigned int)(fixture->most >> 10),
			 (unsigned int)(before >> 10));
	assert_true(wal_used(&storage.wal) <= BOUND);
	assert_true(wal_index_first(&storage.index) > 1);
	end();
	/* So it is in the lives after that. */
	begin(fixture, BOUND, !anew);
	consumers(false, 0);
	memset(&space, 0, sizeof(space));
	write_slots(fixture, &space, 300, true);
	assert_true(fixture->most <= BOUND + START);
	assert_true(wal_used(&storage.wal) <= BOUND);
	end();
}

static void test_added_to_a_log_that_is_larger(void **state)
{
	struct fixture *fixture = *state;

	fill(fixture, 3 * BOUND);
	comes_back(fixture, true, 3 * BOUND);
}

static void test_added_while_the_kernel_runs_on(void **state)
{
	struct fixture *fixture = *state;

	fill(fixture, BOUND - SIZE);
	comes_back(fixture, false, BOUND);
}

static void test_lowered(void **state)
{
	struct fixture *fixture = *state;
	struct log_space space = { 0 };

	begin(fixture, 4 * BOUND, true);
	consumers(false, 0);
	write_slots(fixture, &space, 800, true);
	assert_true(wal_used(&storage.wal) > 2 * BOUND);
	end();
	comes_back(fixture, false, 4 * BOUND);
}

/* A member that has the first of what is here, and nothing else. */
static void lags_behind(void)
{
	atomic_store(&transport.members, 1 << (AWAY - 1));
	atomic_store(&transport.stored[AWAY], wal_index_first(&storage.index) + 1);
}

/*
 * Killed at each batch, so between a change of segments and the trim, too, with a
 * log that is always full, as a member that is away lacks some of it.
 */
static void test_killed_at_any_batch(void **state)
{
	struct fixture *fixture = *state;
	struct log_space space = { 0 };
	unsigned int i;

	begin(fixture, BOUND, true);
	consumers(false, 0);
	lags_behind();
	while (wal_used(&storage.wal) + SIZE <= BOUND)
		write_slots(fixture, &space, 1, true);
	end();
	for (i = 0; i < 40; i++) {
		memset(&space, 0, sizeof(space));
		begin(fixture, BOUND, i % 4 == 3);
		lags_behind();
		/* Who needs the log is known a moment later only. */
		if (i % 2)
			consumers(false, 0);
		write_slots(fixture, &space, 1, true);
		consumers(false, 0);
		write_slots(fixture, &space, 1 + i % 11, true);
		assert_true(fixture->most <= BOUND + START);
		end();
	}
}

/* It was full of what no snapshot stood for; the next life takes one. */
static void test_started_while_it_waits_for_a_snapshot(void **state)
{
	struct fixture *fixture = *state;
	struct log_space space = { 0 };

	begin(fixture, BOUND, true);
	consumers(true, 10);
	for (must(log_space_keep(&space));
	     !log_space_waits(&space);
	     must(log_space_keep(&space)))
		write_slots(fixture, &space, 1, true);
	end();
	memset(&space, 0, sizeof(space));
	begin(fixture, BOUND, false);
	consumers(true, 10);
	must(log_space_keep(&space));
	assert_true(log_space_waits(&space));
	assert_true(atomic_load(&replica.snapshots.wanted));
	consumers(true, kernel_commit);
	assert_in_range(write_slots(fixture, &space, 1, true), 0, 50);
	assert_false(atomic_load(&replica.snapshots.wanted));
	assert_true(wal_used(&storage.wal) <= BOUND);
	end();
}

/* None can be taken, or it takes too long: the log grows, and the group goes on. */
static void test_no_snapshot_stops_nobody(void **state)
{
	struct fixture *fixture = *state;
	struct log_space space = { 0 };
	unsigned int waited;

	begin(fixture, BOUND, true);
	consumers(true, 10);
	waited = write_slots(fixture, &space, 400, true);
	assert_in_range(waited, 1, 20000);
	assert_true(wal_used(&storage.wal) > 3 * BOUND / 2);
	/* There is one at last, and it is as it should be. */
	consumers(true, kernel_commit);
	assert_int_equal(write_slots(fixture, &space, 20, true), 0);
	assert_true(wal_used(&storage.wal) <= BOUND);
	/* One that is known to fail is not waited for at all. */
	atomic_store(&replica.snapshots.fails, true);
	assert_int_equal(write_slots(fixture, &space, 300, true), 0);
	assert_true(wal_used(&storage.wal) > BOUND);
	end();
}

/* Votes that nobody decides on stay, however many, and others are written. */
static void test_what_is_not_chosen_stops_nobody(void **state)
{
	struct fixture *fixture = *state;
	struct log_space space = { 0 };

	begin(fixture, BOUND, true);
	consumers(false, 0);
	write_slots(fixture, &space, 10, true);
	assert_int_equal(write_slots(fixture, &space, 300, false), 0);
	assert_true(wal_used(&storage.wal) > BOUND);
	assert_int_equal(write_slots(fixture, &space, 100, true), 0);
	assert_true(wal_used(&storage.wal) <= BOUND);
	end();
}

/* Nothing is wanted before it is known who needs it, nor when nobody does. */
static void test_no_snapshot_is_asked_for_that_nobody_needs(void **state)
{
	struct fixture *fixture = *state;
	struct log_space space = { 0 };

	begin(fixture, BOUND, true);
	consumers(false, 0);
	write_slots(fixture, &space, 400, true);
	end();
	memset(&space, 0, sizeof(space));
	begin(fixture, BOUND, false);
	must(log_space_keep(&space));
	assert_false(atomic_load(&replica.snapshots.wanted));
	write_slots(fixture, &space, 20, true);
	assert_false(atomic_load(&replica.snapshots.wanted));
	/* The last consumer that needed one may go while it is wanted. */
	consumers(true, 10);
	write_slots(fixture, &space, 200, true);
	assert_true(atomic_load(&replica.snapshots.wanted));
	consumers(false, 0);
	write_slots(fixture, &space, 20, true);
	assert_false(atomic_load(&replica.snapshots.wanted));
	end();
}

/* A batch takes whole blocks, however little it holds. */
static void test_a_snapshot_is_due_by_the_bytes_on_the_disk(void **state)
{
	struct fixture *fixture = *state;
	unsigned int batches;

	begin(fixture, 0, true);
	atomic_store(&replica.snapshots.after, 1 << 20);
	for (batches = 0; !pace_is_due(0, 0); batches++) {
		assert_true(batches < (1 << 20) / WAL_BLOCK);
		put(fixture, PAXOS_NL_RECORD_ACCEPT, ++fixture->slot, 64);
		put(fixture, PAXOS_NL_RECORD_COMMIT, fixture->slot, 0);
		must(wal_commit(&storage.wal));
	}
	assert_false(pace_is_due(fixture->slot, 0));
	end();
}

static void test_a_restart_does_not_put_a_snapshot_off(void **state)
{
	struct fixture *fixture = *state;
	struct log_space space = { 0 };
	unsigned int life;

	for (life = 1; life <= 6; life++) {
		begin(fixture, 0, life % 2);
		atomic_store(&replica.snapshots.after, 1 << 20);
		write_slots(fixture, &space, 32, true);	/* 256 KiB */
		if (life != 4)
			assert_int_equal(pace_is_due(32, 0), life > 4);
		end();
	}
}

/* Take snapshots of @size as the snapshot thread does. Returns their bytes. */
static uint64_t write_and_save(struct fixture *fixture, uint64_t size,
			       unsigned int count)
{
	struct log_space space = { 0 };
	uint64_t slot = kernel_commit, saved = 0;

	atomic_store(&replica.snapshots.after, SIZE);
	atomic_store(&replica.snapshots.size, size);
	consumers(true, slot);
	while (count--) {
		must(log_space_keep(&space));
		if (atomic_load(&replica.snapshots.wanted) ||
		    pace_is_due(slot, size)) {
			slot = kernel_commit;
			saved += size;
			atomic_store(&replica.snapshots.wanted, false);
			consumers(true, slot);
		}
		write_slots(fixture, &space, 1, true);
	}
	return saved;
}

static void test_snapshots_write_less_than_the_log_at_any_size(void **state)
{
	struct fixture *fixture = *state;
	const unsigned int slots = 1600;
	uint64_t size, saved;

	begin(fixture, BOUND, true);
	for (size = BOUND / 2; size <= 4 * BOUND; size *= 2) {
		saved = write_and_save(fixture, size, slots);
		assert_in_range(saved, size, slots * wal_blocks(LENGTH));
		assert_true(fixture->most <= 2 * size + START);
	}
	/* The store has shrunk, and LogSpace holds again. */
	write_and_save(fixture, SIZE, 100);
	assert_true(wal_used(&storage.wal) <= BOUND);
	end();
}

static void test_a_larger_log_leaves_room_for_the_snapshot(void **state)
{
	struct fixture *fixture = *state;
	const uint64_t size = 2 * BOUND;

	disk_size = size + 3 * BOUND / 2;
	begin(fixture, BOUND, true);
	write_and_save(fixture, size, 800);
	assert_true(fixture->most <= disk_size - size);
	end();
}

/* A store that only grows puts all of the log into its next snapshot. */
static void test_a_small_disk_lowers_the_limit(void **state)
{
	struct fixture *fixture = *state;
	const uint64_t size = BOUND / 4;

	disk_size = 2 * BOUND;
	begin(fixture, 100 * BOUND, true);
	write_and_save(fixture, size, 800);
	assert_in_range(fixture->most, BOUND / 2, (disk_size - size) / 2);
	end();
}

static void test_a_snapshot_that_is_being_verified_counts_once(void **state)
{
	uint64_t before;

	disk_size = 4 * BOUND;
	begin(*state, 100 * BOUND, true);
	atomic_store(&replica.snapshots.size, BOUND);
	before = log_room_limit();
	disk_size -= BOUND;
	assert_true(log_room_limit() < before);
	atomic_store(&replica.snapshots.unpruned, true);
	assert_true(log_room_limit() >= before);
	end();
}

/* Verifying a large snapshot takes minutes, and nothing can be deleted before. */
static void test_a_full_disk_keeps_its_last_blocks_for_the_trim(void **state)
{
	struct fixture *fixture = *state;
	struct log_space space = { 0 };

	fill(fixture, BOUND);
	begin(fixture, 100 * BOUND, false);
	disk_size = wal_used(&storage.wal) + SIZE;
	atomic_store(&replica.snapshots.size, SNAPSHOT_LARGE);
	must(log_space_keep(&space));
	now += 300 * 1000000000ULL;
	assert_true(log_space_waits(&space));
	consumers(true, kernel_commit);
	write_slots(fixture, &space, 1, true);
	assert_true(wal_used(&storage.wal) <= BOUND / 2);
	end();
}

/* Ten seconds are not enough for it, and too much for a lease. */
static void test_a_large_snapshot_is_not_waited_for(void **state)
{
	struct fixture *fixture = *state;
	struct log_space space = { 0 };

	begin(fixture, BOUND, true);
	consumers(true, 10);
	for (must(log_space_keep(&space));
	     !log_space_waits(&space);
	     must(log_space_keep(&space)))
		write_slots(fixture, &space, 1, true);
	atomic_store(&replica.snapshots.size, SNAPSHOT_LARGE);
	assert_false(log_space_waits(&space));
	end();
}

static void test_without_log_space_a_restart_has_a_checkpoint(void **state)
{
	struct fixture *fixture = *state;
	struct log_space space = { 0 };
	struct wal_cut cut;
	unsigned int life;

	/* None of them fills a segment. */
	for (life = 0; life < 10; life++) {
		begin(fixture, 0, true);
		write_slots(fixture, &space, 3, true);
		end();
	}
	begin(fixture, 0, true);
	assert_true(wal_index_recent(&storage.index, UINT64_MAX, &cut));
	assert_true(cut.slot > 24);
	assert_int_equal(wal_index_first(&storage.index), 1);
	end();
}

/* A new member begins to copy the snapshot at the slot that is returned. */
static uint64_t begin_copy(struct fixture *fixture, struct log_space *space,
			   struct log_hold *holds)
{
	begin(fixture, BOUND, true);
	consumers(false, 0);
	atomic_store(&transport.members, 1 << (AWAY - 1));
	atomic_store(&transport.stored[AWAY], 1);
	write_slots(fixture, space, 200, true);
	hold_begin(&holds[AWAY], kernel_commit);
	assert_true(holds_update(holds, 1 << (AWAY - 1)));
	return kernel_commit;
}

static void test_the_log_stays_for_a_member_that_copies_a_snapshot(void **state)
{
	struct log_hold holds[PAXOS_NL_MEMBERS_MAX + 1] = { 0 };
	struct fixture *fixture = *state;
	struct log_space space = { 0 };
	const uint64_t slot = begin_copy(fixture, &space, holds);

	assert_int_equal(write_slots(fixture, &space, 150, true), 0);
	/* It hangs up, and verifies its 8 GiB. */
	hold_linger(&holds[AWAY], 8ULL << 30);
	now += 300 * 1000000000ULL;
	assert_true(holds_update(holds, 0));
	write_slots(fixture, &space, 30, true);
	assert_true(wal_used(&storage.wal) > BOUND);
	assert_true(wal_index_first(&storage.index) <= slot + 1);
	/* It never comes back. */
	now += 300 * 1000000000ULL;
	assert_false(holds_update(holds, 0));
	must(log_space_keep(&space));
	assert_true(wal_used(&storage.wal) <= BOUND);
	end();
}

static void test_a_slow_copy_cannot_fill_the_disk(void **state)
{
	struct log_hold holds[PAXOS_NL_MEMBERS_MAX + 1] = { 0 };
	struct fixture *fixture = *state;
	struct log_space space = { 0 };

	begin_copy(fixture, &space, holds);
	assert_int_equal(write_slots(fixture, &space, 600, true), 0);
	assert_in_range(fixture->most, BOUND + START, 2 * BOUND);
	assert_true(wal_used(&storage.wal) <= BOUND);
	end();
	memset(&space, 0, sizeof(space));
	disk_size = BOUND + 4 * SIZE;
	begin_copy(fixture, &space, holds);
	write_slots(fixture, &space, 200, true);
	assert_true(fixture->most <= BOUND + START);
	end();
}

/* Votes wait while segments are deleted, and gigabytes may become free at once. */
static void test_much_is_deleted_in_steps(void **state)
{
	struct fixture *fixture = *state;
	struct log_space space = { 0 };
	uint64_t before;

	fill(fixture, 8 * BOUND);
	begin(fixture, BOUND, false);
	consumers(false, 0);
	while ((before = wal_used(&storage.wal)) > BOUND) {
		must(log_space_keep(&space));
		assert_in_range(before - wal_used(&storage.wal), 1, 20 * SIZE);
		assert_false(log_space_waits(&space));
	}
	end();
}

static void test_a_log_with_only_one_checkpoint_shrinks(void **state)
{
	struct fixture *fixture = *state;
	struct log_space space = { 0 };
	unsigned int steps;

	no_checkpoints = true;
	fill(fixture, 8 * BOUND);
	no_checkpoints = false;
	begin(fixture, BOUND, false);
	consumers(false, 0);
	write_slots(fixture, &space, 3, true);
	for (steps = 0; steps < 16; steps++) {
		now += 1000000000;
		must(log_space_keep(&space));
	}
	assert_true(wal_used(&storage.wal) <= BOUND);
	end();
}

#define TEST(function) \
	cmocka_unit_test_setup_teardown(function, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_added_to_a_log_that_is_larger),
		TEST(test_added_while_the_kernel_runs_on),
		TEST(test_lowered),
		TEST(test_killed_at_any_batch),
		TEST(test_started_while_it_waits_for_a_snapshot),
		TEST(test_no_snapshot_stops_nobody),
		TEST(test_what_is_not_chosen_stops_nobody),
		TEST(test_no_snapshot_is_asked_for_that_nobody_needs),
		TEST(test_a_snapshot_is_due_by_the_bytes_on_the_disk),
		TEST(test_a_restart_does_not_put_a_snapshot_off),
		TEST(test_snapshots_write_less_than_the_log_at_any_size),
		TEST(test_a_larger_log_leaves_room_for_the_snapshot),
		TEST(test_a_small_disk_lowers_the_limit),
		TEST(test_a_snapshot_that_is_being_verified_counts_once),
		TEST(test_a_full_disk_keeps_its_last_blocks_for_the_trim),
		TEST(test_a_large_snapshot_is_not_waited_for),
		TEST(test_without_log_space_a_restart_has_a_checkpoint),
		TEST(test_the_log_stays_for_a_member_that_copies_a_snapshot),
		TEST(test_a_slow_copy_cannot_fill_the_disk),
		TEST(test_much_is_deleted_in_steps),
		TEST(test_a_log_with_only_one_checkpoint_shrinks),
	};

	return cmocka_run_group_tests_name("space", tests, NULL, NULL);
}
