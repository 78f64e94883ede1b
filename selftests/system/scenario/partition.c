// SPDX-License-Identifier: GPL-2.0
/* Networks that are split, in part or in one direction only. Nobody elects: see election.c for that. */

#include "group.h"

static void split(enum traffic traffic)
{
	for (unsigned int a = 1; a <= 2; a++)
		for (unsigned int b = 3; b <= 5; b++)
			cut(a, b, traffic);
}

SCENARIO(the_smaller_side_decides_and_reads_nothing_until_it_is_healed)
{
	static const char no_quorum[] = "no quorum: 2 of 5, 3 needed";

	found_without_elections(5, "");
	ON(1, "paxosctl propose before");
	same_logs(5);
	split(TRAFFIC_ALL);
	UNTIL(state(1, "up") == 2);
	campaign(3);
	ON(5, "paxosctl propose larger");
	REFUSED(2, no_quorum, 1, "paxosctl propose -t 1s smaller");
	/* It does not know of the new leader, and must not answer from memory. */
	REFUSED(2, no_quorum, 1, "paxosctl read -t 1s");
	UNTIL(state(2, "up") == 2);
	REFUSED(2, no_quorum, 2, "paxosctl read --last -t 1s");
	CHECK(state(1, "ballot") == state(2, "ballot"));

	split(0);
	same_logs(5);
	CHECK(SAYS(0, "larger", 1, "paxosctl read --raw --last"));
	UNTIL(state(1, "leader") == 3);
	CHECK(!strstr(same_logs(5), "smaller"));
}

SCENARIO(the_middle_of_a_chain_may_lead_and_so_may_an_end)
{
	struct process *offers[4];
	unsigned int host;
	uint64_t ballot;
	const char *log;

	found_without_elections(3, "");
	cut(1, 3, TRAFFIC_ALL);
	campaign(2);
	for (host = 1; host <= 3; host++)
		offers[host] = offer(host, "chain%u 50 4 0 60000", host);
	for (host = 1; host <= 3; host++)
		all_chosen(offers[host], 50);
	CHECK(state(2, "leader") == 2);
	log = same_logs(3);
	for (host = 1; host <= 3; host++)
		check_outcomes(offers[host], log);

	campaign(1);
	ballot = state(1, "ballot");
	ON(1, "paxosctl propose end");
	ON(2, "paxosctl propose middle");
	/* The other end does not depose it. */
	task_sleep(5 * SECOND);
	CHECK(state(1, "ballot") == ballot && is(1, "phase", "leader"));
	cut(1, 3, 0);
	ON(3, "paxosctl propose other-end");
	same_logs(3);
}

SCENARIO(a_leader_decides_across_one_way_links_unless_it_hears_nobody)
{
	found_without_elections(3, "");
	network.blocked[1][3] = TRAFFIC_ALL;
	ON(1, "paxosctl propose unheard");
	ON(2, "paxosctl propose unheard-too");
	same_logs(2);
	cut(1, 3, 0);
	same_logs(3);

	network.blocked[3][1] = TRAFFIC_ALL;
	ON(1, "paxosctl propose half-deaf");
	same_logs(3);

	network.blocked[2][1] = TRAFFIC_ALL;
	UNTIL(state(1, "up") == 1);
	REFUSED(2, "no quorum: 1 of 3, 2 needed", 1, "paxosctl propose -t 1s deaf");
	campaign(2);
	ON(3, "paxosctl propose without");
	cut(1, 2, 0);
	cut(1, 3, 0);
	UNTIL(state(1, "leader") == 2);
	CHECK(count_lines(same_logs(3), "*  deaf") <= 1);
}
