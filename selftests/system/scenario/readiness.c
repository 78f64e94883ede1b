// SPDX-License-Identifier: GPL-2.0
/* A host counts only once its disk holds the store. */

#include "members.h"

#define BACKUP	"/var/backups/first"
/* A host cannot copy a snapshot while a directory has the name of the temporary file. */
#define FETCHED	STATE "/snapshot.fetched"

/* Host 1 is restored, so it has its store only in a snapshot. Two others join without that. */
static void two_get_only_the_log(void)
{
	found(1, "");
	ON(1, "paxosctl kv put key saved");
	ON(1, "paxosctl snapshot save " BACKUP);
	lose_state(1);
	config_write(NODE(1), INSIST(1, "paxosd config 10.77.0.1")->out.text);
	ON(1, "paxosctl snapshot restore -c " CONFIG " " BACKUP);
	NODE(1)->wounded = false;
	service_start(NODE(1));
	INSIST(1, "paxosctl confirm --yes");
	INSIST(1, "paxosctl kv put later acknowledged");
	for (unsigned int host = 2; host <= 3; host++) {
		join(host);
		tree_make_directory(&hosts[host], FETCHED);
	}
	UNTIL(state(2, "commit") == state(1, "commit") && state(3, "commit") == state(1, "commit"));
}

static void both_get_the_snapshot(void)
{
	tree_remove(&hosts[2], FETCHED);
	tree_remove(&hosts[3], FETCHED);
	check_fine();
}

SCENARIO(hosts_that_have_only_the_log_are_not_promoted)
{
	two_get_only_the_log();
	REFUSED(1, "member 2 does not hold the state", 1, "paxosctl member promote --wait 3s 2");
	CHECK(state(1, "voters") == 1);
	both_get_the_snapshot();
}

SCENARIO(the_only_copy_cannot_leave_whoever_leads)
{
	char path[TREE_NAME_SIZE + sizeof(STATE)] = STATE "/";
	unsigned int host;

	two_get_only_the_log();
	both_get_the_snapshot();
	for (host = 2; host <= 3; host++) {
		power_off(host);
		while (tree_first(&hosts[host], STATE, "[0-9]*.snapshot", path + sizeof(STATE)))
			tree_remove(&hosts[host], path);
		tree_make_directory(&hosts[host], FETCHED);
		start_agent(host);
	}
	UNTIL(shows(1, "voters lack the state*: 2 3"));
	REFUSED(1, "voters lack the state", 1, "paxosctl status --check");
	for (host = 2; host; host--) {
		campaign(host);
		CHECK(says(run(NULL, NODE(1), "paxosctl member remove -t 1s 1"), 1, "only 0 * hold the state"));
		CHECK(says(run(NULL, NODE(1), "paxosctl member demote -t 1s 1"), 1, "only 0 * hold the state"));
	}

	/* The leader's new agent has never heard that of host 1, whose kernel is up. */
	service_stop(NODE(1));
	service_stop(NODE(2));
	start_agent(2);
	campaign(2);
	CHECK(says(run(NULL, NODE(2), "paxosctl member remove -t 1s 1"), 1, "only 0 * hold the state"));
	start_agent(1);

	both_get_the_snapshot();
	NODE(1)->role = LEAVING;
	ON(1, "paxosctl member remove 1");
	UNTIL(says_fine(2));
	node_retire(NODE(1));
	UNTIL(has_key(2, "key", "saved") && has_key(3, "later", "acknowledged"));
	check_reboots();
}
