// SPDX-License-Identifier: GPL-2.0
/* Laws 2 and 3: what is on the disk when the agent starts a group, or takes over one that runs. */

#include <linux/paxos.h>
#include "scenario.h"

#define COPY "/var/backups/state"

/* The disk is slow, and the power fails as soon as the kernel may vote. */
SCENARIO(the_session_is_on_the_disk_before_the_group_starts)
{
	uint64_t incarnation;
	unsigned int boots;

	found(2, "");
	power_off(2);
	hosts[1].disk->latency = SECOND;
	for (boots = 0; boots < 3; boots++) {
		incarnation = state(1, "incarnation");
		power_off(1);
		node_switch_on(NODE(1));
		UNTIL(is(1, "state", "running"));
		CHECK(state(1, "incarnation") > incarnation);
	}
}

/* The last attribute of version 1.5 is PAXOS_A_BEHIND. */
SCENARIO(an_agent_refuses_a_module_older_than_the_last_release)
{
	found(3, "");
	power_off(3);
	hosts[3].last_attribute = PAXOS_A_BEHIND;
	NODE(3)->wounded = true;
	node_switch_on(NODE(3));
	UNTIL(logged(3, "the loaded module paxos is older than 1.6"));
	UNTIL(NODE(3)->refused);
	CHECK(!is(3, "state", "running"));
	NODE(3)->wounded = false;
	power_off(3);
	hosts[3].last_attribute = 0;
	power_on(3);
	check_fine();
}

/* The first PULL reports the end of the log as durable. */
SCENARIO(an_unsynced_batch_is_confirmed_for_a_group_that_runs)
{
	struct disk *disk = hosts[2].disk;
	struct process *proposal;

	disk->direct = false;
	found(2, "");
	/* A power cut may happen to lose nothing. */
	for (unsigned int cuts = 0; cuts < 8; cuts++) {
		task_sleep(5 * SECOND);
		disk->latency += SECOND;
		proposal = fill_start(1, 1, 8000);
		task_sleep(100 * MILLISECOND);
		process_signal(NODE(2)->agent, SIGKILL);
		disk->latency -= SECOND;
		fill_end(proposal);
		power_off(2);
		power_on(2);
		check_fine();
		check_log(2);
	}
	CHECK(!logged(2, "repair"));
}

/* Until it has restored its log and reached a quorum, its list of members may be outdated. */
SCENARIO(a_host_that_cannot_know_the_members_gives_no_advice)
{
	found(3, "");
	power_off(3);
	join(4);
	UNTIL(state(4, "commit"));
	cut(3, 1, TRAFFIC_ALL);
	cut(3, 2, TRAFFIC_ALL);
	cut(3, 4, TRAFFIC_ALL);
	power_on(3);
	REFUSED(2, "", 3, "paxosctl member replace 4 5 10.77.0.4:7400");
	REFUSED(2, "", 3, "paxosctl member move 4 10.77.0.5:7400");
}

/* It leaves a group that has the founders of the file, and none of the log's later changes. */
static void interrupt_the_start(unsigned int host)
{
	const unsigned int added = logged(host, "added to the kernel");

	power_off(host);
	node_switch_on(NODE(host));
	while (logged(host, "added to the kernel") == added)
		task_sleep(10 * MICROSECOND);
	process_signal(NODE(host)->agent, SIGKILL);
}

SCENARIO(the_file_may_be_updated_after_a_failed_start)
{
	found(2, "");
	join(3);
	check_fine();
	interrupt_the_start(2);
	config_derive(NODE(2), NODE(2));
	UNTIL(is(2, "state", "running"));
	check_fine();
}

static void second_refuses(void)
{
	service_start(NODE(2));
	UNTIL(NODE(2)->refused);
	CHECK(strstr(NODE(2)->last_words, "this agent leaves it alone"));
	task_sleep(3 * SECOND);
	CHECK(state(1, "up") == 3);
}

SCENARIO(a_group_that_runs_from_another_log_is_left_alone)
{
	found(3, "");
	power_off(2);
	tree_copy(&hosts[2], STATE, &hosts[2], COPY);
	power_on(2);
	check_fine();
	service_stop(NODE(2));
	NODE(2)->wounded = true;
	tree_copy(&hosts[2], COPY, &hosts[2], STATE);
	second_refuses();
	/* A log that lacks its generation would give the kernel a random key. */
	tree_write(&hosts[2], STATE "/needs-generation", "");
	cut(2, 1, TRAFFIC_TCP);
	cut(2, 3, TRAFFIC_TCP);
	second_refuses();
}

/* The summary lets a start skip that segment until it restores a larger log in the kernel. */
SCENARIO(damage_that_only_the_replay_meets_is_repaired)
{
	found(3, "LogSpace = 16M\nMemory = 4M\nWindow = 64\nLogSize = 256\n");
	fill(1, 1000, 8000);
	task_sleep(5 * SECOND);
	CHECK(tree_has(&hosts[2], STATE, "summary.snapshot"));
	node_reboot(NODE(2));
	check_fine();
	power_off(2);
	NODE(2)->wounded = true;
	config_set(NODE(2), "LogSize", "4096");
	inode_spoil(tree_find(&hosts[2], STATE "/0000000002.wal"), 16 * DISK_BLOCK);
	node_switch_on(NODE(2));
	UNTIL(logged(2, "is repaired: damaged places"));
	check_log(2);
}

/* Neither its file nor the rest of its log names them. */
SCENARIO(the_first_host_repairs_the_segment_that_added_all_others)
{
	found(1, "");
	node_reboot(NODE(1));
	check_fine();
	join(2);
	join(3);
	check_fine();
	fill(1, 10, 100);
	task_sleep(5 * SECOND);
	power_off(1);
	tree_remove(&hosts[1], STATE "/0000000003.wal");
	node_switch_on(NODE(1));
	UNTIL(logged(1, "is repaired: damaged places"));
	check_fine();
	CHECK(check_log(1) == 1);
}

/* A directory from 1.6 may record no machine. Then only the file "heard" shows that there are others. */
SCENARIO(so_it_does_without_a_record_of_its_machine)
{
	found(1, "");
	node_reboot(NODE(1));
	check_fine();
	cluster_grow(&calm, 2);
	fill(1, 10, 100);
	inode_sync(tree_find(&hosts[1], STATE "/durable"));
	power_off(1);
	tree_remove(&hosts[1], STATE "/0000000003.wal");
	tree_remove(&hosts[1], STATE "/machine");
	node_switch_on(NODE(1));
	UNTIL(logged(1, "is repaired: damaged places"));
	check_fine();
}

/* After a power cut, "durable" may lag. The lost end then looks like a torn write. */
SCENARIO(others_notice_a_lost_end_that_the_disk_cannot_tell)
{
	struct inode *durable;
	uint64_t earlier[5];	/* struct wal_durable: magic, sequence, end, ... */
	char segment[64];

	settings.manual = true;
	found(3, "");
	task_sleep(5 * SECOND);
	durable = tree_find(&hosts[2], STATE "/durable");
	CHECK(inode_read(durable, earlier, sizeof(earlier), 0) == sizeof(earlier));
	fill(1, 10, 100);
	task_sleep(5 * SECOND);
	NODE(2)->wounded = true;
	power_off(2);
	inode_write(durable, earlier, sizeof(earlier), 0);
	snprintf(segment, sizeof(segment), STATE "/%010u.wal", (unsigned int)earlier[1]);
	inode_truncate(tree_find(&hosts[2], segment), earlier[2] + 13);
	node_switch_on(NODE(2));
	UNTIL(NODE(2)->refused);
	UNTIL(shows(1, "member 2 went back in time"));
	fill(3, 10, 100);
}

/* Its repair would put the cluster's values after its own. */
SCENARIO(a_second_history_is_not_repaired_from_the_first)
{
	found(1, "");
	fill(1, 10, 100);
	join(2);
	join(3);
	check_fine();
	service_stop(NODE(1));
	cut(1, 2, TRAFFIC_ALL);
	cut(1, 3, TRAFFIC_ALL);
	NODE(1)->wounded = true;
	node_reboot(NODE(1));
	node_wipe(NODE(1));
	ON(1, "paxosd setup --alone " CONFIG);
	service_start(NODE(1));
	insist(NULL, NODE(1), "paxosctl propose ghost");
	task_sleep(5 * SECOND);
	node_reboot(NODE(1));
	task_sleep(10 * SECOND);
	power_off(1);
	tree_remove(&hosts[1], STATE "/0000000003.wal");
	cut(1, 2, 0);
	cut(1, 3, 0);
	node_switch_on(NODE(1));
	UNTIL(NODE(1)->refused || logged(1, "is repaired: damaged places"));
	CHECK(logged(1, "there is no other member to ask"));
}

/* Most of these values are zeros, and the file lands in the middle of one. */
static void misdirect(const char *path)
{
	static const char zeros[DISK_BLOCK];
	struct inode *segment;
	char block[DISK_BLOCK];
	uint64_t offset = 0;

	settings.ballast = 4;
	settings.think = SECOND;
	settings.value_size = 100;
	found(3, "");
	check_clients();
	UNTIL(tree_find(&hosts[2], path));
	service_stop(NODE(2));
	ON(2, "paxosd verify " CONFIG);
	segment = tree_find(&hosts[2], STATE "/0000000002.wal");
	do
		CHECK(inode_read(segment, block, DISK_BLOCK, offset += DISK_BLOCK) == DISK_BLOCK);
	while (memcmp(block, zeros, DISK_BLOCK));
	CHECK(inode_read(tree_find(&hosts[2], path), block, DISK_BLOCK, 0) > 0);
	inode_write(segment, block, DISK_BLOCK, offset);
	inode_sync(segment);
	CHECK(run(NULL, NODE(2), "paxosd verify " CONFIG)->status);
}

SCENARIO(a_misdirected_write_of_heard_is_noticed)
{
	misdirect(STATE "/heard");
}

SCENARIO(a_misdirected_write_of_machine_is_noticed)
{
	misdirect(STATE "/machine");
}

/* The command is stopped at one system call after the other, while the agent restarts. */
SCENARIO(a_backup_does_not_wait_for_a_request_that_the_agent_forgot)
{
	struct process *process;
	unsigned int calls = 0, saved = 0;
	bool stopped;

	found(1, "");
	do {
		ON(1, "paxosctl kv put key x");
		process = command_start(NODE(1), "paxosctl snapshot save -w 20s /var/tmp/saved");
		process->stops_in = ++calls;
		task_sleep(SECOND);
		stopped = !process->stops_in;
		process->stops_in = 0;
		service_stop(NODE(1));
		service_start(NODE(1));
		check_fine();
		process_signal(process, SIGCONT);
		CHECK(process_wait(process, PATIENCE));
		/* It may fail only if the agent has stopped in the middle of a query. */
		CHECK(!process->status || strstr(process->err.text, "it hung up"));
		saved += !process->status;
	} while (stopped);
	CHECK(calls > 10 && saved > calls / 2);
}
