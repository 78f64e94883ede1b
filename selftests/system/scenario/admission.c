// SPDX-License-Identifier: GPL-2.0
/* How hosts become members. */

#include "scenario.h"

/* A command waits for its host's power, so the administrator must never choose the one that is off. */
SCENARIO(a_host_joins_while_a_voter_is_off)
{
	unsigned int tries;

	found(3, "");
	power_off(3);
	for (tries = 0; tries < 64; tries++)
		CHECK(cluster_other(&calm, NODE(4)) != NODE(3));
	join(4);
	UNTIL(state(4, "commit"));
	power_on(3);
	check_fine();
}

static void found_with_one_file(unsigned int count)
{
	settings.one_file = true;
	found(count, "");
	fill(1, 10, 100);
}

static void set_up(unsigned int host)
{
	node_switch_on(NODE(host));
	NODE(host)->role = VOTER;
	NODE(host)->id = host;
	config_derive(NODE(host), NODE(1));
	node_set_up(&calm, NODE(host));
}

/* It keeps its file. */
static void reinstall(unsigned int host)
{
	service_stop(NODE(host));
	NODE(host)->wounded = true;
	node_reboot(NODE(host));
	node_wipe(NODE(host));
}

static void stays_without_log(unsigned int host, const char *pattern)
{
	task_sleep(20 * SECOND);
	CHECK(!tree_has(&hosts[host], STATE, "*.wal"));
	CHECK(shows(host, pattern));
}

SCENARIO(one_command_founds_adds_and_brings_back)
{
	found_with_one_file(3);
	CHECK(is(1, "lifecycle", "running"));
	REFUSED(0, "unchanged", 1, "paxosd setup " CONFIG);
	set_up(4);
	set_up(5);
	/* Its kernel still runs. */
	service_stop(NODE(2));
	node_wipe(NODE(2));
	set_up(2);
	UNTIL(is(2, "lifecycle", "joining"));
	REFUSED(1, "has no log, and does not vote", 2, "paxosctl status --check");
	check_fine();
	cluster_reboot_in_turn(&calm);
	check_logs();
}

/* Meanwhile the two others are all the voters that there are. */
SCENARIO(no_host_is_fine_until_a_replacement_votes)
{
	unsigned int all_clears;

	settings.one_file = true;
	found(3, "Window = 16\nLogSize = 32\nTransferRate = 1M\n");
	fill(1, 300, 30000);
	reinstall(3);
	task_sleep(3 * SECOND);
	all_clears = logged(1, "full redundancy again");
	set_up(3);
	for (unsigned int host = 1, fine = 0; fine < 3; host = host % 3 + 1) {
		const struct process *check = look(NODE(host), "paxosctl status --check");

		CHECK(check->status || strstr(check->out.text, "3 of 3 up"));
		CHECK(world_now < 2 * PATIENCE);
		fine = check->status ? 0 : fine + 1;
		task_sleep(20 * MILLISECOND);
	}
	CHECK(logged(1, "member 3 is catching up, and does not vote yet"));
	/* Neither a false all-clear nor a false alarm, while the agents were not yet acquainted. */
	CHECK(logged(1, "full redundancy again") == all_clears && !logged(1, "of the packets"));
	ON(1, "paxosctl member demote 3");
	UNTIL(!look(NODE(1), "paxosctl status --check")->status);
}

/* Four voters survive no more failures than three. */
SCENARIO(a_fifth_voter_is_awaited_but_a_fourth_is_not)
{
	settings.one_file = true;
	found(3, "Window = 16\nLogSize = 32\nTransferRate = 1M\n");
	fill(1, 300, 30000);
	for (unsigned int host = 4; host <= 5; host++) {
		set_up(host);
		node_await_vote(NODE(host));
	}
	CHECK(!logged(1, "member 4 is catching up") && logged(1, "member 5 is catching up"));
	check_fine();
}

SCENARIO(not_even_a_reinstalled_majority_founds_again)
{
	found_with_one_file(3);
	power_off(3);
	reinstall(1);
	reinstall(2);
	set_up(1);
	set_up(2);
	stays_without_log(1, "founding: * Missing: 3 ");
	cut(3, 1, TRAFFIC_HEARTBEATS);
	cut(3, 2, TRAFFIC_HEARTBEATS);
	power_on(3);
	stays_without_log(1, "joining: * paxosctl recover on member 3");
}

/* As if no disk were mounted. */
SCENARIO(a_boot_never_founds)
{
	found_with_one_file(2);
	reinstall(1);
	reinstall(2);
	set_up(1);
	service_start(NODE(2));
	stays_without_log(2, "joining: * is its disk mounted?");
	CHECK(shows(1, "founding: * it needs paxosd setup"));
}

SCENARIO(a_kernel_that_runs_is_state)
{
	found_with_one_file(2);
	reinstall(1);
	service_stop(NODE(2));
	node_wipe(NODE(2));
	set_up(1);
	set_up(2);
	stays_without_log(1, "joining");
	CHECK(state(2, "commit") > 10);
}

SCENARIO(founders_must_have_the_same_quorums)
{
	found_with_one_file(2);
	reinstall(1);
	reinstall(2);
	config_set(NODE(2), "AcceptQuorum", "1");
	node_set_up(&calm, NODE(1));
	node_set_up(&calm, NODE(2));
	stays_without_log(1, "its file has other voters or quorums");
}

SCENARIO(a_file_with_one_member_does_not_found_again)
{
	found_with_one_file(1);
	set_up(2);
	set_up(3);
	check_fine();
	reinstall(1);
	cut(1, 2, TRAFFIC_ALL);
	cut(1, 3, TRAFFIC_ALL);
	node_set_up(&calm, NODE(1));
	stays_without_log(1, "paxosd setup --alone");
	/* Nor does the flag help once the cluster is heard. */
	cut(1, 2, TRAFFIC_TCP);
	task_sleep(5 * SECOND);
	ON(1, "paxosd setup --alone " CONFIG);
	stays_without_log(1, "joining");
	cut(1, 2, 0);
	cut(1, 3, 0);
	check_fine();
	check_logs();
}

SCENARIO(a_removed_host_stays_removed)
{
	found_with_one_file(3);
	ON(1, "paxosctl member remove 3");
	reinstall(3);
	service_start(NODE(3));
	UNTIL(NODE(3)->refused);
	set_up(3);
	stays_without_log(3, "member 3 was removed");
	CHECK(state(1, "voters") == 2);
	ON(1, "paxosctl member add 3 10.77.0.3:7400");
	check_fine();
}

SCENARIO(a_name_that_does_not_resolve_blocks_no_return)
{
	char *text;

	found_with_one_file(3);
	reinstall(2);
	text = tree_read(&hosts[2], CONFIG);
	strcpy(strstr(text, "10.77.0.3"), "db3\n");
	config_write(NODE(2), text);
	node_set_up(&calm, NODE(2));
	check_fine();
	CHECK(service_reload(NULL, NODE(2)));
	cluster_reboot_in_turn(&calm);
}

/* Only their kernels send. */
SCENARIO(former_founders_hear_the_members_that_their_file_lacks)
{
	unsigned int host;

	found_with_one_file(2);
	for (host = 3; host <= 5; host++)
		set_up(host);
	check_fine();
	for (host = 3; host <= 5; host++)
		service_stop(NODE(host));
	for (host = 1; host <= 2; host++) {
		reinstall(host);
		node_set_up(&calm, NODE(host));
	}
	stays_without_log(1, "joining");
	for (host = 3; host <= 5; host++)
		service_start(NODE(host));
	check_fine();
	check_logs();
}

/* Its kernel still has the group of one that the mistake created. */
SCENARIO(the_current_file_brings_back_a_host_that_founded_again)
{
	found_with_one_file(1);
	set_up(2);
	set_up(3);
	check_fine();
	reinstall(1);
	cut(1, 2, TRAFFIC_ALL);
	cut(1, 3, TRAFFIC_ALL);
	ON(1, "paxosd setup --alone " CONFIG);
	service_start(NODE(1));
	UNTIL(is(1, "state", "running"));
	cut(1, 2, 0);
	cut(1, 3, 0);
	UNTIL(NODE(1)->refused);
	node_wipe(NODE(1));
	set_up(1);
	check_fine();
}

/* Releases up to 1.6 left that if `paxosd join` got no answer. */
SCENARIO(a_log_that_never_had_its_generation_counts_as_none)
{
	settings.manual = true;
	found_with_one_file(3);
	NODE(3)->wounded = true;
	power_off(3);
	tree_write(&hosts[3], STATE "/needs-generation", "");
	node_switch_on(NODE(3));
	UNTIL(NODE(3)->refused);
	CHECK(strstr(NODE(3)->last_words, "run: paxosd setup"));
	CHECK(!strncmp(run(NULL, NODE(3), "paxosd setup " CONFIG)->out.text, "changed", 7));
	service_start(NODE(3));
	node_await_vote(NODE(3));
	CHECK(logged(3, "this host is generation"));
	check_logs();
}

SCENARIO(of_parallel_additions_of_one_id_only_one_succeeds)
{
	struct process *additions[4];
	unsigned int i, added = 0;
	char command[64];

	found(2, "");
	network.delay = 20 * MILLISECOND;
	for (i = 0; i < COUNT(additions); i++) {
		snprintf(command, sizeof(command), "paxosctl member add 20 10.77.0.%u", 11 + i);
		additions[i] = command_start(NODE(1 + i % 2), command);
	}
	for (i = 0; i < COUNT(additions); i++) {
		CHECK(process_wait(additions[i], PATIENCE));
		added += !additions[i]->status;
	}
	CHECK(added == 1);
	ON(1, "paxosctl member remove 20");
	cluster_reboot_in_turn(&calm);
	check_fine();
}
