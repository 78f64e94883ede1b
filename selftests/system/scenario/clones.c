// SPDX-License-Identifier: GPL-2.0
/* Clones with the addresses of their originals. Host 3 + N is the clone of host N. */

#include "scenario.h"

#define RESUME	"paxosctl resume -c " CONFIG

static void settle(void)
{
	settings.one_file = true;
	found(3, "");
	fill(1, 20, 100);
	task_sleep(5 * SECOND);
}

static void clone_of(unsigned int host, bool same_machine)
{
	node_clone(NODE(host + 3), NODE(host), same_machine);
	NODE(host)->wounded = true;
}

static void gets_the_traffic(unsigned int host)
{
	static unsigned int turn;

	narrate("host%u gets the traffic for its address", host);
	network.precedence[host] = ++turn;
}

static void nobody_says_fine(unsigned int seconds)
{
	unsigned int host;

	for (; seconds; seconds--) {
		for (host = 1; host <= 2; host++) {
			CHECK(look(NODE(host), "paxosctl status --check")->status);
			CHECK(!strstr(look(NODE(host), "paxosctl health")->out.text, "fine"));
		}
		task_sleep(SECOND);
	}
}

/* Every original votes, and has every acknowledged value. */
static void ends_well(void)
{
	task_sleep(5 * SECOND);
	check_fine();
	cluster_reboot_in_turn(&calm);
	check_logs();
}

static void original_stays(bool same_machine)
{
	uint64_t epoch;

	settle();
	epoch = state(1, "epoch");
	clone_of(3, same_machine);
	fill(1, 5, 100);
	task_sleep(SECOND);
	gets_the_traffic(6);
	node_switch_on(NODE(6));
	task_sleep(15 * SECOND);
	fill(1, 5, 100);
	nobody_says_fine(10);
	node_unclone(NODE(6));
	ends_well();
	CHECK(state(1, "epoch") == epoch);
}

SCENARIO(a_clone_on_another_machine_does_not_evict_its_original)
{
	original_stays(false);
}

SCENARIO(nor_does_one_with_the_same_firmware_id)
{
	original_stays(true);
}

/* Whoever gets the traffic, the host that has the id keeps it. */
static void take_turns(void)
{
	uint64_t epoch = 0;
	unsigned int i;

	for (i = 0; i < 8; i++) {
		if (i == 4)
			epoch = state(1, "epoch");
		gets_the_traffic(i % 2 ? 6 : 3);
		task_sleep(12 * SECOND);
		fill(1, 2, 100);
		if (i >= 4)
			nobody_says_fine(3);
	}
	CHECK(state(1, "epoch") == epoch);
}

static void original_returns(bool same_machine)
{
	settle();
	power_off(3);
	clone_of(3, same_machine);
	power_on(6);
	task_sleep(15 * SECOND);
	fill(1, 5, 100);
	check_log(6);
	node_switch_on(NODE(3));
	take_turns();
	if (!same_machine)
		REFUSED(1, "cannot be undone", 3, RESUME " --yes");
	node_unclone(NODE(6));
	ends_well();
}

SCENARIO(an_original_that_was_down_returns_once_its_successor_is_off)
{
	original_returns(false);
}

SCENARIO(and_once_a_clone_that_voted_in_its_place_is_off)
{
	original_returns(true);
}

/* The original then has a cause of its own to start over, before it hears of the clone. */
static void clone_dies_as_a_learner(void)
{
	power_off(3);
	clone_of(3, false);
	cut(1, 6, TRAFFIC_KERNEL);
	cut(2, 6, TRAFFIC_KERNEL);
	power_on(6);
	UNTIL(logged(6, "this host is generation"));
	node_unclone(NODE(6));
	hosts[3].product++;
	power_on(3);
	UNTIL(logged(3, "this host is generation"));
}

SCENARIO(a_voter_votes_again_after_a_clone_that_was_never_promoted)
{
	settle();
	clone_dies_as_a_learner();
	ends_well();
	CHECK(state(1, "voters") == 3);
}

SCENARIO(but_a_demoted_member_does_not)
{
	settle();
	ON(1, "paxosctl member demote 3");
	task_sleep(SECOND);
	clone_dies_as_a_learner();
	task_sleep(15 * SECOND);
	CHECK(state(1, "voters") == 2);
}

/* Nothing is written meanwhile, so the clone lacks nothing. */
static void start_a_twin(void)
{
	settle();
	clone_of(3, true);
	gets_the_traffic(6);
	power_on(6);
	task_sleep(10 * SECOND);
	nobody_says_fine(5);
}

SCENARIO(a_running_original_returns_after_its_clone_has_voted)
{
	start_a_twin();
	fill(1, 5, 100);
	node_unclone(NODE(6));
	ends_well();
	CHECK(logged(3, "this host is generation") && !NODE(3)->started_over);
}

SCENARIO(its_heartbeats_count_again_after_a_clone_that_has_not)
{
	start_a_twin();
	node_unclone(NODE(6));
	ends_well();
}

SCENARIO(two_hosts_that_take_turns_do_not_displace_each_other_for_ever)
{
	start_a_twin();
	take_turns();
	node_unclone(NODE(6));
	ends_well();
}

SCENARIO(a_host_that_was_replaced_at_another_address_stays_out)
{
	char *text;

	settle();
	cut(1, 3, TRAFFIC_ALL);
	cut(2, 3, TRAFFIC_ALL);
	node_clone(NODE(6), NODE(3), false);
	node_renumber(NODE(6));
	text = tree_read(&hosts[6], CONFIG);
	strstr(text, "10.77.0.3")[8] = node_address(NODE(6))[8];
	config_write(NODE(6), text);
	power_on(6);
	UNTIL(logged(1, "member 3 * is now a voter"));
	power_off(6);
	NODE(3)->wounded = true;
	cut(1, 3, 0);
	cut(2, 3, 0);
	UNTIL(NODE(3)->refused);
	CHECK(logged(3, "paxosctl rejoin") && logged(3, "at another address"));
}

static void isolate(unsigned int clone, enum traffic traffic)
{
	unsigned int host;

	for (host = 1; host <= 3; host++)
		cut(host, clone, traffic);
}

/* The clones work in a network of their own, and get ahead. That of host 1 is then off. */
static void drill(void)
{
	unsigned int host;

	settle();
	for (host = 1; host <= 3; host++) {
		clone_of(host, true);
		isolate(host + 3, TRAFFIC_ALL);
		node_switch_on(NODE(host + 3));
	}
	insist(NULL, NODE(4), "paxosctl health");
	ON(4, "paxosctl bench put -n 150 -p 1");
	task_sleep(3 * SECOND);
	fill(1, 5, 100);
	ON(1, "paxosctl kv put key production");
	node_unclone(NODE(4));
}

static void production_is_whole(void)
{
	unsigned int host;

	ends_well();
	for (host = 1; host <= 3; host++) {
		REFUSED(0, "production", host, "paxosctl kv get key");
		CHECK(!tree_has(&hosts[host], STATE, "resumed"));
	}
	CHECK(!NODE(1)->started_over && !NODE(2)->started_over);
}

SCENARIO(a_clone_that_has_run_ahead_stops_nobody_while_its_original_runs)
{
	unsigned int i;

	drill();
	node_unclone(NODE(5));
	isolate(6, 0);
	for (i = 0; i < 6; i++) {
		task_sleep(5 * SECOND);
		gets_the_traffic(i % 2 ? 3 : 6);
		fill(1, 40, 100);
		nobody_says_fine(1);
	}
	node_unclone(NODE(6));
	production_is_whole();
}

static void resume(unsigned int host)
{
	service_stop(NODE(host));
	REFUSED(0, "resumes", host, RESUME " --yes");
	REFUSED(0, "nothing to undo", host, RESUME " --yes");
	service_start(NODE(host));
}

/* With its original off, the clone looks like a member that has restarted. */
static void majority_is_stopped(void)
{
	drill();
	node_unclone(NODE(5));
	power_off(3);
	task_sleep(5 * SECOND);
	isolate(6, 0);
	UNTIL(NODE(1)->refused && NODE(2)->refused);
	CHECK(logged(1, "paxosctl resume -c " CONFIG) && shows(1, "paxosctl resume"));
	CHECK(!logged(1, "[Ee]mpty"));
}

SCENARIO(resume_undoes_the_stop_by_a_clone_that_has_run_ahead)
{
	majority_is_stopped();
	REFUSED(1, "--yes", 1, RESUME);
	/* Too early. */
	resume(1);
	UNTIL(NODE(1)->refused);
	node_unclone(NODE(6));
	node_reboot(NODE(2));
	UNTIL(NODE(2)->refused);
	resume(1);
	resume(2);
	node_switch_on(NODE(3));
	production_is_whole();
	CHECK(!NODE(3)->started_over);
	REFUSED(0, "nothing to undo", 1, RESUME);
}

SCENARIO(resume_survives_a_power_cut_at_any_point)
{
	unsigned int at;

	majority_is_stopped();
	node_unclone(NODE(6));
	service_stop(NODE(1));
	for (at = 1; !hosts[1].disk->cut_in; at++) {
		hosts[1].disk->cut_in = at;
		run(NULL, NODE(1), RESUME " --yes");
		node_await_power(NODE(1));
	}
	hosts[1].disk->cut_in = 0;
	service_start(NODE(1));
	resume(2);
	node_switch_on(NODE(3));
	production_is_whole();
}

/* Host 2 has heard the clones of both others, and so stops their originals. */
SCENARIO(resume_makes_a_running_member_forget_what_clones_have_said)
{
	unsigned int host;

	settle();
	for (host = 1; host <= 3; host += 2) {
		power_off(host);
		clone_of(host, true);
		node_switch_on(NODE(host + 3));
	}
	insist(NULL, NODE(2), "paxosctl kv put key production");
	task_sleep(3 * SECOND);
	for (host = 1; host <= 3; host += 2) {
		node_unclone(NODE(host + 3));
		node_switch_on(NODE(host));
	}
	UNTIL(shows(1, "rejoining: * paxosctl resume") && shows(2, "member 3 went back"));
	resume(2);
	resume(1);
	resume(3);
	production_is_whole();
}

/* To the member that has resumed, a majority of clones looks like its cluster. */
SCENARIO(autoreplace_leaves_a_resumed_state_alone)
{
	drill();
	power_off(2);
	power_off(3);
	task_sleep(5 * SECOND);
	isolate(5, 0);
	isolate(6, 0);
	UNTIL(NODE(1)->refused);
	resume(1);
	task_sleep(30 * SECOND);
	CHECK(NODE(1)->refused && !NODE(1)->started_over);
}
