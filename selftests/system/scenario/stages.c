// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl health: a commit that changes nothing, stage by stage, and what it says where there is
 * none. Here a system call takes no time, so ../../net/health.sh checks that stage.
 */

#include "group.h"

#define HEALTH "paxosctl -j health -t 2s"

/* It is healthy, each of these @stages is known, and none comes before the one that it follows. */
static void check_order(unsigned int host, const char *stages)
{
	const struct process *health = run(NULL, NODE(host), HEALTH);
	char *rest = strdupa(stages);
	double last = 0, now;

	CHECK(!health->status && has_value(health->out.text, "healthy", "true"));
	for (; rest; last = now) {
		now = number_of(health->out.text, strsep(&rest, " "));
		CHECK(now >= last);
	}
}

SCENARIO(leader_and_follower_tell_the_stages_and_deliver_nothing)
{
	const char *log;
	double before;

	found_without_elections(3, "");
	ON(1, "paxosctl propose one");
	power_off(3);
	UNTIL(state(1, "up") == 2);
	/* With two of three, the leader's own disk is waited for. */
	check_order(1, "accepted_ns persisted_ns chosen_ns delivered_ns elapsed_ns");
	power_on(3);
	UNTIL(is(3, "wait", "none"));
	same_logs(3);
	check_order(2, "accepted_ns elapsed_ns total_ns");

	before = counter_of(1, "values-delivered");
	ON(1, "paxosctl propose another");
	ON(1, HEALTH);
	ON(3, HEALTH);
	log = same_logs(3);
	CHECK(counter_of(1, "values-delivered") == before + 1);
	CHECK(count_lines(log, "*") - count_lines(log, "*  (*") == 2);
	REFUSED(0, "another", 1, "paxosctl read --last");

	/* The log with such a slot survives the restart of the host that proposed it. */
	power_off(3);
	power_on(3);
	UNTIL(is(3, "wait", "none"));
	insist(NULL, NODE(3), HEALTH);
	same_logs(3);
}

SCENARIO(without_a_quorum_or_an_agent_health_says_so)
{
	const struct process *health;

	found_without_elections(3, "");
	power_off(2);
	power_off(3);
	UNTIL(state(1, "up") == 1);
	health = run(NULL, NODE(1), "paxosctl health -t 1s");
	CHECK(ends_with(health, 2, "group 1: not-chosen: no quorum: 1 of 3, 2 needed") ||
	      ends_with(health, 2, "group 1: unknown: no quorum: 1 of 3, 2 needed"));
	REFUSED(2, "\"healthy\":false", 1, "paxosctl -j health -t 1s");
	agent_kill(1);
	UNTIL(is(1, "wait", "agent"));
	REFUSED(1, "group 1: not-chosen: no agent is attached", 1, "paxosctl health -t 1s");
}
