// SPDX-License-Identifier: GPL-2.0
/* Whoever lacks trimmed slots gets a subsystem's snapshot, and what is in none stays in the log. */

#include "counted.h"

#define LENGTH	30000
#define FILL	600	/* values of LENGTH: more than LogSpace */

static void begin(void)
{
	found_counting("LogSpace = 16M\nMemory = 4M\nSnapshotAfter = 4M\n");
}

/* Until the others have trimmed the slot after @known. */
static void outrun(uint64_t known)
{
	fill(1, FILL, LENGTH);
	UNTIL(state(1, "log_first") > known + 1 && state(2, "log_first") > known + 1);
}

SCENARIO(hosts_that_restart_return_late_or_join_load_a_snapshot)
{
	uint64_t known, sum;

	begin();
	fill(1, FILL, LENGTH);
	for (unsigned int host = 1; host <= 3; host++) {
		UNTIL(state(host, "log_first") > 1);
		CHECK(newest(host) >= state(host, "log_first") - 1);
	}
	same_state(3);
	sum = tells(2, "sum");
	restart_counting(2);
	UNTIL(tells(2, "sum") == sum);
	CHECK(tells(2, "loaded") == 1);
	same_state(3);

	known = state(3, "commit");
	power_off(3);
	outrun(known);
	restart_counting(3);
	UNTIL(logged(3, "continues after the snapshot at slot"));
	same_state(3);
	CHECK(tells(3, "loaded"));
	restart_counting(3);
	same_state(3);
	fill(1, 50, 8000);
	same_state(3);

	join(4);
	UNTIL(NODE(4)->agent && NODE(4)->agent->ready);
	COUNTED(4, "open 1");
	same_state(4);
	CHECK(tells(4, "loaded") && !tells(4, "failed"));
}

SCENARIO(a_subsystem_whose_agent_was_away_loads_one_while_it_runs)
{
	uint64_t known, loaded;

	begin();
	fill(1, 10, LENGTH);
	same_state(3);
	known = state(3, "commit");
	loaded = tells(3, "loaded");
	agent_kill(3);
	outrun(known);
	agent_revive(3);
	same_state(3);
	CHECK(tells(3, "loaded") > loaded && !tells(3, "stopped"));
}

SCENARIO(a_snapshot_is_given_up_if_an_apply_does_not_end)
{
	begin();
	fill(1, 10, 100);
	same_state(3);
	UNTIL(newest(3));
	COUNTED(3, "slow 15000");
	ON(1, "paxosctl propose stuck");
	REFUSED(1, "is its apply() stuck", 3, "paxosctl snapshot save /var/tmp/none");
	fill(1, 10, 100);
	COUNTED(3, "slow 0");
	same_state(3);
	UNTIL(tells(3, "ended") == tells(3, "begun"));
}

SCENARIO(what_is_in_no_snapshot_stays_in_the_log)
{
	unsigned int host;
	uint64_t first;

	begin();
	fill(1, 10, LENGTH);
	UNTIL(newest(1) && newest(2) && newest(3));
	/* On all hosts, or host 2 would copy the snapshots of another. */
	for (host = 1; host <= 3; host++)
		COUNTED(host, "close");
	first = state(2, "log_first");
	for (unsigned int n = 0; has_value(STATUS(2), "log_unsaved", "false"); n += 20) {
		CHECK(n < 2 * FILL);
		fill(1, 20, LENGTH);
		task_sleep(100 * MILLISECOND);
	}
	CHECK(shows(2, "it cannot be trimmed: no newer snapshot"));
	CHECK(logged(2, "no snapshot: 'counted' does not have the group open"));
	CHECK(state(2, "log_first") <= newest(2) + 1);
	for (host = 1; host <= 3; host++)
		COUNTED(host, "open 1");
	UNTIL(has_value(STATUS(2), "log_unsaved", "false"));
	fill(1, 30, LENGTH);
	UNTIL(state(2, "log_first") > first);
	same_state(3);
}
