// SPDX-License-Identifier: GPL-2.0
/* Logs that have no LogSpace at first, and outgrow it or their disk. */

#include "group.h"

#define LENGTH	30000
#define FILL	600	/* values of LENGTH: more than 16 MiB */
#define FULL	"/var/backups/full"

static bool fits(unsigned int host)
{
	return number_of(STATUS(host), "log_bytes") <= 16 << 20;
}

SCENARIO(logs_that_are_larger_than_a_new_log_space_shrink)
{
	unsigned int host;

	found(3, "Memory = 4M\nLogSpace = -\n");
	fill(1, FILL, LENGTH);
	for (host = 1; host <= 3; host++) {
		UNTIL(state(host, "log_bytes") > 16 << 20);
		config_set(NODE(host), "LogSpace", "16M");
	}
	for (host = 1; host <= 3; host++)
		agent_kill(host);
	for (host = 1; host <= 3; host++)
		agent_revive(host);
	campaign(1);
	ON(1, "paxosctl propose first");
	fill(1, 100, LENGTH);
	for (host = 1; host <= 3; host++)
		UNTIL(fits(host) && has_value(STATUS(host), "log_unsaved", "false"));

	for (host = 1; host <= 3; host++)
		power_off(host);
	for (host = 1; host <= 3; host++)
		power_on(host);
	campaign(1);
	fill(1, FILL, LENGTH);
	UNTIL(are_even(1, 3) && fits(1) && fits(2) && fits(3));
	check_reboots();
}

static bool is_fine(void)
{
	return !look(NODE(1), "paxosctl status --check")->status;
}

static void comes_back(void)
{
	insist(NULL, NODE(1), "paxosctl kv put new key");
	CHECK(SAYS(0, "hello", 1, "paxosctl kv get --raw greeting"));
	UNTIL(state(1, "log_first") > 1);
}

/*
 * The disk has room for two segments of the usual size. Members have equal logs and fill up
 * together, so this one gets no help from others.
 */
SCENARIO(a_log_that_has_filled_a_small_disk_makes_room_and_stays_within_it)
{
	const uint64_t capacity = 36 << 20;
	struct disk *disk = hosts[1].disk;
	struct process *flood;
	unsigned int failures;

	found(1, "Memory = 8M\nLogSpace = -\n");
	disk->capacity = capacity;
	ON(1, "paxosctl kv put greeting hello");
	NODE(1)->troubled = world_now + PATIENCE;
	flood = command_start(NODE(1), "client flood 32 30000");
	UNTIL(logged(1, "No space left*Nothing more is acknowledged"));
	process_signal(flood, SIGKILL);
	service_stop(NODE(1));
	NODE(1)->troubled = 0;
	tree_copy(&hosts[1], STATE, &hosts[1], FULL);
	config_set(NODE(1), "LogSpace", "2G");
	service_start(NODE(1));
	comes_back();
	UNTIL(is_fine());

	/* The same after a reboot, while other files leave almost no space. */
	power_off(1);
	tree_copy(&hosts[1], FULL, &hosts[1], STATE);
	disk->capacity = disk->used + (128 << 10);
	power_on(1);
	comes_back();
	disk->capacity = capacity;

	failures = logged(1, "No space");
	fill(1, capacity / LENGTH, LENGTH);
	CHECK(logged(1, "No space") == failures && number_of(STATUS(1), "log_space") <= capacity / 2);
	UNTIL(is_fine());

	power_off(1);
	config_set(NODE(1), "Memory", NULL);
	power_on(1);
	UNTIL(SAYS(1, "*the log's disk is too small* at least 80 MiB*", 1, "paxosctl status --check"));
	disk->capacity = 8ULL << 30;
	UNTIL(is_fine() && state(1, "log_space") == 2ULL << 30);
	UNTIL(tree_find(&hosts[1], STATE "/spare") && tree_find(&hosts[1], STATE "/spare")->cached.size == 16 << 20);
	check_reboots();
}

SCENARIO(a_full_disk_silences_its_member_until_there_is_room)
{
	static const char no_space[] = "the next segment: No space left";

	found(3, "AutoReplace = -\nLogSpace = -\nMemory = 128M\n");
	/* Room for the two segments that are there, and for no third. */
	hosts[3].disk->capacity = 40 << 20;
	NODE(3)->troubled = world_now + PATIENCE;
	ON(3, "paxosctl propose x");
	fill(1, 2 * FILL, LENGTH);
	UNTIL(is(3, "wait", "agent") && logged(3, no_space));
	ON(1, "paxosctl propose two-of-three");
	CHECK(check_log(1) == 1 && check_log(2) == 1);
	UNTIL(logged(3, no_space) >= 3);
	hosts[3].disk->capacity = 400 << 20;
	insist(NULL, NODE(3), "paxosctl propose -t 1s room-again");
	same_logs(3);
}

/*
 * It can delete nothing without a snapshot, so it stops writing. With small values,
 * that happens in the middle of a frame.
 */
SCENARIO(a_new_member_whose_log_is_full_fetches_the_snapshot_at_once)
{
	uint64_t since;

	hosts[4].disk->capacity = 2 << 20;
	hosts[4].disk->latency = 2 * MICROSECOND;
	found(3, "Memory = 1M\nLogSpace = 16M\nWindow = 16\nLogSize = 32\n");
	ON(1, "paxosctl kv put greeting hello");
	fill(1, 6000, 2000);
	UNTIL(state(1, "log_first") > 1 && state(2, "log_first") > 1 && state(3, "log_first") > 1);
	join(4);
	UNTIL(logged(4, "member 4 begins with slot"));
	since = world_now;
	UNTIL(logged(4, "sent its snapshot"));
	CHECK(world_now - since < 5 * SECOND);
	UNTIL(logged(1, "member 4 has caught up"));
	CHECK(SAYS(0, "hello", 4, "paxosctl kv get --raw greeting"));
	CHECK(!logged(4, "No space") && !logged(4, "grows beyond LogSpace"));
}
