// SPDX-License-Identifier: GPL-2.0
/*
 * Copies of members, with the key and the cluster id of the original, on the same network.
 * Host 3 + N, at 10.77.0.1N, is the copy of host N.
 */

#include "machine/firewall.h"
#include "members.h"

/* Only its own address is new in its file. */
static void copy_of(unsigned int host)
{
	node_clone(NODE(host + 3), NODE(host), true);
	set_address(host + 3, host + 10);
	edit_address(host + 3, host, host + 10);
}

static bool has_called_the_original(unsigned int copy)
{
	return firewall.tried[copy][1] || firewall.tried[copy][2] || firewall.tried[copy][3];
}

static void original_works(void)
{
	for (unsigned int host = 1; host <= 3; host++) {
		INSIST(host, "paxosctl propose production");
		CHECK(NODE(host)->agent);
	}
	check_same_logs();
	CHECK(!strstr(look(NODE(1), "paxosctl log")->out.text, "TEST"));
}

/* Not even while members of the copy are down, and those in its log would answer. */
static void copy_runs_with_its_own_addresses(void)
{
	unsigned int host;

	settings.manual = true;
	found(3, "");
	original_works();
	task_sleep(2 * SECOND);
	for (host = 1; host <= 3; host++)
		power_off(host);
	for (host = 1; host <= 3; host++) {
		copy_of(host);
		edit_address(host + 3, host % 3 + 1, host % 3 + 11);
		edit_address(host + 3, (host + 1) % 3 + 1, (host + 1) % 3 + 11);
	}
	for (host = 1; host <= 3; host++)
		power_on(host);
	power_on(4);
	power_on(6);
	INSIST(4, "paxosctl propose TEST");
	for (unsigned int values = 0; values < 30; values++)
		INSIST(6, "paxosctl propose TEST");
	task_sleep(4 * SECOND);
	service_stop(NODE(4));
	service_stop(NODE(6));
	node_reboot(NODE(4));
	node_reboot(NODE(6));
	CHECK(firewall.tried[4][5] && !has_called_the_original(4) && !has_called_the_original(6));
	original_works();
}

SCENARIO(a_copy_never_contacts_the_original_and_gets_its_own_key_and_cluster_id)
{
	copy_runs_with_its_own_addresses();
	ON(4, "paxosctl recover --yes --copy -c " CONFIG);
	CHECK(!strstr(tree_read(&hosts[4], CONFIG), config_get(NODE(1), "Cluster")));
	CHECK(!strstr(tree_read(&hosts[4], CONFIG), config_get(NODE(1), "Key")));
	service_start(NODE(4));
	INSIST(4, "paxosctl propose TEST-alone");
	CHECK(state(4, "voters") == 1);
	service_stop(NODE(4));
	CHECK(!has_called_the_original(4));
	check_reboots();
}

/* This one has written more than member 3, and has been started more often. */
SCENARIO(a_second_instance_neither_displaces_nor_mutes_a_member)
{
	copy_runs_with_its_own_addresses();
	edit_address(6, 11, 1);
	edit_address(6, 12, 2);
	start_agent(6);
	allow_divergence(6);
	for (unsigned int host = 1; host <= 2; host++) {
		UNTIL(logged(host, "second host at 10.77.0.13:7401 claims to be member 3"));
		CHECK(dropped(host, "elsewhere") && knows_address(host, 3));
		UNTIL(hears_member(host, 3));
	}
	CHECK(is(6, "wait", "witness"));
	UNTIL(ends_with(look(NODE(1), "paxosctl status --check"), 1, "a second host at 10.77.0.13"));
	/* Member 1 can tell that it has run with a copy of member 1. */
	power_off(2);
	power_off(3);
	task_sleep(5 * SECOND);
	CHECK(knows_address(1, 3));
	power_off(6);
	/* Nothing that it said was kept, either. */
	power_on(2);
	power_on(3);
	original_works();
	check_fine();
}

/* Only the agent was stopped on the old machine, so its kernel still answers. */
SCENARIO(a_member_moves_to_a_new_machine_while_the_old_one_is_up)
{
	settings.manual = true;
	/* An election would leave the copy behind the original. */
	found_without_elections(3);
	ON(1, "paxosctl propose before");
	task_sleep(2 * SECOND);
	kill_agent(3);
	copy_of(3);
	start_agent(6);
	/* Member 2 must not choose another host than member 1, even without a link. */
	cut(2, 3, TRAFFIC_ALL);
	task_sleep(7 * SECOND);
	CHECK(is(6, "state", "running") && knows_address(1, 3) && knows_address(2, 3));
	cut(2, 3, 0);
	ON(3, "paxosctl group del 1");
	UNTIL(knows_address(1, 13) && is(6, "wait", "none") && hears_member(1, 3));
	INSIST(1, "paxosctl member move 3 10.77.0.13:7400");
	UNTIL(state(6, "epoch") == 3);
	power_off(2);
	INSIST(1, "paxosctl propose with-its-vote");

	/* The old machine starts with its outdated disk and epoch while the new one is down. */
	power_off(6);
	agent_refuses(3, "went back in time");
	CHECK(knows_address(1, 3));
	power_on(6);
	INSIST(1, "paxosctl propose with-its-vote-again");
	CHECK(knows_address(1, 13));
	UNTIL(hears_member(1, 3));
}

/* Member 1 hears the original and member 2 the copy, so two quorums need not overlap. */
SCENARIO(two_hosts_that_both_take_part_as_one_member_are_stopped)
{
	found_without_elections(3);
	power_off(2);
	power_off(3);
	copy_of(3);
	NODE(3)->wounded = true;
	edit_address(2, 3, 13);
	start_agent(3);
	start_agent(6);
	power_on(2);
	UNTIL(logged(6, "another host takes part as member 3") && logged(3, "another host takes part as member 3"));
	campaign(1);
	INSIST(2, "paxosctl propose without-either");
}
