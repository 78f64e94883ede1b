// SPDX-License-Identifier: GPL-2.0
/* What the commands of `paxosctl member` do and refuse, while values are proposed. */

#include "members.h"

#define MEMBER "paxosctl member "

static bool has_voters(unsigned int host, const char *expected)
{
	const char *json = look(NODE(host), "paxosctl -j status 1")->out.text;
	char voters[64] = "", role[16];
	unsigned int id;

	for (; (json = strstr(json, "{\"member\":")); json++)
		if (sscanf(json, "{\"member\":%u,\"address\":\"%*[^\"]\",\"role\":\"%15[a-z]", &id, role) == 2 &&
		    !strcmp(role, "voter"))
			sprintf(voters + strlen(voters), "%s%u", *voters ? " " : "", id);
	return !strcmp(voters, expected);
}

/* Its agent may run on, or exit. */
static void dismiss(unsigned int host)
{
	NODE(host)->role = SPARE;
	NODE(host)->wounded = true;
}

static void start_learner(unsigned int host, unsigned int id)
{
	set_up_learner(host, id);
	UNTIL(is(host, "state", "running"));
}

static void under_load(void (*change)(void))
{
	struct load loads[] = { { 1 }, { 2 }, { 3 } };
	unsigned int i;

	for (i = 0; i < COUNT(loads); i++)
		load_begin(&loads[i]);
	change();
	for (i = 0; i < COUNT(loads); i++)
		load_end(&loads[i]);
}

static void add_two(void)
{
	ON(1, MEMBER "add -t 60s 4 10.77.0.4:7400");
	ON(1, MEMBER "add -t 60s 5 10.77.0.5:7400");
	start_learner(4, 4);
	start_learner(5, 5);
	ON(1, MEMBER "promote -t 60s 4");
	ON(1, MEMBER "promote -t 60s 5");
}

static void remove_two(void)
{
	dismiss(4);
	dismiss(5);
	ON(1, MEMBER "remove -t 60s 5");
	ON(1, MEMBER "demote -t 60s 4");
	ON(1, MEMBER "remove -t 60s 4");
}

SCENARIO(three_grow_to_five_and_shrink_again_under_load)
{
	uint64_t ballot;

	found_without_elections(3);
	under_load(add_two);
	UNTIL(has_voters(5, "1 2 3 4 5") && has_voters(2, "1 2 3 4 5"));
	check_same_logs();
	fill(5, 1, 100);
	CHECK(state(5, "needed") == 3);

	/* The new voters make the quorum. */
	power_off(2);
	power_off(3);
	fill(1, 1, 100);
	check_same_logs();
	power_on(2);
	power_on(3);
	check_same_logs();

	under_load(remove_two);
	UNTIL(has_voters(3, "1 2 3"));
	check_same_logs();
	CHECK(state(1, "needed") == 2);
	/* A removed host proposes nothing, and disturbs nobody. */
	UNTIL(is(4, "wait", "member"));
	ballot = state(1, "ballot");
	REFUSED(1, "not chosen: this host was removed from the group", 4, "paxosctl propose outside");
	UNTIL(is(1, "phase", "leader"));
	CHECK(state(1, "ballot") == ballot);
}

SCENARIO(a_repeated_change_does_nothing_and_takes_no_vote)
{
	uint64_t epoch;

	found_without_elections(5);
	epoch = state(1, "epoch");
	REFUSED(0, "member 2 already exists, as a voter\n", 1, MEMBER "add 2 10.77.0.2:7400");
	REFUSED(0, "member 3 is already a voter\n", 1, MEMBER "promote 3");
	REFUSED(0, "member 3 already has that address\n", 1, MEMBER "move 3 10.77.0.3:7400");
	REFUSED(0, "\"change\":\"votes\",\"outcome\":\"chosen\",\"slot\":null", 1, "paxosctl -j member promote 3");
	ON(1, MEMBER "demote 3");
	REFUSED(0, "member 3 is already a learner\n", 1, MEMBER "demote 3");
	REFUSED(0, "member 3 already exists, as a learner\n", 1, MEMBER "add 3 10.77.0.3:7400");
	ON(1, MEMBER "promote 3");
	CHECK(state(1, "epoch") == epoch + 2 && has_voters(1, "1 2 3 4 5"));

	REFUSED(1, "give the fresh host an id", 1, MEMBER "replace 3 3 10.77.0.6:7400");
	REFUSED(1, "member 2 exists, with another address", 1, MEMBER "replace 3 2 10.77.0.6:7400");
	REFUSED(1, "member 2 is already a voter", 1, MEMBER "replace 3 2 10.77.0.2:7400");
	REFUSED(1, MEMBER "remove 3", 1, MEMBER "replace 3 2 10.77.0.2:7400");
	REFUSED(0, "already exists", 2, MEMBER "add 3 10.77.0.3:7400 -t 60s");
	CHECK(has_voters(1, "1 2 3 4 5"));
}

SCENARIO(a_wrong_change_is_refused_with_a_reason)
{
	found_without_elections(5);
	REFUSED(1, "there is no member 9", 2, MEMBER "demote 9 -t 60s");
	REFUSED(1, "there is no member 9", 1, MEMBER "remove 9");
	REFUSED(1, "member 4 exists, with another address", 1, MEMBER "add 4 10.77.0.44:7400");
	REFUSED(1, "member 2 has that address", 1, MEMBER "add 6 10.77.0.2:7400");
	REFUSED(1, "not '65'", 1, MEMBER "add 65 10.77.0.6:7400");
	power_off(4);
	power_off(5);
	UNTIL(state(1, "up") == 3);
	REFUSED(2, "the quorum would be lost: 2 of 4 voters are up, 3 needed", 1, MEMBER "remove 2");
	/* One of those that are down may go. Whoever it then asks for votes tells it. */
	ON(1, MEMBER "remove 5");
	dismiss(5);
	start_agent(4);
	start_agent(5);
	CHECK(run(NULL, NODE(5), "paxosctl campaign --wait -t 2s")->status);
	UNTIL(is(5, "standing", "removed"));
	/* No member will be its witness, so it does not wait for one. */
	CHECK(is(5, "wait", "member"));
	fill(1, 1, 100);
	check_same_logs();
}

SCENARIO(hosts_are_replaced_and_the_leader_removes_itself)
{
	uint64_t epoch;

	found_without_elections(3);
	power_off(3);
	dismiss(3);
	/* A replacement that was interrupted before its last step goes on. */
	ON(1, MEMBER "add 6 10.77.0.6:7400");
	start_learner(6, 6);
	ON(1, MEMBER "promote 6");
	ON(1, MEMBER "replace 3 6 10.77.0.6:7400");
	UNTIL(has_voters(6, "1 2 6"));
	power_off(2);
	fill(6, 1, 100);
	check_same_logs();
	power_on(2);
	REFUSED(0, "member 3 was already removed\n", 1, MEMBER "replace 3 6 10.77.0.6:7400");
	REFUSED(1, "there is no member 33", 1, MEMBER "replace 33 6 10.77.0.6:7400");

	/* A host with a new disk keeps its address. The member that it was has to go first. */
	check_same_logs();
	REFUSED(1, "member 6 has that address", 1, MEMBER "replace 6 7 10.77.0.6:7400");
	lose_state(6);
	UNTIL(state(1, "up") == 2 && hears_member(1, 2));
	set_up_learner(6, 7);
	ON(1, MEMBER "replace 6 7 10.77.0.6:7400");
	UNTIL(has_voters(6, "1 2 7"));
	check_same_logs();
	REFUSED(0, "member 6 was already removed\n", 1, MEMBER "replace 6 7 10.77.0.6:7400");

	UNTIL(state(1, "up") == 3);
	dismiss(1);
	ON(1, MEMBER "remove 1");
	UNTIL(is(1, "wait", "member") && !state(2, "leader"));
	campaign(2);
	UNTIL(has_voters(6, "2 7"));
	fill(6, 1, 100);
	check_same_logs();
	REFUSED(1, "this host was removed", 1, "paxosctl campaign --wait -t 1s");

	/* All come back in their epoch. */
	epoch = state(2, "epoch");
	power_off(2);
	power_off(6);
	power_on(2);
	power_on(6);
	UNTIL(state(2, "epoch") == epoch && state(6, "epoch") == epoch && has_voters(6, "2 7"));
	campaign(6);
	fill(2, 1, 100);
	check_same_logs();
	check_reboots();
}

/* At the same address, the old member goes first. Then only the log says that it voted. */
SCENARIO(a_replacement_that_began_with_the_removal_goes_on)
{
	/* A feature level would put the first members into the log. Host 3 dies before there is one. */
	settings.founders = 3;
	settings.sizes = "Election = no\n";
	settings.leaderless = true;
	cluster_found(&calm);
	UNTIL(is(1, "state", "running") && is(2, "state", "running") && is(3, "state", "running"));
	power_off(3);
	task_sleep(5 * SECOND);
	campaign(1);
	CHECK(!state(1, "level"));
	INSIST(1, MEMBER "remove 3");
	dismiss(3);
	start_learner(4, 4);
	UNTIL(state(4, "commit") == state(1, "commit"));
	REFUSED(1, "If it did, run paxosctl member promote 4", 1, MEMBER "replace 3 4 10.77.0.4:7400");
	dismiss(2);
	INSIST(1, MEMBER "remove 2");
	INSIST(1, MEMBER "replace 2 4 10.77.0.4:7400");
	UNTIL(has_voters(1, "1 4"));
}

/* So does a new host that replays the log. Only its file knows where the others are. */
SCENARIO(a_host_catches_up_after_all_others_of_its_epoch_have_left)
{
	found(1, "LogSize = 512\nWindow = 256\n");
	NODE(2)->role = VOTER;
	NODE(2)->id = 2;
	INSIST(1, MEMBER "add 3 10.77.0.3:7400");
	start_learner(3, 3);
	UNTIL(state(3, "commit") == state(1, "commit"));
	power_off(3);
	INSIST(1, MEMBER "add 2 10.77.0.2:7400");
	start_learner(2, 2);
	INSIST(1, MEMBER "promote 2");
	dismiss(1);
	INSIST(1, MEMBER "remove 1");
	campaign(2);
	power_off(1);
	fill(2, 1000, 100);
	power_on(3);
	check_log(3);
	CHECK(logged(3, "member 2 sends the missing slots"));
}
