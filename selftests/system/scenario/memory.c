// SPDX-License-Identifier: GPL-2.0
/* Snapshots with memory: see OLDER COPIES in paxosd(8). */

#include <stdlib.h>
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

/* The others reboot after the snapshot, and the network of host 3 is @down for so long after the revert. */
static void revert_among_strangers(uint64_t down)
{
	struct snapshot *snapshot;

	hosts[3].revertible = true;
	found(3, "");
	task_sleep(draw(4 * SECOND));
	snapshot = node_snapshot(NODE(3));
	power_off(1);
	power_off(2);
	power_on(1);
	power_on(2);
	check_fine();
	ON(3, "paxosctl kv put later x");
	task_sleep(SECOND);
	host_isolate(&hosts[3], 1);
	node_resume(NODE(3), snapshot, false);
	NODE(3)->wounded = true;
	task_sleep(down);
	host_isolate(&hosts[3], -1);
	UNTIL(NODE(3)->renewed || NODE(3)->refused);
}

SCENARIO(it_returns_though_the_others_have_restarted)
{
	revert_among_strangers(3 * SECOND / 2);
	CHECK(NODE(3)->renewed);
	check_fine();
}

SCENARIO(and_though_they_had_just_restarted_before_the_snapshot)
{
	struct snapshot *snapshot;

	hosts[3].revertible = true;
	found(3, "");
	for (unsigned int host = 1; host <= 2; host++) {
		service_stop(NODE(host));
		ON(host, "paxosctl group del 1");
		service_start(NODE(host));
	}
	task_sleep(SECOND / 2);
	snapshot = node_snapshot(NODE(3));
	insist(NULL, NODE(3), "paxosctl kv put later x");
	task_sleep(10 * SECOND);
	host_isolate(&hosts[3], 1);
	node_resume(NODE(3), snapshot, false);
	NODE(3)->wounded = true;
	task_sleep(6 * SECOND);
	host_isolate(&hosts[3], -1);
	UNTIL(NODE(3)->renewed || NODE(3)->refused);
	CHECK(NODE(3)->renewed);
}

SCENARIO(distant_members_stop_asking_a_new_life_in_a_hurry)
{
	const char *asked;

	network.delay = 200 * MILLISECOND;
	found(3, "");
	power_off(2);
	power_on(2);
	task_sleep(60 * SECOND);
	asked = strstr(look(NODE(2), "paxosctl -j stats -g 1")->out.text, "\"witness-out\":");
	/* twenty times at first, and then every two seconds */
	CHECK(atoi(strchr(asked, ':') + 1) < 150);
}

/* It has lost no vote, so it stays. But its heartbeats are older than ones that were heard. */
SCENARIO(an_agent_from_before_a_restart_is_heard_again)
{
	struct snapshot *snapshot;

	hosts[3].revertible = true;
	found(3, "");
	task_sleep(5 * SECOND);
	snapshot = node_snapshot(NODE(3));
	service_stop(NODE(3));
	service_start(NODE(3));
	task_sleep(SECOND);
	node_resume(NODE(3), snapshot, false);
	task_sleep(10 * SECOND);
	CHECK(!NODE(3)->renewed);
	check_fine();
}

/* The log still has the addresses of the former network. */
SCENARIO(so_does_a_later_generation_after_all_hosts_have_moved)
{
	struct snapshot *snapshot;

	hosts[3].revertible = true;
	found(3, "");
	node_rejoin(&calm, NODE(3));
	check_fine();
	runbook_new_network(&calm);
	snapshot = node_snapshot(NODE(3));
	ON(3, "paxosctl kv put later x");
	task_sleep(2 * SECOND);
	node_resume(NODE(3), snapshot, false);
	NODE(3)->wounded = true;
	NODE(3)->renewed = false;
	UNTIL(NODE(3)->renewed || NODE(3)->refused);
	CHECK(NODE(3)->renewed);
}

/* The leader boots with a file that has its former address, and has yet to hear it. */
SCENARIO(and_a_member_that_has_moved_by_itself)
{
	struct snapshot *snapshot;

	hosts[3].revertible = true;
	found(3, "");
	node_renumber(NODE(3));
	NODE(3)->renumbered = true;
	config_derive(NODE(3), NODE(3));
	insist(NULL, NODE(3), "paxosctl member move 3 %s:7400", node_address(NODE(3)));
	node_reload(&calm, NODE(3));
	NODE(3)->renumbered = false;
	check_fine();
	snapshot = node_snapshot(NODE(3));
	ON(3, "paxosctl kv put later x");
	task_sleep(2 * SECOND);
	NODE(3)->wounded = true;
	host_isolate(&hosts[3], 1);
	node_reboot(NODE(1));
	lead(1);
	node_resume(NODE(3), snapshot, false);
	host_isolate(&hosts[3], -1);
	UNTIL(NODE(3)->renewed || NODE(3)->refused);
	CHECK(NODE(3)->renewed);
}

SCENARIO(but_after_a_silence_it_asks_for_a_person)
{
	revert_among_strangers(6 * SECOND);
	CHECK(NODE(3)->refused && strstr(NODE(3)->last_words, "paxosctl rejoin"));
}
