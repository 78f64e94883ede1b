// SPDX-License-Identifier: GPL-2.0
/* The agent of a follower stands still for seconds. The group goes on under the same leader. */

#include "group.h"

static struct process *before, *stopped;
static unsigned int campaigned;
static uint64_t ballot;

static bool all_keep_the_ballot(void)
{
	return state(1, "ballot") == ballot && state(2, "ballot") == ballot && state(3, "ballot") == ballot;
}

/* Returns how many votes and reports on its disk host 3 has sent so far. */
static double third_stops(void)
{
	double answers;

	before = offer(3, "before 20 1 0 60000");
	all_chosen(before, 20);
	UNTIL(are_even(1, 3));
	ballot = state(1, "ballot");
	campaigned = campaigns(3);
	answers = counter_of(3, "accepted-out");
	process_signal(NODE(3)->agent, SIGSTOP);
	task_sleep(SECOND);
	return answers;
}

static void commit_for_seconds(unsigned int count, unsigned int pause)
{
	stopped = offer(1, "stopped %u 1 %u 60000", count, pause);
	task_sleep(5 * SECOND);
	CHECK(stopped->ended && all_keep_the_ballot());
	all_chosen(stopped, count);
}

/* Nobody campaigns because it is back, and it has what it missed. */
static void third_goes_on(void)
{
	struct process *after;
	const char *log;

	process_signal(NODE(3)->agent, SIGCONT);
	UNTIL(is(3, "wait", "none"));
	after = offer(1, "after 30 1 100 60000");
	all_chosen(after, 30);
	log = same_logs(3);
	check_outcomes(before, log);
	check_outcomes(stopped, log);
	check_outcomes(after, log);
	CHECK(campaigns(3) == campaigned && all_keep_the_ballot());
}

SCENARIO(with_memory_durability_the_kernel_of_a_stopped_agent_votes_on)
{
	double answers, asked;

	found(3, "Durability = memory\nLogSpace = -\nAutoReplace = -\n");
	answers = third_stops();
	asked = counter_of(1, "accept-out");
	commit_for_seconds(300, 10);
	/* Each follower is asked once, so no commit has waited. */
	CHECK(counter_of(1, "accept-out") - asked <= 2 * 300);
	CHECK(counter_of(3, "accepted-out") - answers >= 300);
	ON(3, "paxosctl propose asleep");
	third_goes_on();
}

SCENARIO(with_a_disk_it_is_silent_and_the_others_decide)
{
	uint64_t durable;
	double answers;

	found(3, "");
	answers = third_stops();
	durable = state(3, "durable");
	commit_for_seconds(600, 0);
	CHECK(state(3, "durable") == durable && counter_of(3, "accepted-out") - answers < 600);
	ON(2, "paxosctl propose x");
	CHECK(state(2, "leader") == 1 && state(3, "leader") == 1);
	third_goes_on();
}
