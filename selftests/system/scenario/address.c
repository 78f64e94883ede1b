// SPDX-License-Identifier: GPL-2.0
/* A floating address. The judges of the wire watch over each of these. */

#include <arpa/inet.h>
#include "holder/service.h"
#include "holder/wire.h"
#include "scenario.h"

#define ADDRESS	"10.77.200.1"
#define BACKUP	"/etc/paxos/backup"

static struct service *web;

static bool answers(unsigned int host)
{
	return wire_answerer(ADDRESS) == &hosts[host];
}

/* Host 1 has the address, host 2 stands by, and host 3 leads. */
static void start_with(unsigned int units)
{
	found(3, "");
	lead(3);
	web = service_new("web");
	web->address = ADDRESS;
	web->n_apps = units;
	web->checked = units;
	service_install(web, NODE(1));
	UNTIL(answers(1));
	service_install(web, NODE(2));
	check_fine();
}

static void start(void)
{
	start_with(0);
}

static void isolate(unsigned int host, enum traffic traffic)
{
	for (unsigned int other = 1; other <= 3; other++)
		if (other != host)
			cut(host, other, traffic);
}

/* The client's ARP cache would last for 30 s. */
SCENARIO(an_owner_that_is_cut_off_falls_silent_though_its_daemon_hangs)
{
	uint64_t since;

	start();
	process_signal(unit_main(NODE(1), web->daemon_name), SIGSTOP);
	isolate(1, TRAFFIC_ALL);
	since = world_now;
	UNTIL(answers(2));
	CHECK(world_now - since < 7 * SECOND);
	isolate(1, 0);
	task_sleep(10 * SECOND);
	CHECK(answers(2));
}

SCENARIO(a_frozen_owner_sends_for_four_fifths_of_its_lease_at_most)
{
	start();
	/* One that is about to announce would mislead the client. So wait until it has just done so. */
	task_sleep(5 * SECOND);
	wire_set_stranger(ADDRESS, true);
	wire_set_stranger(ADDRESS, false);
	UNTIL(answers(1));
	clock_freeze(&hosts[1], 20 * SECOND);
	isolate(1, TRAFFIC_ALL);
	task_sleep(20 * SECOND + MILLISECOND);
	CHECK(answers(2) && wire_sender(ADDRESS) == &hosts[1]);
	task_sleep(4 * SECOND);
	CHECK(answers(2) && wire_sender(ADDRESS) == &hosts[2]);
}

/* Without it there is no quorum, so it still owns the service when it resumes. */
SCENARIO(a_long_pause_is_no_failure_of_the_owner)
{
	found(2, "");
	web = service_new("web");
	web->address = ADDRESS;
	web->n_apps = 0;
	service_install(web, NODE(1));
	UNTIL(answers(1));
	service_install(web, NODE(2));
	for (unsigned int round = 0; round < 4; round++) {
		check_fine();
		/* Several in a minute do add up, but are still no fault of the host. */
		CHECK(round > 1 || !logged(1, "must stop"));
		task_sleep(draw(2 * SECOND));
		hosts[answers(1) ? 1 : 2].paused_until = world_now + 20 * SECOND;
		task_sleep(25 * SECOND);
	}
	CHECK(!logged(1, "failure 1 on") && !logged(2, "failure 1 on"));
}

/* After it has started over, the owner waits for the end of its own former lease. */
static void wait_for_the_lock(unsigned int units)
{
	struct snapshot *snapshot;

	hosts[1].revertible = true;
	start_with(units);
	snapshot = node_snapshot(NODE(1));
	ON(1, "paxosctl kv put later x");
	task_sleep(SECOND);
	NODE(1)->wounded = true;
	node_resume(NODE(1), snapshot, false);
	UNTIL(NODE(1)->renewed && !answers(1));
	for (unsigned int host = 1; host <= 3; host++)
		hosts[host].disk->frozen_until = world_now + 20 * SECOND;
	apps_ail(web, NODE(1), CHECK_FAILS, 1);
	task_sleep(20 * SECOND);
	apps_ail(web, NODE(1), CHECK_FAILS, -1);
	UNTIL(answers(1) || answers(2));
	CHECK(logged(1, "waiting for " ADDRESS) && !logged(1, "failure 1 on"));
}

SCENARIO(a_long_wait_for_the_lock_is_no_failure_of_the_owner)
{
	wait_for_the_lock(0);
}

SCENARIO(nor_if_its_check_needs_the_address)
{
	wait_for_the_lock(1);
}

SCENARIO(an_owner_that_loses_its_address_does_not_finish_a_slow_start)
{
	struct snapshot *snapshot;

	hosts[1].revertible = true;
	found(3, "");
	lead(3);
	web = service_new("web");
	web->address = ADDRESS;
	web->n_apps = 1;
	web->apps->start_takes = 200 * SECOND;
	web->lines = "StartTimeout = 300s\n";
	service_install(web, NODE(1));
	UNTIL(answers(1));
	service_install(web, NODE(2));
	UNTIL(logged(2, "standby"));
	task_sleep(SECOND);
	snapshot = node_snapshot(NODE(1));
	ON(1, "paxosctl kv put later x");
	task_sleep(SECOND);
	NODE(1)->wounded = true;
	node_resume(NODE(1), snapshot, false);
	UNTIL(NODE(1)->renewed && !answers(1));
	for (unsigned int host = 1; host <= 3; host++)
		hosts[host].disk->frozen_until = world_now + 20 * SECOND;
	task_sleep(20 * SECOND);
	CHECK(logged(1, "must stop: waiting for " ADDRESS));
}

SCENARIO(the_wait_leaves_the_units_their_time_to_start)
{
	found(3, "");
	lead(3);
	web = service_new("web");
	web->address = ADDRESS;
	web->n_apps = 1;
	web->apps->start_takes = 10 * SECOND;
	service_install(web, NODE(1));
	UNTIL(service_runs_on(web, NODE(1)));
	service_install(web, NODE(2));
	service_install(web, NODE(3));
	check_fine();
	for (unsigned int host = 1; host <= 3; host++)
		hosts[host].disk->latency = 200 * MILLISECOND;
	power_off(1);
	UNTIL(logged(2, ": starting"));
	for (unsigned int host = 1; host <= 3; host++)
		hosts[host].disk->frozen_until = world_now + 14 * SECOND;
	UNTIL(service_runs_on(web, NODE(2)));
	CHECK(!logged(2, "failure 1 on"));
}

SCENARIO(a_wait_that_outlasts_a_start_is_no_failure)
{
	unsigned int host;

	start();
	for (host = 1; host <= 3; host++)
		hosts[host].disk->latency = 200 * MILLISECOND;
	power_off(1);
	UNTIL(logged(2, ": starting") || logged(3, ": starting"));
	for (host = 1; host <= 3; host++)
		hosts[host].disk->frozen_until = world_now + 330 * SECOND;
	task_sleep(330 * SECOND);
	UNTIL(answers(2) || answers(3));
	CHECK(logged(2, "must stop: waiting for") + logged(3, "must stop: waiting for"));
	CHECK(!logged(2, "failure 1 on") && !logged(3, "failure 1 on"));
}

SCENARIO(the_old_cluster_keeps_it_until_a_restore_is_confirmed)
{
	start();
	ON(1, "paxosctl snapshot save " BACKUP);
	service_stop(NODE(1));
	ON(1, "paxosctl snapshot restore --yes -c " CONFIG " " BACKUP);
	service_start(NODE(1));
	UNTIL(answers(2));
	task_sleep(20 * SECOND);
	CHECK(answers(2) && shows(1, "paxosctl confirm"));
	power_off(2);
	power_off(3);
	task_sleep(20 * SECOND);
	CHECK(!wire_sender(ADDRESS));
	insist(NULL, NODE(1), "paxosctl confirm --yes");
	UNTIL(answers(1));
	power_on(2);
	power_on(3);
	UNTIL(is(2, "lifecycle", "stopped") && is(3, "lifecycle", "stopped"));
	CHECK(answers(1));
}

#define CONFLICT "another machine (02:00:00:00:00:99) has " ADDRESS

static bool is_fine(unsigned int host)
{
	return !run(NULL, NODE(host), "paxosctl status --check")->status;
}

static void define(const char *address)
{
	found(3, "");
	lead(3);
	web = service_new("web");
	web->address = address;
	web->n_apps = 0;
	wire_watch(address, web->lease * SECOND);
}

static void check_unused(const char *address, uint64_t duration)
{
	for (const uint64_t end = world_now + duration; world_now < end; task_sleep(50 * MILLISECOND))
		CHECK(!wire_sender(address));
}

SCENARIO(an_address_in_use_is_left_alone_until_it_is_free)
{
	define(ADDRESS);
	wire_set_stranger(ADDRESS, true);
	service_install(web, NODE(1));
	service_install(web, NODE(2));
	check_unused(ADDRESS, 40 * SECOND);
	CHECK(!is_fine(3) && shows(3, CONFLICT));
	wire_set_stranger(ADDRESS, false);
	check_fine();
	CHECK(!logged(1, "failure 1 on") && !logged(2, "failure 1 of"));
}

SCENARIO(the_address_of_a_member_is_refused_even_while_that_is_off)
{
	static char address[INET_ADDRSTRLEN];

	define(ADDRESS);
	web->address = inet_ntop(AF_INET, &hosts[2].address, address, sizeof(address));
	power_off(2);
	service_install(web, NODE(1));
	check_unused(address, 20 * SECOND);
	CHECK(shows(3, "is the address of member 2"));
}

SCENARIO(an_owner_reports_a_conflict_and_keeps_its_address)
{
	start();
	wire_set_stranger(ADDRESS, true);
	UNTIL(shows(3, CONFLICT));
	task_sleep(60 * SECOND);
	CHECK(!is_fine(3) && wire_sender(ADDRESS) == &hosts[1] && !logged(1, "must stop"));
	power_off(1);
	UNTIL(shows(3, "failing on host 2*" CONFLICT));
	wire_set_stranger(ADDRESS, false);
	power_on(1);
	check_fine();
}

SCENARIO(a_new_address_is_probed_while_the_service_runs_with_its_old_one)
{
	start();
	web->address = "10.77.200.2";
	service_write(web, NODE(2));
	wire_set_stranger(web->address, true);
	service_hang_up(web, NODE(2));
	UNTIL(logged(2, "unfit: another machine"));
	power_off(1);
	check_unused(web->address, 30 * SECOND);
}

/* A round of probes takes 900 ms. No host may take another for a stranger, either. */
SCENARIO(a_takeover_waits_for_no_probe)
{
	start();
	service_install(web, NODE(3));
	check_fine();
	for (unsigned int move = 1; move <= 30; move++) {
		const uint64_t since = world_now;
		struct process *command;
		char line[40];

		snprintf(line, sizeof(line), "paxosctl failover move web %u", 1 + move % 3);
		command = command_start(NODE(3), line);
		UNTIL(strstr(command->out.text, "is running on host"));
		CHECK(answers(1 + move % 3) && world_now - since < 600 * MILLISECOND);
		/* It would go on watching, and the next move must come soon. */
		process_signal(command, SIGKILL);
		task_sleep(200 * MILLISECOND + draw(2 * SECOND));
	}
	ON(3, "paxosctl failover move web 2");
	CHECK(answers(2));
	for (unsigned int host = 1; host <= 3; host++)
		CHECK(!logged(host, "another machine"));
}

/* The client's ARP cache would last for 30 s. */
SCENARIO(a_later_announcement_repairs_the_cache_of_a_client)
{
	start();
	for (unsigned int round = 0; round < 3; round++) {
		task_sleep(20 * SECOND);
		wire_set_stranger(ADDRESS, true);
		wire_set_stranger(ADDRESS, false);
		CHECK(!answers(1));
		task_sleep(12 * SECOND);
		CHECK(answers(1));
	}
}
