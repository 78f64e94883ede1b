// SPDX-License-Identifier: GPL-2.0
/* Hosts are reinstalled in a cluster that has grown from one host, whose file lists no other. */

#include "machine/firewall.h"
#include "members.h"

#define OLDER	"/var/backups/older"
#define NEWER	"/var/backups/newer"
#define UDP	(TRAFFIC_KERNEL | TRAFFIC_HEARTBEATS)

static void grow_from_one(void)
{
	found(1, "");
	join(2);
	join(3);
	check_fine();
	ON(1, "paxosctl kv put key old");
}

static void reinstall(unsigned int host)
{
	lose_state(host);
	node_set_up(&calm, NODE(host));
	check_fine();
	NODE(host)->wounded = false;
}

SCENARIO(after_two_reinstalls_nobody_is_accused_but_an_older_copy)
{
	unsigned int host;

	grow_from_one();
	/* A disk that catches up takes fewer records for these. */
	ON(1, "paxosctl bench put -n 300 -p 1");
	reinstall(3);
	reinstall(2);
	service_stop(NODE(1));
	for (host = 2; host <= 3; host++)
		CHECK(noted_of(1, host) <= state(host, "durable"));
	power_off(1);
	start_agent(1);
	check_fine();
	for (host = 1; host <= 3; host++)
		CHECK(!logged(host, "went back in time"));

	power_off(3);
	tree_copy(&hosts[3], STATE, &hosts[3], OLDER);
	power_on(3);
	check_fine();
	ON(3, "paxosctl bench put -n 20 -p 1");
	task_sleep(2 * SECOND);
	service_stop(NODE(1));
	for (host = 1; host <= 3; host++)
		power_off(host);
	tree_copy(&hosts[3], STATE, &hosts[3], NEWER);
	tree_copy(&hosts[3], OLDER, &hosts[3], STATE);
	start_agent(1);
	config_set(NODE(3), "AutoReplace", NULL);
	agent_refuses(3, "went back in time");
	power_off(3);
	tree_copy(&hosts[3], NEWER, &hosts[3], STATE);
	power_on(2);
	power_on(3);
	check_fine();
}

/* At its new address nobody calls it, so only its log can name the others. */
static void first_moves_to_another_machine(void)
{
	grow_from_one();
	UNTIL(tree_find(&hosts[1], STATE "/machine"));
	power_off(1);
	NODE(1)->wounded = true;
	hosts[1].product++;
	set_address(1, 9);
	edit_address(1, 1, 9);
	LOGS(1, "this host is generation", power_on(1));
	check_fine();
	CHECK(!NODE(1)->started_over);
}

static void first_receives_no(enum traffic traffic)
{
	network.blocked[2][1] = traffic;
	network.blocked[3][1] = traffic;
}

static void first_founds_again(void)
{
	lose_state(1);
	first_receives_no(UDP);
	ON(1, "paxosd setup --alone " CONFIG);
	start_agent(1);
}

SCENARIO(a_second_history_does_not_start_while_either_port_is_reachable)
{
	static const enum traffic ports[] = { TRAFFIC_KERNEL, TRAFFIC_HEARTBEATS };

	first_moves_to_another_machine();
	first_founds_again();
	power_off(1);
	tree_copy(&hosts[1], STATE, &hosts[1], OLDER);
	for (unsigned int i = 0; i < COUNT(ports); i++) {
		lose_state(1);
		tree_copy(&hosts[1], OLDER, &hosts[1], STATE);
		first_receives_no(ports[i]);
		agent_refuses(1, "second history*paxosctl rejoin");
		CHECK(is(1, "state", "restoring"));
	}
}

SCENARIO(one_that_started_while_cut_off_stops_when_it_is_reached)
{
	const struct inode *rescued;
	char *bytes;

	first_moves_to_another_machine();
	first_founds_again();
	INSIST(1, "paxosctl kv put key ghost");
	first_receives_no(0);
	UNTIL(NODE(1)->refused);
	CHECK(logged(1, "second history") && !says_fine(1));
	CHECK(run(NULL, NODE(1), "paxosctl kv get -t 1s key")->status);
	CHECK(run(NULL, NODE(1), "paxosctl kv put -t 1s key later")->status);
	ON(1, "rescue /var/backups/rescued");
	rescued = tree_find(&hosts[1], "/var/backups/rescued");
	bytes = tree_read(&hosts[1], "/var/backups/rescued");
	CHECK(memmem(bytes, rescued->cached.size, "ghost", 5));

	/* It remembers that after a reboot. */
	first_receives_no(UDP);
	power_off(1);
	agent_refuses(1, "second history*paxosctl rejoin");
	first_receives_no(0);

	node_wipe(NODE(1));
	node_set_up(&calm, NODE(1));
	check_fine();
	UNTIL(has_key(1, "key", "old"));
	check_reboots();
}

SCENARIO(the_first_host_joins_again_although_the_others_have_moved)
{
	first_moves_to_another_machine();
	config_derive(NODE(1), NODE(1));
	edit_address(1, 2, 22);
	edit_address(1, 3, 33);
	lose_state(1);
	/* Its agent hears the others' heartbeats, but its kernel learns nothing. */
	first_receives_no(TRAFFIC_KERNEL);
	ON(1, "paxosd setup " CONFIG);
	start_agent(1);
	power_off(1);
	/* Roaming would not find a member that an early epoch of the log lacks. */
	first_receives_no(UDP);
	memset(firewall.tried, 0, sizeof(firewall.tried));
	power_on(1);
	UNTIL((firewall.tried[1][2] | firewall.tried[1][3]) & UDP);
	first_receives_no(0);
	check_fine();
	check_reboots();
}

/* Host 2 looks for the silent member 1 where its file says. */
SCENARIO(the_former_address_of_a_member_is_free_for_another)
{
	first_moves_to_another_machine();
	power_off(1);
	power_off(2);
	power_on(2);
	INSIST(2, "paxosctl health -t 2s");
	CHECK(knows_address(2, 1));
	INSIST(2, "paxosctl member add 4 10.77.0.1:7400");
	ON(2, "paxosctl member remove 4");
	REFUSED(1, "member 1 exists, with another address", 2, "paxosctl member add 1 10.77.0.1:7400");
	/* Nobody runs the new member, so only its promotion fails. */
	CHECK(knows_address(2, 1));
	CHECK(run(NULL, NODE(2), "paxosctl member replace --wait 1s 1 6 10.77.0.9:7400")->status);
	REFUSED(0, " 6  10.77.0.9:", 2, "paxosctl member list");
}
