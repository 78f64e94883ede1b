// SPDX-License-Identifier: GPL-2.0
/* Three hosts of five are lost. One survivor goes on alone, and nothing of the former cluster mixes with it. */

#include "members.h"

#define RECOVER	"paxosctl recover -c " CONFIG
#define COPY	"/var/backups/state"

static const char *former, *whole_log;

static const char *log_of(unsigned int host)
{
	return INSIST(host, "paxosctl log")->out.text;
}

static void three_are_lost(void)
{
	const struct process *proposal;

	found_without_elections(5);
	fill(3, 50, 100);
	check_same_logs();
	power_off(1);
	power_off(4);
	power_off(5);
	UNTIL(state(2, "up") == 2);
	proposal = run(NULL, NODE(2), "paxosctl propose -t 1s too-few");
	CHECK(proposal->status == 1 || proposal->status == 2);
	CHECK(says(proposal, proposal->status, "no quorum") || says(proposal, proposal->status, "no leader"));
	whole_log = log_of(2);
	former = config_get(NODE(2), "Cluster");
}

static void second_is_left(void)
{
	three_are_lost();
	kill_agent(2);
	power_off(3);
}

SCENARIO(a_refused_recovery_changes_nothing)
{
	const struct process *asked;
	char words[64];

	three_are_lost();
	snprintf(words, sizeof(words), "in use by paxosd, pid %d", NODE(2)->agent->pid);
	REFUSED(1, words, 2, RECOVER " --confirm %s", former);
	kill_agent(2);
	REFUSED(1, "kernels: 3; agents: 3", 2, RECOVER " --confirm %s", former);
	kill_agent(3);
	REFUSED(1, "kernels: 3; agents: none", 2, RECOVER " --confirm %s", former);
	power_off(3);
	asked = run(NULL, NODE(2), RECOVER);
	CHECK(says(asked, 1, "to proceed, repeat the command with --yes"));
	CHECK(says(asked, 1, "known to be chosen, and stay") && says(asked, 1, "member 5 *last heard [0-9]* s ago"));
	REFUSED(1, "'6f' is not the id of this cluster", 2, RECOVER " --confirm 6f");
	CHECK(says(run(NULL, NODE(2), "paxosctl recover -c -x"), 1, "-x: *No such file"));
	REFUSED(1, "config is missing", 2, "paxosctl recover");
	start_agent(2);
	CHECK(state(2, "epoch") == 2 && !strcmp(log_of(2), whole_log));
}

/* It is killed at every few system calls, counted from the end of its listening. */
SCENARIO(a_killed_recovery_is_done_or_is_not)
{
	unsigned int calls = 0, done = 0, undone = 0;
	const struct process *again;
	struct process *first;
	char command[128], before[2000], *now;

	second_is_left();
	tree_copy(&hosts[2], STATE, &hosts[2], COPY);
	snprintf(command, sizeof(command), "paxosd recover --json --confirm %s " CONFIG, former);
	do {
		tree_copy(&hosts[2], COPY, &hosts[2], STATE);
		config_set(NODE(2), "Cluster", former);
		first = command_start(NODE(2), command);
		task_sleep(2900 * MILLISECOND);
		first->stops_in = calls += 1 + draw(24);
		if (!process_wait(first, 10 * SECOND))
			process_signal(first, SIGKILL);
		CHECK(process_wait(first, PATIENCE));
		again = run(NULL, NODE(2), "%s", command);
		CHECK(!again->status);
		if (!strstr(again->out.text, "\"done\":\"before\"")) {
			CHECK(!first->out.length);
			undone++;
			continue;
		}
		/* It said so, or died before it could. */
		done++;
		if (!first->out.length)
			continue;
		now = strstr(first->out.text, "\"now\"");
		CHECK(now);
		snprintf(before, sizeof(before), "%.*s\"before\"%s", (int)(now - first->out.text), first->out.text,
			 now + strlen("\"now\""));
		CHECK(!strcmp(again->out.text, before));
	} while (first->status);
	CHECK(done && undone);
}

/* Returns the id of the new cluster. */
static const char *second_goes_on_alone(void)
{
	const struct process *recovery = run(NULL, NODE(2), RECOVER " --confirm %s -j", former);
	const char *new = config_get(NODE(2), "Cluster");
	char words[128];

	CHECK(ends_with(recovery, 0, "\"done\":\"now\"") && ends_with(recovery, 0, "\"gone\":[1,3,4,5]"));
	CHECK(strlen(new) == 32 && strcmp(new, former));
	CHECK(!strncmp(json_after(recovery->out.text, "cluster") + 1, new, 32));
	/* With the former id, it says where it stands, and does nothing. */
	config_set(NODE(2), "Cluster", former);
	snprintf(words, sizeof(words), "Set Cluster = %s", new);
	REFUSED(3, words, 2, "paxosd " CONFIG);
	REFUSED(0, "\"done\":\"before\"", 2, RECOVER " --confirm %s -j", former);
	REFUSED(0, words + strlen("Set "), 2, RECOVER " --confirm %s", former);

	start_agent(2);
	snprintf(words, sizeof(words), "began with a recovery*%s", former);
	CHECK(logged(2, words));
	campaign(2);
	CHECK(state(2, "epoch") == 3 && state(2, "voters") == 1);
	fill(2, 1, 100);
	CHECK(!strncmp(log_of(2), whole_log, strlen(whole_log)) && check_log(2) == 1);
	return new;
}

SCENARIO(a_survivor_goes_on_and_the_former_members_do_not_mix_with_it)
{
	const char *new;
	uint64_t drops;

	second_is_left();
	new = second_goes_on_alone();
	drops = dropped(2, "tag");
	/* Somebody was wrong about what is off for good. */
	for (unsigned int host = 1; host <= 5; host++)
		power_on(host);
	campaign(3);
	ON(3, "paxosctl propose the-former-cluster");
	UNTIL(dropped(2, "tag") > drops && logged(2, "not authenticated with the key and Cluster"));
	CHECK(state(2, "voters") == 1 && state(2, "leader") == 2);
	ON(2, "paxosctl propose the-new-cluster");
	CHECK(!strstr(log_of(2), "the-former") && !strstr(log_of(3), "the-new"));
	node_retire(NODE(1));
	node_retire(NODE(4));
	node_retire(NODE(5));

	/* The other survivor's log is not taken, so it comes back as a fresh host. */
	power_off(3);
	config_set(NODE(3), "Cluster", new);
	agent_refuses(3, "belongs to member 3");
	lose_state(3);
	node_set_up_new(&calm, NODE(3));
	UNTIL(state(3, "voters") == 2 && is(2, "phase", "leader"));
	fill(3, 1, 100);
	check_same_logs();
	power_off(2);
	power_off(3);
	power_on(2);
	power_on(3);
	campaign(3);
	fill(2, 1, 100);
	check_same_logs();
	check_reboots();
}
