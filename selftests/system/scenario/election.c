// SPDX-License-Identifier: GPL-2.0
/* A leader that can commit comes without help, and is then left alone. Host 1 leads at first. */

#include "scenario.h"

static bool all_follow(unsigned int first, unsigned int last, uint64_t ballot)
{
	for (; first <= last; first++)
		if (state(first, "ballot") != ballot || !is(first, "wait", "none"))
			return false;
	return true;
}

SCENARIO(a_stopped_agent_of_a_follower_costs_no_leader)
{
	unsigned int i;
	uint64_t ballot;

	found(5, "");
	ballot = state(1, "ballot");
	process_signal(NODE(5)->agent, SIGSTOP);
	for (i = 0; i < 5; i++) {
		ON(1, "paxosctl propose x");
		task_sleep(2 * SECOND);
	}
	process_signal(NODE(5)->agent, SIGCONT);
	task_sleep(2 * SECOND);
	CHECK(ballot && all_follow(1, 5, ballot));
}

SCENARIO(a_stopped_agent_of_the_leader_costs_one_change)
{
	uint64_t ballot;

	found(5, "");
	task_sleep(SECOND);
	process_signal(NODE(1)->agent, SIGSTOP);
	UNTIL(state(2, "leader") > 1);
	ballot = state(2, "ballot");
	fill(2, 1, 20);
	task_sleep(7 * SECOND);
	process_signal(NODE(1)->agent, SIGCONT);
	task_sleep(2 * SECOND);
	CHECK(all_follow(1, 5, ballot));
	check_logs();
}

SCENARIO(a_leader_without_a_quorum_resigns)
{
	unsigned int host;

	found(5, "");
	for (host = 3; host <= 5; host++)
		power_off(host);
	UNTIL(is(1, "phase", "follower") && state(1, "up") == 2);
	REFUSED(2, "no quorum", 1, "paxosctl propose -t 1s x");
	for (host = 3; host <= 5; host++)
		power_on(host);
	check_fine();
	fill(3, 1, 20);
	check_logs();
}

SCENARIO(a_one_way_link_moves_the_lead_away_from_it)
{
	found(3, "");
	network.blocked[1][2] = TRAFFIC_ALL;
	fill(3, 1, 20);
	UNTIL(state(2, "leader") == 3);
	fill(2, 1, 20);
	cut(1, 2, 0);
	check_fine();
	network.blocked[1][3] = TRAFFIC_ALL;
	UNTIL(state(1, "leader") == 2);
	fill(1, 1, 20);
	cut(1, 3, 0);
	check_fine();
	CHECK(is(2, "phase", "leader"));
	check_logs();
}

SCENARIO(in_a_chain_the_middle_leads)
{
	uint64_t ballot;

	found(3, "");
	cut(1, 3, TRAFFIC_ALL);
	fill(2, 1, 20);
	UNTIL(state(3, "leader") == 2);
	fill(3, 1, 20);
	ballot = state(2, "ballot");
	task_sleep(15 * SECOND);
	fill(1, 1, 20);
	cut(1, 3, 0);
	task_sleep(5 * SECOND);
	CHECK(all_follow(1, 3, ballot));
	check_logs();
}

/* After a pause, a single quick write must not make another disk look faster. */
SCENARIO(a_leader_keeps_the_lead_if_all_disks_are_slow)
{
	found(3, "");
	for (unsigned int host = 1; host <= 3; host++)
		hosts[host].disk->latency = 600 * MILLISECOND;
	task_sleep(6 * SECOND);
	for (unsigned int i = 0; i < 6; i++) {
		task_sleep(6 * SECOND);
		/* It takes as long as two of its slowest syncs, and a little more. */
		hosts[1].disk->frozen_until = world_now + 1400 * MILLISECOND;
		fill(1, 1, 20);
	}
	CHECK(!logged(1, "hands the lead over"));
	hosts[1].disk->frozen_until = world_now + PATIENCE;
	fill(1, 1, 20);
	UNTIL(logged(1, "hands the lead over to member ?: its own disk is too slow"));
}

SCENARIO(a_frozen_leader_hands_over_even_to_a_very_slow_disk)
{
	found(3, "");
	for (unsigned int host = 1; host <= 3; host++) {
		hosts[host].disk->latency = 1200 * MILLISECOND;
		/* The leader would also wait four times as long as the others' slowest sync. */
		hosts[host].disk->steady = true;
	}
	task_sleep(40 * SECOND);
	CHECK(!logged(1, "hands the lead over"));
	hosts[1].disk->frozen_until = world_now + PATIENCE;
	command_start(NODE(1), "client flood 1");
	task_sleep(6 * SECOND);
	CHECK(logged(1, "hands the lead over"));
}

static void isolate_first(enum traffic traffic)
{
	unsigned int host;

	for (host = 2; host <= 5; host++)
		cut(1, host, traffic);
}

static void depose_first(const char *change)
{
	task_sleep(SECOND);
	lead(1);
	isolate_first(TRAFFIC_ALL);
	ON(2, "paxosctl campaign -w");
	ON(2, "%s", change);
	CHECK(state(1, "leader") == 1);
}

/* Host 1 misses @change, so it finds nothing to do for @command. It learns of it while that runs. */
static const struct process *ask_deposed_leader(const char *change, const char *command)
{
	struct process *process;

	depose_first(change);
	process = command_start(NODE(1), command);
	task_sleep(200 * MILLISECOND);
	isolate_first(0);
	CHECK(process_wait(process, PATIENCE));
	return process;
}

static void is_undone(const char *change, const char *command)
{
	CHECK(ends_with(ask_deposed_leader(change, command), 0, ": epoch "));
}

SCENARIO(a_deposed_leader_does_not_call_a_role_unchanged)
{
	found(5, "");
	is_undone("paxosctl member demote 5", "paxosctl member promote 5");
	ON(1, "paxosctl member demote 5");
	is_undone("paxosctl member promote 5", "paxosctl member demote 5");
	REFUSED(0, "is already a learner", 1, "paxosctl member demote 5");
	lead(1);
	isolate_first(TRAFFIC_ALL);
	REFUSED(2, "nothing was changed", 1, "paxosctl member demote 5");
}

SCENARIO(a_deposed_leader_does_not_call_a_member_unchanged)
{
	static const char add[] = "paxosctl member add 6 10.77.0.6", drop[] = "paxosctl member remove 6";

	found(5, "");
	ON(1, add);
	is_undone(drop, add);
	is_undone("paxosctl member move 6 10.77.0.7", "paxosctl member move 6 10.77.0.6");
	ON(1, drop);
	is_undone(add, drop);
	/* As if a replacement had just ended. */
	CHECK(ends_with(ask_deposed_leader("paxosctl member remove 5",
					   "paxosctl member replace 6 5 10.77.0.5"),
			1, "there is no member 6"));
}

/* The command is stopped at one system call after the other, while its host catches up. */
SCENARIO(it_does_not_matter_when_it_learns_of_the_change)
{
	struct process *process;
	unsigned int calls = 0;
	bool stopped;

	found(5, "");
	do {
		depose_first("paxosctl member demote 5");
		process = command_start(NODE(1), "paxosctl member add 5 10.77.0.5");
		process->stops_in = ++calls;
		task_sleep(200 * MILLISECOND);
		stopped = !process->stops_in;
		process->stops_in = 0;
		isolate_first(0);
		task_sleep(SECOND);
		process_signal(process, SIGCONT);
		CHECK(process_wait(process, PATIENCE) && ends_with(process, 0, "as a learner"));
		ON(2, "paxosctl member promote 5");
	} while (stopped);
	CHECK(calls > 10);
}
