// SPDX-License-Identifier: GPL-2.0
/* Without a quorum nothing is decided, everybody who asks is told so, and nothing is lost. */

#include "group.h"

#define NO_QUORUM "no quorum: 2 of 5, 3 needed"

static void lose_three(void)
{
	for (unsigned int host = 3; host <= 5; host++)
		power_off(host);
	UNTIL(state(1, "up") == 2 && state(2, "up") == 2);
}

SCENARIO(without_a_quorum_everybody_is_told_so_and_nothing_is_lost)
{
	struct process *limbo, *late, *waiting;
	const char *log;

	found_without_elections(5, "");
	ON(1, "paxosctl propose before");
	lose_three();
	for (unsigned int host = 1; host <= 2; host++) {
		REFUSED(2, NO_QUORUM, host, "paxosctl propose -t 2s x");
		REFUSED(2, NO_QUORUM, host, "paxosctl read -t 2s");
	}
	REFUSED(2, "waits: " NO_QUORUM, 1, "paxosctl status");
	REFUSED(2, "\"reason\":\"" NO_QUORUM, 1, "paxosctl -j status");
	CHECK(is(1, "wait", "quorum"));
	CHECK(SAYS(0, "*  before", 1, "paxosctl log"));

	/* The two that live may carry a value over, so it must not be called refused. */
	power_on(3);
	campaign(1);
	limbo = offer(1, "limbo 100000 8 10 1000");
	UNTIL(strstr(limbo->out.text, "chosen "));
	power_off(3);
	UNTIL(strstr(limbo->out.text, "unknown "));
	offer_stop(limbo);
	UNTIL(state(1, "up") == 2);
	log = OUTPUT(1, "paxosctl log");
	late = offer(1, "late 5 5 0 1000");
	all_chosen(late, 0);
	CHECK(count_lines(late->out.text, "*") == 5 && !strcmp(OUTPUT(1, "paxosctl log"), log));

	/* Until its time is up, the tool repeats a proposal that was refused. */
	waiting = command_start(NODE(1), "paxosctl propose -t 600s waits");
	for (unsigned int host = 3; host <= 5; host++)
		power_on(host);
	campaign(1);
	CHECK(process_wait(waiting, PATIENCE) && !waiting->status);
	ON(4, "paxosctl propose after");
	log = same_logs(5);
	CHECK(count_lines(log, "*  before") == 1 && count_lines(log, "*  waits") == 1);
	CHECK(count_lines(log, "*  after") == 1);
	check_outcomes(limbo, log);
	check_outcomes(late, log);
	ON(1, "paxosctl status");
}

SCENARIO(quorums_of_4_and_2_decide_with_two_hosts_but_elect_nobody)
{
	found_without_elections(5, "PrepareQuorum = 4\nAcceptQuorum = 2\n");
	lose_three();
	ON(1, "paxosctl propose two-of-five");
	REFUSED(2, "", 2, "paxosctl campaign --wait -t 1s");
	power_on(3);
	power_on(4);
	campaign(3);
	CHECK(strstr(same_logs(4), "  two-of-five\n"));
}

/* netlink.c asks the kernel itself. */
SCENARIO(quorums_that_need_not_overlap_are_refused)
{
	const struct process *add;

	found(5, "");
	service_stop(NODE(5));
	ON(5, "paxosctl group del 1");
	config_set(NODE(5), "PrepareQuorum", "3");
	config_set(NODE(5), "AcceptQuorum", "2");
	CHECK(SAYS(1, "*Quorum*may not overlap*", 5, "paxosctl group add -c " CONFIG));
	tree_write(&hosts[5], "/etc/paxos/key", config_get(NODE(5), "Key"));
	add = run(NULL, NODE(5), "paxosctl group add 9 -k/etc/paxos/key --cluster=%s --self=1 --q1=1 --q2=1 "
		  "-m 1,127.0.0.1:7401 -m 2,127.0.0.1:7402", config_get(NODE(5), "Cluster"));
	CHECK(ends_with(add, 1, "q1") || ends_with(add, 1, "quorum"));
	CHECK(!count_lines(OUTPUT(5, "paxosctl group list"), "9 *"));
}
