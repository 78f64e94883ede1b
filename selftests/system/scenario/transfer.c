// SPDX-License-Identifier: GPL-2.0
/* Host 3 has missed more than the others' kernels hold, and copies it from their logs. */

#include "scenario.h"

#define RATE	(1 << 20)
#define LENGTH	800

static void await_progress(void)
{
	uint64_t commit;

	UNTIL(state(3, "transfer_from"));
	commit = state(3, "commit");
	UNTIL(state(3, "commit") > commit + 100);
}

/* Its own kernel holds all slots, so that check_log() sees them. */
static void third_returns(void)
{
	found(3, "LogSize = 512\nWindow = 256\nTransferRate = 1M\n");
	power_off(3);
	config_set(NODE(3), "LogSize", "65536");
	fill(1, 8000, LENGTH);
	power_on(3);
	await_progress();
}

SCENARIO(a_transfer_keeps_to_its_rate)
{
	uint64_t before;

	third_returns();
	before = state(3, "commit");
	task_sleep(2 * SECOND);
	/* A tenth of a second's worth may come at once. */
	CHECK((state(3, "commit") - before) * LENGTH <= 2.2 * RATE);
	CHECK(check_log(3) == 1);
}

SCENARIO(it_continues_after_a_partition_and_from_another_source)
{
	uint64_t from;

	third_returns();
	cut(3, 1, TRAFFIC_ALL);
	cut(3, 2, TRAFFIC_ALL);
	UNTIL(!state(3, "transfer_from"));
	cut(3, 1, 0);
	cut(3, 2, 0);
	await_progress();
	from = state(3, "transfer_from");
	process_signal(NODE(from)->agent, SIGKILL);
	UNTIL(state(3, "transfer_from") == 3 - from);
	CHECK(check_log(3) == 1);
}

SCENARIO(it_continues_from_its_own_disk)
{
	uint64_t commit;

	third_returns();
	commit = state(3, "commit");
	process_signal(NODE(3)->agent, SIGKILL);
	UNTIL(is(3, "wait", "agent"));
	await_progress();
	await_progress();
	power_off(3);
	power_on(3);
	CHECK(state(3, "commit") >= commit);
	CHECK(check_log(3) == 1);
}

SCENARIO(a_source_whose_port_is_blocked_is_soon_passed_over)
{
	found(3, "LogSize = 64\nWindow = 32\n");
	cut(2, 3, TRAFFIC_TCP);
	power_off(3);
	fill(1, 200, 100);
	power_on(3);
	task_sleep(3 * SECOND);
	CHECK(state(3, "commit") == state(1, "commit"));
}

/* The disks are the limit, and all are equally slow. */
SCENARIO(a_new_member_catches_up_under_full_load)
{
	uint64_t before;

	found(1, "LogSize = 512\nWindow = 256\n");
	for (unsigned int host = 1; host <= 2; host++)
		hosts[host].disk->latency = 100 * MILLISECOND;
	command_start(NODE(1), "client flood 256 4096");
	task_sleep(SECOND);
	before = state(1, "commit");
	task_sleep(4 * SECOND);
	/* About 40 writes, of more than 128 KiB each. */
	CHECK(state(1, "commit") - before > 40 * 40);
	join(2);
	for (unsigned int seconds = 0; state(1, "voters") < 2; seconds++) {
		CHECK(seconds < 60);
		task_sleep(SECOND);
	}
}
