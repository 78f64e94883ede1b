// SPDX-License-Identifier: GPL-2.0
/* Hosts that leave, and what they may do afterwards. */

#include "machine/disk.h"
#include "scenario.h"

#define LEAVE	"paxosctl leave --yes -c " CONFIG
#define SETUP	"paxosd setup " CONFIG

static char *first_file;

static void begin(unsigned int count)
{
	settings.one_file = true;
	found(count, "");
	fill(1, 10, 100);
	first_file = tree_read(&hosts[1], CONFIG);
}

static bool has_log(unsigned int host)
{
	return tree_has(&hosts[host], STATE, "*.wal");
}

/* It stays on, and keeps its files. */
static void forget(unsigned int host)
{
	NODE(host)->role = SPARE;
	NODE(host)->wounded = true;
}

/* As the manual of version 1.6 says. */
static void leave_by_hand(unsigned int host)
{
	NODE(host)->role = LEAVING;
	insist(NULL, NODE(4), "paxosctl member remove %u", host);
	UNTIL(logged(host, "That is this host"));
	service_stop(NODE(host));
	insist(NULL, NODE(4), "paxosctl health");
	ON(host, "paxosctl group del 1");
	node_wipe(NODE(host));
	forget(host);
}

static void leave_by_command(unsigned int host)
{
	node_leave(&calm, NODE(host));
	forget(host);
}

static void set_up_with_current_file(unsigned int host, unsigned int id)
{
	node_switch_on(NODE(host));
	NODE(host)->role = VOTER;
	NODE(host)->id = id;
	config_derive(NODE(host), NODE(1));
	node_set_up(&calm, NODE(host));
}

/* The cluster moves from hosts 1 and 2 to hosts 3 and 4. */
static void move_away(void (*leave)(unsigned int host))
{
	begin(2);
	set_up_with_current_file(3, 3);
	set_up_with_current_file(4, 4);
	check_fine();
	leave(1);
	leave(2);
	check_fine();
}

/* A playbook that ignores errors, on hosts where version 1.6 has run it before. */
static void run_first_playbook(void)
{
	for (unsigned int host = 1; host <= 2; host++) {
		config_write(NODE(host), first_file);
		run(NULL, NODE(host), SETUP);
		tree_write(&hosts[host], STATE "/setup", "");
		service_start(NODE(host));
	}
	task_sleep(15 * SECOND);
}

SCENARIO(an_outdated_playbook_founds_nothing)
{
	move_away(leave_by_hand);
	run_first_playbook();
	CHECK(!has_log(1) && !has_log(2));
	CHECK(shows(1, "joining: this host was once removed from this cluster"));
	REFUSED(1, "never founds it again", 1, SETUP);
	/* The current file brings one back under a new id, and the other under its own. */
	service_stop(NODE(2));
	set_up_with_current_file(2, 5);
	node_await_vote(NODE(2));
	service_stop(NODE(1));
	set_up_with_current_file(1, 1);
	UNTIL(shows(1, "member 1 was removed*paxosctl member add"));
	insist(NULL, NODE(4), "paxosctl member add 1 10.77.0.1:7400");
	check_fine();
	check_logs();
	/* The record must not be taken for a second removal. */
	service_stop(NODE(1));
	node_reboot(NODE(1));
	REFUSED(1, "member 1 is still in the group", 1, LEAVE);
	CHECK(has_log(1));
}

SCENARIO(a_host_that_has_left_founds_only_other_clusters)
{
	move_away(leave_by_command);
	/* One host with a record is enough. */
	tree_remove(&hosts[2], "/var/lib/paxos");
	run_first_playbook();
	CHECK(!has_log(1) && !has_log(2));
	leave_by_command(1);
	*strstr(first_file, "[Member]\nId = 2") = '\0';
	config_write(NODE(1), first_file);
	REFUSED(1, "never founds it again", 1, "paxosd setup --alone " CONFIG);
	config_set(NODE(1), "Cluster", "0123456789abcdef0123456789abcdef");
	ON(1, "paxosd setup --alone " CONFIG);
	service_start(NODE(1));
	insist(NULL, NODE(1), "paxosctl kv put new cluster");
	config_write(NODE(1), first_file);
	REFUSED(1, "has another Cluster", 1, LEAVE);
}

SCENARIO(setup_notices_a_second_history)
{
	move_away(leave_by_hand);
	tree_remove(&hosts[1], "/var/lib/paxos");
	tree_remove(&hosts[2], "/var/lib/paxos");
	run_first_playbook();
	insist(NULL, NODE(1), "paxosctl kv put second history");
	NODE(1)->role = LEAVING;
	config_derive(NODE(1), NODE(4));
	REFUSED(1, "two histories: this host's has the voters 1 2, and another has 3 4", 1, SETUP);
	/* The manual's way out. */
	for (unsigned int host = 1; host <= 2; host++) {
		NODE(host)->role = LEAVING;
		config_derive(NODE(host), NODE(4));
		service_stop(NODE(host));
		ON(host, "paxosctl group del 1");
		ON(host, LEAVE);
		forget(host);
	}
	run_first_playbook();
	CHECK(!has_log(1) && !has_log(2));
	check_fine();
}

SCENARIO(leave_asks_and_refuses)
{
	begin(3);
	REFUSED(1, "voters: 1 2. With 2 of them up, the group survives 0 failures", 3, "paxosctl leave -c " CONFIG);
	ON(3, "paxosctl kv put --reserved dlm/failover/web/owner/0 3");
	REFUSED(1, "disable --now paxos-failover@web", 3, LEAVE);
	power_off(1);
	insist(NULL, NODE(2), "paxosctl kv del --reserved dlm/failover/web/owner/0");
	task_sleep(3 * SECOND);
	REFUSED(1, "the quorum would be lost", 3, LEAVE);
	power_on(1);
	check_fine();
	leave_by_command(3);
	REFUSED(0, "{\"group\":1,\"member\":3,\"former\":\"\"}", 3, LEAVE " --json");
	leave_by_command(2);
	REFUSED(1, "the last voter", 1, LEAVE);
	check_fine();
}

SCENARIO(a_leader_stays_until_the_others_have_one)
{
	begin(3);
	NODE(1)->role = LEAVING;
	cut(2, 3, TRAFFIC_ALL);
	REFUSED(1, "no leader confirms its removal", 1, LEAVE);
	CHECK(shows(1, "this host was removed") && has_log(1));
	cut(2, 3, 0);
	ON(1, LEAVE);
	CHECK(!has_log(1) && !state(1, "commit"));
	forget(1);
	check_fine();
}

/* After their reboot, the others' kernels no longer know where it is. */
SCENARIO(a_host_that_was_dead_learns_of_its_removal)
{
	begin(4);
	power_off(3);
	forget(3);
	insist(NULL, NODE(1), "paxosctl member remove 3");
	power_off(4);
	forget(4);
	insist(NULL, NODE(1), "paxosctl member remove 4");
	cluster_reboot_in_turn(&calm);
	leave_by_command(3);
	node_wipe(NODE(4));
	node_switch_on(NODE(4));
	UNTIL(tree_has(&hosts[4], "/var/lib/paxos", "1.removed-*"));
}

SCENARIO(even_if_its_outdated_store_says_that_it_runs_a_service)
{
	begin(3);
	ON(3, "paxosctl kv put --reserved dlm/failover/web/owner/0 3");
	cut(1, 3, TRAFFIC_KERNEL);
	cut(2, 3, TRAFFIC_KERNEL);
	forget(3);
	insist(NULL, NODE(1), "paxosctl kv del --reserved dlm/failover/web/owner/0");
	insist(NULL, NODE(1), "paxosctl member remove 3");
	UNTIL(!state(3, "leader"));
	leave_by_command(3);
}

SCENARIO(or_is_told_to_look_for_members_that_have_moved)
{
	begin(3);
	power_off(3);
	forget(3);
	insist(NULL, NODE(1), "paxosctl member remove 3");
	CHECK(runbook_new_network(&calm));
	leave_by_command(3);
}

/* A host that has been replaced must not take its successor out. */
SCENARIO(a_replaced_host_removes_nobody)
{
	begin(3);
	forget(3);
	cut(3, 1, TRAFFIC_ALL);
	cut(3, 2, TRAFFIC_ALL);
	set_up_with_current_file(4, 3);
	check_fine();
	cut(3, 1, 0);
	cut(3, 2, 0);
	leave_by_command(3);
	REFUSED(0, "it removes no member", 3, LEAVE);
	check_fine();
}

/* Each time, the host returns under a new id, and leaves with a later power cut. */
SCENARIO(leave_survives_a_power_cut_anywhere)
{
	struct disk *disk = hosts[3].disk;
	unsigned int at;

	begin(3);
	for (at = 1;; at++) {
		NODE(3)->role = LEAVING;
		disk->cut_at_names = true;
		disk->cut_in = at;
		if (!run(NULL, NODE(3), LEAVE)->status)
			break;
		disk->cut_in = 0;
		leave_by_command(3);
		CHECK(!tree_has(&hosts[3], STATE, "*new") && !tree_has(&hosts[3], STATE, "rejoin"));
		tree_remove(&hosts[3], "/var/lib/paxos");
		set_up_with_current_file(3, 3 + at);
		node_await_vote(NODE(3));
	}
	CHECK(at > 10);
}
