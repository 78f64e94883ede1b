// SPDX-License-Identifier: GPL-2.0
/*
 * The log stays within LogSpace, what is deleted is needed by nobody or was announced, and a log
 * that begins later is as good as another. Host 3 is the one that is away.
 */

#include <sys/param.h>
#include "scenario.h"

#define SETTINGS	"LogSpace = 16M\nMemory = 4M\n"
#define SPACE		(16 << 20)
#define OTHER_FILES	(64 << 10)
#define LENGTH		8000
#define FILL		2200	/* values of LENGTH: more than SPACE */

static bool is_within(unsigned int host)
{
	return hosts[host].disk->used <= SPACE + OTHER_FILES;
}

/* The limit doubles while a member is catching up from this one. */
static bool is_serving_within(unsigned int host)
{
	return hosts[host].disk->used <= 2 * SPACE + OTHER_FILES && logged(host, "asks for the log");
}

static void burst_stays_within(void)
{
	struct process *burst;
	unsigned int host;
	uint64_t most = 0;

	found(3, SETTINGS);
	burst = fill_start(1, 2 * FILL, LENGTH);
	while (!process_wait(burst, MILLISECOND))
		for (host = 1; host <= 3; host++) {
			CHECK(is_within(host) || is_serving_within(host));
			most = MAX(most, hosts[host].disk->used);
		}
	fill_end(burst);
	CHECK(most > SPACE / 2);
}

SCENARIO(a_burst_of_twice_the_space_stays_within_it)
{
	burst_stays_within();
}

SCENARIO(members_that_keep_up_need_nothing_from_each_other)
{
	unsigned int host;

	/* Any faster, and the others would trim past a member that waits for its snapshot. */
	network.delay = 20 * MILLISECOND;
	burst_stays_within();
	task_sleep(3 * SECOND);
	for (host = 1; host <= 3; host++) {
		CHECK(state(host, "log_first") > FILL);
		check_log(host);
		CHECK(!logged(host, "sent its snapshot") && !logged(host, "connected over TCP"));
	}
	CHECK(shows(1, "log: * MiB of 16.0 MiB, from slot * on; snapshot at"));
	CHECK(!shows(1, "will be deleted"));
}

/* Other files have left 8 MiB of a large ext4 file system. */
SCENARIO(the_log_counts_only_blocks_that_it_can_get)
{
	hosts[1].disk->direct = true;
	hosts[1].disk->capacity = settings.capacity = 8 << 20;
	found(1, "Memory = 1M\n");
	fill(1, FILL, LENGTH);
	check_log(1);
}

SCENARIO(a_trimmed_log_restores_the_promise_and_the_values)
{
	unsigned int host;
	uint64_t promised;

	found(3, SETTINGS);
	fill(1, FILL, LENGTH);
	UNTIL(state(2, "log_first") > 10);
	promised = state(2, "promised");
	for (host = 1; host <= 3; host++)
		power_off(host);
	power_on(2);
	CHECK(promised && state(2, "promised") == promised);
	power_on(1);
	power_on(3);
	check_fine();
	fill(2, 1, LENGTH);
	check_logs();
}

SCENARIO(a_host_that_joins_begins_where_the_others_do)
{
	uint64_t begins;

	found(3, SETTINGS);
	fill(1, FILL, LENGTH);
	join(4);
	node_await_vote(NODE(4));
	begins = state(4, "log_first");
	CHECK(begins > 1 && logged(4, "will never know earlier ones"));
	power_off(4);
	power_on(4);
	check_fine();
	CHECK(state(4, "log_first") >= begins);
	power_off(3);
	fill(1, 50, LENGTH);
	check_log(4);
}

/* It cannot trim what it copies until it has a snapshot. */
SCENARIO(a_host_that_joins_may_have_less_space_than_the_log_takes)
{
	found(1, "LogSpace = 16M\nMemory = 1M\nTransferRate = 1M\n");
	ON(1, "paxosctl kv put key value");
	fill(1, FILL, LENGTH);
	hosts[2].disk->capacity = 8 << 20;
	join(2);
	node_await_vote(NODE(2));
	CHECK(ends_with(run(NULL, NODE(2), "paxosctl kv get key"), 0, "value"));
}

/* Returns the last slot that it knows. */
static uint64_t third_goes_away(void)
{
	uint64_t known;

	found(3, SETTINGS);
	fill(1, 10, LENGTH);
	task_sleep(2 * SECOND);
	known = state(3, "commit");
	power_off(3);
	return known;
}

SCENARIO(what_a_member_lacks_is_announced_before_it_goes)
{
	const uint64_t known = third_goes_away();
	const struct process *watch = command_start(NODE(1), "paxosctl -j watch");
	uint64_t announced = 0;

	while (state(1, "log_first") <= known + 1) {
		if (state(1, "log_held_by") == 3)
			announced = state(1, "log_goes");
		fill(1, 40, LENGTH);
		task_sleep(100 * MILLISECOND);
		CHECK(is_within(1) && is_within(2));
	}
	CHECK(announced > known);
	CHECK(logged(1, "at 100 % slots * to * will be deleted, and member 3, at slot"));
	CHECK(strstr(watch->out.text, "\"event\":\"space\"") && strstr(watch->out.text, "\"log_held_by\":3"));
	UNTIL(logged(1, "replace it: paxosctl member replace 3"));
}

SCENARIO(a_member_that_returns_too_late_needs_a_snapshot)
{
	const uint64_t known = third_goes_away();

	fill(1, FILL, LENGTH);
	/* Until the leader gives up on it, 2 MiB of Accepts wait to be sent again. */
	task_sleep(5 * SECOND);
	/* At first it cannot store one. */
	tree_make_directory(&hosts[3], STATE "/snapshot.fetched");
	power_on(3);
	UNTIL(logged(3, "Replace it: paxosctl member replace"));
	CHECK(is(3, "wait", "behind") && state(3, "log_lacks_below"));
	CHECK(shows(3, "paxosctl member replace 3"));
	fill(1, 20, LENGTH);
	CHECK(state(3, "commit") == known);
	tree_remove(&hosts[3], STATE "/snapshot.fetched");
	fill(1, 20, LENGTH);
	check_log(3);
	UNTIL(!state(3, "log_lacks_below"));
}

/* All that host 3 sends to host 1 of @traffic is lost, and for a while it hears no kernel. */
static void third_falls_behind(enum traffic traffic)
{
	found(3, SETTINGS);
	task_sleep(5 * SECOND);
	cut(1, 3, TRAFFIC_KERNEL);
	cut(2, 3, TRAFFIC_KERNEL);
	network.blocked[3][1] = traffic;
	fill(1, FILL, LENGTH);
	task_sleep(SECOND);
	cut(2, 3, 0);
	network.blocked[1][3] = 0;
	UNTIL(logged(3, "earlier slots were trimmed there"));
}

/* Its fencing lease would not last. */
SCENARIO(a_host_behind_a_lost_link_does_not_wait_for_a_longer_log)
{
	third_falls_behind(TRAFFIC_ALL);
	task_sleep(SECOND / 2);
	CHECK(logged(3, "continues after the snapshot"));
	node_await_vote(NODE(3));
}

SCENARIO(nor_does_it_ask_a_member_for_ever_that_it_cannot_connect_to)
{
	third_falls_behind(TRAFFIC_TCP);
	UNTIL(logged(3, "continues after the snapshot"));
	node_await_vote(NODE(3));
}

SCENARIO(but_it_asks_that_member_again_the_next_time)
{
	third_falls_behind(TRAFFIC_TCP);
	UNTIL(logged(3, "continues after the snapshot"));
	cut(1, 3, 0);
	config_set(NODE(1), "LogSpace", "1G");
	node_reboot(NODE(1));
	check_fine();
	lead(1);
	cut(1, 3, TRAFFIC_KERNEL);
	cut(2, 3, TRAFFIC_KERNEL);
	fill(1, FILL, LENGTH);
	task_sleep(2 * SECOND);
	cut(1, 3, 0);
	cut(2, 3, 0);
	check_log(3);
	CHECK(logged(3, "continues after the snapshot") == 1);
}

SCENARIO(an_agent_that_is_killed_while_it_trims_loses_nothing)
{
	struct process *burst;
	unsigned int kills;

	found(3, SETTINGS);
	fill(1, FILL, LENGTH);
	for (kills = 0; kills < 12; kills++) {
		burst = fill_start(1, 300, LENGTH);
		task_sleep(draw(20 * MILLISECOND));
		process_signal(NODE(2)->agent, SIGKILL);
		fill_end(burst);
		CHECK(is_within(2));
		check_fine();
	}
	power_off(2);
	power_on(2);
	check_log(2);
	CHECK(state(2, "log_first") > FILL);
}

/* The others log what a member loses only if a heartbeat has told them that it had something. */
static void fill_and_report(void)
{
	fill(1, 150, 30000);
	task_sleep(2 * SECOND);
}

/* Each round of questions waits for the dead members, and the slot is given up only after several. */
SCENARIO(a_repair_does_without_trimmed_slots_although_members_are_dead)
{
	found(5, "LogSpace = 16M\nMemory = 4M\nAutoReplace = no\n");
	fill_and_report();
	power_off(5);
	fill(1, 700, 30000);
	UNTIL(logged(1, "has reached LogSpace") && logged(2, "has reached LogSpace"));
	power_off(3);
	power_off(4);
	tree_remove(&hosts[5], STATE "/0000000003.wal");
	node_switch_on(NODE(5));
	UNTIL(logged(5, "is repaired: damaged places"));
}

/* It can take no snapshot, and the others' logs begin after its own has ended. */
static void outrun(bool restarts)
{
	found(3, "LogSpace = 16M\nMemory = 4M\nAutoReplace = no\n");
	ON(1, "paxosctl kv put key value");
	fill_and_report();
	cut(3, 1, TRAFFIC_ALL);
	cut(3, 2, TRAFFIC_ALL);
	fill(1, 700, 30000);
	UNTIL(logged(1, "has reached LogSpace") && logged(2, "has reached LogSpace"));
	if (restarts)
		service_stop(NODE(3));
	tree_remove(&hosts[3], STATE "/0000000003.wal");
	if (restarts)
		service_start(NODE(3));
	task_sleep(3 * SECOND);
	cut(3, 1, 0);
	cut(3, 2, 0);
	UNTIL(logged(3, "is repaired: damaged places"));
	check_fine();
	power_off(3);
	power_on(3);
	check_fine();
	ON(3, "paxosctl kv get key");
}

SCENARIO(a_running_kernel_stands_in_for_lost_slots_that_all_have_trimmed)
{
	outrun(false);
}

SCENARIO(also_after_its_agent_has_restarted)
{
	outrun(true);
}

static bool keeps_files(unsigned int host)
{
	return tree_has(&hosts[host], STATE, "damaged.*");
}

/* All three lose the same values, which a snapshot covers. */
static void lose_everywhere(const char *space)
{
	unsigned int host;

	found(3, "Memory = 4M\nAutoReplace = no\n");
	ON(1, "paxosctl kv put key value");
	fill(1, 70, LENGTH);
	for (host = 1; host <= 3; host++)
		ON(host, "paxosctl snapshot save /etc/paxos/backup");
	fill(1, 10, 100);
	task_sleep(5 * SECOND);
	for (host = 1; host <= 3; host++) {
		power_off(host);
		config_set(NODE(host), "LogSpace", space);
		inode_spoil(tree_find(&hosts[host], STATE "/0000000002.wal"), 64 * DISK_BLOCK);
	}
	/* So host 1 is the first: only it can tell that nobody has them. */
	cut(2, 3, TRAFFIC_ALL);
	for (host = 1; host <= 3; host++)
		node_switch_on(NODE(host));
	for (host = 1; host <= 3; host++)
		UNTIL(logged(host, "is repaired: damaged places"));
}

/* To the others, its log then looks trimmed, and LogSpace lets them trim theirs as far. */
SCENARIO(the_first_member_to_skip_lost_slots_keeps_its_files)
{
	lose_everywhere("16M");
	CHECK(keeps_files(1) && !keeps_files(2) && !keeps_files(3));
}

SCENARIO(without_log_space_every_member_does)
{
	lose_everywhere(NULL);
	CHECK(keeps_files(1) && keeps_files(2) && keeps_files(3));
}
