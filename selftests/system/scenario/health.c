// SPDX-License-Identifier: GPL-2.0
/*
 * Every host names a fault within ten seconds, and none raises an alarm without one. The seed
 * draws the cluster, its load and the place of the fault; ../diagnoses counts over many seeds.
 */

#include <fnmatch.h>
#include <stdarg.h>
#include "scenario.h"

#define IN_TIME (10 * SECOND)

/* The number of hosts, and two different ones. */
static unsigned int size, a, b;

#define for_each_host(host) for (unsigned int host = 1; host <= size; host++)

static void set_disks(uint64_t latency)
{
	for (unsigned int host = 1; host <= HOSTS_MAX; host++)
		hosts[host].disk->latency = latency;
}

static void begin_idle(unsigned int count)
{
	size = count;
	a = 1 + draw(size);
	b = 1 + (a + draw(size - 1)) % size;
	found(size, "");
	task_sleep(5 * SECOND + draw(3 * SECOND));
}

static void begin(void)
{
	network.delay = draw(3) ? 100 * MICROSECOND : 5 * MILLISECOND;
	set_disks(100 * MICROSECOND + draw(4 * MILLISECOND));
	begin_idle(draw(3) ? 3 : 5);
	if (draw(2))
		command_start(NODE(1 + draw(size)), "client flood 1");
}

/* The first cause is on the second line, or without an agent on the only one. */
static void check_first_cause(unsigned int host, const char *text, char *globs)
{
	const char *second = strchrnul(text, '\n');
	const char *start = *second && second[1] ? second + 1 : text;
	const char *line = strndupa(start, strcspn(start, "\n"));

	while (globs)
		if (!fnmatch(strsep(&globs, "|"), line, 0))
			return;
	fail("host%u names another cause, with the fault at %u and %u: %s", host, a, b, start);
}

/* @format: globs, with | between them. */
PRINTF(1) static void all_name(const char *format, ...)
{
	struct process *asked[HOSTS_MAX + 1];
	char globs[300];
	va_list args;

	va_start(args, format);
	vsnprintf(globs, sizeof(globs), format, args);
	va_end(args);
	task_sleep(IN_TIME - SECOND / 2);
	for_each_host(host)
		asked[host] = command_start(NODE(host), "paxosctl health -t 500ms");
	for_each_host(host) {
		CHECK(process_wait(asked[host], PATIENCE));
		narrate("host%u: %s", host, asked[host]->out.text);
		check_first_cause(host, asked[host]->out.text, strdupa(globs));
	}
}

static void none_is_fine(void)
{
	for_each_host(host)
		CHECK(look(NODE(host), "paxosctl status --check")->status);
}

SCENARIO(named_frozen_disk)
{
	begin();
	hosts[a].disk->frozen_until = world_now + IN_TIME + 2 * SECOND;
	all_name("*the disk of member %u has stalled for*", a);
	none_is_fine();
	CHECK(logged(b, "has stalled for") == 1 && state(b, "survives") == size / 2 - 1);
	check_fine();
}

SCENARIO(named_slow_disk)
{
	begin();
	hosts[a].disk->latency = 110 * MILLISECOND + draw(400 * MILLISECOND);
	all_name("*the disk of member %u takes * ms*", a);
	none_is_fine();
	set_disks(MILLISECOND);
	check_fine();
}

SCENARIO(named_failing_disk)
{
	begin();
	NODE(a)->troubled = world_now + IN_TIME + 2 * SECOND;
	hosts[a].disk->broken_until = NODE(a)->troubled;
	hosts[a].disk->caches_writes = draw(2);
	all_name("*the disk of member %u fails (Input/output error)*", a);
	none_is_fine();
	check_fine();
}

SCENARIO(named_full_disk)
{
	begin();
	NODE(a)->troubled = world_now + PATIENCE;
	hosts[a].disk->capacity = hosts[a].disk->used + draw(2) * draw(1 << 20);
	all_name("*member %u warns: the log's disk is*full*|  warning: the log's disk is*full*|*the disk of member %u fails (No space*",
		 a, a);
}

SCENARIO(named_full_store)
{
	begin();
	ON(a, "paxosctl kv limit 1M");
	for (unsigned int i = 0; i < 100; i++)
		if (look(NODE(a), "client put %u", i)->status)
			break;
	all_name("*the store is * full*refuses writes*");
	none_is_fine();
}

SCENARIO(named_link_that_is_cut_one_way)
{
	static const char *const names[] = { "", "datagrams of the kernel", "heartbeats", "packets" };
	const enum traffic traffic = 1 + draw(3);

	begin();
	network.blocked[a][b] = traffic;
	all_name("*: no %s get from member %u to member %u. *", names[traffic], a, b);
	none_is_fine();
	cut(a, b, 0);
	check_fine();
}

/* Without heartbeats, each end knows only about its own direction. */
SCENARIO(named_link_that_is_cut)
{
	begin();
	cut(a, b, draw(2) ? TRAFFIC_ALL : TRAFFIC_KERNEL);
	all_name("*: no *member* %u * %u. *|*: no *member* %u * %u. *", a, b, b, a);
	none_is_fine();
}

SCENARIO(named_lossy_link)
{
	begin();
	network.loss[a][b] = 15 + draw(25);
	all_name("*of the packets from member %u to member %u are lost. *", a, b);
	none_is_fine();
	network.loss[a][b] = 0;
	check_fine();
}

SCENARIO(named_slow_link)
{
	begin();
	a = 2 + draw(size - 1);
	network.detour[a][1] = 80 * MILLISECOND + draw(100 * MILLISECOND);
	all_name("*the round trip from member 1 to member %u has risen*", a);
}

SCENARIO(named_dead_host)
{
	begin();
	lead(a);
	power_off(size--);
	all_name("*member %u is down*", size + 1);
	none_is_fine();
}

static void stays_quiet(unsigned int seconds)
{
	static const char *const alarms[] = {
		"see paxosctl health", "the disk of member", "packets", "to member", "voter ? ",
	};
	unsigned int lines = 0;

	for_each_host(host)
		for (unsigned int i = 0; i < COUNT(alarms); i++)
			lines -= logged(host, alarms[i]);
	while (seconds--) {
		task_sleep(SECOND);
		ON(1 + seconds % size, "paxosctl status --check");
	}
	for_each_host(host) {
		REFUSED(0, ": fine: ", host, "paxosctl health");
		CHECK(state(host, "survives") == size / 2);
		for (unsigned int i = 0; i < COUNT(alarms); i++)
			lines += logged(host, alarms[i]);
	}
	CHECK(!lines);
}

SCENARIO(quiet_when_idle)
{
	begin_idle(3 + 2 * draw(2));
	stays_quiet(30);
}

/* More proposals than the window holds, so the disks never rest. */
SCENARIO(quiet_when_saturated)
{
	set_disks(30 * MILLISECOND);
	begin_idle(3);
	for_each_host(host)
		command_start(NODE(host), "client flood 150");
	stays_quiet(12);
}

SCENARIO(a_disk_that_always_has_a_backlog_has_not_stalled)
{
	set_disks(100 * MILLISECOND);
	begin_idle(3);
	for_each_host(host)
		command_start(NODE(host), "client flood 20 20000");
	stays_quiet(8);
}

SCENARIO(quiet_on_a_wan)
{
	network.delay = 10 * MILLISECOND + draw(60 * MILLISECOND);
	network.jitter = network.delay / 4;
	network.loss_one_in = 500;
	begin_idle(3 + 2 * draw(2));
	command_start(NODE(a), "client flood 4");
	stays_quiet(30);
}

static void lose_heartbeats(void *unused)
{
	network.blocked[a][b] = TRAFFIC_HEARTBEATS;
	task_sleep(600 * MILLISECOND);
	network.blocked[a][b] = 0;
}

/* On a WAN, the commit in a heartbeat is always out of date, so the sender seems to lag. */
SCENARIO(a_mistaken_suspicion_raises_no_alarm)
{
	network.delay = 40 * MILLISECOND;
	begin_idle(3);
	command_start(NODE(1), "client flood 4");
	for (unsigned int i = 0; i < 6; i++) {
		const unsigned int before = logged(b = 1 + i % 3, "is suspected");
		const uint64_t end = world_now + SECOND;

		a = 1 + (b + i % 2) % 3;
		task_start(NULL, lose_heartbeats, NULL);
		for (; world_now < end; task_sleep(30 * MILLISECOND))
			REFUSED(0, ": fine: ", b, i < 3 ? "paxosctl status --check" : "paxosctl health");
		CHECK(logged(b, "is suspected") > before);
	}
}

SCENARIO(a_suspected_member_is_not_counted_on)
{
	begin_idle(3);
	process_signal(NODE(3)->agent, SIGSTOP);
	UNTIL(logged(1, "member 3: its agent is suspected"));
	REFUSED(1, "must not stop", 1, "paxosctl status --can-stop 2");
	REFUSED(1, "not up: member 3", 1, "paxosctl status --check");
}

/* Among slow disks a stall raises the alarm later, but nobody may count on that disk meanwhile. */
SCENARIO(a_disk_that_may_have_stalled_is_not_counted_on)
{
	begin_idle(3);
	set_disks(800 * MILLISECOND);
	task_sleep(2 * IN_TIME);
	command_start(NODE(1), "client flood 4");
	task_sleep(3 * SECOND);
	hosts[3].disk->frozen_until = world_now + PATIENCE;
	task_sleep(3 * SECOND);
	REFUSED(1, "must not stop", 1, "paxosctl status --can-stop 2");
}

SCENARIO(quiet_on_uniformly_slow_disks)
{
	set_disks(30 * MILLISECOND + draw(770 * MILLISECOND));
	begin_idle(3 + 2 * draw(2));
	if (draw(2))
		command_start(NODE(a), "client flood 4");
	stays_quiet(30);
}

/* A record waits for the sync before its own, too. */
SCENARIO(disks_that_all_take_most_of_a_second_have_not_stalled)
{
	begin_idle(3);
	set_disks(800 * MILLISECOND);
	task_sleep(2 * IN_TIME);
	command_start(NODE(a), "client flood 4");
	stays_quiet(60);
	hosts[a].disk->frozen_until = world_now + PATIENCE;
	all_name("*the disk of member %u has stalled for*", a);
	none_is_fine();
}

SCENARIO(two_slow_disks_of_three_are_both_named)
{
	begin_idle(3);
	hosts[1].disk->latency = 125 * MILLISECOND;
	hosts[3].disk->latency = 125 * MILLISECOND;
	all_name("*the disk of member 1 takes*the disk of member 3 takes*");
}

/* Such a disk completes a lone sync at once, as for the renewal of a lease. */
SCENARIO(a_throttled_disk_is_named_without_load_until_it_is_repaired)
{
	begin_idle(3);
	hosts[a].disk->spacing = 125 * MILLISECOND;
	task_sleep(30 * SECOND);
	all_name("*the disk of member %u takes * ms*", a);
	for (unsigned int i = 0; i < 10; i++) {
		task_sleep(SECOND);
		REFUSED(0, ": degraded: ", b, "paxosctl health");
	}
	CHECK(!logged(b, "no disk is much slower"));
	hosts[a].disk->spacing = 0;
	check_fine();
	hosts[b].disk->spacing = 125 * MILLISECOND;
	for (unsigned int i = 0; i < 40; i++) {
		task_sleep(SECOND);
		fill(a, 1, 20);
	}
	REFUSED(1, "ms for a sync", a, "paxosctl status --check");
}

SCENARIO(among_throttled_disks_a_restarted_agent_does_not_claim_a_fast_one)
{
	for (unsigned int host = 1; host <= 3; host++)
		hosts[host].disk->spacing = 125 * MILLISECOND;
	begin_idle(3);
	task_sleep(40 * SECOND);
	for_each_host(host) {
		service_stop(NODE(host));
		service_start(NODE(host));
		task_sleep(IN_TIME);
		stays_quiet(3);
	}
}

SCENARIO(a_host_that_the_others_do_not_hear_is_not_fine)
{
	begin_idle(3);
	network.blocked[3][1] = TRAFFIC_KERNEL;
	network.blocked[3][2] = TRAFFIC_KERNEL;
	all_name("*from member 3 to member 1, and *from member 3 to member 2. *");
	none_is_fine();
}

SCENARIO(a_host_without_a_quorum_of_disks_knows_that_it_cannot_commit)
{
	begin_idle(3);
	hosts[2].disk->frozen_until = world_now + PATIENCE;
	hosts[3].disk->frozen_until = world_now + PATIENCE;
	task_sleep(IN_TIME);
	REFUSED(1, "this host cannot commit", 1, "paxosctl status --check");
}

SCENARIO(only_a_host_that_is_not_needed_can_stop)
{
	begin_idle(3);
	REFUSED(0, "member 2 can stop", 2, "paxosctl status --can-stop self");
	REFUSED(1, "no such member", 2, "paxosctl status --can-stop 4");
	cut(1, 3, TRAFFIC_KERNEL);
	task_sleep(IN_TIME);
	REFUSED(1, "must not stop: no datagrams", 1, "paxosctl status --can-stop 2");
	ON(1, "paxosctl status --can-stop 3");
	CHECK(shows(2, "survives: 0 more failures, instead of 1"));
	cut(1, 3, 0);
	hosts[3].disk->frozen_until = world_now + PATIENCE;
	task_sleep(6 * SECOND + SECOND / 2);
	REFUSED(1, "must not stop", 1, "paxosctl status --can-stop 2");
	ON(1, "paxosctl status --can-stop 3");
	process_signal(NODE(1)->agent, SIGSTOP);
	REFUSED(1, "cannot be judged", 1, "paxosctl status --can-stop 3");
}

SCENARIO(an_agent_that_was_stopped_counts_at_once)
{
	found(3, "TimeoutMin = 10s\nTimeoutMax = 20s\n");
	service_stop(NODE(3));
	task_sleep(10 * MILLISECOND);
	REFUSED(1, "must not stop", 2, "paxosctl status --can-stop self");
	REFUSED(1, "does not count", 2, "paxosctl status --check");
	power_off(3);
	size = 2;
	all_name("*member 3 is down*");
}

SCENARIO(a_rolling_reboot_that_asks_first_never_loses_the_quorum)
{
	found(3, "Window = 16\nLogSize = 32\nTransferRate = 1M\n");
	for (unsigned int host = 1; host <= 3; host++) {
		const unsigned int next = host % 3 + 1;

		insist(NULL, NODE(host), "paxosctl status --can-stop self");
		power_off(host);
		task_sleep(SECOND);
		ON(next, "paxosctl health -t 2s");
		REFUSED(1, "must not stop", next, "paxosctl status --can-stop self");
		fill(next, 250, 30000);
		power_on(host);
	}
}
