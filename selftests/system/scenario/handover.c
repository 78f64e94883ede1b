// SPDX-License-Identifier: GPL-2.0
/* How the lead passes on: when a host dies, on request, and when an agent exits. */

#include "group.h"

SCENARIO(a_group_finds_its_first_leader_and_replaces_a_dead_one)
{
	found(5, "");
	CHECK(await_leader(1, 5) == 1);
	ON(3, "paxosctl propose first");
	CHECK(campaigns(5) >= 1 && campaigns(5) <= 2);
	power_off(1);
	await_leader(2, 5);
	ON(2, "paxosctl propose next");
	power_on(1);
	await_leader(1, 5);
	same_logs(5);
}

SCENARIO(the_lead_is_handed_to_another_voter_under_load)
{
	struct process *given;

	found(5, "");
	given = offer(1, "given 200 8 1 60000");
	UNTIL(given->out.length);
	CHECK(!given->ended && SAYS(0, "member 2 leads*", 1, "paxosctl transfer --to 2"));
	all_chosen(given, 200);
	CHECK(await_leader(1, 5) == 2);
	check_outcomes(given, same_logs(5));

	REFUSED(1, "not a voter", 1, "paxosctl transfer --to 9");
	REFUSED(1, "not a voter", 2, "paxosctl transfer --to 9");
	REFUSED(1, "name the new leader", 2, "paxosctl transfer");
	CHECK(SAYS(0, "member 2 leads*", 2, "paxosctl transfer --to 2"));
}

static void end_leader(bool reloads)
{
	struct process *agent = NODE(1)->agent;

	task_sleep(3 * SECOND);
	CHECK(await_leader(1, 5) == 1 && !logged(1, "hands the lead over"));
	NODE(1)->active = false;
	process_signal(agent, SIGTERM);
	if (reloads) {
		UNTIL(logged(1, "the agent exits"));
		CHECK(!agent->ended);
		process_signal(agent, SIGHUP);
	}
	CHECK(process_wait(agent, PATIENCE) && logged(1, "hands the lead over to member"));
	/* It was over before the agent ended: nobody had to notice. */
	task_sleep(network.delay);
	CHECK(leader_among(2, 5));
	ON(2, "paxosctl propose -t 1s handed-over");
	agent_revive(1);
	await_leader(1, 5);
}

SCENARIO(sigterm_hands_the_lead_over)
{
	found(5, "");
	end_leader(false);
}

SCENARIO(a_reload_does_not_cut_the_handover_short)
{
	found(5, "");
	network.delay = 100 * MILLISECOND;
	end_leader(true);
}
