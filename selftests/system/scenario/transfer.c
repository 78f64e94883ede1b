// SPDX-License-Identifier: GPL-2.0
/* Host 3 has missed more than the others' kernels hold, and copies it from their logs. */

#include <stdlib.h>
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

/* Copying what it has missed takes up to 100 ms. Nothing may wait for a timer on top of that. */
SCENARIO(a_pause_of_its_disk_delays_its_clients_little_longer)
{
	static const unsigned int pauses[] = { 50, 50, 50, 200, 1500 };
	struct process *load, *writer;
	unsigned int copies, took;

	found(3, "LogSize = 64\nWindow = 32\n");
	for (unsigned int host = 1; host <= 3; host++) {
		hosts[host].jitter = 5 * MICROSECOND;
		hosts[host].disk->latency = MILLISECOND;
		hosts[host].disk->steady = true;
	}
	for (unsigned int i = 0; i < sizeof(pauses) / sizeof(*pauses); i++) {
		/* Sometimes the group has been quiet. */
		task_sleep(draw(5 * SECOND));
		copies = logged(3, "is behind at slot");
		hosts[3].disk->frozen_until = world_now + pauses[i] * MILLISECOND;
		load = command_start(NODE(1), "client import 32 10 100 150");
		task_sleep(pauses[i] * MILLISECOND);
		writer = command_start(NODE(3), "client timed 300");
		CHECK(process_wait(writer, PATIENCE) && process_wait(load, PATIENCE));
		took = atoi(writer->out.text);
		narrate("after a pause of %u ms, a write took %u ms", pauses[i], took);
		CHECK(!writer->status && logged(3, "is behind at slot") > copies);
		CHECK(took < 160);
	}
}
