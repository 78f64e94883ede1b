// SPDX-License-Identifier: GPL-2.0
/* Hosts and agents die in the midst of proposals. What was acknowledged is then on every host. */

#include "group.h"

#define OTHER "/etc/paxos/other.conf"

SCENARIO(leaders_die_with_their_hosts_under_load)
{
	struct process *offers[6], **next = offers;
	const char *log;

	found(5, "");
	for (unsigned int leader = 1; leader <= 3; leader++, next += 2) {
		next[0] = offer(4, "a%u 100000 16 10 3000", leader);
		next[1] = offer(5, "b%u 100000 16 10 3000", leader);
		UNTIL(next[0]->out.length && next[1]->out.length);
		task_sleep(draw(20 * MILLISECOND));
		power_off(leader);
		campaign(leader + 1);
		await_commit(5);
		offer_stop(next[0]);
		offer_stop(next[1]);
		power_on(leader);
	}
	log = same_logs(5);
	while (next > offers)
		check_outcomes(*--next, log);

	campaign(1);
	power_off(4);
	power_off(5);
	ON(2, "paxosctl propose three-of-five");
	power_on(4);
	power_on(5);
	CHECK(strstr(same_logs(5), "  three-of-five\n"));
}

SCENARIO(all_hosts_die_at_once_and_restore_the_log_from_their_disks)
{
	uint64_t incarnation, ballot;
	struct process *before;
	unsigned int host;

	found(5, "");
	incarnation = state(2, "incarnation");
	before = offer(2, "before 100000 32 1 2000");
	UNTIL(before->out.length);
	for (host = 1; host <= 5; host++)
		power_off(host);
	for (host = 1; host <= 5; host++)
		power_on(host);
	CHECK(state(2, "incarnation") > incarnation);
	campaign(3);
	ON(1, "paxosctl propose after");
	check_outcomes(before, same_logs(5));

	/* A restarted proposer does not use its round again. */
	campaign(2);
	ballot = state(2, "ballot");
	power_off(2);
	power_on(2);
	campaign(2);
	CHECK(state(2, "ballot") >> 8 > ballot >> 8);
	same_logs(5);
}

SCENARIO(kernels_keep_what_killed_agents_had_not_written)
{
	struct process *offers[4];
	const char *before[4], *log;
	unsigned int host;

	found_without_elections(3, "");
	for (host = 1; host <= 3; host++) {
		before[host] = STATUS(host);
		offers[host] = offer(host, "from%u 100000 16 10 20000", host);
	}
	for (unsigned int kills = 0; kills < 20; kills++) {
		await_commit(1);
		task_sleep(draw(10 * MILLISECOND));
		agent_kill(kills % 3 + 1);
		agent_revive(kills % 3 + 1);
	}
	await_commit(1);
	for (host = 1; host <= 3; host++)
		offer_stop(offers[host]);
	campaign(1);
	log = same_logs(3);
	for (host = 1; host <= 3; host++) {
		check_outcomes(offers[host], log);
		CHECK(state(host, "incarnation") == number_of(before[host], "incarnation"));
		CHECK(is(host, "instance", strndupa(value_of(before[host], "instance") + 1, 16)));
	}
}

SCENARIO(members_without_agents_are_mute_until_those_are_back)
{
	const struct process *mute;
	struct process *limbo;
	uint64_t commit;

	found_without_elections(3, "");
	agent_kill(2);
	UNTIL(is(2, "wait", "agent"));
	ON(3, "paxosctl propose two-of-three");
	mute = run(NULL, NODE(2), "paxosctl propose mute");
	CHECK(ends_with(mute, 1, "agent") || ends_with(mute, 1, "paxosd"));

	/* Two kernels that hear, but may not vote, are no majority with the third. */
	agent_kill(3);
	UNTIL(is(3, "wait", "agent"));
	commit = state(1, "commit");
	limbo = offer(1, "limbo 1 1 0 1500");
	all_chosen(limbo, 0);
	CHECK(strstr(limbo->out.text, "unknown ") && state(1, "commit") == commit);
	agent_revive(2);
	agent_revive(3);
	UNTIL(is(2, "wait", "none"));
	check_outcomes(limbo, same_logs(3));
}

SCENARIO(a_second_agent_is_refused_and_told_who_holds_the_group)
{
	const struct process *first, *second;
	char pid[16];

	found(3, "");
	first = NODE(2)->agent;
	snprintf(pid, sizeof(pid), "%d", first->pid);
	/* With another state directory, the kernel refuses it. */
	config_set(NODE(2), "StateDirectory", "/var/lib/paxos/other");
	tree_copy(&hosts[2], CONFIG, &hosts[2], OTHER);
	config_set(NODE(2), "StateDirectory", NULL);
	ON(2, "paxosd setup " OTHER);
	second = run(NULL, NODE(2), "paxosd " OTHER);
	CHECK(ends_with(second, 1, "attached") && strstr(last_line(second), pid));
	/* With the same one, the lock does. */
	REFUSED(1, pid, 2, "paxosd " CONFIG);
	CHECK(!first->ended);
	UNTIL(is(2, "wait", "none"));
	ON(2, "paxosctl propose x");
}

SCENARIO(of_two_agents_that_start_at_once_one_is_refused)
{
	struct process *a, *b;

	found(3, "");
	agent_kill(3);
	UNTIL(is(3, "wait", "agent"));
	a = command_start(NODE(3), "paxosd " CONFIG);
	b = command_start(NODE(3), "paxosd " CONFIG);
	UNTIL(is(3, "wait", "none") && (a->ended || b->ended));
	CHECK(a->ended != b->ended && ends_with(a->ended ? a : b, 1, "is in use by paxosd"));
	process_signal(a->ended ? b : a, SIGTERM);
	UNTIL(a->ended && b->ended);
	agent_revive(3);
	UNTIL(is(3, "wait", "none"));
	ON(3, "paxosctl propose x");
}
