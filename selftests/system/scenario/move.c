// SPDX-License-Identifier: GPL-2.0
/* Members get other addresses: through the log, or before the log and the files know. */

#include "members.h"

#define MOVE "paxosctl member move "

SCENARIO(a_wrong_move_is_refused_with_a_reason)
{
	found_without_elections(3);
	REFUSED(1, "member 1 leads: hand the lead over", 1, MOVE "1 10.77.0.11:7400");
	REFUSED(1, "member 2 has that address", 1, MOVE "3 10.77.0.2:7400");
	REFUSED(1, "there is no member 9", 1, MOVE "9 10.77.0.9:7400");
	ON(1, MOVE "3 10.77.0.3:7400");
	REFUSED(1, "member 2 has that address", 2, MOVE "3 10.77.0.2:7400 -t 60s");
	CHECK(state(1, "epoch") == 2);
}

/* Its agent and its group have ended meanwhile. */
static void third_moves(unsigned int from, unsigned int to)
{
	kill_agent(3);
	ON(3, "paxosctl group del 1");
	set_address(3, to);
	edit_address(3, from, to);
	ON(1, MOVE "3 10.77.0.%u:7400", to);
	start_agent(3);
}

SCENARIO(a_member_moves_and_the_others_follow)
{
	struct load load = { 2 };
	unsigned int host;

	found_without_elections(3);
	fill(1, 50, 100);
	third_moves(3, 33);
	UNTIL(state(3, "epoch") == 3);
	for (host = 1; host <= 2; host++)
		UNTIL(knows_address(host, 33) && hears_member(host, 3) && hears_member(3, host));
	power_off(2);
	fill(3, 1, 100);
	check_same_logs();
	power_on(2);
	check_same_logs();

	/* After a reboot, only the log tells the others. */
	for (host = 1; host <= 3; host++)
		power_off(host);
	CHECK(strstr(tree_read(&hosts[1], CONFIG), "10.77.0.3:"));
	for (host = 1; host <= 3; host++)
		power_on(host);
	campaign(3);
	UNTIL(knows_address(1, 33));
	fill(1, 1, 100);
	check_same_logs();

	campaign(1);
	load_begin(&load);
	third_moves(33, 3);
	UNTIL(state(3, "epoch") == 4);
	load_end(&load);
	check_same_logs();
	check_reboots();
}

SCENARIO(two_hosts_that_are_renumbered_at_once_find_each_other)
{
	unsigned int host;

	found(3, "");
	set_address(2, 22);
	set_address(3, 33);
	UNTIL(knows_address(2, 33) && knows_address(3, 22) && hears_member(2, 3) && hears_member(3, 2));

	/* A move records the address that roaming has found. */
	INSIST(1, MOVE "3 10.77.0.33:7400");
	CHECK(state(1, "epoch") == 3);
	INSIST(1, MOVE "3 10.77.0.33:7400");
	INSIST(1, MOVE "2 10.77.0.22:7400");
	fill(1, 1, 100);
	check_same_logs();

	/* Each file is right only about its own host, and nobody can introduce them. */
	task_sleep(2 * SECOND);
	for (host = 1; host <= 3; host++)
		power_off(host);
	edit_address(2, 2, 22);
	edit_address(3, 3, 33);
	power_on(2);
	power_on(3);
	campaign(2);
	UNTIL(hears_member(2, 3));
	power_on(1);
	check_reboots();
}

/* Host 2 stays where it was; host 3 roams, and host 1 does not follow. */
SCENARIO(roaming_no_keeps_to_configured_addresses)
{
	found(3, "Roaming = no\n");
	kill_agent(3);
	config_set(NODE(3), "Roaming", NULL);
	start_agent(3);
	set_address(2, 22);
	set_address(3, 33);
	UNTIL(knows_address(3, 33));
	task_sleep(4 * SECOND);
	CHECK(knows_address(2, 2) && knows_address(1, 3));
	ON(1, "paxosctl group set 1 -m 3,10.77.0.33:7400");
	campaign(1);
}

/* The agent has read the old file, and waits for its disk. Its next start reads the new one. */
SCENARIO(a_host_is_renumbered_while_its_agent_starts)
{
	found(3, "");
	power_off(3);
	hosts[3].disk->frozen_until = world_now + 20 * SECOND;
	node_switch_on(NODE(3));
	task_sleep(SECOND);
	NODE(3)->troubled = world_now;
	NODE(3)->renumbered = true;
	set_address(3, 33);
	edit_address(3, 3, 33);
	UNTIL(logged(3, "10.77.0.3:7400, which is not an address of this host"));
	INSIST(3, MOVE "3 10.77.0.33:7400");
	NODE(3)->renumbered = false;
	fill(3, 1, 100);
	check_same_logs();
}
