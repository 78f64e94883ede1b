// SPDX-License-Identifier: GPL-2.0
/* Snapshots of a kernel subsystem: loaded where the kernel no longer has the slots, saved, restored. */

#include "counted.h"
#include "machine/image.h"

#define FILL	600	/* more than the kernel holds */
#define BACKUP	"/var/backups/backup"
#define BAD	"/var/backups/bad"
#define SAVE	"paxosctl snapshot save " BACKUP
#define RESTORE	"snapshot restore -c " CONFIG " "

/* Write its words to the module's file in /proc. Without any, print that file after an empty line. */
PROGRAM(counted, "counted")
{
	int (*write)(char *text) = image_symbol(this_host->image, "counted_proc_write");
	const char *(*read)(void) = image_symbol(this_host->image, "counted_proc_read");
	char text[64] = "";

	this_host->kernel->modprobe("paxos_counted");
	if (argc == 1) {
		process_print(1, "\n%s", read());
		return 0;
	}
	while (*++argv)
		snprintf(text + strlen(text), sizeof(text) - strlen(text), "%s ", *argv);
	return !!write(text);
}

static void begin(void)
{
	found_counting("LogSize = 512\nWindow = 128\nSnapshotAfter = 1M\n");
	fill(1, 1, 100);
	/* One that is new has a snapshot soon. */
	UNTIL(newest(1) && newest(2) && newest(3));
	same_state(3);
}

SCENARIO(a_subsystem_that_comes_late_or_falls_behind_loads_a_snapshot)
{
	begin();
	COUNTED(3, "close");
	fill(1, FILL, 100);
	COUNTED(3, "open 1");
	same_state(3);
	CHECK(tells(3, "loaded") == 1);

	COUNTED(3, "slow 20");
	fill(1, FILL, 1000);
	COUNTED(3, "slow 0");
	same_state(3);
	CHECK(!tells(3, "stopped"));
}

/* The agent must not wait for a view that the subsystem can reach only with its help. */
SCENARIO(so_does_one_that_a_snapshot_waits_for)
{
	struct process *saver;

	begin();
	COUNTED(3, "slow 50");
	fill(1, 300, 100);
	saver = command_start(NODE(3), SAVE);
	task_sleep(1500 * MILLISECOND);
	CHECK(!saver->ended);
	fill(1, FILL, 100);
	COUNTED(3, "slow 0");
	same_state(3);
	CHECK(process_wait(saver, PATIENCE) && !strstr(saver->err.text, "has produced no data"));
	CHECK(!logged(3, "has produced no data"));
}

static struct inode *copy_backup(unsigned int host)
{
	CHECK(tree_copy(&hosts[host], BACKUP, &hosts[host], BAD));
	return tree_find(&hosts[host], BAD);
}

SCENARIO(a_saved_snapshot_is_shown_its_damage_is_named_and_old_ones_are_deleted)
{
	char path[PATH_MAX], words[64];
	uint64_t slot, previous = 0;
	const char *json;

	begin();
	for (unsigned int i = 0; i < 3; i++) {
		previous = newest(2);
		fill(1, 20, 100);
		slot = number_of(OUTPUT(2, "paxosctl -j snapshot save " BACKUP), "slot");
		CHECK(slot > previous && slot == newest(2) && are_same_files(2, BACKUP, newest_file(2)));
	}
	snprintf(words, sizeof(words), "%020llu.snapshot", (unsigned long long)previous);
	CHECK(count_files(2, SNAPSHOTS, path) == 2 && tree_has(&hosts[2], STATE, words));

	json = OUTPUT(2, "paxosctl -j snapshot show " BACKUP);
	CHECK(number_of(json, "slot") == slot && has_value(json, "name", "\"counted\""));
	CHECK(!strncmp(value_of(json, "cluster") + 1, config_get(NODE(2), "Cluster"), 32));
	snprintf(words, sizeof(words), "slot %llu, of group 1", (unsigned long long)slot);
	REFUSED(0, words, 2, "paxosctl snapshot show " BACKUP);
	inode_write(copy_backup(2), "spoilt", 6, 50000);
	CHECK(SAYS(1, "*bad, offset [0-9]*: a block is damaged*", 2, "paxosctl snapshot show " BAD));
	inode_truncate(copy_backup(2), 70000);
	REFUSED(1, "bad, offset 70000: the file ends too early", 2, "paxosctl snapshot show " BAD);
}

SCENARIO(an_agent_that_is_killed_while_it_takes_one_loses_nothing)
{
	const struct entry *entry;
	struct process *saver;

	begin();
	COUNTED(2, "pad 2000000");
	for (unsigned int i = 0; i < 3; i++) {
		fill(1, 5, 100);
		for (saver = command_start(NODE(2), SAVE); !tree_has(&hosts[2], STATE, "snapshot.new");) {
			CHECK(!saver->ended);
			task_sleep(20 * MICROSECOND);
		}
		task_sleep(draw(i * 2 * MILLISECOND + 1));
		agent_kill(2);
		CHECK(process_wait(saver, PATIENCE));
		UNTIL(tells(2, "ended") == tells(2, "begun"));
		for (entry = tree_find(&hosts[2], STATE)->cached.entries; entry; entry = entry->next)
			if (!fnmatch(SNAPSHOTS, entry->name, 0))
				ON(2, "paxosctl snapshot show " STATE "/%s", entry->name);
		agent_revive(2);
	}
	UNTIL(!tree_has(&hosts[2], STATE, "snapshot.new"));
	same_state(3);
}

/* The whole cluster is lost; the backup is not. */
SCENARIO(a_new_cluster_begins_with_the_snapshot_of_a_subsystem)
{
	uint64_t slot, sum, count;
	unsigned int host;

	begin();
	fill(1, 20, 100);
	same_state(3);
	slot = number_of(OUTPUT(1, "paxosctl -j snapshot save " BACKUP), "slot");
	sum = tells(1, "sum");
	count = tells(1, "count");
	node_retire(NODE(2));
	node_retire(NODE(3));
	service_stop(NODE(1));
	node_reboot(NODE(1));
	REFUSED(1, "repeat the command with --yes", 1, "paxosctl " RESTORE BACKUP);
	node_wipe(NODE(1));
	config_derive(NODE(1), NODE(1));
	REFUSED(1, "repeat the command with --yes", 1, "paxosctl " RESTORE BACKUP);
	config_set(NODE(1), "Cluster", "0123456789abcdef0123456789abcdef");
	inode_truncate(copy_backup(1), 70000);
	REFUSED(1, "too early", 1, "paxosctl " RESTORE BAD);
	CHECK(!tree_find(&hosts[1], STATE));
	CHECK(number_of(OUTPUT(1, "paxosctl -j " RESTORE BACKUP), "slot") == slot);
	REFUSED(0, "already restored", 1, "paxosctl " RESTORE BACKUP);
	agent_revive(1);
	COUNTED(1, "open 1");
	UNTIL(tells(1, "sum") == sum);
	CHECK(tells(1, "count") == count && tells(1, "loaded") == 1);
	campaign(1);
	ON(1, "paxosctl propose new");
	UNTIL(tells(1, "count") == count + 1);

	/* A fresh host gets all of it, and both keep it through a restart. */
	join(2);
	UNTIL(NODE(2)->agent && NODE(2)->agent->ready);
	COUNTED(2, "open 1");
	same_state(2);
	CHECK(tells(2, "loaded") == 1);
	UNTIL(newest(2) > 1);
	ON(1, "paxosctl propose both");
	same_state(2);
	sum = tells(1, "sum");
	for (host = 1; host <= 2; host++)
		power_off(host);
	for (host = 1; host <= 2; host++)
		power_on(host);
	campaign(1);
	for (host = 1; host <= 2; host++) {
		COUNTED(host, "open 1");
		UNTIL(tells(host, "sum") == sum);
	}
}
