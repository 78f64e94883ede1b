// SPDX-License-Identifier: GPL-2.0
/*
 * Every member holds what the group stores, whichever host the clients use, and trims its log only
 * behind a snapshot of it.
 */

#include "counted.h"

#define SMALL	"TransferRate = 64M\nLogSpace = 16M\nMemory = 4M\n"
#define BACKUP	"/var/backups/backup"
#define PUT(key) ON(1, "paxosctl kv put -t 60s " key " data")

/* Unlike a command of the store, this does not open it. */
static bool holds_store(unsigned int host)
{
	return strstr(STATUS(host), "\"consumer\":\"kv\"");
}

static bool has_key(unsigned int host)
{
	return !strcmp(OUTPUT(host, "paxosctl kv get -t 60s precious"), "precious  data\n");
}

static bool is_fine(unsigned int host)
{
	return !look(NODE(host), "paxosctl status --check")->status;
}

/* Choose plain values until the logs of these two have lost all that they hold. */
static void overflow(unsigned int a, unsigned int b)
{
	const uint64_t commit = state(1, "commit");

	fill(1, 400, 30000);
	for (unsigned int n = 0; state(a, "log_first") <= commit + 1 || state(b, "log_first") <= commit + 1; n++) {
		CHECK(n < 20);
		fill(1, 40, 30000);
		task_sleep(SECOND);
	}
}

/* Does its newest snapshot have that section, and reach its log? */
static bool is_covered(unsigned int host, const char *name)
{
	char section[32];

	snprintf(section, sizeof(section), "\"%s\"", name);
	return newest(host) + 1 >= state(host, "log_first") && newest(host) &&
	       strstr(OUTPUT(host, "paxosctl -j snapshot show %s", newest_file(host)), section);
}

/* @name may be NULL. */
static void restart_retiring(unsigned int host, const char *name)
{
	if (NODE(host)->agent)
		agent_kill(host);
	config_set(NODE(host), "RetiredSubsystems", name);
	agent_revive(host);
}

SCENARIO(the_store_is_not_loaded_before_its_first_put_and_then_everywhere)
{
	found(3, SMALL);
	ON(3, "paxosctl propose first");
	task_sleep(2 * SECOND);
	power_off(3);
	overflow(1, 2);
	CHECK(!holds_store(1) && !holds_store(2));
	REFUSED(1, "no kernel subsystem", 1, "paxosctl snapshot save " BACKUP);

	power_on(3);
	join(4);
	UNTIL(is_covered(4, "kv"));
	UNTIL(are_even(1, 4));
	CHECK(logged(3, "continues after the snapshot") && !holds_store(3) && !holds_store(4));

	PUT("precious");
	UNTIL(are_even(1, 4));
	for (unsigned int host = 2; host <= 4; host++) {
		UNTIL(holds_store(host));
		ON(host, "paxosctl snapshot save " BACKUP);
		CHECK(offset_of(host, BACKUP, "precious") >= 0);
	}
}

SCENARIO(a_subsystem_on_one_host_is_copied_by_the_others_until_it_is_retired)
{
	uint64_t sum;

	found(3, SMALL);
	PUT("precious");
	COUNTED(1, "open 1 0");
	ON(1, "paxosctl propose counted");
	UNTIL(is(2, "snapshot_lacks", "counted"));
	UNTIL(SAYS(1, "*counted*", 2, "paxosctl status --check"));
	overflow(2, 3);
	UNTIL(is_covered(2, "counted") && is_covered(3, "counted"));

	UNTIL(are_even(1, 3) && tells(1, "last") == state(1, "commit"));
	sum = tells(1, "sum");
	power_off(1);
	COUNTED(2, "open 1");
	UNTIL(tells(2, "sum") == sum);
	campaign(2);
	CHECK(has_key(2) && has_key(3));

	REFUSED(1, "RetiredSubsystems", 3, "paxosctl snapshot save " BACKUP);
	restart_retiring(3, "counted");
	ON(3, "paxosctl snapshot save " BACKUP);
	CHECK(has_value(STATUS(3), "snapshot_lacks", "null"));
}

/* Version 1.3 left clusters like this: two members have trimmed without a snapshot. */
SCENARIO(members_that_lack_the_store_say_so_and_get_it_from_one_that_has_it)
{
	char path[PATH_MAX];
	unsigned int host;

	found(3, SMALL "RetiredSubsystems = kv\n");
	PUT("precious");
	overflow(2, 3);
	PUT("recent");
	UNTIL(are_even(1, 3));
	for (host = 1; host <= 3; host++)
		agent_kill(host);
	for (host = 2; host <= 3; host++) {
		while (count_files(host, "*.snapshot", path))
			tree_remove(&hosts[host], path);
		restart_retiring(host, NULL);
	}
	campaign(2);
	UNTIL(SAYS(1, "*lacks the state of 'kv'*", 2, "paxosctl status --check"));

	restart_retiring(1, NULL);
	for (host = 2; host <= 3; host++)
		UNTIL(holds_store(host) && is_covered(host, "kv") && is_fine(host));
	agent_kill(1);
	ON(1, "paxosctl group del 1");
	campaign(2);
	CHECK(has_key(2) && has_key(3));

	/* Reinstalled, it begins in an epoch before its generation, where no member can be its witness. */
	node_wipe(NODE(1));
	node_set_up(&calm, NODE(1));
	UNTIL(logged(1, "will never know earlier ones"));
	UNTIL(state(1, "voters") == 3 && is_fine(1));
	CHECK(has_key(1));
}

SCENARIO(members_without_a_disk_hold_it_too)
{
	found(3, "Durability = memory\nLogSpace = -\nAutoReplace = -\nLogSize = 512\nWindow = 128\n");
	PUT("precious");
	UNTIL(holds_store(2) && holds_store(3));
	/* In steps: without a disk, a store that falls behind is lost. */
	for (unsigned int i = 0; i < 3; i++) {
		fill(1, 200, 100);
		CHECK(has_key(2) && has_key(3));
	}
	power_off(1);
	campaign(2);
	CHECK(has_key(3));
}
