// SPDX-License-Identifier: GPL-2.0
/* The scrub, and the repair on a member that is alone. No time passes, and there is no kernel. */
#include <poll.h>
#include "forget.h"
#include "history.h"
#include "kernel/group.h"
#include "storage/repair/mend.h"
#include "storage/repair/scan.h"
#include "storage/snapshot/content.h"
#include "../../seed.h"

#define HISTORIES	10
#define REST_MS		5000	/* no pause within a pass is as long */
#define BLOCKS		(4 * SCAN_CHUNK / SNAPSHOT_BYTES_MAX)

int __wrap_poll(struct pollfd *events, nfds_t n, int ms);
int __wrap_netlink_open(struct netlink *netlink);
int __wrap_group_get(struct netlink *netlink, uint32_t group, struct group_state *state);

static struct history history;
static unsigned int rests;
static uint64_t running;	/* the instance that the kernel runs, or 0 */
static void (*meanwhile)(void);
static void (*kernel)(struct group_state *state);

/* The agent stops after one pass. */
int __wrap_poll(struct pollfd *events, nfds_t n, int ms)
{
	(void)n;
	if (ms < REST_MS && meanwhile)
		meanwhile();
	rests += ms >= REST_MS;
	events[0].revents = rests > 1 ? POLLIN : 0;
	return rests > 1;
}

int __wrap_netlink_open(struct netlink *netlink)
{
	(void)netlink;
	return 0;
}

int __wrap_group_get(struct netlink *netlink, uint32_t group, struct group_state *state)
{
	(void)netlink;
	(void)group;
	memset(state, 0, sizeof(*state));
	state->state = running ? PAXOS_NL_STATE_RUNNING : PAXOS_NL_STATE_RESTORING;
	state->instance = running;
	if (kernel)
		kernel(state);
	return 0;
}

static int setup(void **state)
{
	(void)state;
	disk_reset(1);
	history_begin(&history, 1);
	forget_agent();
	process.config.self = 1;
	storage.state.directory = history.wal.directory;
	wal_init(&storage.wal, &history.wal.identity, history.path, history.wal.directory);
	wal_index_init(&storage.index);
	rests = 0;
	running = 0;
	meanwhile = NULL;
	kernel = NULL;
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	wal_close(&storage.wal);
	wal_index_free(&storage.index);
	history_end(&history);
	return 0;
}

static void expect_no_fault(struct wal_index *index)
{
	const struct scan_source source = { .log = &history.wal, .index = index };
	static struct scan scan;
	enum scan_event event;

	assert_int_equal(scan_open(&scan, &source, 0), 0);
	do
		event = scan_next(&scan);
	while (event != SCAN_END && event != SCAN_FAILED);
	scan_close(&scan);
	assert_int_equal(event, SCAN_END);
	assert_int_equal(scan.faults, 0);
}

/* Without "durable", the next life writes the last batch again. */
static void an_intact_log_has_no_fault_however_it_was_written(void **state)
{
	const uint32_t first = test_seed(1);
	uint64_t slot;
	uint32_t seed;

	(void)state;
	for (seed = first; seed - first < HISTORIES; seed++) {
		disk_reset(seed);
		history_begin(&history, 1);
		history.trims = seed % 2;
		for (slot = 15; slot <= SLOTS * 3 / 4; slot += 15) {
			history_run(&history, slot);
			expect_no_fault(&history.index);
			wal_close(&history.wal);
			if (disk_random(2))
				assert_int_equal(unlinkat(history.wal.directory, "durable", 0), 0);
			expect_no_fault(NULL);
			history_restart(&history);
			expect_no_fault(&history.index);
		}
		history_end(&history);
	}
}

static void spoil(const char *name, uint64_t offset)
{
	const int fd = openat(storage.state.directory, name, O_RDONLY);

	disk_spoil(fd, offset);
	close(fd);
}

static void take_snapshot(uint64_t slot)
{
	static const uint8_t bytes[SNAPSHOT_BYTES_MAX];
	const struct snapshot_about about = { .slot = slot };
	struct snapshot_writer writer;
	unsigned int i;

	assert_false(snapshot_create(&writer, storage.state.directory, &about, "", 0) ||
		     snapshot_section_begin(&writer, "kv"));
	for (i = 0; i < BLOCKS; i++)
		assert_int_equal(snapshot_bytes(&writer, bytes, sizeof(bytes)), 0);
	assert_false(snapshot_section_end(&writer) || snapshot_finish(&writer));
}

/* It may be the only copy of the store. */
static void the_newest_snapshot_survives_a_disk_that_reads_again_later(void **state)
{
	static struct snapshot_content content;
	char name[SNAPSHOT_FILE_SIZE], error[WAL_ERROR_SIZE];
	uint64_t slot;

	(void)state;
	for (slot = 1; slot <= 2; slot++) {
		take_snapshot(slot);
		spoil(snapshot_file_name(name, slot), 0);
	}
	scrub_run(NULL);
	assert_int_equal(storage.disk.damaged, 2);
	disk_reset(1);
	assert_int_equal(snapshot_verify(storage.state.directory, SNAPSHOT_DAMAGED, &content, error,
					 sizeof(error)), 0);
	assert_int_equal(content.about.slot, 2);
}

/* Past disk.c, which keeps what a power cut may bring back. */
static void prune(void)
{
	char name[SNAPSHOT_FILE_SIZE], path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", history.path, snapshot_file_name(name, 1));
	unlink(path);
}

/* Its space is not free until it is closed. */
static void a_snapshot_that_is_deleted_is_not_read_to_its_end(void **state)
{
	(void)state;
	take_snapshot(1);
	meanwhile = prune;
	scrub_run(NULL);
	assert_in_range(storage.disk.scrubbed, SCAN_CHUNK, 2 * SCAN_CHUNK - 1);
	assert_int_equal(storage.disk.damaged, 0);
}

static enum repair_end repair_at_startup(void)
{
	wal_init(&storage.wal, &history.wal.identity, history.path, history.wal.directory);
	assert_int_equal(wal_open(&storage.wal), -1);
	process.standby = true;
	return repair_log();
}

/* systemd does not restart an agent that gives up. */
static void a_lone_member_gives_up_on_wrong_bytes_but_not_on_a_failed_read(void **state)
{
	const uint64_t offset = 2 * WAL_BLOCK;
	const char *name = "0000000002.wal";
	int fd;

	(void)state;
	history_accept(&history, 1, 0);
	history_write(&history);
	history_run(&history, 5);
	wal_close(&history.wal);
	spoil(name, offset);
	assert_int_equal(repair_at_startup(), REPAIR_FAILED);
	disk_reset(1);
	fd = openat(storage.state.directory, name, O_WRONLY);
	assert_int_equal(pwrite(fd, "wrong", 5, offset + 170), 5);
	close(fd);
	assert_int_equal(repair_at_startup(), REPAIR_HOPELESS);
}

static void no_log_is_repaired_for_a_kernel_that_runs_from_another(void **state)
{
	const int fd = openat(storage.state.directory, "0000000001.wal", O_WRONLY);

	(void)state;
	history_run(&history, 5);
	wal_close(&history.wal);
	assert_int_equal(pwrite(fd, "wrong", 5, 0), 5);
	close(fd);
	running = history.wal.instance + 1;
	assert_int_equal(repair_at_startup(), REPAIR_FOREIGN);
	running = history.wal.instance;
	assert_int_equal(repair_at_startup(), REPAIR_READY);
	mend_free(replica.repair.mend);
}

static void answer_and_then_promise(struct group_state *state)
{
	state->leader = 1;
	state->ballot = history.meaning.promised;
	state->promised = history.meaning.promised;
	state->lsn = history.meaning.lsn;
	state->incarnation = history.meaning.incarnation;
	history_promise(&history);
	history_write(&history);
}

static void a_bound_covers_nothing_that_was_written_after_the_kernel_gave_it(void **state)
{
	struct mend *mend;

	(void)state;
	history_write(&history);
	wal_close(&history.wal);
	history.wal = storage.wal;
	history.wal.size = SEGMENT;
	history.wal.index = &storage.index;
	history_must(&history, wal_open(&history.wal) || wal_confirm(&history.wal, 0));
	history_promise(&history);
	history_write(&history);
	assert_int_equal(history.wal.end.sequence, 3);
	assert_int_equal(unlinkat(storage.state.directory, "0000000003.wal", 0), 0);
	running = history.wal.instance;
	kernel = answer_and_then_promise;
	assert_int_equal(repair_log(), REPAIR_READY);
	mend = replica.repair.mend;
	assert_int_equal(mend_finish(mend), -1);
	assert_non_null(strstr(mend->error, "damaged during the repair"));
	mend_free(mend);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_intact_log_has_no_fault_however_it_was_written),
		TEST(the_newest_snapshot_survives_a_disk_that_reads_again_later),
		TEST(a_snapshot_that_is_deleted_is_not_read_to_its_end),
		TEST(a_lone_member_gives_up_on_wrong_bytes_but_not_on_a_failed_read),
		TEST(no_log_is_repaired_for_a_kernel_that_runs_from_another),
		TEST(a_bound_covers_nothing_that_was_written_after_the_kernel_gave_it),
	};

	disk_forgets_nothing = true;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
