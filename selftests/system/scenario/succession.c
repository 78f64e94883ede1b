// SPDX-License-Identifier: GPL-2.0
/* What the members of a cluster do once host 1 has been restored from its backup. */

#include "scenario.h"

#define BACKUP	"/etc/paxos/backup"
#define STARTED	"runs: incarnation"
#define NEW_KEY	"YW5vdGhlciBrZXkgMDAwMQ=="

static const char *former, *successor;

static void back_up(unsigned int count, const char *lines)
{
	found(count, lines);
	former = config_get(NODE(1), "Cluster");
	ON(1, "paxosctl kv put key old");
	ON(1, "paxosctl snapshot save " BACKUP);
	tree_copy(&hosts[1], BACKUP, &hosts[2], BACKUP);
}

static void restore(unsigned int host, const char *options)
{
	service_stop(NODE(host));
	ON(host, "paxosctl snapshot restore --yes%s -c " CONFIG " " BACKUP, options);
	successor = config_get(NODE(host), "Cluster");
	service_start(NODE(host));
	insist(NULL, NODE(host), "paxosctl kv put key new");
}

static void restore_after_a_blackout(const char *lines)
{
	back_up(3, lines);
	power_off(2);
	power_off(3);
	restore(1, "");
}

static void confirm(void)
{
	insist(NULL, NODE(1), "paxosctl confirm --yes");
	UNTIL(!look(NODE(1), "paxosctl kv get dlm/history/notice/%s", former)->status);
}

/* The old hosts look off, but hosts 2 and 3 are only cut off, and the others stay so. */
static void confirm_by_mistake(void)
{
	unsigned int host;

	for (host = 2; host <= HOSTS_MAX; host++)
		cut(1, host, TRAFFIC_ALL);
	confirm();
	cut(1, 2, 0);
	cut(1, 3, 0);
}

static bool hears_them_serve(const char *words)
{
	return ends_with(look(NODE(1), "paxosctl kv get dlm/history/serving/%s", former), 0, words);
}

static bool is_inert(unsigned int host)
{
	return ends_with(look(NODE(host), "paxosctl kv get dlm/history/inert"), 0, "succeeded");
}

static void await_stop(unsigned int host)
{
	char advice[100];

	UNTIL(is(host, "lifecycle", "stopped"));
	snprintf(advice, sizeof(advice), "has stopped*rejoin -c FILE %s*resume", successor);
	UNTIL(shows(host, advice));
	CHECK(!shows(host, "member add"));
	CHECK(run(NULL, NODE(host), "paxosctl kv put -t 1s key stale")->status);
	CHECK(run(NULL, NODE(host), "paxosctl kv get -t 1s --serializable key")->status);
}

static void keeps_working(unsigned int host)
{
	task_sleep(10 * SECOND);
	ON(host, "paxosctl kv put key old");
	CHECK(!is_inert(host));
}

static void resume(unsigned int host)
{
	service_stop(NODE(host));
	REFUSED(0, "Resuming revives", host, "paxosctl resume --yes -c " CONFIG);
	service_start(NODE(host));
}

/* They hear each other at once, and the successor only after its next ARP request. */
static void boot_together(void)
{
	NODE(2)->enabled = false;
	NODE(3)->enabled = false;
	node_switch_on(NODE(2));
	node_switch_on(NODE(3));
	cut(1, 2, TRAFFIC_ALL);
	cut(1, 3, TRAFFIC_ALL);
	service_start(NODE(2));
	service_start(NODE(3));
	task_sleep(SECOND);
	cut(1, 2, 0);
	cut(1, 3, 0);
}

SCENARIO(hosts_that_boot_after_the_confirmation_never_start)
{
	unsigned int starts;

	restore_after_a_blackout("Encryption = yes\n");
	starts = logged(2, STARTED) + logged(3, STARTED);
	confirm();
	boot_together();
	await_stop(2);
	await_stop(3);
	UNTIL(shows(1, "take no part: member 2 at *, member 3 at *paxosctl rejoin"));

	power_off(1);
	power_off(2);
	power_off(3);
	boot_together();
	await_stop(2);
	await_stop(3);
	CHECK(logged(2, STARTED) + logged(3, STARTED) == starts);

	power_on(1);
	UNTIL(shows(1, "take no part: member 2 at *, member 3 at"));
	power_off(3);
	service_stop(NODE(2));
	ON(2, "paxosctl rejoin --yes -c " CONFIG " %s", successor);
	service_start(NODE(2));
	UNTIL(ends_with(look(NODE(2), "paxosctl kv get key"), 0, "new"));
	UNTIL(!shows(1, "former cluster") && !shows(2, "former cluster"));
}

SCENARIO(hosts_that_boot_before_it_wait)
{
	restore_after_a_blackout("");
	boot_together();
	UNTIL(is(2, "lifecycle", "waiting") && is(3, "lifecycle", "waiting"));
	task_sleep(10 * SECOND);
	CHECK(shows(2, "does not start") && shows(1, "take no part") && !hears_them_serve(""));

	/* The restore is given up, and then taken up again. */
	power_off(1);
	insist(NULL, NODE(2), "paxosctl kv put key old");
	power_off(2);
	power_off(3);
	power_on(1);
	power_on(3);
	UNTIL(is(3, "lifecycle", "waiting"));
	confirm();
	await_stop(3);
	power_on(2);
	await_stop(2);
}

SCENARIO(so_do_agents_that_were_only_stopped)
{
	back_up(3, "");
	service_stop(NODE(2));
	service_stop(NODE(3));
	restore(1, "");
	task_sleep(10 * SECOND);
	service_start(NODE(2));
	service_start(NODE(3));
	UNTIL(is(2, "lifecycle", "waiting") && is(3, "lifecycle", "waiting"));
	confirm();
	await_stop(2);
	await_stop(3);
}

SCENARIO(a_member_without_a_quorum_warns_the_next_one)
{
	back_up(3, "");
	power_off(3);
	cut(1, 3, TRAFFIC_ALL);
	restore(1, "");
	UNTIL(shows(2, "will stop once that is confirmed"));
	power_on(3);
	UNTIL(is(3, "lifecycle", "waiting"));
	cut(1, 2, TRAFFIC_ALL);
	power_off(3);
	confirm();
	cut(1, 2, 0);
	power_on(3);
	await_stop(2);
	await_stop(3);
}

SCENARIO(only_a_confirmed_successor_stops_a_majority)
{
	back_up(4, "");
	cut(1, 4, TRAFFIC_ALL);
	restore(1, "");
	REFUSED(1, "still running: member 2", 1, "paxosctl confirm --yes");
	UNTIL(hears_them_serve("member 2") && hears_them_serve("member 3"));
	UNTIL(shows(1, "still runs: member 2") && shows(4, "will stop once that is confirmed"));
	keeps_working(2);
	confirm_by_mistake();
	await_stop(2);
	await_stop(3);
	await_stop(4);
	UNTIL(!hears_them_serve(""));
}

SCENARIO(a_member_returns_to_a_working_majority_without_delay)
{
	uint64_t since;

	back_up(5, "");
	restore(1, "");
	UNTIL(shows(5, "will stop once that is confirmed"));
	power_off(5);
	node_switch_on(NODE(5));
	since = world_now;
	UNTIL(logged(5, STARTED) == 2);
	CHECK(world_now - since < SECOND);
	keeps_working(5);
}

SCENARIO(a_copy_or_another_key_or_cluster_stops_nobody)
{
	back_up(3, "");
	service_stop(NODE(1));
	ON(1, "paxosctl group del 1");
	restore(1, " --copy");
	ON(1, "paxosctl confirm --yes");
	keeps_working(2);

	/* Host 1 claims to succeed them, but lacks their key. */
	ON(1, "paxosctl kv put --reserved dlm/history/former/%s 2=%s:7401", former, node_address(NODE(2)));
	keeps_working(2);
	ON(1, "paxosctl kv del --reserved dlm/history/former/%s", former);
	task_sleep(SECOND);

	config_set(NODE(1), "OtherKey", config_get(NODE(2), "Key"));
	CHECK(service_reload(NULL, NODE(1)));
	ON(1, "paxosctl kv put --reserved dlm/history/former/%032u 2=%s:7401", 1, node_address(NODE(2)));
	keeps_working(2);
	CHECK(!logged(2, "succeeded this one") && !logged(2, "from this one"));

	ON(1, "paxosctl kv put --reserved dlm/history/former/%s 2=%s:7401", former, node_address(NODE(2)));
	await_stop(2);
	await_stop(3);
}

/* The first offers are answered in time. Their proofs, and all later offers, look like recordings. */
SCENARIO(a_late_notice_counts_for_nothing)
{
	back_up(3, "");
	cut(1, 2, TRAFFIC_ALL);
	cut(1, 3, TRAFFIC_ALL);
	restore(1, "");
	confirm();
	network.detour[1][2] = SECOND;
	cut(1, 2, 0);
	task_sleep(900 * MILLISECOND);
	network.detour[1][2] = 5 * SECOND;
	UNTIL(hears_them_serve("member 2"));
	keeps_working(2);
	CHECK(!hears_them_serve(""));
	network.detour[1][2] = 0;
	await_stop(2);
}

static unsigned long long record_a_holder(const char *ttl)
{
	unsigned long long lease;

	CHECK(sscanf(insist(NULL, NODE(2), "paxosctl kv lease grant %s", ttl)->out.text,
		     "lease %llu", &lease) == 1);
	ON(2, "paxosctl kv put --reserved dlm/fence/%llu holder", lease);
	return lease;
}

SCENARIO(the_quorum_stays_until_holders_have_let_go)
{
	unsigned long long lease;
	uint64_t since;

	back_up(3, "");
	restore(1, "");
	lease = record_a_holder("600s");
	/* This one is dead, and must not be waited for. */
	record_a_holder("2s");
	since = world_now;
	confirm_by_mistake();
	UNTIL(is_inert(3));
	service_stop(NODE(2));
	service_start(NODE(2));
	task_sleep(15 * SECOND);
	CHECK(shows(2, "stops once no host is armed"));
	ON(3, "paxosctl kv del --reserved dlm/fence/%llu", lease);
	await_stop(2);
	await_stop(3);
	CHECK(world_now - since < 60 * SECOND);
}

SCENARIO(but_not_for_ever)
{
	back_up(3, "");
	restore(1, "");
	record_a_holder("600s");
	confirm_by_mistake();
	await_stop(2);
	await_stop(3);
}

SCENARIO(one_resume_revives_the_cluster)
{
	back_up(5, "");
	power_off(5);
	restore(1, "");
	insist(NULL, NODE(2), "paxosctl kv put last write");
	confirm_by_mistake();
	await_stop(2);
	await_stop(3);
	await_stop(4);
	resume(3);
	insist(NULL, NODE(2), "paxosctl kv get last");
	UNTIL(!is_inert(2));

	/* It has missed all of this. */
	power_on(5);
	keeps_working(2);
	keeps_working(5);
	CHECK(shows(1, "still runs: member 2"));
	power_off(2);
	power_off(3);
	boot_together();
	keeps_working(3);
}

SCENARIO(a_confirmation_after_a_resume_counts)
{
	restore_after_a_blackout("");
	boot_together();
	UNTIL(is(2, "lifecycle", "waiting") && is(3, "lifecycle", "waiting"));
	resume(2);
	keeps_working(3);
	confirm_by_mistake();
	await_stop(2);
	await_stop(3);
}

SCENARIO(a_new_key_does_not_disarm_the_successor)
{
	restore_after_a_blackout("");
	confirm();
	service_stop(NODE(1));
	config_set(NODE(1), "Key", NEW_KEY);
	power_off(1);
	service_start(NODE(1));
	power_on(1);
	insist(NULL, NODE(1), "paxosctl kv put key new");
	boot_together();
	await_stop(2);
	await_stop(3);
}

/* The backup has the first successor's records, and is not inert. */
SCENARIO(a_second_successor_needs_its_own_confirmation)
{
	restore_after_a_blackout("");
	confirm();
	ON(1, "paxosctl snapshot save " BACKUP);
	restore(1, " --again");
	boot_together();
	task_sleep(10 * SECOND);
	CHECK(is(2, "lifecycle", "waiting") && is(3, "lifecycle", "waiting"));
	confirm();
	await_stop(2);
	await_stop(3);
}

SCENARIO(two_successors_warn_of_each_other)
{
	restore_after_a_blackout("");
	power_on(2);
	restore(2, "");
	UNTIL(shows(1, "is another successor") && shows(2, "is another successor"));
	REFUSED(1, "which was also made from it", 1, "paxosctl confirm --yes");
	power_off(2);
	insist(NULL, NODE(1), "paxosctl confirm --yes");
}

SCENARIO(a_stopped_member_can_leave)
{
	restore_after_a_blackout("");
	confirm();
	power_on(2);
	await_stop(2);
	service_stop(NODE(2));
	ON(2, "paxosctl leave --yes -c " CONFIG);
	UNTIL(!look(NODE(1), "paxosctl status --check")->status);
}
