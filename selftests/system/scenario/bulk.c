// SPDX-License-Identifier: GPL-2.0
/* A bulk writer gets what the disks can take, and delays no small write for long. Host 1 leads. */

#include <stdlib.h>
#include <linux/paxos_kv.h>
#include "holder/service.h"
#include "holder/volume.h"
#include "holder/wire.h"
#include "machine/watchdog.h"
#include "scenario.h"

#define MB	1000000
#define HOSTS	3
#define ADDRESS	"10.77.200.1"

/* Bytes a second of the bulk writer, its failures, and the longest small write of any host in ms. */
static unsigned int throughput, failures, longest;

static void begin(uint64_t rate, const char *lines)
{
	found(HOSTS, lines);
	ON(1, "paxosctl kv history 100");
	task_sleep(2 * SECOND);
	for (unsigned int host = 1; host <= HOSTS; host++)
		hosts[host].disk->rate = rate;
}

static const char *output(struct process *process)
{
	CHECK(process_wait(process, PATIENCE) && !process->status);
	return process->out.text;
}

/* @on keeps @count puts of @size bytes under way for @ms, to so many @keys. */
static void import(unsigned int on, unsigned int count, unsigned int size, unsigned int keys,
		   unsigned int ms)
{
	struct process *writers[HOSTS + 1];
	unsigned int took;
	char command[64];

	snprintf(command, sizeof(command), "client import %u %u %u %u", count, size, keys, ms);
	narrate("host%u# %s", on, command);
	writers[0] = command_start(NODE(on), command);
	snprintf(command, sizeof(command), "client timed %u", ms);
	for (unsigned int host = 1; host <= HOSTS; host++)
		writers[host] = command_start(NODE(host), command);
	CHECK(sscanf(output(writers[0]), "%u %u", &throughput, &failures) == 2);
	longest = 0;
	for (unsigned int host = 1; host <= HOSTS; host++) {
		took = atoi(output(writers[host]));
		longest = took > longest ? took : longest;
	}
	narrate("%.2f MB/s, %u failures; the longest small write took %u ms", (double)throughput / MB,
		failures, longest);
}

SCENARIO(a_bulk_writer_on_slow_disks_delays_no_small_write)
{
	begin(5 * MB, "");
	import(1, 256, 30000, 20, 1000);
	CHECK(!failures && throughput > 4 * MB && longest < 600);
}

/* Its proposals wait there, and not in the leader's backlog, where they would be repeated. */
SCENARIO(nor_does_one_on_a_follower)
{
	uint64_t held;

	begin(5 * MB, "");
	command_start(NODE(2), "client import 256 30000 20 1");
	task_sleep(500 * MILLISECOND);
	held = state(1, "bytes_used");
	CHECK(held > MB && held < 5 * MB);
	import(2, 1, 30000, 20, 1000);
	CHECK(!failures && longest < 600);
}

SCENARIO(a_long_link_is_kept_full)
{
	network.delay = 50 * MILLISECOND;
	begin(0, "");
	import(1, 80, 30000, 20, 2000);
	CHECK(!failures && throughput > 11 * MB);
}

static void lose_second(void *unused)
{
	task_sleep(2500 * MILLISECOND);
	hosts[2].disk->frozen_until = world_now + PATIENCE;
}

SCENARIO(a_voter_with_a_slower_disk_is_kept_in_step)
{
	begin(5 * MB, "");
	hosts[3].disk->rate = 2 * MB;
	task_start(NULL, lose_second, NULL);
	import(1, 64, 30000, 20, 3000);
	CHECK(!failures && longest < 2000);
}

SCENARIO(a_voter_with_a_frozen_disk_is_left_behind)
{
	begin(5 * MB, "");
	task_start(NULL, lose_second, NULL);
	task_sleep(1500 * MILLISECOND);
	import(1, 64, 30000, 20, 3500);
	CHECK(!failures && throughput > 3 * MB && longest < 600);
}

static bool saves(unsigned int host)
{
	return tree_has(&hosts[host], STATE, "snapshot.new");
}

SCENARIO(members_write_their_snapshots_in_turn)
{
	unsigned int saved = 0;

	begin(5 * MB, "SnapshotAfter = 4M\n");
	command_start(NODE(1), "client import 16 30000 200 1500");
	for (const uint64_t end = world_now + PATIENCE; saved != 7; task_sleep(10 * MILLISECOND)) {
		CHECK(saves(1) + saves(2) + saves(3) <= 1 && world_now < end);
		saved |= saves(1) | saves(2) << 1 | saves(3) << 2;
	}
}

SCENARIO(a_client_does_not_take_the_memory_for_reserved_entries)
{
	struct process *writer;
	char command[32];
	uint64_t held;

	begin(0, "Memory = 1M\n");
	for (unsigned int host = 1; host <= HOSTS; host++)
		hosts[host].disk->frozen_until = world_now + SECOND;
	command_start(NODE(1), "client flood 780 1000");
	task_sleep(200 * MILLISECOND);
	command_start(NODE(1), "client flood 30 1");
	task_sleep(200 * MILLISECOND);
	REFUSED(1, "the limit is", 1, "paxosctl propose x");
	snprintf(command, sizeof(command), "client timed 1 %u", PAXOS_KV_RESERVE_PLACES);
	held = state(1, "bytes_used");
	writer = command_start(NODE(1), command);
	task_sleep(200 * MILLISECOND);
	CHECK(state(1, "bytes_used") > held);
	output(writer);
}

/* Host 2 has an address, and host 3 a volume under a watchdog. */
static void begin_with_holders(uint64_t rate)
{
	struct service *web;

	watchdog_model.identity = "Software Watchdog";
	watchdog_model.passes = 1;
	volume_use();
	begin(0, "SnapshotAfter = 16M\n");
	volume_disable(NODE(1));
	volume_disable(NODE(2));
	UNTIL(last_write.node == NODE(3));
	volume_enable(NODE(1));
	web = service_new("web");
	web->address = ADDRESS;
	web->n_apps = 0;
	service_install(web, NODE(2));
	UNTIL(wire_answerer(ADDRESS) == &hosts[2]);
	service_install(web, NODE(1));
	resets_await_calm();
	resets_forbidden = "only the log disks are slow";
	for (unsigned int host = 1; host <= HOSTS; host++)
		hosts[host].disk->rate = rate;
}

static void holders_watch(void *unused)
{
	for (;; task_sleep(50 * MILLISECOND))
		CHECK(wire_sender(ADDRESS) == &hosts[2] && last_write.node == NODE(3) &&
		      last_write.when + 2 * SECOND > world_now);
}

SCENARIO(neither_a_bulk_writer_nor_a_stall_costs_an_address_or_a_host)
{
	begin_with_holders(5 * MB);
	task_start(NULL, holders_watch, NULL);
	import(1 + draw(HOSTS), 800, 30000, 100, 3000);
	CHECK(!failures);
	task_sleep(10 * SECOND);
	for (unsigned int host = 1; host <= HOSTS; host++)
		hosts[host].disk->frozen_until = world_now + 60 * SECOND;
	command_start(NODE(1 + draw(HOSTS)), "client import 64 30000 20 1");
	task_sleep(75 * SECOND);
}
