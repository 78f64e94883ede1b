// SPDX-License-Identifier: GPL-2.0
/*
 * Which snapshots the snapshot thread takes, uses, and lets the log be trimmed on.
 * The kernel and the verdict on the digests are fakes.
 */
#include <errno.h>
#include "forget.h"
#include "kernel/group.h"
#include "kernel/kv_lookup.h"
#include "storage/snapshot/store.h"
#include "sync/snapshot/unused_store.h"
#include "wal_fixture.h"

#define COMMIT 20

static struct consumers kernel;
static struct consumer *const counted = &kernel.list[0];
static enum stand stand;
/* Each slot that only the kernel has; NULL: it does not show them. */
static const char *unwritten;
static bool looked, holds_view;
static struct snapshot *own;	/* of the thread */
/* What the thread did. @stale: snapshots that had their names at a reload. */
static unsigned int reloads, stale;
static uint64_t fed;
static char said[4096];

#pragma GCC diagnostic ignored "-Wunused-parameter"

/* The agent stops after one look. */
typeof(quiet_wait) __wrap_quiet_wait;
bool __wrap_quiet_wait(enum quiet_thread thread, int ms)
{
	looked = !looked;
	return !looked;
}

typeof(quiet_wake) __wrap_quiet_wake;
void __wrap_quiet_wake(enum quiet_thread thread)
{
}

typeof(gap_look) __wrap_gap_look;
void __wrap_gap_look(struct snapshot *snapshot)
{
	own = snapshot;
}

typeof(say_about) __wrap_say_about;
void __wrap_say_about(int level, struct say_about about, const char *format, ...)
{
	const size_t at = strlen(said);
	va_list args;

	va_start(args, format);
	vsnprintf(said + at, sizeof(said) - at, format, args);
	va_end(args);
}

typeof(verdict_judge) __wrap_verdict_judge;
void __wrap_verdict_judge(struct verdict *verdict, const struct ballot_box *box, uint64_t now)
{
	verdict->stand = stand;
}

typeof(netlink_port) __wrap_netlink_port;
uint32_t __wrap_netlink_port(const struct netlink *netlink)
{
	return 1;
}

typeof(netlink_begin) __wrap_netlink_begin;
struct nlmsghdr *__wrap_netlink_begin(struct netlink *netlink, uint8_t cmd, uint32_t group)
{
	static uint64_t buffer[32];

	return mnl_nlmsg_put_header(buffer);
}

/* Only the dump of the log has a visitor. The log on the disk is empty. */
typeof(netlink_ask) __wrap_netlink_ask;
int __wrap_netlink_ask(struct netlink *netlink, netlink_visit visit, void *context)
{
	struct nlmsghdr *message = __wrap_netlink_begin(netlink, 0, 0);
	const struct nlattr *attrs[PAXOS_A_VALUE + 1] = {
		[PAXOS_A_VALUE] = mnl_nlmsg_get_payload(message),
	};
	unsigned int slot;

	if (!visit || !unwritten)
		return 0;
	mnl_attr_put_str(message, PAXOS_A_VALUE, unwritten);
	for (slot = 1; slot <= COMMIT; slot++)
		visit(context, message, attrs);
	return 0;
}

typeof(kv_lookup) __wrap_kv_lookup;
void __wrap_kv_lookup(uint32_t group, const void *key, size_t length, struct kv_held *held)
{
	held->error = ENOENT;
}

typeof(group_get) __wrap_group_get;
int __wrap_group_get(struct netlink *netlink, uint32_t group, struct group_state *state)
{
	memset(state, 0, sizeof(*state));
	return 0;
}

typeof(consumer_list) __wrap_consumer_list;
int __wrap_consumer_list(struct netlink *netlink, uint32_t group, struct consumers *consumers)
{
	*consumers = kernel;
	return 0;
}

typeof(consumer_begin_snapshot) __wrap_consumer_begin_snapshot;
int __wrap_consumer_begin_snapshot(struct netlink *netlink, uint32_t group, uint32_t port,
				   struct consumer_snapshot *begun)
{
	begun->slot = COMMIT;
	begun->consumers = kernel;
	if (holds_view)
		return -EBUSY;
	return counted->wants ? -EAGAIN : 0;
}

typeof(consumer_pull) __wrap_consumer_pull;
int __wrap_consumer_pull(struct netlink *netlink, uint32_t group, uint32_t port, uint32_t id,
			 uint8_t *bytes, uint32_t *length)
{
	*length = 0;
	return 0;
}

typeof(consumer_end_snapshot) __wrap_consumer_end_snapshot;
int __wrap_consumer_end_snapshot(struct netlink *netlink, uint32_t group, uint32_t port)
{
	return 0;
}

typeof(consumer_report) __wrap_consumer_report;
int __wrap_consumer_report(struct netlink *netlink, uint32_t group, uint32_t port,
			   uint64_t slot, bool unsaved, const char *missing)
{
	return 0;
}

typeof(consumer_verdict) __wrap_consumer_verdict;
int __wrap_consumer_verdict(struct netlink *netlink, uint32_t group, uint32_t port,
			    uint32_t id, uint8_t what, uint64_t slot)
{
	uint64_t slots[SNAPSHOTS_LISTED];

	if (what == PAXOS_NL_FEED_RELOAD) {
		reloads++;
		stale += snapshot_list(storage.state.directory, slots);
	}
	return 0;
}

typeof(consumer_feed) __wrap_consumer_feed;
int __wrap_consumer_feed(struct netlink *netlink, uint32_t group, uint32_t port, uint32_t id,
			 bool loads, uint64_t slot, const void *checkpoint, uint32_t length)
{
	fed = slot;
	return -ENOENT;
}

/* One subsystem has the group open, and the log waits for a snapshot. */
static int setup_member(void **state)
{
	if (setup(state))
		return -1;
	begin(*state);
	forget_agent();
	process.config.durability = PAXOS_NL_DURABILITY_SYNC;
	process.config.self = 1;
	storage.state.directory = fixture_of(state)->directory;
	process.stop = -1;
	wal_index_init(&storage.index);
	wal_init(&storage.wal, &records_identity, fixture_of(state)->path, storage.state.directory);
	storage.wal.index = &storage.index;
	snapshots_init(&replica.snapshots);
	replica.snapshots.kept = 2;
	replica.snapshots.wanted = true;
	kernel = (struct consumers){ .commit = COMMIT, .n = 1 };
	*counted = (struct consumer){ .id = 1, .name = "counted", .next = COMMIT + 1,
				      .saves = true, .loads = true, .digests = true };
	stand = STAND_SERVES;
	unwritten = "a plain value";
	holds_view = false;
	reloads = 0;
	stale = 0;
	return 0;
}

/* Start the thread anew, for one look. */
static void look(void)
{
	if (own)
		memset(own, 0, sizeof(*own));
	fed = 0;
	said[0] = '\0';
	snapshot_run(NULL);
}

static void save(uint64_t slot)
{
	const struct snapshot_about about = { .slot = slot };
	struct snapshot_writer writer;

	assert_false(snapshot_create(&writer, storage.state.directory, &about, "", 0) ||
		     snapshot_section_begin(&writer, "counted") ||
		     snapshot_section_end(&writer) || snapshot_finish(&writer));
	storage.index.first = 2;	/* so nothing is known about the store */
}

static bool is_taken(void)
{
	return !snapshot_absent(storage.state.directory, COMMIT);
}

static void a_corrupt_snapshot_gives_way_to_one_that_the_log_reaches(void **state)
{
	char name[SNAPSHOT_FILE_SIZE];
	struct image newest;

	save(5);
	save(9);
	newest = take(*state, snapshot_file_name(name, 9));
	newest.bytes[sizeof(struct snapshot_header)] ^= 1;
	put(*state, &newest);
	free(newest.bytes);
	counted->next = 0;
	counted->wants = true;
	storage.index.first = 6;
	look();
	assert_int_equal(fed, 5);
	assert_non_null(strstr(said, "9.snapshot, offset 64: a block is damaged"));
	storage.index.first = 7;
	replica.snapshots.fetching = true;	/* or it would pause */
	look();
	assert_int_equal(fed, 0);
}

static void nothing_is_trimmed_without_a_snapshot_of_every_subsystem(void **state)
{
	(void)state;
	assert_int_equal(snapshot_limit(), 0);
	save(9);
	replica.snapshots.wanted = false;
	replica.snapshots.after = UINT64_MAX;
	look();
	assert_int_equal(snapshot_limit(), 9);
	/* A copy from another member must have it, too. */
	assert_true(names_have(&replica.snapshots.saved, "counted"));
	subsystem_hear(&replica.snapshots, "theirs");
	replica.snapshots.wanted = true;
	look();
	assert_false(is_taken());
	assert_int_equal(snapshot_limit(), 0);
}

static void a_disputed_state_is_neither_saved_nor_trimmed_on(void **state)
{
	(void)state;
	save(9);
	stand = STAND_DISPUTED;
	look();
	assert_false(is_taken());
	assert_int_equal(snapshot_limit(), 0);
	stand = STAND_SERVES;
	look();
	assert_int_equal(snapshot_limit(), COMMIT);
}

static void an_outvoted_member_has_no_snapshot_when_it_reloads(void **state)
{
	(void)state;
	save(5);
	save(9);
	stand = STAND_OUTVOTED;
	look();
	assert_int_equal(reloads, 1);
	assert_int_equal(stale, 0);
	assert_false(is_taken());
}

static void it_does_not_reload_while_they_may_come_back(void **state)
{
	(void)state;
	save(9);
	stand = STAND_OUTVOTED;
	disk_fail(DISK_FSYNC, 1, EIO);
	look();
	assert_int_equal(reloads, 0);
}

/* The disk thread may wait for this very snapshot before it writes those slots. */
static void slots_that_only_the_kernel_has_count_for_the_store(void **state)
{
	(void)state;
	unwritten = "PXKV and twenty more....";
	look();
	assert_false(is_taken());
}

static void so_do_slots_that_it_does_not_show(void **state)
{
	(void)state;
	look();
	assert_true(snapshot_has(&own->content, STORE_NAME));
	unwritten = NULL;
	process.stop = storage.state.directory;	/* readable, so there is no second try */
	assert_false(unused_store_up_to(own, COMMIT));
}

/* A subsystem releases its view in its own thread, some time after the snapshot has ended. */
static void a_backup_waits_for_the_previous_view_to_be_released(void **state)
{
	(void)state;
	replica.snapshots.asked = 1;
	holds_view = true;
	look();
	assert_int_equal(replica.snapshots.done, 0);
	assert_false(replica.snapshots.fails);
	holds_view = false;
	look();
	assert_int_equal(replica.snapshots.done, 1);
	assert_string_equal(replica.snapshots.error, "");
	assert_true(is_taken());
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup_member, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_corrupt_snapshot_gives_way_to_one_that_the_log_reaches),
		TEST(nothing_is_trimmed_without_a_snapshot_of_every_subsystem),
		TEST(a_disputed_state_is_neither_saved_nor_trimmed_on),
		TEST(an_outvoted_member_has_no_snapshot_when_it_reloads),
		TEST(it_does_not_reload_while_they_may_come_back),
		TEST(slots_that_only_the_kernel_has_count_for_the_store),
		TEST(so_do_slots_that_it_does_not_show),
		TEST(a_backup_waits_for_the_previous_view_to_be_released),
	};

	return cmocka_run_group_tests_name("snapshot_thread", tests, NULL, NULL);
}
