// SPDX-License-Identifier: GPL-2.0
/* Snapshots with memory: see that section of paxosd(8). */

#include "machine/snapshot.h"
#include "scenario.h"

/* With its network down, the put gets the number of one that is in the log. */
static void revert_and_put(unsigned int host, bool generation_id)
{
	struct snapshot *snapshot;
	struct process *put;

	hosts[host].revertible = true;
	found(3, "");
	ON(host, "paxosctl kv put before x");
	snapshot = node_snapshot(NODE(host));
	ON(host, "paxosctl kv put first x");
	task_sleep(2 * SECOND);
	host_isolate(&hosts[host], 1);
	node_resume(NODE(host), snapshot, false);
	if (generation_id)
		host_fork(&hosts[host]);
	NODE(host)->wounded = true;
	put = command_start(NODE(host), "paxosctl kv put second x");
	task_sleep(SECOND / 10);
	host_isolate(&hosts[host], -1);
	CHECK(process_wait(put, PATIENCE));
	if (!put->status)
		ON(2, "paxosctl kv get second");
	UNTIL(NODE(host)->renewed);
	check_fine();
	ON(host, "paxosctl kv get first");
}

SCENARIO(a_reverted_follower_takes_no_earlier_answer_and_returns)
{
	revert_and_put(3, false);
}

SCENARIO(so_does_a_leader_with_a_generation_id)
{
	revert_and_put(1, true);
}
