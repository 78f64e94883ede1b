// SPDX-License-Identifier: GPL-2.0
/* Where paxos-failover runs a service, and when. The judge of copies watches over each of these. */

#include <fnmatch.h>
#include <stdlib.h>
#include "holder/service.h"
#include "scenario.h"

static struct service *app;

#define FAILOVER(words) ON(3, "paxosctl failover " words)
#define RUNS(host) service_runs_on(app, NODE(host))
#define DAEMON(host) unit_main(NODE(host), app->daemon_name)
#define AIL(host, ailment) apps_ail(app, NODE(host), ailment, 1)
#define HEAL(host, ailment) apps_ail(app, NODE(host), ailment, -1)
/* Like UNTIL(), but within so many seconds. */
#define WITHIN(seconds, condition) do {				\
	const uint64_t limit = world_now + (seconds) * SECOND;	\
								\
	UNTIL(condition);					\
	CHECK(world_now < limit);				\
} while (0)

/* Does the row of @host continue with the glob @pattern, after its name? */
static bool listed(unsigned int host, const char *pattern)
{
	char *rows = strdupa(look(NODE(3), "paxosctl failover list app")->out.text), whole[200];

	snprintf(whole, sizeof(whole), "app +( )%u +( )host%u+( )%s*", host, host, pattern);
	while (rows)
		if (!fnmatch(whole, strsep(&rows, "\n"), FNM_EXTMATCH))
			return true;
	return false;
}

static bool warns(const char *pattern)
{
	char whole[200];

	snprintf(whole, sizeof(whole), "*%s*", pattern);
	return !fnmatch(whole, look(NODE(3), "paxosctl status --check")->out.text, 0);
}

static void settles_on(unsigned int host)
{
	UNTIL(RUNS(host) && listed(host, "running") && listed(3 - host, "standby"));
}

static void define(void)
{
	found(3, "");
	lead(3);
	app = service_new("app");
}

/* Host 1 runs it, and host 2 stands by. Host 3 is the administrator's. */
static void start(void)
{
	service_install(app, NODE(1));
	UNTIL(RUNS(1));
	service_install(app, NODE(2));
	settles_on(1);
}

static struct process *move_start(void)
{
	return command_start(NODE(3), "paxosctl failover move app");
}

/* All services of a host share the file that names their group. */
SCENARIO(two_services_record_their_group_together)
{
	struct process *a, *b;
	unsigned int i;

	found(1, "");
	tree_write(&hosts[1], "/etc/paxos/a.failover", "Address = 10.77.200.1/16\n");
	tree_write(&hosts[1], "/etc/paxos/b.failover", "Address = 10.77.200.2/16\n");
	for (i = 0; i < 10; i++) {
		tree_remove(&hosts[1], "/var/lib/paxos-failover");
		a = command_start(NODE(1), "paxos-failover /etc/paxos/a.failover");
		task_sleep(i * 200 * MICROSECOND);
		b = command_start(NODE(1), "paxos-failover /etc/paxos/b.failover");
		task_sleep(SECOND / 10);
		power_off(1);
		power_on(1);
		CHECK(!strstr(a->err.text, "cannot write") && !strstr(b->err.text, "cannot write"));
		CHECK(!strcmp(tree_read(&hosts[1], "/var/lib/paxos-failover/group"), "1\n"));
	}
}

SCENARIO(a_host_that_is_no_member_is_not_drained)
{
	define();
	REFUSED(1, "has no member 9", 3, "paxosctl failover drain 9");
	FAILOVER("drain --off 9");
}

SCENARIO(a_service_returns_to_a_preferred_host_that_has_settled)
{
	define();
	start();
	FAILOVER("prefer app host2");
	task_sleep(25 * SECOND);
	CHECK(RUNS(1));
	WITHIN(10, RUNS(2));
	settles_on(2);
	REFUSED(1, "which it prefers", 3, "paxosctl failover move app");
	FAILOVER("prefer app none");
	FAILOVER("move app");
	CHECK(RUNS(1));
}

SCENARIO(a_check_has_time_to_pass_at_first)
{
	struct process *move;

	define();
	app->checked = true;
	start();
	AIL(2, CHECK_FAILS);
	move = move_start();
	task_sleep(13 * SECOND);
	CHECK(listed(2, "starting*the check fails"));
	HEAL(2, CHECK_FAILS);
	CHECK(process_wait(move, PATIENCE) && !move->status && RUNS(2));
}

SCENARIO(a_unit_that_keeps_restarting_moves_once_a_standby_is_fit)
{
	define();
	app->apps[0].unit.restart = 100 * MILLISECOND;
	start();
	FAILOVER("drain 2");
	AIL(1, KEEPS_CRASHING);
	task_sleep(12 * SECOND);
	CHECK(listed(1, "failing*was restarted"));
	FAILOVER("drain --off 2");
	WITHIN(8, RUNS(2));
}

SCENARIO(a_service_that_fails_everywhere_stops_circling)
{
	define();
	start();
	AIL(1, START_FAILS);
	AIL(2, START_FAILS);
	process_signal(unit_main(NODE(1), app->apps[1].name), SIGKILL);
	UNTIL(listed(1, "barred+( )3") && listed(2, "barred+( )3"));
	HEAL(1, START_FAILS);
	HEAL(2, START_FAILS);
	node_reboot(NODE(1));
	WITHIN(10, warns("app is not running on any host: *app-1.service did not start*retry app"));
	task_sleep(15 * SECOND);
	CHECK(!service_host(app));
	FAILOVER("retry app");
	check_fine();
	CHECK(service_host(app));
}

SCENARIO(a_start_that_hangs_moves_but_the_last_host_waits)
{
	define();
	start();
	AIL(1, START_HANGS);
	AIL(2, START_HANGS);
	move_start();
	WITHIN(20, listed(1, "starting"));
	task_sleep(30 * SECOND);
	CHECK(listed(1, "starting+( )0+( )app-1.service is slow"));
	HEAL(1, START_HANGS);
	settles_on(1);
}

SCENARIO(a_shutdown_during_the_start_is_no_failure)
{
	define();
	start();
	app->apps[0].start_takes = 3 * SECOND;
	app->apps[0].stop_takes = SECOND;
	/* So the daemon gets its SIGTERM only when that unit has stopped. */
	app->apps[0].unit.after = app->daemon_name;
	move_start();
	UNTIL(apps_count(app, NODE(2)));
	node_reboot(NODE(2));
	settles_on(1);
	CHECK(listed(2, "standby+( )0"));
}

SCENARIO(a_service_is_missed_until_it_is_forgotten)
{
	define();
	start();
	unit_disable(NODE(1), app->daemon_name);
	WITHIN(3, RUNS(2));
	REFUSED(1, "stop paxos-failover@app on host 2", 3, "paxosctl failover forget app");
	unit_disable(NODE(2), app->daemon_name);
	WITHIN(10, warns("app is not running on any host: waiting for paxos-failover@app"));
	FAILOVER("forget app");
	check_fine();
	CHECK(!look(NODE(3), "paxosctl kv get --prefix dlm/failover/")->out.length);
}

/* The stop outlasts Lease and KillAfter, and leaves a child that outlasts StopTimeout. */
SCENARIO(a_handover_takes_as_long_as_the_stop)
{
	struct app *last;

	define();
	app->lease = 2;
	app->kill_after = 2;
	app->lines = "StopTimeout = 10s\n";
	last = &app->apps[1];
	last->unit.kill_mode = KILL_PROCESS;
	last->stop_takes = 7 * SECOND;
	last->child_takes = 60 * SECOND;
	start();
	move_start();
	task_sleep(6 * SECOND);
	CHECK(apps_count(app, NODE(1)) == 3);
	task_sleep(3 * SECOND);
	CHECK(apps_count(app, NODE(1)) == 2 && unit_is_active(NODE(1), app->apps[0].name));
	WITHIN(3, RUNS(2));
}

SCENARIO(a_leftover_process_gets_sigterm_first)
{
	define();
	app->apps[1].unit.kill_mode = KILL_PROCESS;
	app->apps[1].child_takes = 2 * SECOND;
	start();
	move_start();
	task_sleep(3 * SECOND / 2);
	CHECK(apps_count(app, NODE(1)) == 2);
	WITHIN(3, RUNS(2));
}

SCENARIO(systemd_steps_in_if_the_guard_hangs_too)
{
	define();
	start();
	AIL(1, STOP_HANGS);
	process_signal(service_guard(DAEMON(1)), SIGSTOP);
	process_signal(DAEMON(1), SIGSTOP);
	WITHIN(9, !apps_count(app, NODE(1)));
	UNTIL(RUNS(1) || RUNS(2));
}

/* The owner has news for the store meanwhile, and cannot write it. */
SCENARIO(a_service_outlasts_a_stall_of_all_log_disks)
{
	const struct process *process;
	unsigned int host;

	define();
	app->checked = true;
	start();
	process = unit_main(NODE(1), app->apps[0].name);
	/* The first renewal of a lease is logged. */
	task_sleep(3 * SECOND);
	for (host = 1; host <= 3; host++)
		NODE(host)->host->disk->frozen_until = world_now + 60 * SECOND;
	AIL(1, CHECK_FAILS);
	task_sleep(3 * SECOND);
	HEAL(1, CHECK_FAILS);
	task_sleep(60 * SECOND);
	check_fine();
	CHECK(!process->ended && !logged(1, "must stop"));
}

static void revoke_leases(void)
{
	const char *at = look(NODE(3), "paxosctl -j kv get --prefix dlm/failover/app/")->out.text;
	unsigned long long lease;
	unsigned int revoked = 0;

	while ((at = strstr(at, "\"lease\":"))) {
		at += strspn(at, "\"lease:");
		lease = strtoull(at, NULL, 10);
		revoked += lease && !run(NULL, NODE(3), "paxosctl kv lease revoke --reserved %llu", lease)->status;
	}
	CHECK(revoked >= 4);
}

SCENARIO(revoked_leases_do_not_let_two_standbys_start_early)
{
	struct process *daemon;

	define();
	start();
	service_install(app, NODE(3));
	UNTIL(listed(3, "standby"));
	app->apps[1].stop_takes = 3 * SECOND;
	daemon = DAEMON(1);
	process_signal(daemon, SIGSTOP);
	revoke_leases();
	task_sleep(SECOND);
	process_signal(daemon, SIGCONT);
	UNTIL(listed(1, "stopping"));
	ON(3, "paxosctl kv put --reserved dlm/failover/*/drain/1 1");
	UNTIL(RUNS(2) || RUNS(3));
	task_sleep(10 * SECOND);
}

SCENARIO(a_failed_stop_blocks_the_takeover_even_after_the_process_has_ended)
{
	define();
	app->lease = 2;
	app->kill_after = 2;
	app->lines = "StopTimeout = 2s\n";
	start();
	AIL(1, SURVIVES_KILL);
	REFUSED(1, "cannot be stopped", 3, "paxosctl failover move app");
	REFUSED(1, "is not waiting", 3, "paxosctl failover retry --stopped app");
	unit_disable(NODE(1), app->daemon_name);
	WITHIN(12, warns("app waits for host 1: it could not stop*retry --stopped app"));
	FAILOVER("retry app");
	REFUSED(1, "could not stop", 3, "paxosctl failover move app");
	power_off(1);
	task_sleep(20 * SECOND);
	CHECK(!service_host(app));
	FAILOVER("retry --stopped app");
	WITHIN(5, RUNS(2));
}

/* Each of its writes is chosen only after it has given up waiting. */
SCENARIO(an_owner_records_a_failure_however_slow_the_disks_are)
{
	struct node *node;

	define();
	app->checked = true;
	start();
	task_sleep(SECOND);
	for_each_member(node) {
		node->host->disk->latency = 3 * SECOND;
		node->host->disk->steady = true;
	}
	AIL(1, CHECK_FAILS);
	UNTIL(logged(1, "failure 1 of"));
	UNTIL(!look(NODE(3), "paxosctl kv get -s dlm/failover/app/failed/1")->status);
}

/* It keeps the lease of its report, and believes that it has sent the last one. */
SCENARIO(an_owner_that_is_reverted_to_a_standby_corrects_its_report)
{
	struct snapshot *snapshot;

	hosts[2].revertible = true;
	define();
	start();
	snapshot = node_snapshot(NODE(2));
	FAILOVER("move app");
	settles_on(2);
	NODE(2)->wounded = true;
	node_resume(NODE(2), snapshot, false);
	UNTIL(NODE(2)->renewed && (RUNS(1) || RUNS(2)));
}
