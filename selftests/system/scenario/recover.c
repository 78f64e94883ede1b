// SPDX-License-Identifier: GPL-2.0
/* When `paxosctl recover` may end a cluster, and what becomes of its log. */

#include "scenario.h"

#define RECOVER "paxosctl recover -c " CONFIG

/* Host 1 stops hearing host 2. Returns the id of their cluster. */
static const char *survivor(void)
{
	found(2, "");
	service_stop(NODE(1));
	cut(1, 2, TRAFFIC_ALL);
	task_sleep(SECOND);
	return config_get(NODE(1), "Cluster");
}

static struct process *prompt(void)
{
	struct process *process = command_start(NODE(1), RECOVER);

	process->typed = "";
	UNTIL(strstr(process->err.text, "Type yes"));
	return process;
}

static const struct process *answer(struct process *process, const char *word)
{
	char line[64];

	snprintf(line, sizeof(line), "%s\n", word);
	process->typed = line;
	waiters_wake(&process->changed);
	CHECK(process_wait(process, PATIENCE));
	return process;
}

SCENARIO(the_operator_must_agree)
{
	const char *cluster = survivor();

	REFUSED(1, "is not the id of this cluster", 1, RECOVER " --confirm %.2s", cluster);
	REFUSED(1, "to proceed, repeat the command with --yes", 1, RECOVER);
	CHECK(ends_with(answer(prompt(), "no"), 1, "nothing was changed"));
	CHECK(ends_with(answer(prompt(), "yes"), 0, "RECOVERED"));
}

SCENARIO(another_kernel_or_agent_forbids_it)
{
	const char *cluster = survivor();

	cut(1, 2, TRAFFIC_KERNEL);
	REFUSED(1, "kernels: none; agents: 2", 1, RECOVER " --confirm %s", cluster);
	cut(1, 2, TRAFFIC_HEARTBEATS);
	REFUSED(1, "kernels: 2; agents: none", 1, RECOVER " --confirm %s", cluster);
}

SCENARIO(so_does_a_member_that_returns_during_the_prompt)
{
	const char *cluster = survivor();
	struct process *process = prompt();

	cut(1, 2, 0);
	CHECK(ends_with(answer(process, cluster), 1, "other members are heard"));
}

static void begin_new_cluster(void)
{
	insist(NULL, NODE(1), RECOVER " --no-gap --confirm %s", config_get(NODE(1), "Cluster"));
}

/* Host 1 begins a new cluster, and restarts. Returns the segment with that recovery. */
static struct inode *recover_alone(void)
{
	unsigned int last = 100;
	struct inode *segment;
	char text[64];

	service_stop(NODE(1));
	begin_new_cluster();
	do
		snprintf(text, sizeof(text), STATE "/%010u.wal", last--);
	while (!(segment = tree_find(&hosts[1], text)));
	service_start(NODE(1));
	insist(NULL, NODE(1), "paxosctl confirm --yes");
	check_fine();
	return segment;
}

static void overwrite_is_repaired(struct inode *segment, const char *bytes, size_t size)
{
	join(2);
	join(3);
	check_fine();
	fill(1, 10, 100);
	power_off(1);
	inode_write(segment, bytes, size, 0);
	inode_sync(segment);
	node_switch_on(NODE(1));
	UNTIL(logged(1, "is repaired: damaged places"));
	check_fine();
	check_logs();
}

SCENARIO(a_recovery_under_the_header_of_another_segment_is_repaired)
{
	char header[DISK_BLOCK];

	found(1, "");
	inode_read(tree_find(&hosts[1], STATE "/0000000001.wal"), header, sizeof(header), 0);
	overwrite_is_repaired(recover_alone(), header, sizeof(header));
}

SCENARIO(so_is_the_loss_of_the_first_of_two_recoveries)
{
	static const char zeros[2 * DISK_BLOCK];
	struct inode *first;

	found(1, "");
	first = recover_alone();
	recover_alone();
	overwrite_is_repaired(first, zeros, sizeof(zeros));
}

/* Then not even the chain of checksums connects the two. */
SCENARIO(and_that_of_a_recovery_with_the_end_of_the_segment_before)
{
	static const char zeros[DISK_BLOCK];
	struct inode *segment, *before;

	found(1, "");
	fill(1, 10, 100);
	segment = recover_alone();
	CHECK(segment == tree_find(&hosts[1], STATE "/0000000004.wal"));
	before = tree_find(&hosts[1], STATE "/0000000003.wal");
	join(2);
	join(3);
	check_fine();
	power_off(1);
	inode_write(segment, zeros, sizeof(zeros), DISK_BLOCK);
	inode_sync(segment);
	inode_truncate(before, DISK_BLOCK);
	inode_sync(before);
	node_switch_on(NODE(1));
	UNTIL(logged(1, "is repaired: damaged places"));
	check_fine();
	check_logs();
}

/* Its file still lists the lost member, and a directory from 1.6 may record no machine. */
SCENARIO(so_is_that_of_the_segment_that_added_all_later_members)
{
	found(2, "");
	power_off(2);
	NODE(2)->role = SPARE;
	NODE(2)->busy = true;
	recover_alone();
	cluster_grow(&calm, 2);
	fill(1, 10, 100);
	inode_sync(tree_find(&hosts[1], STATE "/durable"));
	power_off(1);
	tree_remove(&hosts[1], STATE "/0000000004.wal");
	tree_remove(&hosts[1], STATE "/machine");
	node_switch_on(NODE(1));
	UNTIL(logged(1, "is repaired: damaged places"));
	check_fine();
}

/* The record of a commit is not urgent, so a snapshot usually reaches the disk first. */
static bool snapshot_wins_the_race(void)
{
	ON(1, "paxosctl kv put key value");
	ON(1, "paxosctl snapshot save /etc/paxos/backup");
	power_off(1);
	power_off(2);
	power_on(1);
	service_stop(NODE(1));
	if (strstr(run(NULL, NODE(1), RECOVER)->out.text, "is ahead of the log"))
		return true;
	service_start(NODE(1));
	power_on(2);
	check_fine();
	return false;
}

SCENARIO(a_snapshot_that_is_ahead_of_the_log_is_kept)
{
	found(2, "SnapshotsKept = 1\n");
	UNTIL(snapshot_wins_the_race());
	NODE(2)->role = SPARE;
	recover_alone();
	CHECK(!logged(1, "cannot be used"));
	join(3);
	check_fine();
	power_off(1);
	power_on(1);
	check_fine();
	ON(1, "paxosctl kv get key");
	ON(3, "paxosctl kv get key");
}

/* One host, whose snapshot is needed or whose summary covers old segments. */
static void age_alone(unsigned int values)
{
	found(1, "LogSpace = 16M\nMemory = 4M\nWindow = 64\nLogSize = 256\n");
	ON(1, "paxosctl kv put key value");
	fill(1, values, 8000);
	ON(1, "paxosctl snapshot save /etc/paxos/backup");
	task_sleep(5 * SECOND);
}

static void keeps_the_key(void)
{
	ON(1, "paxosctl kv get key");
	join(2);
	check_fine();
	ON(2, "paxosctl kv get key");
}

SCENARIO(a_snapshot_outlives_two_recoveries)
{
	age_alone(2200);
	CHECK(!tree_has(&hosts[1], STATE, "0000000002.wal"));
	service_stop(NODE(1));
	begin_new_cluster();
	recover_alone();
	CHECK(!logged(1, "cannot be used"));
	keeps_the_key();
}

SCENARIO(damage_that_a_start_would_skip_is_salvaged)
{
	age_alone(1000);
	CHECK(tree_has(&hosts[1], STATE, "summary.snapshot"));
	service_stop(NODE(1));
	ON(1, "paxosctl group del 1");
	inode_write(tree_find(&hosts[1], STATE "/0000000003.wal"), "damage", 6, DISK_BLOCK + 200);
	recover_alone();
	keeps_the_key();
}

/* Opening the log stops at the damage, before the record that says whose the snapshot is. */
SCENARIO(a_salvage_uses_the_snapshot_of_the_former_cluster)
{
	struct inode *segment = NULL;
	char path[64];

	age_alone(2200);
	service_stop(NODE(1));
	begin_new_cluster();
	run(NULL, NODE(1), "paxosctl group del 1");
	/* The second segment that is left. */
	for (unsigned int i = 2, left = 0; left < 2; i++) {
		CHECK(i < 200);
		snprintf(path, sizeof(path), STATE "/%010u.wal", i);
		segment = tree_find(&hosts[1], path);
		left += !!segment;
	}
	inode_write(segment, "damage", 6, 20 * DISK_BLOCK + 200);
	inode_write(segment, "damage", 6, 21 * DISK_BLOCK + 200);
	recover_alone();
	keeps_the_key();
}
