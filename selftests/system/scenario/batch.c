// SPDX-License-Identifier: GPL-2.0
/* Transactions that share a slot, and revisions that are no longer slots. Host 1 leads. */

#include <inttypes.h>
#include <stdlib.h>
#include "machine/disk.h"
#include "scenario.h"

#define BACKUP	"/etc/paxos/backup"

static uint64_t revision(unsigned int host)
{
	const char *at = strstr(look(NODE(host), "paxosctl kv put -j now 1")->out.text, "\"revision\":");

	CHECK(at);
	return strtoull(strpbrk(at, "123456789"), NULL, 10);
}

/* How many slots @command takes. */
static uint64_t slots(unsigned int host, const char *command)
{
	const uint64_t before = state(1, "commit");

	ON(host, "%s", command);
	task_sleep(100 * MILLISECOND);
	return state(1, "commit") - before;
}

static void begin(const char *lines)
{
	found(3, lines);
	revision(1);
	task_sleep(5 * SECOND);
}

SCENARIO(transactions_that_are_queued_together_share_a_slot)
{
	uint64_t before;

	begin("");
	for (unsigned int host = 1; host <= 2; host++) {
		before = revision(host);
		/* The first does not wait for the others. */
		CHECK(slots(host, "client batch 65") == 3);
		CHECK(revision(host) == before + 66);
	}
}

SCENARIO(each_of_them_finds_as_much_as_it_would_alone)
{
	begin("");
	CHECK(slots(2, "client batch 33 30000") == 3);
	CHECK(slots(2, "client batch 33 300") == 3);
}

SCENARIO(a_batch_does_not_wait_behind_bulk_data)
{
	uint64_t begun;

	begin("");
	ON(1, "paxosctl kv history 100");
	for (unsigned int host = 1; host <= 3; host++)
		hosts[host].disk->rate = 5000000;
	command_start(NODE(2), "client import 256 30000 20 5000");
	task_sleep(SECOND);
	begun = world_now;
	ON(2, "client batch 60");
	CHECK(world_now - begun < 600 * MILLISECOND);
}

SCENARIO(nor_for_a_voter_whose_disk_pauses)
{
	struct process *writer;
	uint64_t commit;

	begin("");
	ON(1, "paxosctl kv history 100");
	for (unsigned int host = 1; host <= 3; host++)
		hosts[host].disk->rate = 10000000;
	writer = command_start(NODE(1), "client import 400 256 20 1000");
	task_sleep(100 * MILLISECOND);
	hosts[3].disk->frozen_until = world_now + 2 * SECOND;
	for (unsigned int i = 0; i < 7; i++) {
		commit = state(1, "commit");
		task_sleep(100 * MILLISECOND);
		CHECK(state(1, "commit") > commit);
	}
	CHECK(process_wait(writer, PATIENCE) && !writer->status);
}

SCENARIO(small_puts_at_a_full_store_wait_for_compactions)
{
	const struct process *writer;
	unsigned int rate, failures;

	begin("");
	ON(1, "paxosctl kv limit 64K");
	writer = run(NULL, NODE(2), "client import 200 300 20 300");
	CHECK(sscanf(writer->out.text, "%u %u", &rate, &failures) == 2 && rate && !failures);
}

SCENARIO(a_watch_from_now_sees_no_earlier_batch)
{
	struct process *watch;

	begin("");
	ON(1, "client batch 300");
	ON(1, "paxosctl kv put seen early");
	watch = command_start(NODE(2), "paxosctl kv watch seen");
	task_sleep(SECOND);
	ON(1, "paxosctl kv put seen late");
	UNTIL(watch->out.text && strstr(watch->out.text, "late"));
	CHECK(!strstr(watch->out.text, "early"));
}

SCENARIO(revisions_go_on_from_a_snapshot_and_after_a_restore)
{
	uint64_t last;

	settings.one_file = true;
	begin("");
	ON(1, "client batch 300");
	ON(2, "paxosctl snapshot save " BACKUP);
	last = revision(1);
	power_off(2);
	power_on(2);
	UNTIL(!look(NODE(2), "paxosctl kv get now")->status);
	CHECK(revision(2) - last < 10 && revision(3) - last < 10);
	ON(2, "paxosctl kv get --quorum now");
	power_off(1);
	power_off(3);
	service_stop(NODE(2));
	ON(2, "paxosctl snapshot restore --yes -c " CONFIG " " BACKUP);
	service_start(NODE(2));
	UNTIL(state(2, "leader") == NODE(2)->id);
	last = revision(2);
	CHECK(last > 1000000 && last == state(2, "commit"));
}
