// SPDX-License-Identifier: GPL-2.0
/* A client that writes more than the log disks can take. */

#include <signal.h>
#include "admin.h"
#include "machine/disk.h"

#define STORE_DISK (24 << 20)	/* has room for snapshots of what it puts */

static void disks_limit(uint64_t rate)
{
	struct node *node;

	for_each_node(node)
		node->host->disk->rate = rate;
}

bool fault_bulk_writer(struct step *step)
{
	static const char *const commands[] = {
		"client flood 256 30000", "client import 256 30000 20 60000",
		"client import 4 200000 2 60000",
	};
	static bool runs;
	const unsigned int rate = 5000000 << pick(step, 2);
	const uint64_t duration = (2000000 + pick(step, 6000000)) * SECOND / rate;
	const char *command = commands[pick(step, settings.capacity < STORE_DISK ? 1 : COUNT(commands))];
	struct node *node = node_pick(step, VOTER, NULL);
	struct process *writer;

	if (runs || !node || !node->host->kernel)
		return false;
	runs = true;
	settings.imported |= command != commands[0];
	narrate("all disks write %u MB/s for %.3f s, while host%u runs: %s", rate / 1000000,
		(double)duration / SECOND, NUMBER(node), command);
	disks_limit(rate);
	writer = command_start(node, command);
	task_sleep(duration);
	process_signal(writer, SIGKILL);
	disks_limit(0);
	runs = false;
	return true;
}
