// SPDX-License-Identifier: GPL-2.0
/* Laws 2 and 3: what is on the disk when the agent starts a group, or takes over one that runs. */
#include "agent.h"
#include "kernel/group.h"
#include "recovery/generation.h"
#include "route.h"
#include "wal/summary.h"
#include "wal_fixture.h"

#define INSTANCE 1000

static struct agent agent;	/* too large for a stack */
static struct fixture *on_disk;
static struct group_state kernel;
static unsigned int starts, keys;
static bool summary_hides_damage;

/* Calls that succeed and change nothing here. */
#pragma GCC diagnostic ignored "-Wunused-parameter"
#define SUCCEEDS(name, ...) \
	typeof(name) __wrap_##name; \
	int __wrap_##name(__VA_ARGS__) { return 0; }

SUCCEEDS(group_add, struct netlink *netlink, const struct config *config, bool joins,
	 uint32_t generation)
SUCCEEDS(group_restore, struct netlink *netlink, uint32_t group, const struct record *record)
SUCCEEDS(group_restore_end, struct netlink *netlink)
SUCCEEDS(heart_open, struct agent *opener)
SUCCEEDS(log_server_open, struct agent *opener)
SUCCEEDS(links_open, struct agent *opener)

typeof(route_mark) __wrap_route_mark;
void __wrap_route_mark(struct agent *marker, struct netlink *netlink)
{
}

typeof(group_restore_begin) __wrap_group_restore_begin;
void __wrap_group_restore_begin(struct netlink *netlink, uint32_t group)
{
	char name[WAL_NAME_SIZE];
	int fd;

	if (!summary_hides_damage)
		return;
	summary_hides_damage = false;
	assert_int_equal(state_write(&agent.state, WAL_SUMMARY, "x", 1), 0);
	fd = openat(on_disk->directory, wal_segment_name(name, 1), O_RDONLY);
	disk_spoil(fd, 0);
	close(fd);
}

typeof(group_get) __wrap_group_get, __wrap_group_attach;
int __wrap_group_get(struct netlink *netlink, uint32_t group, struct group_state *state)
{
	*state = kernel;
	return 0;
}

int __wrap_group_attach(struct netlink *netlink, uint32_t group, struct group_state *state)
{
	return __wrap_group_get(netlink, group, state);
}

typeof(group_set) __wrap_group_set;
int __wrap_group_set(struct netlink *netlink, const struct config *config)
{
	keys++;
	return 0;
}

/* The power goes as the kernel begins to vote. */
typeof(group_start) __wrap_group_start;
int __wrap_group_start(struct netlink *netlink, uint32_t group, uint64_t incarnation,
		       uint64_t lsn, uint64_t doubtful)
{
	disk_restart();
	begin(on_disk);
	must(on_disk, wal_open(&on_disk->wal));
	assert_int_equal(on_disk->wal.instance, kernel.instance);
	assert_int_equal(on_disk->wal.incarnation, incarnation);
	assert_int_equal(on_disk->wal.end.lsn, lsn);
	starts++;
	return 0;
}

/* An agent of INSTANCE has written two records, and was killed before it synced a third. */
static void write_log(struct fixture *fixture)
{
	create(fixture);
	live(fixture);
	must(fixture, wal_session(&fixture->wal, INSTANCE, 1));
	commit(fixture, 2, 20);
	disk_cut(1);
	assert_int_equal(add(fixture, 3, 3000) ?: wal_commit(&fixture->wal), -1);
	wal_close(&fixture->wal);
	disk_kill();
}

static int start(struct fixture *fixture, uint8_t state, uint64_t instance)
{
	int result;

	memset(&agent, 0, sizeof(agent));
	agent.config.self = records_identity.member;
	agent.config.durability = PAXOS_NL_DURABILITY_SYNC;
	agent.state.directory = fixture->directory;
	wal_index_init(&agent.index);
	wal_init(&agent.wal, &records_identity, fixture->path, fixture->directory);
	agent.wal.size = fixture->wal.size;
	agent.wal.index = &agent.index;
	assert_int_equal(wal_open(&agent.wal), 0);
	assert_int_equal(agent.wal.end.lsn, records_lsn(3));
	on_disk = fixture;
	kernel = (struct group_state){ .state = state, .instance = instance };
	starts = 0;
	keys = 0;
	result = start_group(&agent);
	disk_restart();
	wal_close(&agent.wal);
	wal_index_free(&agent.index);
	return result;
}

static void the_session_is_on_the_disk_before_the_group_starts(void **state)
{
	write_log(*state);
	assert_int_equal(start(*state, PAXOS_NL_STATE_RESTORING, INSTANCE + 1), 0);
	assert_int_equal(starts, 1);
}

/* The first PULL reports the end of the log as durable. */
static void an_unsynced_batch_is_confirmed_for_a_group_that_runs(void **state)
{
	write_log(*state);
	assert_int_equal(start(*state, PAXOS_NL_STATE_RUNNING, INSTANCE), 0);
	expect(*state, 3);
}

static void a_group_that_runs_from_another_log_is_left_alone(void **state)
{
	struct fixture *fixture = *state;

	write_log(fixture);
	/* A host whose join is unconfirmed would give the kernel a random key. */
	agent.state.directory = fixture->directory;
	assert_int_equal(generation_drop(&agent, true), 0);
	assert_int_equal(start(fixture, PAXOS_NL_STATE_RUNNING, INSTANCE + 1), -1);
	assert_true(agent.refuses);
	assert_int_equal(starts + keys, 0);
}

/* Otherwise no start would ever find it in time to repair it. */
static void damage_that_only_the_replay_meets_ends_the_summary(void **state)
{
	struct fixture *fixture = *state;

	write_log(fixture);
	summary_hides_damage = true;
	assert_int_equal(start(fixture, PAXOS_NL_STATE_RESTORING, INSTANCE + 1), -1);
	assert_false(agent.refuses);
	assert_int_equal(faccessat(fixture->directory, WAL_SUMMARY, F_OK, 0), -1);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_session_is_on_the_disk_before_the_group_starts),
		TEST(an_unsynced_batch_is_confirmed_for_a_group_that_runs),
		TEST(damage_that_only_the_replay_meets_ends_the_summary),
		TEST(a_group_that_runs_from_another_log_is_left_alone),
	};

	return cmocka_run_group_tests_name("start", tests, NULL, NULL);
}
