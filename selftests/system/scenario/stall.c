// SPDX-License-Identifier: GPL-2.0
/* A leader stays while the log disks stall, unless another could be elected. Host 1 leads at first. */

#include "scenario.h"

#define STALL (65 * SECOND)

static unsigned int size;
static uint64_t ballot;

static void begin(unsigned int count)
{
	size = count;
	found(size, "");
	task_sleep(5 * SECOND + draw(3 * SECOND));
	ballot = state(1, "ballot");
}

static void stall(unsigned int host, uint64_t duration)
{
	narrate("the disk of host%u stalls", host);
	hosts[host].disk->frozen_until = world_now + duration;
}

static void stall_all(uint64_t duration)
{
	for (unsigned int host = 1; host <= size; host++)
		stall(host, duration);
}

static void stays_for(uint64_t duration)
{
	for (const uint64_t end = world_now + duration; world_now < end; task_sleep(SECOND))
		for (unsigned int host = 1; host <= size; host++)
			CHECK(state(host, "leader") == 1 && state(host, "promised") == ballot);
}

SCENARIO(a_stall_of_all_disks_changes_nothing_and_is_named)
{
	begin(3 + 2 * draw(2));
	for (unsigned int host = 1; host <= size; host++)
		command_start(NODE(host), "client flood 4 3000");
	task_sleep(draw(SECOND));
	stall_all(STALL);
	stays_for(STALL - 5 * SECOND);
	for (unsigned int host = 1; host <= size; host++)
		CHECK(shows(host, "the disks of all voters have stalled for"));
	stays_for(15 * SECOND);
	check_fine();
	for (unsigned int host = 1; host <= size; host++)
		CHECK(!logged(host, "is suspected") && !logged(host, "starts over"));
}

/* The others have nothing to write when theirs stall, so they cannot know. */
SCENARIO(a_stall_that_reaches_the_leader_first_leaves_a_leader)
{
	begin(3);
	stall(1, STALL);
	fill(2, 1, 20);
	task_sleep(500 * MILLISECOND + draw(400 * MILLISECOND));
	stall(2 + draw(2), STALL);
	stays_for(30 * SECOND);
}

SCENARIO(a_stall_that_ends_host_by_host_leaves_a_leader)
{
	unsigned int asked;

	begin(3);
	stall_all(STALL);
	stall(2, 3 * SECOND);
	command_start(NODE(3), "client flood 1");
	asked = logged(1, "hands the lead over");
	stays_for(25 * SECOND);
	CHECK(logged(1, "hands the lead over") == asked);
	hosts[3].disk->frozen_until = 0;
	/* Only the leader's disk still stalls. */
	stall(1, 2 * STALL);
	UNTIL(state(2, "leader") > 1);
	fill(2, 1, 20);
}

SCENARIO(an_idle_leader_outlasts_its_agent_while_all_disks_stall)
{
	begin(3);
	stall_all(STALL);
	task_sleep(6 * SECOND);
	process_signal(NODE(1)->agent, SIGTERM);
	NODE(1)->held = world_now + STALL;
	NODE(1)->wounded = true;
	stays_for(20 * SECOND);
}

SCENARIO(a_frozen_leader_gives_way_even_if_a_write_takes_over_a_second)
{
	begin(3);
	for (unsigned int host = 1; host <= size; host++) {
		hosts[host].disk->latency = 1200 * MILLISECOND;
		hosts[host].disk->steady = true;
	}
	task_sleep(40 * SECOND);
	stall(1, 2 * PATIENCE);
	fill(1, 1, 20);
	UNTIL(state(2, "leader") > 1);
}

/* A log that is full waits for it, and its member with it. */
SCENARIO(a_snapshot_that_a_stall_has_ended_is_taken_again_at_once)
{
	struct process *import;
	unsigned int taken;

	size = 1;
	found(size, "SnapshotAfter = 1M\n");
	ON(1, "client import 4 30000 100 200");
	import = command_start(NODE(1), "client import 1 30000 100 20000");
	while (!tree_has(&hosts[1], STATE, "snapshot.new")) {
		CHECK(!import->ended);
		task_sleep(10 * MICROSECOND);
	}
	stall_all(15 * SECOND);
	task_sleep(14 * SECOND);
	taken = logged(1, "snapshot at slot");
	task_sleep(3 * SECOND);
	CHECK(logged(1, "that snapshot has ended") && logged(1, "snapshot at slot") > taken);
}
