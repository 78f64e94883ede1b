// SPDX-License-Identifier: GPL-2.0
/* Scheduled backups: a bad run harms no good file, and leaves no litter. */

#include <stdlib.h>
#include "scenario.h"

#define BACKUP		"paxosctl backup -c " CONFIG
#define DIRECTORY	"/var/backups/paxos/one"

static unsigned int count_names(void)
{
	unsigned int n = 0;

	for (const struct entry *entry = tree_find(NODE(1)->host, DIRECTORY)->cached.entries; entry;
	     entry = entry->next)
		n++;
	return n;
}

/* The link and every file with a backup's name are whole. Returns the link's slot. */
static uint64_t check_backups(void)
{
	const struct process *shown;

	for (const struct entry *entry = tree_find(NODE(1)->host, DIRECTORY)->cached.entries; entry;
	     entry = entry->next)
		if (entry->name[0] != '.')
			ON(1, "paxosctl snapshot show " DIRECTORY "/%s", entry->name);
	shown = run(NULL, NODE(1), "paxosctl snapshot show " DIRECTORY "/latest");
	CHECK(!shown->status);
	return strtoull(strstr(shown->out.text, "slot ") + 5, NULL, 10);
}

/* @interrupt cuts the run short at its @at-th step. Returns false if it has fewer. */
static void interrupt_everywhere(bool (*interrupt)(struct process *process, unsigned int at))
{
	uint64_t slot, good = 0;
	unsigned int at = 0;
	bool hit;

	found(1, "");
	do {
		ON(1, "paxosctl kv put -t 60s key x");
		ON(1, BACKUP " --keep 0,0,0");
		/* Two backups, the link and the lock. */
		CHECK(count_names() <= 4);
		slot = check_backups();
		CHECK(slot > good);
		good = slot;
		ON(1, "paxosctl kv put -t 60s key y");
		hit = interrupt(command_start(NODE(1), BACKUP " --keep 0,0,0"), ++at);
		slot = check_backups();
		CHECK(hit ? slot >= good : slot > good);
	} while (hit);
	CHECK(at > 8);
}

static bool cut_power_at(struct process *process, unsigned int at)
{
	struct host *host = NODE(1)->host;

	host->disk->cut_in = at;
	host->disk->cut_at_names = false;
	CHECK(process_wait(process, PATIENCE));
	host->disk->cut_in = 0;
	/* What was reported must be on the disk. */
	if (host->kernel)
		power_off(1);
	power_on(1);
	check_fine();
	return process->status;
}

SCENARIO(a_power_cut_at_any_write_leaves_a_good_backup)
{
	interrupt_everywhere(cut_power_at);
}

SCENARIO(directories_that_a_failed_run_has_made_outlast_a_power_cut)
{
	struct disk *disk;

	found(1, "");
	disk = NODE(1)->host->disk;
	for (unsigned int round = 0; round < 8; round++) {
		insist(NULL, NODE(1), "paxosctl kv put key x");
		tree_remove(NODE(1)->host, "/var/backups");
		disk_sync_all(disk);
		NODE(1)->troubled = world_now + SECOND;
		disk->caches_writes = true;
		disk->broken_until = world_now + 10 * MILLISECOND;
		CHECK(run(NULL, NODE(1), BACKUP)->status);
		task_sleep(10 * MILLISECOND);
		insist(NULL, NODE(1), BACKUP);
		power_off(1);
		CHECK(tree_find(NODE(1)->host, DIRECTORY));
		power_on(1);
	}
}

static bool kill_at(struct process *process, unsigned int at)
{
	process->stops_in = 3 * at;
	if (process_wait(process, 2 * SECOND))
		return process->status;
	process_signal(process, SIGKILL);
	return process_wait(process, PATIENCE);
}

SCENARIO(a_killed_run_leaves_a_good_backup)
{
	interrupt_everywhere(kill_at);
}

SCENARIO(without_a_quorum_or_an_agent_nothing_is_replaced)
{
	uint64_t good;

	found(3, "");
	ON(1, "paxosctl kv put key x");
	ON(1, BACKUP);
	good = check_backups();
	ON(1, "paxosctl kv put key y");
	power_off(2);
	power_off(3);
	REFUSED(2, "no backup was taken", 1, BACKUP);
	service_stop(NODE(1));
	CHECK(run(NULL, NODE(1), BACKUP)->status);
	CHECK(check_backups() == good && count_names() == 3);
}
