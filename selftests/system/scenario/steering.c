// SPDX-License-Identifier: GPL-2.0
/* What else decides where a service runs: its conditions, stop and pause, and maintenance mode. */

#include "holder/wire.h"
#include "service.h"

#define ADDRESS "10.77.200.1"

static void start_with(const char *condition)
{
	define();
	app->condition = condition;
	start();
}

SCENARIO(a_standby_whose_condition_fails_gets_nothing)
{
	const struct process *process;

	start_with("Condition");
	process = unit_main(NODE(1), app->apps[0].name);
	AIL(2, CONDITION_FAILS);
	WITHIN(2, listed(2, "unfit+( )0+( )the condition fails"));
	WITHIN(5, warns("app has no fit standby"));
	REFUSED(1, "the condition fails", 3, "paxosctl failover move app 2");
	REFUSED(1, "the condition fails", 3, "paxosctl failover drain 1");
	CHECK(!process->ended);
	HEAL(2, CONDITION_FAILS);
	WITHIN(3, RUNS(2));
}

SCENARIO(an_owner_whose_condition_fails_hands_over_without_a_failure)
{
	start_with("Condition");
	AIL(1, CONDITION_FAILS);
	WITHIN(3, RUNS(2));
	HEAL(1, CONDITION_FAILS);
	WITHIN(2, listed(1, "standby+( )0"));
}

SCENARIO(a_condition_that_fails_briefly_or_everywhere_moves_nothing)
{
	start_with("Condition");
	for (unsigned int i = 0; i < 12; i++) {
		AIL(1, CONDITION_FAILS);
		task_sleep(SECOND);
		HEAL(1, CONDITION_FAILS);
		task_sleep(2 * SECOND + draw(SECOND));
		AIL(1, CONDITION_FAILS);
		AIL(2, CONDITION_FAILS);
		task_sleep(3 * SECOND + draw(SECOND));
		CHECK(listed(1, "failing+( )0+( )the condition fails"));
		HEAL(1, CONDITION_FAILS);
		HEAL(2, CONDITION_FAILS);
		task_sleep(2 * SECOND + draw(SECOND));
	}
	CHECK(!logged(1, "must stop"));
}

SCENARIO(an_address_follows_a_primary_any_number_of_times)
{
	unsigned int primary = 1, next;

	define();
	app->address = ADDRESS;
	app->n_apps = 0;
	app->condition = "Follow";
	AIL(2, CONDITION_FAILS);
	AIL(3, CONDITION_FAILS);
	for (unsigned int host = 1; host <= 3; host++)
		service_install(app, NODE(host));
	UNTIL(wire_sender(ADDRESS) == &hosts[1]);
	for (unsigned int i = 0; i < 20; i++, primary = next) {
		next = (primary + draw(2)) % 3 + 1;
		task_sleep(SECOND + draw(2 * SECOND));
		AIL(primary, CONDITION_FAILS);
		task_sleep(draw(2) * draw(4 * SECOND));
		HEAL(next, CONDITION_FAILS);
		WITHIN(3, wire_sender(ADDRESS) == &hosts[next]);
	}
	task_sleep(5 * SECOND);
	CHECK(listed(primary % 3 + 1, "standby+( )0+( )Follow") && warns("fine"));
}

SCENARIO(a_stopped_service_stays_so_through_reboots)
{
	define();
	app->apps[0].stop_takes = 8 * SECOND;
	start();
	FAILOVER("stop app");
	CHECK(!service_host(app));
	REFUSED(1, "cannot be paused", 3, "paxosctl failover pause app");
	REFUSED(1, "until paxosctl failover start", 3, "paxosctl failover move app");
	cluster_reboot_in_turn(&calm);
	task_sleep(20 * SECOND);
	CHECK(!service_host(app) && listed(2, "stopped") && warns("fine"));
	FAILOVER("start app");
	CHECK(RUNS(1));
}

SCENARIO(a_stop_waits_for_the_units_of_an_owner_that_is_cut_off)
{
	define();
	start();
	AIL(1, STOP_HANGS);
	cut(1, 2, TRAFFIC_ALL);
	cut(1, 3, TRAFFIC_ALL);
	FAILOVER("stop app");
	CHECK(!service_host(app));
}

static void holds_still(const char *on, const char *off)
{
	define();
	start();
	ON(3, "paxosctl %s", on);
	REFUSED(1, "does not move: it is paused until", 3, "paxosctl failover move app");
	task_sleep(SECOND);
	process_signal(unit_main(NODE(1), app->apps[1].name), SIGKILL);
	task_sleep(30 * SECOND);
	CHECK(listed(1, "failing,paused+( )0") && unit_is_active(NODE(1), app->apps[0].name));
	power_off(1);
	task_sleep(30 * SECOND);
	CHECK(!service_host(app) && warns("app is not running on any host: *it is paused until"));
	power_on(1);
	UNTIL(RUNS(1) && listed(1, "running"));
	power_off(1);
	ON(3, "paxosctl %s", off);
	WITHIN(12, RUNS(2));
	CHECK(strstr(look(NODE(3), "paxosctl -j failover list")->out.text, "\"moves\":1,"));
}

SCENARIO(a_paused_service_stays_with_its_host)
{
	holds_still("failover pause app", "failover start app");
}

SCENARIO(so_does_each_in_maintenance_mode)
{
	holds_still("maintenance on", "maintenance off");
}
